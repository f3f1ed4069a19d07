//! `Accepted` and `Programmed` of each policy for traffic, with the reasons of the Gateway API (GEP-713). A spec goes in as a
//! whole or not at all, so no policy is programmed while another is refused.

use super::conditions::Conditions;
use crate::decide::Refused;
use jiff::Timestamp;
use shop_api::condition::{ACCEPTED, PROGRAMMED};
use shop_api::status::PolicyStatus;
use shop_api::{ShopDeployment, ShopDeploymentStatus};

/// `status` has the new conditions, and the former policies.
pub fn of(
    shop: &ShopDeployment,
    refused: Option<&Refused>,
    status: &ShopDeploymentStatus,
    now: Timestamp,
) -> Vec<PolicyStatus> {
    let written = &shop.spec.policies;
    let single = [
        written.outbox.as_ref().map(|_| "outbox"),
        written.rate_limit.as_ref().map(|_| "rateLimit"),
    ];
    let services = written
        .services
        .iter()
        .flatten()
        .map(|(name, _)| format!("services.{name}"));
    let describe = |name: String| {
        let before = status.policies.iter().find(|policy| policy.name == name);
        let before = before.map_or(&[][..], |policy| &policy.conditions);
        let mut conditions = Conditions::new(before, shop.metadata.generation, now);
        set_accepted(&name, refused, &mut conditions);
        match (refused, status.condition(PROGRAMMED)) {
            (None, Some(all)) => conditions.set(PROGRAMMED, &all.status, &all.reason, &all.message),
            _ => conditions.set(PROGRAMMED, "False", "Pending", super::programmed::REFUSED),
        }
        let conditions = conditions.done();
        PolicyStatus { name, conditions }
    };
    single
        .into_iter()
        .flatten()
        .map(str::to_owned)
        .chain(services)
        .map(describe)
        .collect()
}

fn set_accepted(name: &str, refused: Option<&Refused>, conditions: &mut Conditions) {
    let problems = match refused {
        None => &[][..],
        Some(Refused::Invalid(problems)) => problems,
        Some(Refused::Blocked(why)) => return conditions.set(ACCEPTED, "Unknown", "Pending", why),
    };
    let field = format!("spec.policies.{name}.");
    let own = problems
        .iter()
        .filter(|problem| format!("{}.", problem.field).starts_with(&field));
    match Vec::from_iter(own.map(ToString::to_string)).join("; ").as_str() {
        "" => conditions.set(ACCEPTED, "True", "Accepted", ""),
        problems => conditions.set(ACCEPTED, "False", "Invalid", problems),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validation::Problem;
    use serde_json::json;

    #[test]
    fn only_the_policy_at_fault_is_not_accepted_and_none_is_programmed() {
        let spec = json!({"policies": {"rateLimit": {}, "services": {"a": {}, "ab": {}}}});
        let shop = ShopDeployment::new("demo", serde_json::from_value(spec).unwrap());
        let (mut status, now) = (ShopDeploymentStatus::default(), Timestamp::UNIX_EPOCH);
        let mut conditions = Conditions::new(&[], None, now);
        conditions.set(PROGRAMMED, "True", "Programmed", "");
        status.conditions = conditions.done();
        let reasons = |refused| {
            let words = |it: PolicyStatus| format!("{} {}", it.conditions[0].reason, it.conditions[1].reason);
            Vec::from_iter(of(&shop, refused, &status, now).into_iter().map(words))
        };
        let refused = Refused::Invalid(vec![Problem {
            field: "spec.policies.services.ab.degrade.body".into(),
            value: "{".into(),
            rule: "must be JSON".into(),
        }]);
        assert_eq!(reasons(None), ["Accepted Programmed"; 3]);
        assert_eq!(
            reasons(Some(&refused)),
            ["Accepted Pending", "Accepted Pending", "Invalid Pending"]
        );
    }
}
