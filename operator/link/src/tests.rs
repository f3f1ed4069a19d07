//! Two links on the loopback interface, each with its own certificate authority, and a server that speaks the beginning of
//! PostgreSQL's protocol. The end-to-end test `regions` replicates real databases through the link.

use super::*;
use crate::postgres::Startup;
use futures::FutureExt;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use shop_plan::datastore::region::ShardConfig;
use std::path::Path;
use std::sync::Mutex;
use tempfile::TempDir;
use tokio::io::AsyncReadExt;

const LOOPBACK: &str = "127.0.0.1";

struct Authority(CertifiedIssuer<'static, KeyPair>);

impl Authority {
    fn new() -> Self {
        let mut parameters = CertificateParams::default();
        parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        Self(CertifiedIssuer::self_signed(parameters, KeyPair::generate().unwrap()).unwrap())
    }

    fn issue(&self, folder: &Path, names: &[&str]) -> Tls {
        let key = KeyPair::generate().unwrap();
        let parameters = CertificateParams::new(Vec::from_iter(names.iter().map(ToString::to_string))).unwrap();
        let certificate = parameters.signed_by(&key, &self.0).unwrap();
        std::fs::create_dir_all(folder).unwrap();
        for (file, text) in [
            ("ca.crt", self.0.pem()),
            ("tls.crt", certificate.pem()),
            ("tls.key", key.serialize_pem()),
        ] {
            std::fs::write(folder.join(file), text).unwrap();
        }
        Tls::Folder(folder.into())
    }
}

async fn listen() -> (TcpListener, u16) {
    let listener = TcpListener::bind((LOOPBACK, 0)).await.unwrap();
    let port = listener.local_addr().unwrap().port();
    (listener, port)
}

/// Answers with the parameters of the startup message, and then echoes.
async fn serve_as_leader(listener: TcpListener, tls: Tls) {
    loop {
        let mut client = postgres::accept(listener.accept().await.unwrap().0, &tls)
            .await
            .unwrap();
        tokio::spawn(async move {
            if let Ok(startup) = Startup::read(&mut client).await {
                startup.write(&mut client).await.unwrap();
                let (mut from, mut to) = tokio::io::split(client);
                tokio::io::copy(&mut from, &mut to).await.unwrap();
                to.shutdown().await.unwrap();
            }
        });
    }
}

/// Echoes what a client with a trusted certificate sends.
async fn serve_as_gateway(listener: TcpListener, tls: Tls) {
    loop {
        let client = transport::accept(listener.accept().await.unwrap().0, &tls).await;
        let (mut from, mut to) = tokio::io::split(client.unwrap());
        tokio::spawn(async move { tokio::io::copy(&mut from, &mut to).await });
    }
}

struct Region {
    folder: TempDir,
    authority: Authority,
    member: Tls,
    record: Arc<Mutex<Record>>,
    replication: u16,
    control: u16,
    gateway: Tls,
    forwarding: u16,
}

impl Region {
    async fn start(config: Config, peer: TcpListener, between: &Authority) -> Self {
        let (folder, authority) = (TempDir::new().unwrap(), Authority::new());
        let path = |name| folder.path().join(name);
        between.issue(&path("peer"), &[LOOPBACK]);
        let (member, (leader, port)) = (authority.issue(&path("member"), &["localhost"]), listen().await);
        tokio::spawn(serve_as_leader(leader, member.clone()));
        let (host, tls) = ("localhost".into(), path("member").display().to_string());
        let record = serde_json::json!({"region": config.region, "phase": "Active", "epoch": 3});
        let record = Arc::new(Mutex::new(serde_json::from_value::<Record>(record).unwrap()));
        let source = record.clone();
        let (gateway, (listener, gateway_port)) = (authority.issue(&path("gateway"), &["gateway"]), listen().await);
        tokio::spawn(serve_as_gateway(listener, gateway.clone()));
        let with_port = |config| GatewayConfig {
            port: gateway_port,
            ..config
        };
        let link = Link {
            config: Config {
                peer_tls: path("peer").display().to_string(),
                shards: [("orders-0".into(), ShardConfig { host, port, tls })].into(),
                gateway: config.gateway.clone().map(with_port),
                ..config
            },
            local: authority.issue(&path("link"), &[LOOPBACK]),
            record: Box::new(move || std::future::ready(Ok(source.lock().unwrap().clone())).boxed()),
        };
        let (replication, control, forwarding) = (listen().await, listen().await, listen().await);
        let listeners = Listeners {
            peer,
            replication: replication.0,
            control: control.0,
            gateway: forwarding.0,
        };
        tokio::spawn(link.serve(listeners, None, std::future::pending()));
        Self {
            folder,
            authority,
            member,
            record,
            replication: replication.1,
            control: control.1,
            gateway,
            forwarding: forwarding.1,
        }
    }

    async fn peer_record(&self) -> Result<Record, String> {
        let stream = transport::dial(LOOPBACK, self.control).await.unwrap();
        let (mut stream, mut text) = (
            transport::connect(stream, LOOPBACK, &self.member).await.unwrap(),
            Vec::new(),
        );
        stream.read_to_end(&mut text).await.unwrap();
        serde_json::from_slice(&text).unwrap()
    }

    async fn log_in(&self, tls: &Tls, parameters: &[(&str, &str)]) -> Connected {
        let mut stream = postgres::connect(LOOPBACK, self.replication, tls).await.unwrap();
        // The link may already have closed the connection.
        let _ = startup(parameters).write(&mut stream).await;
        stream
    }
}

fn startup(parameters: &[(&str, &str)]) -> Startup {
    Startup {
        version: 3 << 16,
        parameters: Vec::from_iter(
            parameters
                .iter()
                .map(|(name, value)| (name.to_string(), value.to_string())),
        ),
    }
}

/// The regions `east` and `west`. `change` edits the settings of the second.
async fn regions(change: impl FnOnce(&mut Config)) -> (Region, Region, Authority) {
    let (between, east, west) = (Authority::new(), listen().await, listen().await);
    let config = |region: &str, peer: &str, peer_port| Config {
        shop: "demo".into(),
        region: region.into(),
        peer_region: peer.into(),
        peer_host: LOOPBACK.into(),
        peer_port,
        peer_tls: String::new(),
        config_map: String::new(),
        shards: Default::default(),
        witness: None,
        gateway: Some(GatewayConfig {
            name: "gateway".into(),
            host: LOOPBACK.into(),
            port: 0,
        }),
    };
    let mut second = config("west", "east", east.1);
    change(&mut second);
    let first = Region::start(config("east", "west", west.1), east.0, &between).await;
    (first, Region::start(second, west.0, &between).await, between)
}

const REPLICATOR: [(&str, &str); 3] = [
    ("user", "replicator"),
    ("application_name", "demo-orders-0-1"),
    ("options", ""),
];

#[tokio::test]
async fn a_member_reaches_the_other_leader_under_a_name_that_no_standby_has() {
    let (_east, west, _) = regions(|_| {}).await;
    let mut stream = west.log_in(&west.member, &REPLICATOR).await;
    let expected = startup(&[
        ("user", "replicator"),
        ("options", ""),
        ("application_name", "region west 1"),
    ]);
    assert_eq!(Startup::read(&mut stream).await.unwrap(), expected);
    let (sent, mut received) = (Vec::from_iter((0..3_000_000).map(|it| (it % 251) as u8)), Vec::new());
    let (mut from, mut to) = tokio::io::split(stream);
    let send = async {
        to.write_all(&sent).await.unwrap();
        to.shutdown().await.unwrap();
    };
    tokio::join!(send, from.read_to_end(&mut received)).1.unwrap();
    assert!(received == sent, "{} bytes came back", received.len());
}

#[tokio::test]
async fn only_the_replication_roles_of_a_database_are_relayed() {
    let (_east, west, _) = regions(|_| {}).await;
    let service = west.authority.issue(&west.folder.path().join("other"), &["demo-order"]);
    for (tls, parameters) in [
        (&service, &REPLICATOR[..]),
        (&west.member, &[("user", "postgres")]),
        (&west.member, &[("user", "replicator"), ("user", "postgres")]),
        (&west.member, &[("database", "orders")]),
    ] {
        let answer = Startup::read(&mut west.log_in(tls, parameters).await).await;
        assert!(answer.is_err(), "{parameters:?}: {answer:?}");
    }
    let mut rewind = west.log_in(&west.member, &[("user", "rewind")]).await;
    assert!(Startup::read(&mut rewind).await.is_ok());
}

#[tokio::test]
async fn only_a_gateway_reaches_the_other_gateway_and_only_if_both_regions_serve() {
    let echo = async |region: &Region, tls: &Tls| {
        let stream = transport::dial(LOOPBACK, region.forwarding).await?;
        let mut stream = transport::connect(stream, LOOPBACK, tls).await?;
        stream.write_u32(7).await?;
        anyhow::Ok(stream.read_u32().await?)
    };
    let (east, west, _) = regions(|_| {}).await;
    assert_eq!(echo(&east, &east.gateway).await.unwrap(), 7);
    assert_eq!(echo(&west, &west.gateway).await.unwrap(), 7);
    assert!(echo(&west, &west.member).await.is_err());
    let (serving, passive, _) = regions(|it| it.gateway = None).await;
    assert!(echo(&serving, &serving.gateway).await.is_err());
    assert!(echo(&passive, &passive.gateway).await.is_err());
}

#[tokio::test]
async fn a_standby_reaches_no_region_that_could_rewind_it() {
    let (east, west, _) = regions(|_| {}).await;
    for (phase, epoch, is_relayed) in [
        ("Active", 3, true),
        ("HandedOver", 4, true),
        ("Active", 2, false),
        ("Promoting", 4, false),
        ("Fenced", 3, false),
    ] {
        let record = serde_json::json!({"region": "east", "phase": phase, "epoch": epoch});
        *east.record.lock().unwrap() = serde_json::from_value(record).unwrap();
        let answer = Startup::read(&mut west.log_in(&west.member, &REPLICATOR).await).await;
        assert_eq!(answer.is_ok(), is_relayed, "{phase} {epoch}");
    }
}

#[tokio::test]
async fn each_region_reads_the_record_of_the_other() {
    let (east, west, _) = regions(|_| {}).await;
    for (region, other) in [(&east, "west"), (&west, "east")] {
        let record = region.peer_record().await.unwrap();
        assert_eq!((record.region.as_str(), record.epoch), (other, 3));
    }
}

#[tokio::test]
async fn another_shop_and_a_second_cluster_with_the_same_region_are_refused() {
    let another_shop: fn(&mut Config) = |it| it.shop = "other".into();
    let same_region: fn(&mut Config) = |it| std::mem::swap(&mut it.region, &mut it.peer_region);
    for (change, words) in [
        (another_shop, "region west of shop other has called"),
        (same_region, "but region east of shop demo has called it as region west"),
    ] {
        let (_east, second, _) = regions(change).await;
        let refusal = second.peer_record().await.unwrap_err();
        assert!(refusal.contains(words), "{refusal}");
        let (mut stream, mut error) = (second.log_in(&second.member, &REPLICATOR).await, Vec::new());
        stream.read_to_end(&mut error).await.unwrap();
        assert!(error.starts_with(b"E") && String::from_utf8_lossy(&error).contains(words));
    }
}

#[tokio::test]
async fn a_wrong_certificate_is_reported_on_both_sides_and_its_replacement_needs_no_restart() {
    let (east, west, between) = regions(|_| {}).await;
    let folder = west.folder.path().join("peer");
    let assert_refused = async |in_east: &str, in_west: &str| {
        for (region, words) in [(&east, in_east), (&west, in_west)] {
            let refusal = region.peer_record().await.unwrap_err();
            assert!(refusal.contains(words), "{refusal}");
        }
    };
    between.issue(&folder, &["link.example.com"]);
    assert_refused(
        "its certificate is not valid for 127.0.0.1",
        "certificate of region west is valid for",
    )
    .await;
    Authority::new().issue(&folder, &[LOOPBACK]);
    assert_refused("invalid peer certificate", "invalid peer certificate").await;
    std::fs::remove_file(folder.join("tls.key")).unwrap();
    assert!(west.peer_record().await.unwrap_err().contains("tls.key"));
    between.issue(&folder, &[LOOPBACK]);
    assert!(east.peer_record().await.is_ok() && west.peer_record().await.is_ok());
}

#[tokio::test]
async fn a_malformed_startup_message_is_an_error() {
    let message =
        |length: u32, version: u32, body: &[u8]| [&length.to_be_bytes(), &version.to_be_bytes(), body].concat();
    for bytes in [
        message(0, 3 << 16, b""),
        message(u32::MAX, 3 << 16, b""),
        message(16, 80_877_102, b"12345678"),
        message(14, 3 << 16, b"user\0\0"),
        message(14, 3 << 16, b"user\0a"),
        message(13, 3 << 16, b"\0a\0\0\0"),
    ] {
        assert!(Startup::read(&mut &bytes[..]).await.is_err(), "{bytes:?}");
    }
}
