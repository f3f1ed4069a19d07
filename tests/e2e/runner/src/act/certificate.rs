//! Certificates are replaced while no pod restarts. What a server presents is asked with openssl, not of the operator.

use std::process::Command;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::{Admin, operator};
use crate::datastores;
use shop_dev::cluster::address::host_port;
use shop_dev::shop::demo::NAME;
use shop_dev::{command, kube};

const WITH_CERTIFICATE: &str = "shop-operator.io/tls";
/// Names of ports.
const SERVED: [&str; 10] = [
    "postgres",
    "patroni",
    "pgbouncer",
    "redis",
    "bus",
    "amqp",
    "management",
    "cluster",
    "https",
    "s3",
];

pub fn rotate(admin: &mut Admin<'_>) -> Result<String> {
    without_restarts(admin, |admin| {
        let before = value(admin, "operator", "tls.crt")?;
        ask_for(admin, "certificates")?;
        admin.until("certificates are issued", || {
            ensure!(value(admin, "operator", "tls.crt")? != before, "they are the old ones");
            Ok(())
        })
    })?;
    Ok("new certificates".into())
}

pub fn rotate_authority(admin: &mut Admin<'_>) -> Result<String> {
    replacing_authority(admin, |admin| ask_for(admin, "authority"))?;
    Ok("a new authority".into())
}

/// While the operator is away, so that it remembers nothing.
pub fn lose_authority(admin: &mut Admin<'_>) -> Result<String> {
    let secret = format!("{NAME}-authority-certificate");
    replacing_authority(admin, |admin| {
        operator::while_stopped(admin, || admin.run(&["delete", "secret", &secret]).map(drop))
    })?;
    Ok("loss of the authority's key".into())
}

fn replacing_authority(admin: &Admin<'_>, cause: impl FnOnce(&Admin<'_>) -> Result<()>) -> Result<()> {
    without_restarts(admin, |admin| {
        let before = value(admin, "authority", "tls.crt")?;
        cause(admin)?;
        admin.until("another authority signs", || {
            let signer = value(admin, "authority", "tls.crt")?;
            ensure!(signer.starts_with("-----") && signer != before, "{}", progress(admin)?);
            Ok(())
        })?;
        admin.until("the former authority is trusted no more", || {
            ensure!(
                !value(admin, "operator", "ca.crt")?.contains(&before),
                "{}",
                progress(admin)?
            );
            Ok(())
        })
    })
}

