//! The command line. Every setting that `./shop` knows comes as a variable of the same name; passwords should come only
//! so. What is out of bounds is refused with the bounds.

use clap::{Args, Parser, Subcommand, ValueEnum};
use std::path::PathBuf;
use std::time::Duration;

/// Run load tests, audits and benchmarks against a shop on this machine.
///
/// Exit status: 0 on success, 1 if the shop failed a check, 2 if the tool itself failed.
#[derive(Parser)]
#[command(name = "shop-load", version)]
pub struct Arguments {
    #[command(flatten)]
    pub access: Access,
    #[command(subcommand)]
    pub verb: Verb,
}

/// Connection settings for the shop.
#[derive(Args, Clone)]
pub struct Access {
    /// Base URL of the shop's gateway; loopback, 198.18.0.0/15 or fd53:686f:7000::/48.
    #[arg(long, global = true, env = "SHOP_LOAD_GATEWAY", default_value = "")]
    pub gateway: String,
    /// The published shard map.
    #[arg(long, global = true, env = "SHOP_LOAD_SHARD_MAP")]
    pub shard_map: Option<PathBuf>,
    /// JSON file with the primaries' addresses: {"orders":[{"shard":0,"host":…,"port":…},…],"catalog":{…},"payments":{…}}.
    /// A shop with the database inventory also needs "inventory":[{"host":…,"port":…},…], in the order of the shards.
    #[arg(long, global = true, env = "SHOP_LOAD_DATABASES")]
    pub databases: Option<PathBuf>,
    #[arg(long, global = true, env = "SHOP_LOAD_ORDERS_PASSWORD", hide_env_values = true)]
    pub orders_password: Option<String>,
    #[arg(long, global = true, env = "SHOP_LOAD_CATALOG_PASSWORD", hide_env_values = true)]
    pub catalog_password: Option<String>,
    #[arg(long, global = true, env = "SHOP_LOAD_PAYMENTS_PASSWORD", hide_env_values = true)]
    pub payments_password: Option<String>,
    #[arg(long, global = true, env = "SHOP_LOAD_INVENTORY_PASSWORD", hide_env_values = true)]
    pub inventory_password: Option<String>,
    /// Suffix appended to a database name to form the name of its active login role.
    #[arg(long, global = true, env = "SHOP_LOAD_LOGIN_SUFFIX", default_value = "")]
    pub login_suffix: String,
    /// Directory with a certificate of the shop (ca.crt, tls.crt, tls.key), if its datastores use TLS.
    #[arg(long, global = true, env = "SHOP_LOAD_TLS")]
    pub tls: Option<PathBuf>,
    /// RabbitMQ management API, used to check for queued messages and dead letters.
    #[arg(long, global = true, env = "SHOP_LOAD_RABBITMQ")]
    pub rabbitmq: Option<String>,
    #[arg(long, global = true, env = "SHOP_LOAD_RABBITMQ_USER", default_value = "operator")]
    pub rabbitmq_user: String,
    #[arg(long, global = true, env = "SHOP_LOAD_RABBITMQ_PASSWORD", hide_env_values = true)]
    pub rabbitmq_password: Option<String>,
    /// Seed of the key that signs customer and merchant tokens, so that logins do not dominate the load.
    #[arg(long, global = true, env = "SHOP_LOAD_TOKEN_SEED", hide_env_values = true)]
    pub token_seed: Option<String>,
    /// Directory for the logs of acknowledged orders.
    #[arg(long, global = true, env = "SHOP_LOAD_DIR", default_value = ".shop/load")]
    pub dir: PathBuf,
}

#[derive(Subcommand)]
pub enum Verb {
    /// Simulate customers who browse, search, fill carts and buy on a precomputed schedule.
    Load(Load),
    /// Compare the log of acknowledged orders with shards, stock, payments and emails.
    Audit(Audit),
    /// Run benchmarks on this machine and report the median of several rounds.
    Bench(Box<Bench>),
    /// Compare two sets of results that `bench --json` has written.
    Compare(Compare),
    /// Compare the latency and CPU usage of shops with and without observability.
    Overhead(Overhead),
}

