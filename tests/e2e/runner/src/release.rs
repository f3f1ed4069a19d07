//! Publishes a release to the embedded registry, and then uses it as a user would, from a folder outside the checkout.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use shop_dev::cluster::Cluster;
use shop_dev::cluster::address::REGISTRY;
use shop_dev::kube::{self, Kube};
use shop_dev::place::Place;
use shop_dev::release::{self, CHECKSUMS};
use shop_dev::screen::Step;
use shop_dev::tools::supply_chain;
use shop_dev::verbs::release::Release;
use shop_dev::{command, user};

/// Of the second installation of the operator and of its shop, and also the name of that installation.
const NAMESPACE: &str = "e2e-release";

pub fn check(place: &Place, step: &Step<'_>) -> Result<((), String)> {
    let (temporary, log) = (tempfile::tempdir()?, place.log("test-release"));
    let _ = std::fs::remove_file(&log);
    let (folder, cosign) = (temporary.path(), supply_chain::cosign(place, &log)?);
    user::chown(folder)?;
    let mut generate = user::command(&cosign);
    user::write_private(&folder.join("password"), b"for one test\n")?;
    generate.current_dir(folder).env("COSIGN_PASSWORD", "for one test");
    command::logged(generate.arg("generate-key-pair"), &log)?;
    let mut flags = Release {
        registry: REGISTRY.into(),
        key: folder.join("cosign.key"),
        password_file: Some(folder.join("password")),
        out: folder.join("release"),
        version: format!("0.0.{}", jiff::Timestamp::now().as_second()).parse()?,
        download_url: None,
        arch: vec![shop_dev::architecture::Architecture::HOST],
    };
    let crds = format!("{REGISTRY}/charts/shop-operator-crds:{}", flags.version);
    let charts = [release::publish(place, &flags, &|text| step.say(text))?, crds];
    let files = std::mem::replace(&mut flags.out, folder.join("again"));
    let again = release::publish(place, &flags, &|_| ()).err().map(|it| it.to_string());
    let is_refused = again.as_ref().is_some_and(|it| it.contains("already has version"));
    ensure!(is_refused, "a version must not be published twice: {again:?}");

    step.say("verifying the release");
    verify(&files, &cosign, &charts, &log)?;
    let kube = Cluster::kube(place)?;
    check_contents(&files, &kube, &log)?;
    step.say("installing the release");
    let used = install_and_drill(place, &kube, &files, &flags.version.to_string(), &log);
    used.and(remove(&kube, &log))?;
    Ok((
        (),
        "a shop from the signed release confirmed an order and passed a drill".into(),
    ))
}

fn within(folder: &Path, program: impl AsRef<std::ffi::OsStr>) -> Command {
    let mut command = user::command(program);
    command.current_dir(folder);
    command
}

/// With the commands of docs/releases.md.
fn verify(files: &Path, cosign: &Path, charts: &[String], log: &Path) -> Result<()> {
    let verify = |verb: &str| {
        let mut cosign = within(files, cosign);
        cosign.args([verb, "--key=cosign.pub", "--insecure-ignore-tlog"]);
        cosign
    };
    let signature = format!("--signature={CHECKSUMS}.sig");
    command::logged(verify("verify-blob").args([&signature, CHECKSUMS]), log)?;
    let is_for_any_file = command::succeeds(verify("verify-blob").args([&signature, "images.txt"]));
    ensure!(!is_for_any_file, "the signature of {CHECKSUMS} fits another file");
    command::logged(within(files, "sha256sum").args(["--check", CHECKSUMS]), log)?;
    let images = std::fs::read_to_string(files.join("images.txt"))?;
    let mut cosign = verify("verify");
    cosign.args(["--allow-http-registry", "--allow-insecure-registry"]);
    command::logged(cosign.args(images.lines()).args(charts), log)
}

