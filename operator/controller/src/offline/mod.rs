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
mod tests {
    use super::*;

    fn shop(text: &str, namespace: &str) -> ShopDeployment {
        parse(text, namespace).expect("a shop").expect("known fields")
    }

    #[test]
    fn a_value_that_cannot_be_read_is_named() {
        let text = "{kind: ShopDeployment, metadata: {name: a}, spec: {audience: {products: -5}}}";
        let error = parse(text, "a").unwrap_err().to_string();
        assert!(
            error.starts_with("spec.audience.products: neither a positive"),
            "{error}"
        );
    }

    #[test]
    fn a_tiny_shop_that_grows_is_explained_to_the_end() {
        let of = |users: &str, seen: &Observed| {
            let text = format!(
                "kind: ShopDeployment\nmetadata: {{name: a}}\nspec: {{audience: {{dailyActiveUsers: {users}}}}}"
            );
            decided(&shop(&text, "a"), &default_inputs(), seen).unwrap().unwrap()
        };
        let (objects, mut seen) = before::of_plan(&of("10k", &Observed::nothing()).plan);
        let running = objects.iter().filter_map(|it| serde_json::from_value(it.clone()).ok());
        seen.deployments = shop_plan::Seen::Known(running.collect());
        let grown = of("11k", &seen);
        let changes = explain(&grown.shop, &to_its_end(&grown, &seen), &objects).changes;
        let told = Vec::from_iter(
            changes
                .iter()
                .map(|it| format!("{:?} {} {}", it.verb, it.kind, it.component)),
        );
        for change in [
            "Create Deployment service/order",
            "Change ConfigMap gateway",
            "Delete Deployment service/all-in-one",
        ] {
            assert!(told.iter().any(|it| it == change), "{change}: {told:?}");
        }
    }

    #[test]
    fn the_shop_is_found_among_other_documents() {
        let (tiny, other) = (include_str!("../../../../examples/tiny.yaml"), "kind: FailoverDrill\n");
        let found = shop(&format!("{other}---\n{tiny}---\n{other}"), "default");
        assert_eq!(found.spec, shop(tiny, "default").spec);
        let error = parse(&format!("{tiny}---\n{tiny}"), "default").expect_err("two shops");
        assert_eq!(error.to_string(), "contains more than one ShopDeployment");
    }

    #[test]
    fn a_file_with_something_else_is_named_as_such() {
        let error = parse("apiVersion: v1\nkind: Pod\n", "default").expect_err("no shop");
        assert_eq!(error.to_string(), "contains Pod where a ShopDeployment is expected");
    }

    #[test]
    fn a_shop_without_namespace_gets_the_one_asked_for() {
        let text = "apiVersion: shop-operator.io/v1alpha1\nkind: ShopDeployment\nmetadata: {name: demo}\nspec: {}\n";
        let shop = shop(text, "shops");
        assert_eq!(shop.metadata.namespace.as_deref(), Some("shops"));
    }

    #[test]
    fn two_shops_are_not_compared() {
        let shop = |name: &str| {
            let text = format!(
                "kind: ShopDeployment\napiVersion: shop-operator.io/v1alpha1\nmetadata: {{name: {name}}}\nspec: {{}}\n"
            );
            self::shop(&text, "default")
        };
        assert!(same_shop(&shop("demo"), &shop("demo")).is_ok());
        let error = same_shop(&shop("demo"), &shop("other")).expect_err("two shops");
        assert!(error.to_string().contains("default/demo") && error.to_string().contains("default/other"));
    }

    #[test]
    fn fewer_standbys_are_explained_although_no_postgres_is_asked() {
        let shop = |replicas: u16| {
            let spec = format!("{{postgres: {{orders: {{shards: 1, replicas: {replicas}}}}}}}");
            let head = "kind: ShopDeployment\napiVersion: shop-operator.io/v1alpha1\nmetadata: {name: demo}";
            self::shop(&format!("{head}\nspec: {spec}\n"), "default")
        };
        let inputs = default_inputs();
        let first = decided(&shop(2), &inputs, &Observed::nothing())
            .expect("planned")
            .expect("valid");
        let (objects, seen) = before::of_plan(&first.plan);
        let later = decided(&shop(1), &inputs, &seen).expect("planned").expect("valid");
        let explained = explain(&later.shop, &later.plan, &objects).to_string();
        assert!(explained.contains("replicas: 3 → 2"), "{explained}");
    }

    #[test]
    fn a_file_with_all_optional_databases_does_not_differ_from_itself() {
        use clap::Parser;
        #[derive(Parser)]
        struct Command {
            #[command(flatten)]
            arguments: PlanArguments,
        }
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/large.yaml");
        let arguments = Command::parse_from(["plan", "--file", file, "--from", file]).arguments;
        let found = explained(&arguments, &Kubeconfig::default(), None).expect("planned");
        let found = found.expect("valid");
        assert!(found.changes.is_empty() && found.sizing.kept.is_empty(), "{found}");
        assert_eq!(found.sizing.before, Some(found.sizing.capacity));
    }

    #[test]
    fn a_plan_from_nothing_creates_and_the_same_again_changes_nothing() {
        let text = "apiVersion: shop-operator.io/v1alpha1\nkind: ShopDeployment\nmetadata: {name: demo}\nspec: {}\n";
        let shop = shop(text, "default");
        let inputs = default_inputs();
        let first = decided(&shop, &inputs, &Observed::nothing())
            .expect("planned")
            .expect("valid");
        assert!(explain(&first.shop, &first.plan, &[]).unchanged == 0);
        let (objects, seen) = before::of_plan(&first.plan);
        let later = decided(&shop, &inputs, &seen).expect("planned").expect("valid");
        let again = explain(&later.shop, &later.plan, &objects);
        assert!(again.changes.is_empty(), "{again}");
    }
}
