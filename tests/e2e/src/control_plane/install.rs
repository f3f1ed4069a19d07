//! Installs the CRDs and the operator's chart. The chart's Deployment is not created. Instead, its container is
//! translated into the arguments and environment of a local process.

use anyhow::{Context, Result, bail};
use serde_json::{Value, json};

use super::credentials::write_kubeconfig;
use super::folder::Folder;
use super::process::Process;
use super::tools::{helm, kubectl};

pub const NAMESPACE: &str = "shop-system";
const RELEASE: &str = "shop-operator";
/// A restarted operator has the same identity, like a restarted container in its pod. It therefore resumes its Lease
/// immediately, instead of waiting 30 seconds for the Lease to expire.
const POD_NAME: &str = "shop-operator-0";

const PRICES: &str = "prices.yaml";

/// No image is ever pulled, so each one is a placeholder.
const IMAGES: [&str; 12] = [
    "gateway",
    "kafka",
    "mover",
    "observability",
    "opensearch",
    "postgres",
    "postgres-18",
    "rabbitmq",
    "redis",
    "server",
    "shop-operator",
    "storage",
];

/// The operator's container, with local files in place of its volumes. Later variables override earlier ones.
pub struct Container {
    pub arguments: Vec<String>,
    pub environment: Vec<(String, String)>,
}

pub async fn crds(folder: &Folder, api_server: &mut Process) -> Result<()> {
    kubectl(folder, &["create", "--validate=false", "-f", &in_checkout("crds")]).await?;
    // This command fails instead of waiting if a CRD has no conditions yet.
    let probe = ["wait", "--for=condition=Established", "crd", "--all"];
    api_server.wait_until(|| kubectl(folder, &probe)).await
}

/// Installs the chart in a new namespace of the API server on `port`. `values` are arguments of `--set-json`.
pub async fn chart(folder: &Folder, port: u16, namespace: &str, values: &[&str]) -> Result<Container> {
    let objects = render(folder, namespace, values).await?;
    let [manifest, kubeconfig] = ["json", "kubeconfig"].map(|extension| format!("{namespace}.{extension}"));
    let own = json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}});
    let mut items = vec![&own];
    items.extend(objects.iter().filter(|object| object["kind"] != "Deployment"));
    let list = json!({"apiVersion": "v1", "kind": "List", "items": items});
    folder.write(&manifest, &list.to_string())?;
    kubectl(folder, &["create", "--validate=false", "-f", &manifest]).await?;

    let deployment = objects.iter().find(|object| object["kind"] == "Deployment");
    let pod = &deployment.context("the chart has no Deployment")?["spec"]["template"]["spec"];
    let account = string(&pod["serviceAccountName"])?;
    let request = ["create", "token", account, "--namespace", namespace, "--duration=24h"];
    let token = kubectl(folder, &request).await?;
    write_kubeconfig(folder, &kubeconfig, port, token.trim())?;

    let prices = objects.iter().find_map(|object| object["data"][PRICES].as_str());
    folder.write(PRICES, prices.context("the chart has no price list")?)?;
    let mut container = read_container(&pod["containers"][0], namespace)?;
    for (variable, file) in [("KUBECONFIG", kubeconfig.as_str()), ("SHOP_OPERATOR_PRICES", PRICES)] {
        let path = folder.file(file).display().to_string();
        container.environment.push((variable.to_owned(), path));
    }
    Ok(container)
}

async fn render(folder: &Folder, namespace: &str, values: &[&str]) -> Result<Vec<Value>> {
    let chart = in_checkout("charts/shop-operator");
    let images = IMAGES.map(|name| format!("--set-string=images.{name}=registry.invalid/{name}:1"));
    let mut arguments = vec!["template", RELEASE, chart.as_str(), "--namespace", namespace];
    arguments.extend(values.iter().flat_map(|value| ["--set-json", value]));
    arguments.extend(images.iter().map(String::as_str));
    let yaml = helm(folder, &arguments).await?;
    let mut objects: Vec<Value> = serde_saphyr::from_multiple(&yaml).context("the rendered chart is not YAML")?;
    objects.retain(Value::is_object);
    Ok(objects)
}

fn read_container(container: &Value, namespace: &str) -> Result<Container> {
    let (mut arguments, mut environment) = (Vec::new(), Vec::new());
    for argument in container["args"].as_array().into_iter().flatten() {
        arguments.push(string(argument)?.to_owned());
    }
    for variable in container["env"].as_array().into_iter().flatten() {
        let name = string(&variable["name"])?;
        let field = variable["valueFrom"]["fieldRef"]["fieldPath"].as_str();
        let value = match (variable["value"].as_str(), field) {
            (Some(value), _) => value,
            (None, Some("metadata.namespace")) => namespace,
            (None, Some("metadata.name")) => POD_NAME,
            _ => bail!("the test control plane cannot resolve the chart's environment variable {variable}"),
        };
        environment.push((name.to_owned(), value.to_owned()));
    }
    Ok(Container { arguments, environment })
}

fn string(value: &Value) -> Result<&str> {
    value
        .as_str()
        .with_context(|| format!("the chart's Deployment has {value} where a string is expected"))
}

/// Checkouts may share a target directory, so the path that cargo passes at run time takes precedence.
fn in_checkout(path: &str) -> String {
    let package = std::env::var("CARGO_MANIFEST_DIR").unwrap_or_else(|_| env!("CARGO_MANIFEST_DIR").to_owned());
    format!("{package}/../../{path}")
}
