//! `shop-operator collect`, which `shop-collector` carries out. One thread is enough for it.

use crate::telemetry;
use shop_plan::component::observability::collector::{CONFIG, Config};
use std::net::IpAddr;
use std::process::ExitCode;

#[derive(clap::Args)]
pub struct CollectArguments {
    /// What to collect and where to send it, as JSON; the operator writes it.
    #[arg(long, env = CONFIG, value_parser = config)]
    config: Config,
    /// The address to listen on; default: all.
    #[arg(long)]
    listen: Option<IpAddr>,
    /// What to log. The Kubernetes client would log every attempt to reach a node that is down.
    #[arg(long, env = "SHOP_OPERATOR_LOG", default_value = "info,kube_client=off")]
    log: String,
}

fn config(text: &str) -> Result<Config, String> {
    let config: Config = serde_json::from_str(text).map_err(|error| error.to_string())?;
    if config.namespace.is_empty() || config.shop.is_empty() {
        return Err("it must have a `namespace` and a `shop`".into());
    }
    Ok(config)
}

pub fn collect(CollectArguments { config, listen, log }: CollectArguments) -> ExitCode {
    telemetry::start(&log);
    crate::exit_code(block_on(shop_collector::run(config, listen)))
}

fn block_on<T>(work: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let result = runtime.block_on(work);
    // A name that is being looked up must not delay the end.
    runtime.shutdown_background();
    result
}
