//! From the members' answers to where the pooler connects, and to its vote. Pure.

use super::probe::Answer;
use crate::silence::Silence;
use crate::vote::{PROBE_INTERVAL, Vote};
use std::net::IpAddr;
use std::ops::Range;
use std::time::{Duration, Instant};

/// The interval between two looks at a primary that is in trouble.
pub const LOOK: Duration = Duration::from_millis(100);
/// The time after a write at which the vote is no longer calm.
const CALM_FOR: Duration = PROBE_INTERVAL.saturating_mul(2);
/// So long clients wait in the pooler for the successor of a primary that has stopped. After that they are better told that there is none.
const LONGEST_HOLD: Duration = Duration::from_secs(5);
/// A primary that has written within this time is left only for one that is known to have the leader lock.
const STILL_SERVING: Duration = Duration::from_millis(1500);
/// After so long without a write the Service may know better: it leads to whoever has the leader lock.
const LONGEST_SILENCE: Duration = Duration::from_secs(10);
/// A stranded primary may have been fenced behind a cut. When that ends, clients come before the successor is found. One that is
/// not cut off mostly goes on alone before this time, and Patroni stops one that is within it.
const HOLD_OF_STRANDED: Range<Duration> = Duration::from_secs(3)..Duration::from_secs(20);
/// By then Patroni has demoted a former primary, and an earlier timeline is that of a database that was made anew.
const TIMELINE_KEPT: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Route {
    /// As without a sentinel.
    #[default]
    Service,
    Member(IpAddr),
    /// Clients wait.
    Hold,
    /// Clients wait for this standby, which has the leader lock. When it is promoted they only have to be let go.
    HoldFor(IpAddr),
}

#[derive(Default)]
pub struct Router {
    primary: Option<Primary>,
    successor: Option<Successor>,
    has_written: bool,
    silence: Silence,
    lasted: Duration,
    stranded_since: Option<Instant>,
}

#[derive(Clone, Copy)]
struct Primary {
    address: IpAddr,
    timeline: u32,
    last: Answer,
    /// It is gone or silent, and one with an earlier timeline writes.
    is_in_doubt: bool,
}

/// The standby that has the leader lock.
struct Successor {
    address: IpAddr,
    /// The first look after it said so.
    since: Option<Instant>,
    /// It was not promoted in time.
    is_given_up: bool,
}

impl Router {
    pub fn hear(&mut self, address: IpAddr, answer: Answer) {
        if answer == (Answer::Standby { has_lock: true }) {
            self.successor.take_if(|successor| successor.address != address);
            self.successor.get_or_insert(Successor {
                address,
                since: None,
                is_given_up: false,
            });
        } else if !matches!(answer, Answer::Primary { .. }) {
            self.successor.take_if(|successor| successor.address == address);
        }
        if let Answer::Primary { timeline, has_lock, .. } = answer {
            // Somebody may have promoted it by hand. Patroni will undo that, with all that was written there.
            let serves =
                |primary: Primary| matches!(primary.last, Answer::Primary { .. }) && primary.address != address;
            if !has_lock && self.primary.is_some_and(serves) && self.lasted < STILL_SERVING {
                return;
            }
            // Each promotion begins a timeline. A former primary may not know yet that it is one.
            let is_former = self.primary.is_some_and(|primary| timeline < primary.timeline);
            if !is_former || self.lasted > TIMELINE_KEPT {
                self.successor
                    .take_if(|_| self.primary.is_none_or(|primary| primary.timeline != timeline));
                self.stranded_since
                    .take_if(|_| self.primary.is_none_or(|primary| primary.address != address));
                self.has_written = true;
                self.primary = Some(Primary {
                    address,
                    timeline,
                    last: answer,
                    is_in_doubt: false,
                });
            } else if let Some(primary) = &mut self.primary {
                primary.is_in_doubt = self.lasted > LONGEST_HOLD;
            }
        } else if let Some(primary) = self.primary.as_mut().filter(|primary| primary.address == address) {
            // What is gone stays so until it writes again.
            if answer != Answer::Interrupted || !is_gone(primary.last) {
                primary.last = answer;
            }
        }
    }

