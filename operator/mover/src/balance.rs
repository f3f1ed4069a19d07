//! Which buckets each new shard gets: adjacent ones of equal weight. Half of a bucket's weight is its share of all orders, which
//! stands for its size, and half its share of last week's. A database that is sharded by product always gets equal
//! ranges, because the operator derives its map from the number of shards.

use crate::Work;
use crate::state::State;
use anyhow::{Result, ensure};
use shop_api::moves::Share;
use shop_contract::bucket::{BUCKETS, bucket_of};
use shop_contract::database::SHARDED_BY_PRODUCT;
use shop_contract::gate::MIGRATION;
use shop_contract::shard_map::even_range;
use uuid::Uuid;

pub const UNLIKE: &str = "its shards have different tables: a migration is under way, or a monthly partition is \
                          detached in only some shards";
/// Orders that are read in each shard, about.
const SAMPLE: f64 = 100_000.0;
/// A former border stays if the even one is within this part of a shard's weight. For a sliver, a whole shard would be read.
const TOLERANCE: f64 = 0.05;
/// The streams that a server has room for, beside its standbys and the copy of one table.
const MOST_PEERS: &str = "select least(current_setting('max_logical_replication_workers')::int,
    current_setting('max_replication_slots')::int - count(*)) - 1 from pg_replication_slots where slot_type = 'physical'";

impl Work<'_> {
    pub async fn plan(&mut self) -> Result<()> {
        let order = self.order;
        let is_even = SHARDED_BY_PRODUCT.contains(&order.database.as_str());
        // As if each bucket had one order more: a handful must not decide.
        let (mut size, mut traffic) = (vec![1.0; BUCKETS.into()], vec![1.0; BUCKETS.into()]);
        let (mut ranges, mut generation) = (Vec::new(), order.generation);
        for (position, server) in (0..).zip(&self.serving) {
            let (name, facts) = (&server.name, &server.facts);
            ensure!(facts.structure == self.first()?.facts.structure, UNLIKE);
            let obstacle = server
                .run(include_str!("sql/obstacle.sql").replace(":migration", MIGRATION))
                .await?;
            ensure!(obstacle.is_empty(), "{name}: {obstacle}");
            ranges.push(facts.note.buckets.unwrap_or(even_range(position, order.from.shards)));
            generation = generation.max(facts.note.map.as_ref().map_or(0, |it| it.generation));
            if is_even || order.from.shards.max(order.to.shards) == 1 {
                continue;
            }
            let count = "select sum(greatest(reltuples, 1)) from pg_class join pg_inherits on inhrelid = oid where inhparent = 'public.orders'::regclass";
            let part = (SAMPLE / server.run(count).await?.parse::<f64>()?).min(1.0);
            let sample = format!(
                "select json_build_array(user_id, created_at > now() - interval '7 days')
                 from public.orders tablesample system (100 * {part}) where not synthetic limit 3 * {SAMPLE}"
            );
            for (customer, is_recent) in server.list::<(Uuid, bool)>(&sample).await? {
                let bucket = usize::from(bucket_of(customer).0);
                size[bucket] += 1.0 / part;
                traffic[bucket] += f64::from(is_recent) / part;
            }
        }
        let [size, traffic] = [size, traffic].map(|all| {
            let sum: f64 = all.iter().sum();
            Vec::from_iter(all.iter().map(|it| it / sum))
        });
        let weights = Vec::from_iter(size.iter().zip(&traffic).map(|(one, other)| one + other));
        if is_even {
            ranges.extend((0..order.to.shards).map(|position| even_range(position, order.to.shards)));
        } else {
            ranges.extend(cut(&weights, order.to.shards, &ranges));
        }
        let bytes: u64 = self.serving.iter().map(|it| it.facts.bytes).sum();
        let share = |(index, (first_bucket, last_bucket)): (u16, (u16, u16))| {
            let part = |all: &[f64]| all[first_bucket.into()..=last_bucket.into()].iter().sum::<f64>();
            let measured = self
                .serving
                .iter()
                .find(|it| it.index == index)
                .map(|it| it.facts.bytes);
            Share {
                index,
                is_new: measured.is_none(),
                first_bucket,
                last_bucket,
                mebibytes: measured.unwrap_or((part(&size) * bytes as f64) as u64) >> 20,
                traffic_percent: (part(&traffic) * 100.0).round() as u8,
            }
        };
        let shares = order
            .from
            .indexes()
            .chain(order.to.indexes())
            .zip(ranges)
            .map(share)
            .collect();
        let state = State {
            id: order.to.first,
            generation,
            shares,
            ..State::default()
        };
        state.map(order).check()?;
        let most_peers: usize = self.first()?.run(MOST_PEERS).await?.parse()?;
        for Share {
            index,
            is_new,
            mebibytes,
            ..
        } in &state.shares
        {
            let name = format!("{}-{index}", order.database);
            let fits = !is_new || mebibytes << 21 <= order.volume_bytes;
            ensure!(
                fits,
                "{name} would get {mebibytes} MiB, and needs a volume of twice that size: raise its storage.size"
            );
            let peers = state.peers(*index).count();
            ensure!(
                peers <= most_peers,
                "{name} would exchange rows with {peers} shards, but the limit is {most_peers}: reshard in \
                 smaller steps"
            );
        }
        self.record(|it| *it = state).await
    }
}

/// So many ranges, none of them empty.
pub fn cut(weights: &[f64], count: u16, former: &[(u16, u16)]) -> Vec<(u16, u16)> {
    let mut below = vec![0.0];
    weights.iter().for_each(|it| below.push(below[below.len() - 1] + it));
    let (mut ranges, mut first) = (Vec::new(), 0);
    for left in (1..count).rev() {
        let weight = |end: u16| below[usize::from(end)] - below[usize::from(first)];
        let even = weight(BUCKETS) / f64::from(left + 1);
        let cost = |end: &u16| {
            let is_former = former.iter().any(|it| it.0 == *end);
            (weight(*end) - even).abs() - f64::from(is_former) * TOLERANCE * even
        };
        let end = (first + 1..=BUCKETS - left).min_by(|one, other| cost(one).total_cmp(&cost(other)));
        let end = end.unwrap_or(first + 1);
        ranges.push((first, end - 1));
        first = end;
    }
    ranges.push((first, BUCKETS - 1));
    ranges
}
