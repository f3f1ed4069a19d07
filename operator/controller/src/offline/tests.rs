use super::*;

fn shop(text: &str, namespace: &str) -> ShopDeployment {
    parse(text, namespace).expect("a shop").expect("known fields")
}

#[test]
fn a_value_that_cannot_be_read_is_named() {
    let text = "{kind: ShopDeployment, metadata: {name: a}, spec: {audience: {products: -5}}}";
    let error = parse(text, "a").unwrap_err().to_string();
    assert!(
        error.starts_with("spec.audience.products: neither a positive"),
        "{error}"
    );
}

#[test]
fn a_tiny_shop_that_grows_is_explained_to_the_end() {
    let of = |users: &str, seen: &Observed| {
        let text =
            format!("kind: ShopDeployment\nmetadata: {{name: a}}\nspec: {{audience: {{dailyActiveUsers: {users}}}}}");
        decided(&shop(&text, "a"), &default_inputs(), seen).unwrap().unwrap()
    };
    let (objects, mut seen) = before::of_plan(&of("10k", &Observed::nothing()).plan);
    let running = objects.iter().filter_map(|it| serde_json::from_value(it.clone()).ok());
    seen.deployments = shop_plan::Seen::Known(running.collect());
    let grown = of("11k", &seen);
    let changes = explain(&grown.shop, &to_its_end(&grown, &seen), &objects).changes;
    let told = Vec::from_iter(
        changes
            .iter()
            .map(|it| format!("{:?} {} {}", it.verb, it.kind, it.component)),
    );
    for change in [
        "Create Deployment service/order",
        "Change ConfigMap gateway",
        "Delete Deployment service/all-in-one",
    ] {
        assert!(told.iter().any(|it| it == change), "{change}: {told:?}");
    }
}

#[test]
fn the_shop_is_found_among_other_documents() {
    let (tiny, other) = (include_str!("../../../../examples/tiny.yaml"), "kind: FailoverDrill\n");
    let found = shop(&format!("{other}---\n{tiny}---\n{other}"), "default");
    assert_eq!(found.spec, shop(tiny, "default").spec);
    let error = parse(&format!("{tiny}---\n{tiny}"), "default").expect_err("two shops");
    assert_eq!(error.to_string(), "contains more than one ShopDeployment");
}

#[test]
fn a_file_with_something_else_is_named_as_such() {
    let error = parse("apiVersion: v1\nkind: Pod\n", "default").expect_err("no shop");
    assert_eq!(error.to_string(), "contains Pod where a ShopDeployment is expected");
}

#[test]
fn a_shop_without_namespace_gets_the_one_asked_for() {
    let text = "apiVersion: shop-operator.io/v1alpha1\nkind: ShopDeployment\nmetadata: {name: demo}\nspec: {}\n";
    let shop = shop(text, "shops");
    assert_eq!(shop.metadata.namespace.as_deref(), Some("shops"));
}

#[test]
fn two_shops_are_not_compared() {
    let shop = |name: &str| {
        let text = format!(
            "kind: ShopDeployment\napiVersion: shop-operator.io/v1alpha1\nmetadata: {{name: {name}}}\nspec: {{}}\n"
        );
        self::shop(&text, "default")
    };
    assert!(same_shop(&shop("demo"), &shop("demo")).is_ok());
    let error = same_shop(&shop("demo"), &shop("other")).expect_err("two shops");
    assert!(error.to_string().contains("default/demo") && error.to_string().contains("default/other"));
}

#[test]
fn fewer_standbys_are_explained_although_no_postgres_is_asked() {
    let shop = |replicas: u16| {
        let spec = format!("{{postgres: {{orders: {{shards: 1, replicas: {replicas}}}}}}}");
        let head = "kind: ShopDeployment\napiVersion: shop-operator.io/v1alpha1\nmetadata: {name: demo}";
        self::shop(&format!("{head}\nspec: {spec}\n"), "default")
    };
    let inputs = default_inputs();
    let first = decided(&shop(2), &inputs, &Observed::nothing())
        .expect("planned")
        .expect("valid");
    let (objects, seen) = before::of_plan(&first.plan);
    let later = decided(&shop(1), &inputs, &seen).expect("planned").expect("valid");
    let explained = explain(&later.shop, &later.plan, &objects).to_string();
    assert!(explained.contains("replicas: 3 → 2"), "{explained}");
}

#[test]
fn a_file_with_all_optional_databases_does_not_differ_from_itself() {
    use clap::Parser;
    #[derive(Parser)]
    struct Command {
        #[command(flatten)]
        arguments: PlanArguments,
    }
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/large.yaml");
    let arguments = Command::parse_from(["plan", "--file", file, "--from", file]).arguments;
    let found = explained(&arguments, &Kubeconfig::default(), None).expect("planned");
    let found = found.expect("valid");
    assert!(found.changes.is_empty() && found.sizing.kept.is_empty(), "{found}");
    assert_eq!(found.sizing.before, Some(found.sizing.capacity));
}

#[test]
fn a_plan_from_nothing_creates_and_the_same_again_changes_nothing() {
    let text = "apiVersion: shop-operator.io/v1alpha1\nkind: ShopDeployment\nmetadata: {name: demo}\nspec: {}\n";
    let shop = shop(text, "default");
    let inputs = default_inputs();
    let first = decided(&shop, &inputs, &Observed::nothing())
        .expect("planned")
        .expect("valid");
    assert!(explain(&first.shop, &first.plan, &[]).unchanged == 0);
    let (objects, seen) = before::of_plan(&first.plan);
    let later = decided(&shop, &inputs, &seen).expect("planned").expect("valid");
    let again = explain(&later.shop, &later.plan, &objects);
    assert!(again.changes.is_empty(), "{again}");
}
