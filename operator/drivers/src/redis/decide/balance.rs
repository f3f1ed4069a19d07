//! Spreads the slots evenly over as many primaries as there are to be shards, one batch at a time. Only asked when every
//! member answered and every slot is held. See docs/resizing.md.

use super::slots::share;
use super::{Cluster, Decision, Step};
use crate::redis::seen::Line;
use crate::redis::{Server, Shape};
use shop_plan::component::redis::SLOTS;

/// About 3 % of the cache, which is then read from the database again.
const BATCH: u16 = 512;

impl Cluster<'_> {
    pub(super) fn balance(&self, shape: Shape, decision: &mut Decision) {
        let Some(step) = self.next_move(shape) else { return };
        if self.agrees() {
            decision.steps.push(step);
        } else {
            decision.waiting = Some("all servers agree on the slot assignment".to_owned());
        }
    }

    fn agrees(&self) -> bool {
        self.members.iter().all(|(_, report)| {
            let own = report.own().map(|own| &own.slots);
            let mut heard = self.members.iter().map(|(_, other)| other.lines.get(&report.id));
            heard.all(|line| line.map(|line| &line.slots) == own)
        })
    }

    fn next_move(&self, shape: Shape) -> Option<Step> {
        let members = self.members.iter();
        let mut all = Vec::from_iter(members.filter_map(|(member, report)| Some((*member, report.own()?))));
        // The highest ordinals go first.
        all.sort_by_key(|(member, _)| shop_plan::pod::ordinal(&member.pod).map(|(_, ordinal)| ordinal));
        let held = |(_, own): &(&Server, &Line)| own.slot_count();
        let holders = Vec::from_iter(all.iter().copied().filter(|one| held(one) > 0));
        let shards = usize::from(shape.shards);
        let (taker, has) = if holders.len() < shards {
            let machines = holders.iter().copied().map(|(member, _)| member.node.as_str());
            let Some(empty) = self.new_primaries(1, machines).pop() else {
                let (replica, _) = all.iter().find(|(_, own)| !own.primary)?;
                return Some(Step::Reset {
                    at: replica.pod.clone(),
                });
            };
            (empty, 0)
        } else {
            let (member, own) = holders.iter().copied().take(shards).min_by_key(held)?;
            (member, own.slot_count())
        };
        let ((giver, own), keeps) = match holders.get(shards) {
            Some(leaving) => (*leaving, 0),
            None => {
                let most = holders.iter().copied().max_by_key(held);
                (most.filter(|most| held(most) > has + 1)?, SLOTS / shape.shards)
            }
        };
        let room = SLOTS.div_ceil(shape.shards).saturating_sub(has);
        let count = own.slot_count().saturating_sub(keeps).min(room).min(BATCH);
        let slots = own.slots.iter().flat_map(|(first, last)| *first..=*last);
        let slots = Vec::from_iter(slots.take(count.into()).map(|slot| (slot, slot)));
        Some(Step::MoveSlots {
            at: taker.pod.clone(),
            from: giver.pod.clone(),
            ranges: share(&slots, 1).concat(),
        })
    }
}
