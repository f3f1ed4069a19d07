//! `shop-operator`: the operator's process and its offline tools. Reads arguments and environment here and nowhere else,
//! and hands them on as values.

mod apply;
mod authority;
mod background;
mod body;
mod cache;
mod collector;
mod context;
mod events;
mod execute;
mod http;
mod installation;
mod kinds;
pub mod kubeconfig;
mod leader;
mod link;
mod memory;
mod metrics;
mod observe;
pub mod offline;
mod orphans;
mod pace;
mod packed;
mod passwords;
mod prices;
mod queue;
mod reconcile;
mod report;
mod retry;
mod run;
mod telemetry;
mod watch;

use clap::{CommandFactory, Parser, Subcommand};
use context::Settings;
use kubeconfig::Kubeconfig;
use shop_plan::inputs::Images;
use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::process::ExitCode;

pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Kubernetes operator that runs an e-commerce platform for each ShopDeployment.
#[derive(Parser)]
#[command(name = "shop-operator", version, arg_required_else_help = true)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Run the operator, which watches and reconciles ShopDeployments.
    Run(RunArguments),
    /// Print the CustomResourceDefinitions as YAML.
    Crd,
    /// Preview what a ShopDeployment would create or change, without applying it.
    Plan {
        #[command(flatten)]
        arguments: offline::PlanArguments,
        #[command(flatten)]
        kubeconfig: Kubeconfig,
    },
    /// Collect the metrics, logs and spans of one shop; the operator runs this command in a pod.
    Collect(collector::CollectArguments),
    /// Connect one shop to its other region; the operator runs this command in a pod.
    Link(link::LinkArguments),
    /// Print a completion script, for example `shop-operator completion bash`.
    Completion { shell: clap_complete::Shell },
}

#[derive(clap::Args)]
struct RunArguments {
    /// The operator's own namespace, which contains its Lease.
    #[arg(long, env = "SHOP_OPERATOR_NAMESPACE", default_value = "shop-system")]
    namespace: String,
    /// Default images as JSON: one for each datastore by its name, for `gateway` and for `server`.
    #[arg(long, env = "SHOP_OPERATOR_IMAGES", value_parser = images)]
    images: Images,
    /// Name of the leader election Lease; each installation in a namespace needs its own.
    #[arg(long, env = "SHOP_OPERATOR_LEASE", default_value = "shop-operator")]
    lease: String,
    /// Comma-separated image pull Secrets for a shop's pods; each must exist in the shop's namespace.
    #[arg(long, env = "SHOP_OPERATOR_IMAGE_PULL_SECRETS", value_delimiter = ',')]
    image_pull_secrets: Vec<String>,
    /// Comma-separated namespaces to watch; empty for all.
    #[arg(long, env = "SHOP_OPERATOR_WATCH_NAMESPACE", default_value = "")]
    watch_namespace: String,
    /// Comma-separated namespaces whose shops can hold up the upgrade of shops elsewhere; default: all.
    #[arg(long, env = "SHOP_OPERATOR_CANARY_NAMESPACES", value_delimiter = ',')]
    canary_namespaces: Vec<String>,
    /// The region of this cluster, for shops with `spec.multiRegion`.
    #[arg(long, env = "SHOP_OPERATOR_REGION")]
    region: Option<String>,
    /// Log filter, such as `info` or `info,shop_operator=debug`.
    #[arg(long, env = "SHOP_OPERATOR_LOG", default_value = "info")]
    log: String,
    /// Identity for leader election, normally the pod's name.
    #[arg(long, env = "POD_NAME", default_value = "shop-operator")]
    identity: String,
    /// YAML file with the price list; default: the chart's.
    #[arg(long, env = "SHOP_OPERATOR_PRICES")]
    prices: Option<std::path::PathBuf>,
    /// Address of /livez, /readyz and /metrics; default: port 8080 on every address.
    #[arg(long, env = "SHOP_OPERATOR_LISTEN")]
    listen: Option<SocketAddr>,
}

fn images(text: &str) -> Result<Images, String> {
    serde_json::from_str(text).map_err(|error| format!("expected a JSON object with all images: {error}"))
}

fn scopes(namespaces: &str) -> BTreeSet<String> {
    let named = namespaces.split(',').map(str::trim).filter(|it| !it.is_empty());
    let named = BTreeSet::from_iter(named.map(str::to_owned));
    match named.is_empty() {
        true => [cache::ALL_NAMESPACES.into()].into(),
        false => named,
    }
}

pub fn main() -> ExitCode {
    match Arguments::parse().command {
        Command::Run(arguments) => run(arguments),
        Command::Crd => offline::print_crd(),
        Command::Plan { arguments, kubeconfig } => offline::plan(&arguments, &kubeconfig, None),
        Command::Collect(arguments) => collector::collect(arguments),
        Command::Link(arguments) => link::link(arguments),
        Command::Completion { shell } => offline::print_completion(shell, &mut Arguments::command()),
    }
}

fn run(arguments: RunArguments) -> ExitCode {
    let RunArguments {
        namespace,
        lease,
        images,
        image_pull_secrets,
        watch_namespace,
        canary_namespaces,
        region,
        log,
        identity,
        prices,
        listen,
    } = arguments;
    telemetry::start(&log);
    // It keeps connections to the datastores of all shops, and some container runtimes allow only 1,024 open files.
    let _ = rlimit::increase_nofile_limit(65_536);
    let settings = Settings {
        images,
        image_pull_secrets,
        namespace,
        lease,
        scopes: scopes(&watch_namespace),
        canary_namespaces,
        region,
        identity,
        prices,
    };
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .enable_all()
        .build();
    let result = runtime.map_err(anyhow::Error::from).and_then(|runtime| {
        let result = runtime.block_on(run::run(settings, listen));
        // Whatever still runs ends here: after a lost lease nothing may go on.
        runtime.shutdown_background();
        result
    });
    exit_code(result)
}

fn exit_code(result: anyhow::Result<()>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            tracing::error!(error = format!("{error:#}"), "ended");
            ExitCode::FAILURE
        }
    }
}
