//! The action `move`. While the shop's status names this run, the operator takes a database through a move up to its switch.

use super::journal::Journal;
use super::unless_interrupted;
use crate::world::World;
use crate::{Context, duration};
use shop_api::ShopDeploymentStatus;
use shop_api::condition::STALLED;
use shop_api::drill::{FailoverDrillSpec, Run, Verdict};
use shop_api::moves::Phase;
use std::time::{Duration, Instant};

const LOOK_EVERY: Duration = Duration::from_secs(5);

pub async fn conduct(context: &Context, journal: &Journal, spec: &FailoverDrillSpec, world: &World) -> Run {
    let rehearse = async {
        let (begun, mut phase, mut lack) = (Instant::now(), None, String::new());
        while begun.elapsed() < duration(&spec.hypothesis.restore_time) {
            tokio::time::sleep(LOOK_EVERY).await;
            let Ok(World { status, .. }) = World::read(context, &world.namespace, &world.name).await else {
                continue;
            };
            if let Some(refused) = status.condition(STALLED).filter(|it| it.reason == "MoveRefused") {
                return (Verdict::Failed, refused.message.clone());
            }
            let ShopDeploymentStatus { moves, message, .. } = status;
            lack = message;
            let Some(it) = moves
                .iter()
                .find(|it| it.database == spec.target.component && !it.phase.has_ended())
            else {
                continue;
            };
            if phase.replace(it.phase) != Some(it.phase) {
                journal.note(format!("{:?}", it.phase).to_lowercase());
            }
            if it.phase == Phase::Verified {
                let (pause, bound) = (
                    Duration::from_millis(it.pause_milliseconds),
                    duration(&spec.hypothesis.recovery_time),
                );
                let (rows, seconds) = (it.verified_rows, begun.elapsed().as_secs());
                let message = format!(
                    "{rows} rows were copied and verified in {seconds} s; the pause was {pause:?} (bound {bound:?})"
                );
                return (
                    if pause <= bound {
                        Verdict::Passed
                    } else {
                        Verdict::Failed
                    },
                    message,
                );
            }
        }
        (
            Verdict::Failed,
            format!(
                "the copy is not verified after {}: {lack}",
                spec.hypothesis.restore_time
            ),
        )
    };
    let outcome = unless_interrupted(context, journal, rehearse).await;
    let (verdict, message) = outcome.unwrap_or_else(|why| (Verdict::Aborted, why.into()));
    Run {
        verdict: Some(verdict),
        message,
        ..journal.run()
    }
}
