//! How the object store does: it serves while each bucket opens with its key. An external one is looked at once, when its
//! buckets are looked for, and not watched.

use super::tasks::task;
use super::{NAME, object_name, view};
use super::{Server, Settings};
use crate::component::workload_status::stateless;
use crate::health::{Health, State};
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;

pub fn health(shop: &ValidatedShop, settings: &Settings, seen: &Observed) -> Health {
    let pods = match settings.server {
        Server::Own { .. } => stateless(seen, NAME, NAME, &object_name(&shop.name), 1),
        Server::External { .. } => Health::new(State::Ready, "", 0, 0),
    };
    if pods.state != State::Ready {
        return pods;
    }
    let (state, message) = match buckets(shop, settings, seen) {
        (State::Ready, _) => return pods,
        (state, message) => (state, format!("storage: {message}")),
    };
    Health { state, message, ..pods }
}

fn buckets(shop: &ValidatedShop, settings: &Settings, seen: &Observed) -> (State, String) {
    let Some(task) = task(shop, settings) else {
        return (State::Ready, String::new());
    };
    if let Some(failure) = seen.failure_of(&task) {
        return (State::Unavailable, failure.into());
    }
    let missing = match (&settings.server, view(shop, seen)) {
        (Server::External { .. }, _) => seen.due(task).and(settings.buckets.first()),
        (Server::Own { .. }, Seen::Known(view)) => view.missing.first(),
        (Server::Own { .. }, Seen::Absent) => return (State::Progressing, "its server has not answered yet".into()),
        (Server::Own { .. }, Seen::Unknown(why)) => {
            return (State::Unknown, format!("its server cannot be queried: {why}"));
        }
    };
    match missing {
        Some(bucket) => (State::Progressing, format!("bucket {bucket} is being created")),
        None => (State::Ready, String::new()),
    }
}
