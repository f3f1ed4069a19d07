//! A model of PostgreSQL under Patroni, and of the customers who write to it. Replication is synchronous, and only a
//! member with the newest data can become the primary.

use crate::cluster::{Claim, DEPLOYMENT, STATEFUL_SET, ordinal};
use crate::invariants::Checked;
use crate::mover::State;
use crate::planner::{Member, POSTGRES, PostgresView, ReportedContents, Subject, claim_of, names};
use crate::regions::link::Role;
use crate::world::{DATABASES, SHOP, World};
use shop_api::moves::Layout;
use shop_contract::database::{KNOWN, ORDERS};
use shop_contract::gate::Note;

/// What Patroni and the backup agent know of one shard.
#[derive(Clone, Default)]
pub struct Shard {
    pub primary: Option<String>,
    pub standbys: Vec<String>,
    /// It grows with every promotion.
    pub timeline: u32,
    pub has_backup: bool,
    /// The operator's last order to the backup agent. It is lost with the primary.
    pub agent_order: String,
    /// `None` until Patroni has state.
    pub role: Option<Role>,
}

/// The data on one volume.
#[derive(Clone, Default)]
pub struct Contents {
    /// The position in the WAL, which grows with every change.
    pub position: u64,
    /// The number of the last order that it has. `None` means that it has no tables.
    pub last_order: Option<u64>,
    pub note: Note,
    pub move_state: Option<State>,
    /// The restore that is loaded beside the data, and the one that the data comes from.
    pub loaded: Option<String>,
    pub live: Option<String>,
    /// The mark of the last evacuation.
    pub handover: Option<String>,
}

/// The name of a shard's StatefulSet.
pub fn shard_name(database: &str, index: u16) -> String {
    format!("{SHOP}-{database}-{index}")
}

pub fn database_of(shard: &str) -> Option<&'static str> {
    KNOWN.into_iter().find(|it| shard.split('-').nth(1) == Some(it))
}

impl World {
    /// The StatefulSets that a database has now.
    pub fn shards_of(&self, database: &str) -> Vec<String> {
        let sets = self.cluster.all(STATEFUL_SET).map(|(name, _)| name);
        sets.filter(|name| database_of(name) == Some(database))
            .cloned()
            .collect()
    }

    fn is_up(&self, pod: &str) -> bool {
        self.cluster.pods.get(pod).is_some_and(|it| it.is_running) && !self.faults.failed_pods.contains(pod)
    }

    pub fn primary(&self, shard: &str) -> Option<&str> {
        self.shards.get(shard)?.primary.as_deref().filter(|pod| self.is_up(pod))
    }

    /// The standbys that are streaming.
    pub fn standbys(&self, shard: &str) -> Vec<String> {
        let all = self.shards.get(shard).into_iter().flat_map(|it| &it.standbys);
        all.filter(|pod| self.is_up(pod)).cloned().collect()
    }

    fn volume(&mut self, pod: &str) -> &mut Option<Contents> {
        let claim = self.cluster.claims.get_mut(&claim_of(pod));
        &mut claim.expect("a running member has a claim").contents
    }

    /// The data of a shard, if its primary is up.
    pub fn read(&self, shard: &str) -> Option<&Contents> {
        self.cluster.claims[&claim_of(self.primary(shard)?)].contents.as_ref()
    }

    /// Commits a change on the primary and the streaming standbys, if the primary is up.
    pub fn write(&mut self, shard: &str, change: impl FnOnce(&mut Contents)) {
        if self.role(shard) != Role::Primary {
            return;
        }
        let (Some(primary), Some(contents)) = (self.primary(shard), self.read(shard)) else {
            return;
        };
        let mut contents = contents.clone();
        change(&mut contents);
        contents.position += 1;
        for pod in [primary.to_owned()].into_iter().chain(self.standbys(shard)) {
            *self.volume(&pod) = Some(contents.clone());
        }
    }

