//! What `up` was last asked for in this checkout, so that after `down` or a restart of the machine it means the same.
//! In: flags and what was kept. Out: nodes, size and addresses, or why that cannot be. Lies in `.shop`, beside the
//! cluster it describes, and goes with it.

use std::path::PathBuf;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};

use crate::cluster::address::Family;
use crate::cluster::site::Site;
use crate::failure::Failure;
use crate::place::{Build, Place};
use crate::tools::kubernetes::{HAS_PACKAGES, Kubernetes};
use crate::user;
use crate::verbs::up::{Size, Switch, Up};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Choice {
    pub nodes: u8,
    pub size: Size,
    #[serde(default)]
    pub family: Family,
    /// `None`: by the size of the machine.
    #[serde(default)]
    pub engines: Option<Switch>,
    /// `None`: by the size of the machine.
    #[serde(default)]
    pub backups: Option<Switch>,
    /// A cluster that was created before this field existed was compiled from source.
    #[serde(default = "from_source")]
    pub kubernetes: Kubernetes,
    #[serde(default)]
    pub is_release: bool,
    /// The demo shop has not been given its storefront pictures and observability yet.
    #[serde(default)]
    pub is_minimal: bool,
    #[serde(default)]
    pub has_two_regions: bool,
}

fn from_source() -> Kubernetes {
    Kubernetes::FromSource
}

const DEFAULT: Choice = Choice {
    nodes: 3,
    size: Size::Small,
    family: Family::Ipv4,
    engines: None,
    backups: None,
    kubernetes: Kubernetes::DEFAULT,
    is_release: false,
    is_minimal: true,
    has_two_regions: false,
};

/// Two clusters and their shops must fit one machine.
const TWO_REGIONS: Choice = Choice {
    nodes: 1,
    size: Size::Tiny,
    engines: Some(Switch::Off),
    backups: Some(Switch::Off),
    has_two_regions: true,
    ..DEFAULT
};

impl Choice {
    /// What is asked for, else what was kept, else the usual.
    pub fn make(place: &Place, flags: &Up) -> Result<Choice> {
        let kept = kept(place);
        let chosen = choose(choose_regions(kept, flags)?, flags.nodes, flags.size, flags.ipv6)?;
        // The data of etcd and containerd belong to their versions.
        let created = kept
            .filter(|_| place.state().join("etcd").exists())
            .map(|it| it.kubernetes);
        Ok(Choice {
            engines: flags.engines.or(chosen.engines),
            backups: flags.backups.or(chosen.backups),
            kubernetes: choose_version(created, flags.kubernetes.unwrap_or(chosen.kubernetes))?,
            is_release: flags.release || (chosen.is_release && !flags.debug),
            ..chosen
        })
    }

    pub fn build(&self) -> Build {
        if self.is_release { Build::Release } else { Build::Quick }
    }

    /// On two cores, the first backups delay writes so much that primaries are fenced.
    pub fn has_backups(&self) -> bool {
        let has_room =
            self.size != Size::Lean && std::thread::available_parallelism().is_ok_and(|cpus| cpus.get() >= 4);
        self.backups.map_or(has_room, |asked| asked == Switch::On)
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
            (Some(Switch::Off), _) => Some("they are turned off".into()),
            (None, Size::Tiny | Size::Lean) => Some("a demo of this size does not include them".into()),
            (None, _) => (processors < LEAST.0 || gib < LEAST.1).then(|| {
                format!(
                    "they need {} CPUs and {} GiB of memory, and this machine has {processors} and {gib}",
                    LEAST.0, LEAST.1
                )
            }),
        }
    }

    pub fn keep(&self, place: &Place) -> Result<()> {
        user::make_folder(&place.state())?;
        user::write_private(&file(place), &serde_json::to_vec(self)?).context("cannot save the selected options")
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

pub fn has_two_regions(place: &Place) -> bool {
    kept(place).unwrap_or(DEFAULT).has_two_regions
}

/// For the commands that are written for the demo shop in one region.
pub fn require_one_region(place: &Place) -> Result<(), Failure> {
    let flags = Up {
        regions: Some(1),
        ..Up::default()
    };
    choose_regions(kept(place), &flags).map(drop)
}

pub fn sites(place: &Place) -> &'static [Site] {
    if has_two_regions(place) {
        &Site::ALL
    } else {
        &[Site::East]
    }
}

/// The version of Kubernetes that this checkout's cluster has or will have.
pub fn kubernetes(place: &Place) -> Kubernetes {
    kept(place).unwrap_or(DEFAULT).kubernetes
}

/// How the binaries in this checkout's cluster were compiled.
pub fn build(place: &Place) -> Build {
    kept(place).unwrap_or(DEFAULT).build()
}

fn choose_version(created: Option<Kubernetes>, asked: Kubernetes) -> Result<Kubernetes, Failure> {
    if !HAS_PACKAGES && asked != Kubernetes::FromSource {
        let what = format!("Kubernetes {} is available for x86-64 only", asked.name());
        return Err(Failure::new(what).way_out("omit --kubernetes"));
    }
    match created.filter(|it| *it != asked) {
        Some(created) => Err(only_anew(
            &format!("Kubernetes {}, but {} was requested", created.name(), asked.name()),
            &format!("--kubernetes {}", asked.name()),
        )),
        None => Ok(asked),
    }
}

