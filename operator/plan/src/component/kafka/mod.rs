//! The event stream: Kafka with its topics, logins and rights, which its members take from one file. See docs/events.md.

mod assignment;
mod flow;
mod partitions;
mod reassignment;
#[cfg(test)]
mod tests;

use super::fragment::env::{plain, secret};
use super::fragment::passwords;
use super::fragment::volume::PodVolumes;
use super::self_managed::{COPIES, Engine, Load, Settings};
use crate::capacity::Demand;
use crate::contract::{Caller, Component, ComponentPlan, Holder, Listener, PlanError};
use crate::datastore::self_managed::pieces_per_node;
use crate::health::Health;
use crate::names::{self, key::ACCEPTED};
use crate::object::{Body, ComponentId, GeneratedKey, Generator, Object, Waiting, Wave};
use crate::observed::Observed;
use crate::pod;
use crate::shop::{Bytes, ValidatedShop};
use crate::task::SecretRef;
use crate::topology::sizing::GI;
use crate::validation::{Context, Problems};
use crate::volume::Volume;
use k8s_openapi::api::core::v1::EnvVar;
use reassignment::{Cluster, Step};
use serde_json::{Value, json};
use shop_api::spec::Subscriber;
use shop_contract::env;
use shop_contract::port::{KAFKA, KAFKA_CONTROLLER, KAFKA_REPLICATION, KAFKA_SUBSCRIBERS};
use shop_contract::service::Uses;
use shop_contract::stream::{CLICKS, ORDERS, TOPICS, Topic, USER};

pub const NAME: &str = "kafka";
pub const ENGINE: Engine = Engine {
    name: NAME,
    program: "/usr/local/bin/shop-kafka",
    client_ports: &[("kafka", KAFKA), ("subscribers", KAFKA_SUBSCRIBERS)],
    member_ports: &[("controller", KAFKA_CONTROLLER), ("replication", KAFKA_REPLICATION)],
    credentials: &[BROKER_PASSWORD, USER_PASSWORD],
    keeps_data: true,
    reads_zone: false,
    least_memory: Bytes(640 << 20),
    while_away: "events wait in the outboxes",
};

/// The login of its members.
const BROKER: &str = "broker";
/// Keys of the shop's generated Secret.
const BROKER_PASSWORD: &str = "kafka-broker";
const USER_PASSWORD: &str = "kafka-shop";
const SUBSCRIBERS_FOLDER: &str = "/etc/shop/subscribers";
const RETENTION_DAYS: u16 = 30;
/// Of the volume. Kafka deletes whole segments, some minutes late, and has logs of its own.
const PERCENT_FOR_TOPICS: u64 = 55;
/// The share of the volume that the topic `shop.orders` may fill.
pub(crate) const SHARE_OF_ORDERS: f64 = (PERCENT_FOR_TOPICS * ORDERS.percent) as f64 / 10_000.0;
/// A larger volume takes too long to refill, so a new cluster gets more nodes instead.
const MOST_PER_NODE: f64 = (2048 * GI) as f64;
const DAY_MS: u64 = 86_400_000;

pub struct Kafka(pub Settings);

pub(crate) fn validate(context: &Context, problems: &mut Problems) -> Option<Settings> {
    let spec = context.spec.kafka.as_ref().filter(|it| it.external.is_none())?;
    let days = problems.between(
        "spec.kafka.retentionDays",
        spec.retention_days,
        RETENTION_DAYS,
        (1, 3650),
    );
    let known = TOPICS.map(|topic| topic.name);
    for (index, Subscriber { name, topics, .. }) in spec.subscribers.iter().enumerate() {
        let field = format!("spec.kafka.subscribers[{index}]");
        if [USER, BROKER].contains(&name.as_str()) {
            problems.add(
                format!("{field}.name"),
                name,
                "is reserved for the shop itself: choose another name",
            );
        }
        for topic in topics.iter().filter(|topic| !known.contains(&topic.as_str())) {
            problems.add(
                format!("{field}.topics"),
                topic,
                format!("must be one of {}", known.join(", ")),
            );
        }
    }
    let (bytes, orders) = (volume_for(&context.demand, days), context.demand.peak.checkouts);
    let load = Load {
        bytes,
        nodes_per_copy: &|_| (bytes / MOST_PER_NODE).max(orders / partitions::ORDERS_PER_BROKER),
        pieces: &|nodes| partitions::count(context, &ENGINE.object_name(context.shop), nodes),
    };
    Some(ENGINE.validate(context, &spec.members, &load, problems))
}