    pub fn step_postgres(&mut self) {
        let pods = self.cluster.pods.values();
        let members = pods.filter(|pod| pod.owner.0 == STATEFUL_SET && pod.template.component() == POSTGRES);
        let names = members
            .map(|pod| pod.owner.1.clone())
            .chain(self.shards.keys().cloned());
        for name in std::collections::BTreeSet::from_iter(names) {
            self.step_shard(&name);
        }
    }

    fn step_shard(&mut self, name: &str) {
        let members = Vec::from_iter(self.cluster.pods_of(name).map(|(pod, _)| pod.clone()));
        let up = Vec::from_iter(members.iter().filter(|pod| self.is_up(pod)).cloned());
        let position = |claim: &Claim| Some(claim.contents.as_ref()?.position);
        let newest = self.cluster.volumes_of(name).map(position).max().flatten();
        let is_newest = |pod: &&String| position(&self.cluster.claims[&claim_of(pod)]) == newest;
        let primary = self.primary(name).map(str::to_owned);
        let primary = primary.or_else(|| up.iter().find(is_newest).cloned());
        let (role, source) = (self.role(name), self.arrivals.data.get(name).cloned());
        // A standby cluster creates no database of its own.
        let primary = primary.filter(|_| role == Role::Primary || newest.is_some() || source.is_some());
        if let Some(primary) = &primary {
            self.shards.entry(name.into()).or_default().role = Some(role);
            if source.is_some() && role == Role::Following {
                *self.volume(primary) = source;
            }
        }
        let mut standbys = Vec::new();
        if let Some(primary) = &primary {
            let contents = self.volume(primary).get_or_insert_default().clone();
            for pod in up.iter().filter(|pod| *pod != primary) {
                // A member with an empty volume needs one step for its base backup.
                let had_data = self.volume(pod).replace(contents.clone()).is_some();
                standbys.extend(had_data.then(|| pod.clone()));
                self.has_changed |= !had_data;
            }
        }
        for pod in &members {
            let is_ready = primary.as_ref() == Some(pod) || standbys.contains(pod);
            let pod = self.cluster.pods.get_mut(pod).expect("the pod exists");
            self.has_changed |= pod.set_ready(is_ready, self.now);
        }
        self.shards.entry(name.into()).or_default().standbys = standbys;
        self.set_primary(name, primary);
    }

    pub fn set_primary(&mut self, name: &str, primary: Option<String>) {
        let shard = self.shards.get_mut(name).expect("the shard has run");
        if shard.primary != primary {
            shard.standbys.retain(|pod| Some(pod) != primary.as_ref());
            shard.timeline += 1;
            shard.agent_order.clear();
            shard.primary = primary.clone();
            self.record(format!("the primary of {name} is {primary:?}"));
        }
    }

    /// What Patroni reports, if any member answers.
    pub fn view(&self, shard: &str) -> Option<PostgresView> {
        let (primary, standbys) = (self.primary(shard), self.standbys(shard));
        let is_standby_cluster = self.role(shard) != Role::Primary;
        let member = |name: &String| {
            let (role, state) = match standbys.iter().position(|it| it == name) {
                _ if primary == Some(name.as_str()) && is_standby_cluster => ("standby_leader", "running"),
                _ if primary == Some(name.as_str()) => ("leader", "running"),
                Some(0) if primary.is_some() && !is_standby_cluster => ("sync_standby", "streaming"),
                Some(_) if primary.is_some() => ("replica", "streaming"),
                _ => ("replica", "starting"),
            };
            Member {
                name: name.clone(),
                role: role.into(),
                state: state.into(),
                lag_bytes: (state == "streaming").then_some(0),
                pending_restart: Vec::new(),
            }
        };
        let pods = self.cluster.pods_of(shard).map(|(name, _)| name);
        let members = Vec::from_iter(pods.filter(|pod| self.is_up(pod)).map(member));
        let contents = |it: &Contents| ReportedContents {
            bytes: 64 << 20,
            note: it.note.clone(),
        };
        (!members.is_empty() && !self.faults.silent.contains(shard)).then(|| PostgresView {
            members,
            backup: self.agent_report(shard).map(Box::new),
            contents: self.read(shard).map(contents).map(Box::new),
            ..PostgresView::healthy(shard, 0, 0)
        })
    }

