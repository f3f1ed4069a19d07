//! Maintenance windows. Comes in: the windows as they are written, and the clock. Goes out: what is wrong with them, or
//! when the next one opens. The time zones are those in the program, so that the machine makes no difference.

use crate::validation::Problems;
use jiff::civil::{Date, Time};
use jiff::tz::{TimeZone, TimeZoneDatabase};
use jiff::{SignedDuration, Timestamp, ToSpan, Zoned};
use shop_api::spec::MaintenanceWindow;

const LONGEST: SignedDuration = SignedDuration::from_hours(24);
/// From yesterday, whose window may still be open, to the same day of next week.
const DAYS: usize = 9;

/// `path` is that of the list.
pub fn check(path: &str, windows: &[MaintenanceWindow], problems: &mut Problems) {
    for (index, window) in windows.iter().enumerate() {
        let mut add = |field: &str, value: &str, rule: &str| {
            problems.add(format!("{path}[{index}].{field}"), value, rule);
        };
        if start(window).is_none() {
            add("start", &window.start, "must be a time of day, such as 02:00");
        }
        if duration(window).is_none() {
            add("duration", &window.duration, "must be up to 24h, such as 3h or 1h30m");
        }
        if time_zone(window).is_none() {
            let rule = "must be an IANA time zone name, such as Europe/Berlin or UTC";
            add("timeZone", &window.time_zone, rule);
        }
    }
}

fn start(window: &MaintenanceWindow) -> Option<Time> {
    window.start.parse().ok()
}

fn duration(window: &MaintenanceWindow) -> Option<SignedDuration> {
    let duration: SignedDuration = window.duration.parse().ok()?;
    (duration.is_positive() && duration <= LONGEST).then_some(duration)
}

fn time_zone(window: &MaintenanceWindow) -> Option<TimeZone> {
    TimeZoneDatabase::bundled().get(&window.time_zone).ok()
}

/// For people; `None` while one is open, or if there are none.
pub fn next_opening(windows: &[MaintenanceWindow], now: Timestamp) -> Option<String> {
    let mut next: Option<Zoned> = None;
    for window in windows {
        let duration = duration(window)?;
        for opening in openings(window, now)? {
            let since = now.duration_since(opening.timestamp());
            if since.is_negative() {
                next = next.into_iter().chain([opening]).min();
            } else if since < duration {
                return None;
            }
        }
    }
    Some(next?.strftime("%a %Y-%m-%d %H:%M %Q").to_string())
}

/// The times at which the windows open and close, for at least the next week.
pub fn deadlines(windows: &[MaintenanceWindow], now: Timestamp) -> Vec<Timestamp> {
    let mut all = Vec::new();
    for window in windows {
        for opening in openings(window, now).unwrap_or_default() {
            all.push(opening.timestamp());
            all.extend(duration(window).map(|duration| opening.timestamp() + duration));
        }
    }
    all
}

fn openings(window: &MaintenanceWindow, now: Timestamp) -> Option<Vec<Zoned>> {
    let (start, time_zone) = (start(window)?, time_zone(window)?);
    let yesterday = now.to_zoned(time_zone.clone()).date().yesterday().ok()?;
    let opens = |date: &Date| {
        let weekday = date.weekday().to_monday_zero_offset();
        window.days.is_empty() || window.days.iter().any(|day| *day as i8 == weekday)
    };
    let days = yesterday.series(1.day()).take(DAYS).filter(opens);
    days.map(|date| date.to_datetime(start).to_zoned(time_zone.clone()).ok())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::deployment;

    fn next(windows: &str, now: &str) -> Option<String> {
        let spec = deployment(&format!("maintenanceWindows: {windows}")).spec;
        next_opening(&spec.maintenance_windows, now.parse().expect("a moment"))
    }

    #[test]
    fn a_window_opens_by_the_clocks_of_its_time_zone() {
        let weekend = "[{days: [Sat, Sun], start: '02:00', duration: 3h, timeZone: Europe/Berlin}]";
        let late = "[{start: '23:00', duration: 1h30m}]";
        let cases = [
            // Friday noon, one minute before, the first and the last minute, and after the second day.
            (
                weekend,
                "2025-11-28T12:00:00Z",
                Some("Sat 2025-11-29 02:00 Europe/Berlin"),
            ),
            (
                weekend,
                "2025-11-29T00:59:00Z",
                Some("Sat 2025-11-29 02:00 Europe/Berlin"),
            ),
            (weekend, "2025-11-29T01:00:00Z", None),
            (weekend, "2025-11-29T03:59:00Z", None),
            (
                weekend,
                "2025-11-29T04:00:00Z",
                Some("Sun 2025-11-30 02:00 Europe/Berlin"),
            ),
            (
                weekend,
                "2025-11-30T04:00:00Z",
                Some("Sat 2025-12-06 02:00 Europe/Berlin"),
            ),
            // In summer two hours ahead of UTC.
            (weekend, "2025-07-05T00:00:00Z", None),
            // Beyond midnight.
            (late, "2025-11-29T00:29:00Z", None),
            (late, "2025-11-29T00:30:00Z", Some("Sat 2025-11-29 23:00 UTC")),
            ("[]", "2025-11-29T00:30:00Z", None),
        ];
        for (windows, now, wanted) in cases {
            assert_eq!(next(windows, now).as_deref(), wanted, "{windows} at {now}");
        }
        let both = format!("{}, {}", weekend.trim_end_matches(']'), late.trim_start_matches('['));
        let first = next(&both, "2025-11-28T12:00:00Z");
        assert_eq!(first.as_deref(), Some("Fri 2025-11-28 23:00 UTC"));
        assert_eq!(next(&both, "2025-11-28T23:00:00Z"), None);
    }

    #[test]
    fn what_cannot_be_is_told_by_field() {
        let spec = "maintenanceWindows: [{start: '25:00', duration: 30h, timeZone: Europe/Berln}]";
        let mut problems = Problems::default();
        check(
            "spec.maintenanceWindows",
            &deployment(spec).spec.maintenance_windows,
            &mut problems,
        );
        let fields: Vec<&str> = problems.0.iter().map(|problem| problem.field.as_str()).collect();
        let wanted = ["start", "duration", "timeZone"].map(|field| format!("spec.maintenanceWindows[0].{field}"));
        assert_eq!(fields, wanted);
    }
}
