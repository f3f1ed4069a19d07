//! Estimates of disk load, copy times, Kafka's retention and the search index. They rest on assumptions that the operator
//! cannot check, so exceeding a guideline is advice in the plan, and never a condition or a metric.

use crate::capacity::print::{bytes, duration, number};
use crate::capacity::{Demand, Figure, YEARS};
use crate::component::opensearch::INDEX_PER_MEMORY;
use crate::component::postgres::size::{LARGEST_SHARD, most_shards};
use crate::component::self_managed::{COPIES, Settings};
use crate::component::{kafka, opensearch};
use crate::datastore::postgres::Database;
use crate::datastore::self_managed::pieces_per_node;
use crate::shop::ValidatedShop;
use crate::topology::sizing::{GI, LARGEST_VOLUME, volume};
use crate::transfer::Subject;
use shop_api::spec::Members;
use shop_contract::database::PAYMENTS;

const MI: f64 = (1 << 20) as f64;
const DAY: f64 = 86_400.0;

// Assumed.
const CLONED_A_SECOND: f64 = 100.0 * MI;
const RESTORED_A_SECOND: f64 = 200.0 * MI;
/// A transaction of a checkout flushes the WAL, and leaves one page to be written.
const WRITES_PER_TRANSACTION: f64 = 2.0;
const PAGES_PER_TRANSACTION: f64 = 4.0;
/// The share of the pages that come from the disk although the working set fits into memory.
const LEAST_MISSED: f64 = 0.05;
/// The bytes of memory beyond which a search cluster usually gets more nodes instead.
const LARGEST_SEARCH_NODE: f64 = (64 * GI) as f64;

#[derive(Default)]
pub struct Estimates {
    pub figures: Vec<Figure>,
    pub advice: Vec<String>,
}

impl Estimates {
    pub fn of(shop: &ValidatedShop, demand: &Demand) -> Self {
        let mut all = Self::default();
        for database in &shop.datastores.databases {
            all.disk_load(database, demand);
            all.copy_times(database, shop);
        }
        if let Some(settings) = &shop.datastores.kafka {
            all.retention(settings, kafka::retention_days(shop), demand);
        }
        if let Some(settings) = &shop.datastores.opensearch {
            all.search_index(settings, demand);
        }
        if shop.spec.spans_zones() {
            all.zones(shop);
        }
        all
    }

    fn zones(&mut self, shop: &ValidatedShop) {
        let (streams, search) = (&shop.datastores.kafka, &shop.datastores.opensearch);
        let nodes = |settings: &Option<Settings>| settings.as_ref().map_or(0, |it| it.nodes);
        for (name, nodes) in [("kafka", nodes(streams)), ("opensearch", nodes(search))] {
            if nodes > COPIES && !nodes.is_multiple_of(COPIES) {
                self.advice.push(format!(
                    "with {nodes} nodes in three zones, copies of the data in {name} can share a zone; make \
                     spec.{name}.nodes a multiple of three"
                ));
            }
        }
        if nodes(search) > COPIES {
            let condition = "only from Kubernetes 1.35; on an older cluster, set spec.opensearch.nodes to 3";
            self.add("opensearch copies a zone".into(), "1".into(), condition.into());
        }
    }

    fn add(&mut self, name: String, value: String, formula: String) {
        self.figures.push(Figure { name, value, formula });
    }

    fn disk_load(&mut self, database: &Database, demand: &Demand) {
        let (name, shards) = (&database.name, f64::from(database.shards));
        let work = demand.transactions(name);
        let cached = database.memory.0 as f64 * shards / demand.working_set(name);
        let missed = (1.0 - cached).max(LEAST_MISSED);
        let writes = demand.peak.checkouts * demand.peak.per_checkout(work) * WRITES_PER_TRANSACTION;
        let reads = demand.peak.times(work) * PAGES_PER_TRANSACTION * missed;
        let formula = format!(
            "(checkout transactions × {WRITES_PER_TRANSACTION} writes + transactions × {PAGES_PER_TRANSACTION} pages × \
             {:.0} % not in memory) / {shards} (assumed)",
            missed * 100.0
        );
        self.add(format!("{name} IOPS, peak"), number((writes + reads) / shards), formula);
    }

