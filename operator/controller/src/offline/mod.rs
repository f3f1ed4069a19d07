//! `shop-operator crd` and `shop-operator plan`: what the operator would do, printed without doing it. In come files (and,
//! when asked, the cluster, read only), out goes text or JSON. Writes nothing anywhere.

mod before;
mod unknown_fields;

use crate::kubeconfig::Kubeconfig;
use crate::prices::read_prices;
use anyhow::Context as _;
use clap::ValueEnum;
use serde_json::Value;
use shop_api::ShopDeployment;
use shop_plan::decide::{self, Planned, Refused};
use shop_plan::explain::{Explanation, Sizing, explain, to_its_end};
use shop_plan::inputs::Images;
use shop_plan::validation::Problem;
use shop_plan::{Inputs, Observed};
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const INVALID_SPEC: u8 = 1;
const USAGE: u8 = 2;

/// Exit code: 0 the plan was printed, 1 the spec is invalid (all problems are printed), 2 anything else went wrong.
#[derive(clap::Args)]
pub struct PlanArguments {
    /// YAML or JSON file with one ShopDeployment, `-` for standard input.
    #[arg(short, long)]
    file: PathBuf,
    /// Compare with the plan of this older file.
    #[arg(long, conflicts_with = "against")]
    from: Option<PathBuf>,
    /// Compare with the objects in the cluster (read-only).
    #[arg(long, value_enum)]
    against: Option<Against>,
    /// Output format.
    #[arg(short, long, value_enum, default_value = "text")]
    output: Output,
    /// Also show the formula of each sizing figure, and the itemized cost.
    #[arg(long)]
    explain: bool,
    /// YAML file with a price list [default: the installed operator's with --against cluster, otherwise the chart's].
    #[arg(long)]
    prices: Option<PathBuf>,
    /// Images the operator was installed with, as JSON [default: the installed operator's with --against cluster,
    /// otherwise placeholders].
    #[arg(long, env = "SHOP_OPERATOR_IMAGES", value_parser = crate::images)]
    images: Option<Images>,
    /// Comma-separated image pull Secrets for the shop's pods [default: the installed operator's with --against cluster
    /// and without --images, otherwise none].
    #[arg(
        long,
        env = "SHOP_OPERATOR_IMAGE_PULL_SECRETS",
        value_delimiter = ',',
        requires = "images"
    )]
    image_pull_secrets: Vec<String>,
    /// Namespace in which the operator is installed.
    #[arg(long, env = "SHOP_OPERATOR_NAMESPACE", default_value = "shop-system")]
    operator_namespace: String,
}

#[derive(Clone, Copy, ValueEnum)]
enum Against {
    Cluster,
}

#[derive(Clone, Copy, ValueEnum)]
enum Output {
    Text,
    Json,
}

pub(crate) fn print_crd() -> ExitCode {
    let each = [shop_api::crd(), shop_api::drill_crd()].map(|crd| serde_saphyr::to_string(&crd));
    match each.into_iter().collect::<Result<Vec<_>, _>>() {
        Ok(yaml) => said(&yaml.join("---\n")),
        Err(error) => failed(&anyhow::Error::from(error)),
    }
}

pub(crate) fn print_completion(shell: clap_complete::Shell, command: &mut clap::Command) -> ExitCode {
    let mut script = Vec::new();
    let name = command.get_name().to_owned();
    clap_complete::generate(shell, command, name, &mut script);
    said(&String::from_utf8_lossy(&script))
}

/// `name`: of the shop that the file has to hold.
pub fn plan(arguments: &PlanArguments, kubeconfig: &Kubeconfig, name: Option<&str>) -> ExitCode {
    match explained(arguments, kubeconfig, name) {
        Ok(Ok(explanation)) => match text(&explanation, arguments) {
            Ok(text) => said(&text),
            Err(error) => failed(&error),
        },
        Ok(Err(problems)) => {
            eprintln!("{}: the spec is invalid:", arguments.file.display());
            problems.iter().for_each(|problem| eprintln!("  {problem}"));
            ExitCode::from(INVALID_SPEC)
        }
        Err(error) => failed(&error),
    }
}

