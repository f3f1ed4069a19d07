//! The checksum of some rows is the sum of the first 60 bits of their MD5, so it does not matter in which shard a row lies.
//! Whether that is the right shard is counted besides.

use crate::Work;
use crate::server::Server;
use crate::table::Table;
use anyhow::Result;
use futures::future::try_join_all;
use shop_contract::database::SHARDED_BY_PRODUCT;
use std::collections::BTreeMap;

const HASH_BITS: u32 = 60;
/// By which each reading of the rows narrows a difference down.
const NARROWING: u32 = 12;
/// An expression that puts all rows into one group.
pub const TOGETHER: &str = "''";

#[derive(Clone, Copy, Default)]
struct Sum {
    rows: u64,
    hashes: u128,
    misplaced: u64,
}

/// The sums of the side that follows and of the side that serves, by group.
#[derive(Default)]
pub struct Sums {
    groups: BTreeMap<String, [Sum; 2]>,
    /// The most rows that one server has returned.
    pub most_rows: u64,
}

fn is_equal([follows, serves]: &[Sum; 2]) -> bool {
    (follows.rows, follows.hashes) == (serves.rows, serves.hashes)
}

impl Sums {
    pub fn rows(&self, serves: bool) -> u64 {
        self.groups.values().map(|it| it[usize::from(serves)].rows).sum()
    }

    /// The groups whose rows differ, or would lie in the wrong shard.
    pub fn mismatches(&self) -> impl Iterator<Item = &String> {
        let all = self.groups.iter();
        all.filter(|(_, it)| !is_equal(it) || it[0].misplaced > it[1].misplaced)
            .map(|(group, _)| group)
    }
}

impl Work<'_> {
    /// Adds what these servers have of `rows`, grouped by an expression about the row `new`. Each runs one query.
    pub async fn sum(
        &self,
        mut sums: Sums,
        servers: &[&Server],
        table: &Table,
        rows: &str,
        group: &str,
    ) -> Result<Sums> {
        let counts_places = self.state.is_resharding() && self.state.switches == 0;
        let bucket = table.bucket.as_deref().filter(|_| counts_places).unwrap_or("null::int");
        let (hash, settings) = (&table.hash, table.settings());
        let read = async |server: &&Server| {
            let (first, last) = self.state.buckets(server.index);
            let query = format!(
                "select json_build_array(part, count(*), sum(hash)::text, count(*) filter (where not bucket <@ int4range({first}, {last} + 1)))
                 from (select {hash} as hash, {bucket} as bucket, ({group})::text as part from {rows}) as hashed group by part"
            );
            server.list_after::<(String, u64, String, u64)>(&settings, &query).await
        };
        for (server, groups) in servers.iter().zip(try_join_all(servers.iter().map(read)).await?) {
            sums.most_rows = sums.most_rows.max(groups.iter().map(|it| it.1).sum());
            for (group, rows, hashes, misplaced) in groups {
                let sum = &mut sums.groups.entry(group).or_default()[usize::from(self.state.serves(server.index))];
                sum.rows += rows;
                sum.hashes += hashes.parse::<u128>()?;
                sum.misplaced += misplaced;
            }
        }
        Ok(sums)
    }

    /// For readers with matching snapshots. Returns the number of `rows`, and a message if they are not alike on both sides.
    pub async fn compare(&self, readers: &[&Server], table: &Table, rows: &str) -> Result<(u64, Option<String>)> {
        let (name, sums) = (
            &table.name,
            self.sum(Sums::default(), readers, table, rows, TOGETHER).await?,
        );
        let difference = if !sums.groups.values().all(is_equal) {
            let row = self.find_difference(readers, table, rows).await?;
            Some(format!(
                "{name} differs: the row with {row} has no matching row on the other side"
            ))
        } else {
            let misplaced = sums.mismatches().next();
            let owner = if SHARDED_BY_PRODUCT.contains(&self.order.database.as_str()) {
                "product"
            } else {
                "customer"
            };
            misplaced.map(|_| format!("rows of {name} would be in another {owner}'s shard"))
        };
        Ok((sums.rows(true), difference))
    }

    /// Names one row, without its content.
    async fn find_difference(&self, readers: &[&Server], table: &Table, rows: &str) -> Result<String> {
        let mut narrowed = rows.to_owned();
        for shift in (0..HASH_BITS / NARROWING).rev().map(|it| it * NARROWING) {
            let prefix = format!("{} >> {shift}", table.hash);
            let sums = self.sum(Sums::default(), readers, table, &narrowed, &prefix).await?;
            let Some((group, sums)) = sums.groups.iter().find(|(_, it)| !is_equal(it)) else {
                break;
            };
            narrowed = format!("{rows} where {prefix} = {group}");
            if sums[0].rows + sums[1].rows == 1 {
                break;
            }
        }
        let (query, mut found) = (format!("select {} from {narrowed} limit 2", table.label), Vec::new());
        for reader in readers {
            let labels = reader.list::<String>(&query).await?;
            found.extend(labels.iter().map(|it| format!("{it} in {}", reader.name)));
        }
        Ok(found.join(" or "))
    }
}
