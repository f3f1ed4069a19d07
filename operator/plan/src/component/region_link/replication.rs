//! Whether the regions agree with each other and replicate.

use super::{record, shards, view};
use crate::datastore::region::{Leader, Record, Settings};
use crate::datastore::witness::{Reading, Ruling};
use crate::names;
use crate::observed::{Observed, Seen};
use crate::shop::ValidatedShop;
use shop_api::region::RegionPhase;
use std::collections::{BTreeMap, BTreeSet};

/// The reason and the message of a false `RegionReplicating` or `RegionRedundant` condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub reason: &'static str,
    pub message: String,
}

/// What is known about the two regions.
#[derive(Clone, Debug)]
pub struct Regions {
    pub own: Record,
    /// The other region's record, or why it is unknown.
    pub peer: Result<Record, Problem>,
    /// Every shard of this region, by label. `None` means that its leader does not answer.
    pub leaders: BTreeMap<String, Option<Leader>>,
    /// The name of the Secret with the passwords.
    pub secret: String,
    pub witness: Reading,
}

pub(super) fn problem(reason: &'static str, message: String) -> Problem {
    Problem { reason, message }
}

impl Regions {
    pub fn of(shop: &ValidatedShop, region: &Settings, seen: &Observed) -> Self {
        let (view, name) = (view(shop, seen), &region.peer.name);
        let unreachable = |why: &str| problem("PeerUnreachable", format!("region {name} cannot be reached: {why}"));
        let peer = match &view {
            Seen::Known(view) => view.peer.clone().map_err(|why| unreachable(&why)),
            Seen::Unknown(why) => Err(unreachable(why)),
            Seen::Absent => Err(unreachable("the link has not been asked yet")),
        };
        let leader = |label: String| {
            let found = view.known().and_then(|it| it.leaders.get(&label)).cloned();
            (label, found)
        };
        let reading = view.known().and_then(|it| it.witness.clone());
        Self {
            own: record(shop, region, seen),
            peer,
            leaders: shards(shop).iter().map(|it| leader(it.label())).collect(),
            secret: names::secret(&shop.name),
            witness: reading.unwrap_or_else(|| Err("the link has not reported on it".into())),
        }
    }

    pub fn ruling(&self) -> Option<&Ruling> {
        self.witness.as_ref().ok()?.as_ref()
    }

    /// The label of the first shard whose leader does not answer or does not meet a condition.
    pub fn shard_without(&self, holds: impl Fn(&str, &Leader) -> bool) -> Option<&str> {
        let mut leaders = self.leaders.iter();
        let (label, _) = leaders.find(|(label, leader)| !leader.as_ref().is_some_and(|it| holds(label, it)))?;
        Some(label)
    }

    /// The other region's record, if this region could run the shop on a copy of that region's data.
    pub fn compatible_peer(&self) -> Result<&Record, Problem> {
        let (own, peer) = (&self.own, self.peer.as_ref().map_err(Clone::clone)?);
        let fields = BTreeSet::from_iter(own.layout.keys().chain(peer.layout.keys()));
        if let Some(field) = fields
            .into_iter()
            .find(|it| own.layout.get(*it) != peer.layout.get(*it))
        {
            let [here, there] = [own, peer].map(|it| it.layout.get(field).map_or("absent", String::as_str));
            let (own, peer) = (&own.region, &peer.region);
            let message = format!("{field} differs between the regions: {here} in {own}, and {there} in {peer}");
            return Err(problem("ManifestsDiffer", message));
        }
        if own.passwords != peer.passwords || own.passwords.is_empty() {
            let secret = &self.secret;
            let message = format!(
                "the regions have different passwords: the Secrets {secret} and {secret}-in-use must be copied from the \
                 first region before the shop is created in the second"
            );
            return Err(problem("PasswordsDiffer", message));
        }
        Ok(peer)
    }

    /// The other region's record if this region could replace its data with a clone of that region's, or why it could not.
    pub fn source(&self) -> Result<&Record, String> {
        let peer = self.compatible_peer().map_err(|problem| problem.message)?;
        let name = &peer.region;
        match peer.phase {
            RegionPhase::Active if peer.epoch < self.own.epoch => Err(format!(
                "region {name} has the lower epoch, so this region may have the newer data"
            )),
            RegionPhase::Active if !peer.has_leaders => Err(format!("a database in region {name} has no primary")),
            RegionPhase::Active => Ok(peer),
            phase => Err(format!(
                "region {name} is {phase:?}, and only an active region can be cloned"
            )),
        }
    }

    pub fn check(&self) -> Result<(), Problem> {
        use RegionPhase::{Active, Fenced, Joining, Standby};
        let (own, peer) = (&self.own, self.peer.as_ref().map_err(Clone::clone)?);
        if [own.phase, peer.phase] == [Active; 2] {
            let message = format!(
                "both regions are active, {} at epoch {} and {} at epoch {}: if the epochs are equal, run kubectl shop \
                 region failover in the region whose data you keep",
                own.region, own.epoch, peer.region, peer.epoch
            );
            return Err(problem("BothActive", message));
        }
        if let Some(fenced) = [own, peer].into_iter().find(|it| it.phase == Fenced) {
            let message = format!("region {} is fenced, and must be rebuilt or made active", fenced.region);
            return Err(problem("Fenced", message));
        }
        self.compatible_peer()?;
        if ![[Active, Standby], [Standby, Active]].contains(&[own.phase, peer.phase]) {
            let is_joining = [own.phase, peer.phase].contains(&Joining);
            let message = format!(
                "region {} is {:?}, and region {} is {:?}",
                own.region, own.phase, peer.region, peer.phase
            );
            return Err(problem(if is_joining { "Joining" } else { "ChangingRoles" }, message));
        }
        if let Some(label) = self.shard_without(|_, leader| leader.lag_bytes.is_some()) {
            let message = format!(
                "{label} is not streaming between the regions: it is being cloned, is reconnecting, or has logged an error"
            );
            return Err(problem("NotStreaming", message));
        }
        let standby = if own.phase == Standby { own } else { peer };
        if !standby.has_datastores {
            let message = format!("not every datastore in region {} is serving", standby.region);
            return Err(problem("StandbyUnavailable", message));
        }
        Ok(())
    }
}