#[derive(Args)]
pub struct Compare {
    /// The result files of one side; their rounds are pooled.
    #[arg(long, required = true, num_args = 1..)]
    pub before: Vec<PathBuf>,
    /// The result files of the other side.
    #[arg(long, required = true, num_args = 1..)]
    pub after: Vec<PathBuf>,
    /// Also write the comparison to this file as JSON.
    #[arg(long)]
    pub json: Option<PathBuf>,
}

#[derive(Args)]
pub struct Overhead {
    /// The shop without observability: its gateway URL, then its pod UIDs, comma-separated.
    #[arg(long, value_delimiter = ',')]
    pub off: Vec<String>,
    /// The shop with observability, in the same format as --off.
    #[arg(long, value_delimiter = ',')]
    pub on: Vec<String>,
    /// Duration of each pair of measurements; the default is two seconds less than one scrape interval.
    #[arg(long = "for", value_parser = duration, default_value = "28s")]
    pub lasting: Duration,
    /// Number of customers and connections. Above the number of CPUs, latency is mostly CPU contention.
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=500))]
    pub users: u32,
}

pub const JOURNEYS_PER_SECOND: u32 = 20;
pub const PAYMENTS: &str = "declined=5,slow=1,timeout=3,flaky=3,twice=3";
pub const CANCELLED_PERCENT: u32 = 5;

#[derive(Args)]
pub struct Load {
    #[arg(long, value_enum, default_value_t = Scenario::Mixed)]
    pub scenario: Scenario,
    /// How long new customers keep arriving: 20s, 5m, 1h.
    #[arg(long = "for", value_parser = duration, default_value = "20s")]
    pub lasting: Duration,
    /// Stop early when standard input is closed (mixed).
    #[arg(long)]
    pub until_eof: bool,
    /// Average number of user journeys started per second (mixed).
    #[arg(long, default_value_t = JOURNEYS_PER_SECOND, value_parser = clap::value_parser!(u32).range(1..=5_000))]
    pub rate: u32,
    /// Number of customers to register before the run; in `hot`, also the number of concurrent buyers.
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=2_000))]
    pub users: u32,
    /// Obtain customer tokens by logging in. By default, tokens are signed locally with the shop's initial key.
    #[arg(long)]
    pub log_in: bool,
    /// Random seed; the same seed produces the same journeys and schedule. Generated and printed if omitted.
    #[arg(long)]
    pub seed: Option<u64>,
    /// Percentages of checkouts that use payment tokens other than `tok_ok`.
    #[arg(long, default_value = PAYMENTS)]
    pub payment: String,
    /// Percentage of orders that customers cancel immediately.
    #[arg(long, default_value_t = CANCELLED_PERCENT, value_parser = clap::value_parser!(u32).range(0..=100))]
    pub cancel: u32,
    /// Number of checkouts (hot).
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub checkouts: u32,
    /// Units on sale (hot).
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub units: u32,
    /// The product that all customers order (hot); defaults to the first product in the catalogue.
    #[arg(long)]
    pub product: Option<uuid::Uuid>,
    #[arg(short, long, value_enum, default_value_t = Output::Text)]
    pub output: Output,
}

#[derive(Args)]
pub struct Audit {
    /// How long to wait for in-flight work to finish.
    #[arg(long, value_parser = duration, default_value = "60s")]
    pub wait: Duration,
    /// The log to audit; defaults to the newest log in --dir.
    #[arg(long)]
    pub log: Option<PathBuf>,
    #[arg(short, long, value_enum, default_value_t = Output::Text)]
    pub output: Output,
}

