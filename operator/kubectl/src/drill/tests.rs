use super::*;
use jiff::SignedDuration;

#[test]
fn status_names_the_drills_that_run_and_those_that_cannot() {
    let begun = |minutes| {
        let time = Timestamp::now() - SignedDuration::from_mins(minutes);
        json!({"runs": [{"number": 1, "startedAt": time.to_string(), "fault": "podKill"}]})
    };
    for (suspend, status, told, is_under_way) in [
        (true, begun(1), "weekly is under way", true),
        (true, begun(20), "weekly has had no verdict", false),
        (true, json!({"state": INVALID}), "weekly is invalid", false),
        (false, json!({"message": UNSEEN}), "weekly will not run", false),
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
