//! Starts and stops the process of a service. In: the service's name and its own environment. Out: logs, metrics, spans,
//! health on the admin port and a token that is cancelled by SIGTERM or SIGINT. Knows no service.

mod periodic;
mod runtime;

pub use periodic::run_periodically;
pub use runtime::runtime;

use anyhow::Context;
use axum::Router;
use shop_contract::{env, port};
use shop_kit_config::{ConfigError, Env};
use shop_kit_http::{Drain, Health, HttpLayer, admin_router, serve};
use shop_kit_telemetry::{Metrics, Resource, start_logs, trace};
use shop_kit_tls::Tls;
use shop_kit_wake::WakeSettings;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::process::ExitCode;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// What every service reads besides its own settings.
#[derive(Clone, Debug)]
pub struct ProcessSettings {
    pub listen: SocketAddr,
    pub listen_admin: SocketAddr,
    pub tls: Option<Tls>,
    pub log: String,
    pub shop: Option<String>,
    pub pod: Option<String>,
    pub otlp_endpoint: Option<String>,
    pub wake: Option<WakeSettings>,
}

/// A process that has started.
pub struct Process {
    pub service: &'static str,
    pub settings: ProcessSettings,
    pub metrics: Metrics,
    pub health: Health,
    /// Cancelled when the process has to end.
    pub stop: CancellationToken,
}

impl ProcessSettings {
    pub fn read(env: &Env) -> Option<Self> {
        let any = |port| SocketAddr::from((Ipv6Addr::UNSPECIFIED, port));
        let listen = env.parsed_or(env::LISTEN, any(port::SERVICE));
        let listen_admin = env.parsed_or(env::LISTEN_ADMIN, any(port::SERVICE_ADMIN));
        let log = env.optional(env::LOG).unwrap_or_else(|| "info".to_owned());
        let wake = WakeSettings::read(env);
        Some(Self {
            wake: wake?,
            listen: listen?,
            listen_admin: listen_admin?,
            tls: Tls::optional(env),
            log,
            shop: env.optional(env::SHOP),
            pod: env.optional(env::POD),
            otlp_endpoint: env.optional(env::OTLP_ENDPOINT),
        })
    }

    fn resource(&self, service: &'static str) -> Resource {
        Resource {
            shop: self.shop.clone(),
            pod: self.pod.clone(),
            service,
        }
    }
}

/// Reads a service's settings together with the process's own, so that all problems come at once.
pub fn settings<T>(read: impl FnOnce(&Env) -> Option<T>) -> Result<(ProcessSettings, T), ConfigError> {
    let env = Env::process();
    let (process, own) = (ProcessSettings::read(&env), read(&env));
    env.finish(process.zip(own))
}

/// The end of `main`: one line that says why, without a backtrace.
pub fn finish(ended: anyhow::Result<()>) -> ExitCode {
    match ended {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Logs only, for commands that end by themselves.
pub fn logs(settings: &ProcessSettings) -> anyhow::Result<()> {
    start_logs(&settings.log, settings.resource("command"))
}

impl Process {
    /// Starts logs, traces, signals and the admin server.
    pub async fn start(service: &'static str, settings: ProcessSettings) -> anyhow::Result<Self> {
        start_logs(&settings.log, settings.resource(service))?;
        let (metrics, health, stop) = (Metrics::new(service)?, Health::default(), CancellationToken::new());
        if let Some(endpoint) = &settings.otlp_endpoint {
            trace::start(endpoint, settings.resource(service), metrics.registry())?;
        }
        stop_on_signal(stop.clone())?;
        let admin = bind(settings.listen_admin).await?;
        let router = admin_router(health.clone(), metrics.clone());
        tokio::spawn(async move { axum::serve(admin, router).await });
        Ok(Self {
            service,
            settings,
            metrics,
            health,
            stop,
        })
    }

    /// Connects this process to the workers of its service, if they are configured. See docs/decisions/wake-ups.md.
    pub async fn join_workers(&self, is_worker: bool) -> anyhow::Result<()> {
        let Some(wake) = &self.settings.wake else { return Ok(()) };
        let joined = shop_kit_wake::workers().join(wake, is_worker).await;
        joined.with_context(|| format!("cannot listen for wake-up calls on {}", wake.listen))
    }

    /// Serves the API until told to stop, then drains.
    pub async fn serve(&self, router: Router) -> anyhow::Result<()> {
        let listener = bind(self.settings.listen).await?;
        tracing::info!(listen = %self.settings.listen, "serving");
        let router = HttpLayer::new(self.service, self.metrics.clone()).wrap(router);
        serve(
            listener,
            self.settings.tls.clone(),
            router,
            self.health.clone(),
            self.stop.clone(),
            Drain::default(),
        )
        .await?;
        Ok(())
    }

    /// Runs background work until told to stop, then gives it `limit` to finish what it holds.
    pub async fn work(&self, work: impl Future<Output = anyhow::Result<()>>, limit: Duration) -> anyhow::Result<()> {
        tracing::info!("working");
        self.health.set_ready(true);
        let stop = self.stop.clone();
        let late = async {
            stop.cancelled().await;
            self.health.set_ready(false);
            tokio::time::sleep(limit).await;
        };
        tokio::select! {
            done = work => done,
            () = late => {
                tracing::warn!(limit_s = limit.as_secs(), "work still under way was cut off");
                Ok(())
            }
        }
    }
}

/// `[::]` takes IPv4 as well, and means `0.0.0.0` where the kernel has no IPv6.
async fn bind(address: SocketAddr) -> anyhow::Result<TcpListener> {
    let bound = match TcpListener::bind(address).await {
        Err(_) if address.ip() == Ipv6Addr::UNSPECIFIED => {
            TcpListener::bind((Ipv4Addr::UNSPECIFIED, address.port())).await
        }
        bound => bound,
    };
    bound.with_context(|| format!("cannot listen on {address}"))
}

fn stop_on_signal(stop: CancellationToken) -> anyhow::Result<()> {
    let (mut terminate, mut interrupt) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    tokio::spawn(async move {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = interrupt.recv() => {}
        }
        stop.cancel();
    });
    Ok(())
}
