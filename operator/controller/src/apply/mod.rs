//! Step 5: planned objects → objects in the cluster. One generic server-side apply for every kind, in waves; an object
//! that is there as wanted costs no request. Decides nothing: what is wanted, and who owns it, comes from the plan.

mod admission;
mod admitted;
mod cert_manager;
mod certificates;
mod credentials_in_use;
mod drift;
pub mod generate;
mod held;
mod object;
mod ownership;
mod passwords;
mod prune;
mod replace;
mod scale;
mod secret;
mod values;

pub use admitted::Admitted;
pub use cert_manager::Orders;

use crate::cache::ShopKey;
use crate::context::Context;
use crate::memory::Shared;
use futures::StreamExt;
use futures::stream;
use shop_api::ShopDeployment;
use shop_plan::names;
use shop_plan::object::{Body, ComponentId, Object, Plan, Wave};

/// Requests in flight for one shop.
const PARALLEL_REQUESTS: usize = 8;
const WAVES: [Wave; 4] = [Wave::Prerequisites, Wave::Network, Wave::Data, Wave::Work];

/// Whether trying again can help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    Transient,
    /// The API server will say the same again until the spec, a quota or a policy changes.
    Invalid,
}

#[derive(Clone, Debug, thiserror::Error)]
#[error("{kind} {name}: {why}")]
pub struct ApplyError {
    pub component: ComponentId,
    pub kind: String,
    pub name: String,
    pub class: Class,
    pub why: String,
}

/// What a pass wrote, in words for the log, and what failed.
#[derive(Debug, Default)]
pub struct Applied {
    pub written: Vec<String>,
    pub failed: Vec<ApplyError>,
}

/// What it takes to apply one shop's objects.
pub struct Applier<'a> {
    pub context: &'a Context,
    pub key: &'a ShopKey,
    pub shop: &'a ShopDeployment,
    pub memory: &'a Shared,
}

impl Applied {
    /// What failed, in words.
    pub fn trouble(&self) -> Option<String> {
        self.words(|_| true)
    }

    /// What will fail again until somebody mends it.
    pub fn refusal(&self) -> Option<String> {
        self.words(|error| error.class == Class::Invalid)
    }

    fn words(&self, counts: fn(&ApplyError) -> bool) -> Option<String> {
        let failed = self.failed.iter().filter(|error| counts(error));
        let words: Vec<String> = failed.map(ToString::to_string).collect();
        (!words.is_empty()).then(|| words.join("; "))
    }
}

/// The whole step: applies, then prunes unless something could not be applied.
pub async fn carry_out(applier: &Applier<'_>, plan: &Plan) -> Applied {
    let mut applied = apply(applier, plan).await;
    let (deleted, failed) = prune::prune(applier, plan, applied.failed.is_empty()).await;
    applied.written.extend(deleted);
    applied.failed.extend(failed);
    if !applied.written.is_empty() {
        tracing::info!(written = applied.written.join(", "), "applied");
    }
    for error in &applied.failed {
        tracing::warn!(%error, "not applied");
    }
    applied
}

/// Applies all objects, wave after wave. Failures are recorded; the next wave comes unless one [`blocks_later_waves`].
async fn apply(applier: &Applier<'_>, plan: &Plan) -> Applied {
    let mut applied = Applied::default();
    for wave in WAVES {
        // Collected first: a lazy iterator over borrowed futures is more than the compiler proves `Send`.
        let mut of_wave = Vec::new();
        for object in plan.objects.iter().filter(|object| object.wave == wave) {
            of_wave.push(apply_one(applier, plan, object));
        }
        let mut results: Vec<_> = stream::iter(of_wave)
            .buffer_unordered(PARALLEL_REQUESTS)
            .collect()
            .await;
        if let (Wave::Prerequisites, Some(wanted)) = (wave, &plan.certificates) {
            results.extend(certificates::ensure(applier, wanted).await);
        }
        // It is made of the one that this wave has generated.
        let is_generated = !results.iter().any(|result| {
            result
                .as_ref()
                .is_err_and(|error| error.name == names::secret(&applier.key.name))
        });
        if let (Wave::Prerequisites, Some(wanted), true) = (wave, &plan.passwords, is_generated) {
            results.extend(passwords::ensure(applier, wanted).await);
        }
        for result in results {
            match result {
                Ok(Some(written)) => applied.written.push(written),
                Ok(None) => {}
                Err(error) => applied.failed.push(error),
            }
        }
        if applied.failed.iter().any(blocks_later_waves) {
            break;
        }
    }
    applied
}

/// What comes later may build on what is missing. Other objects need not wait for one that only an edit mends, but
/// whatever starts without the Secret would begin its data without its passwords.
fn blocks_later_waves(error: &ApplyError) -> bool {
    error.class == Class::Transient || (error.kind == secret::KIND && !error.name.ends_with("-certificate"))
}

async fn apply_one(applier: &Applier<'_>, plan: &Plan, object: &Object) -> Result<Option<String>, ApplyError> {
    admission::try_real_pod(applier, plan, object).await?;
    match &object.body {
        Body::Applied(body) => object::apply(applier, &object.component, body, plan.held_field(object)).await,
        Body::Generated { name, labels, keys } => {
            let wanted = secret::Wanted {
                component: &object.component,
                name,
                labels,
                keys,
            };
            secret::ensure(applier, &wanted).await
        }
    }
}

/// Turns an answer of the API server into words and a class.
fn refused(component: &ComponentId, kind: &str, name: &str, error: &kube::Error) -> ApplyError {
    let (class, why) = match error {
        kube::Error::Api(status) if status.is_invalid() || status.code == 400 => {
            (Class::Invalid, format!("refused: {}", short(&status.message)))
        }
        kube::Error::Api(status) if status.is_forbidden() => {
            (Class::Invalid, format!("forbidden: {}", short(&status.message)))
        }
        kube::Error::Api(status) => (Class::Transient, short(&status.message)),
        other => (Class::Transient, short(&other.to_string())),
    };
    ApplyError {
        component: component.clone(),
        kind: kind.to_owned(),
        name: name.to_owned(),
        class,
        why,
    }
}

/// A message fit for a condition: one line of at most 400 characters.
fn short(message: &str) -> String {
    message
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
        .chars()
        .take(400)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_starts_without_its_secret_and_nothing_waits_for_an_edit_of_another_object() {
        let of = |kind: &str, class| ApplyError {
            component: "shop".into(),
            kind: kind.into(),
            name: "demo".into(),
            class,
            why: "refused".into(),
        };
        assert!(blocks_later_waves(&of("Secret", Class::Invalid)));
        assert!(blocks_later_waves(&of("ConfigMap", Class::Transient)));
        assert!(!blocks_later_waves(&of("ConfigMap", Class::Invalid)));
    }
}
