//! One pass over one shop, in the eight steps of ARCHITECTURE.md: observe, validate, plan, check, apply, execute, report,
//! wake up. All of them are taken whether or not the spec is refused: then the shop goes on by the one accepted last. What is
//! to be done is decided in the plan crate; this file only hands each step's answer to the next.

use crate::apply::{self, Applied, Applier, Class};
use crate::cache::ShopKey;
use crate::context::Shared;
use crate::execute::repeat::Repeats;
use crate::memory;
use crate::observe::datastores::{self, Polling};
use crate::observe::{self, certificates, deleted_nodes, refusals, secrets};
use crate::{execute, installation, orphans, report, retry};
use shop_api::ShopDeployment;
use shop_api::condition::{RESTORED, RESTORING};
use shop_plan::component::gateway;
use shop_plan::decide::{self, Planned, Refused};
use shop_plan::digest::digest_of;
use shop_plan::report::{Outcome, Running};
use shop_plan::thresholds::Thresholds;
use shop_plan::{Observed, State, ValidatedShop, deadline};
use std::time::{Duration, Instant};
use tracing::Instrument;

/// Works on a shop once; returns when to look again without an event.
pub async fn reconcile(context: &Shared, key: &ShopKey) -> Option<Duration> {
    let span = tracing::info_span!("reconcile", shop = %key);
    let Some(shop) = context.cache.shop(key) else {
        return gone(context, key).await;
    };
    if shop.metadata.deletion_timestamp.is_some() {
        // This ends its polls and the repetition of its tasks.
        context.memory.forget(key);
        return None;
    }
    let memory = context.memory.of(key, shop.metadata.uid.as_deref().unwrap_or_default());
    if let Some(rest) = memory.lock().pace.rest(Instant::now()) {
        return Some(rest);
    }
    // Only the tasks of the latest plan are repeated.
    memory.lock().repeats = Repeats::default();
    let work = async {
        match installation::claim(context, key, shop, &memory).await {
            Ok(shop) => pass(context, key, &shop, &memory).await,
            Err(again) => {
                memory.lock().polling = Polling::default();
                again
            }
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
    // No event tells when a failed read would succeed, or when the first list of a kind is complete.
    let mut is_busy = !context.cache.complete(&key.namespace);
    if let Err(error) = secrets::refresh_all(context, key, memory).await {
        tracing::warn!(%error, "cannot read Secrets");
        is_busy = true;
    }
    certificates::refresh_given(context, key, shop, memory).await;
    let mut seen = step("observe").of(|| Observed {
        others: context.cache.peers(key, &context.settings.installation()),
        ..observe::observe(&context.cache, key, memory)
    });
    seen.others
        .retain(|other| context.settings.may_hold_up(&other.namespace, &key.namespace));
    context
        .zones
        .label(&context.client, &mut seen.pods, shop.spec.spans_zones())
        .await;
    certificates::choose_tls(key, memory, &seen);
    let begun = Instant::now();
    let (planned, refused) = decided(context, shop, &seen);
    memory.lock().pace.decided(begun, Instant::now());
    is_busy |= match &planned {
        Some(planned) => deadline::has_operation_in_progress(shop, planned, &seen),
        // The last synthetic order becomes stale.
        None => seen.synthetic_order.known().is_some(),
    };
    let (mut applied, mut held, mut healthy) = (Applied::default(), None, false);
    if let Some(Planned { shop: _, plan }) = &planned {
        let applier = Applier {
            context,
            key,
            shop,
            memory,
        };
        applied = step("apply").during(apply::carry_out(&applier, plan)).await;
        if !is_busy {
            memory.lock().repeats = Repeats::of(&plan.tasks, &seen.shard_map);
        }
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
    refusals::refresh(context, key, memory, &seen);
    deleted_nodes::refresh(context, key, memory, &seen);
    certificates::note_servers(memory, &seen);
    let valid = planned.as_ref().map(|planned| &planned.shop);
    if valid.is_some_and(ValidatedShop::is_inactive_region) {
        // An order from this region's last turn must not make it Ready when its next turn begins.
        memory.lock().synthetic_order = None;
    }
    let (thresholds, longest) = (
        Thresholds::of(valid, &seen),
        valid.and_then(|it| datastores::region_interval(it, &seen)),
    );
    let interval = datastores::configure(&mut memory.lock(), key, &seen, thresholds, healthy, longest);
    context.polls.wake_now(key.clone());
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
    let deadline = valid.and_then(|valid| deadline::next(shop, valid, &seen));
    retry::earliest([
        held,
        written,
        retry_delay(memory, &applied),
        (!applied.written.is_empty()).then_some(retry::AFTER_WRITE),
        is_busy.then_some(interval),
        Some(retry::without_change(deadline, jiff::Timestamp::now())),
    ])
}

/// Validate, plan and check: what the shop is run by, and why its present spec is refused if it is.
fn decided(context: &Shared, shop: &ShopDeployment, seen: &Observed) -> (Option<Planned>, Option<Refused>) {
    let step = |name| context.metrics.timer(name);
    let inputs = context.inputs(jiff::Timestamp::now());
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
        memory.backoff.reset();
        return None;
    }
    let delay = memory.backoff.next_delay();
    let only_invalid = applied.failed.iter().all(|error| error.class == Class::Invalid);
    Some(if only_invalid {
        delay.max(Duration::from_secs(10))
    } else {
        delay
    })
}

/// Kubernetes removes what belongs to a deleted shop. Left to us is what we remember, and what nobody owns.
async fn gone(context: &Shared, key: &ShopKey) -> Option<Duration> {
    if !context.cache.shops_known(&key.namespace) {
        return None;
    }
    context.metrics.forget(&key.namespace, &key.name);
    orphans::sweep(context, key).await
}
