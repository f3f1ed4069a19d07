//! TLS to a datastore that someone else runs. The client has no certificate, and the server's must always match the name
//! or address by which it is called.

use crate::{Tls, config};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use shop_contract::env;
use shop_kit_config::Env;
use std::io::ErrorKind;
use std::sync::{Arc, LazyLock};

/// As PEM, which is the only form that all client libraries accept.
static PUBLIC_AUTHORITIES: LazyLock<Arc<str>> = LazyLock::new(|| {
    let pem = |der: &[u8]| {
        let lines = String::from_iter(der.chunks(48).map(|line| STANDARD.encode(line) + "\n"));
        format!("-----BEGIN CERTIFICATE-----\n{lines}-----END CERTIFICATE-----\n")
    };
    String::from_iter(webpki_root_certs::TLS_SERVER_ROOT_CERTS.iter().map(|it| pem(it))).into()
});

impl Tls {
    /// Trusts only the CAs of this PEM text, or the public ones if there is none.
    pub fn external(authorities: Option<&str>) -> Result<Self, String> {
        let Some(authorities) = authorities else {
            return Ok(Self::External(PUBLIC_AUTHORITIES.clone()));
        };
        match config::roots(authorities) {
            Ok(roots) if roots.is_empty() => Err("contains no PEM certificate".into()),
            Ok(_) => Ok(Self::External(authorities.into())),
            Err(error) => Err(format!("contains an invalid certificate: {error}")),
        }
    }

    /// For connections to a datastore, whether it is external or the shop's own. `None` means plaintext, or that a problem
    /// has been recorded in `env`.
    pub fn for_datastore(env: &Env, datastore: &str) -> Option<Self> {
        let variable = env::external(datastore);
        let path = match env.optional(&variable) {
            None => return Self::optional(env),
            Some(value) if value == env::PLAINTEXT => return None,
            Some(path) => path,
        };
        let tls = match std::fs::read_to_string(&path) {
            Ok(authorities) => Self::external(Some(&authorities)),
            Err(error) if error.kind() == ErrorKind::NotFound => Self::external(None),
            Err(error) => Err(format!("cannot be read: {error}")),
        };
        tls.map_err(|why| env.problem(&variable, format!("names {path}, which {why}")))
            .ok()
    }
}
