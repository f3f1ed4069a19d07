//! `./shop fleet`: builds what tests/fleet/run.py needs, and runs it for each operator. See docs/many-shops.md.

use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use shop_dev::place::{Build, Place};
use shop_dev::tools::{self, list};
use shop_dev::{command, images, user};

#[derive(clap::Args, Debug)]
pub struct Fleet {
    /// Numbers of shops at which to measure, in ascending order
    #[arg(long, value_delimiter = ',', default_value = "10,100,1000", value_parser = clap::value_parser!(u16).range(1..=5000))]
    pub shops: Vec<u16>,
    #[arg(long, value_delimiter = ',', default_value = "shop-operator,cloudnative-pg", value_parser = ["shop-operator", "cloudnative-pg"])]
    pub operators: Vec<String>,
    /// Minutes to wait for convergence at each number of shops
    #[arg(long, default_value_t = 30)]
    pub minutes: u16,
}

/// Name, module, its checksum, and the program in it. Both are under Apache-2.0. Not among the pins of dev/tools, whose
/// libraries they would change.
const MODULES: [[&str; 4]; 2] = [
    [
        "kwok",
        "sigs.k8s.io/kwok@v0.8.0",
        "h1:OTIOTwgROqPMovcTwxICx2eYQ4AwLpSx5EpjbDKF4SQ=",
        "./cmd/kwok",
    ],
    [
        "cloudnative-pg",
        "github.com/cloudnative-pg/cloudnative-pg@v1.30.0",
        "h1:fnhVq44xXx97MNiuvJsPrX1vSjYbgdyBK5MSGfdHdp0=",
        "./cmd/manager",
    ],
];

pub fn run(place: &Place, flags: &Fleet) -> Result<()> {
    ensure!(
        flags.shops.is_sorted_by(|one, next| one < next),
        "--shops must be in ascending order"
    );
    let mut given = json!({
        "counts": flags.shops,
        "minutes": flags.minutes,
        "logs": place.logs(),
        "crds": place.checkout.join("crds"),
        "shop-operator": operator(place)?,
    });
    let needed = [
        &list::ETCD,
        &list::API_SERVER,
        &list::CONTROLLER_MANAGER,
        &list::SCHEDULER,
        &list::KUBECTL,
    ];
    tools::ensure(place, &needed, &place.log("fleet"), &|_| ())?;
    for tool in needed {
        given[tool.name] = json!(tools::path(place, tool)?);
    }
    for module @ [name, ..] in MODULES {
        let [source, program] = build(place, module)?;
        given[format!("{name} source")] = json!(source);
        given[name] = json!(program);
    }
    screen_line!(
        "| operator | resources | pods | converged, s | MiB | MiB at most | millicores | requests/s at rest | requests for an edit |"
    );
    screen_line!("|---|--:|--:|--:|--:|--:|--:|--:|--:|");
    for operator in &flags.operators {
        given["operator"] = json!(operator);
        let mut script = Command::new("unshare");
        script.args(["--net", "--pid", "--mount-proc", "--kill-child", "python3"]);
        script
            .arg(place.checkout.join("tests/fleet/run.py"))
            .arg(given.to_string());
        ensure!(script.status()?.success(), "{operator} was not measured");
    }
    Ok(())
}

/// The same binary as in a release's image.
fn operator(place: &Place) -> Result<PathBuf> {
    let release = Place {
        build: Build::Release,
        ..place.clone()
    };
    images::program(&release, "shop-operator", &place.log("fleet"))
}

/// Its source and its program.
fn build(place: &Place, [name, module, sum, package]: [&str; 4]) -> Result<[PathBuf; 2]> {
    let mut download = user::command("go");
    download.current_dir("/").args(["mod", "download", "-json", module]);
    let found: Value = serde_json::from_str(&command::output(&mut download)?)?;
    ensure!(found["Sum"] == sum, "{module} has the checksum {}", found["Sum"]);
    let source = PathBuf::from(found["Dir"].as_str().context("the module has no directory")?);
    let program = place.tools().join(module.replace('/', "-")).join(name);
    if !program.is_file() {
        screen_line!("building {module}");
        let mut go = user::command("go");
        go.current_dir(&source).envs([("CGO_ENABLED", "0"), ("GOGC", "400")]);
        go.args([
            "build",
            "-trimpath",
            "-gcflags=all=-dwarf=false",
            "-ldflags=-s -w",
            "-o",
        ]);
        command::logged(go.arg(&program).arg(package), &place.log("fleet"))?;
    }
    Ok([source, program])
}
