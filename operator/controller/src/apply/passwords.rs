//! Brings the Secret in use to the plan's step, and gives the wanted one the new values that a person has asked for.

use super::secret::{encoded, kind};
use super::values::{self, Written, failure};
use super::{Applier, ApplyError, Class, generate, refused};
use crate::events::{self, EventText};
use crate::memory::SecretValues;
use crate::observe::secrets;
use crate::passwords::{self, ROTATE};
use serde_json::json;
use shop_plan::component::PREREQUISITES;
use shop_plan::names;
use shop_plan::passwords::{Round, Wanted};

/// Not the kind of a Secret, whose failure holds everything else up.
const NEW_VALUES: &str = "new values of Secret";

pub async fn ensure(applier: &Applier<'_>, plan: &Wanted) -> [Written; 2] {
    let name = names::secret(&applier.key.name);
    let wanted = applier.memory.lock().secrets.get(&name).cloned().unwrap_or_default();
    let written = [
        follow(applier, plan, &wanted).await,
        generate(applier, plan, &name, wanted).await,
    ];
    if written.iter().any(|written| matches!(written, Ok(Some(_)))) {
        // Pods and datastores follow in the next pass.
        applier.context.queue.wake_now(applier.key.clone());
    }
    written
}

async fn follow(applier: &Applier<'_>, plan: &Wanted, wanted: &SecretValues) -> Written {
    let next = passwords::next(
        &applier.memory.lock().passwords,
        &wanted.values,
        plan,
        jiff::Timestamp::now(),
    );
    let next = next.ok_or_else(|| failure(&plan.secret, Class::Transient, "is waiting for its passwords".into()))?;
    let written = values::write(applier, &plan.secret, &next, true).await?;
    *applier.memory.lock().passwords = next;
    if written.is_some() && plan.step.round() == Round::AcceptNext && !plan.changed.is_empty() {
        let keys = Vec::from_iter(plan.changed.iter().map(String::as_str)).join(", ");
        let text = EventText {
            warning: false,
            action: "Reconcile",
            reason: "ChangingPasswords",
            note: &format!("rolling out new values for {keys}"),
        };
        events::publish(applier.context, applier.shop, text).await;
    }
    Ok(written)
}

async fn generate(applier: &Applier<'_>, plan: &Wanted, name: &str, mut wanted: SecretValues) -> Written {
    if plan.generate.is_empty() {
        return Ok(None);
    }
    wanted.values.retain(|key, _| !plan.generate.contains(key));
    let mut made = generate::missing(&plan.keys, &wanted.values).map_err(|error| ApplyError {
        kind: NEW_VALUES.into(),
        ..failure(name, Class::Invalid, error.to_string())
    })?;
    made.insert(ROTATE.into(), plan.rotate.clone());
    let patch = json!({"metadata": {"resourceVersion": wanted.resource_version}, "data": encoded(&made)});
    let live = values::patch(applier, name, &patch).await;
    let live = live.map_err(|error| refused(&PREREQUISITES.into(), NEW_VALUES, name, &error))?;
    secrets::remember(applier.memory, name, &live);
    applier.context.cache.put_response(kind(), &live);
    Ok(Some(format!("{NEW_VALUES} {name}")))
}
