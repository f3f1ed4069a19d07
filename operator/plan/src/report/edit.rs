//! What the status says once for each edit: what it costs and restarts, and where the spec differs from its audience. That takes
//! two more plans, so it is not done in every pass.

use super::Running;
use crate::capacity::part;
use crate::explain::{Sizing, kept};
use crate::operation::held_templates;
use crate::template;
use crate::{Inputs, Observed, names, pod};
use shop_api::condition::VALID;
use shop_api::status::{LastEdit, Restarts};
use shop_api::{ShopDeployment, ShopDeploymentStatus};
use std::collections::BTreeMap;

/// `status` is the report of a spec that is accepted; `shop` has the one before.
pub fn explain_edit(
    status: &mut ShopDeploymentStatus,
    shop: &ShopDeployment,
    running: Running,
    seen: &Observed,
    inputs: &Inputs,
) {
    let before = shop.status.as_ref().and_then(|it| it.capacity.as_ref());
    let is_upgraded = shop.status.as_ref().is_some_and(|it| it.version != status.version);
    let generation = shop.metadata.generation;
    let Some(now) = status.capacity.as_mut().filter(|_| !super::just_started(seen)) else {
        return;
    };
    let explained = std::mem::replace(&mut now.observed_generation, generation);
    if explained != generation || is_upgraded {
        now.overridden = Sizing::overrides(shop, inputs).1;
        now.kept = kept(shop, inputs, running.shop)
            .iter()
            .map(ToString::to_string)
            .collect();
    }
    if explained != generation && explained.is_some() {
        // By an operator that did not tell edits.
        let valid = shop.status.as_ref().and_then(|it| it.condition(VALID));
        let was_accepted = valid.is_some_and(|it| it.status == "True" && it.observed_generation == generation);
        let before = before.filter(|it| it.currency == now.currency);
        let cents = before.and_then(|it| it.monthly_cents).zip(now.monthly_cents);
        now.last_edit = (!was_accepted).then(|| LastEdit {
            time: format!("{:.0}", inputs.now),
            added_monthly_cents: cents.map(|(before, now)| now.saturating_sub(before)),
            currency: now.currency.clone(),
            restarts: restarts(running, seen),
        });
    }
}

/// By part: the pods that are not made from their planned template.
fn restarts(running: Running, seen: &Observed) -> Vec<Restarts> {
    let mut all = BTreeMap::new();
    for object in &running.plan.objects {
        let Some(body) = object.applied() else { continue };
        let (Some(planned), Some(part)) = (
            template::digest(&body["spec"]["template"]),
            part::name(running.shop, body),
        ) else {
            continue;
        };
        let pods = pod::of_workload(seen, body);
        let outdated = pods.known().into_iter().flatten().filter(|it| {
            !pod::is_terminating(it)
                && !pod::is_unschedulable(it)
                && template::annotation(&it.metadata, names::TEMPLATE_ANNOTATION) != Some(planned)
        });
        // Those that go are not restarted.
        let staying = body["spec"]["replicas"]
            .as_u64()
            .map_or(usize::MAX, |pods| pods as usize);
        let due = if running.shop.suspend || pods.known().is_some_and(Vec::is_empty) {
            held_templates::restarts_after_resuming(running.plan, object)
        } else {
            outdated.take(staying).count() as u32
        };
        if due > 0 {
            *all.entry(part).or_default() += due;
        }
    }
    all.into_iter().map(|(part, pods)| Restarts { part, pods }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Seen;
    use crate::fixtures::{deployment, inputs, pod, shop, shop_of};
    use crate::report::{Outcome, report};

    fn pass(
        resource: &mut ShopDeployment,
        generation: i64,
        spec: &str,
        seen: &Observed,
    ) -> shop_api::status::CapacityStatus {
        (resource.spec, resource.metadata.generation) = (deployment(spec).spec, Some(generation));
        let shop = &shop_of(spec);
        let plan = &crate::plan(shop, seen).unwrap();
        let running = Running {
            shop,
            plan,
            trouble: None,
            refusal: None,
        };
        let mut status = report(
            resource,
            Outcome {
                refused: None,
                running: Some(running),
            },
            seen,
            inputs().now,
        );
        explain_edit(&mut status, resource, running, seen, &inputs());
        resource.status.insert(status).capacity.clone().unwrap()
    }

    #[test]
    fn a_datastore_that_is_resized_while_suspended_is_told_to_restart() {
        let (before, after) = (
            "suspend: true",
            "{suspend: true, rabbitmq: {resources: {requests: {cpu: '3'}}}}",
        );
        let objects = crate::plan(&shop_of(before), &Observed::nothing()).unwrap().objects;
        let sets = objects.iter().filter(|it| it.kind() == "StatefulSet");
        let sets = Vec::from_iter(sets.filter_map(|it| it.applied().map(crate::difference::stamped)));
        let seen = Observed {
            stateful_sets: Seen::Known(serde_json::from_value(sets.clone().into()).unwrap()),
            ..Observed::nothing()
        };
        let mut resource = deployment(before);
        pass(&mut resource, 1, before, &seen);
        let restarts = pass(&mut resource, 2, after, &seen).last_edit.unwrap().restarts;
        assert_eq!(
            Vec::from_iter(restarts.iter().map(|it| (&*it.part, it.pods))),
            [("rabbitmq", 3)]
        );
        let shop = shop_of(after);
        let told = crate::explain::explain(&shop, &crate::plan(&shop, &seen).unwrap(), &sets).changes;
        let told = String::from_iter(told.into_iter().filter_map(|it| it.restarts));
        assert!(
            told.starts_with("restarts 3 pods") && told.contains("has resumed"),
            "{told}"
        );
    }

    #[test]
    fn an_edit_is_told_with_its_cost_and_restarts_until_the_next() {
        let objects = crate::plan(&shop(), &Observed::nothing()).unwrap().objects;
        let pods = ["order", "user"].map(|part| {
            let name = format!("demo-{part}");
            let object = objects
                .iter()
                .find(|it| (it.kind(), it.name()) == ("Deployment", &name));
            let noted = &object.unwrap().applied().unwrap()["spec"]["template"]["metadata"]["annotations"];
            let mut pod = pod("demo", "service", part, &name);
            pod.metadata.annotations = serde_json::from_value(noted.clone()).unwrap();
            pod
        });
        let seen = Observed {
            pods: Seen::Known(pods.into()),
            ..Observed::nothing()
        };
        let mut resource = deployment("{}");
        let first = pass(&mut resource, 1, "{}", &seen);
        assert_eq!((first.last_edit, first.overridden), (None, vec![]));

        let larger = "services: {order: {resources: {requests: {cpu: '2'}}}}";
        let second = pass(&mut resource, 2, larger, &seen);
        let edit = second.last_edit.clone().unwrap();
        assert_eq!(
            edit.restarts,
            [Restarts {
                part: "order".into(),
                pods: 1
            }]
        );
        assert!(edit.added_monthly_cents > Some(0));
        assert!(second.overridden[0].contains("CPU 2000m ("), "{second:?}");
        assert_eq!(pass(&mut resource, 2, larger, &Observed::nothing()), second);

        let undone = pass(&mut resource, 3, "{}", &seen).last_edit.unwrap();
        assert_eq!(undone.added_monthly_cents, edit.added_monthly_cents.map(|it| -it));
        assert!(undone.restarts.is_empty());

        let capacity = resource.status.as_mut().unwrap().capacity.as_mut().unwrap();
        capacity.observed_generation = Some(2);
        assert_eq!(pass(&mut resource, 3, "{}", &seen).last_edit, None, "after a rollback");
    }
}
