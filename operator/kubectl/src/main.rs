//! `kubectl shop`: looks at a shop and operates it, with the rights of whoever calls it. See docs/kubectl-shop.md.

mod backup;
mod capacity;
mod change;
mod check;
mod cluster;
mod completion;
mod database;
mod drill;
mod logs;
mod moves;
mod operations;
mod order;
mod promote;
mod region;
mod report;
mod request;
mod shards;
mod shop;
mod status;
mod terminal;
mod version;

use clap::{Parser, Subcommand};
use cluster::{Cluster, Refusal};
use jiff::{SignedDuration, Span, SpanRelativeTo};
use shop::Shop;
use shop_operator::kubeconfig::Kubeconfig;
use shop_operator::offline;
use std::process::ExitCode;
use terminal::{Format, say};

const NO: u8 = 1;
const UNKNOWN: u8 = 2;

/// Inspect and operate shops that are managed by shop-operator.
#[derive(Parser)]
#[command(
    name = "kubectl-shop",
    bin_name = "kubectl shop",
    version,
    arg_required_else_help = true
)]
#[command(
    after_help = "Exit codes: 0 success; 1 refused, failed or not ready; 2 cluster unreachable, \
                  permission denied or invalid arguments."
)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
    /// Name of the shop; required when the namespace has more than one
    #[arg(long, global = true)]
    shop: Option<String>,
    #[command(flatten)]
    kubeconfig: Kubeconfig,
}

#[derive(Subcommand)]
enum Command {
    /// Show whether the shop is available, what is wrong, and which runbook applies
    Status {
        #[command(flatten)]
        named: Named,
        /// Print the status again whenever it changes
        #[arg(short, long)]
        watch: bool,
        #[command(flatten)]
        format: Format,
    },
    /// Run health checks on the operator and a shop, or preflight checks on a cluster
    Check {
        #[command(flatten)]
        named: Named,
        /// Check, before installation, whether this cluster can run the operator and a shop
        #[arg(long, conflicts_with = "name")]
        pre: bool,
        #[command(flatten)]
        format: Format,
    },
    /// Show the shop's sizing, expected capacity shortages and estimated monthly cost
    Capacity {
        #[command(flatten)]
        named: Named,
        #[command(flatten)]
        format: Format,
    },
    /// List the members of each database with their role, node and replication lag
    Shards(shards::Arguments),
    /// Show the progress of resharding, storage migrations and major version upgrades
    Moves {
        #[command(flatten)]
        named: Named,
        #[command(flatten)]
        format: Format,
    },
    /// List the long-running operations, what they wait for, and how to cancel them
    Operations {
        #[command(flatten)]
        named: Named,
        #[command(flatten)]
        format: Format,
    },
    /// Show an order with its history, payment, stock, emails, events and trace
    Order(order::Arguments),
    /// Search the logs of all components, in chronological order
    Logs(logs::LogsArguments),
    /// Show the traces and log lines of an order or a request
    Trace(logs::TraceArguments),
    /// Write a support bundle that contains no Secrets
    Report(report::Arguments),
    /// Preview what a ShopDeployment would create or change, without applying it
    Plan(offline::PlanArguments),
    /// Open psql on a database, read-only by default
    Psql(database::Psql),
    /// Promote a standby to primary in a planned switchover
    Switchover(database::Switchover),
    /// Force the promotion of a standby after the primary and its synchronous standby were lost; can lose data
    Promote(promote::Promote),
    /// Stop PostgreSQL on a database member and keep it stopped, preserving its data
    Fence(database::Fence),
    /// Show or change which of the shop's two regions is active
    #[command(subcommand)]
    Region(region::Command),
    /// Run failover drills, which inject a fault and measure the recovery
    #[command(subcommand)]
    Drill(drill::Command),
    /// List restore points, or take a backup
    #[command(subcommand)]
    Backup(backup::Command),
    /// Restore the shop, one table or one customer's data from a restore point (PITR)
    Restore(backup::Restore),
    /// Start a rolling restart of a component
    Restart(change::Restart),
    /// Rotate certificates, the certificate authority, passwords or the token signing key
    Rotate(change::Rotate),
    /// Stop all pods of a shop and keep its data
    Suspend(change::Suspend),
    /// Resume a suspended shop
    Resume(change::Resume),
    /// Show the versions of this plugin, the operator and the shops
    Version {
        /// Show only the plugin's version, without contacting a cluster
        #[arg(long)]
        client: bool,
        #[command(flatten)]
        format: Format,
    },
    /// Print the shell completion script; save it as an executable kubectl_complete-shop on your PATH
    Completion,
}

#[derive(clap::Args)]
struct Named {
    /// Name of the shop; required when the namespace has more than one
    #[arg(value_name = "SHOP", conflicts_with = "shop")]
    name: Option<String>,
}

/// What a command prints, and whether that is good news.
struct Answer {
    text: String,
    is_yes: bool,
}

impl From<String> for Answer {
    fn from(text: String) -> Self {
        Self { text, is_yes: true }
    }
}

