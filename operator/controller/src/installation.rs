//! Which shops this installation works on. Before any step of a pass a shop comes in, and goes out once its status names
//! this installation. Of a shop that another one manages it writes nothing but one event.

use crate::cache::ShopKey;
use crate::context::Context;
use crate::events::{self, EventText};
use crate::memory::Shared;
use crate::report;
use serde_json::json;
use shop_api::ShopDeployment;
use shop_plan::installation::{Manager, managed_elsewhere, manager};
use std::time::Duration;

/// `Err`: nothing may be done with this shop; when to look again without an event.
pub async fn claim(
    context: &Context,
    key: &ShopKey,
    shop: Box<ShopDeployment>,
    memory: &Shared,
) -> Result<Box<ShopDeployment>, Option<Duration>> {
    let installation = context.settings.installation();
    let recorded = match manager(&shop, &installation) {
        Manager::This => true,
        Manager::Vacant => false,
        Manager::Other(other) => {
            leave(context, key, &shop, memory, other).await;
            return Err(None);
        }
    };
    if memory.lock().left_to.take().is_some() {
        context.metrics.forget(&key.namespace, &key.name);
    }
    if recorded {
        return Ok(shop);
    }
    // The version lets only one of two succeed that saw the same shop.
    let patch = json!({
        "metadata": {"uid": shop.metadata.uid, "resourceVersion": shop.metadata.resource_version},
        "status": {"managedBy": installation},
    });
    report::patch_status(context, &shop, &patch)
        .await
        .map(Box::new)
        .map_err(Some)
}

/// Tells it once for each installation the shop is left to.
async fn leave(context: &Context, key: &ShopKey, shop: &ShopDeployment, memory: &Shared, other: String) {
    // Every time: what was still running when the shop was left may have told a figure since.
    context.metrics.forget(&key.namespace, &key.name);
    let elsewhere = &context.metrics.shop_managed_elsewhere;
    elsewhere.set([&key.namespace, &key.name], [([], 1.0)]);
    let before = memory.lock().left_to.replace(other.clone());
    if before.as_ref() == Some(&other) {
        return;
    }
    let note = managed_elsewhere(shop, &other, &context.settings.installation());
    tracing::warn!("{note}");
    let text = EventText {
        warning: true,
        action: "Reconcile",
        reason: "ManagedElsewhere",
        note: &note,
    };
    events::tell(context, shop, memory, text).await;
}
