//! Product reads with and without cache. Two copies of the program `product` on loopback, over the shop's own catalogue
//! and alike but for Redis, with few connections each, so that the database is what is waited for.

use super::Setup;
use super::program::Program;
use super::reads::{Wanted, as_fast_as_answered};
use super::report::Report;
use shop_contract::env;

pub async fn measure(setup: &Setup<'_>, report: &mut Report) -> anyhow::Result<()> {
    let (Some(bin), Some(redis)) = (&setup.bench.bin, &setup.bench.redis_addresses) else {
        report.note("reads with and without cache were left out: --bin and --redis-addresses are needed".to_owned());
        return Ok(());
    };
    let wanted = Wanted::of(setup);
    let (users, lasting) = (setup.bench.users, setup.bench.lasting);
    for (name, redis) in [("without", ""), ("with", redis.as_str())] {
        let program = Program::start(setup, bin, "product", &[(env::REDIS_ADDRESSES, redis)]).await?;
        // The first reads find an empty cache; what is measured is the shop after its first minutes.
        as_fast_as_answered(&program.api, &wanted, users, lasting / 2).await?;
        let before = Counters::of(&program).await?;
        let read = as_fast_as_answered(&program.api, &wanted, users, lasting).await?;
        let after = Counters::of(&program).await?;
        report.add(&format!("read {name} cache p50 ms"), read.ms(0.5));
        report.add(&format!("read {name} cache /s"), read.per_second());
        if !redis.is_empty() {
            let (hits, asked) = (after.hits - before.hits, after.asked - before.asked);
            report.add("hit rate %", hits / asked.max(1.0) * 100.0);
            let queries = after.queries - before.queries;
            report.add(
                "queries saved %",
                (1.0 - queries / (read.times.len() as f64).max(1.0)) * 100.0,
            );
        }
    }
    Ok(())
}

struct Counters {
    asked: f64,
    hits: f64,
    queries: f64,
}

impl Counters {
    async fn of(program: &Program) -> anyhow::Result<Self> {
        let text = program.metrics().await?;
        let reads = "shop_cache_reads_total{";
        let hits = ["local", "hit", "negative"].map(|outcome| format!("outcome=\"{outcome}\""));
        let hit = |line: &str| hits.iter().any(|outcome| line.contains(outcome));
        Ok(Self {
            asked: sum(&text, reads, |_| true),
            hits: sum(&text, reads, hit),
            queries: sum(&text, "shop_database_reads_total{", |_| true),
        })
    }
}

/// Adds up a counter's lines that concern products one by one.
fn sum(text: &str, name: &str, wanted: impl Fn(&str) -> bool) -> f64 {
    let lines = text
        .lines()
        .filter(|line| line.starts_with(name) && line.contains("cache=\"product\"") && wanted(line));
    lines
        .filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok())
        .sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counters_are_added_up() {
        let text = "shop_cache_reads_total{cache=\"product\",outcome=\"hit\",service=\"product\"} 90\n\
            shop_cache_reads_total{cache=\"product\",outcome=\"miss\",service=\"product\"} 10\n\
            shop_cache_reads_total{cache=\"page\",outcome=\"hit\",service=\"product\"} 7\n";
        assert_eq!(sum(text, "shop_cache_reads_total{", |_| true), 100.0);
        assert_eq!(
            sum(text, "shop_cache_reads_total{", |line| line.contains("\"hit\"")),
            90.0
        );
    }
}