    fn copy_times(&mut self, database: &Database, shop: &ValidatedShop) {
        let (name, demand) = (&database.name, &shop.demand);
        let stored = demand.stored(name, YEARS) / f64::from(database.shards);
        let [clone, restore] = [CLONED_A_SECOND, RESTORED_A_SECOND].map(|rate| duration(stored / rate));
        let formula = |rate| format!("{} after {YEARS} years / {}/s (assumed)", bytes(stored), bytes(rate));
        self.add(format!("{name} standby clone"), clone.clone(), formula(CLONED_A_SECOND));
        let without_replay = format!("{}, without WAL replay", formula(RESTORED_A_SECOND));
        self.add(format!("{name} restore"), restore.clone(), without_replay);
        if stored > LARGEST_SHARD {
            let way_out = if most_shards(name) > 1 {
                format!("raise spec.postgres.{name}.shards")
            } else if name == PAYMENTS {
                "set spec.postgres.paymentsDatabase to orders".to_owned()
            } else if let Some(sections) = missing_sections(name, shop) {
                format!("add {sections} to take data out of it")
            } else {
                "this database cannot be sharded, so give it fast disks".to_owned()
            };
            self.advice.push(format!(
                "a server of {name} holds {} after {YEARS} years, so a new standby takes an estimated {clone} and a restore \
                 {restore}; {way_out}",
                bytes(stored)
            ));
        }
    }

    fn retention(&mut self, settings: &Settings, days: u16, demand: &Demand) {
        let (size, needed) = (
            settings.storage.size,
            kafka::volume_for(demand, days) * settings.share(),
        );
        let kept = duration(f64::from(days) * DAY * (size.0 as f64 / needed).min(1.0));
        let formula = format!(
            "by peak orders at creation (assumed); of each topic, up to {} on each of {} nodes",
            pieces_per_node(settings.pieces, settings.nodes),
            settings.nodes
        );
        self.add("kafka partitions".into(), settings.pieces.to_string(), formula);
        let formula = format!(
            "min({days} days, {size} × {:.2} % for shop.orders / (streamed a day{})) (assumed)",
            kafka::SHARE_OF_ORDERS * 100.0,
            on_a_node(settings)
        );
        self.add("kafka retention".into(), kept.clone(), formula);
        if needed > size.0 as f64 {
            let way_out = if needed > LARGEST_VOLUME.0 as f64 {
                let more = more_nodes(settings, "raise spec.kafka.nodes", "use spec.kafka.external");
                format!("no volume is large enough: lower spec.kafka.retentionDays, or {more}")
            } else {
                format!("raise spec.kafka.storage.size to {}", volume(needed as u64))
            };
            self.advice.push(format!(
                "kafka keeps the events of orders for an estimated {kept} instead of {days} days; {way_out}"
            ));
        }
    }

    fn search_index(&mut self, settings: &Settings, demand: &Demand) {
        let (index, needed) = (demand.indexed(), opensearch::volume_for(demand));
        let (factor, part) = (number(needed / index), on_a_node(settings));
        let (needed, memory) = (needed * settings.share(), index * settings.share() / INDEX_PER_MEMORY);
        let formula = format!("search index{part} × {factor}, for a rebuild and merges (assumed)");
        self.add("opensearch volume".into(), bytes(needed), formula);
        let formula = format!("search index{part} / {INDEX_PER_MEMORY} (assumed)");
        self.add("opensearch memory".into(), bytes(memory), formula);
        let mut advise = |way_out: String| {
            let size = bytes(index);
            self.advice
                .push(format!("the search index takes an estimated {size}; {way_out}"));
        };
        if memory > LARGEST_SEARCH_NODE {
            let more = more_nodes(settings, "raise spec.opensearch.nodes", "use spec.opensearch.external");
            return advise(format!("{} nodes are not enough: {more}", settings.nodes));
        }
        if needed > settings.storage.size.0 as f64 {
            advise(format!(
                "raise spec.opensearch.storage.size to {}",
                volume(needed as u64)
            ));
        }
        if memory > settings.memory.0 as f64 {
            advise(format!(
                "raise the memory in spec.opensearch.resources to {}",
                volume(memory as u64)
            ));
        }
    }
}

/// The sections that would give some of the data in `source` a database of its own.
fn missing_sections(source: &str, shop: &ValidatedShop) -> Option<String> {
    let is_missing = |it: &Subject| it.terms().source == source && !it.is_requested(&shop.spec.postgres);
    let missing = Subject::WITH_OWN_DATABASE.into_iter().filter(is_missing);
    let fields = Vec::from_iter(missing.map(|it| format!("spec.postgres.{}", it.terms().target)));
    (!fields.is_empty()).then(|| fields.join(", "))
}

/// The factor in a formula for a node that holds less than a full copy.
fn on_a_node(settings: &Settings) -> String {
    match (pieces_per_node(settings.pieces, settings.nodes), settings.pieces) {
        (held, all) if held < all => format!(" × {held}/{all} on a node"),
        _ => String::new(),
    }
}

/// `raise` if more nodes would each hold less.
fn more_nodes<'a>(settings: &Settings, raise: &'a str, otherwise: &'a str) -> &'a str {
    let [now, least] = [settings.nodes, Members::MOST_NODES].map(|nodes| pieces_per_node(settings.pieces, nodes));
    if least < now { raise } else { otherwise }
}
