import {
  above,
  anyOf,
  bars,
  below,
  dashboard,
  graph,
  max,
  of,
  perMinute,
  quantile,
  rareTotal,
  rate,
  runbook,
  share,
  stat,
  sum,
  timeline,
  total,
} from "./kit";
import { condition, COUNT, DESCRIBE } from "./shared";

/** The operator's own metrics belong to no shop. */
const own = (metric: string, ...matchers: string[]) => `${metric}{${['instance=~"$instance"', ...matchers].join(",")}}`;
const tasks = (...matchers: string[]) => own("shop_operator_tasks_total", ...matchers);
const conditions = (offset: number, names: string) =>
  `${offset} + ${max(of("shop_condition", `condition=~"${names}"`), "condition")}`;
const variables = [anyOf("instance", "Instance", "shop_operator_leader", "instance")];

export default dashboard(
  {
    uid: "shop-operator",
    title: "Operator",
    about: "Is the operator working, and what does it say about the shop?",
    variables,
  },
  [
    [
      3,
      stat("Leaders", {
        about: "Pods of the operator that hold the lease. Normal: 1. Without one, nothing is repaired.",
        query: sum(own("shop_operator_leader")),
        ...COUNT,
        thresholds: below(1),
        click: runbook("ShopOperatorDown"),
      }),
      stat("Needs a person", {
        about: `The condition Stalled: the operator cannot go on with this shop by itself. ${DESCRIBE} says what to do.`,
        query: condition("Stalled"),
        unit: "none",
        states: { 0: ["No", "green"], 1: ["Yes", "orange"] },
        click: runbook("ShopStalled"),
      }),
      stat("Task failures", {
        about:
          "Share of the tasks of all shops that failed in the selected time. They are retried. Normal: 0, except while a shop starts.",
        query: share(total(tasks('outcome="failed"')), total(tasks())),
        unit: "percentunit",
        decimals: 1,
        thresholds: above(0.05, 0.5),
        click: runbook("ShopOperatorTaskFails"),
      }),
      stat("Memory", {
        about: "Of the operator's largest pod. The chart limits it to 128 MiB by default.",
        query: max(`${own("process_resident_memory_bytes")} and ${own("shop_operator_leader")}`),
        unit: "bytes",
      }),
    ],
    "This shop",
    [
      7,
      timeline("Conditions", {
        about: `Red: customers cannot buy. Orange: they can, but something needs attention. A gap is Unknown. ${DESCRIBE} has the reasons.`,
        // The offsets tell apart conditions for which True is good, bad or neither.
        query: {
          "{{condition}}": [
            conditions(0, "Ready"),
            conditions(2, "Degraded|Stalled"),
            conditions(4, "Reconciling"),
            conditions(6, ".+"),
          ].join(" or "),
        },
        states: [
          ["False", "red"],
          ["True", "green"],
          ["False", "green"],
          ["True", "orange"],
          ["False", "green"],
          ["True", "blue"],
          ["False", "orange"],
          ["True", "green"],
        ],
        width: 16,
      }),
      bars("Drift", {
        about:
          "Objects that somebody else changed and the operator restored in the selected time, by kind. If it keeps rising, another controller is fighting the operator.",
        query: { "{{kind}}": `${rareTotal(of("shop_drift_total"), "kind")} > 0` },
        ...COUNT,
        empty: "No drift reported",
      }),
    ],
    "All shops of this operator",
    [
      7,
      graph("Step duration, p95", {
        about:
          "Normal: `apply` and `report` below a second, the others a few milliseconds. If those two are slow, the API server is.",
        query: { "{{step}}": quantile(0.95, own("shop_operator_step_seconds_bucket"), "step") },
        unit: "s",
        thresholds: above(1),
      }),
      graph("Work queue", {
        about: "Shops that are waiting for one of the four workers, and those being reconciled. Normal: mostly 0.",
        query: { waiting: sum(own("shop_operator_queue_depth")), "in progress": sum(own("shop_operator_queue_busy")) },
        unit: "short",
        colors: { waiting: "orange", "in progress": "blue" },
        links: [runbook("ShopOperatorOverloaded")],
      }),
      graph("API requests", {
        about: "Requests to the API server by method. Normal: low and steady.",
        query: { "{{method}}": rate(own("shop_operator_api_requests_total"), "method") },
        unit: "reqps",
      }),
    ],
    [
      7,
      graph("Writes", {
        about:
          "Objects written or deleted, by kind. Normal: few while nothing changes. A kind that is written all the time: see the drift.",
        query: { "{{kind}}": `${perMinute(own("shop_operator_writes_total"), "kind")} > 0` },
        unit: "suffix:/min",
        empty: "No writes reported",
      }),
      graph("Successful tasks", {
        about: "Normal: one synthetic order a minute for each shop, and little else.",
        query: { "{{task}}": `${perMinute(tasks('outcome="succeeded"'), "task")} > 0` },
        unit: "suffix:/min",
      }),
      graph("Failed tasks", {
        about: "Normal: none. The operator's log has the reason for each.",
        query: { "{{task}}": `${perMinute(tasks('outcome="failed"'), "task")} > 0` },
        unit: "suffix:/min",
        empty: "No failures reported",
        links: [runbook("ShopOperatorTaskFails")],
      }),
    ],
  ],
);
