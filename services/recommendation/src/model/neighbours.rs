//! Item-based top-N recommendation by conditional probability (Deshpande and Karypis, ACM Transactions on Information
//! Systems 22(1), 2004): `similarity(i, j) = freq(i and j) / (freq(i) * freq(j)^α)`. Counts are integers, and
//! every operation on them is exactly rounded, so all machines get the same bits.

use super::sample::History;
use sha2::{Digest, Sha256};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use uuid::Uuid;

const MAX_PRODUCTS: usize = 30_000;
const NEIGHBOURS: usize = 30;
/// What one shopper alone has done is noise, and nobody else's business.
const MIN_SHOPPERS: u32 = 2;
/// Added to `freq(i)`: a product seen rarely says little.
const SHRINKAGE: f32 = 5.0;
const VISITORS_PER_BUYER: f32 = 3.0;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Shoppers {
    pub buyers: u32,
    pub visitors: u32,
}

impl Shoppers {
    pub(super) fn add(&mut self, is_buyer: bool) {
        self.buyers += u32::from(is_buyer);
        self.visitors += u32::from(!is_buyer);
    }

    fn count(self) -> u32 {
        self.buyers + self.visitors
    }

    /// A bot can make up any number of visitors, so together they only approach a limit that the buyers set.
    pub fn weight(self) -> f32 {
        let (buyers, visitors) = (self.buyers as f32, self.visitors as f32);
        let limit = VISITORS_PER_BUYER * (buyers + 1.0);
        buyers + limit * visitors / (limit + visitors)
    }
}

pub struct Neighbours {
    /// Sorted.
    products: Vec<Uuid>,
    /// For each of them: indices of others with their similarity, best first.
    lists: Vec<Vec<(u32, f32)>>,
}

impl Neighbours {
    pub(super) fn learn(histories: &[&History]) -> Self {
        let (products, frequencies): (Vec<_>, Vec<_>) = frequent(histories).into_iter().unzip();
        let index = |product: &Uuid| products.binary_search(product).ok().map(|it| it as u32);
        let rows: Vec<Vec<u32>> = histories
            .iter()
            .map(|it| it.products().iter().filter_map(index).collect())
            .collect();
        let mut columns = vec![Vec::new(); products.len()];
        for (shopper, row) in rows.iter().enumerate() {
            row.iter().for_each(|it| columns[*it as usize].push(shopper as u32));
        }
        // One product at a time: all pairs are never in memory together.
        let mut together = vec![Shoppers::default(); products.len()];
        let list = |product: usize| {
            let mut others = Vec::new();
            for shopper in columns[product].iter().map(|it| *it as usize) {
                for other in rows[shopper].iter().map(|it| *it as usize).filter(|it| *it != product) {
                    if together[other].count() == 0 {
                        others.push(other);
                    }
                    together[other].add(!histories[shopper].bought.is_empty());
                }
            }
            let scored = others.into_iter().filter_map(|other| {
                let both = std::mem::take(&mut together[other]);
                // α is a quarter.
                let divisor = (frequencies[product].weight() + SHRINKAGE) * frequencies[other].weight().sqrt().sqrt();
                (both.count() >= MIN_SHOPPERS).then(|| (other as u32, both.weight() / divisor))
            });
            best(scored, NEIGHBOURS)
        };
        let lists = (0..products.len()).map(list).collect();
        Self { products, lists }
    }

    /// The products that have neighbours.
    pub fn products(&self) -> Vec<Uuid> {
        let all = self.products.iter().zip(&self.lists);
        all.filter(|(_, list)| !list.is_empty())
            .map(|(product, _)| *product)
            .collect()
    }

    pub fn of(&self, product: Uuid) -> impl Iterator<Item = (Uuid, f32)> {
        let list = self
            .products
            .binary_search(&product)
            .map_or(&[][..], |it| &self.lists[it]);
        list.iter()
            .map(|(other, score)| (self.products[*other as usize], *score))
    }

    /// By the sum of similarities, as `store::model::also_liked` does.
    pub fn recommend(&self, history: &[Uuid], count: usize) -> Vec<Uuid> {
        let mut sums = BTreeMap::<Uuid, f32>::new();
        for (other, score) in history.iter().flat_map(|it| self.of(*it)) {
            *sums.entry(other).or_default() += score;
        }
        sums.retain(|it, _| !history.contains(it));
        best(sums, count).into_iter().map(|it| it.0).collect()
    }

    pub fn digest(&self) -> String {
        let mut hash = Sha256::new();
        for product in &self.products {
            for (other, score) in self.of(*product) {
                hash.update(product);
                hash.update(other);
                hash.update(score.to_be_bytes());
            }
        }
        hash.finalize().iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

/// Sorted by product.
fn frequent(histories: &[&History]) -> Vec<(Uuid, Shoppers)> {
    let mut all = Vec::with_capacity(histories.iter().map(|it| it.bought.len() + it.viewed.len()).sum());
    for history in histories {
        all.extend(
            history
                .products()
                .into_iter()
                .map(|it| (it, !history.bought.is_empty())),
        );
    }
    all.sort_unstable();
    let counted = all.chunk_by(|left, right| left.0 == right.0).map(|same| {
        let mut shoppers = Shoppers::default();
        same.iter().for_each(|it| shoppers.add(it.1));
        (same[0].0, shoppers)
    });
    let mut counted = Vec::from_iter(counted.filter(|it| it.1.count() >= MIN_SHOPPERS));
    counted.sort_unstable_by_key(|it| (Reverse(it.1), it.0));
    counted.truncate(MAX_PRODUCTS);
    counted.sort_unstable();
    counted
}

pub(super) fn best<T: Ord + Copy>(scored: impl IntoIterator<Item = (T, f32)>, count: usize) -> Vec<(T, f32)> {
    let mut all = Vec::from_iter(scored);
    all.sort_unstable_by(|left, right| right.1.total_cmp(&left.1).then(left.0.cmp(&right.0)));
    all[..count.min(all.len())].to_vec()
}