    pub fn look(&mut self, now: Instant) -> (Route, Vote) {
        self.lasted = self.silence.look(now, std::mem::take(&mut self.has_written));
        let Some(primary) = self
            .primary
            .filter(|primary| primary.last != Answer::Unknown && !primary.is_in_doubt)
        else {
            return (Route::Service, Vote::default());
        };
        let vote = Vote {
            timeline: primary.timeline,
            overdue: self.lasted.saturating_sub(PROBE_INTERVAL),
            is_gone: is_gone(primary.last),
        };
        let is_usable = matches!(primary.last, Answer::Primary { .. }) && self.lasted < LONGEST_SILENCE;
        let awaited = self.successor.as_mut().and_then(|successor| {
            let is_late = now - *successor.since.get_or_insert(now) >= LONGEST_HOLD;
            // Nobody is better off with a silent primary.
            successor.is_given_up |= is_late && (vote.is_calm() || !is_usable);
            (!successor.is_given_up).then_some(successor.address)
        });
        let is_stranded = matches!(primary.last, Answer::Primary { is_stranded: true, .. });
        self.stranded_since = is_stranded.then(|| self.stranded_since.unwrap_or(now));
        let stranded_for = now - self.stranded_since.unwrap_or(now);
        let route = match awaited {
            Some(address) => Route::HoldFor(address),
            _ if is_usable && HOLD_OF_STRANDED.contains(&stranded_for) => Route::Hold,
            _ if is_usable => Route::Member(primary.address),
            _ if self.lasted < LONGEST_HOLD => Route::Hold,
            _ => Route::Service,
        };
        (route, vote)
    }

    /// How long the next look can wait if no answer arrives. `route` is the result of the last look.
    pub fn pause(&mut self, route: Route) -> Duration {
        let pause = match route {
            Route::Member(_) if self.stranded_since.is_none() => CALM_FOR.saturating_sub(self.lasted).max(LOOK),
            Route::Service if self.primary.is_none() => CALM_FOR,
            _ => LOOK,
        };
        self.silence.expect_pause(pause);
        pause
    }
}

