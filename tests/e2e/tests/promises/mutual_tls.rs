//! Whoever reaches a datastore or a service gets no word out of it without a certificate of the shop, even with the password.

use anyhow::{Result, ensure};
use k8s_openapi::api::core::v1::Pod;
use shop_e2e::Shop;
use shop_e2e::fixture::with_demo_shop;
use shop_kit_config::Secret;
use shop_kit_tls::{Identity, Tls, postgres_options};
use sqlx::ConnectOptions;
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

const GET: &[u8] = b"GET / HTTP/1.0\r\n\r\n";
/// Part, port, and something that is answered there. Nothing: the server waits for another member to speak.
const SERVERS: [(&str, &str, &[u8]); 8] = [
    ("catalog-0", "postgres", b""),
    ("catalog-0-pooler", "pgbouncer", b""),
    ("redis", "redis", b"PING\r\n"),
    ("redis", "bus", b""),
    ("rabbitmq", "amqp", b"AMQP\0\0\x09\x01"),
    ("rabbitmq", "management", GET),
    ("rabbitmq", "cluster", b""),
    ("inventory", "https", GET),
];
/// The first byte of a TLS alert.
const ALERT: u8 = 21;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs a cluster"]
async fn only_a_certificate_of_the_shop_is_admitted() {
    with_demo_shop(|demo| async move {
        demo.until_condition("Encrypted", "True", &[]).await;
        let own = demo.tls().await.expect("it can be read").expect("the shop has one");
        let foreign = rcgen::generate_simple_self_signed([]).expect("a certificate");
        let trusting = |certificate: String, key: String| {
            let authorities = own.identity().expect("it is in memory").authorities;
            Some(Tls::from(Identity {
                authorities,
                certificate,
                key: Secret::new(key),
            }))
        };
        let callers = [
            ("a tool of the shop", Some(own.clone())),
            (
                "a foreign certificate",
                trusting(foreign.cert.pem(), foreign.signing_key.serialize_pem()),
            ),
            ("no certificate", trusting(String::new(), String::new())),
            ("clear text", None),
        ];
        for (part, port, hello) in SERVERS {
            let pods = demo.ready_pods(&format!("app.kubernetes.io/name={part}")).await;
            let address = address(&pods.expect("pods can be listed")[0], port);
            for (caller, tls) in &callers {
                let tried = match part.starts_with("catalog") {
                    true => log_in(&demo, address, tls.as_ref()).await,
                    false => call(address, tls.as_ref(), hello).await,
                };
                assert_eq!(
                    tried.is_ok(),
                    *caller == "a tool of the shop",
                    "{caller} at {port} of {part}: {tried:?}"
                );
            }
        }
    })
    .await;
}

fn address(pod: &Pod, name: &str) -> (IpAddr, u16) {
    let ip = pod
        .status
        .as_ref()
        .and_then(|status| status.pod_ip.as_ref()?.parse().ok());
    let containers = pod.spec.iter().flat_map(|spec| &spec.containers);
    let mut ports = containers.flat_map(|container| container.ports.iter().flatten());
    let port = ports.find(|port| port.name.as_deref() == Some(name));
    let port = port.and_then(|port| port.container_port.try_into().ok());
    ip.zip(port).expect("it listens")
}

async fn log_in(shop: &Shop, (ip, port): (IpAddr, u16), tls: Option<&Tls>) -> Result<()> {
    let options = PgConnectOptions::new().host(&ip.to_string()).port(port);
    let options = options
        .database("catalog")
        .username(&format!("catalog{}", shop.in_use("login-suffix").await?))
        .password(&shop.in_use("catalog-password").await?);
    let options = match tls.map(Tls::identity).transpose()? {
        Some(identity) if identity.certificate.is_empty() => options.ssl_mode(PgSslMode::Require),
        _ => postgres_options(options, tls),
    };
    Ok(options.connect().await.map(drop)?)
}

async fn call(address: (IpAddr, u16), tls: Option<&Tls>, hello: &[u8]) -> Result<()> {
    let stream = TcpStream::connect(address).await?;
    let Some(tls) = tls else {
        return talk(stream, if hello.is_empty() { GET } else { hello }).await;
    };
    let connector = TlsConnector::from(Arc::new(tls.client_config()));
    talk(connector.connect(address.0.into(), stream).await?, hello).await
}

/// With TLS 1.3 a client learns only now that it was refused.
async fn talk(mut stream: impl AsyncRead + AsyncWrite + Unpin, hello: &[u8]) -> Result<()> {
    stream.write_all(hello).await?;
    stream.flush().await?;
    match timeout(
        Duration::from_secs(if hello.is_empty() { 3 } else { 20 }),
        stream.read_u8(),
    )
    .await
    {
        Ok(first) => ensure!(first? != ALERT, "an alert"),
        Err(_) => ensure!(hello.is_empty(), "no answer"),
    }
    Ok(())
}
