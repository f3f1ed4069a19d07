//! The values of the Secret in use. In: those it has, those that are wanted, and the plan's step. Out: what they say, or the
//! next ones. Pure. See docs/decisions/passwords.md.

use crate::apply::generate::public_key;
use crate::authority::Values;
use jiff::Timestamp;
use shop_plan::digest::digest_of;
use shop_plan::names::key::{ACCEPTED, LOGIN_SUFFIX, TOKEN_PUBLIC_KEY, TOKEN_SEED, UPDATED};
use shop_plan::passwords::{Passwords, Round, Step, Wanted, is_shared_by_regions};

/// What the annotation said when values were generated: in the wanted Secret, and at first in the other.
pub const ROTATE: &str = "rotate";
/// After a key: the digest of its value before the last change.
const RETIRED: &str = ".retired";
/// Of all other values: it tells an edit by hand.
const CHECKSUM: &str = "checksum";

pub fn is_intact(in_use: &Values) -> bool {
    let mut others = in_use.clone();
    others
        .remove(CHECKSUM)
        .is_some_and(|checksum| checksum == digest_of(&others))
}

pub fn read(in_use: &Values, wanted: &Values) -> Passwords {
    let accepted = |key: &String| Some(Vec::from_iter(in_use.get(&format!("{key}{ACCEPTED}"))?.lines()));
    let is_new = |(key, value): &(&String, &String)| {
        let taken = usize::from(step(in_use).round() == Round::AcceptNext);
        accepted(key).is_some_and(|all| all.get(taken) != Some(&value.as_str())) && in_use.get(*key) != Some(value)
    };
    let is_changing = |key: &&String| accepted(key).is_some_and(|all| all.first() != all.last());
    let refusal = |(key, value): (&String, &String)| (key.clone(), refusal(in_use, key, value).map(str::to_owned));
    Passwords {
        step: step(in_use),
        updated: in_use
            .get(UPDATED)
            .and_then(|time| time.parse().ok())
            .unwrap_or_default(),
        changed: wanted.iter().filter(is_new).map(refusal).collect(),
        changing: in_use.keys().filter(is_changing).cloned().collect(),
        shared_digest: digest_of(&Vec::from_iter(
            in_use.iter().filter(|(key, _)| is_shared_by_regions(key)),
        )),
        rotate: wanted.get(ROTATE).or(in_use.get(ROTATE)).cloned().unwrap_or_default(),
    }
}

fn step(in_use: &Values) -> Step {
    in_use
        .keys()
        .filter_map(|key| Step::of_key(key))
        .max()
        .unwrap_or_default()
}

/// The values are written into files of Redis and PgBouncer, and one becomes an Erlang atom.
fn refusal(in_use: &Values, key: &str, value: &str) -> Option<&'static str> {
    // A vault that does not know of a rotation would bring it back.
    if in_use.get(&format!("{key}{RETIRED}")) == Some(&digest_of(&value)) {
        return Some("has the value that the last rotation replaced");
    }
    if key == TOKEN_SEED {
        return public_key(value).is_none().then_some("must be 32 bytes in base64");
    }
    let is_plain = value
        .bytes()
        .all(|byte| byte.is_ascii_alphanumeric() || b"-_.+/=~".contains(&byte));
    (!is_plain || !(16..=128).contains(&value.len()))
        .then_some("must be 16 to 128 letters, digits or -_.+/=~, without a line break")
}

