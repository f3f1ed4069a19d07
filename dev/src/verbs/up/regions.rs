//! `./shop up --regions 2`: a second cluster and a witness beside the embedded cluster, and the demo shop in both clusters.

use std::time::Duration;

use anyhow::{Context, Result};

use super::embedded::{Platform, demo_of};
use super::steps::{References, SHOP_LIMIT};
use crate::choice::Choice;
use crate::cluster::site::Site;
use crate::cluster::{Cluster, addons, wire};
use crate::failure::Failure;
use crate::kube::{self, Kube};
use crate::place::Place;
use crate::screen::{Screen, Step};
use crate::shop::demo::{self, Demo};
use crate::shop::{install, progress, regions, test_order};
use crate::tools::{self, list};
use crate::wait::{self, Look};

pub const STEPS: usize = 8;

/// The caller holds the lock.
pub fn run(place: &Place, choice: Choice, screen: &Screen<'_>) -> Result<()> {
    let demo = demo_of(&choice);
    let platform = Platform::start(place, choice, &demo.unused_images(), screen)?;
    let west = place.at(Site::West);
    screen.step("west", |step| {
        let cluster = Cluster::new(&west, choice.nodes)?;
        cluster.start_nodes_and_control_plane(&|text| step.say(text))?;
        cluster.start_addon(&addons::DNS_AND_STORAGE, &|text| step.say(text))?;
        step.say("installing the operator");
        install::ensure(&west, &Cluster::kube(&west)?, &platform.references)?;
        Ok(((), "a second cluster with its own operator".into()))
    })?;
    let active = screen.step("shop", |step| {
        apply(place, demo)?;
        let active = wait_until_protected(place, step, &platform.references)?;
        Ok((
            active,
            format!("{} is active, and either region can be lost", active.name()),
        ))
    })?;
    let standby = if active == Site::East { Site::West } else { Site::East };
    screen.step("test order", |step| {
        step.say("placing the order");
        let order = test_order::place(&Cluster::kube(&place.at(active))?, &demo::gateway(&place.at(standby)))?;
        // After a restart, the status is the one from before it until the operators have caught up.
        wait_until_protected(place, step, &platform.references)?;
        Ok(((), format!("through the gateway of {}: {order}", standby.name())))
    })
}

/// Comes before the regions' clusters, in which a shop may resume as soon as they start.
pub fn start_witness_and_wire(place: &Place, choice: Choice, screen: &Screen<'_>) -> Result<()> {
    let witness = place.at(Site::Witness);
    screen.step("witness", |step| {
        Cluster::new(&witness, choice.nodes)?.start_nodes_and_control_plane(&|text| step.say(text))?;
        regions::prepare_witness(&Cluster::kube(&witness)?)?;
        tools::ensure(place, &[&list::TOXIPROXY], &place.log("tools"), &|text| step.say(text))?;
        wire::ensure(place)?;
        Ok((
            (),
            format!("a round trip of {} ms between the sites", wire::ROUND_TRIP_MS),
        ))
    })
}

fn clients(place: &Place) -> Result<[Kube; 2]> {
    let [east, west] = Site::REGIONS.map(|site| Cluster::kube(&place.at(site)));
    Ok([east?, west?])
}

fn apply(place: &Place, demo: Demo) -> Result<()> {
    let [east, west] = clients(place)?;
    regions::apply_secrets(place, &east)?;
    regions::apply_secrets(&place.at(Site::West), &west)?;
    demo::apply(place, &east, demo)?;
    let (limit, pause) = (Duration::from_secs(120), Duration::from_millis(500));
    wait::until_ok("the passwords", limit, pause, || regions::copy_passwords(&east, &west))?;
    demo::apply(place, &west, demo)
}

/// Returns the active region.
fn wait_until_protected(place: &Place, step: &Step<'_>, images: &References) -> Result<Site> {
    let clients = clients(place)?;
    let look = || {
        let (mut shops, mut old) = (Vec::new(), 0);
        for (site, kube) in Site::REGIONS.into_iter().zip(&clients) {
            let missing = || format!("the ShopDeployment no longer exists in {}", site.name());
            shops.push((site, demo::get(kube)?.with_context(missing)?));
            old += progress::with_old_images(&demo::pods(kube)?, images);
        }
        let look = match regions::active_when_protected(&shops) {
            Look::Ready(_) if old > 0 => Look::NotYet(format!("{old} pods still run the previous images")),
            look => look,
        };
        if let Look::NotYet(state) = &look {
            step.say(state);
        }
        Ok(look)
    };
    wait::until("the shop", SHOP_LIMIT, Duration::from_secs(2), look).map_err(|error| {
        let mut told = Failure::of(&error);
        for kube in &clients {
            told.details
                .extend(kube::pod_problems(kube, demo::NAMESPACE).unwrap_or_default());
        }
        told.way_out("see kubectl shop region status --context east, or run ./shop up again to keep waiting")
            .into()
    })
}

/// What to try next.
pub fn hints(place: &Place) -> Vec<(String, &'static str)> {
    vec![
        (
            r#"eval "$(./shop env)""#.into(),
            "kubectl, its plugin and helm on your PATH",
        ),
        ("kubectl shop region status --context west".into(), ""),
        ("./shop site kill east".into(), "the other region takes over"),
        ("./shop down".into(), ""),
        (demo::gateway(place), "the storefront in east"),
        (demo::gateway(&place.at(Site::West)), "the storefront in west"),
    ]
}
