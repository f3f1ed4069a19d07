//! The sentinels of a shard: `spec.policies.failover` as they read it.
//! See docs/failover.md.

use super::Database;
pub use crate::datastore::postgres::FailoverPolicy as Policy;
use crate::names::NAME;
use crate::observed::Observed;
use crate::pod;
use crate::validation::Problems;
use jiff::SignedDuration;
use shop_api::rule::{AT_MOST_AN_HOUR, DETECTION_TOO_LONG, DETECTION_TOO_SHORT};
use shop_api::spec::Failover;

const FIELD: &str = "spec.policies.failover";

/// Gives each database that can have it the policy.
pub fn validate(spec: &Failover, databases: &mut [Database], problems: &mut Problems) {
    let mut duration = |name: &str, written: &Option<String>, default, [least, most]: [(i64, &str); 2]| {
        let seconds = SignedDuration::from_secs;
        let Some(text) = written else { return seconds(default) };
        let rule = match text.parse() {
            Ok(duration) if duration < seconds(least.0) => least.1,
            Ok(duration) if duration > seconds(most.0) => most.1,
            Ok(duration) => return duration,
            Err(_) => "must be a duration such as 2s, 2500ms or 1m30s",
        };
        problems.add(format!("{FIELD}.{name}"), text, rule);
        seconds(default)
    };
    let bounds = [(1, DETECTION_TOO_SHORT), (10, DETECTION_TOO_LONG)];
    let detection = duration("detectionTime", &spec.detection_time, 2, bounds);
    let bounds = [(0, "must not be negative"), (3600, AT_MOST_AN_HOUR)];
    let cool_down = duration("coolDown", &spec.cool_down, 60, bounds);
    let max_per_hour = problems.between(&format!("{FIELD}.maxPerHour"), spec.max_per_hour, 3, (1, 100));
    for database in databases {
        if !database.synchronous && spec.enabled == Some(true) {
            let rule = format!(
                "needs a synchronous standby of {0}, without which a failover loses orders: give spec.postgres.{0} \
                 replicas and leave synchronous on, or omit enabled",
                database.name
            );
            problems.add(format!("{FIELD}.enabled"), true, rule);
        }
        database.failover = (database.synchronous && spec.enabled != Some(false)).then(|| Policy {
            voters: database.pooler.replicas + 1,
            detection_milliseconds: i64::try_from(detection.as_millis()).unwrap_or(i64::MAX),
            cool_down_seconds: cool_down.as_secs(),
            max_per_hour,
        });
        if let Some(it) = &mut database.moving {
            it.other.failover = database.failover.map(|policy| Policy {
                voters: it.other.pooler.replicas + 1,
                ..policy
            });
        }
    }
}

/// Poolers beyond the first two vote once they have a node. Else a larger audience, whose pods find no room, would leave no majority.
pub fn count_voters(databases: &mut [Database], seen: &Observed) {
    let Some(pods) = seen.pods.known() else { return };
    for database in databases {
        let scheduled = |shard| {
            let name = format!("{}-{shard}-pooler", database.name);
            let its = pods.iter().filter(|it| pod::label(it, NAME) == Some(&name));
            its.filter(|it| pod::node(it).is_some() && !pod::is_replaced(it))
                .count() as u16
        };
        let least = database.layout().indexes().map(scheduled).min().unwrap_or_default();
        if let Some(policy) = &mut database.failover {
            policy.voters = least.max(2).min(database.pooler.replicas) + 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failovers_are_used_up_until_enough_of_them_are_an_hour_old() {
        let at = |time| format!("2026-01-05T{time}:00Z").parse().unwrap();
        let policy = Policy {
            voters: 3,
            detection_milliseconds: 2000,
            cool_down_seconds: 60,
            max_per_hour: 2,
        };
        let failovers = ["10:00", "10:10", "10:20"].map(at);
        let told = policy.exhaustion(&failovers, at("11:05")).unwrap();
        assert!(told.starts_with("until 2026-01-05T11:10:00Z"), "{told}");
        assert_eq!(policy.exhaustion(&failovers, at("11:10")), None);
        assert_eq!(policy.exhaustion(&failovers[..1], at("10:05")), None);
    }
}
