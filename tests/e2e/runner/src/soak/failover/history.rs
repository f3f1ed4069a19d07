//! Writes that members of a shard acknowledged, and what is wrong with them. Pure.

use std::collections::BTreeSet;

use jiff::Timestamp;

/// Times are this machine's.
#[derive(Clone, Debug)]
pub struct Write {
    pub id: u64,
    pub member: String,
    /// Each promotion begins one.
    pub timeline: u32,
    pub begun: Timestamp,
    pub acknowledged: Timestamp,
}

/// Acknowledged, and not in the database in the end.
pub fn lost(writes: &[Write], kept: &BTreeSet<u64>) -> usize {
    writes.iter().filter(|write| !kept.contains(&write.id)).count()
}

/// Acknowledged by one member although it was begun after that member's successor had acknowledged a write.
pub fn by_a_second_primary(writes: &[Write]) -> usize {
    let is_too_late = |write: &&Write| {
        let is_successor = |other: &&Write| other.member != write.member && other.timeline >= write.timeline;
        let mut of_successors = writes.iter().filter(is_successor);
        of_successors.any(|other| other.acknowledged < write.begun)
    };
    writes.iter().filter(is_too_late).count()
}

/// Seconds between two acknowledgements, at most.
pub fn longest_gap(writes: &[Write]) -> f64 {
    let times = Vec::from_iter(BTreeSet::from_iter(writes.iter().map(|write| write.acknowledged)));
    let gaps = times
        .windows(2)
        .map(|pair| pair[1].duration_since(pair[0]).as_secs_f64());
    gaps.fold(0.0, f64::max)
}

/// When another member than the first acknowledged its first write.
pub fn promotion(writes: &[Write]) -> Option<Timestamp> {
    let first = writes.iter().min_by_key(|write| write.acknowledged)?;
    let of_others = writes.iter().filter(|write| write.member != first.member);
    of_others.map(|write| write.acknowledged).min()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Member, timeline, and the seconds in which each was begun and acknowledged.
    fn writes(all: &[(&str, u32, i64, i64)]) -> Vec<Write> {
        let write = |(&(member, timeline, begun, acknowledged), id): (&(&str, _, _, _), _)| Write {
            id,
            member: member.into(),
            timeline,
            begun: Timestamp::from_second(begun).unwrap(),
            acknowledged: Timestamp::from_second(acknowledged).unwrap(),
        };
        all.iter().zip(0..).map(write).collect()
    }

    #[test]
    fn an_answer_that_was_on_its_way_is_no_second_primary_but_a_new_write_is() {
        let late_answer = writes(&[("a", 1, 0, 1), ("a", 1, 2, 9), ("b", 2, 4, 5), ("a", 3, 20, 21)]);
        assert_eq!(by_a_second_primary(&late_answer), 0);
        assert_eq!(promotion(&late_answer), Timestamp::from_second(5).ok());
        assert_eq!(longest_gap(&late_answer), 12.0);
        assert_eq!(lost(&late_answer, &[0, 2, 3, 7].into()), 1);
        assert_eq!(by_a_second_primary(&writes(&[("b", 2, 4, 5), ("a", 1, 6, 7)])), 1);
        assert_eq!(by_a_second_primary(&writes(&[("b", 2, 4, 5), ("a", 2, 6, 7)])), 1);
    }
}
