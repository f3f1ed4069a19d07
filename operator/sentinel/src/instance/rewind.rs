//! Patroni runs this binary as `pg_rewind`, through a link of that name. The real `pg_rewind` silently removes WAL files that
//! the primary lacks, and a server that needs one of them would never finish starting. Such a rewind is reported as failed,
//! so that Patroni clones the primary instead.

use super::volume::{Volume, names_in, segment, unless_missing};
use anyhow::{Context, Result, bail};
use std::fs;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;

pub const LINK: &str = "/tmp/pg_rewind";

pub fn install(binary: &Path) -> Result<()> {
    unless_missing(Path::new(LINK), |path| fs::remove_file(path))?;
    std::os::unix::fs::symlink(binary, LINK).with_context(|| format!("cannot create {LINK}"))
}

pub fn run(arguments: &[&str]) -> Result<i32> {
    rewind(&Volume::of_pod(), arguments)
}

/// Returns the exit code.
fn rewind(volume: &Volume, arguments: &[&str]) -> Result<i32> {
    let status = volume.binary("pg_rewind").args(arguments).status();
    let status = status.context("cannot run pg_rewind")?;
    if !status.success() || arguments.first() == Some(&"--help") {
        return Ok(status.code().unwrap_or(128 + status.signal().unwrap_or_default()));
    }
    match missing_wal(volume) {
        Ok(Some(file)) => bail!("the primary no longer has the WAL file {file}"),
        Ok(None) => {}
        // Patroni removes the data directory after a failed rewind, which needs a known reason.
        Err(error) => eprintln!("cannot check the WAL of the rewound database: {error:#}"),
    }
    Ok(0)
}

/// The first WAL file that a rewound database has to replay, and that neither it nor the primary has. `pg_rewind` has
/// copied the primary's WAL.
fn missing_wal(volume: &Volume) -> Result<Option<String>> {
    let (data, wal) = (volume.data(), volume.data().join("pg_wal"));
    let Some(label) = unless_missing(&data.join("backup_label"), |path| fs::read_to_string(path))? else {
        return Ok(None);
    };
    let start = label.lines().find_map(|line| line.strip_prefix("START WAL LOCATION:"));
    let start = start.and_then(|rest| rest.split_whitespace().next());
    let start = segment(start.context("the backup label has no start position")?)?;
    let newest: u32 = volume.control()?.get("Min recovery ending loc's timeline")?.parse()?;
    let (ends, files) = (ends_of_earlier_timelines(&wal, newest)?, names_in(&wal)?);
    // The primary has all files from the first one of its own timeline.
    let prefix = format!("{newest:08X}");
    let is_segment = |name: &str| name.len() == 24 && name.is_ascii();
    let first = files.iter().find(|name| is_segment(name) && name.starts_with(&prefix));
    let first = first.with_context(|| format!("there is no WAL file of timeline {newest}"))?;
    let end = u64::from_str_radix(&first[8..16], 16)? << 8 | u64::from_str_radix(&first[16..], 16)?;
    let name = |number: u64| {
        let earlier = ends.iter().find(|(_, end)| number < *end);
        let timeline = earlier.map_or(newest, |(timeline, _)| *timeline);
        format!("{timeline:08X}{:08X}{:08X}", number >> 8, number & 255)
    };
    Ok((start..end).map(name).find(|name| !files.contains(name)))
}

/// Each timeline in the history of `newest`, with the segment in which it ended.
fn ends_of_earlier_timelines(wal: &Path, newest: u32) -> Result<Vec<(u32, u64)>> {
    if newest == 1 {
        return Ok(Vec::new());
    }
    let history = fs::read_to_string(wal.join(format!("{newest:08X}.history")))?;
    let entry = |line: &str| {
        let mut words = line.split_whitespace();
        let (timeline, end) = words
            .next()
            .zip(words.next())
            .context("a history entry is incomplete")?;
        Ok((timeline.parse()?, segment(end)?))
    };
    let is_entry = |line: &&str| !line.trim().is_empty() && !line.starts_with('#');
    history.lines().filter(is_entry).map(entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::instance::fixtures::{CONTROL, Control, Fixture, database, file};

    const NEEDED: [&str; 4] = [
        "0000000100000000000000FE",
        "0000000100000000000000FF",
        "000000020000000100000000",
        "000000030000000100000001",
    ];
    const OTHERS: [&str; 2] = ["000000010000000100000000", "000000030000000100000002"];

    fn rewound<'a>(segments: impl IntoIterator<Item = &'a str>) -> Fixture {
        let label = "START WAL LOCATION: 0/FE39E7C8 (file 0000000100000000000000FE)\n";
        let history = "1\t1/842290\tno target\n\n2\t1/1000000\tno target\n";
        let mut files = vec![
            file("postgres/backup_label", label),
            file("postgres/pg_wal/00000003.history", history),
            file(CONTROL, "Min recovery ending loc's timeline:   3\n"),
        ];
        files.extend(
            segments
                .into_iter()
                .map(|name| file(&format!("postgres/pg_wal/{name}"), "")),
        );
        Fixture::new(&files)
    }

    #[test]
    fn a_rewound_database_needs_each_segment_from_the_timeline_that_ends_it() {
        assert_eq!(missing_wal(&rewound(NEEDED).volume).unwrap(), None);
        for lost in NEEDED {
            let fixture = rewound(NEEDED.into_iter().chain(OTHERS).filter(|name| *name != lost));
            assert_eq!(missing_wal(&fixture.volume).unwrap().as_deref(), Some(lost));
        }
        let standby = Fixture::new(&database(Some(Control::STANDBY.text())));
        assert_eq!(missing_wal(&standby.volume).unwrap(), None);
    }

    #[test]
    fn a_rewind_fails_only_if_pg_rewind_fails_or_a_file_is_known_to_be_missing() {
        let outcome = |fixture: Fixture, script: &str, argument: &str| {
            fixture.install("pg_rewind", script);
            rewind(&fixture.volume, &[argument]).map_err(|error| error.to_string())
        };
        let incomplete = || rewound(NEEDED.into_iter().skip(1));
        assert_eq!(outcome(rewound(NEEDED), "test $1 = -D", "-D"), Ok(0));
        assert_eq!(outcome(rewound(NEEDED), "exit 3", "-D"), Ok(3));
        assert_eq!(outcome(rewound(NEEDED), "kill -9 $$", "-D"), Ok(137));
        assert!(outcome(incomplete(), "true", "-D").unwrap_err().ends_with(NEEDED[0]));
        assert_eq!(outcome(incomplete(), "true", "--help"), Ok(0));
        assert_eq!(outcome(rewound([]), "true", "-D"), Ok(0), "the check itself fails");
    }
}
