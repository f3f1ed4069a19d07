//! Steps 2 to 4 for the process and for the offline tools: spec → validated → plan → checked plan. Comes in: a shop and what
//! was seen. Goes out: what the shop is run by, or why its spec is refused. A refused edit stops nothing: the shop goes on
//! by the spec that was accepted last. Must do nothing itself.
//! See docs/decisions/refused-spec.md.

use crate::component::{external, postgres};
use crate::datastore::postgres::Addition;
use crate::inputs::Inputs;
use crate::object::Plan;
use crate::observed::Observed;
use crate::operation::transfer::added_database;
use crate::operation::{backup, moves, password_rotation};
use crate::operation::{rollout, synthetic_order, upgrade};
use crate::passwords;
use crate::shop::ValidatedShop;
use crate::unreadable;
use crate::validate::{cluster, region, validate};
use crate::validation::{ImmutableShape, Problem, Problems};
use shop_api::ShopDeployment;
use shop_api::condition::READY;
use std::fmt;

/// Why a spec is not carried out.
#[derive(Clone, Debug, PartialEq)]
pub enum Refused {
    /// The user has to edit it: all problems at once.
    Invalid(Vec<Problem>),
    /// It is not the user's to mend, or not known yet.
    Blocked(String),
}

/// A shop and how to carry it out.
#[derive(Clone, Debug)]
pub struct Planned {
    pub shop: ValidatedShop,
    pub plan: Plan,
}

pub fn validated(shop: &ShopDeployment, inputs: &Inputs, seen: &Observed) -> Result<ValidatedShop, Refused> {
    if let Some(obstacle) = &seen.obstacle {
        return Err(Refused::Blocked(obstacle.clone()));
    }
    if let Some(problem) = unreadable::problem(shop) {
        return Err(Refused::Invalid(vec![problem]));
    }
    let mut shape = ImmutableShape::of(seen).map_err(Refused::Blocked)?;
    shape.floors = postgres::floor::of(shop, &shape, seen);
    added_database::record(shop, &mut shape, seen);
    let mut valid = validated_with(shop, inputs, &shape, seen)?;
    let usable = added_database::usable(&valid, seen);
    if !usable.is_empty() {
        for database in usable {
            shape.floors.entry(database).or_default().addition = Some(Addition::InUse);
        }
        valid = validated_with(shop, inputs, &shape, seen)?;
    }
    // Only a plan shows whether the edit that starts a move also restarts the database.
    let starting = moves::starting(&valid, seen);
    if starting.is_empty() {
        return Ok(valid);
    }
    let Planned { shop: valid, plan } = planned(valid, seen)?;
    let restarts = |name: &String| plan.restarts.contains_key(&postgres::component(name));
    shape.restarting = starting.into_iter().filter(restarts).collect();
    if shape.restarting.is_empty() {
        return Ok(valid);
    }
    validated_with(shop, inputs, &shape, seen)
}

fn validated_with(
    shop: &ShopDeployment,
    inputs: &Inputs,
    shape: &ImmutableShape,
    seen: &Observed,
) -> Result<ValidatedShop, Refused> {
    let release = upgrade::release(shop, inputs, seen).map_err(Refused::Blocked)?;
    let valid = validate(shop, inputs, shape).map_err(Refused::Invalid)?;
    let mut problems = Problems::default();
    let created = shop.metadata.creation_timestamp.as_ref();
    if shop.spec.postgres.external.is_none() {
        backup::validation::check_edit(&valid, created, seen, &mut problems);
    }
    cluster::check_edit(&valid, seen, &mut problems);
    region::check_edit(shop, &valid, seen, &mut problems);
    external::check_edit(&valid, release.upgrade_blocker.as_deref(), seen, &mut problems);
    if !problems.0.is_empty() {
        return Err(Refused::Invalid(problems.0));
    }
    let mut valid = ValidatedShop {
        release,
        is_overdue: synthetic_order::is_overdue(seen, inputs.now),
        password_step: passwords::step(seen),
        awaiting_their_turn: password_rotation::awaiting_their_turn(seen),
        member_away: rollout::member_away(seen, inputs.now),
        ..valid
    };
    upgrade::keep_pod_counts(&mut valid, seen);
    postgres::sentinel::count_voters(&mut valid.datastores.databases, seen);
    Ok(valid)
}

pub fn planned(shop: ValidatedShop, seen: &Observed) -> Result<Planned, Refused> {
    let plan = crate::plan(&shop, seen).map_err(|error| Refused::Blocked(error.to_string()))?;
    Ok(Planned { shop, plan })
}

/// Anything found is a mistake of ours and stops the whole plan.
pub fn checked(planned: Planned, seen: &Observed) -> Result<Planned, Refused> {
    match crate::check(&planned.plan, seen) {
        Ok(()) => Ok(planned),
        Err(findings) => Err(Refused::Blocked(joined(&findings))),
    }
}

