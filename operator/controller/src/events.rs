//! Events in plain words on the shop: the same one again only after a while, so that `kubectl describe` tells a story and not
//! a heartbeat. A lost event is logged and not repeated.

use crate::context::Context;
use crate::memory::Shared;
use kube::Resource;
use kube::runtime::events::{Event, EventType, Recorder};
use shop_api::ShopDeployment;
use shop_plan::digest::digest_of;
use std::collections::hash_map::Entry;
use std::time::{Duration, Instant};

/// A shop tells at most so many different things before old ones may be told again.
const MAX_REMEMBERED: usize = 200;
/// After this long the same happened again. Kubernetes forgets an event after an hour.
const REPEAT_AFTER: Duration = Duration::from_secs(600);
/// The API server takes notes of up to 1024 bytes.
const MAX_NOTE_BYTES: usize = 1000;

pub struct EventText<'a> {
    pub warning: bool,
    pub action: &'static str,
    pub reason: &'a str,
    pub note: &'a str,
}

pub async fn tell(context: &Context, shop: &ShopDeployment, memory: &Shared, text: EventText<'_>) {
    {
        let mut memory = memory.lock();
        if memory.events.len() >= MAX_REMEMBERED {
            memory.events.clear();
        }
        let told = memory.events.entry(digest_of(&(text.reason, text.note)));
        match told {
            Entry::Occupied(told) if told.get().elapsed() < REPEAT_AFTER => return,
            told => told.insert_entry(Instant::now()),
        };
    }
    publish(context, shop, text).await;
}

/// For what happens at a moment, such as a switchover: each one counts.
pub async fn publish(context: &Context, shop: &ShopDeployment, text: EventText<'_>) {
    let event = Event {
        type_: if text.warning {
            EventType::Warning
        } else {
            EventType::Normal
        },
        reason: text.reason.to_owned(),
        note: Some(
            text.note
                .chars()
                .scan(0, |bytes, c| {
                    *bytes += c.len_utf8();
                    (*bytes <= MAX_NOTE_BYTES).then_some(c)
                })
                .collect(),
        ),
        action: text.action.to_owned(),
        secondary: None,
    };
    // A recorder that has told the reason before would only count, and go on showing the old note.
    let recorder = Recorder::new(context.client.clone(), context.reporter.clone());
    if let Err(error) = recorder.publish(&event, &shop.object_ref(&())).await {
        tracing::warn!(reason = text.reason, %error, "cannot write the event");
    }
}