fn check_contents(files: &Path, kube: &Kube, log: &Path) -> Result<()> {
    let read = |name: &str| std::fs::read_to_string(files.join(name)).with_context(|| format!("no {name}"));
    for (sbom, package) in [("postgres", "pgbackrest"), ("rust", "kube"), ("kafka", "kafka-clients")] {
        let document: Value = serde_json::from_str(&read(&format!("{sbom}.spdx.json"))?)?;
        let mut packages = document["packages"].as_array().into_iter().flatten();
        ensure!(
            packages.any(|it| it["name"] == package),
            "the SBOM {sbom} lacks {package}"
        );
    }
    let (manifest, images) = (read("install.yaml")?, read("images.txt")?);
    ensure!(images.lines().count() >= shop_dev::images::names().count(), "{images}");
    // Drills are disabled by default.
    for image in images.lines().filter(|it| !it.contains("/drill:")) {
        ensure!(
            image.contains("@sha256:") && manifest.contains(image),
            "install.yaml lacks {image}"
        );
    }
    let mut apply = kube.kubectl(&["apply", "--server-side", "--force-conflicts", "--dry-run=server"]);
    command::logged(apply.arg("-f").arg(files.join("install.yaml")), log)?;

    let krew = kube::parse_documents(&read("shop.yaml")?)?;
    let platform = &krew.first().context("shop.yaml is empty")?["spec"]["platforms"][0];
    let [sum, archive] = ["sha256", "uri"].map(|key| platform[key].as_str().unwrap_or_default());
    ensure!(read(CHECKSUMS)?.contains(&format!("{sum}  {archive}\n")), "{platform}");
    command::logged(within(files, "bsdtar").args(["-xf", archive]), log)
}

/// The cluster already has the CRDs and an operator, so this is a second installation.
fn install_and_drill(place: &Place, kube: &Kube, files: &Path, version: &str, log: &Path) -> Result<()> {
    let run = |command: &mut Command| command::logged(command.current_dir(files), log);
    let chart = format!("oci://{REGISTRY}/charts/shop-operator");
    let values = format!("--set=watchNamespaces={{{NAMESPACE}}},drills.shops={{{NAMESPACE}/demo}}");
    let mut helm = kube.helm(&["upgrade", "--install", NAMESPACE, &chart, "--version", version, &values]);
    run(helm.args(["--plain-http", "--create-namespace", "--wait", "-n", NAMESPACE]))?;
    let mut shop = kube::parse_documents(&std::fs::read_to_string(place.checkout.join("examples/tiny.yaml"))?)?;
    let spec = shop.first_mut().context("the example is empty")?;
    spec["metadata"]["namespace"] = json!(NAMESPACE);
    spec["spec"]["managedBy"] = json!(format!("{NAMESPACE}/{NAMESPACE}-shop-operator"));
    spec["spec"]["postgres"] = json!({"orders": {"replicas": 1}});
    shop.push(json!({
        "apiVersion": "shop-operator.io/v1alpha1",
        "kind": "FailoverDrill",
        "metadata": {"name": "first", "namespace": NAMESPACE},
        "spec": {
            "shop": "demo",
            "target": {"action": "switchover", "component": "orders"},
            "guards": {"redundancy": false, "errorBudgetLeft": 0},
        },
    }));
    kube.apply(&shop)?;
    for condition in ["Ready", "Reconciling=False", "Degraded=False"] {
        let condition = &format!("--for=condition={condition}");
        run(&mut kube.kubectl(&["wait", "shop/demo", condition, "--timeout=8m", "-n", NAMESPACE]))?;
    }
    let images = kube.run(&[
        "get",
        "pods",
        "-n",
        NAMESPACE,
        "-o=jsonpath={..spec.containers[*].image}",
    ])?;
    ensure!(images.split(' ').all(|it| it.contains("@sha256:")), "{images}");
    let mut plugin = user::command(files.join("kubectl-shop"));
    plugin.env("KUBECONFIG", place.kubeconfig());
    run(plugin.args(["drill", "run", "first", "--yes", "--watch", "-n", NAMESPACE]))
}

/// The shop goes first, because its operator removes the finalizer.
fn remove(kube: &Kube, log: &Path) -> Result<()> {
    let delete = [
        "delete",
        "shopdeployments,failoverdrills",
        "--all",
        "--timeout=2m",
        "-n",
        NAMESPACE,
    ];
    command::logged(&mut kube.kubectl(&delete), log)?;
    command::logged(&mut kube.helm(&["uninstall", NAMESPACE, "-n", NAMESPACE]), log)?;
    command::logged(
        &mut kube.kubectl(&["delete", "namespace", NAMESPACE, "--wait=false"]),
        log,
    )
}
