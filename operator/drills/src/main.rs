//! `shop-drill`: runs the FailoverDrills of the shops that it is given. See docs/drills.md.
//!
//! `schedule` says when a run is due, `victim` what it hits and whether it may begin, `run` measures and judges it, and `fault`
//! does the harm. `runner` puts them together, and `record` tells what came of it.

mod fault;
mod lock;
mod record;
mod region;
mod run;
mod runner;
mod schedule;
mod victim;
mod world;

use anyhow::{Result, anyhow};
use clap::Parser;
use shop_api::drill::Action;
use std::process::ExitCode;
use std::time::Duration;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// Runs failover drills: injects faults into shops and measures their recovery.
#[derive(Parser)]
#[command(name = "shop-drill", version)]
enum Command {
    /// Watch FailoverDrills and run them.
    Run(Settings),
    /// Inject one fault on this node until the runner ends it; the runner starts this command in a pod.
    Inject { order: String },
}

#[derive(clap::Args)]
struct Settings {
    /// Shops on which drills may run, as NAMESPACE/NAME.
    #[arg(long, value_delimiter = ',', value_parser = shop, required = true)]
    shops: Vec<(String, String)>,
    /// Drill actions that are allowed.
    #[arg(long, value_delimiter = ',', value_parser = action)]
    actions: Vec<Action>,
    /// Name of this installation, used for its Lease and its injector pods.
    #[arg(long)]
    name: String,
    /// Image of the injector pods, normally the runner's own image.
    #[arg(long)]
    image: String,
    /// Namespace in which restore tests run.
    #[arg(long)]
    rehearsal_namespace: Option<String>,
    /// Name of the node on which this process runs.
    #[arg(long, env = "NODE_NAME")]
    node: String,
}

fn shop(text: &str) -> Result<(String, String), &'static str> {
    let (namespace, name) = text.split_once('/').ok_or("not NAMESPACE/NAME")?;
    Ok((namespace.into(), name.into()))
}

fn action(text: &str) -> Result<Action, &'static str> {
    Action::named(text).ok_or("unknown action")
}

/// What all parts of the runner share.
struct Context {
    kube: kube::Client,
    settings: Settings,
    stop: CancellationToken,
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let log = tracing_subscriber::fmt().json().flatten_event(true);
    log.with_env_filter("info,kube_client=off,sqlx=off")
        .with_writer(std::io::stderr)
        .init();
    let ended = async {
        let (command, stop) = (Command::parse(), CancellationToken::new());
        let (mut terminate, stopper) = (signal(SignalKind::terminate())?, stop.clone());
        tokio::spawn(async move {
            terminate.recv().await;
            stopper.cancel();
        });
        match command {
            Command::Inject { order } => fault::injector::serve(&serde_json::from_str(&order)?, &stop).await,
            Command::Run(settings) => {
                let kube = kube::Client::try_default().await?;
                runner::serve(Context { kube, settings, stop }.into()).await;
                Ok(())
            }
        }
    };
    match ended.await {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            tracing::error!("{error:#}");
            ExitCode::FAILURE
        }
    }
}

/// A request to the API server.
async fn ask<T>(request: impl Future<Output = kube::Result<T>>) -> Result<T> {
    match tokio::time::timeout(REQUEST_TIMEOUT, request).await {
        Ok(Err(kube::Error::Api(status))) => Err(anyhow!(status.message)),
        Ok(answer) => Ok(answer?),
        Err(_) => Err(anyhow!("the API server has not answered within {REQUEST_TIMEOUT:?}")),
    }
}

/// Of a spec. The API server has checked it.
fn duration(text: &str) -> Duration {
    text.parse().map(jiff::SignedDuration::unsigned_abs).unwrap_or_default()
}

fn seconds(time: Duration) -> String {
    format!("{:.1} s", time.as_secs_f64())
}
