//! TLS towards customers and towards services. Envoy takes certificates as secrets from files (SDS), and loads them again
//! when the kubelet replaces the folder; open connections stay.

use super::pod::CONFIG;
use serde_json::{Value, json};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, FOLDER, KEY, path};

/// Further keys of the gateway's Secret: what customers are shown.
pub const PUBLIC_CERTIFICATE: &str = "public.crt";
pub const PUBLIC_KEY: &str = "public.key";

const TYPES: &str = "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3";
const OWN: &str = "own-certificate.json";
const PUBLIC: &str = "public-certificate.json";
const TRUSTED: &str = "authorities.json";

/// Each secret has the name of its file.
pub fn files() -> [(&'static str, String); 3] {
    let file = |name| json!({"filename": path(name)});
    let pair = |certificate, key| json!({"certificate_chain": file(certificate), "private_key": file(key)});
    [
        (OWN, "tls_certificate", pair(CERTIFICATE, KEY)),
        (PUBLIC, "tls_certificate", pair(PUBLIC_CERTIFICATE, PUBLIC_KEY)),
        (TRUSTED, "validation_context", json!({"trusted_ca": file(AUTHORITIES)})),
    ]
    .map(|(name, kind, mut content)| {
        content["watched_directory"] = json!({"path": FOLDER});
        let secret = json!({"@type": format!("{TYPES}.Secret"), "name": name, kind: content});
        (name, format!("{:#}", json!({"resources": [secret]})))
    })
}

/// Who calls the gateway by one of these names gets the shop's own certificate, anybody else the public one.
pub fn serve(listener: &mut Value, own_names: &[String]) {
    let mut public = listener["filter_chains"][0].take();
    public["transport_socket_connect_timeout"] = json!("10s");
    let mut own = public.clone();
    (own["transport_socket"], public["transport_socket"]) = (downstream(OWN), downstream(PUBLIC));
    own["filter_chain_match"] = json!({"server_names": own_names});
    listener["filter_chains"] = vec![own, public].into();
    let inspector =
        json!({"@type": "type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector"});
    if let Some(filters) = listener["listener_filters"].as_array_mut() {
        filters.push(json!({"name": "envoy.filters.listener.tls_inspector", "typed_config": inspector}));
    }
}

fn downstream(certificate: &str) -> Value {
    let context = json!({
        "tls_certificate_sds_secret_configs": [secret(certificate)],
        "alpn_protocols": ["h2", "http/1.1"],
    });
    socket(json!({"@type": format!("{TYPES}.DownstreamTlsContext"), "common_tls_context": context}))
}

/// Admits only who has a certificate of the shop for this name.
pub fn only_from(host: &str) -> Value {
    let (kind, context) = (format!("{TYPES}.DownstreamTlsContext"), mutual(host, "h2"));
    socket(json!({"@type": kind, "require_client_certificate": true, "common_tls_context": context}))
}

pub fn upstream(host: &str, protocol: &str) -> Value {
    let context = mutual(host, protocol);
    socket(json!({"@type": format!("{TYPES}.UpstreamTlsContext"), "sni": host, "common_tls_context": context}))
}

fn mutual(peer: &str, protocol: &str) -> Value {
    let name = json!({"san_type": "DNS", "matcher": {"exact": peer}});
    json!({
        "tls_params": {"tls_maximum_protocol_version": "TLSv1_3"},
        "tls_certificate_sds_secret_configs": [secret(OWN)],
        "combined_validation_context": {
            "default_validation_context": {"match_typed_subject_alt_names": [name]},
            "validation_context_sds_secret_config": secret(TRUSTED),
        },
        "alpn_protocols": [protocol],
    })
}

fn secret(name: &str) -> Value {
    json!({"name": name, "sds_config": {"path_config_source": {"path": format!("{CONFIG}/{name}")}}})
}

fn socket(context: Value) -> Value {
    json!({"name": "envoy.transport_sockets.tls", "typed_config": context})
}