#[derive(Args)]
pub struct Bench {
    /// Number of rounds; the median is reported.
    #[arg(long, env = "SHOP_LOAD_ROUNDS", default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=20))]
    pub rounds: u32,
    /// How long each measurement lasts.
    #[arg(long = "for", value_parser = duration, default_value = "10s")]
    pub lasting: Duration,
    /// How long each measurement of the idle shop lasts; the default includes the jobs that run once a minute.
    #[arg(long, value_parser = duration, default_value = "60s")]
    pub idle_for: Duration,
    /// Also write the results to this file as JSON. `capacity` prints its own JSON instead.
    #[arg(long)]
    pub json: Option<PathBuf>,
    /// Benchmarks to run, comma-separated; defaults to all except `overload` and `capacity`.
    #[arg(long, value_enum, value_delimiter = ',')]
    pub only: Vec<Part>,
    /// Only compare the gateway with a plain Envoy in its pod, at this URL, as `./shop overhead --gateway` does.
    #[arg(long, conflicts_with = "only")]
    pub bare: Option<String>,
    /// Number of customers and connections.
    #[arg(long, default_value_t = 32, value_parser = clap::value_parser!(u32).range(1..=500))]
    pub users: u32,
    /// Reads per second through the gateway in the open-loop benchmark.
    #[arg(long, default_value_t = 7_000, value_parser = clap::value_parser!(u32).range(1..=50_000))]
    pub reads: u32,
    /// Time to send one email during a synchronous checkout, in milliseconds.
    #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u64).range(0..=10_000))]
    pub mail_ms: u64,
    /// Directory with the `shop-server` binary, for the `cache` benchmark.
    #[arg(long, env = "SHOP_LOAD_BIN")]
    pub bin: Option<PathBuf>,
    /// Directory with a server certificate of the shop, for the `cache` benchmark; defaults to --tls.
    #[arg(long, env = "SHOP_LOAD_SERVER_TLS")]
    pub server_tls: Option<PathBuf>,
    /// The shop's pods: component=uid, comma-separated.
    #[arg(long, env = "SHOP_LOAD_PODS", value_delimiter = ',')]
    pub pods: Vec<String>,
    /// The cluster's other pods, in the format of --pods.
    #[arg(long, env = "SHOP_LOAD_OTHER_PODS", value_delimiter = ',')]
    pub other_pods: Vec<String>,
    /// The file with the figures of the capacity model.
    #[arg(long, env = "SHOP_LOAD_MODEL")]
    pub model: Option<PathBuf>,
    /// Redis addresses for the `cache` benchmark: ip:port, comma-separated.
    #[arg(long, env = "SHOP_LOAD_REDIS_ADDRESSES")]
    pub redis_addresses: Option<String>,
    #[arg(long, env = "SHOP_LOAD_REDIS_MODE", default_value = "cluster")]
    pub redis_mode: String,
    #[arg(long, env = "SHOP_LOAD_REDIS_USER", default_value = "shop")]
    pub redis_user: String,
    #[arg(long, env = "SHOP_LOAD_REDIS_PASSWORD", hide_env_values = true, default_value = "")]
    pub redis_password: String,
    #[arg(short, long, value_enum, default_value_t = Output::Text)]
    pub output: Output,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Scenario {
    /// Browse, search, cart, checkout, orders.
    Mixed,
    /// All customers order the same product.
    Hot,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Part {
    /// CPU and memory of each component without customers.
    Idle,
    /// Asynchronous checkout compared with synchronous checkout.
    Inline,
    /// Product reads with and without cache, and queries saved.
    Cache,
    /// Checkouts, including saga completion, compared with plain SQL.
    Saga,
    /// Product reads through the gateway.
    Reads,
    /// Browsing with and without the edge cache.
    Edge,
    /// Checkouts that succeed in time at twice the shop's capacity.
    Overload,
    /// Memory of each service's process.
    Memory,
    /// The figures of the capacity model as JSON, and how well they predict the mix of `load`.
    Capacity,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Output {
    Text,
    Json,
}

/// `500ms`, `20s`, `5m`, `1h`; at most six hours.
fn duration(text: &str) -> Result<Duration, String> {
    let split = text.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(text.len());
    let (number, unit) = text.split_at(split);
    let millis = match unit {
        "ms" => 1,
        "s" => 1_000,
        "m" => 60_000,
        "h" => 3_600_000,
        _ => return Err(format!("`{text}`: expected a duration such as 500ms, 20s, 5m or 1h")),
    };
    let number: u64 = number
        .parse()
        .map_err(|_| format!("`{text}` has no number: expected a duration such as 20s or 5m"))?;
    let lasting = Duration::from_millis(number.saturating_mul(millis));
    let most = Duration::from_secs(6 * 3600);
    match lasting.is_zero() || lasting > most {
        true => Err(format!("`{text}` must be greater than zero and at most 6h")),
        false => Ok(lasting),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn the_command_line_is_consistent() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn durations_are_read_and_bounded() {
        assert_eq!(duration("90s"), Ok(Duration::from_secs(90)));
        assert_eq!(duration("500ms"), Ok(Duration::from_millis(500)));
        for bad in ["", "s", "5", "5d", "0s", "7h", "-1s"] {
            assert!(duration(bad).is_err(), "{bad}");
        }
    }
}
