//! Whether either region could be lost now without the loss of an acknowledged write.

use super::replication::{Problem, Regions, problem};
use crate::datastore::region::{Record, Settings};

pub fn check(settings: &Settings, regions: &Regions) -> Result<(), Problem> {
    if !settings.is_synchronous() {
        let message = "replication is asynchronous: a failover is manual, and loses the commits that have not arrived";
        return Err(problem("Asynchronous", message.into()));
    }
    let replication = regions.check().and(regions.peer.as_ref().map_err(Clone::clone));
    let unprotected = |it: Problem| {
        problem(
            "NotReplicating",
            format!("the regions do not replicate: {}", it.message),
        )
    };
    let both = [&regions.own, replication.map_err(unprotected)?];
    if let Some(region) = both.iter().find(|it| !it.has_barrier) {
        let message = format!(
            "region {} does not use the replication barrier: its services are being updated, or its manifest has \
             replication: Asynchronous",
            region.region
        );
        return Err(problem("NoBarrier", message));
    }
    let unreachable = |why| problem("WitnessUnreachable", format!("the witness cannot be used: {why}"));
    let ruling = regions.witness.as_ref().map_err(unreachable)?.as_ref();
    let [_, peer] = both;
    // The active region creates a ruling only after the standby region has found none.
    if ruling.is_none() && !peer.has_witness && !peer.lacks_ruling {
        return Err(without_witness(peer));
    }
    let Some(ruling) = ruling.filter(|ruling| both.iter().any(|it| ruling.is_held_by(it))) else {
        let message = match ruling {
            Some(it) if it.epoch >= regions.own.epoch => format!(
                "the witness has the record of another shop, with region {:.63} at epoch {}: delete its ConfigMap if \
                 that shop is gone, or use another namespace",
                it.region, it.epoch
            ),
            _ => "the active region has not written its record at this witness: both regions must use the same server \
                  and namespace"
                .into(),
        };
        return Err(problem("WitnessDiffers", message));
    };
    if !peer.has_witness {
        return Err(without_witness(peer));
    }
    match regions.shard_without(|label, _| ruling.is_in_sync(label)) {
        Some(label) => Err(problem(
            "NotInSync",
            format!("{label} commits without waiting for the standby region, until that region has caught up"),
        )),
        None => Ok(()),
    }
}

fn without_witness(region: &Record) -> Problem {
    let message = format!(
        "region {} has not read the record at the witness: see its status",
        region.region
    );
    problem("WitnessUnreachable", message)
}
