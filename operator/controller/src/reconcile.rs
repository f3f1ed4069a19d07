//! One pass over one shop, in the eight steps of ARCHITECTURE.md: observe, validate, plan, check, apply, execute, report,
//! wake up. All of them are taken whether or not the spec is refused: then the shop goes on by the one accepted last. What is
//! to be done is decided in the plan crate; this file only hands each step's answer to the next.

use crate::apply::{self, Applied, Applier, Class};
use crate::cache::ShopKey;
use crate::context::Shared;
use crate::memory;
use crate::observe::{self, certificates, datastores, secrets};
use crate::{execute, installation, orphans, report, retry};
use shop_api::ShopDeployment;
use shop_api::condition::{RESTORED, RESTORING};
use shop_plan::component::gateway;
use shop_plan::decide::{self, Planned, Refused};
use shop_plan::digest::digest_of;
use shop_plan::report::{Outcome, Running};
use shop_plan::{Observed, State};
use std::time::{Duration, Instant};
use tracing::Instrument;

/// Works on a shop once; returns when to look again without an event.
pub async fn reconcile(context: &Shared, key: &ShopKey) -> Option<Duration> {
    let span = tracing::info_span!("reconcile", shop = %key);
    let Some(shop) = context.cache.shop(key) else {
        return gone(context, key).await;
    };
    if shop.metadata.deletion_timestamp.is_some() {
        return None;
    }
    let memory = context.memory.of(key, shop.metadata.uid.as_deref().unwrap_or_default());
    if let Some(rest) = memory.lock().pace.rest(Instant::now()) {
        return Some(rest);
    }
    let work = async {
        match installation::claim(context, key, shop, &memory).await {
            Ok(shop) => pass(context, key, &shop, &memory).await,
            Err(again) => again,
        }
    };
    let begun = Instant::now();
    let again = work.instrument(span).await;
    memory.lock().pack();
    context.metrics.timer("all").record(begun);
    again
}

async fn pass(context: &Shared, key: &ShopKey, shop: &ShopDeployment, memory: &memory::Shared) -> Option<Duration> {
    let step = |name| context.metrics.timer(name);
    if let Err(error) = secrets::refresh_all(context, key, memory).await {
        tracing::warn!(%error, "cannot read Secrets");
    }
    certificates::refresh_given(context, key, shop, memory).await;
    let seen = step("observe").of(|| Observed {
        others: context.cache.peers(key, &context.settings.installation()),
        ..observe::observe(&context.cache, key, memory)
    });
    certificates::choose_tls(key, memory, &seen);
    let begun = Instant::now();
    let (planned, refused) = decided(context, shop, &seen);
    memory.lock().pace.decided(begun, Instant::now());
    let (mut applied, mut held, mut healthy) = (Applied::default(), None, false);
    if let Some(Planned { shop: _, plan }) = &planned {
        let applier = Applier {
            context,
            key,
            shop,
            memory,
        };
        applied = step("apply").during(apply::carry_out(&applier, plan)).await;
        held = step("execute").of(|| execute::execute(context, key, memory, &plan.tasks, &seen.shard_map));
        let has_round = plan.certificates.as_ref().is_some_and(|wanted| wanted.round.is_some());
        // The next may follow at once.
        held = retry::earliest([
            held,
            (has_round && applied.failed.is_empty()).then_some(Duration::from_secs(1)),
        ]);
        let is_programmed = plan.waiting.iter().all(|waiting| waiting.component.0 != gateway::NAME);
        let restored = shop.status.as_ref().and_then(|it| it.condition(RESTORED));
        healthy = is_programmed
            && restored.is_none_or(|it| it.reason != RESTORING)
            && plan.health.values().all(|health| health.state == State::Ready);
        let states = Vec::from_iter(plan.health.values().map(|health| (health.state, health.ready)));
        let sells = seen.synthetic_order.known().map(|order| order.succeeded);
        memory.lock().pace.note_health(digest_of(&(states, sells)));
    }
    if !applied.written.is_empty() {
        memory.lock().pace.hurry();
    }
    datastores::refresh(context, key, memory, &seen, healthy);
    let (trouble, refusal) = (applied.trouble(), applied.refusal());
    let outcome = Outcome {
        refused: refused.as_ref(),
        running: planned.as_ref().map(|Planned { shop, plan }| Running {
            shop,
            plan,
            trouble: trouble.as_deref(),
            refusal: refusal.as_deref(),
        }),
    };
    let written = step("report")
        .during(report::write(context, shop, memory, outcome, &seen))
        .await;
    // Without pods there is no event, but the first order becomes overdue and prices change.
    let may_lack_pods = planned.is_some_and(|Planned { shop, .. }| !shop.has_sold || shop.suspend);
    let anyway = may_lack_pods.then_some(Duration::from_secs(60));
    retry::earliest([held, written, anyway, retry_delay(memory, &applied)])
}

/// Validate, plan and check: what the shop is run by, and why its present spec is refused if it is.
fn decided(context: &Shared, shop: &ShopDeployment, seen: &Observed) -> (Option<Planned>, Option<Refused>) {
    let step = |name| context.metrics.timer(name);
    let inputs = context.settings.inputs(jiff::Timestamp::now());
    let planned = |shop: &ShopDeployment| {
        let valid = step("validate").of(|| decide::validated(shop, &inputs, seen))?;
        let planned = step("plan").of(|| decide::planned(valid, seen))?;
        step("check").of(|| decide::checked(planned, seen))
    };
    match planned(shop) {
        Ok(by_its_spec) => (Some(by_its_spec), None),
        Err(refused) => {
            let earlier = decide::with_accepted_spec(shop, seen);
            (earlier.and_then(|earlier| planned(&earlier).ok()), Some(refused))
        }
    }
}

/// Growing delays while something cannot be applied.
fn retry_delay(memory: &memory::Shared, applied: &Applied) -> Option<Duration> {
    let mut memory = memory.lock();
    if applied.failed.is_empty() {
        memory.backoff.succeed();
        return None;
    }
    let delay = memory.backoff.fail(rand::random());
    let only_invalid = applied.failed.iter().all(|error| error.class == Class::Invalid);
    Some(if only_invalid {
        delay.max(Duration::from_secs(10))
    } else {
        delay
    })
}

/// Kubernetes removes what belongs to a deleted shop. Left to us is what we remember, and what nobody owns.
async fn gone(context: &Shared, key: &ShopKey) -> Option<Duration> {
    if !context.cache.shops_known() {
        return None;
    }
    context.metrics.forget(&key.namespace, &key.name);
    orphans::sweep(context, key).await
}