/// Returns the choice that the other flags change.
fn choose_regions(kept: Option<Choice>, flags: &Up) -> Result<Option<Choice>, Failure> {
    let has_two = kept.is_some_and(|kept| kept.has_two_regions);
    let wants_two = flags.regions.map_or(has_two, |regions| regions == 2);
    match (kept, has_two, wants_two) {
        (Some(_), false, true) => return Err(only_anew("one region, but two were requested", "--regions 2")),
        (_, true, false) => return Err(only_anew("two regions, but this command needs one", "--regions 1")),
        (_, false, false) => return Ok(kept),
        _ => {}
    }
    let conflicts = [
        (flags.ipv6, "--ipv6"),
        (flags.nodes.is_some_and(|nodes| nodes > 1), "--nodes"),
        (flags.size.is_some_and(|size| size != Size::Tiny), "--size"),
        (flags.engines == Some(Switch::On), "--engines on"),
        (flags.backups == Some(Switch::On), "--backups on"),
    ];
    match conflicts.iter().find(|(is_given, _)| *is_given) {
        Some((_, flag)) => Err(Failure::new(
            "each of two regions has one IPv4 node and a tiny shop without engines or backups",
        )
        .way_out(format!("omit {flag}"))),
        None => Ok(kept.or(Some(TWO_REGIONS))),
    }
}

fn choose(kept: Option<Choice>, nodes: Option<u8>, size: Option<Size>, ipv6: bool) -> Result<Choice, Failure> {
    let before = kept.unwrap_or(DEFAULT);
    let nodes = nodes.unwrap_or(before.nodes);
    // Pods and volumes belong to nodes, and the cluster remembers them while it is down.
    if let Some(kept) = kept.filter(|kept| nodes < kept.nodes) {
        let what = format!("{} nodes, but {nodes} were requested", kept.nodes);
        return Err(only_anew(&what, &format!("--nodes {nodes}")));
    }
    // Certificates and Services hold addresses.
    if ipv6 && kept.is_some_and(|kept| kept.family != Family::Ipv6) {
        return Err(only_anew("IPv4 addresses, but IPv6 was requested", "--ipv6"));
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
        family: if ipv6 { Family::Ipv6 } else { before.family },
        ..before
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

    const KEPT: Choice = Choice {
        nodes: 5,
        size: Size::Tiny,
        family: Family::Ipv6,
        engines: Some(Switch::On),
        ..DEFAULT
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
    fn a_cluster_keeps_its_number_of_regions() {
        let asking = |regions| Up {
            regions,
            ..Up::default()
        };
        assert_eq!(choose_regions(None, &asking(Some(2))).unwrap(), Some(TWO_REGIONS));
        assert_eq!(choose_regions(None, &asking(None)).unwrap(), None);
        assert_eq!(
            choose_regions(Some(TWO_REGIONS), &asking(None)).unwrap(),
            Some(TWO_REGIONS)
        );
        for (kept, regions) in [(DEFAULT, 2), (TWO_REGIONS, 1)] {
            let refused = choose_regions(Some(kept), &asking(Some(regions))).unwrap_err();
            assert!(refused.way_out.unwrap().contains(&format!("--regions {regions}")));
        }
    }

    #[test]
    fn two_regions_refuse_what_they_cannot_run() {
        let flags = Up {
            engines: Some(Switch::On),
            ..Up::default()
        };
        let refused = choose_regions(Some(TWO_REGIONS), &flags).unwrap_err();
        assert_eq!(refused.way_out.unwrap(), "omit --engines on");
        assert!(choose_regions(Some(DEFAULT), &flags).is_ok());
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
    fn a_cluster_keeps_its_version_of_kubernetes() {
        let refused = choose_version(Some(Kubernetes::Usual), Kubernetes::FromSource).unwrap_err();
        assert!(refused.way_out.unwrap().contains("./shop up --kubernetes 1.37"));
        assert!(choose_version(None, Kubernetes::FromSource).is_ok());
    }

    #[test]
    fn a_choice_of_before_there_was_ipv6_is_still_read() {
        let kept: Choice = serde_json::from_str(r#"{"nodes":3,"size":"small"}"#).unwrap();
        let expected = Choice {
            kubernetes: Kubernetes::FromSource,
            is_minimal: false,
            ..DEFAULT
        };
        assert_eq!(kept, expected);
    }

    #[test]
    fn a_choice_is_found_again() {
        let folder = tempfile::tempdir().unwrap();
        let place = Place {
            checkout: folder.path().to_path_buf(),
            cache: folder.path().join("cache"),
            build: Build::Release,
            site: Site::East,
        };
        std::fs::create_dir(place.state()).unwrap();
        KEPT.keep(&place).unwrap();
        assert_eq!(Choice::make(&place, &Up::default()).unwrap(), KEPT);
        assert_eq!(family(&place), Family::Ipv6);
    }
}
