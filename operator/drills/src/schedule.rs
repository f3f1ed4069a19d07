//! When a drill runs, and its status from one run to the next. Pure.

use cronexpr::Crontab;
use jiff::{SignedDuration, Timestamp};
use kube::ResourceExt;
use shop_api::drill::{
    ABORT_ANNOTATION, FailoverDrill, FailoverDrillSpec, FailoverDrillStatus, INVALID, RUN_ANNOTATION, Run, Verdict,
    WAITING,
};
use shop_api::spec::MaintenanceWindow;
use shop_plan::operation::maintenance;
use shop_plan::validation::Problems;

/// After its time. Later nobody expects the fault any more.
const STARTING_DEADLINE: SignedDuration = SignedDuration::from_mins(30);
/// Between writing a request into a new drill and creating that.
const CREATED_WITHIN: SignedDuration = SignedDuration::from_secs(10);

/// Of a run that another runner has ended.
pub const ABANDONED: &str = "its runner has ended; a fault ends by itself some seconds after that";

/// A run that should begin.
#[derive(Debug, PartialEq, Eq)]
pub struct Due {
    /// Nobody waits for an answer, so it waits for the guards.
    pub is_scheduled: bool,
    /// Why it is refused whatever the shop is like.
    pub refusal: Option<String>,
}

/// `Err` has all that the API server cannot check.
fn crontab(spec: &FailoverDrillSpec) -> Result<Option<Crontab>, String> {
    let mut problems = Problems::default();
    maintenance::check("spec.guards.windows", &spec.guards.windows, &mut problems);
    let mut zone = spec.time_zone.as_deref().unwrap_or("UTC");
    if jiff::tz::TimeZone::get(zone).is_err() {
        problems.add("spec.timeZone", zone, "must be an IANA time zone name");
        zone = "UTC";
    }
    let crontab = spec.schedule.as_ref().and_then(|fields| {
        let parsed = cronexpr::parse_crontab(&format!("{fields} {zone}")).ok();
        let parsed = parsed.filter(|crontab| crontab.find_next(Timestamp::UNIX_EPOCH).is_ok());
        if parsed.is_none() {
            problems.add(
                "spec.schedule",
                fields,
                "must be a cron schedule that matches a future time, such as 30 3 * * Mon-Fri",
            );
        }
        parsed
    });
    match problems.0.is_empty() {
        true => Ok(crontab),
        false => Err(Vec::from_iter(problems.0.iter().map(ToString::to_string)).join("; ")),
    }
}

/// The schedule, unless it is suspended. What is wrong with it alone does not keep anybody from asking for a run.
fn in_force(spec: &FailoverDrillSpec) -> Result<Option<Crontab>, String> {
    match crontab(spec)?.filter(|_| !spec.suspend) {
        Some(crontab) if !meets_a_window(&crontab, &spec.guards.windows) => {
            Err("spec.schedule must have a time within spec.guards.windows".into())
        }
        crontab => Ok(crontab),
    }
}

/// Whether a run, which waits for its window, can ever begin.
fn meets_a_window(crontab: &Crontab, windows: &[MaintenanceWindow]) -> bool {
    /// A year of daily runs, or more than a week of any.
    const TIMES: usize = 400;
    const SINCE: Timestamp = Timestamp::constant(1_767_225_600, 0); // 2026
    let next = |after: Timestamp| Some(crontab.find_next(after).ok()?.timestamp());
    let times = std::iter::successors(next(SINCE), |time| next(*time + STARTING_DEADLINE));
    // A window may be shorter than the wait.
    let minutes =
        |time: Timestamp| (0..STARTING_DEADLINE.as_mins()).map(move |late| time + SignedDuration::from_mins(late));
    let mut tried = times.take(TIMES).flat_map(minutes);
    tried.any(|time| maintenance::next_opening(windows, time).is_none())
}

fn next(spec: &FailoverDrillSpec, now: Timestamp) -> Option<String> {
    let crontab = in_force(spec).ok()??;
    Some(crontab.find_next(now).ok()?.timestamp().to_string())
}

/// Its status, by the present spec. An edit begins the schedule anew, so that none sets off a run.
pub fn status(drill: &FailoverDrill, now: Timestamp) -> FailoverDrillStatus {
    let (spec, mut status) = (&drill.spec, drill.status.clone().unwrap_or_default());
    let generation = drill.metadata.generation.unwrap_or_default();
    if status.observed_generation != generation {
        status.observed_generation = generation;
        status.next_run_at = next(spec, now);
        let is_wanted = spec.schedule.is_some() && !spec.suspend;
        status.due_at = is_wanted.then(|| status.next_run_at.clone().unwrap_or(format!("{now:.0}")));
        describe(spec, &mut status);
    }
    status
}

