//! PgBouncer in front of a shard's primary, and one in front of the catalogue's standbys: many clients on few connections,
//! one transaction at a time.
//! It knows the one role of its database, whose password comes from the Secret, never through the config map.
//! See docs/decisions/connection-pooling.md.

use super::config::{MONITOR, OS_USER, POOLER_PORT};
use super::{Shard, credentials, manager, names, shards};
use crate::component::common_objects::{Backends, port_named};
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready, startup};
use crate::component::fragment::volume::PodVolumes;
use crate::component::fragment::{env, passwords, security};
use crate::component::workload::{Pod, deployment};
use crate::names::host;
use crate::names::key::{ACCEPTED, LOGIN_SUFFIX, SUFFIXES, UPDATED};
use crate::object::Object;
use crate::topology::placement;
use k8s_openapi::api::core::v1::{Container, PodSpec};
use shop_contract::port::{PGBOUNCER, POSTGRES};
use shop_contract::tls::{AUTHORITIES, CERTIFICATE, KEY, path};

const PROGRAM: &str = "/usr/sbin/pgbouncer";
const FILE: &str = "pgbouncer.ini";
const CONFIG: &str = "/etc/pgbouncer";
const USERS: &str = "/run/pgbouncer";
/// May pause clients, and sees no data.
pub const ADMIN: &str = "pooler";

/// The transactions of a pooler on a lost node keep their locks until the server gives it up: after 3 s. Not a setting of
/// the whole server, where it would end the cloning of a standby whose disk stalls.
const NOTICE_LOSS: &str = "set tcp_keepalives_idle = 1; set tcp_keepalives_interval = 1; set tcp_user_timeout = 3000";

/// What a pooler stands in front of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Upstream {
    Primary,
    /// For reads that may lag.
    Standbys,
}

