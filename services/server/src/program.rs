//! The program `shop-server`: reads the environment and starts what was asked for. No rule lives here.

use crate::all::{Apis, Schemas, Workers};
use crate::legacy::databases::Databases;
use crate::service::{self, Service};
use anyhow::Context;
use clap::{Parser, Subcommand, ValueEnum};
use shop_contract::api::Role;
use shop_contract::event::QUEUES;
use shop_inventory::job::seed::{seed_catalogue, set_products};
use shop_kit_events::Broker;
use shop_kit_events::dead_letters::{self, DeadLetters};
use shop_kit_postgres::{Batches, DatabaseSettings, OrdersSettings, Promotion};
use shop_kit_process::{Process, ProcessSettings, finish, logs, settings};
use shop_reconciliation::check::Limits;
use shop_reconciliation::config::WorkConfig;
use shop_reconciliation::job::lost_orders::{self, LostOrders};
use shop_reconciliation::job::recheck;
use shop_reconciliation::job::report::Report;
use shop_user::{commands, mail};
use std::process::ExitCode;
use std::time::Duration;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// For the workers to finish what they hold.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long a process that starts tries to reach a database whose tables it needs.
const MIGRATE_TIMEOUT: Duration = Duration::from_secs(300);
/// The same for a process that may be in a standby region, where the tables arrive with a clone or with the upgrade of the
/// active region.
const STANDBY_TIMEOUT: Duration = Duration::from_hours(24);

/// The services of a shop: user, product, order, inventory, payment, recommendation and reconciliation. Settings come from
/// SHOP_… variables.
#[derive(Parser)]
#[command(name = "shop-server", version)]
struct Arguments {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    /// Bring the tables of one service up to date, then serve its API; without a name, those of all, and run every worker
    /// in this one process
    Serve {
        #[arg(value_parser = service::named)]
        service: Option<&'static Service>,
    },
    /// Bring the tables of one service up to date, then run its workers; without a name, those of all
    Work {
        #[arg(value_parser = service::named)]
        service: Option<&'static Service>,
    },
    /// Bring the tables of one service, or of all, up to date, then end
    Migrate {
        #[arg(value_parser = service::named)]
        service: Option<&'static Service>,
        /// Seconds to keep trying while a database does not answer
        #[arg(long, default_value_t = 300)]
        deadline: u64,
    },
    /// Convert the databases of a shop that was created with commit baa0d5db; stop its services first
    MigrateLegacy {
        /// Convert the databases and roll the conversion back
        #[arg(long)]
        dry_run: bool,
    },
    /// Give an account a role, which its next access token has
    Grant {
        #[arg(long)]
        email: String,
        /// customer, merchant, support or admin
        #[arg(long, value_parser = str::parse::<Role>)]
        role: Role,
    },
    /// Unlock an account, remove its password and second factor, and print the token of a password reset
    Recover {
        #[arg(long)]
        email: String,
    },
    /// Print a mail with invented data, or all of them
    PreviewMail {
        /// Such as order.confirmed
        kind: Option<String>,
        #[arg(long, requires = "kind")]
        html: bool,
    },
    /// List events that no worker could handle, requeue or drop them
    #[command(subcommand)]
    DeadLetters(DeadLetters),
    /// List paid orders that no shard has, refund or keep them
    #[command(subcommand)]
    LostOrders(LostOrders),
    /// Make the reconciliation worker check the orders of all closed days again
    RecheckHistory,
    /// Fill the catalogue with believable products, and give stock to those that never had any
    Seed(Seed),
    /// Compare orders, stock and payments once, print what does not agree, repair nothing; ends with 1 if something does not
    Reconcile {
        /// Seconds a difference may take to settle before it counts
        #[arg(long, default_value_t = 60)]
        wait: u64,
        #[arg(short, long, value_enum, default_value_t = Output::Text)]
        output: Output,
    },
}

#[derive(clap::Args)]
struct Seed {
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=10_000_000))]
    products: u32,
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(i32).range(1..=1_000_000))]
    quantity: i32,
    /// Instead: stock for exactly these, to exactly this quantity
    #[arg(long, conflicts_with = "products")]
    product: Vec<Uuid>,
}

#[derive(Clone, Copy, ValueEnum)]
enum Output {
    Text,
    Json,
}

pub fn main() -> ExitCode {
    let verb = Arguments::parse().verb;
    match shop_kit_process::runtime() {
        Ok(runtime) => runtime.block_on(async {
            let code = run(verb).await;
            shop_kit_telemetry::trace::flush().await;
            code
        }),
        Err(error) => finish(Err(error.into())),
    }
}

