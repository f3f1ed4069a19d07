import { above, dashboard, graph, max, min, of, runbook, stat, sum, table, timeline } from "./kit";
import { COUNT } from "./shared";

const each = (metric: string) => max(of(metric), "drill");
const NONE = "No drill has a result";
const RESULT: Record<number, [string, "red" | "green"]> = { 0: ["Failed", "red"], 1: ["Passed", "green"] };

export default dashboard(
  { uid: "shop-drills", title: "Drills", about: "What would a failure cost, and is that getting worse?" },
  [
    [
      3,
      stat("Last results", {
        about: "Normal: every drill has passed its last run. `kubectl shop drill show NAME` says why one has not.",
        query: min(of("shop_drill_passed")),
        unit: "none",
        states: RESULT,
        empty: NONE,
        click: runbook("ShopDrillFailed"),
      }),
      stat("Longest recovery time", {
        about: "Of the last runs: the longest time in which a shard took no order, or a database no write.",
        query: max(of("shop_drill_recovery_seconds")),
        unit: "s",
        decimals: 1,
        empty: NONE,
      }),
      stat("Lost orders", {
        about: "Acknowledged orders that were missing after the last runs. Normal: 0.",
        query: sum(each("shop_drill_lost_orders")),
        ...COUNT,
        thresholds: above(1, 1),
        empty: NONE,
        click: runbook("ShopDrillFailed"),
      }),
      stat("Overdue by", {
        about: "Since a drill should have run by its schedule. Normal: 0, or some minutes while it runs.",
        query: `clamp_min(time() - ${min(of("shop_drill_due_timestamp_seconds"))}, 0)`,
        unit: "s",
        thresholds: above(45 * 60),
        empty: "No drill is scheduled",
        click: runbook("ShopDrillOverdue"),
      }),
    ],
    [
      8,
      graph("Recovery time", {
        about: "Of each drill's last run. Select 30 days for the trend. Normal: level, and well below its bound.",
        query: { "{{drill}}": each("shop_drill_recovery_seconds") },
        unit: "s",
        empty: NONE,
      }),
      timeline("Results", {
        about: "Each result stands until the next run that passes or fails.",
        query: { "{{drill}}": each("shop_drill_passed") },
        states: RESULT,
        empty: NONE,
      }),
    ],
    [
      8,
      table("Last runs", {
        about: "Runs that were refused or aborted are not among them: `kubectl shop drill list` has those.",
        labels: { drill: { title: "Drill" } },
        columns: {
          Result: { query: each("shop_drill_passed"), unit: "none", states: RESULT },
          "Recovery time": { query: each("shop_drill_recovery_seconds"), unit: "s", decimals: 1 },
          Bound: { query: each("shop_drill_recovery_bound_seconds"), unit: "s", decimals: 1 },
          "Lost orders": { query: each("shop_drill_lost_orders"), ...COUNT },
          Age: { query: `time() - ${each("shop_drill_timestamp_seconds")}`, unit: "s" },
        },
        sortBy: "Recovery time",
        empty: NONE,
      }),
    ],
  ],
);
