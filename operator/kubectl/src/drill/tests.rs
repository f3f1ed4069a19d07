use super::*;
use jiff::SignedDuration;

#[test]
fn status_names_the_drills_that_run_and_those_that_cannot() {
    let begun = |minutes| {
        let time = Timestamp::now() - SignedDuration::from_mins(minutes);
        json!({"runs": [{"number": 1, "startedAt": time.to_string(), "fault": "podKill"}]})
    };
    for (suspend, status, told, is_under_way) in [
        (true, begun(1), "weekly is in progress", true),
        (true, begun(20), "weekly started at", false),
        (true, json!({"state": INVALID}), "weekly is invalid", false),
        (false, json!({"message": UNSEEN}), "weekly will not run", false),
        (false, json!({"state": WAITING}), "weekly is due", false),
        (true, json!({"message": UNSEEN}), "nothing", false),
        (false, json!({"state": "Idle"}), "nothing", false),
    ] {
        let spec =
            json!({"shop": "demo", "target": {"action": "podKill"}, "schedule": "0 3 * * 1", "suspend": suspend});
        let drill = json!({"metadata": {"name": "weekly"}, "spec": spec, "status": status});
        let drill = serde_json::from_value(drill).unwrap();
        let found = notice(&drill).unwrap_or("nothing".into());
        assert!(found.starts_with(told), "{found}, not {told}");
        assert_eq!(under_way(&drill).is_some(), is_under_way, "{found}");
    }
}

#[test]
fn a_refusal_hides_neither_the_last_result_nor_a_run_that_waits() {
    let run = |number, verdict| json!({"number": number, "startedAt": "2026-01-05T03:00:00Z", "verdict": verdict});
    let status = json!({"state": WAITING, "message": "not well", "runs": [run(4, "Refused"), run(3, "Failed")]});
    let spec = json!({"shop": "demo", "target": {"action": "podKill"}});
    let drill = json!({"metadata": {"name": "weekly"}, "spec": spec, "status": status});
    let (drill, mut screen) = (serde_json::from_value(drill).unwrap(), crate::terminal::Screen::new(80));
    print::among_others(&mut screen, &drill, &runs(&drill)[0]);
    for wanted in ["is waiting: not well", "show weekly --run 3"] {
        assert!(screen.text.contains(wanted), "{}", screen.text);
    }
}
