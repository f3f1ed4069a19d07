//! Where the demo shop's datastores answer from this machine, and its passwords. Read anew whenever asked: addresses are
//! those of pods and move with them. Passwords are handed on in the environment only, never in arguments or files.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use shop_dev::kube::{self, Kube};
use shop_dev::shop::demo::{NAME, NAMESPACE};
use shop_dev::user;

/// The shop's Secret in use, decoded; of a value with several lines the first.
pub fn secrets(kube: &Kube) -> Result<BTreeMap<String, String>> {
    let lines = r#"{{range $key, $value := .data}}{{$key}}={{$value | base64decode}}{{"\n"}}{{end}}"#;
    let template = format!("go-template={lines}");
    let text = kube.run(&[
        "-n",
        NAMESPACE,
        "get",
        "secret",
        &format!("{NAME}-secrets-in-use"),
        "-o",
        &template,
    ])?;
    Ok(pairs(&text))
}

/// Copies the certificate for tools into files that only this user reads; false if the shop has none.
pub fn copy_certificate(kube: &Kube, folder: &Path) -> Result<bool> {
    copy_certificate_of(kube, "client", folder)
}

/// The same for the certificate of a component.
pub fn copy_certificate_of(kube: &Kube, component: &str, folder: &Path) -> Result<bool> {
    let name = format!("{NAME}-{component}-certificate");
    let text = r#"go-template={{range $key, $value := .data}}{{$key}}={{$value | base64decode}};{{end}}"#;
    let text = kube.run(&[
        "-n",
        NAMESPACE,
        "get",
        "secret",
        &name,
        "--ignore-not-found",
        "-o",
        text,
    ])?;
    user::make_folder(folder)?;
    for (file, content) in text.split(';').filter_map(|entry| entry.split_once('=')) {
        user::write_private(&folder.join(file), content.as_bytes())?;
    }
    Ok(!text.trim().is_empty())
}

fn pairs(text: &str) -> BTreeMap<String, String> {
    let pair = |line: &str| {
        line.split_once('=')
            .map(|(key, value)| (key.to_string(), value.to_string()))
    };
    text.lines().filter_map(pair).collect()
}

/// The primaries of all databases: `{"orders": [{"shard": 0, "host": …, "port": 5432}], "catalog": {…}, "payments": {…}}`.
/// The list `inventory` is empty unless the shop has that database.
pub fn databases(kube: &Kube, shard_map: &Value) -> Result<Value> {
    let shards = shard_map["shards"]
        .as_array()
        .context("the shard map lists no shards")?;
    let mut orders = Vec::new();
    for shard in shards {
        let index = &shard["index"];
        let (host, port) = primary(kube, &format!("{NAME}-orders-{index}"))?;
        orders.push(json!({"shard": index, "host": host, "port": port}));
    }
    let shop = kube.get(NAMESPACE, "shop", NAME)?.context("there is no demo shop")?;
    let indexes = |database: &str| {
        let mut components = shop["status"]["components"].as_array().into_iter().flatten();
        let own = components.find(|it| it["name"] == format!("postgres/{database}"));
        let shards = own.and_then(|it| it["shards"].as_array()).into_iter().flatten();
        Vec::from_iter(shards.filter_map(|it| it["index"].as_u64()))
    };
    let address = |database: &str, index: u64| -> Result<Value> {
        let (host, port) = primary(kube, &format!("{NAME}-{database}-{index}"))?;
        Ok(json!({"host": host, "port": port}))
    };
    let single = |database: &str| address(database, indexes(database).first().copied().unwrap_or_default());
    let inventory = indexes("inventory")
        .into_iter()
        .map(|index| address("inventory", index));
    let inventory = inventory.collect::<Result<Vec<_>>>()?;
    Ok(
        json!({"orders": orders, "catalog": single("catalog")?, "payments": single("payments")?, "inventory": inventory}),
    )
}

/// Patroni keeps the primary's address in the Endpoints of the shard's Service.
fn primary(kube: &Kube, service: &str) -> Result<(String, u64)> {
    let endpoints = kube.get(NAMESPACE, "endpoints", service)?;
    let found = endpoints.as_ref().and_then(|endpoints| {
        let subset = &endpoints["subsets"][0];
        let host = subset["addresses"][0]["ip"].as_str()?;
        Some((host.to_string(), subset["ports"][0]["port"].as_u64()?))
    });
    found.with_context(|| format!("{service} has no primary"))
}

/// The published map, as it is.
pub fn shard_map(kube: &Kube) -> Result<Value> {
    let name = format!("{NAME}-shard-map");
    let published = kube
        .get(NAMESPACE, "configmap", &name)?
        .with_context(|| format!("no ConfigMap {name}"))?;
    let text = published["data"]["shard-map.json"]
        .as_str()
        .context("the shard map has no content")?;
    serde_json::from_str(text).context("the shard map is not JSON")
}

/// Addresses of the ready pods of a component, such as `redis`.
pub fn addresses(kube: &Kube, name: &str) -> Result<Vec<String>> {
    let label = format!("app.kubernetes.io/instance={NAME},app.kubernetes.io/name={name}");
    let pods = kube.items(&["-n", NAMESPACE, "get", "pods", "-l", &label])?;
    let ready = pods.iter().filter(|pod| kube::is_true(pod, "Ready"));
    Ok(ready
        .filter_map(|pod| Some(pod["status"]["podIP"].as_str()?.to_string()))
        .collect())
}

pub fn write(path: &Path, value: &Value) -> Result<()> {
    std::fs::write(path, serde_json::to_vec_pretty(value)?).with_context(|| format!("cannot write {}", path.display()))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_value_may_hold_an_equals_sign() {
        let read = super::pairs("token-seed=AAAA=\nb=c\n\n");
        assert_eq!(
            (read["token-seed"].as_str(), read["b"].as_str(), read.len()),
            ("AAAA=", "c", 2)
        );
    }
}