fn failed(error: &anyhow::Error) -> ExitCode {
    eprintln!("error: {error:#}");
    ExitCode::from(USAGE)
}

/// Whoever has read enough and closed the pipe, such as `head`, is no failure.
fn said(text: &str) -> ExitCode {
    let mut out = std::io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() != ErrorKind::BrokenPipe => failed(&anyhow::anyhow!("cannot print: {error}")),
        _ => ExitCode::SUCCESS,
    }
}

fn text(explanation: &Explanation, arguments: &PlanArguments) -> anyhow::Result<String> {
    Ok(match arguments.output {
        Output::Text if arguments.explain => format!("{explanation}\n{}", explanation.sizing.capacity),
        Output::Text => explanation.to_string(),
        Output::Json => serde_json::to_string_pretty(explanation)? + "\n",
    })
}

type Checked<T> = Result<T, Vec<Problem>>;

fn explained(
    arguments: &PlanArguments,
    kubeconfig: &Kubeconfig,
    name: Option<&str>,
) -> anyhow::Result<Checked<Explanation>> {
    let mut inputs = Inputs {
        images: arguments.images.clone().unwrap_or_else(default_images),
        image_pull_secrets: arguments.image_pull_secrets.clone(),
        operator_namespace: arguments.operator_namespace.clone(),
        prices: Ok(read_prices(arguments.prices.as_deref()).map_err(anyhow::Error::msg)?),
        ..default_inputs()
    };
    let mut capacity_before = None;
    let namespace = before::runtime()?.block_on(kubeconfig.namespace());
    let mut shop = match read(&arguments.file, &namespace)? {
        Ok(shop) => shop,
        Err(problems) => return Ok(Err(problems)),
    };
    // A preview of the edit that adds a region is the same in both regions, except for names.
    inputs.region = shop.spec.multi_region.as_ref().map(|it| it.preferred_region.clone());
    for (flag, given, written) in [
        ("--shop", name, &shop.metadata.name),
        ("--namespace", kubeconfig.namespace.as_deref(), &shop.metadata.namespace),
    ] {
        let written = written.as_deref().unwrap_or_default();
        anyhow::ensure!(
            given.is_none_or(|given| given == written),
            "{flag} must be {written}, as in the file"
        );
    }
    let (before, seen) = match (&arguments.from, arguments.against) {
        (Some(old), _) => {
            let old = match read(old, &namespace)? {
                Ok(old) => old,
                Err(problems) => return Ok(Err(problems)),
            };
            same_shop(&old, &shop)?;
            match decided(&old, &inputs, &Observed::nothing())? {
                Ok(planned) => {
                    capacity_before = Some(planned.plan.capacity.clone());
                    shop.status = Some(before::status_of(&planned.shop));
                    before::of_plan(&planned.plan)
                }
                Err(problems) => return Ok(Err(problems)),
            }
        }
        (None, Some(Against::Cluster)) => {
            if arguments.images.is_none() {
                (inputs.images, inputs.image_pull_secrets) =
                    before::installed(kubeconfig, &arguments.operator_namespace)?;
            }
            let (before, seen) = before::of_cluster(kubeconfig, &mut shop)?;
            if arguments.prices.is_none() {
                let read = async { anyhow::Ok(before::prices(kubeconfig.client().await?, &shop, &inputs).await) };
                inputs.prices = before::runtime()?.block_on(read)?;
            }
            let running = decide::with_accepted_spec(&shop, &seen);
            capacity_before = running.and_then(|it| Some(decided(&it, &inputs, &seen).ok()?.ok()?.plan.capacity));
            (before, seen)
        }
        (None, None) => (Vec::new(), Observed::nothing()),
    };
    let decided = decided(&shop, &inputs, &seen)?;
    Ok(decided.map(|planned| Explanation {
        sizing: Sizing {
            before: capacity_before,
            ..Sizing::of(&shop, &inputs, &planned)
        },
        ..explain(&planned.shop, &to_its_end(&planned, &seen), &before)
    }))
}