/// The bytes of a volume on which a full copy of the topic `shop.orders` keeps its events for so many days.
pub(crate) fn volume_for(demand: &Demand, days: u16) -> f64 {
    (demand.streamed_a_day() * f64::from(days) / SHARE_OF_ORDERS).ceil()
}

pub(crate) fn retention_days(shop: &ValidatedShop) -> u16 {
    let written = shop.spec.kafka.as_ref().and_then(|it| it.retention_days);
    written.unwrap_or(RETENTION_DAYS)
}

/// In which a service finds it.
pub(super) fn environment(shop: &ValidatedShop) -> Option<Vec<EnvVar>> {
    let settings = shop.datastores.kafka.as_ref()?;
    let mut all = vec![
        plain(
            env::KAFKA_ADDRESSES,
            names::address(&shop.namespace, &ENGINE.object_name(&shop.name), KAFKA),
        ),
        plain(env::KAFKA_USER, USER),
        secret(env::KAFKA_PASSWORD, &SecretRef::of(&shop.name, USER_PASSWORD)),
    ];
    all.extend(more_partitions(settings).map(|count| plain(env::KAFKA_PARTITIONS, count)));
    Some(all)
}

/// `None` for the default, which neither the services nor the StatefulSet state.
fn more_partitions(settings: &Settings) -> Option<String> {
    (settings.pieces != partitions::LEAST).then(|| settings.pieces.to_string())
}

impl Component for Kafka {
    fn id(&self) -> ComponentId {
        NAME.into()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let name = ENGINE.object_name(&shop.name);
        let [of_brokers, of_services] = [BROKER_PASSWORD, USER_PASSWORD].map(|key| format!("{key}{ACCEPTED}"));
        let all = TOPICS.map(|topic| topic.name);
        let mut users = vec![
            json!({"name": USER, "acceptedFile": passwords::path(&of_services), "read": all, "write": all, "subscriber": false}),
        ];
        let mut keys = Vec::new();
        for Subscriber { name, topics, .. } in subscribers(shop) {
            let key = format!("{name}.password");
            let file = format!("{SUBSCRIBERS_FOLDER}/{key}");
            users.push(json!({"name": name, "acceptedFile": file, "read": topics, "write": [], "subscriber": true}));
            keys.push(GeneratedKey {
                key,
                how: Generator::Password { length: 32 },
            });
        }
        let nodes = ENGINE.nodes(shop, &self.0, seen);
        let staying = ENGINE.members(shop, nodes.staying);
        // Volumes may not have grown yet.
        let sizes = staying.iter().filter_map(|pod| Some(Volume::of(seen, pod)?.size()));
        let room = sizes.min().unwrap_or(self.0.storage.size);
        // Up to three members, each holds everything, and they see to that themselves.
        let progress = (nodes.count > COPIES).then(|| {
            let view = ENGINE.view(shop, seen);
            let cluster = view
                .known()
                .and_then(|view| Cluster::of(view, &staying, zones(&name, &staying, seen)));
            cluster.map(|it| it.progress()).unwrap_or_default()
        });
        let topics = (0..).zip(TOPICS).map(|(index, it)| {
            let keeps = |bytes| progress.as_ref().is_some_and(|all| all.keeps_retention(it.name, bytes));
            topic(shop, index, it, self.0.pieces, nodes.staying, room, keeps)
        });
        let mut config = json!({
            "broker": {"passwordFile": passwords::path(BROKER_PASSWORD), "acceptedFile": passwords::path(&of_brokers)},
            "users": users,
            "topics": Vec::from_iter(topics),
        });
        let step = progress.and_then(|it| it.step);
        if let Some(Step::Apply(reassignments)) = &step {
            config["reassignments"] = json!(reassignments);
        }
        let volumes = PodVolumes::default()
            .passwords(shop, &[BROKER_PASSWORD, &of_brokers, &of_services])
            .whole_secret("subscribers", &name, SUBSCRIBERS_FOLDER);
        let noted = more_partitions(&self.0).map(|count| (names::SHARDS_ANNOTATION.to_owned(), count));
        let mut plan = ENGINE.plan(shop, &self.0, config, volumes, noted.into_iter().collect(), seen);
        plan.waiting.extend(step.map(|step| Waiting {
            component: self.id(),
            reason: format!("{NAME} is reassigning partitions: {step}"),
        }));
        plan.objects.extend((!keys.is_empty()).then(|| Object {
            component: self.id(),
            wave: Wave::Prerequisites,
            body: Body::Generated {
                name,
                labels: ENGINE.owner(shop).labels(),
                keys,
            },
        }));
        Ok(plan)
    }

