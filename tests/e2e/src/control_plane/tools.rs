//! Runs kubectl and Helm in the control plane's folder. Both functions return the standard output.

use std::path::Path;
use std::process::Stdio;

use anyhow::{Context, Result, ensure};

use super::credentials::ADMIN_KUBECONFIG;
use super::folder::Folder;

pub async fn kubectl(folder: &Folder, arguments: &[&str]) -> Result<String> {
    let mut all = vec!["--kubeconfig", ADMIN_KUBECONFIG, "--request-timeout=60s"];
    all.extend_from_slice(arguments);
    run(folder, "kubectl", &all).await
}

pub async fn helm(folder: &Folder, arguments: &[&str]) -> Result<String> {
    run(folder, "helm", arguments).await
}

async fn run(folder: &Folder, tool: &str, arguments: &[&str]) -> Result<String> {
    let mut command = tokio::process::Command::from(folder.command(Path::new(tool)));
    command.args(arguments).stdin(Stdio::null()).kill_on_drop(true);
    let output = command.output().await;
    let output = output.with_context(|| format!("cannot run {tool}, which must be on the PATH"))?;
    ensure!(
        output.status.success(),
        "{tool} {} failed: {}",
        arguments.join(" "),
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(String::from_utf8(output.stdout)?)
}
