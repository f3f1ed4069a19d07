//! The kubeconfigs of the daemons and of the user, made from the certificates of [`super::pki`].

use std::path::Path;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use super::address::Family;
use super::pki::base64;
use super::site::Site;
use crate::place::Place;
use crate::user;

const CONTEXT: &str = "shop-dev";

/// A kubeconfig for a daemon that holds a certificate.
pub(super) fn write_for_daemon(file: &Path, folder: &Path, holder: &str, server: &str) -> Result<()> {
    let config = document(
        &[Context {
            name: CONTEXT,
            cluster: json!({"server": server, "certificate-authority": folder.join("ca.crt")}),
            user: json!({
                "client-certificate": folder.join(format!("{holder}.crt")),
                "client-key": folder.join(format!("{holder}.key")),
            }),
        }],
        CONTEXT,
    );
    std::fs::write(file, serde_json::to_vec_pretty(&config)?)
        .with_context(|| format!("cannot write {}", file.display()))
}

/// The admin's, for the user: keys lie in it, as the files are root's alone. Of several sites, each one that has
/// certificates gets a context with its name.
pub fn write_for_admin(place: &Place, sites: &[Site], family: Family) -> Result<()> {
    let named = sites
        .iter()
        .filter(|_| sites.len() > 1)
        .map(|site| (site.name(), *site));
    let mut contexts = Vec::new();
    for (name, site) in [(CONTEXT, Site::East)].into_iter().chain(named) {
        let folder = place.at(site).pki();
        if folder.join("admin.crt").is_file() {
            let (cluster, user) = embedded_credentials(&folder, &site.api_server(family), "admin")?;
            contexts.push(Context { name, cluster, user });
        }
    }
    // kubectl rewrites the file as YAML when the user chooses a context.
    let previous = std::fs::read_to_string(place.kubeconfig()).unwrap_or_default();
    let previous: Value = serde_saphyr::from_str(&previous).unwrap_or_default();
    let chosen = contexts.iter().find(|it| previous["current-context"] == it.name);
    let config = document(&contexts, chosen.map_or(CONTEXT, |it| it.name));
    user::write_private(&place.kubeconfig(), &serde_json::to_vec_pretty(&config)?)
}

/// The cluster and the user of a kubeconfig that needs no other file.
pub fn embedded_credentials(folder: &Path, server: &str, holder: &str) -> Result<(Value, Value)> {
    let data = |name: &str| base64(&folder.join(name));
    let (certificate, key) = (data(&format!("{holder}.crt"))?, data(&format!("{holder}.key"))?);
    Ok((
        json!({"server": server, "certificate-authority-data": data("ca.crt")?}),
        json!({"client-certificate-data": certificate, "client-key-data": key}),
    ))
}

/// A context of a kubeconfig, with a cluster and a user of the same name.
pub struct Context<'a> {
    pub name: &'a str,
    pub cluster: Value,
    pub user: Value,
}

/// JSON is YAML.
pub fn document(contexts: &[Context<'_>], current: &str) -> Value {
    let list = |entry: fn(&Context<'_>) -> Value| Value::from_iter(contexts.iter().map(entry));
    json!({
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": list(|it| json!({"name": it.name, "cluster": it.cluster})),
        "users": list(|it| json!({"name": it.name, "user": it.user})),
        "contexts": list(|it| json!({"name": it.name, "context": {"cluster": it.name, "user": it.name}})),
        "current-context": current,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_users_kubeconfig_has_every_site_and_needs_no_other_file() {
        let folder = tempfile::tempdir().unwrap();
        let place = Place {
            checkout: folder.path().into(),
            cache: folder.path().join("cache"),
            build: crate::place::Build::Quick,
            site: Site::East,
        };
        for site in Site::REGIONS {
            std::fs::create_dir_all(place.at(site).pki()).unwrap();
            for name in ["ca.crt", "admin.crt", "admin.key"] {
                std::fs::write(place.at(site).pki().join(name), site.name()).unwrap();
            }
        }
        let keys = |sites: &[Site]| {
            write_for_admin(&place, sites, Family::Ipv4).unwrap();
            let config: Value = serde_json::from_slice(&std::fs::read(place.kubeconfig()).unwrap()).unwrap();
            assert!(!config.to_string().contains(&*folder.path().to_string_lossy()));
            assert_eq!(config["current-context"], "shop-dev");
            let users = config["users"].as_array().unwrap().iter();
            Value::from_iter(users.map(|it| json!([it["name"], it["user"]["client-key-data"]])))
        };
        assert_eq!(keys(&[Site::East]), json!([["shop-dev", "ZWFzdA=="]]));
        assert_eq!(
            keys(&Site::ALL),
            json!([["shop-dev", "ZWFzdA=="], ["east", "ZWFzdA=="], ["west", "d2VzdA=="]])
        );
        std::fs::write(place.kubeconfig(), "current-context: west").unwrap();
        write_for_admin(&place, &Site::ALL, Family::Ipv4).unwrap();
        let config = std::fs::read_to_string(place.kubeconfig()).unwrap();
        assert!(config.contains(r#""current-context": "west""#), "{config}");
    }
}
