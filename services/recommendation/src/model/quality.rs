//! Leave-last-out evaluation: some buyers' histories are cut off before their last purchase, and a model that is learned
//! without it has to name it. Best sellers get the same task.

use super::neighbours::{Neighbours, best};
use super::sample::{History, Latest};
use shop_contract::api::recommendation::ModelQuality;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

const LIST: usize = 10;
/// Enough to fill a list, whatever a shopper has seen.
const BEST_SELLERS: usize = 100;
const MIN_PURCHASES: usize = 100;
const MAX_PURCHASES: usize = 2_000;
/// Of so many buyers one is tested.
const ONE_IN: usize = 3;

pub fn evaluate(histories: &[&History]) -> Option<ModelQuality> {
    let tests = histories
        .iter()
        .enumerate()
        .filter_map(|(index, it)| Some((index, hold_out(it)?)));
    let tests = Vec::from_iter(tests.step_by(ONE_IN).take(MAX_PURCHASES));
    if tests.len() < MIN_PURCHASES {
        return None;
    }
    let mut known = histories.to_vec();
    for (index, (earlier, _)) in &tests {
        known[*index] = earlier;
    }
    let (best_sellers, model) = (best_sellers(&known), Neighbours::learn(&known));
    let (mut hits, mut best_sellers_hits, mut shown) = (0, 0, BTreeSet::new());
    for (_, (earlier, purchase)) in &tests {
        let seen = earlier.products();
        // As the API does, best sellers fill a list up.
        let hit = |list: &[Uuid]| {
            let more = best_sellers
                .iter()
                .filter(|it| !seen.contains(it) && !list.contains(it));
            u32::from(list.iter().chain(more).take(LIST).any(|it| it == purchase))
        };
        let list = model.recommend(&seen, LIST);
        hits += hit(&list);
        best_sellers_hits += hit(&[]);
        shown.extend(list);
    }
    Some(ModelQuality {
        purchases: tests.len() as u32,
        recall: f64::from(hits) / tests.len() as f64,
        best_sellers_recall: f64::from(best_sellers_hits) / tests.len() as f64,
        coverage: shown.len() as f64 / model.products().len().max(1) as f64,
    })
}

/// The view that led to the purchase is held out with it.
fn hold_out(history: &History) -> Option<(History, Uuid)> {
    let (at, purchase) = *history.bought.first()?;
    let before = |all: &Latest| {
        all.iter()
            .copied()
            .filter(|it| it.0 <= at && it.1 != purchase)
            .collect()
    };
    let earlier = History {
        bought: before(&history.bought),
        viewed: before(&history.viewed),
    };
    (!earlier.products().is_empty()).then_some((earlier, purchase))
}

fn best_sellers(histories: &[&History]) -> Vec<Uuid> {
    let mut buyers = BTreeMap::<Uuid, f32>::new();
    for (_, product) in histories.iter().flat_map(|it| &it.bought) {
        *buyers.entry(*product).or_default() += 1.0;
    }
    best(buyers, BEST_SELLERS).into_iter().map(|it| it.0).collect()
}
