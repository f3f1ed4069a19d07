//! `Programmed`: whether every gateway has the routes and policies of the spec in force.

use super::conditions::Conditions;
use super::ready::Facts;
use crate::component::gateway::{Programming, programming};
use shop_api::condition::PROGRAMMED;

pub const REFUSED: &str = "the last accepted spec stays in effect";

pub fn of(facts: &Facts) -> Programming {
    programming(facts.running.shop, &facts.running.plan.objects, facts.seen)
}

pub fn set(facts: &Facts, conditions: &mut Conditions) {
    let blocker = facts.running.shop.release.upgrade_blocker.clone();
    let (status, reason, message) = match of(facts) {
        _ if facts.refused.is_some() => ("False", "Pending", REFUSED.to_owned()),
        Programming::Done => ("True", "Programmed", String::new()),
        Programming::Pending(why) => ("False", "Pending", why),
        Programming::Refused(why) => ("False", "Invalid", why),
        Programming::Held => ("False", "UpgradePending", blocker.unwrap_or_default()),
        Programming::Silent(why) => ("Unknown", "NotObserved", why),
        Programming::Unasked => ("Unknown", "NotObserved", "no gateway has answered".to_owned()),
    };
    conditions.set(PROGRAMMED, status, reason, &message);
}
