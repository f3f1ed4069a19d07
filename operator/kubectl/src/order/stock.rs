//! Combines what `catalog` and the shards of `inventory` know about the stock of an order.

use anyhow::Result;
use serde_json::Value;
use shop_contract::database::{CATALOG, INVENTORY};
use std::collections::BTreeSet;

const SEPARATOR: &str = ", ";

/// The catalogue keeps outdated copies until a week after the transfer. Its state counts only if all shards answer that
/// they have none, and its history counts where no shard repeats it.
pub fn prefer_shards(answers: &mut [(String, Result<Value>)]) {
    let (mut is_superseded, mut copied) = (false, Vec::new());
    for (_, answer) in answers.iter().filter(|(name, _)| name.starts_with(INVENTORY)) {
        is_superseded |= !answer.as_ref().is_ok_and(|found| found["state"].is_null());
        let history = answer.iter().filter_map(|found| found["history"].as_array());
        copied.extend(history.flatten().cloned());
    }
    for (name, answer) in answers {
        let (true, Ok(found)) = (name.starts_with(CATALOG), answer) else {
            continue;
        };
        if is_superseded {
            found["state"] = Value::Null;
        }
        if let Some(history) = found["history"].as_array_mut() {
            history.retain(|step| !copied.contains(step));
        }
    }
}

/// The lines of an order can be in different states for a short time. Each state is listed once.
pub fn add_states(all: &mut Value, more: &Value) {
    let texts = [&*all, more].into_iter().filter_map(Value::as_str);
    let states = BTreeSet::from_iter(texts.flat_map(|text| text.split(SEPARATOR)));
    if !states.is_empty() {
        *all = Vec::from_iter(states).join(SEPARATOR).into();
    }
}

#[cfg(test)]
mod tests {
    use super::super::gather;
    use super::*;
    use anyhow::anyhow;
    use serde_json::json;
    use uuid::Uuid;

    fn answer(state: Option<&str>, steps: &[&str]) -> Result<Value> {
        let step = |what| json!({"time": "2027-01-01T00:00:00Z", "of": "stock", "what": what});
        Ok(json!({"state": state, "history": Vec::from_iter(steps.iter().map(step))}))
    }

    /// The state and the number of steps of an order that was claimed before the transfer.
    fn shown(first: Result<Value>, second: Result<Value>) -> (Value, usize) {
        let mut answers = vec![
            ("catalog-0".into(), answer(Some("claimed"), &["reserved", "claimed"])),
            ("inventory-0".into(), first),
            ("inventory-1".into(), second),
            ("orders-0".into(), Ok(json!({"status": "placed", "history": []}))),
        ];
        prefer_shards(&mut answers);
        let order = gather(Uuid::nil(), answers).unwrap();
        (order.stock, order.history.len())
    }

    #[test]
    fn the_shards_replace_the_old_copy_in_the_catalogue() {
        let (nothing, released) = (
            || answer(None, &[]),
            || answer(Some("released"), &["claimed", "returned"]),
        );
        assert_eq!(shown(nothing(), nothing()), (json!("claimed"), 2));
        assert_eq!(shown(released(), nothing()), (json!("released"), 3));
        assert_eq!(shown(Err(anyhow!("down")), nothing()), (Value::Null, 2));
        let mixed = answer(Some("rejected, released"), &[]);
        assert_eq!(shown(released(), mixed).0, "rejected, released");
    }
}
