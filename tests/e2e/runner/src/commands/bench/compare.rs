//! Benchmarks the demo with two sets of images in turn, so that a drift in the machine's speed affects both alike.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::Target;
use super::images::Images;
use crate::commands::load;
use shop_dev::kube::Kube;
use shop_dev::shop::{demo, progress};
use shop_dev::user;
use shop_dev::wait::{self, Look};

const SIDES: [&str; 2] = ["before", "after"];
const ROLLOUT_TIMEOUT: Duration = Duration::from_secs(30 * 60);
/// Before each run. New pods and the previous load cause extra work for a while, which is not idle cost.
const REST: Duration = Duration::from_secs(60);

pub fn run(target: &Target, sides: [&Images; 2], pairs: u32) -> Result<()> {
    ensure!(
        !demo::is_one_process(&target.kube)?,
        "a comparison requires separate services: run ./shop up --size small"
    );
    let original = demo::get(&target.kube)?.context("there is no demo shop: run ./shop up")?;
    let started = jiff::Timestamp::now().strftime("%Y%m%d-%H%M%S").to_string();
    let folder = load::folder(&target.place).join(format!("comparison-{started}"));
    user::make_folder(&folder)?;
    let measured = measure(target, &sides.map(|images| images.patch(&original)), pairs, &folder);
    let restored = roll_out(&target.kube, &Images::default().patch(&original));

    let mut command = user::command(&target.generator);
    command.arg("compare").arg("--json").arg(folder.join("comparison.json"));
    for (side, files) in SIDES.into_iter().zip(measured?) {
        command.arg(format!("--{side}")).args(files);
    }
    load::run_or_exit(&mut command)?;
    screen_line!("The results are in {}.", folder.display());
    restored
}

/// Returns the result files of each side. The side that goes first alternates from pair to pair.
fn measure(target: &Target, patches: &[Value; 2], pairs: u32, folder: &Path) -> Result<[Vec<PathBuf>; 2]> {
    let mut files = [Vec::new(), Vec::new()];
    let mut order = [0_usize, 1];
    for pair in 1..=pairs {
        for side in order {
            let name = SIDES[side];
            screen_line!("\npair {pair} of {pairs}: {name}");
            roll_out(&target.kube, &patches[side])?;
            std::thread::sleep(REST);
            let file = folder.join(format!("{name}-{pair}.json"));
            let mut command = target.command()?;
            command.env("SHOP_LOAD_ROUNDS", "1").arg("--json").arg(&file);
            let status = command.status().context("cannot start shop-load")?;
            ensure!(status.success(), "the benchmark of --{name} failed");
            files[side].push(file);
        }
        order.reverse();
    }
    Ok(files)
}

/// Returns when the shop has settled and its old pods are gone.
fn roll_out(kube: &Kube, patch: &Value) -> Result<()> {
    let patch = patch.to_string();
    kube.run(&[
        "-n",
        demo::NAMESPACE,
        "patch",
        "shop",
        demo::NAME,
        "--type=merge",
        "-p",
        &patch,
    ])?;
    wait::until(
        "the rollout of the images",
        ROLLOUT_TIMEOUT,
        Duration::from_secs(3),
        || {
            let shop = demo::get(kube)?.context("the demo shop was deleted")?;
            if let Some(reason) = progress::unsettled(&shop) {
                return Ok(Look::NotYet(reason));
            }
            let pods = demo::pods(kube)?;
            let terminating = pods.iter().find(|pod| pod["metadata"]["deletionTimestamp"].is_string());
            Ok(match terminating {
                Some(pod) => Look::NotYet(format!("pod {} is terminating", pod["metadata"]["name"])),
                None => Look::Ready(()),
            })
        },
    )
}
