//! Compares what the planned workloads request with what the audience needs of each of them.

use super::capacity_estimates::Estimates;
use crate::capacity::print::{bytes, number};
use crate::capacity::{BROKER_NODES, Capacity, Demand, Need, ONE_THREAD, Part, Resource, YEARS, figures, part};
use crate::component::{gateway, postgres, rabbitmq, redis, service};
use crate::datastore::View;
use crate::datastore::postgres::Database;
use crate::observed::Observed;
use crate::shop::{Replicas, ValidatedShop};
use crate::topology::sizing::Tier;
use crate::topology::{connections, sizing};
use crate::volume::size_field;
use shop_api::spec::Payment;

/// With so many products, the facets of a large category time out in PostgreSQL. See docs/benchmarks.md.
const TOO_MANY_FOR_POSTGRES: f64 = 10e6;

pub fn capacity(shop: &ValidatedShop, parts: Vec<Part>, seen: &Observed) -> Capacity {
    let shards = u16::try_from(shop.order_shards().len()).unwrap_or(u16::MAX);
    let demand = &shop.demand.with_order_shards(shards);
    let estimates = Estimates::of(shop, demand);
    Capacity {
        size: sizing::tier(&shop.spec.audience).name(),
        demand: figures(&shop.spec.audience, demand),
        needs: needs(shop, demand, &parts, seen),
        missing_search_engine: missing_search_engine(shop),
        estimates: estimates.figures,
        advice: estimates.advice,
        connections: connections::budgets(shop),
        cost: shop.prices.as_ref().ok().map(|prices| prices.cost(shop, &parts)),
        cost_problem: shop.prices.clone().err(),
        parts,
    }
}

fn needs(shop: &ValidatedShop, demand: &Demand, parts: &[Part], seen: &Observed) -> Vec<Need> {
    let reserved = parts.iter().filter(|_| sizing::reserves_cpu(&shop.spec));
    let cpu = reserved.filter_map(|part| cpu(shop, part, demand));
    let databases = shop.datastores.databases.iter();
    let volumes = databases.clone().map(|it| volume(shop, it, demand, seen));
    let memory = databases
        .filter(|_| sizing::reserves_cpu(&shop.spec))
        .map(|it| memory(it, demand));
    let others = [cache(shop, demand), queues(shop, demand)].into_iter();
    let others = others.filter(|it| shop.datastores.external(&it.part).is_none());
    cpu.chain(volumes)
        .chain(memory)
        .chain(others)
        .chain(stripe(shop, demand))
        .collect()
}

fn missing_search_engine(shop: &ValidatedShop) -> Option<String> {
    let (spec, products) = (&shop.spec, shop.demand.products);
    if spec.opensearch.is_some() || spec.overcommit {
        return None;
    }
    let why = if products >= TOO_MANY_FOR_POSTGRES {
        format!("searches among {} products time out in PostgreSQL", number(products))
    } else if sizing::tier(&spec.audience) >= Tier::Large {
        "at this size, searches would compete with checkouts for the catalog database".into()
    } else {
        return None;
    };
    let (missing, sections) = match spec.kafka {
        Some(_) => ("a search engine", "`opensearch: {}`"),
        None => (
            "a search engine and the event stream",
            "`opensearch: {}` and `kafka: {}`",
        ),
    };
    Some(format!("the shop needs {missing}: {why}; add {sections} to the spec"))
}

fn cpu(shop: &ValidatedShop, part: &Part, demand: &Demand) -> Option<Need> {
    let work = demand.cpu(&part.name)?;
    let section = part.component.0.replace("service/", "services.").replace('/', ".");
    let mut way_out = format!("raise spec.{section}.resources.requests.cpu");
    // When more CPU would be of no use.
    let mut beyond = "divide the audience among several shops".to_owned();
    // Among how many pods the work is shared, and what one can use.
    let (sharing, most) = match part.component.0.split('/').next()? {
        postgres::NAME if part.volume_bytes > 0 => (part.shards, u64::MAX),
        postgres::NAME => {
            way_out = format!("raise spec.{section}.pooler.resources.requests.cpu");
            if u64::from(part.pods / part.shards.max(1)) < postgres::size::MOST_POOLERS {
                beyond = "raise spec.audience, from which the number of poolers follows".into();
            }
            ((part.pods - part.shards).max(part.shards), ONE_THREAD)
        }
        redis::NAME => (shop.datastores.redis.shards.into(), ONE_THREAD),
        rabbitmq::NAME => (BROKER_NODES.into(), u64::MAX),
        gateway::NAME | service::NAME => {
            let scaled = shop.scaled(&part.name)?;
            let is_fixed = matches!(scaled.replicas, Replicas::Fixed(_));
            let count = if is_fixed {
                "replicas"
            } else {
                "autoscaling.maxReplicas"
            };
            beyond = format!("raise {}.{count}", scaled.field);
            // A derived number of pods falls when their request rises.
            way_out = format!("{beyond}, or set it and {way_out}");
            (
                part.max_pods,
                if part.name == gateway::NAME {
                    gateway::THREADS * ONE_THREAD
                } else {
                    u64::MAX
                },
            )
        }
        _ => return None,
    };
    let (share, has) = (
        demand.peak.times(work) / f64::from(sharing),
        part.millicores_now.min(most) as f64,
    );
    let terms = [
        ("requests", work.request),
        ("checkouts", demand.peak.per_checkout(work)),
        ("log-ins", work.login),
    ];
    let terms = terms.iter().filter(|(_, millis)| *millis > 0.0);
    let terms = Vec::from_iter(terms.map(|(name, millis)| format!("{name} × {} ms", number(*millis))));
    let load = (!terms.is_empty()).then(|| format!(" + ({}) / {sharing}", terms.join(" + ")));
    Some(Need {
        part: part.name.clone(),
        resource: Resource::Cpu,
        needs: work.rest + share,
        has,
        days_left: demand.days_to_grow(share, has - work.rest),
        full_at: (share > 0.0).then(|| (has - work.rest).max(0.0) / share),
        is_unseen: false,
        formula: format!("{}m at rest{}", number(work.rest), load.unwrap_or_default()),
        why: format!(
            "at today's peak a pod needs {:.0}m of CPU and is guaranteed {has}m{}",
            work.rest + share,
            if work.rest + share < has {
                ", but the audience grows"
            } else {
                ""
            }
        ),
        way_out: if part.millicores_now < part.millicores && part.millicores.min(most) as f64 >= work.rest + share {
            format!("it gets {}m when it restarts", part.millicores)
        } else if part.millicores < most {
            way_out
        } else {
            beyond
        },
    })
}

