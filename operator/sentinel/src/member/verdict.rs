//! From what a member's own server says to what its sentinel does. Pure.

use super::patroni::Policy;
use super::server::{Role, Seen};
use super::takeover::{Evidence, Failure};
use crate::silence::Silence;
use crate::vote::{PROBE_INTERVAL, Vote};
use std::time::{Duration, Instant};

/// Of WAL. Replaying more may take longer than a silent primary needs to come back.
const LARGE_BACKLOG: i64 = 64 << 20;
/// Then it is given this long instead. Patroni's lock lasts a little longer.
const DETECTION_WITH_BACKLOG: Duration = Duration::from_secs(15);
/// With a pooler on each side of a cut both members have a majority. The standby goes first: it may be the primary's node
/// that is cut off, and a primary that goes on alone cannot be replaced.
const HEAD_START: Duration = Duration::from_millis(1500);
/// A pooler that has not found a new primary within this time does not reach it.
const TIME_TO_FOLLOW: Duration = Duration::from_secs(15);
/// A takeover may have to be tried again: the deleted primary still renews its lock. By then Patroni has noticed the deletion.
const DELETION_COUNTS_FOR: Duration = Duration::from_secs(6);
/// The interval between two looks while replication works. It is at most half of the detection time, so that trouble is
/// seen before the time for a decision has come.
const PAUSE: Duration = Duration::from_secs(1);
/// A commit that has waited this long for the standby is a sign of trouble.
const SLOW_COMMIT: Duration = Duration::from_millis(250);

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
    timeline: u32,
    same_timeline: Silence,
    silence: Silence,
    deletion: Option<Instant>,
    pause: Option<Duration>,
}

impl Judge {
    /// Of a primary's pod.
    pub fn hear_of_deletion(&mut self, now: Instant) {
        self.deletion = Some(now);
    }

    /// Of its own server. Silence meanwhile says nothing about the other member.
    pub fn lose_sight(&mut self) {
        *self = Self {
            deletion: self.deletion,
            ..Self::default()
        };
    }

    /// How long the next look can wait, provided that the replication process keeps running. None at any sign of trouble.
    pub fn pause(&self) -> Option<Duration> {
        self.pause
    }