fn describe(spec: &FailoverDrillSpec, status: &mut FailoverDrillStatus) {
    (status.state, status.message) = match (status.runs.first(), in_force(spec)) {
        (Some(run @ Run { verdict: None, .. }), _) => ("Running".into(), run.fault.clone()),
        (_, Err(problems)) => (INVALID.into(), problems),
        (
            Some(Run {
                verdict: Some(verdict),
                message,
                ..
            }),
            _,
        ) => (format!("{verdict:?}"), message.clone()),
        (None, _) => ("Idle".into(), "it has not run yet".into()),
    };
}

/// Between runs, with what was found of its target.
pub fn describe_target(spec: &FailoverDrillSpec, status: &mut FailoverDrillStatus, problem: Option<String>) {
    match problem {
        Some(problem) => (status.state, status.message) = (INVALID.into(), problem),
        None => describe(spec, status),
    }
}

pub fn due(drill: &FailoverDrill, status: &FailoverDrillStatus, now: Timestamp) -> Option<Due> {
    let (spec, request) = (&drill.spec, drill.annotations().get(RUN_ANNOTATION));
    let scheduled = status.next_run_at.as_ref().and_then(|time| time.parse().ok());
    let (since, is_scheduled) = match request {
        Some(request) if status.request.as_ref() != Some(request) => (request.parse().ok(), false),
        _ => (Some(scheduled.filter(|time| *time <= now)?), true),
    };
    let late = match since {
        None => Some(format!(
            "the annotation {RUN_ANNOTATION} must be the current time, such as {now:.0}"
        )),
        Some(since) if !is_scheduled && is_copied(drill, since) => Some(format!(
            "the run was requested at {since:.0}, before the drill was created: was the annotation copied from \
             another drill?"
        )),
        Some(since) if !is_scheduled && is_superseded(status, since, now) => Some(format!(
            "the run was requested at {since:.0}, before the last request: did a manifest restore an old annotation?"
        )),
        Some(since) if now.duration_since(since).abs() <= STARTING_DEADLINE => None,
        Some(_) if status.state == WAITING && is_scheduled => Some(status.message.clone()),
        Some(since) => Some(format!("the run was due at {since:.0}, but it is now {now:.0}")),
    };
    let is_aborted = drill.annotations().get(ABORT_ANNOTATION) == Some(&new_run(status, now).number.to_string());
    Some(Due {
        is_scheduled,
        refusal: crontab(spec)
            .err()
            .or(late)
            .or(is_aborted.then(|| "somebody aborted the run".into())),
    })
}

/// An export or a backup has the last request, but not the status that says it was served. Later requests are not
/// compared, since they go by another clock.
fn is_copied(drill: &FailoverDrill, request: Timestamp) -> bool {
    let is_new = drill.status.as_ref().is_none_or(|it| it.observed_generation == 0);
    let created = drill.creation_timestamp().filter(|_| is_new);
    created.is_some_and(|created| request + CREATED_WITHIN < created.0)
}

fn is_superseded(status: &FailoverDrillStatus, request: Timestamp, now: Timestamp) -> bool {
    let served = status.request.as_ref().and_then(|served| served.parse().ok());
    served.is_some_and(|served| request < served && served <= now)
}

/// Why a scheduled run does not follow these drills: whoever has just seen one go wrong does not want the next.
pub fn recent_trouble(others: &[&FailoverDrill], now: Timestamp) -> Option<String> {
    others.iter().find_map(|other| {
        let run = last_begun(other.status.as_ref()?).filter(|run| !run.is_rehearsal())?;
        let verdict = run.verdict.filter(|verdict| *verdict != Verdict::Passed)?;
        let is_recent = now.duration_since(run.started_at.parse().ok()?) < 2 * STARTING_DEADLINE;
        is_recent.then(|| {
            format!(
                "drill {} has ended as {verdict:?} within the last hour",
                other.name_any()
            )
        })
    })
}

fn last_begun(status: &FailoverDrillStatus) -> Option<&Run> {
    status.runs.iter().find(|run| run.verdict != Some(Verdict::Refused))
}

/// The next one, before it has begun.
pub fn new_run(status: &FailoverDrillStatus, now: Timestamp) -> Run {
    Run {
        number: status.runs.first().map_or(0, |run| run.number) + 1,
        started_at: format!("{now:.0}"),
        ..Run::default()
    }
}

