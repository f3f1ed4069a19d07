//! The demo shop in two regions. It is set up by the steps of docs/regions.md and docs/automatic-region-failover.md.

use anyhow::{Context, Result};
use serde_json::{Value, json};

use super::{demo, progress};
use crate::choice;
use crate::cluster::address::{API_PORT, GATEWAY_PORT, LINK_PORT};
use crate::cluster::site::Site;
use crate::cluster::{Cluster, kubeconfig, pki};
use crate::kube::{self, Kube};
use crate::owner;
use crate::place::Place;
use crate::wait::Look;

const LINK_SECRET: &str = "demo-link";
/// The name of the Secret in each region, and of the namespace at the witness's site.
const WITNESS: &str = "demo-witness";
/// The Secrets that the first region generates.
const PASSWORDS: [&str; 2] = ["demo-secrets", "demo-secrets-in-use"];

/// The demo's `spec.multiRegion`.
pub fn section() -> Value {
    let regions = Site::REGIONS.map(|site| {
        let address = site.public_address();
        let gateway = format!("http://{address}:{GATEWAY_PORT}");
        json!({"name": site.name(), "address": address, "port": LINK_PORT, "gatewayUrl": gateway})
    });
    json!({
        "regions": regions,
        "preferredRegion": Site::East.name(),
        "link": {"secretRef": {"name": LINK_SECRET}, "serviceType": "NodePort", "nodePort": LINK_PORT},
        "standby": "Serving",
        "replication": "Synchronous",
        "witness": {"kubeconfigSecretRef": {"name": WITNESS}},
    })
}

/// Allows the regions to keep their record at the witness's site.
pub fn prepare_witness(witness: &Kube) -> Result<()> {
    const RBAC: &str = "rbac.authorization.k8s.io";
    let (version, metadata) = (
        format!("{RBAC}/v1"),
        json!({"name": pki::REGIONS, "namespace": WITNESS}),
    );
    witness.apply(&[
        json!({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": WITNESS}}),
        json!({"apiVersion": version, "kind": "Role", "metadata": metadata,
            "rules": [{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "create", "update"]}]}),
        json!({"apiVersion": version, "kind": "RoleBinding", "metadata": metadata,
            "roleRef": {"apiGroup": RBAC, "kind": "Role", "name": pki::REGIONS},
            "subjects": [{"apiGroup": RBAC, "kind": "User", "name": pki::REGIONS}]}),
    ])
}

/// Stores the link's certificate and the witness's kubeconfig in the region of `place`.
pub fn apply_secrets(place: &Place, region: &Kube) -> Result<()> {
    let folder = place.state().join("link");
    pki::ensure_links(&folder, &place.log("pki"))?;
    let (name, read) = (place.site.name(), |file: &str| pki::base64(&folder.join(file)));
    let mut link = secret(LINK_SECRET);
    link["data"] = json!({
        "ca.crt": read("ca.crt")?,
        "tls.crt": read(&format!("{name}.crt"))?,
        "tls.key": read(&format!("{name}.key"))?,
    });
    let mut witness = secret(WITNESS);
    witness["stringData"] = json!({"kubeconfig": witness_kubeconfig(place)?.to_string()});
    region.apply(&[link, witness])
}

fn secret(name: &str) -> Value {
    json!({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "namespace": demo::NAMESPACE}})
}

fn witness_kubeconfig(place: &Place) -> Result<Value> {
    let server = format!("https://{}:{API_PORT}", Site::Witness.public_address());
    let (mut cluster, user) = kubeconfig::embedded_credentials(&place.at(Site::Witness).pki(), &server, pki::REGIONS)?;
    cluster["tls-server-name"] = json!("kubernetes");
    let mut config = kubeconfig::document(
        &[kubeconfig::Context {
            name: WITNESS,
            cluster,
            user,
        }],
        WITNESS,
    );
    config["contexts"][0]["context"]["namespace"] = json!(WITNESS);
    Ok(config)
}