    pub fn look(&mut self, now: Instant, seen: &Seen, policy: &Policy) -> Verdict {
        // The exit of the replication process ends a pause, so the time before the exit was no silence.
        let paused = self.pause.take().filter(|_| seen.process.is_some()).unwrap_or_default();
        self.silence.expect_pause(paused);
        self.same_timeline.expect_pause(paused);
        let pause = if policy.detection_time() >= PAUSE * 2 {
            PAUSE
        } else {
            PAUSE / 2
        };
        let is_deleted = self.deletion.is_some_and(|at| now - at < DELETION_COUNTS_FOR);
        let has_moved = std::mem::replace(&mut self.position, seen.position) != seen.position;
        let is_majority = |votes: usize| votes * 2 > policy.voters;
        match seen.role {
            // The poolers' probes are in the WAL, so a standby hears of a healthy primary all the time.
            Role::Standby { is_streaming, follows } => {
                let is_new = seen.timeline.is_some_and(|timeline| timeline != self.timeline);
                let is_established = self.same_timeline.look(now, is_new) >= TIME_TO_FOLLOW;
                self.timeline = seen.timeline.unwrap_or(self.timeline);
                let silence = self.silence.look_back(now, has_moved.then_some(seen.age));
                let own = Vote {
                    timeline: self.timeline,
                    overdue: silence.saturating_sub(PROBE_INTERVAL),
                    is_gone: !is_streaming,
                };
                let all = || seen.votes.iter().chain([&own]);
                // A pooler may not have found the primary that this standby follows.
                let is_current = |vote: &Vote| vote.timeline >= own.timeline;
                let limit = if seen.backlog > LARGE_BACKLOG {
                    DETECTION_WITH_BACKLOG
                } else {
                    policy.detection_time()
                };
                let against = || all().filter(|vote| (is_current(vote) || is_established) && vote.is_against(limit));
                let failed = |evidence| {
                    Verdict::PrimaryFailed(Failure {
                        evidence,
                        votes: against().count(),
                        overdue: against().map(|vote| vote.overdue).min().unwrap_or_default(),
                    })
                };
                if own.is_gone && is_majority(all().filter(|vote| is_current(vote) && vote.is_gone).count()) {
                    failed(Evidence::Stopped)
                } else if is_majority(against().count()) {
                    failed(Evidence::Silent)
                } else if !follows || is_deleted {
                    failed(Evidence::PodMissing)
                } else if seen.votes.iter().all(|vote| vote.is_calm()) {
                    self.pause = (has_moved && own.is_calm()).then_some(pause);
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
                let stalled = self.silence.look_back(now, keeps_up.then_some(seen.age));
                self.pause = (keeps_up && stalled < SLOW_COMMIT).then_some(pause);
                // A connection that has ended need not be waited for.
                let limit = seen.position.map_or(Duration::ZERO, |_| policy.detection_time());
                let limit = if seen.votes.len() + 1 < policy.voters {
                    limit + HEAD_START
                } else {
                    limit
                };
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

    const TIMELINE: u32 = 4;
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
            timeline: TIMELINE,
            overdue: Duration::from_secs(seconds),
            is_gone: false,
        }
    }

    fn seen(role: Role, votes: &[Vote]) -> Seen {
        Seen {
            role,
            position: Some(0),
            age: Duration::ZERO,
            process: Some(1),
            timeline: Some(TIMELINE),
            backlog: 0,
            votes: votes.to_vec(),
        }
    }

    /// After so many tenths of a second in which the standby's position moves, or stands still.
    fn after(tenths: u32, mut seen: Seen, moves: bool) -> Verdict {
        let (mut judge, begun) = (Judge::default(), Instant::now());
        let verdicts = (0..=tenths).map(|tenth| {
            seen.position = Some(if moves { tenth.into() } else { 0 });
            judge.look(begun + Duration::from_millis(100) * tenth, &seen, &Policy::example())
        });
        verdicts.collect::<Vec<_>>().pop().unwrap()
    }

    fn verdict(role: Role, moves: bool, votes: &[Vote]) -> Verdict {
        after(40, seen(role, votes), moves)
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

    /// Replication stops at `failure`. Returns the time of the decision and the number of looks before the failure, for a
    /// sentinel that pauses whenever it may. Times are in milliseconds.
    fn decision(role: Role, votes: &[Vote], failure: u64) -> (u64, usize) {
        let (mut judge, begun, ms) = (Judge::default(), Instant::now(), Duration::from_millis);
        let (mut now, mut looks) = (0_u64, 0);
        loop {
            let seen = Seen {
                position: Some(now.min(failure).cast_signed()),
                age: ms(now.saturating_sub(failure)),
                ..seen(role, votes)
            };
            let verdict = judge.look(begun + ms(now), &seen, &Policy::example());
            if matches!(verdict, Verdict::PrimaryFailed(_) | Verdict::StandbyFailed) {
                return (now, looks);
            }
            assert!(now < 60_000, "{verdict:?}");
            looks += usize::from(now < failure);
            now += judge.pause().map_or(50, |pause| pause.as_millis() as u64);
        }
    }

    #[test]
    fn pauses_neither_delay_nor_hasten_a_decision() {
        let primary = Role::Primary {
            waits: true,
            flushed: i64::MAX,
        };
        for failure in (3050..=4000).step_by(50) {
            assert_eq!(decision(primary, &[WELL, WELL], failure), (failure + 2000, 4));
            assert_eq!(decision(primary, &[WELL], failure), (failure + 3500, 4));
            assert_eq!(decision(STREAMING, &[late(2)], failure).0, failure + 2500);
        }
    }

    #[test]
    fn a_standby_pauses_only_while_wal_arrives_and_all_votes_are_calm() {
        let (mut judge, begun) = (Judge::default(), Instant::now());
        let mut pause = |second: u64, position: i64, age: u64, vote: Vote| {
            let seen = Seen {
                position: Some(position),
                age: Duration::from_millis(age),
                ..seen(STREAMING, &[vote])
            };
            let verdict = judge.look(begun + Duration::from_secs(second), &seen, &Policy::example());
            (judge.pause(), matches!(verdict, Verdict::PrimaryFailed(_)))
        };
        assert_eq!(pause(0, 1, 0, late(1)), (None, false));
        assert_eq!(pause(1, 2, 0, WELL), (Some(PAUSE), false));
        assert_eq!(pause(2, 3, 900, WELL), (Some(PAUSE), false));
        // The silence has lasted 1.9 s, 2.2 s and 2.5 s.
        assert_eq!(pause(3, 3, 0, WELL), (None, false));
        assert_eq!(pause(4, 3, 0, late(2)), (None, false));
        assert_eq!(pause(5, 3, 0, late(2)), (None, true));
    }

    #[test]
    fn a_deletion_outlasts_a_takeover_that_fails() {
        let (mut judge, begun) = (Judge::default(), Instant::now());
        judge.hear_of_deletion(begun);
        let mut is_failed = |seconds| {
            let now = begun + Duration::from_secs(seconds);
            let verdict = judge.look(now, &seen(STREAMING, &[WELL, WELL]), &Policy::example());
            judge.lose_sight();
            matches!(verdict, Verdict::PrimaryFailed(_))
        };
        assert!(is_failed(0) && is_failed(1) && !is_failed(6));
    }

    #[test]
    fn one_voter_alone_decides_nothing() {
        assert_eq!(failed(STREAMING, false, &[]), None);
        assert_eq!(failed(STREAMING, false, &[WELL, late(1)]), None);
        assert_eq!(failed(STREAMING, true, &[GONE, WELL]), None);
    }

    #[test]
    fn votes_against_a_former_primary_depose_its_successor_only_if_it_is_never_found() {
        let behind = Vote {
            timeline: TIMELINE - 1,
            ..GONE
        };
        assert_eq!(failed(STREAMING, true, &[behind, behind]), None);
        let later = after(150, seen(STREAMING, &[behind, behind]), true);
        assert!(matches!(later, Verdict::PrimaryFailed(failure) if failure.evidence == Evidence::Silent));
    }

    #[test]
    fn a_standby_with_much_to_replay_gives_a_silent_primary_longer() {
        let behind = |vote| Seen {
            backlog: LARGE_BACKLOG + 1,
            ..seen(STREAMING, &[vote, vote])
        };
        assert_eq!(after(40, behind(late(4)), false), Verdict::Doubt);
        assert!(matches!(after(150, behind(late(15)), false), Verdict::PrimaryFailed(_)));
    }

    #[test]
    fn with_a_pooler_on_each_side_of_a_cut_the_standby_goes_first() {
        let primary = Role::Primary {
            waits: true,
            flushed: 100,
        };
        assert!(matches!(
            after(25, seen(STREAMING, &[late(2)]), false),
            Verdict::PrimaryFailed(_)
        ));
        assert_eq!(after(33, seen(primary, &[WELL]), false), Verdict::Calm);
        assert_eq!(after(20, seen(primary, &[WELL, WELL]), false), Verdict::StandbyFailed);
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
