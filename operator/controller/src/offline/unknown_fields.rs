//! Fields that the resource does not have. kubectl refuses them when the shop is applied; here nobody else would notice.

use serde_json::Value;
use shop_plan::validation::Problem;

/// What the schema leaves out, and what another version of the operator may have written.
const OF_EVERY_KIND: [&str; 4] = ["apiVersion", "kind", "metadata", "status"];

/// In `shop`, the resource as it was written.
pub fn unknown_fields(shop: &Value) -> Vec<Problem> {
    let crd = serde_json::to_value(shop_api::crd()).unwrap_or_default();
    let (mut shop, mut found) = (shop.clone(), Vec::new());
    if let Some(fields) = shop.as_object_mut() {
        fields.retain(|name, _| !OF_EVERY_KIND.contains(&&**name));
    }
    look(
        &shop,
        &crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"],
        "",
        &mut found,
    );
    found
}

/// `schema` is a structural one: it says all there is to say about a field in one place.
fn look(value: &Value, schema: &Value, path: &str, found: &mut Vec<Problem>) {
    if let Some(items) = value.as_array() {
        for (index, item) in items.iter().enumerate() {
            look(item, &schema["items"], &format!("{path}[{index}]"), found);
        }
    }
    let open = schema["x-kubernetes-preserve-unknown-fields"] == true;
    for (name, field) in value.as_object().into_iter().flatten() {
        let path = if path.is_empty() {
            name.clone()
        } else {
            format!("{path}.{name}")
        };
        match (&schema["properties"], &schema["additionalProperties"]) {
            (Value::Null, Value::Null) => {}
            (properties, _) if properties.get(name).is_some() => look(field, &properties[name], &path, found),
            (Value::Null, every) => look(field, every, &path, found),
            _ if open => {}
            (properties, _) => found.push(Problem {
                field: path,
                value: "unknown".into(),
                rule: format!("is not a known field; valid fields are {}", names(properties)),
            }),
        }
    }
}

fn names(properties: &Value) -> String {
    let names = properties.as_object().into_iter().flat_map(serde_json::Map::keys);
    names.map(String::as_str).collect::<Vec<_>>().join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fields(spec: &str) -> Vec<String> {
        let text = format!(
            "apiVersion: shop-operator.io/v1alpha1\nkind: ShopDeployment\nmetadata: {{name: a, labels: {{b: c}}}}\nspec: {spec}"
        );
        let shop = serde_saphyr::from_str(&text).expect("YAML");
        unknown_fields(&shop).into_iter().map(|problem| problem.field).collect()
    }

    #[test]
    fn a_misspelt_field_is_named_wherever_it_stands() {
        let spec = "{postgress: {}, postgres: {orders: {shard: 2}}, services: {mine: {imagge: x}}, \
                    maintenanceWindows: [{day: [Sat]}]}";
        let mut wanted = [
            "spec.maintenanceWindows[0].day",
            "spec.postgres.orders.shard",
            "spec.postgress",
            "spec.services.mine.imagge",
        ];
        wanted.sort_unstable();
        let mut found = fields(spec);
        found.sort();
        assert_eq!(found, wanted);
    }

    #[test]
    fn what_users_name_themselves_is_no_field() {
        let spec = "{postgres: {orders: {parameters: {work_mem: 8MB}}}, gateway: {serviceLabels: {team: a}}, \
                    services: {mine: {env: {A: b}, resources: {limits: {memory: 1Gi}}}}}";
        assert_eq!(fields(spec), Vec::<String>::new());
    }
}