pub fn take_up(drill: &FailoverDrill, status: &mut FailoverDrillStatus, due: &Due, now: Timestamp) {
    status.request = drill.annotations().get(RUN_ANNOTATION).cloned();
    if due.is_scheduled {
        status.next_run_at = next(&drill.spec, now);
    }
}

/// Adds a run or brings it up to date. Returns the reports of those that are no longer kept.
pub fn put(drill: &FailoverDrill, status: &mut FailoverDrillStatus, run: Run, now: Timestamp) -> Vec<String> {
    let is_under_way = status.under_way().is_some_and(|it| it.number == run.number);
    if is_under_way && run.message != ABANDONED {
        // Whoever has asked meanwhile has this one.
        status.request = drill.annotations().get(RUN_ANNOTATION).cloned();
    }
    if run.verdict.is_some_and(Verdict::is_result) {
        status.next_run_at = next(&drill.spec, now);
        status.due_at.clone_from(&status.next_run_at);
    }
    status.runs.retain(|known| known.number != run.number);
    let place = status.runs.partition_point(|known| known.number > run.number);
    status.runs.insert(place, run);
    describe(&drill.spec, status);
    let kept = [status.last_result(), last_begun(status)].map(|run| Some(run?.number));
    let beyond = status.runs.len().min(drill.spec.history_limit.into());
    let dropped = status
        .runs
        .extract_if(beyond.., |run| !kept.contains(&Some(run.number)));
    dropped.filter_map(|run| run.report).collect()
}

#[cfg(test)]
pub mod tests {
    use super::*;
    use serde_json::{Value, from_value, json};

    pub fn drill(mut spec: Value) -> FailoverDrill {
        spec["shop"] = json!("demo");
        if spec["target"].is_null() {
            spec["target"] = json!({"action": "podKill"});
        }
        let metadata = json!({"name": "nightly", "generation": 1});
        from_value(json!({"metadata": metadata, "spec": spec})).unwrap()
    }

    fn at(time: &str) -> Timestamp {
        format!("2026-01-{time}:00Z").parse().unwrap()
    }

    /// Takes up what is due, and ends it so.
    fn carry_out(drill: &FailoverDrill, status: &mut FailoverDrillStatus, verdict: Verdict, now: &str) -> Vec<String> {
        let (now, mut run) = (at(now), new_run(status, at(now)));
        take_up(drill, status, &due(drill, status, now).expect("it is due"), now);
        (run.verdict, run.report) = (Some(verdict), Some(run.number.to_string()));
        put(drill, status, run, now)
    }

    #[test]
    fn a_schedule_is_overdue_until_a_run_has_a_result() {
        let drill = drill(json!({"schedule": "0 3 * * Mon-Fri", "timeZone": "Europe/Berlin", "historyLimit": 1}));
        let mut status = status(&drill, at("02T12:00"));
        assert_eq!(due(&drill, &status, at("05T01:59")), None);
        assert!(carry_out(&drill, &mut status, Verdict::Failed, "05T02:00").is_empty());
        assert_eq!(due(&drill, &status, at("05T02:01")), None);
        // The result outlasts the limit.
        assert!(carry_out(&drill, &mut status, Verdict::Refused, "06T02:00").is_empty());
        assert_eq!(carry_out(&drill, &mut status, Verdict::Aborted, "07T02:00"), ["2"]);
        assert_eq!(status.due_at.as_deref(), Some("2026-01-06T02:00:00Z"));
        assert_eq!(carry_out(&drill, &mut status, Verdict::Passed, "08T02:00"), ["3", "1"]);
        assert_eq!(status.due_at.as_deref(), Some("2026-01-09T02:00:00Z"));
    }

    #[test]
    fn a_schedule_that_misses_all_windows_is_invalid() {
        let windows = json!([{"days": ["Tue"], "start": "10:00", "duration": "10m"}]);
        for (schedule, state) in [
            ("0 10 * * Mon", INVALID),
            ("15 10 * * Tue", INVALID),
            ("30 9 * * Tue", INVALID),
            ("0 10 1 * *", "Idle"),
            ("45 9 * * Tue", "Idle"),
            ("* * * * *", "Idle"),
        ] {
            let drill = drill(json!({"schedule": schedule, "guards": {"windows": windows}}));
            assert_eq!(status(&drill, at("02T12:00")).state, state, "{schedule}");
        }
    }

    #[test]
    fn whoever_asks_for_a_run_needs_no_schedule_that_meets_a_window() {
        let guards = json!({"windows": [{"days": ["Tue"], "start": "10:00", "duration": "2h"}]});
        for (suspend, state) in [(false, INVALID), (true, "Idle")] {
            let mut drill = drill(json!({"schedule": "30 3 * * *", "suspend": suspend, "guards": guards}));
            let now = at("06T10:15");
            drill.annotations_mut().insert(RUN_ANNOTATION.into(), now.to_string());
            let status = status(&drill, now);
            assert_eq!(status.state, state);
            assert_eq!(due(&drill, &status, now).unwrap().refusal, None);
        }
    }