/// Of a shop in a cluster. It reads no Secret.
pub async fn sizing(client: kube::Client, shop: &ShopDeployment) -> anyhow::Result<Sizing> {
    let mut inputs = default_inputs();
    inputs.prices = before::prices(client.clone(), shop, &inputs).await;
    let seen = before::shape_of(client.clone(), shop).await?;
    let refusal = match decided(shop, &inputs, &seen)? {
        Ok(planned) => return Ok(Sizing::of(shop, &inputs, &planned)),
        Err(problems) => format!("its spec is {}", Refused::Invalid(problems).summary()),
    };
    let running = before::as_accepted(client, shop).await.context(refusal.clone())?;
    let planned = decided(&running, &inputs, &seen)?.ok().context(refusal.clone())?;
    let mut sizing = Sizing::of(&running, &inputs, &planned);
    sizing
        .doubts
        .push(format!("this shows the shop as it currently runs, because {refusal}"));
    Ok(sizing)
}

/// Names do not change, so two of them are two shops, between which nothing can be compared.
fn same_shop(old: &ShopDeployment, new: &ShopDeployment) -> anyhow::Result<()> {
    let name = |shop: &ShopDeployment| {
        let namespace = shop.metadata.namespace.as_deref().unwrap_or_default();
        format!("{namespace}/{}", shop.metadata.name.as_deref().unwrap_or_default())
    };
    let (old, new) = (name(old), name(new));
    anyhow::ensure!(
        old == new,
        "--from is shop {old}, --file is shop {new}: give an older version of the same shop"
    );
    Ok(())
}

fn decided(shop: &ShopDeployment, inputs: &Inputs, seen: &Observed) -> anyhow::Result<Checked<Planned>> {
    let planned = decide::validated(shop, inputs, seen)
        .and_then(|valid| decide::planned(valid, seen))
        .and_then(|planned| decide::checked(planned, seen));
    match planned {
        Ok(planned) => Ok(Ok(planned)),
        Err(Refused::Invalid(problems)) => Ok(Err(problems)),
        Err(Refused::Blocked(why)) => anyhow::bail!(why),
    }
}

fn default_inputs() -> Inputs {
    Inputs {
        images: default_images(),
        image_pull_secrets: Vec::new(),
        version: crate::VERSION.to_owned(),
        operator_namespace: "shop-system".into(),
        region: None,
        prices: read_prices(None),
        now: jiff::Timestamp::now(),
    }
}

/// Stand-ins, when nobody says which images an installation has.
fn default_images() -> Images {
    Images::named(|name| format!("shop/{name}:{}", crate::VERSION))
}

fn read(file: &Path, namespace: &str) -> anyhow::Result<Checked<ShopDeployment>> {
    let text = if file == Path::new("-") {
        std::io::read_to_string(std::io::stdin())
    } else {
        std::fs::read_to_string(file)
    };
    let text = text.with_context(|| format!("cannot read {}", file.display()))?;
    parse(&text, namespace).with_context(|| file.display().to_string())
}

fn parse(text: &str, namespace: &str) -> anyhow::Result<Checked<ShopDeployment>> {
    let mut documents: Vec<Value> = serde_saphyr::from_multiple(text).context("not YAML")?;
    let kind = documents.first().and_then(|first| first["kind"].as_str());
    let lack = format!(
        "contains {} where a ShopDeployment is expected",
        kind.unwrap_or("nothing")
    );
    documents.retain(|document| document["kind"] == "ShopDeployment");
    let value = documents.pop().context(lack)?;
    anyhow::ensure!(documents.is_empty(), "contains more than one ShopDeployment");
    let problems = unknown_fields::unknown_fields(&value);
    if !problems.is_empty() {
        return Ok(Err(problems));
    }
    let mut shop: ShopDeployment =
        serde_path_to_error::deserialize(value).map_err(|error| anyhow::anyhow!("{error}"))?;
    shop.metadata.namespace.get_or_insert_with(|| namespace.to_owned());
    Ok(Ok(shop))
}

#[cfg(test)]
mod tests;
