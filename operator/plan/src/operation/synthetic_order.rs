//! When a synthetic order is placed. Only it tells whether customers can buy, so it is placed whatever else is down; just the
//! first one waits until the parts it passes have had the time to start. Comes in: how the components do. Goes out: the
//! task, with how long a success is good for; the controller holds the clock.
//! See docs/decisions/ready-condition.md.

use crate::component;
use crate::datastore::postgres;
use crate::datastore::region::LINK;
use crate::health::{Health, State};
use crate::names;
use crate::object::ComponentId;
use crate::observed::Observed;
use crate::pod;
use crate::shop::ValidatedShop;
use crate::task::{SecretRef, Task};
use jiff::{SignedDuration, Timestamp};
use shop_contract::database::{ANALYTICS, CONTENT};
use shop_contract::service::{self, RECOMMENDATION, RECONCILIATION};
use std::collections::BTreeMap;
use std::time::Duration;

/// How old a synthetic order that passed may become before the next.
pub const INTERVAL: Duration = Duration::from_secs(60);
/// The same while a part it passes does not serve: `Ready` must soon say what customers notice.
const NOT_SERVING_INTERVAL: Duration = Duration::from_secs(10);
/// How long a shop may take to start. An order that fails then starts its alerting, and wakes somebody.
const STARTS_WITHIN: SignedDuration = SignedDuration::from_mins(15);

/// By the age of its pods: a shop that is resumed was created long ago.
pub fn is_overdue(seen: &Observed, now: Timestamp) -> bool {
    overdue_after(seen).is_some_and(|deadline| now > deadline)
}

/// The time after which the first order is placed even if components are still starting.
pub fn overdue_after(seen: &Observed) -> Option<Timestamp> {
    let pods = seen.pods.known().into_iter().flatten();
    let staying = pods.filter(|pod| !pod::is_terminating(pod));
    let created = staying.filter_map(|pod| Some(pod.metadata.creation_timestamp.as_ref()?.0));
    created.min()?.checked_add(STARTS_WITHIN).ok()
}

pub fn plan_synthetic_order(shop: &ValidatedShop, health: &BTreeMap<ComponentId, Health>) -> Option<Task> {
    let passed: Vec<&Health> = health
        .iter()
        .filter(|(id, _)| is_on_order_path(id, shop))
        .map(|(_, health)| health)
        .collect();
    let starts = passed.is_empty() || passed.iter().any(|health| health.state == State::Progressing);
    if shop.suspend || shop.is_inactive_region() || (starts && !shop.has_sold && !shop.is_overdue) {
        return None;
    }
    Some(Task::PlaceSyntheticOrder {
        gateway: names::host(&shop.namespace, &names::gateway(&shop.name)),
        synthetic_key: SecretRef::of(&shop.name, names::key::SYNTHETIC_KEY),
        shards: shop.order_shards(),
        generation: shop.generation,
        interval: if passed.iter().all(|health| health.serves()) {
            INTERVAL
        } else {
            NOT_SERVING_INTERVAL
        },
    })
}

/// Whether an order passes a component: all but custom services, those that only look at what was sold, and a datastore
/// that no service uses.
pub fn is_on_order_path(id: &ComponentId, shop: &ValidatedShop) -> bool {
    // A checkout needs neither of these. The first order waits for them, so that a shop is not ready before it is restored.
    let is_aside = shop.has_sold && [CONTENT, ANALYTICS].map(postgres::component).contains(id);
    if is_aside || id.0 == LINK || shop.added_databases().any(|it| it.component() == *id) {
        return false;
    }
    let Some(name) = id.0.strip_prefix("service/") else {
        let mut uses = service::ALL.iter().flat_map(|known| known.uses);
        return component::engine(&id.0).is_none_or(|engine| uses.any(|uses| engine.provides(*uses).is_some()));
    };
    let looks_on = [RECOMMENDATION.name, RECONCILIATION.name].contains(&name);
    let built_in = |service: &crate::shop::Service| service.name == name && service.built_in.is_some();
    !looks_on && shop.services.iter().any(built_in)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::{self, shop_of};

    /// How long a success of the planned order is good for.
    fn planned(shop: &ValidatedShop, health: &[(&str, State)]) -> Option<Duration> {
        let of = |(id, state): &(&str, State)| ((*id).into(), Health::new(*state, "", 1, 1));
        match plan_synthetic_order(shop, &health.iter().map(of).collect())? {
            Task::PlaceSyntheticOrder { interval, .. } => Some(interval),
            other => panic!("{other:?} is no synthetic order"),
        }
    }

    fn shop() -> ValidatedShop {
        shop_of("services: {reviews: {image: a, port: 8080}}")
    }

    #[test]
    fn the_first_one_waits_for_what_is_starting_on_its_way() {
        let with = |part, state| planned(&shop(), &[("gateway", State::Ready), (part, state)]);
        assert_eq!(with("service/order", State::Progressing), None);
        assert_eq!(with("service/reviews", State::Progressing), Some(INTERVAL));
        assert_eq!(with("service/recommendation", State::Progressing), Some(INTERVAL));
        assert_eq!(with("storage", State::Progressing), Some(INTERVAL));
        assert_eq!(with("cache", State::Progressing), None);
        // Waiting helps neither what cannot be looked at nor what cannot start.
        assert_eq!(with("cache", State::Unknown), Some(NOT_SERVING_INTERVAL));
        assert_eq!(with("cache", State::Unavailable), Some(NOT_SERVING_INTERVAL));
    }

    #[test]
    fn only_the_first_one_waits_for_content_and_analytics() {
        for database in ["postgres/content", "postgres/analytics"] {
            let mut shop = shop_of("postgres: {content: {}, analytics: {}}");
            let health = [("gateway", State::Ready), (database, State::Progressing)];
            assert_eq!(planned(&shop, &health), None);
            shop.has_sold = true;
            assert_eq!(planned(&shop, &health), Some(INTERVAL));
        }
    }

    #[test]
    fn a_shop_that_does_not_get_started_is_tested_all_the_same() {
        let after = |minutes| {
            let (mut pod, now) = (fixtures::pod("demo", "gateway", "gateway", "a"), fixtures::inputs().now);
            pod.metadata.creation_timestamp = Some((now - SignedDuration::from_mins(minutes)).into());
            let seen = Observed {
                pods: crate::Seen::Known(vec![pod]),
                ..fixtures::empty_world()
            };
            let shop = crate::decide::validated(&fixtures::deployment("{}"), &fixtures::inputs(), &seen);
            planned(&shop.expect("it is valid"), &[("service/order", State::Progressing)])
        };
        assert_eq!([14, 16].map(after), [None, Some(NOT_SERVING_INTERVAL)]);
    }

    #[test]
    fn a_shop_that_sold_is_tested_whatever_is_down_and_more_often_then() {
        let sold = ValidatedShop {
            has_sold: true,
            ..shop()
        };
        let with = |state| planned(&sold, &[("gateway", state)]);
        assert_eq!(with(State::Progressing), Some(NOT_SERVING_INTERVAL));
        assert_eq!(with(State::Degraded), Some(INTERVAL));
        let suspended = ValidatedShop { suspend: true, ..sold };
        assert_eq!(planned(&suspended, &[("gateway", State::Suspended)]), None);
    }
}
