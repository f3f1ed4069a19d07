//! A model of the workers that fill the optional databases, and what must hold while a shop gains such a database.

use crate::cluster::Pod;
use crate::invariants::{Checked, forbid};
use crate::planner::{Subject, Transfer, View, WorkerReport, names};
use crate::world::World;
use shop_contract::env::TRANSFER_START;

fn mode(pod: &Pod, subject: Subject) -> Option<&str> {
    let annotations = pod.template.metadata.annotations.as_ref()?;
    annotations.get(subject.terms().annotation).map(String::as_str)
}

fn uses(pod: &Pod, subject: Subject) -> bool {
    let name = pod.template.metadata.labels.as_ref().and_then(|it| it.get(names::NAME));
    name.is_some_and(|it| subject.terms().users.contains(&it.as_str()))
}

impl World {
    fn has_transferred(&self, subject: Subject) -> bool {
        self.truth.serving.contains_key(subject.terms().target)
    }

    /// The first pod that may transfer the data does so with the next order, if the new database is up.
    pub fn transfer(&mut self, subject: Subject) -> Checked {
        let (database, mode) = (subject.terms().target, |pod| mode(pod, subject));
        let (shards, pods) = (self.shards_of(database), self.cluster.pods.values());
        let may_begin = pods.clone().any(|it| it.is_ready && mode(it) == Some(TRANSFER_START));
        if self.has_transferred(subject) || !may_begin || shards.iter().any(|it| self.read(it).is_none()) {
            return Ok(());
        }
        let mut serving = pods.filter(|it| it.is_ready && it.deleted.is_none() && !it.is_stranded);
        let unprepared = serving.find(|it| uses(it, subject) && mode(it).is_none());
        let finding = unprepared.map(|it| format!("a pod of {} lacks {database}", it.owner.1));
        forbid("data is transferred only when every pod can follow it", finding)?;
        let claims = shards.iter().flat_map(|it| self.cluster.volumes_of(it));
        let marks = Vec::from_iter(claims.filter_map(|it| it.object.metadata.annotations.as_ref()));
        let has = |key| marks.iter().any(|it| it.contains_key(key));
        let is_forgettable = has(names::ADDED_ANNOTATION) && !has(names::IN_USE_ANNOTATION);
        let finding = is_forgettable.then(|| format!("no claim of {database} is marked"));
        forbid("a recreated shop knows which databases have data", finding)?;
        self.truth.serving.insert(database, shards);
        self.record(format!("the data of {database} is transferred"));
        self.count(match subject {
            Subject::Content => "content transferred",
            Subject::Analytics => "analytics transferred",
            _ => "stock transferred",
        });
        Ok(())
    }

    pub fn worker_reports(&self) -> View {
        let report = |pod: &Pod| {
            let is_done = |it| mode(pod, it).is_some() && self.has_transferred(it);
            WorkerReport::new(None, |it| is_done(it).then_some(Transfer::Completed))
        };
        let ready = self.cluster.pods.iter().filter(|(_, it)| it.is_ready);
        let reports = ready.map(|(name, pod)| (name.clone(), report(pod)));
        View::Workers(reports.filter(|(_, it)| *it != WorkerReport::default()).collect())
    }

    /// Runs before a restore point is created.
    pub fn check_point(&self, shards: &[String]) -> Checked {
        let is_covered = |subject: Subject| shards.iter().any(|it| it.contains(subject.terms().target));
        let mut all = Subject::WITH_OWN_DATABASE.into_iter();
        let missing = all.find(|it| self.has_transferred(*it) && !is_covered(*it));
        let finding = missing.map(|it| format!("{shards:?} lack {}", it.terms().target));
        forbid("a restore point has every database that is in use", finding)
    }
}