/// `None` while a key has no value at all.
pub fn next(in_use: &Values, wanted: &Values, plan: &Wanted, now: Timestamp) -> Option<Values> {
    let is_next = !in_use.is_empty() && plan.step > step(in_use);
    // Keys of another release stay.
    let mut next = in_use.clone();
    next.retain(|key, _| key != CHECKSUM && Step::of_key(key).is_none());
    for key in plan
        .keys
        .iter()
        .map(|one| &one.key)
        .filter(|key| *key != TOKEN_PUBLIC_KEY)
    {
        let present = in_use.get(key).or(wanted.get(key))?.as_str();
        let accepted = format!("{key}{ACCEPTED}");
        let other = in_use
            .get(&accepted)
            .and_then(|both| both.lines().nth(1))
            .unwrap_or(present);
        let values = match plan.step.round() {
            Round::DropFormer => vec![present],
            Round::AcceptNext if is_next && plan.changed.contains(key) => {
                let usable = wanted.get(key).filter(|value| refusal(in_use, key, value).is_none());
                vec![present, usable.map_or(present, String::as_str)]
            }
            Round::UseNext if is_next => vec![other, present],
            Round::AcceptNext | Round::UseNext => vec![present, other],
        };
        if is_next && plan.step.round() == Round::UseNext && other != present {
            next.insert(format!("{key}{RETIRED}"), digest_of(&present));
        }
        next.extend([(key.clone(), values[0].to_owned()), (accepted, values.join("\n"))]);
    }
    let mut public_keys = Vec::from_iter(
        next.get(&format!("{TOKEN_SEED}{ACCEPTED}"))?
            .lines()
            .filter_map(public_key),
    );
    public_keys.dedup();
    next.insert(TOKEN_PUBLIC_KEY.into(), public_keys.join(","));
    next.insert(LOGIN_SUFFIX.into(), plan.step.suffix().into());
    // An earlier one stays until the next change, so that no pod that starts or ends causes a write.
    let kept = in_use.keys().filter_map(|key| Step::of_key(key)).filter(|_| !is_next);
    let steps = kept
        .chain(plan.steps_in_use.iter().copied())
        .filter(|step| *step < plan.step);
    next.extend(steps.chain([plan.step]).map(|step| (step.key(), step.0.to_string())));
    if is_next || in_use.is_empty() {
        next.insert(UPDATED.into(), now.to_string());
    }
    if in_use.is_empty() {
        next.insert(ROTATE.into(), plan.rotate.clone());
    }
    next.insert(CHECKSUM.into(), digest_of(&next));
    Some(next)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::apply::generate::missing;
    use shop_plan::fixtures::{empty_world, shop};

    #[test]
    fn a_value_is_accepted_before_it_is_used_and_dropped_after() {
        let mut plan = shop_plan::plan(&shop(), &empty_world()).unwrap().passwords.unwrap();
        let generated = || missing(&plan.keys, &Values::new()).unwrap();
        let (first, mut second) = (generated(), generated());
        second.insert("redis-password".into(), "with a space, and long enough".into());
        let mut in_use = next(&Values::new(), &first, &plan, Timestamp::MIN).unwrap();
        assert!(is_intact(&in_use) && read(&in_use, &first).changed.is_empty());
        let mut changed = read(&in_use, &second).changed;
        changed.retain(|_, refusal| refusal.is_none());
        plan.changed = changed.into_keys().collect();
        let (old, new) = (&first["orders-password"], &second["orders-password"]);
        for (accepted, suffix, public_keys) in [
            (format!("{old}\n{new}"), "", 2),
            (format!("{new}\n{old}"), "_b", 2),
            (new.clone(), "_b", 1),
        ] {
            plan.step.0 += 1;
            in_use = next(&in_use, &second, &plan, Timestamp::MIN).unwrap();
            assert_eq!(
                next(&in_use, &first, &plan, Timestamp::MAX).as_ref(),
                Some(&in_use),
                "nothing changes within a step"
            );
            assert_eq!(
                (&in_use["orders-password.accepted"], in_use[LOGIN_SUFFIX].as_str()),
                (&accepted, suffix)
            );
            assert!(accepted.starts_with(&in_use["orders-password"]));
            assert_eq!(in_use[TOKEN_PUBLIC_KEY].split(',').count(), public_keys);
            assert_eq!(
                Vec::from_iter(read(&in_use, &second).changed.keys()),
                ["redis-password"]
            );
        }
        assert_eq!(
            (&in_use["redis-password"], &in_use[TOKEN_PUBLIC_KEY]),
            (&first["redis-password"], &second[TOKEN_PUBLIC_KEY])
        );
        assert!(
            read(&in_use, &first).changed["orders-password"].is_some(),
            "the former value does not come back"
        );
        in_use.insert("orders-password".into(), "by hand".into());
        assert!(!is_intact(&in_use));
    }
}
