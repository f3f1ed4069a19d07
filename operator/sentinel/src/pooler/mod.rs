//! Beside a pooler: probes every member, tells them its vote, and has PgBouncer connect to the address of the one that
//! takes writes. Neither Service, DNS nor API server has to know of a new primary first.

pub mod admin;
mod console;
pub mod lifecycle;
mod postmaster;
mod probe;
mod route;
pub mod users;
pub mod watchdog;

use crate::{Once, variable};
use anyhow::Result;
use console::Console;
use probe::{Answer, Outlook};
use route::{LOOK, Route, Router};
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, watch};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::timeout;
use watchdog::Heartbeat;

/// A new member takes longer to become the synchronous standby.
const LOOKUP_INTERVAL: Duration = Duration::from_secs(3);
/// A primary that answers names its standbys itself.
const CALM_LOOKUP_INTERVAL: Duration = Duration::from_secs(25);
/// A member that DNS no longer names may still serve: a pod that was deleted by force.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(30);

enum News {
    /// By DNS, and by a primary.
    Members(BTreeSet<IpAddr>),
    Answer(IpAddr, Answer),
}

struct Member {
    probing: AbortHandle,
    /// When it was last named or answered.
    known: Instant,
}

pub async fn run() -> Result<()> {
    let port: u16 = variable("MEMBER_PORT")?.parse()?;
    let mut console = Console::new(port)?;
    let (tell, mut news) = mpsc::channel(64);
    let outlook = watch::Sender::new(Outlook::default());
    let (name, mut lookups, mut looked_up) = (variable("MEMBERS")?, JoinSet::new(), Instant::now());
    lookups.spawn(look_up(name.clone(), tell.clone()));
    let (mut members, mut router) = (BTreeMap::<IpAddr, Member>::new(), Router::default());
    let mut failure = Once::default();
    let (heartbeat, mut pause) = (Heartbeat::new()?, LOOK);
    loop {
        let heard = timeout(pause, news.recv()).await.ok().flatten();
        heartbeat.give()?;
        let now = Instant::now();
        match heard {
            // A lone instance has no successor to look for.
            Some(News::Members(named)) if named.len() > 1 || !members.is_empty() => {
                for address in named {
                    let begin = || Member {
                        probing: tokio::spawn(probe::run(address, port, outlook.subscribe(), tell.clone()))
                            .abort_handle(),
                        known: now,
                    };
                    members.entry(address).or_insert_with(begin).known = now;
                }
                let forgotten = members.extract_if(.., |_, member| now - member.known > FORGOTTEN_AFTER);
                forgotten.for_each(|(_, member)| member.probing.abort());
            }
            Some(News::Answer(address, answer)) => {
                if let (Some(member), Answer::Primary { .. } | Answer::Standby { .. }) =
                    (members.get_mut(&address), answer)
                {
                    member.known = now;
                }
                router.hear(address, answer);
            }
            Some(News::Members(_)) | None => {}
        }
        let (route, vote) = router.look(now);
        let next = Outlook { route, vote };
        // Probes wake up only when trouble begins or ends.
        outlook.send_if_modified(|before| std::mem::replace(before, next).is_urgent() != next.is_urgent());
        let is_calm = matches!(route, Route::Member(_)) && vote.is_calm();
        let interval = if is_calm { CALM_LOOKUP_INTERVAL } else { LOOKUP_INTERVAL };
        if now - looked_up >= interval && lookups.try_join_next().is_some() {
            lookups.spawn(look_up(name.clone(), tell.clone()));
            looked_up = now;
        }
        match console.ensure(route, vote.is_calm()).await {
            Ok(()) => failure.clear(),
            Err(error) => failure.warn(format!("cannot update PgBouncer's target: {error:#}")),
        }
        pause = if console.is_busy() { LOOK } else { router.pause(route) };
    }
}

/// While DNS does not answer, the members stay what they were.
async fn look_up(name: String, tell: mpsc::Sender<News>) {
    if let Ok(found) = tokio::net::lookup_host((name.as_str(), 0)).await {
        let members = found.map(|socket| socket.ip()).collect();
        let _ = tell.send(News::Members(members)).await;
    }
}
