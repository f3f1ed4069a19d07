//! The storefront of web/, built in the cache.

use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use super::node;
use crate::place::Place;
use crate::user;

pub const SOURCE: &str = "web";

pub struct Web {
    folder: PathBuf,
    checkout: PathBuf,
}

impl Web {
    pub fn ensure(place: &Place, say: &dyn Fn(&str)) -> Result<Web> {
        Ok(Web {
            folder: node::build(place, "storefront", SOURCE, say)?,
            checkout: place.checkout.clone(),
        })
    }

    /// What goes into the gateway's image.
    pub fn archive(&self) -> PathBuf {
        self.folder.join("web.tar")
    }

    pub fn node(&self, arguments: &[&str]) -> Command {
        let mut node = user::command("node");
        node.args(arguments)
            .current_dir(&self.folder)
            .env("SHOP_CHECKOUT", &self.checkout);
        node
    }
}