    /// Whether a checkout would succeed now.
    pub fn is_selling(&self) -> bool {
        let deployments = self.cluster.all(DEPLOYMENT);
        let mut services = deployments.filter(|(_, it)| it.template.component() == "service");
        let serves =
            |shard: &String| self.read(shard).is_some() && self.cluster.has_ready_pod(&format!("{shard}-pooler"));
        services.any(|(name, _)| self.cluster.has_ready_pod(name))
            && self.cluster.has_ready_pod(&names::gateway(SHOP))
            && self.truth.serving.values().flatten().all(serves)
            && self.shards_of(ORDERS).iter().all(|it| self.role(it) == Role::Primary)
            && self
                .truth
                .serving
                .values()
                .flatten()
                .all(|it| self.role(it) == Role::Primary)
    }

    /// A customer places an order, which is written to every shard that serves.
    pub fn take_an_order(&mut self) -> Checked {
        if !self.is_selling() {
            return Ok(());
        }
        if self.truth.serving.is_empty() {
            self.truth.serving = DATABASES.map(|it| (it, self.shards_of(it))).into();
        }
        for subject in Subject::WITH_OWN_DATABASE {
            self.transfer(subject)?;
        }
        self.check_databases_agree()?;
        self.truth.last_order += 1;
        let order = Some(self.truth.last_order);
        for shard in Vec::from_iter(self.truth.serving.values().flatten().cloned()) {
            self.write(&shard, |contents| contents.last_order = order);
        }
        Ok(())
    }

    /// Whether every StatefulSet has its newest data on another node too.
    pub fn can_do_without(&self, nth: usize) -> bool {
        let node = &self.cluster.nodes[nth].name;
        let position = |claim: &Claim| claim.contents.as_ref().map(|it| it.position);
        let mut here = self.cluster.claims.values().filter(|it| it.node == *node);
        here.all(|lost| {
            let mut others = self
                .cluster
                .volumes_of(&lost.stateful_set)
                .filter(|it| it.node != *node);
            // Redis is only a cache.
            lost.stateful_set.ends_with("redis") || others.any(|it| position(it) >= position(lost))
        })
    }

    /// Adds the claim of a database that an earlier shop had moved to higher indexes, as a restore of volumes would.
    pub fn bring_claims_back(&mut self, database: &str, gap: u16, is_slow: bool) {
        let claims = self.cluster.claims.values();
        let Some(model) = claims.rev().find(|it| database_of(&it.stateful_set) == Some(database)) else {
            return;
        };
        let used = self.shards.keys().cloned().chain(self.shards_of(database));
        let used = used
            .filter(|it| database_of(it) == Some(database))
            .map(|it| ordinal(&it) as u16);
        let ordered = self.order(database).map(|it| it.to.indexes().end - 1);
        let first = used.chain(ordered).max().unwrap_or(0) + 1 + gap;
        let (shard, mut object) = (shard_name(database, first), model.object.clone());
        let layout = serde_json::json!(Layout {
            first,
            ..Layout::original(1)
        })
        .to_string();
        let metadata = &mut object.metadata;
        metadata.deletion_timestamp = None;
        metadata.annotations = Some([(names::LAYOUT_ANNOTATION.into(), layout)].into());
        let labels = metadata.labels.get_or_insert_default();
        labels.insert(names::NAME.into(), format!("{database}-{first}"));
        self.shards.entry(shard.clone()).or_default();
        let claim = self.cluster.create_claim(&names::pod(&shard, 0), object, self.now);
        (claim.is_foreign, claim.is_slow) = (true, is_slow);
        claim.contents = Some(Contents {
            last_order: Some(0),
            ..Contents::default()
        });
        self.count("claims of an earlier shop came back");
    }
}
