//! RabbitMQ through its management API: users, permissions, exchanges, queues, policies and bindings of the shop.
//!
//! `api` asks, `seen` holds the answers, `layout` says what is wanted and `topology` what is missing, both without any
//! input or output; this file holds the verbs. Repairs only what is missing or different; never deletes a queue, and
//! purges them only for a restore.

mod api;
mod error;
mod layout;
mod password;
mod seen;
pub(crate) mod statistics;
pub(crate) mod tenant;
mod topology;

pub use error::RabbitError;

use crate::{Error, Report, Secrets};
use api::{Api, Request};
use shop_contract::event::{QUEUES, VHOST};
use shop_kit_tls::Tls;
use shop_plan::component::rabbitmq::{ADMIN, Broker, Ports, Task, USER, View};
use std::time::Duration;
use tokio::time::timeout;
use topology::Step;

/// The global parameter that `shop_resize` reads, see `images/rabbitmq`.
const LEAVING: &str = "shop_leaving";
const READ_TIMEOUT: Duration = Duration::from_secs(10);
const ENSURE_TIMEOUT: Duration = Duration::from_secs(60);

/// The management interface and who logs in there, an administrator.
#[derive(Clone)]
pub struct Admin {
    pub host: String,
    pub port: u16,
    pub tls: Option<Tls>,
    pub user: String,
    pub password: String,
}

/// The services' user; virtual host, exchanges and queues come from shop-contract.
#[derive(Clone)]
pub struct Wanted {
    pub user: String,
    pub password: String,
    /// Nodes the cluster should have; a quorum queue gets one replica on each.
    pub nodes: u16,
}

impl Admin {
    fn of(broker: &Broker, password: String, secrets: &Secrets) -> Self {
        Self {
            host: broker.host.clone(),
            port: Ports::of(secrets.tls.is_some()).management,
            tls: secrets.tls.clone(),
            user: ADMIN.to_owned(),
            password,
        }
    }
}

impl Wanted {
    /// With the services' other login.
    fn of(broker: &Broker, secrets: &Secrets) -> Result<(Self, (String, Option<String>)), Error> {
        let [(user, password), other] = secrets.logins(USER, &broker.user_password)?;
        let (password, nodes) = (password.unwrap_or_default(), broker.nodes);
        Ok((Self { user, password, nodes }, other))
    }
}

pub(crate) async fn read_view(
    broker: &Broker,
    kept: &mut Option<reqwest::Client>,
    secrets: &Secrets<'_>,
) -> Result<View, Error> {
    let (wanted, _) = &Wanted::of(broker, secrets)?;
    let client = &match kept.clone() {
        Some(client) => client,
        None => api::client(&broker.host, secrets.tls.as_ref())?,
    };
    *kept = Some(client.clone());
    let ask = |password| async move {
        let admin = Admin::of(broker, password, secrets);
        Ok(read_with(client.clone(), &admin, wanted).await?)
    };
    secrets
        .with_either(&broker.admin_password, Error::is_wrong_password, ask)
        .await
}

pub(crate) async fn run(task: &Task, secrets: &Secrets<'_>) -> Result<String, Error> {
    match task {
        Task::EnsureTopology(broker) => ensure_all(broker, secrets).await,
        Task::SetLeaving(broker, pod) => {
            let pod = pod.as_deref();
            let set = |password| async move { Ok(set_leaving(&Admin::of(broker, password, secrets), pod).await?) };
            secrets
                .with_either(&broker.admin_password, Error::is_wrong_password, set)
                .await?;
            Ok(String::new())
        }
        Task::Refill(broker, _) => {
            let refill = |password| async move { Ok(refill(&Admin::of(broker, password, secrets)).await?) };
            secrets
                .with_either(&broker.admin_password, Error::is_wrong_password, refill)
                .await?;
            Ok(String::new())
        }
        Task::Purge(broker, _) => {
            let purge = |password| async move { Ok(purge(&Admin::of(broker, password, secrets), VHOST).await?) };
            secrets
                .with_either(&broker.admin_password, Error::is_wrong_password, purge)
                .await?;
            Ok(String::new())
        }
    }
}

async fn set_leaving(admin: &Admin, pod: Option<&str>) -> Result<(), RabbitError> {
    let request = Request {
        method: if pod.is_some() {
            reqwest::Method::PUT
        } else {
            reqwest::Method::DELETE
        },
        path: ["global-parameters", LEAVING].map(str::to_owned).into(),
        body: serde_json::json!({"name": LEAVING, "value": pod}),
    };
    match Api::new(admin)?.send(&request, "recording the node to remove").await {
        Err(RabbitError::Refused { status: 404, .. }) if pod.is_none() => Ok(()),
        sent => sent,
    }
}

/// Without their markers, the outboxes publish their retained events again. Dead letters are kept for a person.
pub async fn refill(admin: &Admin) -> Result<(), RabbitError> {
    let is_dead_letters = |name: &str| QUEUES.iter().any(|queue| queue.dead_letters == name);
    purge_except(admin, VHOST, is_dead_letters).await?;
    let api = Api::new(admin)?;
    let exchanges: Option<Vec<seen::Exchange>> = api.get_definition(&["exchanges", VHOST]).await?;
    for exchange in exchanges.iter().flatten() {
        if let Some(step) = topology::delete_marker(VHOST, exchange) {
            api.send(&step.request, &step.words).await?;
        }
    }
    Ok(())
}

