//! The shop's topology in one virtual host of a broker that someone else administers. It needs a user with the tag
//! `policymaker`, and touches no user, permission or node.

use super::api::Api;
use super::seen::{self, Seen};
use super::{Admin, RabbitError, topology};
use serde_json::Value;
use shop_plan::component::rabbitmq::Backlog;
use std::collections::BTreeMap;

/// An exchange with this prefix names the shop that uses the virtual host. Two shops would consume each other's events.
const OWNER: &str = "shop.owner.";

pub(crate) struct Tenant<'a> {
    pub admin: Admin,
    pub vhost: &'a str,
    /// The namespace and name of the shop.
    pub owner: &'a str,
}

pub(crate) struct Found {
    pub version: String,
    /// Why the virtual host cannot be used.
    pub obstacle: Option<String>,
    pub missing: Vec<String>,
    pub backlogs: BTreeMap<String, Backlog>,
}

impl Tenant<'_> {
    pub async fn read(&self) -> Result<Found, RabbitError> {
        let api = Api::new(&self.admin)?;
        let overview = api.get_definition::<Value>(&["overview"]).await?.unwrap_or_default();
        let seen = seen::read_vhost(&api, self.vhost).await?;
        Ok(Found {
            version: overview["rabbitmq_version"].as_str().unwrap_or_default().to_owned(),
            obstacle: self.obstacle(&seen),
            missing: self.steps(&seen).into_iter().map(|it| it.words).collect(),
            backlogs: seen.backlogs(&[]),
        })
    }

    pub async fn declare(&self) -> Result<(), RabbitError> {
        let api = Api::new(&self.admin)?;
        let seen = seen::read_vhost(&api, self.vhost).await?;
        // The next check reports it.
        if self.obstacle(&seen).is_none() {
            for step in self.steps(&seen) {
                api.send(&step.request, &format!("creating {}", step.words)).await?;
            }
        }
        Ok(())
    }

    pub async fn purge(&self) -> Result<(), RabbitError> {
        super::purge(&self.admin, self.vhost).await
    }

    fn steps(&self, seen: &Seen) -> Vec<topology::Step> {
        let marker = topology::exchange(seen, self.vhost, &format!("{OWNER}{}", self.owner), "fanout");
        marker
            .into_iter()
            .chain(topology::layout(seen, self.vhost, None))
            .collect()
    }

    fn obstacle(&self, seen: &Seen) -> Option<String> {
        let mut owners = seen.exchanges.iter().filter_map(|it| it.name.strip_prefix(OWNER));
        let foreign = owners.find(|it| *it != self.owner).map(|other| {
            format!(
                "virtual host {} belongs to shop {other}; if that shop no longer uses it, delete the exchange {OWNER}{other}",
                self.vhost
            )
        });
        foreign.or_else(|| topology::mismatches(seen).into_iter().next())
    }
}