impl Upstream {
    /// Those a shard has a pooler for.
    pub fn of(shard: &Shard<'_>) -> &'static [Upstream] {
        if shard.database.reads_standbys() {
            &[Upstream::Primary, Upstream::Standbys]
        } else {
            &[Upstream::Primary]
        }
    }

    /// Name of the pooler's Service and Deployment.
    pub fn pooler(self, shard: &Shard<'_>) -> String {
        match self {
            Upstream::Primary => names::pooler(&shard.shop.name, &shard.id),
            Upstream::Standbys => names::readers_pooler(&shard.shop.name, &shard.id),
        }
    }

    /// The Service that tells the addresses of its pods.
    pub fn pods(self, shard: &Shard<'_>) -> String {
        format!("{}-pods", self.pooler(shard))
    }

    /// The `name` label of the pooler's pods.
    pub fn label(self, shard: &Shard<'_>) -> String {
        let shard = names::label(&shard.id);
        match self {
            Upstream::Primary => format!("{shard}-pooler"),
            Upstream::Standbys => format!("{shard}-readers-pooler"),
        }
    }

    /// The Service it connects to.
    fn service(self, shard: &Shard<'_>) -> String {
        match self {
            Upstream::Primary => shard.scope(),
            Upstream::Standbys => names::replicas(&shard.shop.name, &shard.id),
        }
    }
}

pub fn objects(shard: &Shard<'_>, upstream: Upstream) -> Vec<Object> {
    let (owner, name) = (shard.pooler_owner(upstream), upstream.pooler(shard));
    let pooler = &shard.database.pooler;
    let mut objects = vec![
        owner.account(&name),
        owner.config_map(&name, &[(FILE, config(shard, upstream))]),
        owner.service(
            &name,
            Backends::Pods([].into()),
            vec![port_named(POOLER_PORT, PGBOUNCER)],
        ),
    ];
    if upstream == Upstream::Primary {
        objects.push(owner.headless(&upstream.pods(shard), Backends::Pods([].into()), Vec::new()));
    }
    if pooler.replicas > 1 {
        objects.push(owner.budget(&name));
    }
    objects.push(deployment(&owner, &name, pooler.replicas, pod(shard, upstream)));
    objects
}

/// pgbouncer.ini: sections of `key = value` lines.
fn config(shard: &Shard<'_>, upstream: Upstream) -> String {
    let role = &shard.id.database;
    let host = host(&shard.shop.namespace, &upstream.service(shard));
    let server = format!("host={host} port={POSTGRES} dbname={role} connect_query='{NOTICE_LOSS}'");
    let databases = [(role.as_str(), server)];
    let pooler = &shard.database.pooler;
    // For SCRAM, PgBouncer's one thread would stretch the password anew at each login. See docs/decisions/passwords.md.
    let authentication = if shard.shop.is_encrypted {
        "plain"
    } else {
        "scram-sha-256"
    };
    // No sentinel ends what hangs on a lost standby, and its clients can ask the primary instead.
    let limit = |primary: &str, standbys: &str| match upstream {
        Upstream::Primary => primary.to_owned(),
        Upstream::Standbys => standbys.to_owned(),
    };
    let mut settings = vec![
        ("listen_addr", "*".to_owned()),
        ("listen_port", shards::ports(&shard.id).pooler.to_string()),
        // Beyond it the kernel is silent, which clients take for a lost node and answer with more attempts. Default: 128.
        ("listen_backlog", "2048".into()),
        ("unix_socket_dir", "/tmp".into()),
        ("auth_type", authentication.into()),
        ("auth_file", format!("{USERS}/users.txt")),
        (
            "admin_users",
            SUFFIXES.map(|suffix| format!("{ADMIN}{suffix}")).join(","),
        ),
        ("stats_users", MONITOR.into()),
        ("pool_mode", "transaction".into()),
        ("default_pool_size", pooler.pool_size.to_string()),
        ("max_db_connections", pooler.pool_size.to_string()),
        ("max_client_conn", pooler.max_clients.to_string()),
        ("max_prepared_statements", "200".into()),
        ("ignore_startup_parameters", "extra_float_digits,options".into()),
        // After a failover: notice the lost primary soon, and try the new one at once.
        ("server_connect_timeout", limit("3", "2")),
        ("server_login_retry", "0.2".into()),
        // A connection that still leads to a former primary ends by itself. A sentinel that knows the primary's address
        // finds this line by its text and raises the value.
        ("server_lifetime", "60".into()),
        ("server_idle_timeout", "60".into()),
        // Sooner than a service gives up: it then knows that nothing was executed.
        ("query_wait_timeout", limit("9", "2")),
        ("dns_max_ttl", "5".into()),
        ("dns_nxdomain_ttl", "1".into()),
        ("tcp_keepalive", "1".into()),
        ("tcp_keepidle", limit("5", "1")),
        ("tcp_keepintvl", limit("2", "1")),
        ("tcp_keepcnt", "3".into()),
        ("tcp_user_timeout", limit("6000", "2500")),
        ("log_connections", "0".into()),
        ("log_disconnections", "0".into()),
        ("log_stats", "0".into()),
    ];
    if shard.shop.is_encrypted {
        settings.extend([
            ("client_tls_sslmode", "verify-ca".into()),
            ("client_tls_ca_file", path(AUTHORITIES)),
            ("client_tls_cert_file", path(CERTIFICATE)),
            ("client_tls_key_file", path(KEY)),
            ("server_tls_sslmode", "verify-full".into()),
            ("server_tls_ca_file", path(AUTHORITIES)),
            ("server_tls_cert_file", path(CERTIFICATE)),
            ("server_tls_key_file", path(KEY)),
        ]);
    }
    format!(
        "{}\n{}",
        section("databases", &databases),
        section("pgbouncer", &settings)
    )
}

fn section(name: &str, settings: &[(&str, String)]) -> String {
    let lines: String = settings
        .iter()
        .map(|(key, value)| format!("{key} = {value}\n"))
        .collect();
    format!("[{name}]\n{lines}")
}

fn pod(shard: &Shard<'_>, upstream: Upstream) -> Pod {
    let name = upstream.pooler(shard);
    let [role, admin] =
        [&credentials::of_database(&shard.id.database), credentials::POOLER].map(|key| format!("{key}{ACCEPTED}"));
    let keys = [
        role.as_str(),
        &admin,
        credentials::POOLER,
        credentials::MONITOR,
        LOGIN_SUFFIX,
        UPDATED,
    ];
    let volumes = PodVolumes::default()
        .passwords(shard.shop, &keys)
        .config("config", &name, CONFIG)
        .empty_dir("users", USERS)
        .empty_dir("tmp", "/tmp");
    let spec = PodSpec {
        service_account_name: Some(name),
        automount_service_account_token: Some(false),
        enable_service_links: Some(false),
        security_context: Some(security::pod(OS_USER)),
        termination_grace_period_seconds: Some(30),
        containers: vec![container(shard, upstream, &volumes)],
        volumes: Some(volumes.volumes),
        ..placement::stateless(&shard.pooler_owner(upstream).selector())
    };
    let pod = Pod::new(spec)
        .with_config_digest(&config(shard, upstream))
        .with_certificate(shard.shop, &Upstream::Primary.label(shard));
    manager::install(pod, shard)
}

fn container(shard: &Shard<'_>, upstream: Upstream, volumes: &PodVolumes) -> Container {
    let port = shards::ports(&shard.id).pooler;
    let sentinel = (upstream == Upstream::Primary).then_some("--sentinel");
    let start = ["pgbouncer", "start"].into_iter().chain(sentinel).chain([PROGRAM]);
    Container {
        name: "pgbouncer".into(),
        image: Some(shard.database.image.clone()),
        command: Some(manager::command(start)),
        env: Some(vec![
            env::plain("BASE_FILE", format!("{CONFIG}/{FILE}")),
            env::plain("ROUTE_FILE", format!("{USERS}/{FILE}")),
            env::plain("HEARTBEAT_FILE", format!("{USERS}/heartbeat")),
            // So that `psql` is its console.
            env::plain("PGHOST", "/tmp"),
            env::plain("PGPORT", port.to_string()),
            env::plain("PGUSER", "pgbouncer"),
            env::plain("MEMBERS", names::pods(&shard.shop.name, &shard.id)),
            env::plain("MEMBER_PORT", shards::ports(&shard.id).postgres.to_string()),
            env::plain("PASSWORDS", passwords::FOLDER),
            env::plain("ROLE", shard.id.database.as_str()),
            env::plain("ADMIN", ADMIN),
            env::plain("MONITOR", MONITOR),
            env::plain("USERS", format!("{USERS}/users.txt")),
        ]),
        ports: ports(&[(POOLER_PORT, port)]),
        startup_probe: Some(startup(&ProbeAction::Tcp(port), 2)),
        readiness_probe: Some(ready(&ProbeAction::Tcp(port))),
        liveness_probe: Some(live(&ProbeAction::Tcp(port))),
        lifecycle: Some(manager::pre_stop("pgbouncer")),
        resources: Some(shard.database.pooler.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    }
}
