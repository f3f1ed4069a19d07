//! Completion as kubectl asks its plugins for it, in every shell that it completes for: it runs `kubectl_complete-shop`
//! with the words so far, and reads one candidate from each line.

use clap::{Arg, Command};

pub const COMMAND: &str = "__complete";
pub const SCRIPT: &str = "#!/bin/sh\nexec kubectl-shop __complete \"$@\"\n";
/// The last line: whether the shell offers files as well.
const FILES: &str = ":0\n";
const NO_FILES: &str = ":4\n";

/// The last of `typed` is the word that is being typed.
pub fn complete(mut root: Command, typed: &[String]) -> String {
    root.build();
    let (word, before) = typed
        .split_last()
        .map_or(("", &[][..]), |(word, before)| (word, before));
    let command = before
        .iter()
        .fold(&root, |command, word| command.find_subcommand(word).unwrap_or(command));
    let long = |flag: &Arg| flag.get_long().map(|name| format!("--{name}"));
    let short = |flag: &Arg| flag.get_short().map(|name| format!("-{name}"));
    let values = |of: &Arg| Vec::from_iter(of.get_possible_values().iter().map(|it| it.get_name().to_owned()));
    let wants_value = command.get_arguments().find(|flag| {
        let is_last = [long(flag), short(flag)]
            .iter()
            .flatten()
            .any(|name| Some(name) == before.last());
        is_last && flag.get_action().takes_values()
    });
    let candidates = match wants_value {
        Some(flag) if ["file", "from", "kubeconfig"].contains(&flag.get_id().as_str()) => return FILES.into(),
        Some(flag) => values(flag),
        None if word.starts_with('-') => command.get_arguments().filter_map(long).collect(),
        None => {
            let commands = command.get_subcommands().map(|it| it.get_name().to_owned());
            commands.chain(command.get_positionals().flat_map(values)).collect()
        }
    };
    let fitting = candidates.iter().filter(|candidate| candidate.starts_with(word));
    String::from_iter(fitting.map(|candidate| format!("{candidate}\n"))) + NO_FILES
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    #[test]
    fn commands_flags_and_their_values_are_completed() {
        for (typed, wanted) in [
            ("s", "status shards switchover suspend :4"),
            ("-n shops rotate p", "passwords :4"),
            ("status --wa", "--watch :4"),
            ("status -o ", "text json :4"),
            ("plan -f ", ":0"),
        ] {
            let words = Vec::from_iter(typed.split(' ').map(str::to_owned));
            let found = super::complete(crate::Arguments::command(), &words);
            assert_eq!(found.replace('\n', " ").trim(), wanted);
        }
    }
}