/// Copies the passwords that the west lacks. Fails while the east has not generated them.
pub fn copy_passwords(east: &Kube, west: &Kube) -> Result<()> {
    for name in PASSWORDS {
        if west.get(demo::NAMESPACE, "secret", name)?.is_some() {
            continue;
        }
        let original = east.get(demo::NAMESPACE, "secret", name)?;
        let original = original.with_context(|| format!("region east has no Secret {name}"))?;
        let mut copy = secret(name);
        copy["data"] = original["data"].clone();
        for field in ["labels", "annotations"] {
            copy["metadata"][field] = original["metadata"][field].clone();
        }
        west.create(&copy)?;
    }
    Ok(())
}

/// The same checkout, at the site whose shop takes orders. A site that is cut off can still claim that, at a lower epoch.
pub fn at_active(place: &Place) -> Place {
    let epoch = |site: Site| {
        let shop = demo::get(&Cluster::kube(&place.at(site)).ok()?).ok()??;
        let region = &shop["status"]["region"];
        region["epoch"].as_u64().filter(|_| region["phase"] == "Active")
    };
    if choice::has_two_regions(place) && owner::running(place).is_ok() && epoch(Site::West) > epoch(Site::East) {
        place.at(Site::West)
    } else {
        place.clone()
    }
}

/// The active region, as soon as it is Ready, both regions have settled, and either could be lost.
pub fn active_when_protected(shops: &[(Site, Value)]) -> Look<Site> {
    let phase = |shop: &Value| shop["status"]["region"]["phase"].as_str().unwrap_or("new").to_owned();
    let waits_for = |shop: &Value| {
        let is_observed = shop["status"]["observedGeneration"] == shop["metadata"]["generation"];
        if !is_observed || (phase(shop) == "Active" && !progress::is_ready(shop)) {
            return Some(progress::line(shop));
        }
        if !kube::is_true(shop, "RegionRedundant") {
            let message = kube::condition_of(shop, "RegionRedundant").and_then(|it| it["message"].as_str());
            return Some(message.map_or_else(|| progress::line(shop), str::to_owned));
        }
        progress::rollout(shop)
    };
    let waiting = shops
        .iter()
        .find_map(|(site, shop)| Some(format!("{} is {}: {}", site.name(), phase(shop), waits_for(shop)?)));
    match (waiting, shops.iter().find(|(_, shop)| phase(shop) == "Active")) {
        (None, Some((site, _))) => Look::Ready(*site),
        (waiting, _) => Look::NotYet(waiting.unwrap_or_else(|| "no region is active".into())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shop(phase: &str, is_ready: bool, is_redundant: bool) -> Value {
        let status = |is_true: bool| if is_true { "True" } else { "False" };
        json!({"metadata": {"generation": 1}, "status": {"observedGeneration": 1, "region": {"phase": phase}, "conditions": [
            {"type": "Ready", "status": status(is_ready)},
            {"type": "RegionRedundant", "status": status(is_redundant), "message": "orders-0 is not in sync"},
        ]}})
    }

    fn look(east: Value, west: Value) -> Result<Site, String> {
        match active_when_protected(&[(Site::East, east), (Site::West, west)]) {
            Look::Ready(site) => Ok(site),
            Look::NotYet(state) => Err(state),
        }
    }

    #[test]
    fn the_active_region_need_not_be_the_preferred_one() {
        let (active, standby) = (shop("Active", true, true), shop("Standby", false, true));
        assert_eq!(look(active.clone(), standby.clone()), Ok(Site::East));
        assert_eq!(look(standby.clone(), active), Ok(Site::West));
        assert_eq!(look(standby.clone(), standby), Err("no region is active".into()));
    }

    #[test]
    fn a_shop_that_is_unprotected_or_not_ready_is_waited_for() {
        assert_eq!(
            look(shop("Active", true, true), shop("Standby", false, false)),
            Err("west is Standby: orders-0 is not in sync".into())
        );
        assert!(look(shop("Active", false, true), shop("Standby", false, true)).is_err());
    }
}
