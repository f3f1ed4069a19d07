//! Completion as kubectl asks its plugins for it, in every shell that it completes for: it runs `kubectl_complete-shop`
//! with the words so far, and reads one candidate from each line.

use crate::cluster::{Cluster, within};
use crate::shop::{self, OPTIONAL, Shop};
use crate::{Arguments, drill, shards};
use anyhow::Result;
use clap::{Arg, CommandFactory, FromArgMatches};
use kube::ResourceExt;
use shop_api::drill::Action;
use shop_operator::kubeconfig::Kubeconfig;

pub const COMMAND: &str = "__complete";
pub const SCRIPT: &str = "#!/bin/sh\nexec kubectl-shop __complete \"$@\"\n";
/// The last line: whether the shell offers files as well.
const FILES: &str = ":0\n";
const NO_FILES: &str = ":4\n";

/// The last of `typed` is the word that is being typed. Names are left out when the cluster does not tell them.
pub async fn complete(typed: &[String]) -> String {
    offer(typed, async |kind, before| {
        within(OPTIONAL, names(kind, before)).await.unwrap_or_default()
    })
    .await
}

async fn offer(typed: &[String], names: impl AsyncFn(&str, &[String]) -> Vec<String>) -> String {
    let mut root = Arguments::command();
    root.build();
    let (word, before) = typed
        .split_last()
        .map_or(("", &[][..]), |(word, before)| (word, before));
    let command = before
        .iter()
        .fold(&root, |command, word| command.find_subcommand(word).unwrap_or(command));
    let long = |flag: &Arg| flag.get_long().map(|name| format!("--{name}"));
    let short = |flag: &Arg| flag.get_short().map(|name| format!("-{name}"));
    let wants_value = command.get_arguments().find(|flag| {
        let is_last = [long(flag), short(flag)]
            .iter()
            .flatten()
            .any(|name| Some(name) == before.last());
        is_last && flag.get_action().takes_values()
    });
    let (mut candidates, argument): (Vec<String>, _) = match wants_value {
        Some(flag) if ["file", "from", "kubeconfig"].contains(&flag.get_id().as_str()) => return FILES.into(),
        Some(flag) => (Vec::new(), Some(flag)),
        None if word.starts_with('-') => (command.get_arguments().filter_map(long).collect(), None),
        None => (
            command.get_subcommands().map(|it| it.get_name().to_owned()).collect(),
            command.get_positionals().next(),
        ),
    };
    if let Some(argument) = argument {
        candidates.extend(argument.get_possible_values().iter().map(|it| it.get_name().to_owned()));
        let kinds = argument.get_value_names().unwrap_or_default();
        for kind in kinds.iter().flat_map(|kinds| kinds.split('|')) {
            match kind {
                "ACTION" => candidates.extend(Action::ALL.map(|action| action.to_string())),
                "SHOP" | "DRILL" | "SHARD" | "POD" => candidates.extend(names(kind, before).await),
                _ => {}
            }
        }
    }
    let fitting = candidates.iter().filter(|candidate| candidate.starts_with(word));
    String::from_iter(fitting.map(|candidate| format!("{candidate}\n"))) + NO_FILES
}

/// The cluster and the shop that the words so far mean, although they are no whole command.
fn meant(before: &[String]) -> Result<(Kubeconfig, Option<String>)> {
    let lenient = Arguments::command().ignore_errors(true).no_binary_name(true);
    let found = lenient.try_get_matches_from(before)?;
    Ok((Kubeconfig::from_arg_matches(&found)?, found.get_one("shop").cloned()))
}

async fn names(kind: &str, before: &[String]) -> Result<Vec<String>> {
    let (kubeconfig, wanted) = meant(before)?;
    let cluster = Cluster::new(kubeconfig.client().await?);
    if kind == "SHOP" {
        return Ok(shop::all(&cluster).await?.iter().map(ResourceExt::name_any).collect());
    }
    let shop = Shop::find(cluster, wanted.as_deref()).await?;
    if kind == "DRILL" {
        return Ok(drill::all(&shop).await?.iter().map(ResourceExt::name_any).collect());
    }
    let shards = shards::all(&shop).await?.into_iter();
    Ok(match kind {
        "SHARD" => shards.map(|shard| shard.name).collect(),
        _ => shards.flat_map(|shard| shard.members).map(|it| it.pod).collect(),
    })
}

#[cfg(test)]
mod tests {
    fn words(typed: &str) -> Vec<String> {
        typed.split(' ').map(str::to_owned).collect()
    }

    #[tokio::test]
    async fn commands_flags_values_and_names_are_completed() {
        for (typed, wanted) in [
            ("s", "status shards switchover suspend :4"),
            ("-n shops rotate p", "passwords :4"),
            ("status --wa", "--watch :4"),
            ("status -o ", "text json :4"),
            ("plan -f ", ":0"),
            ("status ", "SHOP :4"),
            ("psql --shop ", "SHOP :4"),
            ("psql ", "SHARD :4"),
            ("switchover orders-0 --to ", "POD :4"),
            ("fence --lift ", "POD :4"),
            ("drill show ", "DRILL :4"),
            ("drill run D", "DRILL :4"),
            ("drill run node", "nodeCut nodeKill :4"),
        ] {
            let found = super::offer(&words(typed), async |kind, _| vec![kind.to_owned()]).await;
            assert_eq!(found.replace('\n', " ").trim(), wanted);
        }
    }

    #[tokio::test]
    async fn names_are_those_of_the_namespace_and_the_shop_that_were_typed() {
        for typed in [
            "-n shops --shop a drill show",
            "drill run -n shops --shop a",
            "switchover orders-0 --shop a -n shops --to",
        ] {
            let (kubeconfig, shop) = super::meant(&words(typed)).unwrap();
            let meant = (kubeconfig.namespace().await, shop);
            assert_eq!(meant, ("shops".into(), Some("a".into())), "{typed}");
        }
    }
}
