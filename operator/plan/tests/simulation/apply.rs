//! Applies and prunes the objects of a plan, as operator/controller/src/apply does.

use crate::cluster::{CONFIG_MAP, DEPLOYMENT, POD, STATEFUL_SET, Stored, Template};
use crate::invariants::Violation;
use crate::observe::Source;
use crate::planner::{Object, Passwords, Plan, Planned, Round, WantedPasswords, Wave, names};
use crate::world::World;
use serde_json::Value;
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

impl World {
    /// Returns whether every write has succeeded. Bit `n % 8` of `failing` makes write `n` fail, which ends the
    /// reconcile after the present wave.
    pub fn apply(&mut self, planned: &Planned, mut failing: u8) -> Result<bool, Violation> {
        let (plan, holds_moves) = (&planned.plan, crate::edits::holds_moves(&planned.shop.spec));
        self.truth.is_held &= holds_moves;
        for wave in [Wave::Prerequisites, Wave::Network, Wave::Data, Wave::Work] {
            let mut has_failed = false;
            for object in plan.objects.iter().filter(|it| it.wave == wave) {
                if let Some(body) = self.change(plan, object) {
                    if failing & 1 == 0 {
                        self.store(object, body)?;
                    }
                    has_failed |= failing & 1 == 1;
                    failing = failing.rotate_right(1);
                }
            }
            if let (Wave::Prerequisites, Some(wanted)) = (wave, &plan.passwords) {
                self.apply_passwords(wanted);
            }
            if has_failed {
                return Ok(false);
            }
        }
        self.truth.is_held = holds_moves;
        self.note_standbys(planned);
        // Nothing is pruned until every watch is complete.
        if self.faults.unknown.keys().all(|it| *it == Source::Datastores) {
            for key in self.surplus(plan) {
                self.check_removal(&key)?;
                self.cluster.objects.remove(&key);
                self.note_write(&key.0, &key.1, "deletes");
            }
        }
        Ok(true)
    }

    /// The body to write, with its held field as it is now, unless that is what is stored.
    pub fn change(&self, plan: &Plan, object: &Object) -> Option<Value> {
        let mut body = Cow::Borrowed(object.applied()?);
        let live = self.cluster.get(object.kind(), object.name());
        if let Some(field) = plan.held_field(object) {
            let source = match object.kind() {
                STATEFUL_SET => Source::StatefulSets,
                DEPLOYMENT => Source::Deployments,
                _ => Source::ConfigMaps,
            };
            if self.faults.unknown.contains_key(&source) {
                return None;
            }
            if let Some((planned, live)) = body
                .to_mut()
                .pointer_mut(field)
                .zip(live.and_then(|it| it.body.pointer(field)))
            {
                planned.clone_from(live);
            }
        }
        let is_unchanged = live.is_some_and(|it| object.kind() == POD || *it.body == *body);
        (!is_unchanged).then(|| body.into_owned())
    }

    /// A StatefulSet with a new claim template is changed in place, because its pods outlive its replacement.
    fn store(&mut self, object: &Object, body: Value) -> Result<(), Violation> {
        let key = (object.kind().to_owned(), object.name().to_owned());
        let before = self.cluster.objects.remove(&key);
        let stored = Stored {
            uid: before
                .as_ref()
                .map_or_else(|| self.cluster.new_uid(), |it| it.uid.clone()),
            template: Arc::new(Template::of(&body)),
            body: Arc::new(body),
            report: before.and_then(|it| it.report),
        };
        if key.0 == STATEFUL_SET {
            self.check_standbys(&key.1, stored.replicas())?;
        }
        self.note_write(&key.0, &key.1, "writes");
        self.cluster.objects.insert(key, stored);
        Ok(())
    }

    fn note_write(&mut self, kind: &str, name: &str, verb: &str) {
        (self.writes, self.has_changed) = (self.writes + 1, true);
        if kind == STATEFUL_SET || (kind == CONFIG_MAP && name.ends_with("mover")) {
            self.record(format!("the operator {verb} {kind} {name}"));
        }
    }

    /// The kinds and names of the objects that the plan neither contains nor keeps.
    pub fn surplus(&self, plan: &Plan) -> Vec<(String, String)> {
        let wanted = BTreeSet::from_iter(plan.objects.iter().map(|it| (it.kind(), it.name())));
        let is_surplus = |((kind, name), stored): &(&(String, String), &Stored)| {
            let component = &stored.body["metadata"]["annotations"][names::COMPONENT_ANNOTATION];
            !wanted.contains(&(kind.as_str(), name.as_str())) && plan.keep.iter().all(|kept| *component != kept.0)
        };
        let surplus = self.cluster.objects.iter().filter(is_surplus);
        surplus.map(|(key, _)| key.clone()).collect()
    }

    /// The effect of operator/controller/src/passwords.rs, without any values.
    fn apply_passwords(&mut self, wanted: &WantedPasswords) {
        let mut next = self.passwords.clone().unwrap_or_else(|| Passwords {
            updated: self.now,
            rotate: wanted.rotate.clone(),
            shared_digest: "the same in every region".into(),
            ..Passwords::default()
        });
        if wanted.step > next.step {
            (next.step, next.updated) = (wanted.step, self.now);
            match wanted.step.round() {
                Round::AcceptNext => {
                    next.changing = wanted.changed.clone();
                    next.changed.retain(|key, _| !wanted.changed.contains(key));
                }
                Round::UseNext => {}
                Round::DropFormer => {
                    next.changing.clear();
                    self.count("password rotations finished");
                }
            }
        }
        if !wanted.generate.is_empty() {
            next.changed
                .extend(wanted.generate.iter().map(|key| (key.clone(), None)));
            next.rotate = wanted.rotate.clone();
        }
        if self.passwords.as_ref() != Some(&next) {
            self.record(format!("the passwords are at {:?}", next.step));
            (self.passwords, self.writes) = (Some(next), self.writes + 1);
        }
    }
}