async fn run(verb: Verb) -> ExitCode {
    match verb {
        Verb::Serve { service: Some(service) } => finish(serve(service).await),
        Verb::Serve { service: None } => finish(serve_all().await),
        Verb::Work { service } => finish(work(service).await),
        Verb::Migrate { service, deadline } => {
            finish(migrate(service, Instant::now() + Duration::from_secs(deadline)).await)
        }
        Verb::MigrateLegacy { dry_run } => finish(migrate_legacy(dry_run).await),
        Verb::Grant { email, role } => finish(grant_role(&email, role).await),
        Verb::Recover { email } => finish(recover(&email).await),
        Verb::PreviewMail { kind, html } => finish(preview_mail(kind.as_deref(), html)),
        Verb::DeadLetters(verb) => finish(handle_dead_letters(verb).await),
        Verb::LostOrders(verb) => finish(handle_lost_orders(verb).await),
        Verb::RecheckHistory => finish(recheck_history().await),
        Verb::Seed(seed) => finish(fill(seed).await),
        Verb::Reconcile { wait, output } => match reconcile(Duration::from_secs(wait), output).await {
            Ok(true) => ExitCode::SUCCESS,
            Ok(false) => ExitCode::FAILURE,
            Err(error) => finish(Err(error)),
        },
    }
}

/// A process whose tables are up to date; `None` when it was told to end first.
async fn start(
    name: &'static str,
    own: ProcessSettings,
    tables: impl Future<Output = anyhow::Result<()>>,
) -> anyhow::Result<Option<Process>> {
    let process = Process::start(name, own).await?;
    tokio::select! {
        () = process.stop.cancelled() => Ok(None),
        done = tables => done.map(|()| Some(process)),
    }
}

fn tables_deadline(promotion: &Promotion) -> Instant {
    let limit = if promotion.is_possible() {
        STANDBY_TIMEOUT
    } else {
        MIGRATE_TIMEOUT
    };
    Instant::now() + limit
}

/// Runs workers, but not while the databases are those of a standby region.
async fn when_promoted(
    promotion: &Promotion,
    stop: &CancellationToken,
    work: impl Future<Output = anyhow::Result<()>>,
) -> anyhow::Result<()> {
    match stop.run_until_cancelled(promotion.wait()).await.transpose()? {
        Some(()) => work.await,
        None => Ok(()),
    }
}

async fn serve(service: &Service) -> anyhow::Result<()> {
    let (own, ((api, tables), promotion)) =
        settings(|env| (service.api)(env).zip((service.tables)(env)).zip(Promotion::read(env)))?;
    let Some(process) = start(service.name, own, tables(tables_deadline(&promotion))).await? else {
        return Ok(());
    };
    process.join_workers(false).await?;
    let router = api(process.metrics.registry().clone(), process.stop.clone()).await?;
    process.serve(router).await
}

async fn serve_all() -> anyhow::Result<()> {
    let (own, ((schemas, promotion), (apis, workers))) = settings(|env| {
        let programs = Apis::read(env).zip(Workers::read(env));
        Schemas::read(env).zip(Promotion::read(env)).zip(programs)
    })?;
    let Some(process) = start("all", own, schemas.migrate(tables_deadline(&promotion))).await? else {
        return Ok(());
    };
    process.join_workers(true).await?;
    let router = apis.start(process.metrics.registry(), &process.stop).await?;
    let (registry, stop) = (process.metrics.registry().clone(), process.stop.clone());
    let working = tokio::spawn(async move {
        let ended = when_promoted(&promotion, &stop, workers.run(&registry, &stop)).await;
        // A shop without workers takes orders it never confirms: the whole process starts anew.
        stop.cancel();
        ended
    });
    process.serve(router).await?;
    tokio::time::timeout(DRAIN_TIMEOUT, working).await??
}

