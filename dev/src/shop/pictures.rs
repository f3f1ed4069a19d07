//! Pictures for the demo's products: web/demo draws them, and uploads them as a merchant would.

use anyhow::Result;

use super::account::Account;
use crate::command;
use crate::kube::Kube;
use crate::place::Place;
use crate::tools::web::Web;

/// For those of the `newest` products that have none.
pub fn draw(place: &Place, kube: &Kube, gateway: &str, newest: u32) -> Result<()> {
    let mut script = Web::ensure(place, &|_| ())?.node(&["demo/fill.js", &newest.to_string()]);
    let token = Account::new(kube, gateway, "merchant")?.token(gateway)?;
    command::logged(
        script.env("SHOP_URL", gateway).env("SHOP_TOKEN", token),
        &place.log("pictures"),
    )
}
