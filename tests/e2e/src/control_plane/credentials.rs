//! The API server's keys, the administrator's token and the kubeconfig files.

use anyhow::Result;
use rcgen::{CertificateParams, KeyPair, PKCS_ECDSA_P256_SHA256};
use serde_json::json;

use super::folder::Folder;

pub const CERTIFICATE: &str = "tls.crt";
/// This key serves TLS and also signs ServiceAccount tokens.
pub const PRIVATE_KEY: &str = "tls.key";
pub const PUBLIC_KEY: &str = "tls.pub";
pub const TOKENS: &str = "tokens.csv";
pub const ADMIN_KUBECONFIG: &str = "admin.kubeconfig";

/// Writes the files above for an API server on `port`.
pub fn generate(folder: &Folder, port: u16) -> Result<()> {
    let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
    let certificate = CertificateParams::new(vec!["127.0.0.1".to_owned()])?.self_signed(&key)?;
    folder.write(CERTIFICATE, &certificate.pem())?;
    folder.write(PRIVATE_KEY, &key.serialize_pem())?;
    folder.write(PUBLIC_KEY, &key.public_key_pem())?;
    let token = uuid::Uuid::new_v4().to_string();
    folder.write(TOKENS, &format!("{token},admin,admin,system:masters\n"))?;
    write_kubeconfig(folder, ADMIN_KUBECONFIG, port, &token)
}

pub fn write_kubeconfig(folder: &Folder, file: &str, port: u16, token: &str) -> Result<()> {
    let server = format!("https://127.0.0.1:{port}");
    let certificate = folder.file(CERTIFICATE);
    let kubeconfig = json!({
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "test", "cluster": {"server": server, "certificate-authority": certificate}}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    });
    folder.write(file, &kubeconfig.to_string())
}
