//! What administrators do every week, as a table: each act with the longest time in which customers may be unable to
//! buy. In: an act, and who carries it out. Out: what was done, in words. An act is over when its condition holds, and
//! fails when its deadline has passed; the `Admin` undoes it.

mod admin;
mod certificate;
mod edit;
mod node;
mod object;
mod operator;
mod password;

pub use admin::Admin;

use std::time::Duration;

use anyhow::Result;

pub struct Act {
    pub name: &'static str,
    /// No request may fail.
    pub is_planned: bool,
    /// Also on a machine whose processors are saturated.
    pub longest_pause: Duration,
    run: fn(&mut Admin<'_>) -> Result<String>,
}

/// What is announced: others can take over before anything stops.
const fn planned(name: &'static str, run: fn(&mut Admin<'_>) -> Result<String>) -> Act {
    Act {
        name,
        is_planned: true,
        longest_pause: Duration::from_secs(5),
        run,
    }
}

/// What is simply gone: others take over afterwards.
const fn loss(name: &'static str, run: fn(&mut Admin<'_>) -> Result<String>) -> Act {
    Act {
        is_planned: false,
        longest_pause: Duration::from_secs(25),
        ..planned(name, run)
    }
}

const STANDBYS: &str = "app.kubernetes.io/component=postgres,role=replica";

/// Random rounds choose from these; `./shop soak --act NAME` does one.
pub const ALL: &[Act] = &[
    planned("drain", node::drain),
    planned("cordon", node::cordon),
    planned("replace-node", node::replace),
    loss("reboot", node::reboot),
    planned("postgres-image", |admin| edit::mistype_image(admin, "postgres")),
    planned("redis-image", |admin| edit::mistype_image(admin, "redis")),
    planned("rabbitmq-image", |admin| edit::mistype_image(admin, "rabbitmq")),
    planned("service-image", edit::mistype_service_image),
    planned("postgres-memory", edit::resize_database),
    planned("redis-memory", |admin| edit::resize(admin, "redis")),
    planned("rabbitmq-memory", |admin| edit::resize(admin, "rabbitmq")),
    planned("parameter", edit::set_parameter),
    loss("refused-edit", edit::ask_for_less_storage),
    planned("volume-size", edit::grow_volumes),
    planned("scale-service", edit::scale_service),
    planned("scale-database", edit::scale_database),
    Act {
        longest_pause: Duration::from_secs(1),
        ..planned("switchover", object::delete_primary)
    },
    loss("crash-primary", object::crash_primary),
    planned("restart-datastore", |admin| object::restart_any(admin, "statefulset")),
    planned("restart-deployment", |admin| object::restart_any(admin, "deployment")),
    loss("standby-volume", |admin| object::lose_volume(admin, STANDBYS)),
    loss("redis-volume", |admin| object::lose_volume(admin, &of_engine("redis"))),
    loss("rabbitmq-volume", |admin| {
        object::lose_volume(admin, &of_engine("rabbitmq"))
    }),
    loss("delete-service", |admin| object::delete_any(admin, "service")),
    loss("delete-deployment", |admin| object::delete_any(admin, "deployment")),
    planned("delete-configmap", |admin| object::delete_any(admin, "configmap")),
    planned("delete-budget", |admin| object::delete_any(admin, "pdb")),
    planned("rotate-certificates", certificate::rotate),
    planned("rotate-authority", certificate::rotate_authority),
    planned("lose-authority", certificate::lose_authority),
    planned("gateway-certificate", certificate::give),
    planned("rotate-passwords", password::rotate),
    planned("operator-restart", operator::restart),
    planned("operator-upgrade", operator::upgrade),
    planned("operator-upgrade-mistyped", operator::upgrade_badly),
];

pub fn names() -> impl Iterator<Item = &'static str> {
    ALL.iter().map(|act| act.name)
}

/// Labels of an engine's servers; a pooler before them has no volume and no such label.
fn of_engine(engine: &str) -> String {
    format!("app.kubernetes.io/component={engine},statefulset.kubernetes.io/pod-name")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_act_has_a_name_of_its_own() {
        let names: std::collections::BTreeSet<_> = names().collect();
        assert_eq!(names.len(), ALL.len());
    }
}