/// The shop with the spec that was accepted last, and the generation it had.
pub fn with_accepted_spec(shop: &ShopDeployment, seen: &Observed) -> Option<ShopDeployment> {
    let accepted = seen.accepted_spec.known()?;
    if shop.metadata.uid.as_ref() != Some(&accepted.shop) {
        return None;
    }
    let mut earlier = shop.clone();
    unreadable::replace_spec(&mut earlier, accepted.spec.clone());
    let ready = shop.status.as_ref().and_then(|status| status.condition(READY));
    earlier.metadata.generation = ready.and_then(|ready| ready.observed_generation);
    Some(earlier)
}

impl Refused {
    pub fn reason(&self) -> &'static str {
        match self {
            Refused::Invalid(_) => "SpecInvalid",
            Refused::Blocked(_) => "PlanRefused",
        }
    }

    /// For the one line a person reads first.
    pub fn summary(&self) -> String {
        match self {
            Refused::Invalid(_) => format!("invalid: {self}"),
            Refused::Blocked(_) => format!("blocked: {self}"),
        }
    }
}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refused::Invalid(problems) => f.write_str(&joined(problems)),
            Refused::Blocked(why) => f.write_str(why),
        }
    }
}

fn joined(all: &[impl ToString]) -> String {
    all.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::accepted::AcceptedSpec;
    use crate::fixtures::{deployment, empty_world, inputs};
    use crate::observed::Seen;

    fn run(shop: &ShopDeployment, seen: &Observed) -> Result<Planned, Refused> {
        checked(planned(validated(shop, &inputs(), seen)?, seen)?, seen)
    }

    /// The gateway is gone, and the spec has a field that cannot be.
    #[test]
    fn a_refused_edit_leaves_the_shop_as_it_was_accepted() {
        let accepted = deployment("gateway: {replicas: 3}");
        let mut edited = deployment("gateway: {replicas: 500}");
        edited.metadata.generation = Some(2);
        let seen = Observed {
            accepted_spec: Seen::Known(AcceptedSpec {
                shop: edited.metadata.uid.clone().expect("a uid"),
                spec: accepted.spec.clone(),
                release: None,
                floors: Default::default(),
            }),
            ..empty_world()
        };
        assert!(matches!(run(&edited, &seen), Err(Refused::Invalid(_))));
        let earlier = with_accepted_spec(&edited, &seen).expect("it was accepted");
        let running = run(&earlier, &seen).expect("it can be planned");
        assert_eq!(running.shop.gateway.replicas.min(), 3);
        assert_eq!(running.shop.spec, accepted.spec, "it is kept for the next pass");
        let mut objects = running.plan.objects.iter();
        assert!(objects.any(|object| (object.kind(), object.name()) == ("Deployment", "demo-gateway")));
    }

    /// It was written for a later version of the operator.
    #[test]
    fn a_spec_that_cannot_be_read_is_refused_and_the_shop_goes_on() {
        let accepted = deployment("gateway: {replicas: 3}");
        let mut resource = serde_json::to_value(&accepted).expect("a shop is JSON");
        assert_eq!(unreadable::read(&resource), accepted);
        resource["spec"] = serde_json::json!({"gateway": {"serviceType": "Tunnel"}, "managedBy": "blue/operator"});
        let shop = unreadable::read(&resource);
        assert_eq!(shop.spec.managed_by.as_deref(), Some("blue/operator"));
        let seen = Observed {
            accepted_spec: Seen::Known(AcceptedSpec {
                shop: accepted.metadata.uid.clone().expect("a uid"),
                spec: accepted.spec,
                release: None,
                floors: Default::default(),
            }),
            ..empty_world()
        };
        let refused = run(&shop, &seen).expect_err("it is refused");
        assert!(refused.to_string().contains("`Tunnel`"), "{refused}");
        let earlier = with_accepted_spec(&shop, &seen).expect("it was accepted");
        assert_eq!(run(&earlier, &seen).expect("it goes on").shop.gateway.replicas.min(), 3);
    }

    #[test]
    fn a_shop_with_newer_records_gets_no_plan_and_its_status_says_why() {
        let mut shop = deployment("{}");
        let ready = serde_json::json!({"type": READY, "status": "True", "reason": "Selling", "message": "",
            "lastTransitionTime": "2027-01-01T00:00:00Z"});
        shop.status = serde_json::from_value(serde_json::json!({"conditions": [ready]})).expect("a status");
        let seen = Observed {
            obstacle: Some("the records have format 3".into()),
            ..empty_world()
        };
        let refused = run(&shop, &seen).expect_err("it is refused");
        let outcome = crate::report::Outcome {
            refused: Some(&refused),
            running: None,
        };
        let status = crate::report::report(&shop, outcome, &seen, inputs().now);
        assert_eq!(status.message, "blocked: the records have format 3");
    }

    #[test]
    fn a_new_shop_does_not_begin_with_the_spec_of_an_earlier_one() {
        let seen = Observed {
            accepted_spec: Seen::Known(AcceptedSpec {
                shop: "another".into(),
                spec: deployment("{}").spec,
                release: None,
                floors: Default::default(),
            }),
            ..empty_world()
        };
        assert_eq!(with_accepted_spec(&deployment("{}"), &seen), None);
    }
}
