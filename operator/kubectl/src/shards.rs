//! The databases by Patroni's records, and `kubectl shop shards`.

use crate::Named;
use crate::cluster::{ask, refuse};
use crate::shop::Shop;
use crate::terminal::Format;
use anyhow::{Context as _, Result};
use k8s_openapi::api::core::v1::ConfigMap;
use shop_api::region::RegionPhase;
use shop_contract::bucket::bucket_of;
use shop_contract::database::ORDERS;
use shop_contract::shard_map::{self, ShardMap};
use shop_plan::component::postgres::records::read;
pub use shop_plan::component::postgres::records::{Member, Role, Shard};
use shop_plan::component::postgres::{ShardId, names};
use uuid::Uuid;

#[derive(clap::Args)]
pub struct Arguments {
    #[command(flatten)]
    pub named: Named,
    /// Show only the shard that holds this customer's account and orders
    #[arg(long, value_name = "ID")]
    customer: Option<Uuid>,
    #[command(flatten)]
    format: Format,
}

pub async fn all(shop: &Shop) -> Result<Vec<Shard>> {
    if shop.has_external_databases() {
        let name = &shop.name;
        return Err(refuse(format!(
            "the databases of {name} are external: use psql or the tools of their provider"
        )));
    }
    let selector = names::selector(&shop.name);
    let (pods, records) = tokio::try_join!(shop.cluster.list(&selector), shop.cluster.list(&selector))?;
    Ok(read(&shop.name, &shop.status, &pods, &records))
}

pub async fn serving(shop: &Shop) -> Result<Vec<Shard>> {
    Ok(all(shop).await?.into_iter().filter(|it| it.serves).collect())
}

/// `orders-0`, `orders/0`, or `catalog` for the only shard of a database.
pub async fn named(shop: &Shop, name: &str) -> Result<Shard> {
    let mut all = all(shop).await?;
    let names = Vec::from_iter(all.iter().map(|shard| shard.name.as_str())).join(", ");
    all.retain(|shard| shard.name == name.replace('/', "-") || (shard.database == name && shard.serves));
    let only = all.pop().filter(|_| all.is_empty());
    only.ok_or_else(|| refuse(format!("{name} is not a shard of {}, which has {names}", shop.name)))
}

pub async fn show(shop: &Shop, arguments: &Arguments) -> Result<String> {
    let mut shards = all(shop).await?;
    if shop.is_suspended() {
        crate::terminal::note(format!("shop {} is suspended", shop.name));
    }
    if let Some(customer) = arguments.customer {
        let name = of_customer(shop, customer).await?;
        shards.retain(|shard| shard.name == name);
    }
    Ok(arguments.format.print(&shards, |screen| {
        let rows = Vec::from_iter(shards.iter().flat_map(|shard| rows(shard, shop.is_standby())));
        screen.table(["shard", "member", "role", "state", "node", "lag"], &rows);
        // The leaders of a standby region have no commits that a synchronous standby would have to confirm.
        let is_active = shop
            .status
            .region
            .as_ref()
            .is_none_or(|it| it.phase == RegionPhase::Active);
        for shard in &shards {
            if !shard.serves {
                screen.entry(&shard.name, "is not serving traffic: see kubectl shop moves");
                continue;
            }
            let has_none = |role| !shard.members.iter().any(|member| member.role == role && member.ready);
            let now = jiff::Timestamp::now();
            if let Some(words) = shard.policy.and_then(|policy| policy.exhaustion(&shard.failovers, now)) {
                screen.coloured(Some(console::Color::Yellow), &shard.name, &words);
            }
            let problem = match () {
                () if has_none(Role::Primary) => "has no ready primary",
                () if shard.paused => "cannot fail over: Patroni is paused",
                () if shard.synchronous && is_active && has_none(Role::Synchronous) => {
                    "cannot fail over: it has no synchronous standby"
                }
                () => continue,
            };
            screen.coloured(Some(console::Color::Red), &shard.name, problem);
        }
    }))
}

fn rows(shard: &Shard, is_standby_region: bool) -> impl Iterator<Item = [String; 6]> {
    shard.members.iter().map(move |member| {
        let role = match member.role {
            Role::Primary if is_standby_region => "standby-leader".into(),
            role => format!("{role:?}").to_lowercase(),
        };
        let lag = member.lag_bytes.map(|bytes| format!("{} MiB", bytes >> 20));
        [
            shard.name.clone(),
            member.pod.clone(),
            role,
            member.state.clone(),
            member.node.clone().unwrap_or_else(|| "-".into()),
            lag.unwrap_or_else(|| "-".into()),
        ]
    })
}

pub async fn of_customer(shop: &Shop, customer: Uuid) -> Result<String> {
    let name = shop_plan::names::shard_map(&shop.name);
    let files = ask("read the shard map", shop.cluster.api::<ConfigMap>().get(&name))
        .await?
        .data;
    let map = ShardMap::parse(
        files
            .unwrap_or_default()
            .get(shard_map::FILE)
            .context("the shard map is empty")?,
    )?;
    let index = map
        .shard_of(bucket_of(customer))
        .context("the shard map has a gap")?
        .index;
    Ok(names::label(&ShardId {
        database: ORDERS.into(),
        index,
    }))
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use serde_json::{Value, from_value, json};

    /// `demo-orders-0`, whose members are ready or not; `leader` and `standby` are ordinals.
    pub fn orders(ready: &[bool], leader: &str, standby: &str, config: &Value) -> Shard {
        let pods = ready.iter().enumerate().map(|(ordinal, ready)| {
            let metadata = json!({"name": format!("demo-orders-0-{ordinal}"),
                "labels": {names::SCOPE_LABEL: "demo-orders-0", shop_plan::names::NAME: "orders-0", "role": "primary"},
                "annotations": {"status": json!({"state": "running", "xlog_location": 100 - ordinal}).to_string()}});
            let ready = json!({"type": "Ready", "status": if *ready { "True" } else { "False" }});
            from_value(json!({"metadata": metadata, "status": {"conditions": [ready]}})).unwrap()
        });
        let records = [
            ("", json!({"leader": format!("demo-orders-0-{leader}")})),
            ("-sync", json!({"sync_standby": format!("demo-orders-0-{standby}")})),
            ("-config", json!({"config": config.to_string()})),
        ];
        let records = records.map(|(part, values)| {
            from_value(json!({"metadata": {"name": format!("demo-orders-0{part}"), "annotations": values}})).unwrap()
        });
        read("demo", &Default::default(), &Vec::from_iter(pods), &records).remove(0)
    }

    #[test]
    fn the_primary_is_who_has_the_lock_whatever_pods_last_said() {
        let shard = orders(&[false, true, true], "1", "2", &json!({}));
        let roles = |is_standby| Vec::from_iter(rows(&shard, is_standby).map(|row| row[2..4].join(" ")));
        assert_eq!(
            roles(false),
            ["standby not ready", "primary running", "synchronous running"]
        );
        assert_eq!(roles(true)[1], "standby-leader running");
        assert_eq!(shard.members[2].lag_bytes, Some(1));
    }

    #[tokio::test]
    async fn a_shard_without_pods_is_still_there() {
        let components = json!([{"name": "postgres/orders", "shards": [{"index": 10}, {"index": 2}]}]);
        let shards = read(
            "demo",
            &crate::shop::tests::shop(&json!({}), &[], &components).status,
            &[],
            &[],
        );
        assert_eq!(
            Vec::from_iter(shards.iter().map(|shard| &shard.name)),
            ["orders-2", "orders-10"]
        );
    }
}
