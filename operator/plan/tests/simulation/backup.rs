//! A model of the backup agent beside each primary. Restores follow `next_step` in operator/sentinel/src/backup/in_place.rs.

use crate::invariants::Checked;
use crate::planner::{AgentReport, POINT_NAME};
use crate::world::{NAMESPACE, SHOP, World};

pub const ENDPOINT: &str = "https://backups.example.com";
pub const BUCKET: &str = "backups";
/// The reason with which an agent reports a restore point from before its shard existed.
pub const POINT_NOT_FOUND: &str = "PointNotFound";

/// The verb, the restore point and the ID of an order.
fn words(order: &str) -> [&str; 3] {
    let mut words = order.split(' ');
    std::array::from_fn(|_| words.next().unwrap_or_default())
}

impl World {
    pub fn has_backup(&self, shard: &str) -> bool {
        self.shards.get(shard).is_some_and(|it| it.has_backup) && !self.faults.failing_backups.contains(shard)
    }

    fn covers(&self, point: &str, shard: &str) -> bool {
        self.points
            .get(point)
            .is_some_and(|all| all.iter().any(|it| it == shard))
    }

    pub fn make_restore_point(&mut self, shards: Vec<String>) -> Result<String, String> {
        if let Some(shard) = shards
            .iter()
            .find(|it| self.primary(it).is_none() || !self.has_backup(it))
        {
            return Err(format!("{shard} cannot archive"));
        }
        let name = self.now.strftime(POINT_NAME).to_string();
        self.points.insert(name.clone(), shards);
        Ok(name)
    }

    /// Only one shard switches in each step, so that events can arrive while the databases disagree.
    pub fn step_backup_agents(&mut self) -> Checked {
        let mut has_switched = false;
        for name in Vec::from_iter(self.shards.keys().cloned()) {
            let is_working = self.shop.spec.backup.is_some() && !self.faults.failing_backups.contains(&name);
            let Some(contents) = self.read(&name).filter(|_| is_working) else {
                continue;
            };
            let (loaded, live) = (contents.loaded.clone(), contents.live.clone());
            let shard = self.shards.get_mut(&name).expect("the shard has run");
            self.has_changed |= !std::mem::replace(&mut shard.has_backup, true);
            let order = shard.agent_order.clone();
            match words(&order) {
                ["discard", ..] if loaded.is_some() => {
                    self.write(&name, |it| it.loaded = None);
                    self.count("loaded restore points discarded");
                }
                [.., id] if id.is_empty() || live.as_deref() == Some(id) => continue,
                [_, point, _] if !self.covers(point, &name) => continue,
                [.., id] if loaded.as_deref() != Some(id) => self.write(&name, |it| it.loaded = Some(id.into())),
                ["switch", _, id] if !has_switched => {
                    self.check_restore(&name, id)?;
                    self.write(&name, |it| it.live = it.loaded.take());
                    (has_switched, self.switches) = (true, self.switches + 1);
                }
                _ => continue,
            }
            self.record(format!("the agent of {name} works on the order {order}"));
        }
        Ok(())
    }

    pub fn agent_report(&self, shard: &str) -> Option<AgentReport> {
        let contents = self.read(shard).filter(|_| self.shop.spec.backup.is_some())?;
        let is_failing = self.faults.failing_backups.contains(shard);
        let region = self.shop.status.as_ref().and_then(|it| it.region.as_ref());
        let suffix = region.map(|it| format!("-{}", it.name)).unwrap_or_default();
        let mut report = AgentReport {
            place: format!("{ENDPOINT}/{BUCKET}/{NAMESPACE}/{SHOP}{suffix}"),
            is_continuous: self.has_backup(shard),
            problem: is_failing.then(|| ("StoreUnreachable".into(), "the store does not answer".into())),
            ..AgentReport::default()
        };
        let restore = report.restore.insert(Default::default());
        restore.order = self.shards[shard].agent_order.clone();
        restore.loaded.clone_from(&contents.loaded);
        // Without a restore, the agent reports the first word of the schema's default comment.
        restore.live = contents.live.clone().or(Some("standard".into()));
        let [_, point, _] = words(&restore.order);
        if !point.is_empty() && !self.covers(point, shard) {
            restore.problem = Some((POINT_NOT_FOUND.into(), "the point is older than this shard".into()));
        }
        Some(report)
    }
}
