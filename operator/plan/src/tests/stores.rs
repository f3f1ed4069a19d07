//! Object stores as clouds have them.

use super::clusters::problems;
use super::zones::object;
use super::*;
use crate::fixtures::shop_of;

const ROLE: &str = "workloadIdentity: {serviceAccountAnnotations: {eks.amazonaws.com/role-arn: role}}";
const AMAZON: &str = "endpoint: 'https://s3.eu-west-1.amazonaws.com'";
const SECRET: &str = "secretRef: {name: keys}";

fn backup(store: &str) -> String {
    format!("backup: {{bucket: copies, keySecretRef: {{name: key}}, store: {{{store}}}}}")
}

/// pgBackRest's options, with the name of a Secret's entry in place of its value.
fn options(store: &str) -> Value {
    let plan = everything(&shop_of(&backup(store)));
    let file = plan
        .objects
        .iter()
        .find_map(|it| it.applied()?["data"]["backup.json"].as_str());
    let file: Value = serde_json::from_str(file.expect("the settings")).unwrap();
    let repository = &file["backup"]["repository"];
    let mounted = object(&plan, "StatefulSet", "demo-catalog-0")["spec"]["template"]["spec"]["volumes"].to_string();
    let mut options = repository["options"].as_object().unwrap().clone();
    for (option, source) in repository["secrets"].as_object().unwrap() {
        let entry = source[0].as_str().unwrap().rsplit('/').next().unwrap();
        assert!(mounted.contains(&format!("\"{entry}\"")), "{entry} is not mounted");
        options.insert(option.clone(), json!(format!("<{entry}>")));
    }
    options.retain(|name, _| !["repo1-path", "repo1-cipher-pass"].contains(&name.as_str()));
    Value::from_iter(
        options
            .into_iter()
            .map(|(name, value)| (name.replace("repo1-", ""), value)),
    )
}

#[test]
fn pgbackrest_gets_the_options_of_each_provider() {
    assert_eq!(
        options(&format!("{AMAZON}, {ROLE}, addressingStyle: VirtualHost")),
        json!({"s3-endpoint": "https://s3.eu-west-1.amazonaws.com", "s3-region": "eu-west-1", "s3-bucket": "copies",
            "s3-uri-style": "host", "s3-key-type": "web-id"})
    );
    let google = "provider: GCS, endpoint: 'https://storage.googleapis.com'";
    assert_eq!(
        options(&format!("{google}, workloadIdentity: {{}}")),
        json!({"type": "gcs", "gcs-endpoint": "https://storage.googleapis.com", "gcs-bucket": "copies", "gcs-key-type": "auto"})
    );
    assert_eq!(
        options(&format!("{google}, {SECRET}"))["gcs-key"],
        "/etc/backup/store/keys/service-account.json"
    );
    assert_eq!(
        options(&format!(
            "provider: Azure, endpoint: 'https://acme.blob.core.windows.net', {SECRET}"
        )),
        json!({"type": "azure", "azure-account": "acme", "azure-endpoint": "https://blob.core.windows.net",
            "azure-container": "copies", "azure-key": "<account-key>"})
    );
}

#[test]
fn only_the_pods_that_use_a_store_get_its_identity() {
    let pictures = format!("storage: {{buckets: [images], pictureBucket: images, external: {{{AMAZON}, {ROLE}}}}}");
    let plan = everything(&shop_of(&format!(
        "{}\n{pictures}",
        backup(&format!("{AMAZON}, {ROLE}"))
    )));
    let has_role = |it: &&crate::Object| {
        it.applied()
            .is_some_and(|it| it["metadata"]["annotations"]["eks.amazonaws.com/role-arn"] == "role")
    };
    let accounts = Vec::from_iter(plan.objects.iter().filter(has_role).map(|it| it.name()));
    assert_eq!(accounts, ["demo-postgres", "demo-product", "demo-product-work"]);
    // With backups, the services wait for the databases.
    let services = everything(&shop_of(&pictures));
    for (plan, kind, name) in [
        (&plan, "StatefulSet", "demo-orders-1"),
        (&services, "Deployment", "demo-product"),
    ] {
        let annotations = &object(plan, kind, name)["spec"]["template"]["metadata"]["annotations"];
        assert!(
            annotations[names::IDENTITY_ANNOTATION].is_string(),
            "{name} must restart for another role"
        );
    }
    assert!(plan.tasks.iter().all(|it| it.summary().verb != "ensure_buckets"));
    assert!(plan.health[&"storage".into()].serves());
}

#[test]
fn a_store_that_cannot_work_is_refused() {
    let azure = "provider: Azure, endpoint: 'https://blob.core.windows.net'";
    let other_role = backup(&format!("{AMAZON}, {}", ROLE.replace(": role", ": other")));
    let restore = other_role.replace("backup: {", "restoreFrom: {point: 20270101T120000Z, path: /old, ");
    for (spec, told) in [
        (backup(AMAZON), "must set secretRef or workloadIdentity"),
        (
            backup(&format!("{azure}, {SECRET}")),
            "must start with the storage account",
        ),
        (backup(&format!("{azure}, {ROLE}")), "does not support workloadIdentity"),
        (
            backup(&format!(
                "endpoint: 'https://192.0.2.1:9000', addressingStyle: VirtualHost, {SECRET}"
            )),
            "must have a host name",
        ),
        (
            format!("storage: {{buckets: [images], external: {{provider: GCS, {AMAZON}, {SECRET}}}}}"),
            "only backups",
        ),
        (
            format!("{}\n{restore}", backup(&format!("{AMAZON}, {ROLE}"))),
            "the databases have one ServiceAccount",
        ),
    ] {
        let found = problems(&spec);
        assert!(found.contains(told), "{found}, not {told}");
    }
}
