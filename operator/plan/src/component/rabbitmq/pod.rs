//! The pod of one node.

use super::config::{self, ENVIRONMENT_FILE, FILE, MEMBERSHIP, PLUGINS_FILE, REPLICAS, RESIZE};
use super::{ADMIN, ADMIN_PASSWORD, ERLANG_COOKIE, NAME, Ports, object_name};
use crate::component::common_objects::Owner;
use crate::component::fragment::port::ports;
use crate::component::fragment::probe::{ProbeAction, live, ready_often, startup};
use crate::component::fragment::volume::{self, PodVolumes};
use crate::component::fragment::{env, passwords, security};
use crate::component::workload::Pod;
use crate::names;
use crate::object::Object;
use crate::task::SecretRef;
use crate::topology::placement;
use crate::volume::CLAIM;
use k8s_openapi::api::core::v1::{ConfigMapKeySelector, Container, EnvVar, EnvVarSource, PodSpec, Probe};
use shop_contract::port::{RABBITMQ_CLUSTER, RABBITMQ_EPMD, RABBITMQ_METRICS};

const PROGRAM: &str = "/usr/sbin/rabbitmq-server";
/// Where RabbitMQ keeps everything it writes: its home.
const DATA: &str = "/var/lib/rabbitmq";
/// Container runtimes allow between a thousand and a billion. Erlang would size its port table by that limit, which takes
/// up to 1.6 GB.
const OPEN_FILES: u32 = 65_536;
const NODES: &str = "NODES";
const CONFIG: &str = "/etc/shop/rabbitmq";

pub fn pod(owner: &Owner<'_>) -> Pod {
    let shop = owner.shop;
    let name = object_name(&shop.name);
    let volumes = PodVolumes::default()
        .claim(CLAIM, DATA)
        .config("config", &name, CONFIG)
        .passwords(shop, &[ERLANG_COOKIE])
        .empty_dir("tmp", "/tmp")
        .empty_dir("logs", "/var/log/rabbitmq");
    let spec = PodSpec {
        service_account_name: Some(name),
        automount_service_account_token: Some(false),
        enable_service_links: Some(false),
        security_context: Some(security::pod(security::USER)),
        termination_grace_period_seconds: Some(60),
        containers: vec![container(owner, &volumes)],
        volumes: Some(volumes.volumes),
        ..placement::stateful(&owner.selector())
    };
    let mut pod = Pod::new(spec);
    pod.annotations
        .insert(names::RESIZABLE_ANNOTATION.into(), "true".into());
    pod.with_config_digest(&config::files(shop))
        .with_certificate(shop, NAME)
        .reloading([passwords::path(ERLANG_COOKIE)], CHANGE_COOKIE)
}

/// Nodes that are connected stay so.
const CHANGE_COOKIE: &str = r#"rabbitmqctl eval "erlang:set_cookie(binary_to_atom(element(2, file:read_file(\"$COOKIE_FILE\"))))." > /dev/null &&
    install -m 0400 "$COOKIE_FILE" "$HOME/.erlang.cookie""#;

