//! An entry of the list `spec.maintenanceWindows`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A time window that recurs daily or weekly.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct MaintenanceWindow {
    /// The days of the week on which the window opens, such as `[Sat, Sun]`. Defaults to every day.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 7))]
    pub days: Vec<Day>,
    /// The time of day at which the window opens, from `00:00` to `23:59` in `timeZone`.
    #[schemars(length(max = 5), regex(pattern = r"^([01][0-9]|2[0-3]):[0-5][0-9]$"))]
    pub start: String,
    /// How long the window stays open, such as `3h`, `90m` or `1h30m`. The maximum is one day.
    #[schemars(length(min = 2, max = 8), regex(pattern = r"^([0-9]{1,2}h)?([0-9]{1,4}m)?$"))]
    pub duration: String,
    /// The IANA time zone of the window, such as `Europe/Berlin`. Defaults to `UTC`.
    #[serde(default = "utc")]
    #[schemars(length(min = 1, max = 64))]
    pub time_zone: String,
}

/// A day of the week.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Day {
    Mon,
    Tue,
    Wed,
    Thu,
    Fri,
    Sat,
    Sun,
}

fn utc() -> String {
    "UTC".into()
}
