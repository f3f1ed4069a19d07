//! `./shop overhead --gateway`: has `shop-load` compare one of the demo's gateways with a bare Envoy in the same pod.

use std::path::Path;

use anyhow::{Context, Result, ensure};

use crate::commands::load::{self, ShopLoadArgs};
use crate::fault::Injected;
use shop_dev::kube::Kube;
use shop_dev::place::Place;

pub fn compare(place: &Place, kube: &Kube, program: &Path, passed: &ShopLoadArgs) -> Result<()> {
    for scope in ["none", "Local", "Global"] {
        screen_line!("\nrate limit: {scope}");
        let bare = Injected::new(place, "bare-envoy", &[scope], &place.log("overhead"))?;
        let mut bench = load::command(place, kube, program)?;
        bench.args(["bench", "--bare", bare.facts.get("URL").context("it has no address")?]);
        ensure!(
            bench.args(&passed.args).status()?.success(),
            "they could not be compared"
        );
        bare.undo()?;
    }
    Ok(())
}