/// Puts the cookie where only its owner reads it. A node without data first learns whether it founds the cluster or
/// whom it joins; meanwhile it answers at the port between nodes, so that it is not killed for waiting.
const START_SCRIPT: &str = r#"trap 'exit 143' TERM
ulimit -Sn "$ERL_MAX_PORTS" 2> /dev/null || ulimit -Sn "$(ulimit -Hn)"
. "$RABBITMQ_CONF_ENV_FILE"
install -m 0400 "$COOKIE_FILE" "$HOME/.erlang.cookie"
own=${RABBITMQ_NODENAME#*@}
until getent hosts "$own" > /dev/null; do sleep 1; done
if [ ! -e "$HOME/mnesia/$RABBITMQ_NODENAME/schema.DAT" ]; then
  erl $CTL_ERL_ARGS -noinput -hidden -name "start@$own" -kernel inet_dist_listen_min "$RABBITMQ_DIST_PORT" \
    inet_dist_listen_max "$RABBITMQ_DIST_PORT" -run "$MEMBERSHIP" decide $NODES &
  wait "$!"
fi
exec "$@"
"#;

fn container(owner: &Owner<'_>, volumes: &PodVolumes) -> Container {
    let Ports { amqp, management } = Ports::of(owner.shop.is_encrypted);
    Container {
        name: NAME.into(),
        image: Some(owner.shop.datastores.rabbitmq.image.clone()),
        command: Some(["/bin/sh", "-ec", START_SCRIPT, "start"].map(str::to_owned).into()),
        args: Some(volume::lock_command(DATA).into_iter().chain([PROGRAM.into()]).collect()),
        env: Some(environment(owner)),
        ports: ports(&[
            ("amqp", amqp),
            ("management", management),
            ("metrics", RABBITMQ_METRICS),
            ("epmd", RABBITMQ_EPMD),
            ("cluster", RABBITMQ_CLUSTER),
        ]),
        // Only a member of the cluster that sees a majority answers there. The command line tools would say no more and
        // start an Erlang machine each time.
        readiness_probe: Some(ready_often(&ProbeAction::Tcp(amqp))),
        // The port between nodes is open while a node still waits for the others, so it is not killed for waiting.
        startup_probe: Some(startup(&ProbeAction::Tcp(RABBITMQ_CLUSTER), 5)),
        // That port closes between the decision of a node without data and its start, which a busy machine makes long.
        liveness_probe: Some(Probe {
            period_seconds: Some(30),
            failure_threshold: Some(10),
            ..live(&ProbeAction::Tcp(RABBITMQ_CLUSTER))
        }),
        resources: Some(owner.shop.datastores.rabbitmq.resources.clone()),
        security_context: Some(security::container()),
        volume_mounts: Some(volumes.mounts.clone()),
        ..Container::default()
    }
}

fn hosts_name(shop: &str) -> String {
    format!("{shop}-rabbitmq-nodes")
}

/// Of all nodes. Neither in the template nor with its files, which only a rollout changes.
pub fn hosts(owner: &Owner<'_>) -> Object {
    let shop = owner.shop;
    let set = object_name(&shop.name);
    let nodes: Vec<String> = (0..u32::from(shop.datastores.rabbitmq.nodes))
        .map(|ordinal| config::host(shop, &names::pod(&set, ordinal)))
        .collect();
    owner.config_map(&hosts_name(&shop.name), &[(NODES, nodes.join(" "))])
}

fn environment(owner: &Owner<'_>) -> Vec<EnvVar> {
    let shop = owner.shop;
    let hosts = EnvVarSource {
        config_map_key_ref: Some(ConfigMapKeySelector {
            name: hosts_name(&shop.name),
            key: NODES.into(),
            optional: None,
        }),
        ..EnvVarSource::default()
    };
    vec![
        env::field_ref("POD_NAME", "metadata.name"),
        env::field_ref("POD_IP", "status.podIP"),
        env::plain("HOME", DATA),
        EnvVar {
            name: NODES.into(),
            value: None,
            value_from: Some(hosts),
        },
        env::plain("ERL_MAX_PORTS", OPEN_FILES.to_string()),
        env::plain("MEMBERSHIP", MEMBERSHIP),
        env::plain("COOKIE_FILE", passwords::path(ERLANG_COOKIE)),
        env::plain(
            "RABBITMQ_NODENAME",
            format!("rabbit@{}", config::host(shop, "$(POD_NAME)")),
        ),
        env::plain("RABBITMQ_USE_LONGNAME", "true"),
        env::plain("RABBITMQ_DIST_PORT", RABBITMQ_CLUSTER.to_string()),
        env::plain(
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
            format!("{} -s {REPLICAS} -s {RESIZE}", config::erlang_flags(shop)),
        ),
        env::plain("RABBITMQ_CONF_ENV_FILE", format!("{CONFIG}/{ENVIRONMENT_FILE}")),
        env::plain("RABBITMQ_CONFIG_FILE", format!("{CONFIG}/{FILE}")),
        env::plain("RABBITMQ_ENABLED_PLUGINS_FILE", format!("{CONFIG}/{PLUGINS_FILE}")),
        env::plain("RABBITMQ_MNESIA_BASE", format!("{DATA}/mnesia")),
        env::plain("RABBITMQ_LOGS", "-"),
        env::plain("RABBITMQ_DEFAULT_USER", ADMIN),
        env::secret("RABBITMQ_DEFAULT_PASS", &SecretRef::of(&shop.name, ADMIN_PASSWORD)),
        env::plain("LANG", "C.UTF-8"),
    ]
}
