//! The state of a shop's passwords, which never includes their values. See docs/decisions/passwords.md.

use crate::names::{self, key};
use crate::object::GeneratedKey;
use crate::observed::Observed;
use crate::template;
use jiff::Timestamp;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Counts the rounds of all changes that a shop has had.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Step(pub u32);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Round {
    AcceptNext,
    UseNext,
    /// Also when nothing is being changed.
    DropFormer,
}

/// What is known of the two Secrets. Never a value.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Passwords {
    pub step: Step,
    /// When it was taken.
    pub updated: Timestamp,
    /// Keys whose wanted value is not accepted yet, each with why it cannot be, if so.
    pub changed: BTreeMap<String, Option<String>>,
    /// Keys of which two different values are accepted.
    pub changing: BTreeSet<String>,
    /// The digest of the values that two regions must share: see [`is_shared_by_regions`].
    pub shared_digest: String,
    /// What [`names::ROTATE_ANNOTATION`] said when values were generated last.
    pub rotate: String,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Wanted {
    /// The name of the Secret in use.
    pub secret: String,
    pub keys: Vec<GeneratedKey>,
    /// The present one, or the next.
    pub step: Step,
    /// Those whose wanted value is taken when a change begins.
    pub changed: BTreeSet<String>,
    /// Earlier ones that pods need in order to start again.
    pub steps_in_use: BTreeSet<Step>,
    /// Keys of the wanted Secret that get a new value now.
    pub generate: BTreeSet<String>,
    pub rotate: String,
}

impl Step {
    pub fn round(self) -> Round {
        [Round::DropFormer, Round::AcceptNext, Round::UseNext][self.0 as usize % 3]
    }

    /// Of the login that clients use.
    pub fn suffix(self) -> &'static str {
        key::SUFFIXES[(self.0 as usize + 1) / 3 % 2]
    }

    pub fn key(self) -> String {
        format!("{}{}", key::STEP, self.0)
    }

    pub fn of_key(name: &str) -> Option<Self> {
        Some(Self(name.strip_prefix(key::STEP)?.parse().ok()?))
    }

    /// For which a pod was made.
    pub(crate) fn of_pod(pod: &ObjectMeta) -> Option<Self> {
        Self::of_key(template::annotation(pod, names::PASSWORDS_ANNOTATION)?)
    }
}

/// Whether a key of the Secret in use belongs to the replicated data, or to what customers and webhook receivers hold.
pub fn is_shared_by_regions(name: &str) -> bool {
    let of_database = name.strip_suffix("-password");
    let others = ["postgres-superuser", "postgres-monitor"];
    of_database.is_some_and(|it| shop_contract::database::KNOWN.contains(&it))
        || others.contains(&name)
        || [key::TOKEN_SEED, key::WEBHOOK_SECRET, key::LOGIN_SUFFIX].contains(&name)
}

/// The present one. Should the Secret be lost, the pods still know it.
pub fn step(seen: &Observed) -> Step {
    let known = seen.passwords.known().map(|found| found.step);
    known.or_else(|| steps_in_use(seen).pop_last()).unwrap_or_default()
}

pub(crate) fn steps_in_use(seen: &Observed) -> BTreeSet<Step> {
    let pods = seen.pods.known().into_iter().flatten().map(|pod| Some(&pod.metadata));
    let deployments = seen.deployments.known().into_iter().flatten();
    let templates = deployments.map(|one| one.spec.as_ref()?.template.metadata.as_ref());
    pods.chain(templates).flatten().filter_map(Step::of_pod).collect()
}