fn volume(shop: &ValidatedShop, database: &Database, demand: &Demand, seen: &Observed) -> Need {
    let (name, shards, has) = (
        &database.name,
        f64::from(database.shards),
        database.storage.size.0 as f64,
    );
    let free = |shard| {
        let view = seen.datastore(&postgres::names::scope(&shop.name, &shard), View::postgres);
        view.known()?.free_space
    };
    let free = Vec::from_iter(postgres::shards::ids(database).filter_map(free));
    let without_orders = has - demand.stored(name, 0.0) / shards;
    let least = free.iter().fold(without_orders, |least, free| least.min(*free as f64));
    let why = if without_orders > 0.0 {
        format!(
            "the audience's orders add {} a day to",
            bytes(demand.stored_a_day(name) / shards)
        )
    } else {
        format!(
            "the audience's products take {} of",
            bytes(demand.stored(name, 0.0) / shards)
        )
    };
    Need {
        part: part::of_database(name).into(),
        resource: Resource::Volume,
        needs: demand.stored(name, YEARS) / shards,
        has,
        days_left: Some(demand.days_to_fill(name, least * shards)).filter(|it| it.is_finite()),
        full_at: None,
        is_unseen: free.len() < database.shards.into(),
        formula: format!("{name} after {YEARS} years / {shards}"),
        why: format!("{why} a volume of {}", database.storage.size),
        way_out: format!("raise {}", size_field(&database.component())),
    }
}

fn memory(database: &Database, demand: &Demand) -> Need {
    let Database {
        name, shards, memory, ..
    } = database;
    let (needs, has) = (demand.working_set(name) / f64::from(*shards), memory.0 as f64);
    Need {
        part: part::of_database(name).into(),
        resource: Resource::Memory,
        needs,
        has,
        days_left: demand.days_to_grow(needs, has),
        full_at: None,
        is_unseen: false,
        formula: format!("{name} working set / {shards}"),
        why: format!(
            "a server's working set is estimated at {}, and it has {memory} of memory",
            bytes(needs)
        ),
        way_out: format!("raise the memory in spec.postgres.{name}.resources"),
    }
}

fn cache(shop: &ValidatedShop, demand: &Demand) -> Need {
    let redis = &shop.datastores.redis;
    let (needs, has) = (demand.cached() / f64::from(redis.shards), redis.max_memory.0 as f64);
    Need {
        part: redis::NAME.into(),
        resource: Resource::Memory,
        needs,
        has,
        days_left: demand.days_to_grow(needs, has),
        full_at: None,
        is_unseen: false,
        formula: format!("cached / {}", redis.shards),
        why: format!("a server would cache {} and may use {}", bytes(needs), bytes(has)),
        way_out: "raise spec.redis.maxMemory or spec.redis.resources.limits.memory".into(),
    }
}

fn queues(shop: &ValidatedShop, demand: &Demand) -> Need {
    let (needs, has) = (demand.queued(), shop.datastores.rabbitmq.storage.size);
    Need {
        part: rabbitmq::NAME.into(),
        resource: Resource::Volume,
        needs,
        has: has.0 as f64,
        days_left: demand.days_to_grow(needs, has.0 as f64),
        full_at: None,
        is_unseen: false,
        formula: "queued".into(),
        why: format!(
            "an hour of the audience's peak without workers takes {} of a volume of {has}",
            bytes(needs)
        ),
        way_out: format!("raise {}", size_field(&rabbitmq::NAME.into())),
    }
}

fn stripe(shop: &ValidatedShop, demand: &Demand) -> Option<Need> {
    let written = shop.spec.stripe()?.calls_per_second;
    let has = f64::from(written.unwrap_or(Payment::DEFAULT_CALLS_PER_SECOND));
    let needs = demand.payment_calls();
    Some(Need {
        part: "stripe".into(),
        resource: Resource::Calls,
        needs,
        has,
        days_left: demand.days_to_grow(needs, has),
        full_at: Some(has / needs),
        is_unseen: false,
        formula: "payment calls, for all pods together".into(),
        why: format!(
            "today's peak needs {} calls per second and {} are allowed",
            number(needs),
            number(has)
        ),
        way_out: "ask Stripe for a higher rate limit, and raise spec.payment.callsPerSecond".into(),
    })
}
