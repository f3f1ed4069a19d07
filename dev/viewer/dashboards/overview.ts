import { below, dashboard, max, min, of, runbook, see, stat, table, timeline } from "./kit";
import {
  componentStates,
  condition,
  DESCRIBE,
  journeyErrors,
  journeyLatency,
  orders,
  unpaid,
  yesOrNo,
} from "./shared";

const ready = condition("Ready");
const alerts = (metric: string, matcher: string) =>
  `(${of(metric, matcher)} or ${metric}{alertname=~"ShopOperator.+",${matcher}})`;
const failure = max(of("shop_synthetic_order_failure"), "tier");
const began = alerts("ALERTS_FOR_STATE", 'severity!="none"');
const firing = alerts("ALERTS", 'alertstate="firing"');

const budget = (title: string, slo: string, alert: string) =>
  stat(title, {
    about: `Error budget left: of the ${slo} of 30 days, 0.01 % may fail. Covers less time where less is kept. Once it is spent, put stability before changes.`,
    query: `clamp_min(${min(of("shop:error_budget_left:ratio", `slo="${slo}"`))}, 0)`,
    unit: "percentunit",
    decimals: 0,
    thresholds: below(0.25, 0.01),
    states: { 0: ["Spent", "red"] },
    click: runbook(alert),
  });

export default dashboard(
  { uid: "shop-overview", title: "Overview", about: "Can customers buy, where does it hurt, and since when?" },
  [
    [
      3,
      stat("Customers can buy", {
        about: `The condition Ready: the last synthetic order was placed, paid and confirmed in every shard. If not, ${DESCRIBE} says why.`,
        query: ready,
        ...yesOrNo("red"),
        loud: true,
        click: runbook("ShopNotReady"),
        width: 4,
      }),
      stat("Since", {
        about: "When the answer to the left last changed.",
        query: `1000 * ${max(of("shop_ready_transition_timestamp_seconds"))}`,
        unit: "dateTimeFromNow",
        width: 3,
      }),
      stat("Orders fail at", {
        about:
          "The part that the last synthetic order could not pass. If it is green below, its clients do not reach it: look at their logs.",
        query: { "{{tier}}": `${failure} > 0 or label_replace(max(${failure}) == 0, "tier", "Nowhere", "", "")` },
        unit: "none",
        states: { 0: ["passed", "green"], 1: ["fails", "red"] },
        click: runbook("ShopNotReady"),
        width: 3,
      }),
      stat("Redundant", {
        about: `Whether customers can go on buying, with no order lost, when any one node or volume is lost. If not, drain no nodes; ${DESCRIBE} says what is missing.`,
        query: condition("Redundant"),
        ...yesOrNo("orange"),
        click: runbook("ShopNotRedundant"),
        width: 3,
      }),
      { ...unpaid, width: 4 },
      { ...budget("Checkout budget", "checkouts", "ShopCheckoutErrorBudgetBurn"), width: 4 },
      budget("Read budget", "reads", "ShopReadErrorBudgetBurn"),
    ],
    [
      11,
      timeline("Components", {
        about: `Red does not serve, orange serves with less redundancy, blue is starting or being changed, purple could not be observed. ${DESCRIBE} says why.`,
        ...componentStates("{{component}} {{part}}", 'component!="shop"'),
        links: [see("Services", "shop-services"), see("Shards", "shop-shards"), runbook("ShopDegraded")],
        width: 14,
      }),
      table("Firing alerts", {
        about:
          "The alerts of this shop and of the operator that are firing, and when their cause began. Each name leads to its runbook. Empty, too, while no rules are evaluated: then the budgets above are unknown.",
        labels: {
          alertname: { title: "Alert", width: 270, click: runbook("${__value.raw}") },
          severity: { title: "Severity", states: { critical: ["critical", "red"], warning: ["warning", "orange"] } },
        },
        columns: {
          Since: {
            query: `1000 * ${min(`${began} and ignoring (alertstate) ${firing}`, "alertname, severity")}`,
            unit: "dateTimeFromNow",
          },
        },
        sortBy: "Severity",
        empty: "No firing alerts",
      }),
    ],
    [8, orders, journeyErrors, journeyLatency],
  ],
);