    #[test]
    fn nothing_runs_when_nobody_expects_it() {
        let refusal =
            |drill: &FailoverDrill, now| due(drill, &status(drill, at("02T12:00")), at(now)).map(|it| it.refusal);
        let (mut once, nightly) = (drill(json!({})), drill(json!({"schedule": "0 3 * * *"})));
        // Whoever creates one may be a backup, or GitOps.
        assert_eq!(refusal(&once, "02T12:01"), None);
        assert!(refusal(&nightly, "03T09:00").unwrap().is_some());
        // As after a restore from a backup, which has no status.
        for (request, is_taken) in [
            ("2026-01-03T10:00:00Z", true),
            ("2026-01-02T12:00:00Z", false),
            ("now", false),
        ] {
            once.annotations_mut().insert(RUN_ANNOTATION.into(), request.into());
            assert_eq!(refusal(&once, "03T10:00").unwrap().is_none(), is_taken, "{request}");
        }
        let mut status = status(&once, at("03T10:00"));
        carry_out(&once, &mut status, Verdict::Refused, "03T10:00");
        assert_eq!(due(&once, &status, at("03T10:00")), None);
        status.runs[0].verdict = Some(Verdict::Failed);
        once.status = Some(status);
        assert!(
            recent_trouble(&[&once], at("03T10:59")).is_some() && recent_trouble(&[&once], at("03T11:00")).is_none()
        );
    }

    #[test]
    fn a_copy_does_not_run_for_the_request_of_its_original() {
        let now = at("03T10:03");
        for (request, is_seen, runs) in [
            ("03T10:00", false, false),
            ("03T10:03", false, true),
            ("03T10:00", true, true),
        ] {
            let mut drill = drill(json!({}));
            drill.metadata.creation_timestamp = from_value(json!(now)).unwrap();
            drill
                .annotations_mut()
                .insert(RUN_ANNOTATION.into(), at(request).to_string());
            let status = status(&drill, now);
            drill.status = is_seen.then(|| status.clone());
            let refusal = due(&drill, &status, now).unwrap().refusal;
            assert_eq!(refusal.is_none(), runs, "{request}: {refusal:?}");
        }
    }

    #[test]
    fn each_request_is_served_once() {
        let asked = |time| {
            let mut drill = drill(json!({}));
            drill
                .annotations_mut()
                .insert(RUN_ANNOTATION.into(), at(time).to_string());
            drill
        };
        let (first, second, now) = (asked("03T10:00"), asked("03T10:10"), at("03T10:10"));
        let mut status = status(&first, now);
        carry_out(&first, &mut status, Verdict::Passed, "03T10:00");
        // Not by a run whose runner has gone.
        let mut abandoned = status.runs[0].clone();
        status.runs[0].verdict = None;
        (abandoned.verdict, abandoned.message) = (Some(Verdict::Aborted), ABANDONED.into());
        put(&second, &mut status, abandoned, now);
        assert_eq!(due(&second, &status, now).unwrap().refusal, None);
        carry_out(&second, &mut status, Verdict::Passed, "03T10:10");
        assert!(due(&first, &status, at("03T10:15")).unwrap().refusal.is_some());
    }

    #[test]
    fn refusals_do_not_push_trouble_out_of_the_history() {
        let mut drill = drill(json!({"schedule": "*/15 * * * *", "historyLimit": 1}));
        let mut status = status(&drill, at("03T09:59"));
        carry_out(&drill, &mut status, Verdict::Error, "03T10:00");
        carry_out(&drill, &mut status, Verdict::Refused, "03T10:15");
        drill.status = Some(status);
        assert!(recent_trouble(&[&drill], at("03T10:30")).is_some());
    }

    #[test]
    fn a_schedule_that_cannot_be_is_told_and_overdue() {
        for (spec, field) in [
            (json!({"schedule": "0 25 * * *"}), "spec.schedule"),
            (json!({"schedule": "0 3 30 2 *"}), "spec.schedule"),
            (
                json!({"schedule": "0 3 * * *", "timeZone": "Europe/Berln"}),
                "spec.timeZone",
            ),
        ] {
            let status = status(&drill(spec), at("02T12:00"));
            assert!(
                status.state == "Invalid" && status.message.starts_with(field),
                "{status:?}"
            );
            assert!(status.next_run_at.is_none() && status.due_at.is_some());
        }
    }
}
