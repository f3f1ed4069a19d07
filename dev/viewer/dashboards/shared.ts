// Queries and panels that several dashboards have.

import {
  above,
  type Color,
  type Field,
  graph,
  max,
  of,
  partOf,
  perMinute,
  rareTotal,
  rate,
  runbook,
  see,
  share,
  stat,
  type State,
  sum,
  traces,
} from "./kit";

export const DESCRIBE = "`kubectl describe shop $shop -n $namespace`";

export const FAILURES: Field = { unit: "percentunit", decimals: 2, thresholds: above(0.001, 0.01) };
export const LATENCY: Field = { unit: "s", thresholds: above(1, 2.5) };
export const FULLNESS: Field = { unit: "percentunit", decimals: 0, max: 1, thresholds: above(0.8, 0.9) };
export const COUNT: Field = { unit: "locale", decimals: 0 };
export const yesOrNo = (no: Color): Field => ({ unit: "none", states: { 0: ["No", no], 1: ["Yes", "green"] } });

export const CHECKOUT = 'http_request_method="POST",http_route="/api/v1/orders"';
export const status = (digit: number) => `http_response_status_code=~"${digit}.."`;
export const requests = (...matchers: string[]) => of("http_server_request_duration_seconds_count", ...matchers);
export const durations = (...matchers: string[]) => of("http_server_request_duration_seconds_bucket", ...matchers);
export const condition = (name: string) => max(of("shop_condition", `condition="${name}"`));
export const journeys = (figure: string, ...matchers: string[]) =>
  max(of(`shop:journey_${figure}`, ...matchers), "journey");

export function volumeUsed(by: string, ...matchers: string[]) {
  return max(`1 - ${of("shop_volume_free_bytes", ...matchers)} / ${of("shop_volume_size_bytes", ...matchers)}`, by);
}

const STATES: State[] = [
  ["Ready", "green"],
  ["Suspended", "gray"],
  ["Progressing", "blue"],
  ["Degraded", "orange"],
  ["Unknown", "purple"],
  ["Unavailable", "red"],
];

export function componentStates(legend: string, ...matchers: string[]) {
  const ranked = STATES.map(
    ([state], rank) => `${rank} * ${of("shop_component_state", `state="${state}"`, ...matchers)}`,
  );
  return { query: { [legend]: max(ranked.join(" or "), "component, part") }, states: STATES };
}

/** At the gateway, which also counts while no pod of `order` runs. */
function checkouts(digit: number) {
  const journey = 'envoy_virtual_cluster="checkout"';
  const answers = of("envoy_vhost_vcluster_upstream_rq_xx", journey, `envoy_response_code_class="${digit}"`);
  return partOf(perMinute(answers), rate(of("envoy_vhost_vcluster_upstream_rq_total", journey)));
}

export const orders = graph("Orders", {
  about:
    "Checkouts by outcome: placed, refused (mostly out of stock) or failed (the shop's fault). Includes one synthetic order a minute in each shard. If orders drop and none fail, check that customers reach the gateway.",
  query: { placed: checkouts(2), refused: checkouts(4), failed: checkouts(5) },
  unit: "suffix:/min",
  colors: { placed: "green", refused: "blue", failed: "red" },
  links: [traces("orders")],
});

export const unpaid = stat("Unpaid over 5 min", {
  about:
    "Orders that have waited more than five minutes for their payment. Normal: 0. Otherwise payment, inventory or RabbitMQ is not keeping up. A shard that does not answer is left out.",
  query: sum(max(of("shop_orders_placed", 'age=~"under_15m|over_15m"'), "shard, age")),
  ...COUNT,
  thresholds: above(1, 10),
  click: see("Messages", "shop-messages"),
});

/** Amounts are counted in minor units, of which most currencies have 100 to the major unit (ISO 4217). */
export function money(metric: string, over: typeof rareTotal, ...always: string[]) {
  const amount = (...matchers: string[]) => over(of(metric, ...always, ...matchers), "currency");
  const noDecimals = amount('currency=~"BIF|CLP|DJF|GNF|ISK|JPY|KMF|KRW|PYG|RWF|UGX|VND|VUV|XAF|XOF|XPF"');
  return `${noDecimals} or ${amount('currency=~"BHD|IQD|JOD|KWD|LYD|OMR|TND"')} / 1000 or ${amount()} / 100`;
}

export const revenue = stat("Revenue", {
  about: "Payments captured in the selected time, before refunds. An estimate from counters: not for bookkeeping.",
  query: { "{{currency}}": `round(${money("shop_revenue_minor_total", rareTotal)})` },
  ...COUNT,
});

export const JOURNEY_COLORS = {
  checkout: "green",
  browse: "blue",
  read: "purple",
  cart: "yellow",
  account: "orange",
} as const;

export const journeyErrors = graph("Errors by journey", {
  about:
    "Share of requests that the gateway answered with 5xx, over five minutes. Normal: 0. One journey: see the services. All at once: see the shards.",
  query: { "{{journey}}": share(journeys("errors:rate5m"), journeys("requests:rate5m")) },
  ...FAILURES,
  colors: JOURNEY_COLORS,
  links: [traces("errors"), runbook("ShopReadErrorBudgetBurn")],
});

export const journeyLatency = graph("Latency by journey, p99", {
  about:
    "99 % of requests were answered faster than this, measured at the gateway over five minutes. Objectives: 250 ms for browse, 500 ms for read and cart, 1 s for checkout and account.",
  query: { "{{journey}}": journeys("latency_seconds:p99_5m") },
  ...LATENCY,
  colors: JOURNEY_COLORS,
  links: [traces("slow"), runbook("ShopLatencyBudgetBurn")],
});

export const outboxAge = graph("Oldest unpublished event", {
  about:
    "How long events have waited in each outbox. Orders are paid and confirmed through them. Normal: a second or two. Above a minute: the worker does not reach RabbitMQ. A line ends while that service's worker is down.",
  query: { "{{outbox}}": max(of("shop_outbox_oldest_seconds"), "outbox") },
  unit: "s",
  thresholds: above(10, 60),
  links: [runbook("ShopOutboxNotDraining")],
});

/** What the members of Kafka and of OpenSearch both tell. */
export function engine(name: string, empty: string) {
  const told = (metric: string, by?: string) => max(of(`shop_engine_${metric}`, `component="${name}"`), by);
  return {
    serves: stat("Serves", { about: `Whether it takes reads and writes. If not, ${DESCRIBE} says why.`, query: told("serves"), ...yesOrNo("red"), empty }),
    missing: stat("Missing replicas", {
      about: "Normal: 0. Restarts and drains wait until they are back.",
      query: told("replicas_missing"),
      ...COUNT,
      thresholds: above(0.5),
      empty,
    }),
    heap: graph("Heap", {
      about: `Normal: it rises and drops. If it stays high, raise \`spec.${name}.resources\`.`,
      query: { "{{pod}}": told("heap_used_ratio", "pod") },
      ...FULLNESS,
      empty,
    }),
  };
}
