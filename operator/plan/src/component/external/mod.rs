//! A datastore that someone else runs. It has no objects. The operator checks it, creates what the shop needs in it, and
//! passes its settings on to the services only after they have passed that check.
//! See docs/decisions/external-datastores.md.

pub(super) mod client;
pub(crate) mod gate;
mod settings;
#[cfg(test)]
mod tests;

use crate::contract::{Component, ComponentPlan, Listener, PlanError};
pub use crate::datastore::external::{External, Kind, Task, View};
use crate::datastore::{self, Target};
use crate::health::{Health, State};
use crate::object::ComponentId;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use crate::topology::connections;
pub use gate::if_healthy;
pub(crate) use settings::{check_edit, validate};

/// The start of the message of an external datastore that is ready.
pub const EXTERNAL: &str = "external: ";
/// Further problems are only counted, because all of 256 shards can have the same one.
const PROBLEMS_SHOWN: usize = 3;

/// The datastores to check, which are those of the accepted spec.
pub fn targets(namespace: &str, shop: &str, seen: &Observed) -> Vec<(String, Target)> {
    let spec = seen.accepted_spec.known().map(|it| &it.spec).filter(|it| !it.suspend);
    let all = spec.map(|spec| settings::of(namespace, shop, spec)).unwrap_or_default();
    all.into_iter().map(|it| (it.key(), Target::External(it))).collect()
}

/// The last check, if it was made with the present settings.
pub(crate) fn view<'a>(external: &External, seen: &'a Observed) -> Option<&'a View> {
    let found = *seen.datastore(&external.key(), datastore::View::external).known()?;
    Some(found).filter(|it| it.checked == external.digest())
}

/// What the next step for a datastore is.
enum Step<'a> {
    Check,
    /// Only the user can take it.
    Correct(String),
    Prepare(&'a str),
    Use(&'a View),
}

fn step<'a>(external: &External, shop: &ValidatedShop, seen: &'a Observed) -> Step<'a> {
    let Some(found) = view(external, seen) else {
        return Step::Check;
    };
    if !found.problems.is_empty() {
        let shown = Vec::from_iter(found.problems.iter().take(PROBLEMS_SHOWN).cloned()).join("; ");
        return Step::Correct(match found.problems.len().saturating_sub(PROBLEMS_SHOWN) {
            0 => shown,
            more => format!("{shown}; and {more} more"),
        });
    }
    if let Some(why) = stale_messages(external, found, shop, seen) {
        return Step::Correct(why);
    }
    let Some(missing) = found.missing.first() else {
        return Step::Use(found);
    };
    if !external.is_postgres() {
        return Step::Prepare(missing);
    }
    // An empty database may be claimed only by a new shop. For any other, it means that an endpoint is wrong.
    let databases = shop.datastores.external.iter().filter(|it| it.is_postgres());
    let views = Vec::from_iter(databases.map(|it| view(it, seen)));
    if gate::has_started(shop, seen) || views.iter().flatten().any(|it| it.has_data) {
        return Step::Correct(format!(
            "{missing} is missing, so this is an empty database and not the one with the shop's data: correct {}, or \
                 restore the database",
            external.field()
        ));
    }
    let are_all_known = views.iter().all(|it| it.is_some_and(|it| it.problems.is_empty()));
    match (are_all_known, &seen.shard_map) {
        (true, Seen::Absent) => Step::Prepare(missing),
        _ => Step::Check,
    }
}

/// Events from before a restore would act on orders that the restored databases do not have.
fn stale_messages(external: &External, found: &View, shop: &ValidatedShop, seen: &Observed) -> Option<String> {
    if shop.spec.restore_from.is_none() || gate::is_deployed(external, seen) {
        return None;
    }
    let mut backlogs = found.broker.iter().flat_map(|it| it.backlogs.values());
    let remedy = match external.kind {
        Kind::RabbitMq { .. } if backlogs.any(|it| it.waiting > 0) => "virtualHost",
        Kind::Kafka { .. } if found.has_data => "topicPrefix",
        _ => return None,
    };
    Some(format!(
        "it holds events of an earlier shop, which spec.restoreFrom cannot be combined with: set another {}.{remedy}",
        external.field()
    ))
}

fn responsibilities(external: &External, found: &View, shop: &ValidatedShop) -> String {
    let wanted = connections::all_clients(&shop.services, &external.name);
    let connections = found.max_connections.filter(|most| *most < wanted).map(|most| {
        format!("; with their most replicas the services may open {wanted} connections, and the server accepts {most}")
    });
    let duties = if external.is_postgres() {
        "failover, backups and upgrades"
    } else {
        "failover and upgrades"
    };
    let first = &external.endpoints[0];
    let more = (external.endpoints.len() > 1).then(|| format!(" and {} more", external.endpoints.len() - 1));
    format!(
        "{EXTERNAL}{}:{}{} passed the check; its provider is responsible for {duties}{}",
        first.host,
        first.port,
        more.unwrap_or_default(),
        connections.unwrap_or_default()
    )
}

impl Component for External {
    fn id(&self) -> ComponentId {
        self.component()
    }

    fn needs(&self) -> Vec<ComponentId> {
        Vec::new()
    }

    fn plan(&self, shop: &ValidatedShop, seen: &Observed) -> Result<ComponentPlan, PlanError> {
        let is_due = !shop.suspend && matches!(step(self, shop, seen), Step::Prepare(_));
        Ok(ComponentPlan {
            tasks: Vec::from_iter(is_due.then(|| Task::Prepare(self.clone()).into())),
            // The shop's own servers, if it had any, stay until the services have left them.
            incomplete: !shop.suspend && !gate::is_adopted(self, shop, seen),
            ..ComponentPlan::default()
        })
    }

    fn listeners(&self, _: &ValidatedShop) -> Vec<Listener> {
        Vec::new()
    }

    fn health(&self, shop: &ValidatedShop, seen: &Observed) -> Health {
        let (state, message) = match step(self, shop, seen) {
            Step::Use(found) => return Health::new(State::Ready, responsibilities(self, found, shop), 0, 0),
            Step::Check => match seen.datastore(&self.key(), datastore::View::external) {
                Seen::Unknown(why) => (State::Unknown, why),
                _ => (State::Progressing, "waiting for the preflight checks".into()),
            },
            Step::Correct(why) => (State::Unavailable, why),
            Step::Prepare(missing) => match seen.failure_of(&Task::Prepare(self.clone()).into()) {
                Some(why) => (State::Unavailable, format!("{missing} cannot be created: {why}")),
                None => (State::Progressing, format!("{missing} is being created")),
            },
        };
        Health::new(state, format!("{}: {message}", self.component()), 0, 0)
    }
}
