//! Which files of WAL lead from a backup to a later moment. Pure.

use anyhow::{Context, Result};
use serde::Deserialize;

/// Of `pgbackrest info`.
#[derive(Deserialize)]
pub struct Backup {
    pub label: String,
    #[serde(rename = "type")]
    pub kind: String,
    /// Seconds since 1970.
    pub timestamp: Span<i64>,
    /// Files of WAL.
    archive: Span<String>,
    lsn: Span<String>,
    #[serde(default)]
    pub info: Info,
}

#[derive(Default, Deserialize)]
pub struct Info {
    /// Bytes of the database.
    pub size: u64,
}

#[derive(Deserialize)]
pub struct Span<T> {
    pub start: T,
    pub stop: T,
}

/// A file of WAL, of 16 MiB.
#[derive(Clone, Copy)]
pub struct Segment {
    pub timeline: u64,
    number: u64,
}

impl Segment {
    pub fn parse(name: &str) -> Result<Self> {
        let part = |at: usize| {
            name.get(at..at + 8)
                .and_then(|it| u64::from_str_radix(it, 16).ok())
                .with_context(|| format!("{name} is not a WAL file"))
        };
        Ok(Self {
            timeline: part(0)?,
            number: part(8)? << 8 | part(16)?,
        })
    }

    pub fn history(self) -> String {
        format!("{:08X}.history", self.timeline)
    }
}

/// `1/A0000028`
fn position(text: &str) -> Option<u64> {
    let (high, low) = text.split_once('/')?;
    Some(u64::from_str_radix(high, 16).ok()? << 32 | u64::from_str_radix(low, 16).ok()?)
}

impl Backup {
    /// `history` is that of the timeline of `end`. `None`: the backup did not end before that segment, on the way to it.
    pub fn files_up_to(&self, end: Segment, history: &str) -> Option<Vec<String>> {
        // Each former timeline, and where it was left.
        let left = Vec::<(u64, u64)>::from_iter(history.lines().filter_map(|line| {
            let mut words = line.split_whitespace();
            Some((words.next()?.parse().ok()?, position(words.next()?)?))
        }));
        let (first, stop) = (Segment::parse(&self.archive.start).ok()?, position(&self.lsn.stop)?);
        let is_same = first.timeline == end.timeline;
        let is_ancestor = left
            .iter()
            .any(|(timeline, at)| *timeline == first.timeline && stop <= *at);
        if !(is_same || is_ancestor) || stop >> 24 >= end.number {
            return None;
        }
        let name = |number: u64| {
            let timeline = left
                .iter()
                .find(|(_, at)| number < at >> 24)
                .map_or(end.timeline, |it| it.0);
            format!("{timeline:08X}{:08X}{:08X}", number >> 8, number & 255)
        };
        Some(
            (first.number..=end.number)
                .map(name)
                .chain((!is_same).then(|| end.history()))
                .collect(),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_way_from_a_backup_follows_failovers_and_never_an_abandoned_timeline() {
        let first = "0000000100000000000000FE";
        let backup = json!({"label": "", "type": "full", "timestamp": {"start": 0, "stop": 0},
            "archive": {"start": first, "stop": first}, "lsn": {"start": "0/FE000028", "stop": "0/FE000120"}});
        let backup: Backup = serde_json::from_value(backup).unwrap();
        let files = |end, history| backup.files_up_to(Segment::parse(end).unwrap(), history);
        let (next, end) = ("0000000100000000000000FF", "000000030000000100000001");
        assert_eq!(files(next, "").unwrap(), [first, next]);
        assert_eq!(
            files(end, "1\t1/842290\tno target\n\n2\t1/1000000\tno target\n").unwrap(),
            [first, next, "000000020000000100000000", end, "00000003.history"]
        );
        assert_eq!(
            files(end, "1\t0/FE000100\tno target\n"),
            None,
            "left before the backup ended"
        );
        assert_eq!(files(first, ""), None, "the point may be before its end");
    }
}
