import { above, dashboard, graph, max, of, runbook, stat, timeline } from "./kit";

const value = (name: string) => max(of(`shop_backup_${name}`));
const age = (name: string) => `time() - ${value(`${name}timestamp_seconds`)}`;
const NO_POINT = "No restore point";
const NO_REHEARSAL = "Not rehearsed";
const click = runbook("ShopNotRecoverable");

export default dashboard(
  { uid: "shop-backups", title: "Backups", about: "To when can the shop be restored, and is that proven?" },
  [
    [
      3,
      stat("Age of the newest point", {
        about: "What a restore would lose now. Normal: under 5 minutes.",
        query: age("newest_point_"),
        unit: "s",
        thresholds: above(5 * 60, 20 * 60),
        empty: NO_POINT,
        click,
      }),
      stat("Age of the oldest point", {
        about: "How far the shop can go back. Normal: `spec.backup.retentionDays`, once it is as old.",
        query: age("oldest_point_"),
        unit: "s",
        empty: NO_POINT,
      }),
      stat("Age of the last backup", {
        about: "A restore replays all WAL since then. Normal: within `spec.backup.incrementalSchedule`, by default a day.",
        query: age(""),
        unit: "s",
        empty: "No backup",
        click,
      }),
      stat("Last rehearsal", {
        about: "Whether a drill with the action `restore` could restore these backups. Normal: restored.",
        query: value("rehearsal_passed"),
        unit: "none",
        width: 4,
        states: { 0: ["Failed", "red"], 1: ["Restored", "green"] },
        empty: NO_REHEARSAL,
        click,
      }),
      stat("Age of that rehearsal", {
        about: "Nothing later has been read from the store. Normal: within the drill's schedule.",
        query: age("rehearsal_"),
        unit: "s",
        empty: NO_REHEARSAL,
        click: runbook("ShopDrillOverdue"),
      }),
    ],
    [
      8,
      graph("What a restore would lose", {
        about: "The age of the newest point. Normal: it drops every two minutes.",
        query: age("newest_point_"),
        unit: "s",
        thresholds: above(5 * 60),
        empty: NO_POINT,
      }),
      graph("Rehearsals", {
        about: "How long the last copy took to sell, and how old its point was. Select 30 days for the trend. Normal: it grows with the data.",
        query: { "restore time": value("rehearsal_restore_seconds"), loss: value("rehearsal_loss_seconds") },
        unit: "s",
        empty: NO_REHEARSAL,
      }),
    ],
    [
      6,
      timeline("Recoverable", {
        about: "The reasons of that condition. Normal: only `PointArchived`.",
        query: {
          "{{reason}}": `${max(of("shop_backup_state", 'reason="PointArchived"'), "reason")} or 0 * ${max(of("shop_backup_state"), "reason")}`,
        },
        states: { 0: ["No", "orange"], 1: ["Yes", "green"] },
        empty: "The shop has no spec.backup",
      }),
    ],
  ],
);
