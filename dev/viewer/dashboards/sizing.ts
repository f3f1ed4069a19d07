import { above, dashboard, graph, max, of, ratio, runbook, stat, sum, table } from "./kit";
import { COUNT, FULLNESS } from "./shared";

const STATELESS = 'component=~"service|gateway"';
const each = (name: string, ...only: string[]) => max(of(`shop_container_${name}`, ...only), "component, part, pod, container");
const pods = `count by (part) (${max(of("shop_container_restarts_total", STATELESS), "part, pod")})`;
const bound = (which: string) => max(of("shop_autoscaler_pods", `bound="${which}"`), "part");
const cost = max(of("shop_monthly_cost"), "item, currency");
const needed = of("shop_capacity_needed_ratio");
const SHARE = { unit: "percentunit" as const, decimals: 0, thresholds: above(1) };

export default dashboard(
  { uid: "shop-sizing", title: "Sizing and cost", about: "Is the shop as large as its load needs, and what does that cost?" },
  [
    [
      3,
      stat("A month", {
        about: "Requests, volumes and traffic at the audience's mean load, by the operator's price list. If it is unknown, `kubectl shop status` says why.",
        query: { "{{currency}}": sum(cost, "currency") },
        unit: "none",
        decimals: 0,
      }),
      stat("Tightest part", {
        about: "What the audience needs of a part, over what it has. Normal: below 100 %; for volumes the need is that of two years.",
        query: max(needed),
        ...SHARE,
        click: runbook("ShopCapacityShort"),
      }),
      stat("Connection budget", {
        about: "Of the database whose poolers would be fullest with every autoscaler at its maximum. A spec beyond 100 % is refused.",
        query: max(of("shop_connection_budget_ratio")),
        ...FULLNESS,
      }),
    ],
    [
      7,
      graph("Pods", {
        about: "Of the gateway, the services and their workers. Normal: they follow the day.",
        query: { "{{part}}": pods },
        unit: "short",
        stacked: true,
      }),
      graph("CPU used of requested", {
        about:
          "Normal: up to 70 % at the peak. Far less all week is money spent on too large an audience. A shop with `overcommit` uses several times its requests.",
        query: { "{{component}}": ratio(sum(each("cpu_cores"), "component"), sum(each("cpu_request_cores"), "component")) },
        unit: "percentunit",
      }),
    ],
    [
      10,
      table("Autoscalers", {
        about: "A worker's minimum rises with its backlog. `status.autoscaling` says why one does not scale down.",
        empty: "Nothing is autoscaled",
        labels: { part: { title: "Part", width: 170 } },
        columns: {
          Min: { query: bound("min"), ...COUNT },
          Pods: { query: `${pods} and ${bound("max")}`, ...COUNT },
          Max: { query: bound("max"), ...COUNT },
        },
        sortBy: "Pods",
        width: 10,
      }),
      table("Needs", {
        about: "By the capacity model, the tightest first. `kubectl shop capacity` has the formulas.",
        labels: { part: { title: "Part", width: 150 }, resource: { title: "Of", width: 80 } },
        columns: { Needed: { query: max(needed, "part, resource"), ...SHARE } },
        sortBy: "Needed",
      }),
      table("Cost", {
        about: "A month by item. Nodes' idle capacity and the control plane come on top.",
        labels: { item: { title: "Item", width: 180 } },
        columns: { "A month": { query: sum(cost, "item"), unit: "none", decimals: 2 } },
        sortBy: "A month",
      }),
    ],
    [
      7,
      table("Not sized by the audience", {
        about: "What the spec says wins, and shards, brokers and volumes stay as they were created. In brackets is what its audience alone would give.",
        empty: "The audience sizes everything",
        labels: { part: { title: "Part", width: 230 }, difference: { title: "Has (by the audience)", width: 290 } },
        columns: { Sizes: { query: max(of("shop_size_overridden"), "part, difference"), ...COUNT } },
        sortBy: "Sizes",
        width: 12,
      }),
      table("The last edit costs", {
        about: "What it has added to a month; negative for a saving. `kubectl shop plan --against cluster` tells it beforehand.",
        empty: "No edit with a known cost",
        labels: { currency: { title: "In", width: 80 } },
        columns: { "A month": { query: max(of("shop_last_edit_monthly_cost"), "currency"), unit: "none", decimals: 2 } },
        sortBy: "A month",
      }),
      table("The last edit restarts", {
        about: "With the pods that still waited for an earlier edit or an upgrade. The condition `Reconciling` says how far it is.",
        empty: "No pod",
        labels: { part: { title: "Part", width: 170 } },
        columns: { Pods: { query: max(of("shop_last_edit_restarts"), "part"), ...COUNT } },
        sortBy: "Pods",
      }),
    ],
  ],
);
