//! What `up` was last asked for in this checkout, so that after `down` or a restart of the machine it means the same.
//! In: flags and what was kept. Out: nodes, size and addresses, or why that cannot be. Lies in `.shop`, beside the
//! cluster it describes, and goes with it.

use std::path::PathBuf;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};

use crate::cluster::address::Family;
use crate::failure::Failure;
use crate::place::Place;
use crate::verbs::up::{Size, Switch};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub nodes: u8,
    pub size: Size,
    #[serde(default)]
    pub family: Family,
    /// `None`: by the size of the machine.
    #[serde(default)]
    pub engines: Option<Switch>,
}

const DEFAULT: Choice = Choice {
    nodes: 3,
    size: Size::Small,
    family: Family::Ipv4,
    engines: None,
};

impl Choice {
    /// What is asked for, else what was kept, else the usual.
    pub fn make(place: &Place, nodes: Option<u8>, size: Option<Size>, ipv6: bool) -> Result<Choice> {
        Ok(choose(kept(place), nodes, size, ipv6)?)
    }

    /// Why the demo has neither Kafka nor OpenSearch; `None`: it has both.
    pub fn without_engines(&self) -> Option<String> {
        const LEAST: (usize, u64) = (4, 12);
        let processors = std::thread::available_parallelism().map_or(1, usize::from);
        let memory = std::fs::read_to_string("/proc/meminfo").unwrap_or_default();
        let gib = memory
            .split_whitespace()
            .nth(1)
            .and_then(|kib| kib.parse::<u64>().ok())
            .unwrap_or_default()
            >> 20;
        match (self.engines, self.size) {
            (Some(Switch::On), _) => None,
            (Some(Switch::Off), _) => Some("they were switched off".into()),
            (None, Size::Tiny | Size::Lean) => Some("this size goes without".into()),
            (None, _) => (processors < LEAST.0 || gib < LEAST.1).then(|| {
                format!(
                    "this machine has {processors} processors and {gib} GiB, of {} and {} that they want",
                    LEAST.0, LEAST.1
                )
            }),
        }
    }

    pub fn keep(&self, place: &Place) -> Result<()> {
        std::fs::write(file(place), serde_json::to_vec(self)?).context("cannot note what was chosen")
    }
}

fn file(place: &Place) -> PathBuf {
    place.state().join("choice.json")
}

fn kept(place: &Place) -> Option<Choice> {
    let text = std::fs::read(file(place)).ok()?;
    serde_json::from_slice(&text).ok()
}

/// What addresses this checkout's cluster has.
pub fn family(place: &Place) -> Family {
    kept(place).unwrap_or(DEFAULT).family
}

fn choose(kept: Option<Choice>, nodes: Option<u8>, size: Option<Size>, ipv6: bool) -> Result<Choice, Failure> {
    let before = kept.unwrap_or(DEFAULT);
    let nodes = nodes.unwrap_or(before.nodes);
    // Pods and volumes belong to nodes, and the cluster remembers them while it is down.
    if let Some(kept) = kept.filter(|kept| nodes < kept.nodes) {
        let what = format!("{} nodes, {nodes} were asked for", kept.nodes);
        return Err(only_anew(&what, &format!("--nodes {nodes}")));
    }
    // Certificates and Services hold addresses.
    if ipv6 && kept.is_some_and(|kept| kept.family != Family::Ipv6) {
        return Err(only_anew("IPv4 addresses, IPv6 was asked for", "--ipv6"));
    }
    // Shards of orders and of Redis stay as they were made.
    match (kept.map(|kept| kept.size), size) {
        (Some(Size::Small | Size::Medium), Some(Size::Lean)) => {
            return Err(only_anew("a shop with more shards than a lean one", "--size lean"));
        }
        (Some(Size::Lean), Some(Size::Small | Size::Medium)) => {
            return Err(only_anew("a lean shop, which cannot get more shards", "--size small"));
        }
        _ => {}
    }
    Ok(Choice {
        nodes,
        size: size.unwrap_or(before.size),
        engines: before.engines,
        family: if ipv6 { Family::Ipv6 } else { before.family },
    })
}

/// What a cluster has as long as it exists.
fn only_anew(what: &str, flag: &str) -> Failure {
    Failure::new(format!("this checkout's cluster has {what}")).way_out(format!(
        "./shop down --purge, then ./shop up {flag}; that deletes the shops with their data"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::place::Build;

    const KEPT: Choice = Choice {
        nodes: 5,
        size: Size::Tiny,
        family: Family::Ipv6,
        engines: Some(Switch::On),
    };

    #[test]
    fn what_is_not_asked_for_stays_as_it_was() {
        assert_eq!(choose(None, None, None, false).unwrap(), DEFAULT);
        assert_eq!(choose(Some(KEPT), None, None, false).unwrap(), KEPT);
        let grown = Choice {
            nodes: 6,
            size: Size::Small,
            ..KEPT
        };
        assert_eq!(choose(Some(KEPT), Some(6), Some(Size::Small), true).unwrap(), grown);
    }

    #[test]
    fn a_cluster_does_not_lose_nodes() {
        let refused = choose(Some(KEPT), Some(4), None, false).unwrap_err();
        assert!(refused.way_out.unwrap().contains("--nodes 4"));
        assert_eq!(choose(None, Some(1), None, false).unwrap().nodes, 1);
    }

    #[test]
    fn a_shop_keeps_its_shards() {
        let lean = choose(None, None, Some(Size::Lean), false).unwrap();
        for (kept, size) in [(lean, Size::Small), (DEFAULT, Size::Lean)] {
            let refused = choose(Some(kept), None, Some(size), false).unwrap_err();
            assert!(refused.way_out.unwrap().contains("--purge"));
        }
    }

    #[test]
    fn a_cluster_keeps_its_kind_of_addresses() {
        let refused = choose(Some(DEFAULT), None, None, true).unwrap_err();
        assert!(refused.way_out.unwrap().contains("./shop up --ipv6"));
        assert_eq!(choose(None, None, None, true).unwrap().family, Family::Ipv6);
    }

    #[test]
    fn a_choice_of_before_there_was_ipv6_is_still_read() {
        let kept: Choice = serde_json::from_str(r#"{"nodes":3,"size":"small"}"#).unwrap();
        assert_eq!(kept, DEFAULT);
    }

    #[test]
    fn a_choice_is_found_again() {
        let folder = tempfile::tempdir().unwrap();
        let place = Place {
            checkout: folder.path().to_path_buf(),
            cache: folder.path().join("cache"),
            build: Build::Release,
        };
        std::fs::create_dir(place.state()).unwrap();
        KEPT.keep(&place).unwrap();
        assert_eq!(Choice::make(&place, None, None, false).unwrap(), KEPT);
        assert_eq!(family(&place), Family::Ipv6);
    }
}
