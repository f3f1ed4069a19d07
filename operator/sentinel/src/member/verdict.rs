//! From what a member's own server says to what its sentinel does. Pure.

use super::patroni::Policy;
use super::server::{Role, Seen};
use super::takeover::{Evidence, Failure};
use crate::silence::Silence;
use crate::vote::{PROBE_INTERVAL, Vote};
use std::time::{Duration, Instant};

#[derive(Debug, PartialEq, Eq)]
pub enum Verdict {
    /// A primary that waits for nobody.
    Alone,
    Calm,
    /// Look again soon.
    Doubt,
    PrimaryFailed(Failure),
    StandbyFailed,
}

#[derive(Default)]
pub struct Judge {
    /// How far the standby had got in the WAL.
    position: Option<i64>,
    silence: Silence,
}

impl Judge {
    pub fn look(&mut self, now: Instant, seen: &Seen, policy: &Policy) -> Verdict {
        let has_moved = std::mem::replace(&mut self.position, seen.position) != seen.position;
        let is_majority = |votes: usize| votes * 2 > policy.voters;
        match seen.role {
            // The poolers' probes are in the WAL, so a standby hears of a healthy primary all the time.
            Role::Standby { is_streaming, follows } => {
                let own = Vote {
                    overdue: self.silence.look(now, has_moved).saturating_sub(PROBE_INTERVAL),
                    is_gone: !is_streaming,
                };
                let all = || seen.votes.iter().chain([&own]);
                let against = || all().filter(|vote| vote.is_against(policy.detection_time()));
                let failed = |evidence| {
                    Verdict::PrimaryFailed(Failure {
                        evidence,
                        votes: against().count(),
                        overdue: against().map(|vote| vote.overdue).min().unwrap_or_default(),
                    })
                };
                if own.is_gone && is_majority(all().filter(|vote| vote.is_gone).count()) {
                    failed(Evidence::Stopped)
                } else if is_majority(against().count()) {
                    failed(Evidence::Silent)
                } else if !follows {
                    failed(Evidence::PodMissing)
                } else if seen.votes.iter().all(|vote| vote.is_calm()) {
                    Verdict::Calm
                } else {
                    Verdict::Doubt
                }
            }
            Role::Primary { waits: false, .. } => {
                self.silence.look(now, true);
                Verdict::Alone
            }
            Role::Primary { flushed, .. } => {
                let keeps_up = seen.position.is_some_and(|confirmed| has_moved || confirmed >= flushed);
                let stalled = self.silence.look(now, keeps_up);
                // A connection that has ended need not be waited for.
                let limit = seen.position.map_or(Duration::ZERO, |_| policy.detection_time());
                // A primary that the poolers do not reach must keep its successor.
                let is_reached = is_majority(seen.votes.len() + 1);
                if !keeps_up && stalled >= limit && is_reached {
                    Verdict::StandbyFailed
                } else {
                    Verdict::Calm
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WELL: Vote = late(0);
    const GONE: Vote = Vote {
        is_gone: true,
        ..late(0)
    };
    const STREAMING: Role = standby(true, true);

    const fn standby(is_streaming: bool, follows: bool) -> Role {
        Role::Standby { is_streaming, follows }
    }

    const fn late(seconds: u64) -> Vote {
        Vote {
            overdue: Duration::from_secs(seconds),
            is_gone: false,
        }
    }

    /// After three seconds in which the standby's position moves, or stands still.
    fn verdict(role: Role, moves: bool, votes: &[Vote]) -> Verdict {
        let (mut judge, begun) = (Judge::default(), Instant::now());
        let verdicts = (0..=30).map(|tenth| {
            let (position, votes) = (Some(if moves { tenth.into() } else { 0 }), votes.to_vec());
            let now = begun + Duration::from_millis(100) * tenth;
            judge.look(now, &Seen { role, position, votes }, &Policy::example())
        });
        verdicts.collect::<Vec<_>>().pop().unwrap()
    }

    fn failed(role: Role, moves: bool, votes: &[Vote]) -> Option<Evidence> {
        match verdict(role, moves, votes) {
            Verdict::PrimaryFailed(failure) => Some(failure.evidence),
            _ => None,
        }
    }

    #[test]
    fn a_majority_decides_that_the_primary_has_failed() {
        // Its node is cut off, with one pooler.
        assert_eq!(failed(STREAMING, false, &[late(2)]), Some(Evidence::Silent));
        // Only the poolers are cut off from it.
        assert_eq!(failed(STREAMING, true, &[late(2), late(3)]), Some(Evidence::Silent));
        assert_eq!(failed(standby(false, true), false, &[GONE]), Some(Evidence::Stopped));
        // Or the API server does.
        assert_eq!(
            failed(standby(false, false), false, &[WELL]),
            Some(Evidence::PodMissing)
        );
    }

    #[test]
    fn one_voter_alone_decides_nothing() {
        assert_eq!(failed(STREAMING, false, &[]), None);
        assert_eq!(failed(STREAMING, false, &[WELL, late(1)]), None);
        assert_eq!(failed(STREAMING, true, &[GONE, WELL]), None);
    }

    #[test]
    fn a_primary_drops_a_standby_that_stands_still_only_while_poolers_reach_it() {
        let primary = |flushed| Role::Primary { waits: true, flushed };
        assert_eq!(verdict(primary(100), false, &[WELL]), Verdict::StandbyFailed);
        assert_eq!(verdict(primary(100), false, &[]), Verdict::Calm);
        assert_eq!(verdict(primary(100), true, &[WELL]), Verdict::Calm);
        // Its own disk hangs, or nobody writes.
        assert_eq!(verdict(primary(0), false, &[WELL]), Verdict::Calm);
    }
}
