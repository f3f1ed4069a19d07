use super::*;
use serde_json::{from_value, json};
use shop_drivers::statistics::series;
use shop_plan::names;

fn page(free_space: Option<f64>, usage: serde_json::Value) -> String {
    let pod = json!({
        "metadata": {"name": "demo-db-0", "labels": names::labels("demo", "engine", "db")},
        "spec": {"containers": [{"name": "main", "resources": {"requests": {"cpu": "250m"}}}]},
    });
    let pod = Pod::of(&from_value(pod).unwrap());
    let statistics = Statistics {
        free_space,
        ..Statistics::default()
    };
    let mut page = Page::default();
    page.add_datastore(&pod, &statistics, &[("data-demo-db-0".into(), 100.0)].into());
    page.add_containers(&pod, &from_value(usage).unwrap());
    page.text()
}

#[test]
fn what_is_unknown_has_no_series() {
    let known = r#"# TYPE shop_container_cpu_request_cores gauge
shop_container_cpu_request_cores{component="engine",part="db",pod="demo-db-0",container="main"} 0.25
# TYPE shop_volume_size_bytes gauge
shop_volume_size_bytes{component="engine",part="db",pod="demo-db-0",persistentvolumeclaim="data-demo-db-0"} 100
"#;
    assert_eq!(page(None, json!({})), known);
}

#[test]
fn values_are_in_base_units_and_no_more_is_free_than_was_claimed() {
    let usage = json!({"demo-db-0": [{"name": "main", "usage": {"cpu": "1500000n", "memory": "2Ki"}}]});
    let page = page(Some(5000.0), usage);
    let names = [
        "shop_container_cpu_cores",
        "shop_container_memory_bytes",
        "shop_volume_free_bytes",
    ];
    assert_eq!(
        names.map(|name| series(&page, name).next().unwrap().1),
        [0.0015, 2048.0, 100.0]
    );
}
