//! `./shop load | audit`: runs `shop-load` of this workspace (compiled like the services) against the demo shop.
//! In: its arguments, passed through. Out: its own words and its exit. What it needs to know it gets as environment.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;

use anyhow::{Context, Result};

use crate::datastores;
use shop_dev::cluster::Cluster;
use shop_dev::cluster::address::host_port;
use shop_dev::images;
use shop_dev::kube::Kube;
use shop_dev::owner;
use shop_dev::place::{Build, Place};
use shop_dev::shop::demo;
use shop_dev::user;

#[derive(clap::Args, Debug)]
pub struct ShopLoadArgs {
    /// Arguments for shop-load; use -- --help to list them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    pub args: Vec<String>,
}

impl ShopLoadArgs {
    pub fn asks_for_help(&self) -> bool {
        self.args.iter().any(|arg| arg == "--help" || arg == "-h")
    }
}

pub fn run(place: &Place, verb: &str, passed: &ShopLoadArgs) -> Result<()> {
    let help = passed.asks_for_help();
    if !help {
        owner::running(place)?;
    }
    let program = program(place)?;
    let mut command = if help {
        user::command(program)
    } else {
        command(place, &Cluster::kube(place)?, &program)?
    };
    run_or_exit(command.arg(verb).args(&passed.args))
}

/// If `shop-load` fails, this process ends with the same exit code.
pub fn run_or_exit(command: &mut Command) -> Result<()> {
    let ended = command.status().context("cannot start shop-load")?;
    if !ended.success() {
        // It has said why.
        std::process::exit(ended.code().unwrap_or(1));
    }
    Ok(())
}

/// Figures of mostly unoptimised binaries say nothing about a release.
pub fn warn_of_quick_build(place: &Place) {
    if place.build != Build::Release {
        eprintln!(
            "shop: this cluster runs unoptimised binaries; for meaningful figures, first run ./shop up --release"
        );
    }
}

/// Where the logs of acknowledged orders are.
pub fn folder(place: &Place) -> PathBuf {
    place.state().join("load")
}

/// The program with its environment; verb and arguments are still to come.
pub fn command(place: &Place, kube: &Kube, program: &Path) -> Result<Command> {
    let folder = folder(place);
    user::make_folder(&folder)?;
    let (map_file, databases_file) = (folder.join("shard-map.json"), folder.join("databases.json"));
    let map = datastores::shard_map(kube)?;
    datastores::write(&map_file, &map)?;
    datastores::write(&databases_file, &datastores::databases(kube, &map)?)?;
    let certificate = folder.join("certificate");
    let is_encrypted = datastores::copy_certificate(kube, &certificate)?;
    let mut command = user::command(program);
    command
        .envs(is_encrypted.then_some(("SHOP_LOAD_TLS", certificate)))
        .env("SHOP_LOAD_GATEWAY", demo::gateway(place))
        .env("SHOP_LOAD_SHARD_MAP", map_file)
        .env("SHOP_LOAD_DATABASES", databases_file)
        .env("SHOP_LOAD_DIR", &folder)
        .envs(passwords(kube)?)
        .envs(brokers(kube, is_encrypted)?);
    Ok(command)
}

/// The same for all rounds of a soak: finding it reads every source file, and after an edit compiles.
pub fn program(place: &Place) -> Result<PathBuf> {
    static FOUND: OnceLock<PathBuf> = OnceLock::new();
    if let Some(found) = FOUND.get().filter(|found| found.is_file()) {
        return Ok(found.clone());
    }
    binary(place, "shop-load").inspect(|found| drop(FOUND.set(found.clone())))
}

pub fn binary(place: &Place, name: &str) -> Result<PathBuf> {
    images::program(place, name, &place.log("programs"))
}

/// Variables and the keys of the Secret they hold.
const PASSWORDS: &[(&str, &str)] = &[
    ("SHOP_LOAD_ORDERS_PASSWORD", "orders-password"),
    ("SHOP_LOAD_CATALOG_PASSWORD", "catalog-password"),
    ("SHOP_LOAD_PAYMENTS_PASSWORD", "payments-password"),
    ("SHOP_LOAD_RABBITMQ_PASSWORD", "rabbitmq-admin"),
    ("SHOP_LOAD_REDIS_PASSWORD", "redis-password"),
    ("SHOP_LOAD_LOGIN_SUFFIX", "login-suffix"),
    ("SHOP_LOAD_TOKEN_SEED", "token-seed"),
];

fn passwords(kube: &Kube) -> Result<Vec<(&'static str, String)>> {
    let secrets = datastores::secrets(kube)?;
    let value = |(variable, key): &(&'static str, &str)| {
        let value = secrets
            .get(*key)
            .with_context(|| format!("the shop's Secret has no key {key}"))?;
        Ok((*variable, value.clone()))
    };
    let inventory = secrets.get("inventory-password").cloned();
    let inventory = inventory.map(|password| Ok(("SHOP_LOAD_INVENTORY_PASSWORD", password)));
    PASSWORDS.iter().map(value).chain(inventory).collect()
}

fn brokers(kube: &Kube, is_encrypted: bool) -> Result<Vec<(&'static str, String)>> {
    let rabbit = datastores::addresses(kube, "rabbitmq")?;
    let redis = datastores::addresses(kube, "redis")?;
    let mut variables = vec![
        ("SHOP_LOAD_RABBITMQ_USER", "operator".to_string()),
        ("SHOP_LOAD_REDIS_USER", "shop".to_string()),
        (
            "SHOP_LOAD_REDIS_MODE",
            if redis.len() > 1 { "cluster" } else { "single" }.to_string(),
        ),
    ];
    // One that is away just now is left out: what needs it says so.
    if let Some(address) = rabbit.first() {
        let (scheme, port) = if is_encrypted {
            ("https", 15671)
        } else {
            ("http", 15672)
        };
        variables.push(("SHOP_LOAD_RABBITMQ", format!("{scheme}://{}", host_port(address, port))));
    }
    if !redis.is_empty() {
        let all: Vec<String> = redis.iter().map(|address| host_port(address, 6379)).collect();
        variables.push(("SHOP_LOAD_REDIS_ADDRESSES", all.join(",")));
    }
    Ok(variables)
}
