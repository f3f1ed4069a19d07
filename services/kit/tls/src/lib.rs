//! Mutual TLS between the parts of a shop. Each new connection uses the files as they are then, so a renewed certificate
//! needs no restart. Only the shop's authority is trusted. A server that is called by a name must have that name in its
//! certificate; of one that is called by its address, which no certificate knows, only the authority is checked.
//! See docs/decisions/tls.md.

mod body;
mod clients;
mod config;
mod external;

pub use body::{BodyError, read_body};
pub use clients::{
    amqp_config, http_client, plain_http_client, postgres_options, public_http_builder, public_http_client,
    redis_address, scheme,
};
pub use config::{crypto_provider, public_client_config, signing_key};

use shop_contract::env;
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY};
use shop_kit_config::{Env, Secret};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;

/// Who a part is, and whom it trusts: PEM.
#[derive(Clone, Debug)]
pub struct Identity {
    pub authorities: String,
    pub certificate: String,
    pub key: Secret,
}

/// Where an [`Identity`] comes from.
#[derive(Clone, Debug)]
pub enum Tls {
    /// With the files of [`shop_contract::tls`].
    Folder(PathBuf),
    Fixed(Arc<Identity>),
    /// No identity, and the CAs (PEM) of a server outside the shop; see [`Tls::external`].
    External(Arc<str>),
}

impl Identity {
    /// From the keys of a Secret, or the files of a folder.
    pub fn read<E>(value: impl Fn(&str) -> Result<String, E>) -> Result<Self, E> {
        Ok(Self {
            authorities: value(AUTHORITIES)?,
            certificate: value(CERTIFICATE)?,
            key: Secret::new(value(KEY)?),
        })
    }
}

impl From<Identity> for Tls {
    fn from(identity: Identity) -> Self {
        Self::Fixed(Arc::new(identity))
    }
}

impl Tls {
    /// `None`: clear text.
    pub fn optional(env: &Env) -> Option<Self> {
        env.optional(env::TLS).map(|folder| Self::Folder(folder.into()))
    }

    pub fn identity(&self) -> io::Result<Identity> {
        let folder = match self {
            Self::Fixed(identity) => return Ok(Identity::clone(identity)),
            Self::Folder(folder) => folder,
            Self::External(_) => return Err(io::Error::other("external servers get no client certificate")),
        };
        Identity::read(|file| {
            let path = folder.join(file);
            let named = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", path.display()));
            std::fs::read_to_string(&path).map_err(named)
        })
    }
}
