//! Redis (or Valkey): forms, heals and reads a cluster, or looks at a single server.
//!
//! `link` asks, `seen` reads the answers, `decide` and `pair` say what to do next without any input or output, `act`
//! does it; this file holds the verbs. Keys are lost only in a restore and with a slot that moves.

mod act;
mod decide;
mod error;
mod link;
mod pair;
mod seen;
pub(crate) mod statistics;
mod view;

pub use error::RedisError;
pub(crate) use link::Links;
pub use shop_plan::component::redis::{Member, Server, Shape, View};

use crate::{Error, Report, Secrets};
use decide::Decision;
use link::Link;
use seen::Answer;
use shop_kit_tls::Tls;
use shop_plan::component::redis::{Cluster, MONITOR, MONITOR_PASSWORD, Task, USER};
use shop_plan::task::SecretRef;
use std::time::Duration;
use tokio::time::{Instant, sleep};

const SETTLE: Duration = Duration::from_secs(60);
/// What the cluster gets to fail over and to spread news by itself before it is helped.
const TIMEOUT: Duration = Duration::from_secs(15);
const PAUSE: Duration = Duration::from_millis(500);
/// A step may be refused because something changed meanwhile; so often in a row it is no coincidence.
const MAX_REFUSALS: u32 = 8;

#[derive(Clone)]
pub struct Auth {
    pub user: String,
    pub password: String,
    pub tls: Option<Tls>,
}

impl Auth {
    fn of(password: &SecretRef, secrets: &Secrets) -> Result<Self, Error> {
        Ok(Self {
            user: USER.to_owned(),
            password: secrets.get(password)?,
            tls: secrets.tls.clone(),
        })
    }
}

pub(crate) async fn read_view(cluster: &Cluster, links: &mut Links, secrets: &Secrets<'_>) -> Result<View, Error> {
    let auth = Auth::of(&cluster.password, secrets)?;
    Ok(read_over(&cluster.servers, cluster.shape, &auth, links).await?)
}

pub(crate) async fn run(task: &Task, secrets: &Secrets<'_>) -> Result<String, Error> {
    match task {
        Task::Ensure { cluster, .. } => {
            let auth = Auth::of(&cluster.password, secrets)?;
            Ok(ensure(&cluster.servers, cluster.shape, &auth).await?.to_string())
        }
        Task::SetPasswords { servers, password, .. } => {
            let auth = Auth::of(password, secrets)?;
            for server in servers {
                let mut link = Link::open(server, &auth).await?;
                for (user, key) in [(USER, password), (MONITOR, &password.beside(MONITOR_PASSWORD))] {
                    let accepted = Vec::from_iter(secrets.get(&key.accepted())?.lines().map(|one| format!(">{one}")));
                    let words = ["ACL", "SETUSER", user, "resetpass"].into_iter();
                    link.ask::<()>(&Vec::from_iter(words.chain(accepted.iter().map(String::as_str))))
                        .await?;
                }
                link.ask::<()>(&["CONFIG", "SET", "masterauth", &auth.password]).await?;
            }
            Ok(String::new())
        }
        Task::Flush { servers, password, .. } => {
            let auth = Auth::of(password, secrets)?;
            for server in servers {
                let mut link = Link::open(server, &auth).await?;
                if link
                    .ask::<String>(&["INFO", "replication"])
                    .await?
                    .contains("role:master")
                {
                    link.ask::<()>(&["FLUSHALL", "ASYNC"]).await?;
                }
            }
            Ok(String::new())
        }
        Task::Failover { from, to, password, .. } => {
            failover(from, to, &Auth::of(password, secrets)?).await?;
            Ok(format!("{} is the primary", to.pod))
        }
    }
}

/// What the servers say of themselves and each other, within 10 s. An error only when none can be asked.
pub async fn read(servers: &[Server], shape: Shape, auth: &Auth) -> Result<View, RedisError> {
    read_over(servers, shape, auth, &mut Links::new()).await
}