fn main() -> ExitCode {
    let words = Vec::from_iter(
        std::env::args_os()
            .skip(1)
            .map(|word| word.to_string_lossy().into_owned()),
    );
    if let Some((completion::COMMAND, typed)) = words.split_first().map(|(first, rest)| (first.as_str(), rest)) {
        return tell(async { Ok(completion::complete(typed).await.into()) });
    }
    let arguments = Arguments::parse();
    if let Command::Plan(plan) = &arguments.command {
        return offline::plan(plan, &arguments.kubeconfig, arguments.shop.as_deref());
    }
    tell(run(arguments))
}

fn tell(answer: impl Future<Output = anyhow::Result<Answer>>) -> ExitCode {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let answer = runtime.map_err(anyhow::Error::from).and_then(|runtime| {
        let answer = runtime.block_on(answer);
        // A name that is being looked up must not delay the end.
        runtime.shutdown_background();
        answer
    });
    match answer {
        Ok(Answer { text, is_yes }) => {
            say(&text);
            ExitCode::from(if is_yes { 0 } else { NO })
        }
        Err(error) => {
            terminal::note(format!("error: {error:#}"));
            ExitCode::from(if error.is::<Refusal>() { NO } else { UNKNOWN })
        }
    }
}

async fn run(
    Arguments {
        command,
        shop,
        kubeconfig,
    }: Arguments,
) -> anyhow::Result<Answer> {
    let cluster = async || kubeconfig.client().await.map(Cluster::new);
    let find = async |name: &Option<String>| Shop::find(cluster().await?, name.as_deref().or(shop.as_deref())).await;
    Ok(match command {
        Command::Status {
            named,
            watch: false,
            format,
        } => status::once(&find(&named.name).await?, format).await,
        Command::Status { named, format, .. } => status::watch(find(&named.name).await?, format).await,
        Command::Check { pre: true, format, .. } => check::answer(&check::cluster(&cluster().await?).await?, format),
        Command::Check { named, format, .. } => {
            let shop = find(&named.name).await?;
            let (operator, surroundings) = tokio::join!(shop.operator(cluster::TIMEOUT), check::surroundings(&shop));
            check::answer(&[check::shop(&shop, &operator), surroundings].concat(), format)
        }
        Command::Capacity { named, format } => capacity::show(&find(&named.name).await?, format).await?,
        Command::Shards(it) => shards::show(&find(&it.named.name).await?, &it).await?.into(),
        Command::Moves { named, format } => moves::show(&find(&named.name).await?, format),
        Command::Operations { named, format } => operations::show(&find(&named.name).await?, format),
        Command::Order(it) => order::show(&find(&None).await?, &it).await?,
        Command::Logs(it) => logs::logs(&find(&None).await?, it).await?.into(),
        Command::Trace(it) => logs::trace(&find(&None).await?, it.id).await?.into(),
        Command::Report(it) => report::write(&find(&it.named.name).await?, &it).await?.into(),
        Command::Psql(it) => database::psql(&find(&None).await?, &it, &kubeconfig).await?.into(),
        Command::Switchover(it) => database::switchover(&find(&None).await?, &it).await?.into(),
        Command::Promote(it) => promote::promote(&find(&None).await?, &it).await?.into(),
        Command::Fence(it) => database::fence(&find(&None).await?, &it).await?.into(),
        Command::Region(it) => region::carry_out(&find(&None).await?, it).await?,
        Command::Drill(it) => drill::carry_out(&find(&None).await?, it).await?,
        Command::Backup(it) => backup::carry_out(&find(&None).await?, it).await?.into(),
        Command::Restore(it) => backup::restore(&find(&None).await?, &it).await?.into(),
        Command::Restart(it) => change::restart(&find(&None).await?, &it).await?.into(),
        Command::Rotate(it) => change::rotate(&find(&None).await?, &it).await?.into(),
        Command::Suspend(it) => change::suspend(&find(&it.named.name).await?, &it).await?.into(),
        Command::Resume(it) => change::resume(&find(&it.named.name).await?, &it).await?.into(),
        Command::Version { client: true, format } => version::show(None, format).await?.into(),
        Command::Version { format, .. } => version::show(Some(&cluster().await?), format).await?.into(),
        Command::Completion => completion::SCRIPT.to_owned().into(),
        Command::Plan(_) => unreachable!("it has a runtime of its own"),
    })
}

fn duration(text: &str) -> Result<SignedDuration, &'static str> {
    let span = text.parse::<Span>();
    let duration = span.and_then(|span| span.to_duration(SpanRelativeTo::days_are_24_hours()));
    let duration = duration.ok().filter(SignedDuration::is_positive);
    duration.ok_or("not a duration such as 90s, 15m, 2h or 3d")
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn every_command_has_its_rights_in_the_manual() {
        Arguments::command().debug_assert();
        let manual = include_str!("../../../docs/kubectl-shop.md");
        let (_, rights) = manual.split_once("## RBAC permissions").unwrap();
        for command in Arguments::command().get_subcommands() {
            let row = format!("\n| `{}", command.get_name());
            assert!(rights.contains(&row), "{row}");
        }
    }
}