/// One for customers, and then one whose key does not fit.
pub fn give(admin: &mut Admin<'_>) -> Result<String> {
    const SECRET: &str = "for-customers";
    let apply = |certificate: &str, key: &str| {
        let metadata = json!({"name": SECRET, "namespace": shop_dev::shop::demo::NAMESPACE});
        let data = json!({"tls.crt": certificate, "tls.key": key});
        admin
            .kube
            .apply(&[json!({"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data})])
    };
    let ((good, key), (other, _)) = (self_signed()?, self_signed()?);
    let is_presented = || {
        for pod in admin.pods("app.kubernetes.io/name=gateway")? {
            let presented = handshake(&pod, 8443, &["-servername", "shop.example.com"])?;
            ensure!(
                presented.contains(good.trim()),
                "{} presents another",
                pod["metadata"]["name"]
            );
        }
        Ok(())
    };
    without_restarts(admin, |admin| {
        apply(&good, &key)?;
        admin.edit(&json!({"gateway": {"tls": {"secretRef": {"name": SECRET}}}}))?;
        admin.until("customers are shown the given certificate", is_presented)?;
        apply(&other, &key)?;
        admin.until("the status names the key that does not fit", || {
            let status = &admin.shop()?["status"];
            ensure!(
                status.to_string().contains("is not the key of"),
                "{}",
                status["message"]
            );
            Ok(())
        })?;
        ensure!(
            value(admin, "gateway", "public.crt")?.trim() == good.trim(),
            "the good one was given up"
        );
        is_presented()
    })?;
    admin.run(&["delete", "secret", SECRET])?;
    Ok("a certificate for customers, and one that does not fit its key".into())
}

/// Certificate and key.
fn self_signed() -> Result<(String, String)> {
    let arguments = "req -x509 -newkey rsa:2048 -noenc -keyout - -days 90 -subj /CN=shop -addext subjectAltName=DNS:shop.example.com";
    let both = command::output(Command::new("openssl").args(arguments.split(' ')))?;
    let (key, certificate) = both.split_at(both.find("-----BEGIN CERT").context("openssl made no certificate")?);
    Ok((certificate.to_owned(), key.to_owned()))
}

/// Afterwards every server presents the certificate of its Secret.
fn without_restarts(admin: &Admin<'_>, act: impl FnOnce(&Admin<'_>) -> Result<()>) -> Result<()> {
    admin.wait_until_settled()?;
    let containers = || -> Result<Vec<Value>> {
        let container = |pod: &Value| pod["status"]["containerStatuses"][0]["containerID"].clone();
        Ok(admin.pods(WITH_CERTIFICATE)?.iter().map(container).collect())
    };
    let before = containers()?;
    act(admin)?;
    for pod in admin.pods(WITH_CERTIFICATE)? {
        admin.until("servers present their new certificates", || {
            presents_its_own(admin, &pod)
        })?;
    }
    ensure!(containers()? == before, "a container was restarted");
    Ok(())
}

fn presents_its_own(admin: &Admin<'_>, pod: &Value) -> Result<()> {
    let list = |list: &Value| list.as_array().cloned().unwrap_or_default();
    let volume = list(&pod["spec"]["volumes"])
        .into_iter()
        .find(|volume| volume["name"] == "tls");
    let secret = volume.context("it has no certificate")?["secret"]["secretName"].clone();
    let wanted = read(admin, secret.as_str().unwrap_or_default(), "tls.crt")?;
    let folder = tempfile::tempdir()?;
    shop_dev::user::chown(folder.path())?;
    datastores::copy_certificate(admin.kube, folder.path())?;
    let [certificate, key] = ["tls.crt", "tls.key"].map(|file| folder.path().join(file).display().to_string());
    let gateway = format!("{NAME}-gateway");
    for port in list(&pod["spec"]["containers"][0]["ports"]) {
        let Some(name) = port["name"].as_str().filter(|name| SERVED.contains(name)) else {
            continue;
        };
        let mut options = vec!["-cert", &certificate, "-key", &key, "-servername", &gateway];
        if matches!(name, "postgres" | "pgbouncer") {
            options.extend(["-starttls", "postgres"]);
        }
        let presented = handshake(pod, serde_json::from_value(port["containerPort"].clone())?, &options)?;
        ensure!(
            presented.contains(wanted.trim()),
            "{} presents another at {name}",
            pod["metadata"]["name"]
        );
    }
    Ok(())
}

/// What openssl prints, with the server's certificate, also when that has closed the connection.
fn handshake(pod: &Value, port: u16, options: &[&str]) -> Result<String> {
    let address = host_port(pod["status"]["podIP"].as_str().context("it has no address")?, port);
    let mut openssl = Command::new("timeout");
    openssl
        .args(["10", "openssl", "s_client", "-connect", &address])
        .args(options);
    Ok(String::from_utf8_lossy(&openssl.output()?.stdout).into_owned())
}

pub fn ask_for(admin: &Admin<'_>, what: &str) -> Result<()> {
    let annotation = format!("shop-operator.io/rotate={what}/{}", jiff::Timestamp::now());
    admin
        .run(&["annotate", "--overwrite", "shopdeployment", NAME, &annotation])
        .map(drop)
}

fn progress(admin: &Admin<'_>) -> Result<Value> {
    let shop = admin.shop()?;
    Ok(kube::condition_of(&shop, "Encrypted").context("no condition Encrypted")?["message"].clone())
}

fn value(admin: &Admin<'_>, holder: &str, key: &str) -> Result<String> {
    read(admin, &format!("{NAME}-{holder}-certificate"), key)
}

fn read(admin: &Admin<'_>, secret: &str, key: &str) -> Result<String> {
    let template = format!("go-template={{{{index .data {key:?} | base64decode}}}}");
    admin.run(&["get", "secret", secret, "-o", &template])
}
