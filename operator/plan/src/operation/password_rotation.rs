//! How a changed password comes into use, in three rounds: servers accept both, clients take the new one, servers drop the old
//! one. Comes in: how the Secret that people edit differs from the one in use, and how far everybody has followed that.
//! Goes out: the step that the Secret in use is to be at. See docs/decisions/passwords.md.

use super::rotate;
use crate::arbiter::{Operation, Stage};
use crate::component::{ENGINES, PREREQUISITES, engine, gateway, is_optional};
use crate::health::State;
use crate::names::{self, key};
use crate::object::{Body, Plan, Waiting};
use crate::observed::{Observed, Seen};
use crate::passwords::{Passwords, Round, Step, Wanted, step, steps_in_use};
use crate::pod;
use crate::shop::ValidatedShop;
use crate::template;
use jiff::{SignedDuration, Timestamp};
use k8s_openapi::api::core::v1::Pod;
use std::collections::{BTreeMap, BTreeSet};

/// Deployments. All at once would need room for as many more pods, and as many starts.
const REPLACED_AT_ONCE: usize = 2;
/// For datastores, poolers and the collector, which read files. A kubelet updates those every 60 to 90 s.
const FILES_ARRIVE_WITHIN: SignedDuration = SignedDuration::from_mins(2);
/// A token lives for 15 minutes, and the pods that sign need a few to be replaced.
const TOKENS_END_WITHIN: SignedDuration = SignedDuration::from_mins(20);

/// The Deployments that are not to take the present step yet, with the one they are at.
pub fn awaiting_their_turn(seen: &Observed) -> BTreeMap<String, Step> {
    let present = step(seen);
    let behind = BTreeSet::from_iter(behind(seen, present).filter_map(|pod| pod::label(pod, names::NAME)));
    let (mut awaiting, mut under_way) = (BTreeMap::new(), 0);
    for deployment in seen.deployments.known().into_iter().flatten() {
        let meta = &deployment.metadata;
        let at = deployment
            .spec
            .as_ref()
            .and_then(|spec| Step::of_pod(spec.template.metadata.as_ref()?));
        let label = meta.labels.as_ref().and_then(|labels| labels.get(names::NAME));
        match at.filter(|_| label.is_some_and(|label| behind.contains(label.as_str()))) {
            Some(at) if at < present => drop(awaiting.insert(meta.name.clone().unwrap_or_default(), at)),
            Some(_) => under_way += 1,
            None => {}
        }
    }
    awaiting
        .into_iter()
        .skip(REPLACED_AT_ONCE.saturating_sub(under_way))
        .collect()
}

fn behind(seen: &Observed, present: Step) -> impl Iterator<Item = &Pod> {
    running(seen).filter(move |pod| Step::of_pod(&pod.metadata).is_some_and(|step| step != present))
}

/// Comes after the components, whose tasks and health it reads.
pub fn plan(shop: &ValidatedShop, seen: &Observed, plan: &mut Plan) {
    let keys = plan.objects.iter().find_map(|object| match &object.body {
        Body::Generated { name, keys, .. } if *name == names::secret(&shop.name) => Some(keys.clone()),
        _ => None,
    });
    let is_unknown = matches!(seen.passwords, Seen::Unknown(_)) || matches!(seen.pods, Seen::Unknown(_));
    let Some(keys) = keys.filter(|_| !is_unknown) else {
        return;
    };
    let mut wanted = Wanted {
        secret: names::secret_in_use(&shop.name),
        keys,
        step: shop.password_step,
        changed: BTreeSet::new(),
        steps_in_use: steps_in_use(seen),
        generate: BTreeSet::new(),
        rotate: shop.rotate.clone(),
    };
    if let Some(found) = seen.passwords.known() {
        let usable = found.changed.keys().filter(|key| refusal(shop, found, key).is_none());
        wanted.changed = usable.cloned().collect();
        let asked = wanted
            .keys
            .iter()
            .map(|one| &one.key)
            .filter(|key| is_asked(shop, found, key));
        wanted.generate = asked.cloned().collect();
        let mut reason = None;
        if let Some(pod) = reads_wanted(seen).filter(|_| !wanted.generate.is_empty()) {
            wanted.generate.clear();
            reason = Some(format!("new passwords wait until pod {pod} is upgraded"));
        }
        let number = found.step.0 % 3;
        if !shop.suspend && (number > 0 || !wanted.changed.is_empty()) {
            let what = waits_for(shop, found, seen, plan);
            wanted.step.0 += u32::from(what.is_none());
            reason = Some(match (number, what) {
                (_, None) => "passwords are being changed".to_owned(),
                (0, Some(what)) => format!("the change of passwords waits for {what}"),
                (_, Some(what)) => format!("passwords are being changed: round {number} of 3 waits for {what}"),
            });
        } else if let Some(pod) = behind(seen, found.step).next().map(pod::name) {
            reason = Some(format!(
                "passwords are being changed: round 3 of 3 waits for pod {pod} to be replaced"
            ));
        } else if let Some((task, has_failed)) = pending_task(plan, seen).filter(|_| found.step > Step(0))
            && (has_failed || shop.now < found.updated + FILES_ARRIVE_WITHIN)
        {
            reason = Some(format!("old passwords may still be accepted: {task}"));
        }
        plan.rotation.clone_from(&reason);
        let component = PREREQUISITES.into();
        plan.waiting.extend(reason.map(|reason| Waiting { component, reason }));
    }
    plan.passwords = Some(wanted);
}