    fn listeners(&self, shop: &ValidatedShop) -> Vec<Listener> {
        let namespaces = subscribers(shop).filter_map(|it| it.namespace.clone().map(Caller::Namespace));
        ENGINE.listeners([
            Listener::new(NAME, KAFKA, [Caller::UsersOf(Uses::Stream), Caller::Operator]),
            // With `kafka-tool` in a member's pod a person tries a subscriber's login.
            Listener::new(
                NAME,
                KAFKA_SUBSCRIBERS,
                namespaces.chain([Caller::CustomServices, Caller::Own(NAME.into())]),
            ),
        ])
    }

    fn certificates(&self, shop: &ValidatedShop) -> Vec<Holder> {
        ENGINE.certificates(shop)
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        ENGINE.health(shop, &self.0, seen)
    }
}

fn subscribers(shop: &ValidatedShop) -> impl Iterator<Item = &Subscriber> {
    shop.spec.kafka.iter().flat_map(|it| &it.subscribers)
}

/// The zone of each of these members, if all are known.
fn zones<'a>(stateful_set: &str, members: &[String], seen: &'a Observed) -> Option<Vec<&'a str>> {
    let pods = pod::of_stateful_set(seen, stateful_set);
    let zone = |member: &String| pod::zone(pods.iter().find(|it| pod::name(it) == member)?);
    members.iter().map(zone).collect()
}

/// `keeps_retention` says whether the topic keeps its present `retention.bytes` instead of the given limit.
fn topic(
    shop: &ValidatedShop,
    index: u16,
    topic: Topic,
    count: u16,
    nodes: u16,
    volume: Bytes,
    keeps_retention: impl Fn(u64) -> bool,
) -> Value {
    let days = retention_days(shop);
    let bytes = volume.0 / 100 * PERCENT_FOR_TOPICS / 100 * topic.percent / u64::from(pieces_per_node(count, nodes));
    let config = [
        ("retention.ms", u64::from(days) * DAY_MS),
        ("retention.bytes", bytes),
        ("segment.ms", DAY_MS),
        ("segment.bytes", (bytes / 8).clamp(2 << 20, 1 << 30)),
        // An outbox forgets what Kafka has acknowledged, so that has to be on the disk.
        ("flush.messages", if topic == CLICKS { 10_000 } else { 1 }),
    ];
    let config = Value::from_iter(config.map(|(name, value)| (name, value.to_string())));
    let mut all = json!({"name": topic.name, "partitions": count, "config": config});
    if nodes > COPIES {
        all["replicas"] = json!(partitions::replicas(index, count, nodes));
    }
    if keeps_retention(bytes) {
        all["keep"] = json!(["retention.bytes"]);
    }
    all
}