async fn purge(admin: &Admin, vhost: &str) -> Result<(), RabbitError> {
    purge_except(admin, vhost, |_| false).await
}

/// Twice: a message may be on its way from one queue to another.
async fn purge_except(admin: &Admin, vhost: &str, is_kept: fn(&str) -> bool) -> Result<(), RabbitError> {
    let (api, mut queues) = (Api::new(admin)?, layout::queues());
    queues.retain(|queue| !is_kept(queue.name));
    for queue in queues.iter().chain(&queues) {
        let request = Request {
            method: reqwest::Method::DELETE,
            path: ["queues", vhost, queue.name, "contents"].map(str::to_owned).into(),
            body: serde_json::json!({}),
        };
        api.send(&request, &format!("purging queue {}", queue.name)).await?;
    }
    Ok(())
}

async fn ensure_all(broker: &Broker, secrets: &Secrets<'_>) -> Result<String, Error> {
    let (wanted, (other, others_password)) = &Wanted::of(broker, secrets)?;
    let present = &secrets.get(&broker.admin_password)?;
    let ensure = |password| async move {
        let admin = Admin::of(broker, password, secrets);
        let report = ensure_topology(&admin, wanted).await?;
        let api = Api::new(&admin)?;
        let has_other = api.get::<serde_json::Value>(&["users", other]).await?.is_some();
        let mut steps = topology::other_login(other, others_password.as_deref(), has_other);
        steps.extend((admin.password != *present).then(|| topology::administrator(ADMIN, present)));
        for step in steps {
            api.send(&step.request, &step.words).await?;
        }
        Ok(report.to_string())
    };
    secrets
        .with_either(&broker.admin_password, Error::is_wrong_password, ensure)
        .await
}

/// What is there and what is missing, within 10 s.
pub async fn read(admin: &Admin, wanted: &Wanted) -> Result<View, RabbitError> {
    read_with(api::client(&admin.host, admin.tls.as_ref())?, admin, wanted).await
}

async fn read_with(client: reqwest::Client, admin: &Admin, wanted: &Wanted) -> Result<View, RabbitError> {
    let api = Api::with_client(admin, client)?;
    let seen = within(READ_TIMEOUT, admin, "reading the topology", seen::read(&api, wanted)).await?;
    let steps = topology::steps(&seen, admin, wanted);
    let leaderless = topology::leaderless(&seen);
    let replicas = seen.queues.iter().map(|queue| queue.members.len()).max();
    Ok(View {
        missing: steps
            .iter()
            .map(|step| step.words.clone())
            .chain(topology::mismatches(&seen))
            .collect(),
        backlogs: seen.backlogs(&leaderless),
        leaderless,
        under_replicated: topology::under_replicated_queues(&seen, wanted.nodes),
        running_nodes: seen.running_nodes,
        stopped_nodes: seen.stopped_nodes,
        leaving: seen.leaving,
        replicas: replicas
            .and_then(|most| u16::try_from(most).ok())
            .filter(|most| *most > 0),
        free_space: seen.free_space,
        alarms: seen.alarms,
    })
}

/// Makes what is missing and repairs what differs, within 60 s, unless only a minority of the nodes runs. Queues are first
/// made when all nodes run, because they get their replicas then; until that the report's `waiting` says so.
pub async fn ensure_topology(admin: &Admin, wanted: &Wanted) -> Result<Report, RabbitError> {
    let api = Api::new(admin)?;
    within(
        ENSURE_TIMEOUT,
        admin,
        "creating the topology",
        ensure(&api, admin, wanted),
    )
    .await
}

async fn ensure(api: &Api<'_>, admin: &Admin, wanted: &Wanted) -> Result<Report, RabbitError> {
    let seen = seen::read(api, wanted).await?;
    let (running, nodes) = (seen.running_nodes.len(), usize::from(wanted.nodes));
    if running * 2 <= nodes {
        return Ok(Report {
            waiting: Some(format!(
                "{running} of {nodes} nodes are running: too few to change anything"
            )),
            ..Report::default()
        });
    }
    if let Some(difference) = topology::mismatches(&seen).into_iter().next() {
        return Err(RabbitError::QueueDiffers {
            host: admin.host.clone(),
            difference,
        });
    }
    let mut report = Report::default();
    for Step {
        words,
        needs_all_nodes,
        request,
    } in topology::steps(&seen, admin, wanted)
    {
        if needs_all_nodes && running < nodes {
            report.waiting = Some(format!(
                "{running} of {nodes} nodes are running; queues are created when all are"
            ));
            continue;
        }
        api.send(&request, &words).await?;
        report.wrote(words);
    }
    Ok(report)
}

async fn within<T>(
    limit: Duration,
    admin: &Admin,
    action: &str,
    work: impl Future<Output = Result<T, RabbitError>>,
) -> Result<T, RabbitError> {
    match timeout(limit, work).await {
        Ok(done) => done,
        Err(_) => Err(RabbitError::Deadline {
            host: admin.host.clone(),
            action: action.to_owned(),
            seconds: limit.as_secs(),
        }),
    }
}
