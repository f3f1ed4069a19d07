//! Generated shoppers with a known structure, to measure recommendations on. It knows no algorithm. Do not change what it
//! generates: figures are comparable only on the same data.
//!
//! Categories, and the products in each, are popular by Zipf's law. A shopper likes one to three categories and one style,
//! which runs across categories. Most come once or twice, a few often. A visit is to one category, but a quarter of the visits
//! and a fifth of the views follow no taste. Few views lead to the cart, and not every cart is ordered. Some products have an
//! accessory. Each shopper's later purchase, of a product that they have not seen yet, is held out.

use std::collections::BTreeSet;

pub const PRODUCTS: usize = 600;
const CATEGORIES: usize = 20;
const STYLES: usize = 4;

#[derive(Clone, Debug, PartialEq)]
pub struct Shopper {
    pub likes: Vec<usize>,
    /// Oldest first.
    pub visits: Vec<Visit>,
    pub held_out: usize,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Visit {
    pub viewed: Vec<usize>,
    pub carted: Vec<usize>,
    pub ordered: Vec<usize>,
}

impl Shopper {
    pub fn seen(&self) -> BTreeSet<usize> {
        self.visits.iter().flat_map(|it| it.viewed.clone()).collect()
    }
}

/// Knuth's linear congruential generator of MMIX: unlike a library's, it never changes.
struct Random(u64);

impl Random {
    fn unit(&mut self) -> f64 {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 11) as f64 / (1_u64 << 53) as f64
    }

    fn below(&mut self, count: usize) -> usize {
        (self.unit() * count as f64) as usize
    }

    fn zipf(&mut self, count: usize) -> usize {
        let weights = || (1..=count).map(|rank| 1.0 / rank as f64);
        let mut rest = self.unit() * weights().sum::<f64>();
        let hit = weights().position(|weight| {
            rest -= weight;
            rest < 0.0
        });
        hit.unwrap_or(0)
    }

    fn geometric(&mut self, mean: f64) -> usize {
        1 + (0..50).take_while(|_| self.unit() > 1.0 / mean).count()
    }

    fn category(&mut self, likes: &[usize]) -> usize {
        if self.unit() < 0.25 {
            self.zipf(CATEGORIES)
        } else {
            likes[self.below(likes.len())]
        }
    }

    fn product(&mut self, category: usize, style: usize) -> usize {
        let strays = self.unit() < 0.2;
        let category = if strays { self.zipf(CATEGORIES) } else { category };
        loop {
            let rank = self.zipf(PRODUCTS / CATEGORIES);
            if strays || (rank + category) % STYLES == style || self.unit() < 0.35 {
                return rank * CATEGORIES + category;
            }
        }
    }

    fn visit(&mut self, likes: &[usize], style: usize) -> Visit {
        let (category, mut visit) = (self.category(likes), Visit::default());
        for _ in 0..self.geometric(4.0) {
            let product = self.product(category, style);
            visit.viewed.push(product);
            if self.unit() < 0.2 {
                visit.carted.push(product);
                if product.is_multiple_of(7) && self.unit() < 0.3 {
                    let accessory = (product * 31 + 311) % PRODUCTS;
                    visit.viewed.push(accessory);
                    visit.carted.push(accessory);
                }
            }
        }
        if self.unit() < 0.5 {
            visit.ordered = visit.carted.clone();
        }
        visit
    }

    fn shopper(&mut self) -> Shopper {
        let likes: Vec<usize> = (0..=self.below(3)).map(|_| self.zipf(CATEGORIES)).collect();
        let style = self.below(STYLES);
        let visits: Vec<Visit> = (0..self.geometric(2.5)).map(|_| self.visit(&likes, style)).collect();
        let category = self.category(&likes);
        loop {
            let held_out = self.product(category, style);
            if visits.iter().all(|it| !it.viewed.contains(&held_out)) {
                return Shopper {
                    likes,
                    visits,
                    held_out,
                };
            }
        }
    }
}

pub fn generate(seed: u64, count: usize) -> Vec<Shopper> {
    let mut random = Random(seed);
    (0..count).map(|_| random.shopper()).collect()
}

/// Recall@10, the share of held-out purchases among a shopper's first ten recommendations; and coverage, the share of products
/// that are among anybody's. `recommend` is given the shopper's index.
pub fn measure(shoppers: &[Shopper], mut recommend: impl FnMut(usize) -> Vec<usize>) -> (f64, f64) {
    let (mut hits, mut shown) = (0, BTreeSet::new());
    for (index, shopper) in shoppers.iter().enumerate() {
        let mut list = recommend(index);
        list.truncate(10);
        hits += usize::from(list.contains(&shopper.held_out));
        shown.extend(list);
    }
    (
        hits as f64 / shoppers.len() as f64,
        shown.len() as f64 / PRODUCTS as f64,
    )
}

/// The measures of the baseline: what was ordered most, without what the shopper has seen.
pub fn best_sellers(shoppers: &[Shopper]) -> (f64, f64) {
    let mut sold = [0; PRODUCTS];
    for product in shoppers.iter().flat_map(|it| &it.visits).flat_map(|it| &it.ordered) {
        sold[*product] += 1;
    }
    let mut ranking = Vec::from_iter(0..PRODUCTS);
    ranking.sort_by_key(|it| -sold[*it]);
    measure(shoppers, |index| {
        let seen = shoppers[index].seen();
        ranking
            .iter()
            .copied()
            .filter(|it| !seen.contains(it))
            .take(10)
            .collect()
    })
}

#[test]
fn shoppers_have_tastes_and_best_sellers_are_far_better_than_chance() {
    let shoppers = generate(1, 4_000);
    assert_eq!(shoppers[..50], generate(1, 50));
    assert_ne!(shoppers[..50], generate(2, 50));
    assert!(shoppers.iter().all(|it| !it.seen().contains(&it.held_out)));
    let liked = shoppers
        .iter()
        .filter(|it| it.likes.contains(&(it.held_out % CATEGORIES)))
        .count();
    assert!((2_000..3_000).contains(&liked), "{liked}");
    let (recall, coverage) = best_sellers(&shoppers);
    println!("best sellers: recall@10 {recall:.3}, coverage {coverage:.3}");
    assert!(recall > 5.0 * 10.0 / PRODUCTS as f64 && coverage < 0.1);
}
