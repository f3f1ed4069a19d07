//! A stand-in for the front of a managed service. It gives a server on this machine's loopback interface a name in the
//! cluster and a TLS certificate, and can lead that name to another server.

use std::net::SocketAddr;
use std::sync::Arc;

use anyhow::{Context, Result};
use k8s_openapi::api::core::v1::{Secret, Service};
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::api::{Patch, PatchParams};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use serde_json::json;
use sqlx::ConnectOptions;
use sqlx::postgres::{PgConnectOptions, PgConnection, PgSslMode};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;

use crate::{Shop, receiver};

/// The port of every name.
const PORT: u16 = 7000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Protocol {
    /// The client asks for TLS in a plaintext message.
    Postgres,
    /// The connection starts with the TLS handshake.
    Other,
}

pub struct Provider {
    shop: Shop,
    acceptor: TlsAcceptor,
    /// The certificate of its CA, as PEM.
    pub authority: String,
}

impl Provider {
    /// Its certificate covers the Services of the shop's namespace.
    pub fn new(shop: &Shop) -> Result<Self> {
        let mut authority = CertificateParams::default();
        authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        authority.distinguished_name.push(rcgen::DnType::CommonName, "provider");
        let authority = CertifiedIssuer::self_signed(authority, KeyPair::generate()?)?;
        let key = KeyPair::generate()?;
        let certificate =
            CertificateParams::new([format!("*.{}.svc", shop.namespace())])?.signed_by(&key, &authority)?;
        let config = ServerConfig::builder_with_provider(shop_kit_tls::crypto_provider().into())
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_single_cert(
                vec![certificate.into()],
                PrivateKeyDer::Pkcs8(key.serialize_der().into()),
            )?;
        Ok(Self {
            shop: shop.clone(),
            acceptor: Arc::new(config).into(),
            authority: authority.pem(),
        })
    }

    /// Leads new connections to `name` to this server, and returns the endpoint for a spec. Open connections stay as they are.
    pub async fn publish(&self, name: &str, protocol: Protocol, host: &str, port: u16) -> Result<String> {
        let (shop, server) = (&self.shop, SocketAddr::new(host.parse()?, port));
        let service = json!({
            "apiVersion": "v1", "kind": "Service", "metadata": {"name": name},
            "spec": {"ports": [{"name": "tls", "port": PORT}]},
        });
        let services = shop.cluster.api::<Service>(shop.namespace());
        services
            .patch(name, &PatchParams::apply("e2e"), &Patch::Apply(service))
            .await?;
        let (listener, acceptor) = (receiver::listen(shop).await?, self.acceptor.clone());
        receiver::add_endpoint(shop, name, name, "tls", listener.local_addr()?).await?;
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                tokio::spawn(forward(client, protocol, acceptor.clone(), server));
            }
        });
        Ok(format!("{name}.{}.svc:{PORT}", shop.namespace()))
    }
}

async fn forward(mut client: TcpStream, protocol: Protocol, acceptor: TlsAcceptor, server: SocketAddr) -> Result<()> {
    let mut server = TcpStream::connect(server).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    if protocol == Protocol::Postgres {
        client.read_exact(&mut [0; 8]).await?;
        client.write_all(b"S").await?;
    }
    tokio::io::copy_bidirectional(&mut acceptor.accept(client).await?, &mut server).await?;
    Ok(())
}

/// A connection to a shard that a [`Provider`] has published. `None` if the shop runs its own databases.
pub async fn connect(shop: &Shop, database: &str, shard: u16) -> Result<Option<PgConnection>> {
    let section = &json!(shop.get().await?.spec.postgres.external)[database];
    let Some(endpoint) = section["endpoint"]
        .as_str()
        .or(section["endpoints"][usize::from(shard)].as_str())
    else {
        return Ok(None);
    };
    let (name, _) = endpoint.split_once('.').context("the endpoint is not a Service")?;
    let slice = json!(shop.cluster.api::<EndpointSlice>(shop.namespace()).get(name).await?);
    let secret = section["secretRef"]["name"].as_str().context("no Secret")?;
    let data = shop
        .cluster
        .api::<Secret>(shop.namespace())
        .get(secret)
        .await?
        .data
        .unwrap_or_default();
    let value = |key: &str| anyhow::Ok(String::from_utf8(data.get(key).context("no such key")?.0.clone())?);
    let options = PgConnectOptions::new()
        .host(slice["endpoints"][0]["addresses"][0].as_str().context("no address")?)
        .port(slice["ports"][0]["port"].as_u64().context("no port")?.try_into()?)
        .ssl_mode(PgSslMode::Require)
        .username(&value("username")?)
        .password(&value("password")?)
        .database(section["database"].as_str().unwrap_or(database));
    Ok(Some(options.connect().await?))
}