async fn work(service: Option<&Service>) -> anyhow::Result<()> {
    let Some(service) = service else {
        let (own, ((schemas, workers), promotion)) =
            settings(|env| Schemas::read(env).zip(Workers::read(env)).zip(Promotion::read(env)))?;
        let Some(process) = start("all", own, schemas.migrate(tables_deadline(&promotion))).await? else {
            return Ok(());
        };
        process.join_workers(true).await?;
        let work = workers.run(process.metrics.registry(), &process.stop);
        let work = when_promoted(&promotion, &process.stop, work);
        return process.work(work, DRAIN_TIMEOUT).await;
    };
    let (own, ((workers, tables), promotion)) = settings(|env| {
        (service.workers)(env)
            .zip((service.tables)(env))
            .zip(Promotion::read(env))
    })?;
    let Some(process) = start(service.name, own, tables(tables_deadline(&promotion))).await? else {
        return Ok(());
    };
    process.join_workers(true).await?;
    let work = workers(process.metrics.registry().clone(), process.stop.clone());
    let work = when_promoted(&promotion, &process.stop, work);
    process.work(work, DRAIN_TIMEOUT).await
}

async fn migrate(service: Option<&Service>, deadline: Instant) -> anyhow::Result<()> {
    let Some(service) = service else {
        let (own, schemas) = settings(Schemas::read)?;
        logs(&own)?;
        return schemas.migrate(deadline).await;
    };
    let (own, tables) = settings(service.tables)?;
    logs(&own)?;
    tables(deadline).await
}

async fn migrate_legacy(dry_run: bool) -> anyhow::Result<()> {
    let (_, databases) = settings(Databases::read)?;
    databases.convert(dry_run).await
}

async fn grant_role(email: &str, role: Role) -> anyhow::Result<()> {
    let (own, orders) = settings(OrdersSettings::read)?;
    logs(&own)?;
    let shards = orders.open(CancellationToken::new())?;
    if !commands::grant(&shards, email, role).await?.email_verified {
        eprintln!("warning: the address is not verified, so make sure that its owner has registered it");
    }
    println!("{email} has the role {role:?} now");
    Ok(())
}

async fn recover(email: &str) -> anyhow::Result<()> {
    let (_, orders) = settings(OrdersSettings::read)?;
    println!(
        "{}",
        commands::recover(&orders.open(CancellationToken::new())?, email).await?
    );
    Ok(())
}

fn preview_mail(kind: Option<&str>, html: bool) -> anyhow::Result<()> {
    let (_, settings) = settings(mail::MailSettings::read)?;
    print!(
        "{}",
        mail::preview(&settings.letterhead, kind, html).map_err(anyhow::Error::msg)?
    );
    Ok(())
}

async fn handle_dead_letters(verb: DeadLetters) -> anyhow::Result<()> {
    let (own, (broker, promotion)) = settings(|env| Broker::read(env).zip(Promotion::read(env)))?;
    logs(&own)?;
    if matches!(verb, DeadLetters::Replay { .. }) {
        let promoted = tokio::time::timeout(Duration::from_secs(10), promotion.wait()).await;
        promoted
            .context("this region has no primary database, and its promotion would discard replayed messages")??;
    }
    Ok(dead_letters::run(verb, &broker, QUEUES).await?)
}

async fn handle_lost_orders(verb: LostOrders) -> anyhow::Result<()> {
    let (_, payments) = settings(DatabaseSettings::payments)?;
    print!("{}", lost_orders::run(verb, &payments.pool()).await?);
    Ok(())
}

async fn recheck_history() -> anyhow::Result<()> {
    let (_, payments) = settings(DatabaseSettings::payments)?;
    println!("{}", recheck::request(&payments.pool()).await?);
    Ok(())
}

async fn fill(seed: Seed) -> anyhow::Result<()> {
    let (own, storage) = settings(shop_inventory::config::Storage::read)?;
    logs(&own)?;
    let databases = storage.open();
    let progress = Batches::of_at_most(1).run(|_| databases.read_progress()).await?;
    anyhow::ensure!(
        storage.shards.is_some() || progress.is_none(),
        "this shop's stock is stored in the database inventory: run the command in a pod of inventory"
    );
    if seed.product.is_empty() {
        shop_product::job::seed::seed(&databases.catalog, seed.products).await?;
        seed_catalogue(&databases.route().await?, seed.quantity).await?;
    } else {
        set_products(&databases.route().await?, &seed.product, seed.quantity).await?;
    }
    Ok(())
}

async fn reconcile(wait: Duration, output: Output) -> anyhow::Result<bool> {
    let (_, config) = settings(WorkConfig::read)?;
    let sources = shop_reconciliation::start::sources(&config, CancellationToken::new())?;
    let report = Report::new(&sources, &Limits::default(), wait).await?;
    match output {
        Output::Text => print!("{report}"),
        Output::Json => println!("{}", report.to_json()),
    }
    Ok(report.holds)
}