/// The times at which the current round of a rotation stops waiting for files and for tokens.
pub fn deadlines(seen: &Observed) -> Vec<Timestamp> {
    let Some(found) = seen.passwords.known().filter(|found| found.step > Step(0)) else {
        return Vec::new();
    };
    let after = |wait: SignedDuration| found.updated.checked_add(wait).ok();
    [FILES_ARRIVE_WITHIN, TOKENS_END_WITHIN]
        .into_iter()
        .filter_map(after)
        .collect()
}

fn is_asked(shop: &ValidatedShop, found: &Passwords, name: &str) -> bool {
    let is_token_key = [key::TOKEN_SEED, key::TOKEN_PUBLIC_KEY].contains(&name);
    let what = if is_token_key {
        rotate::TOKEN_KEY
    } else {
        rotate::PASSWORDS
    };
    rotate::is_asked(shop, what, &found.rotate) && !needs_tls(shop, name)
}

fn needs_tls(shop: &ValidatedShop, name: &str) -> bool {
    let mut all = ENGINES.iter().flat_map(|engine| engine.credentials_needing_tls());
    !shop.is_encrypted && all.any(|key| key == name)
}

fn refusal<'a>(shop: &ValidatedShop, found: &'a Passwords, name: &str) -> Option<&'a str> {
    let why = found.changed.get(name)?.as_deref();
    why.or(needs_tls(shop, name).then_some("can be changed only with spec.tls"))
}

/// Who has not followed the present step.
fn waits_for(shop: &ValidatedShop, found: &Passwords, seen: &Observed, plan: &Plan) -> Option<String> {
    if let Some(other) = shop.blocker_of(&Operation::of_shop(Stage::PasswordRotation)) {
        return Some(other.to_string());
    }
    let mut datastores = plan
        .health
        .iter()
        .filter(|(id, _)| has_passwords(&id.0) && !is_optional(&id.0));
    if let Some((id, _)) = datastores.find(|(_, health)| health.state != State::Ready) {
        return Some(format!("{id} to be healthy"));
    }
    if let Some(name) = crate::operation::moves::with_unwell_side(shop, seen) {
        return Some(format!("both sides of the move of {name} to be healthy"));
    }
    if let Some((task, _)) = pending_task(plan, seen) {
        return Some(task);
    }
    if let Some(pod) = reads_wanted(seen).or_else(|| behind(seen, found.step).next().map(pod::name)) {
        return Some(format!("pod {pod} to be replaced"));
    }
    let is_key_next = found.step.round() == Round::AcceptNext && found.changing.contains(key::TOKEN_SEED);
    if let Some(pod) = gateway::lacks_next_key(shop, seen).filter(|_| is_key_next) {
        return Some(format!("pod {pod} to accept the new token signing key"));
    }
    let waited = shop.now.duration_since(found.updated);
    match found.step.round() {
        Round::DropFormer => None,
        Round::UseNext if found.changing.contains(key::TOKEN_SEED) && waited < TOKENS_END_WITHIN => {
            Some("the tokens signed with the old key to expire".into())
        }
        _ => (waited < FILES_ARRIVE_WITHIN).then(|| "the files to reach all pods".into()),
    }
}

/// In words, and whether it has failed.
fn pending_task(plan: &Plan, seen: &Observed) -> Option<(String, bool)> {
    let task = plan.tasks.iter().find(|task| task.summary().sets_passwords)?;
    Some(match seen.failure_of(task) {
        Some(why) => (format!("{}: {why}", task.key()), true),
        None => (task.key(), false),
    })
}

fn running(seen: &Observed) -> impl Iterator<Item = &Pod> {
    let pods = seen.pods.known().into_iter().flatten();
    pods.filter(|pod| !pod::is_stranded(pod) && !pod::is_replaced(pod))
}

fn has_passwords(component: &str) -> bool {
    engine(component).is_some_and(|engine| !engine.credentials().is_empty())
}

/// A pod of an earlier release, which has no Secret in use. Those of datastores are the last to be upgraded.
fn reads_wanted(seen: &Observed) -> Option<&str> {
    let mut datastores = running(seen).filter(|pod| pod::label(pod, names::COMPONENT).is_some_and(has_passwords));
    let earlier = datastores.find(|pod| template::annotation(&pod.metadata, names::PASSWORDS_ANNOTATION).is_none());
    earlier.map(pod::name)
}

/// What a person has to see to, in words.
pub fn problems(shop: &ValidatedShop, seen: &Observed) -> Vec<String> {
    let Some(found) = seen.passwords.known() else {
        return Vec::new();
    };
    let secret = names::secret(&shop.name);
    let problem = |key: &String| {
        if let Some(pod) = reads_wanted(seen) {
            return Some(format!(
                "{key} of Secret {secret} changed before pod {pod} was upgraded, so the pod could not log in after a \
                 restart: copy the old value back from {secret}-in-use"
            ));
        }
        let why = refusal(shop, found, key)?;
        Some(format!("{key} of Secret {secret} {why}; the old value stays in use"))
    };
    found.changed.keys().filter_map(problem).collect()
}

#[cfg(test)]
mod tests;