async fn read_over(servers: &[Server], shape: Shape, auth: &Auth, links: &mut Links) -> Result<View, RedisError> {
    check(servers, shape)?;
    if let Some(server) = single(servers, shape) {
        return Ok(view::single(
            &server.pod,
            ping(server, auth, links).await.map_err(|error| error.to_string()),
        ));
    }
    let seen = look(servers, auth, links).await?;
    let decision = decide::decide(&seen, shape, false);
    Ok(view::cluster(&seen, decision))
}

/// Takes the steps that bring the servers nearer to `shape`, until none is left, only others can go on, or 60 s have
/// passed. What is still missing then is in the report's `waiting`; a server that was forgotten less than 60 s ago
/// and comes back counts as waited for, since the others turn it away that long.
pub async fn ensure(servers: &[Server], shape: Shape, auth: &Auth) -> Result<Report, RedisError> {
    check(servers, shape)?;
    if let Some(server) = single(servers, shape) {
        return ping(server, auth, &mut Links::new()).await.map(|()| Report::default());
    }
    let start = Instant::now();
    let mut report = Report::default();
    let (mut refusals, mut links) = (0, Links::new());
    loop {
        let seen = look(servers, auth, &mut links).await?;
        let Decision {
            steps,
            waiting,
            blocked,
        } = decide::decide(&seen, shape, start.elapsed() > TIMEOUT);
        if steps.is_empty() && waiting.is_none() {
            report.waiting = (!blocked.is_empty()).then(|| blocked.join("; "));
            return Ok(report);
        }
        if start.elapsed() > SETTLE {
            let next = steps.iter().map(ToString::to_string).chain(waiting).collect::<Vec<_>>();
            report.waiting = Some(next.join("; "));
            return Ok(report);
        }
        for step in &steps {
            let Some(server) = servers.iter().find(|server| server.pod == step.at()) else {
                continue;
            };
            match act::take(step, server, auth).await {
                Ok(()) => report.wrote_once(step.to_string()),
                Err(error) if refusals >= MAX_REFUSALS => return Err(error),
                Err(error) => {
                    refusals += 1;
                    tracing::debug!(%step, %error, "redis refused a step; planning again");
                }
            }
        }
        sleep(PAUSE).await;
    }
}

/// Makes a replica, its own or another's, the primary of these slots without losing a write, and waits until both say so; an
/// error after 60 s. Nothing to do when the replica is primary already.
pub async fn failover(primary: &Server, replica: &Server, auth: &Auth) -> Result<(), RedisError> {
    act::fail_over(primary, replica, auth).await
}

async fn look(servers: &[Server], auth: &Auth, links: &mut Links) -> Result<Vec<Answer>, RedisError> {
    let seen = link::look(servers, auth, links).await?;
    match seen.iter().all(|answer| answer.report.is_err()) {
        true => Err(RedisError::NoneAnswered {
            servers: seen.len(),
            cause: seen
                .first()
                .and_then(|s| s.report.as_ref().err().cloned())
                .unwrap_or_default(),
        }),
        false => Ok(seen),
    }
}

async fn ping(server: &Server, auth: &Auth, links: &mut Links) -> Result<(), RedisError> {
    let kept = links.remove(&server.pod);
    let (link, ()) = Link::resume::<()>(server, auth, kept, &["PING"]).await?;
    links.insert(server.pod.clone(), link.into_connection());
    Ok(())
}

fn single(servers: &[Server], shape: Shape) -> Option<&Server> {
    (shape.shards == 1).then(|| servers.first()).flatten()
}

fn check(servers: &[Server], shape: Shape) -> Result<(), RedisError> {
    let Shape { shards, replicas, .. } = shape;
    let invalid = |rule: &str| {
        let value = format!("{} servers for {shards} shards with {replicas} replicas", servers.len());
        Err(RedisError::Invalid {
            what: "as a Redis",
            value,
            rule: rule.to_owned(),
        })
    };
    match (shards, replicas) {
        (0 | 2, _) => {
            invalid("a cluster needs three shards or more to agree on a failover, a single server is one shard")
        }
        (1, 1..) => invalid("a single server has no replicas"),
        (1, 0) if servers.len() > 1 => invalid("a single shard is one server"),
        _ if servers.is_empty() => Err(RedisError::NoneAnswered {
            servers: 0,
            cause: "there is none".to_owned(),
        }),
        _ => Ok(()),
    }
}
