//! Which installation of the operator manages a shop. Two that apply the same shop would undo each other's changes for
//! ever, so one of them records itself in the shop's status and all others leave the shop alone. Comes in: the shop and
//! the installation that asks. Goes out: what it may do.
//! See docs/decisions/one-installation-per-shop.md.

use serde_json::json;
use shop_api::ShopDeployment;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Manager {
    /// The one that asks.
    This,
    /// None, or one that the spec replaces by the one that asks: the status has to name it before anything is applied.
    Vacant,
    Other(String),
}

pub fn manager(shop: &ShopDeployment, installation: &str) -> Manager {
    let wanted = shop.spec.managed_by.as_deref();
    let recorded = shop.status.as_ref().and_then(|status| status.managed_by.as_deref());
    match wanted.or(recorded) {
        Some(other) if other != installation => Manager::Other(other.to_owned()),
        _ if recorded == Some(installation) => Manager::This,
        _ => Manager::Vacant,
    }
}

/// What a person reads who wonders why an installation does nothing for this shop.
pub fn managed_elsewhere(shop: &ShopDeployment, other: &str, installation: &str) -> String {
    let name = shop.metadata.name.as_deref().unwrap_or_default();
    let namespace = shop.metadata.namespace.as_deref().unwrap_or_default();
    let patch = json!({"spec": {"managedBy": installation}});
    format!(
        "{other} manages this shop, so {installation} ignores it. If {other} no longer exists or should hand the \
         shop over: kubectl patch shop {name} -n {namespace} --type merge -p '{patch}'"
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::deployment;
    use shop_api::ShopDeploymentStatus;

    const BLUE: &str = "blue/shop-operator";
    const GREEN: &str = "green/shop-operator";

    fn shop(wanted: Option<&str>, recorded: Option<&str>) -> ShopDeployment {
        let mut shop = deployment("{}");
        shop.spec.managed_by = wanted.map(str::to_owned);
        shop.status = Some(ShopDeploymentStatus {
            managed_by: recorded.map(str::to_owned),
            ..ShopDeploymentStatus::default()
        });
        shop
    }

    #[test]
    fn the_first_one_manages_it_until_the_spec_names_another() {
        let other = |name: &str| Manager::Other(name.to_owned());
        let cases = [
            (None, None, Manager::Vacant, Manager::Vacant),
            (None, Some(BLUE), Manager::This, other(BLUE)),
            (Some(BLUE), None, Manager::Vacant, other(BLUE)),
            (Some(BLUE), Some(BLUE), Manager::This, other(BLUE)),
            (Some(GREEN), Some(BLUE), other(GREEN), Manager::Vacant),
            (Some("gone/x"), Some(BLUE), other("gone/x"), other("gone/x")),
        ];
        for (wanted, recorded, blue, green) in cases {
            let shop = shop(wanted, recorded);
            assert_eq!(manager(&shop, BLUE), blue, "blue: {wanted:?}, {recorded:?}");
            assert_eq!(manager(&shop, GREEN), green, "green: {wanted:?}, {recorded:?}");
        }
        assert_eq!(manager(&deployment("{}"), BLUE), Manager::Vacant, "without a status");
    }

    #[test]
    fn the_way_to_take_a_shop_over_is_told() {
        assert_eq!(
            managed_elsewhere(&shop(None, Some(BLUE)), BLUE, GREEN),
            "blue/shop-operator manages this shop, so green/shop-operator ignores it. If blue/shop-operator no longer \
             exists or should hand the shop over: kubectl patch shop demo -n default --type merge -p \
             '{\"spec\":{\"managedBy\":\"green/shop-operator\"}}'"
        );
    }
}
