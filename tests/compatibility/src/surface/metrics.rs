//! Metric names and help texts. Many metrics appear only in a running shop, so they are read from the source code, in
//! which every name is one literal: no helper adds a prefix.

use crate::{Lines, source};
use anyhow::{Result, ensure};
use regex::Regex;
use std::collections::BTreeMap;

/// Who exports a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exporter {
    Operator,
    Services,
    Collector,
    Engines,
    RecordingRules,
}

const OWN: &str = r#""((?:shop|http_server|process_resident)_[a-z0-9_]+)""#;
const DATASTORE: &str = r#"["']((?:pg|pgbouncer|redis)_[a-z0-9_]+)["']"#;
const RULE: &str = r"record: (shop:[a-z0-9_:]+)";

/// The code that defines metrics, and the pattern of a name in it.
const SOURCES: [(Exporter, &str, &str); 10] = [
    (Exporter::Operator, "operator/controller/src", OWN),
    (Exporter::Services, "services", OWN),
    (Exporter::Collector, "operator/collector/src", OWN),
    (
        Exporter::Collector,
        "operator/drivers/src/postgres/pooler.rs",
        DATASTORE,
    ),
    (
        Exporter::Collector,
        "operator/drivers/src/postgres/statistics.rs",
        DATASTORE,
    ),
    (
        Exporter::Collector,
        "operator/drivers/src/postgres/statistics.sql",
        DATASTORE,
    ),
    (
        Exporter::Collector,
        "operator/drivers/src/redis/statistics.rs",
        DATASTORE,
    ),
    (Exporter::Engines, "images/kafka", OWN),
    (Exporter::Engines, "images/opensearch", OWN),
    (Exporter::RecordingRules, "charts/shop-operator/files/alerts.yaml", RULE),
];

/// Names a collector within its registry; it has no samples.
const NOT_A_METRIC: &str = "shop_part";

/// A string literal that starts like a sentence, unlike a label.
const SENTENCE: &str = r#""([A-Z0-9][^"]*)""#;

/// Help texts by metric name; empty where the source has none.
pub type Metrics = BTreeMap<String, String>;

pub fn lines() -> Result<Lines> {
    let mut lines = Lines::new();
    for (_, path, pattern) in SOURCES {
        lines.extend(defined_at(path, pattern)?.into_keys());
    }
    Ok(lines)
}

pub fn of(exporter: Exporter) -> Result<Metrics> {
    let mut metrics = Metrics::new();
    for (_, path, pattern) in SOURCES.into_iter().filter(|source| source.0 == exporter) {
        for (name, help) in defined_at(path, pattern)? {
            add(&mut metrics, name, help);
        }
    }
    Ok(metrics)
}

fn defined_at(path: &str, pattern: &str) -> Result<Metrics> {
    let metrics = defined_in(&source::production_code(path)?, pattern)?;
    ensure!(
        !metrics.is_empty(),
        "{path} no longer defines metrics: update SOURCES in {}",
        file!()
    );
    Ok(metrics)
}

fn defined_in(files: &[String], pattern: &str) -> Result<Metrics> {
    let (pattern, finder) = (Regex::new(pattern)?, HelpFinder::new()?);
    let mut metrics = Metrics::new();
    for code in files {
        for found in pattern.captures_iter(code) {
            if let Some(literal) = found.get(0).filter(|_| &found[1] != NOT_A_METRIC) {
                let help = finder.find(&code[..literal.start()], &code[literal.end()..]);
                add(&mut metrics, found[1].to_owned(), help.unwrap_or_default());
            }
        }
    }
    Ok(metrics)
}

fn add(metrics: &mut Metrics, name: String, help: String) {
    let known = metrics.entry(name).or_default();
    if known.is_empty() {
        *known = help;
    }
}

/// Finds the help text from the code before and after the literal of a name.
struct HelpFinder {
    literal: Regex,
    variable: Regex,
    sentence: Regex,
}

impl HelpFinder {
    fn new() -> Result<Self> {
        Ok(Self {
            literal: Regex::new(&format!(r#"^,\s*(?:"(?:counter|gauge)",\s*)?{SENTENCE}"#))?,
            variable: Regex::new(r"^,\s*([a-z_]+)\s*[,)]")?,
            sentence: Regex::new(&format!(r"^[\s(]*{SENTENCE}"))?,
        })
    }

    fn find(&self, before: &str, after: &str) -> Option<String> {
        let found = if let Some(found) = self.literal.captures(after) {
            // new("name", "Help")
            found
        } else if let Some(variable) = self.variable.captures(after) {
            // let help = "Help"; new("name", help)
            let bindings = [format!("let {} ", &variable[1]), format!("let ({},", &variable[1])];
            let start = bindings
                .iter()
                .filter_map(|binding| before.rfind(binding.as_str()))
                .max()?;
            let (_, value) = before[start..].split_once('=')?;
            self.sentence.captures(value)?
        } else {
            // let name = "name"; new(name, "Help")
            let binding = before.strip_suffix(" = ")?.trim_end_matches(": &str");
            let (_, variable) = binding.rsplit_once(' ')?;
            let (_, arguments) = after.split_once(format!("{variable},").as_str())?;
            self.sentence.captures(arguments)?
        };
        // A backslash at the end of a line continues the literal.
        let words = found[1].split_whitespace().filter(|word| *word != "\\");
        Some(Vec::from_iter(words).join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::release::breaks;

    #[test]
    fn a_renamed_metric_is_rejected() {
        let names = |code: &str| Lines::from_iter(defined_in(&[code.to_owned()], OWN).unwrap().into_keys());
        let (old, new) = (names(r#"gauge("shop_lag")"#), names(r#"gauge("shop_lag_seconds")"#));
        assert_eq!(breaks(&old, &new), ["missing: shop_lag"]);
    }

    #[test]
    fn a_help_text_is_found_wherever_it_is_written_and_a_label_is_none() {
        let code = r#"
            gauge("shop_a", "Of a");
            let help = "Of b";
            counters(registry, "shop_b", help, "outcome");
            const NAME: &str = "shop_c";
            new(NAME, "Of c");
            add("shop_d", "label");
        "#;
        let metrics = defined_in(&[code.to_owned()], OWN).unwrap();
        assert_eq!(Vec::from_iter(metrics.into_values()), ["Of a", "Of b", "Of c", ""]);
    }
}