fn is_gone(answer: Answer) -> bool {
    matches!(answer, Answer::Closed | Answer::Standby { .. })
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 1));
    const NEW: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 2));
    const DETECTION: Duration = Duration::from_secs(2);

    fn writes(timeline: u32) -> Answer {
        Answer::Primary {
            timeline,
            has_lock: false,
            is_stranded: false,
        }
    }

    struct Watched(Router, Instant);

    impl Watched {
        fn new() -> Self {
            let mut watched = Self(Router::default(), Instant::now());
            watched.0.hear(OLD, writes(4));
            watched.0.hear(NEW, Answer::Standby { has_lock: false });
            assert_eq!(watched.after(0), (Route::Member(OLD), false));
            watched
        }

        /// The route after so many tenths of a second, and whether the vote is against the primary.
        fn after(&mut self, tenths: u32) -> (Route, bool) {
            for _ in 0..tenths {
                self.1 += Duration::from_millis(100);
                self.0.look(self.1);
            }
            let (route, vote) = self.0.look(self.1);
            (route, vote.is_against(DETECTION))
        }
    }

    #[test]
    fn a_silent_primary_is_voted_against_and_never_used_again_once_it_has_a_successor() {
        let mut watched = Watched::new();
        assert_eq!(watched.after(24), (Route::Member(OLD), false));
        assert_eq!(watched.after(1), (Route::Member(OLD), true));
        watched.0.hear(NEW, writes(5));
        watched.0.hear(OLD, writes(4));
        assert_eq!(watched.after(0), (Route::Member(NEW), false));
    }

    #[test]
    fn pauses_do_not_delay_the_vote() {
        let Watched(mut router, begun) = Watched::new();
        let (mut now, mut looks) = (begun, Vec::new());
        while !router.look(now).1.is_against(DETECTION) {
            now += router.pause(Route::Member(OLD));
            looks.push((now - begun).as_millis());
        }
        assert_eq!(looks, Vec::from_iter((1000..=2500).step_by(100)));
    }

    #[test]
    fn clients_wait_for_the_successor_of_a_stopped_primary_but_not_for_ever() {
        let mut watched = Watched::new();
        watched.0.hear(OLD, Answer::Interrupted);
        assert_eq!(watched.after(1), (Route::Hold, false));
        watched.0.hear(OLD, Answer::Closed);
        assert_eq!(watched.after(1), (Route::Hold, true));
        assert_eq!(watched.after(50), (Route::Service, true));
    }

    #[test]
    fn clients_wait_for_the_standby_that_has_the_lock_and_go_back_only_to_a_primary_that_writes() {
        let late = || {
            let mut watched = Watched::new();
            watched.0.hear(NEW, Answer::Standby { has_lock: true });
            watched.0.hear(OLD, writes(4));
            assert_eq!(watched.after(0), (Route::HoldFor(NEW), false));
            assert_eq!(watched.after(60), (Route::HoldFor(NEW), true));
            watched
        };
        assert_eq!(late().after(40).0, Route::Service);
        let mut watched = late();
        watched.0.hear(OLD, writes(4));
        assert_eq!(watched.after(0).0, Route::Member(OLD));
        watched.0.hear(NEW, Answer::Standby { has_lock: true });
        assert_eq!(watched.after(20).0, Route::Member(OLD));
    }

    #[test]
    fn clients_wait_for_a_while_when_a_primary_cannot_commit_and_nobody_votes_against_it() {
        let mut watched = Watched::new();
        let mut after = |seconds, is_stranded| {
            for _ in 0..seconds {
                let (timeline, has_lock) = (4, true);
                watched.0.hear(
                    OLD,
                    Answer::Primary {
                        timeline,
                        has_lock,
                        is_stranded,
                    },
                );
                assert!(!watched.after(10).1);
            }
            watched.after(0).0
        };
        let (used, held) = (Route::Member(OLD), Route::Hold);
        assert_eq!([after(1, true), after(3, true), after(1, false)], [used, held, used]);
        assert_eq!([after(19, true), after(2, true)], [held, used]);
    }

    #[test]
    fn the_wait_for_a_successor_ends_with_its_promotion() {
        let mut watched = Watched::new();
        watched.0.hear(OLD, Answer::Closed);
        watched.0.hear(NEW, Answer::Standby { has_lock: true });
        assert_eq!(watched.after(1), (Route::HoldFor(NEW), true));
        watched.0.hear(NEW, writes(5));
        assert_eq!(watched.after(0), (Route::Member(NEW), false));
    }

    #[test]
    fn a_primary_that_serves_is_not_left_for_a_standby_that_somebody_promoted_by_hand() {
        let mut watched = Watched::new();
        watched.0.hear(NEW, writes(5));
        assert_eq!(watched.after(5), (Route::Member(OLD), false));
        watched.0.hear(
            NEW,
            Answer::Primary {
                timeline: 5,
                has_lock: true,
                is_stranded: false,
            },
        );
        assert_eq!(watched.after(0), (Route::Member(NEW), false));
    }

    #[test]
    fn who_does_not_know_does_not_vote() {
        let mut never_seen = Watched(Router::default(), Instant::now());
        never_seen.0.hear(OLD, Answer::Closed);
        assert_eq!(never_seen.after(100), (Route::Service, false));
        let mut not_let_in = Watched::new();
        not_let_in.0.hear(OLD, Answer::Unknown);
        assert_eq!(not_let_in.after(100), (Route::Service, false));
    }

    #[test]
    fn a_database_that_was_made_anew_is_found_in_the_end() {
        let mut watched = Watched::new();
        watched.after(100);
        watched.0.hear(NEW, writes(1));
        assert_eq!(watched.after(501), (Route::Service, false));
        watched.0.hear(NEW, writes(1));
        assert_eq!(watched.after(0), (Route::Member(NEW), false));
    }
}
