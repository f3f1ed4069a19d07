//! Writes the Secrets of certificates, none before that of the authority: nothing is signed by a key that could be lost.

use super::values::{self, Written, failure};
use super::{Applier, Class, PARALLEL_REQUESTS};
use crate::authority::{Values, issue};
use crate::events::{self, EventText};
use futures::{StreamExt, stream};
use shop_plan::certificates::{Round, Wanted};

pub async fn ensure(applier: &Applier<'_>, wanted: &Wanted) -> Vec<Written> {
    let (present, offers) = {
        let known = &applier.memory.lock().certificates;
        (known.usable.clone(), known.offers.clone())
    };
    let mut all = match issue::all(wanted, &present, &offers, jiff::Timestamp::now()) {
        Ok(all) => all.into_iter(),
        Err(error) => return vec![Err(failure(&wanted.authority, Class::Invalid, error.to_string()))],
    };
    let mut written = Vec::new();
    if let Some((name, values)) = all.next() {
        written.push(write(applier, name, values).await);
    }
    if written.iter().all(Result::is_ok) {
        if let Some(note) = wanted.round.map(words) {
            let text = EventText {
                warning: false,
                action: "Reconcile",
                reason: "AuthorityChanged",
                note,
            };
            events::publish(applier.context, applier.shop, text).await;
        }
        let others = Vec::from_iter(all.map(|(name, values)| write(applier, name, values)));
        written.extend(
            stream::iter(others)
                .buffer_unordered(PARALLEL_REQUESTS)
                .collect::<Vec<_>>()
                .await,
        );
    }
    super::cert_manager::order(applier, wanted).await;
    written
}

fn words(round: Round) -> &'static str {
    match round {
        Round::Create => "a new CA signs the shop's certificates",
        Round::TrustNext => "round 1 of 3: both the old and the new CA are trusted",
        Round::SignWithNext => "round 2 of 3: the new CA signs the certificates",
        Round::DropFormer => "round 3 of 3: the old CA is no longer trusted",
    }
}

async fn write(applier: &Applier<'_>, name: String, values: Values) -> Written {
    let written = values::write(applier, &name, &values, false).await?;
    applier
        .memory
        .lock()
        .certificates
        .learn(&applier.key.name, &name, values);
    Ok(written)
}
