import {
  above,
  bars,
  below,
  dashboard,
  graph,
  max,
  min,
  of,
  partOf,
  percentiles,
  perMinute,
  rate,
  ratio,
  runbook,
  share,
  stat,
  sum,
  total,
  traces,
} from "./kit";
import {
  CHECKOUT,
  COUNT,
  durations,
  FAILURES,
  journeys,
  LATENCY,
  money,
  orders,
  outboxAge,
  revenue,
  unpaid,
} from "./shared";

const reservations = (outcomes: string) => of("shop_reservations_total", `outcome=~"${outcomes}"`);
const waiting = (age: string) => sum(max(of("shop_orders_placed", `age="${age}"`), "shard"));
const violations = max(of("shop_reconciliation_violations"), "invariant");
const payments = (outcomes: string) => total(of("shop_payments_total", `outcome=~"${outcomes}"`));
const reached = (status: string) => total(of("shop_orders_total", `status="${status}"`));
const JOURNEY = 'journey="checkout"';

export default dashboard(
  { uid: "shop-checkout", title: "Checkout", about: "Where are orders lost or stuck on their way to being confirmed?" },
  [
    [
      3,
      stat("Failed checkouts", {
        about:
          "Share of checkouts that the gateway answered with 5xx in the last five minutes. Normal: 0. Otherwise see the reservations below, and the shards.",
        query: share(journeys("errors:rate5m", JOURNEY), journeys("requests:rate5m", JOURNEY)),
        ...FAILURES,
        click: runbook("ShopCheckoutErrorBudgetBurn"),
      }),
      stat("Payment success", {
        about:
          "Share of authorisations that the provider granted in the selected time. Normal: all but a few per cent. A drop is trouble at the provider, or somebody trying stolen cards.",
        query: ratio(payments("authorized"), payments("authorized|declined")),
        empty: "No orders",
        unit: "percentunit",
        decimals: 1,
        thresholds: below(0.9, 0.7),
      }),
      stat("Out of stock", {
        about:
          "Share of reservations in the selected time that failed because a product was sold out. Not a fault: tell those who restock.",
        query: share(total(reservations("out_of_stock")), total(reservations("reserved|out_of_stock"))),
        unit: "percentunit",
        decimals: 1,
        empty: "No orders",
      }),
      unpaid,
      stat("Violations", {
        about:
          "Lasting differences between orders, stock and payments that reconciliation has not been able to repair. Normal: 0.",
        query: sum(violations),
        ...COUNT,
        thresholds: above(undefined, 1),
        click: runbook("ShopReconciliationViolation"),
      }),
      revenue,
    ],
    [
      8,
      bars("Funnel", {
        about:
          "How far checkouts got in the selected time, without synthetic orders. A gap between two bars is where orders are refused or stuck.",
        query: {
          "Asked for stock": total(reservations("reserved|out_of_stock|failed")),
          Placed: reached("placed"),
          Authorised: payments("authorized"),
          Captured: payments("captured"),
          Confirmed: reached("confirmed"),
        },
        ...COUNT,
      }),
      orders,
      graph("Checkout latency", {
        about:
          "Time to look up prices, reserve stock and write the order; payment follows later. Normal: p95 below 250 ms. Each diamond leads to a trace.",
        query: percentiles(durations(CHECKOUT)),
        ...LATENCY,
        exemplars: true,
        links: [traces("slow"), runbook("ShopLatencyBudgetBurn")],
      }),
    ],
    "Stock and payment",
    [
      7,
      graph("Reservations", {
        about:
          "Orders that asked for stock, by outcome. Known: a repeated request. Failed: the catalogue's database did not answer.",
        query: { "{{outcome}}": perMinute(of("shop_reservations_total", 'outcome!="contended"'), "outcome") },
        unit: "suffix:/min",
        colors: { reserved: "green", failed: "red", out_of_stock: "blue", known: "purple" },
      }),
      graph("Payment provider calls", {
        about:
          "By answer. Pending: a webhook follows. Unknown: no answer in 3 s; the call is repeated with the same key. If that lasts, the provider is down and orders wait.",
        query: { "{{answer}}": perMinute(of("shop_payment_calls_total"), "answer") },
        unit: "suffix:/min",
        colors: { done: "green", declined: "blue", pending: "purple", unknown: "red" },
        links: [runbook("ShopPaymentProviderFails"), runbook("ShopPaymentsDeclined")],
      }),
      graph("Revenue and refunds", {
        about: "Amounts captured and refunded, by currency. Normal: revenue follows the orders, with few refunds.",
        query: {
          "revenue {{currency}}": money("shop_revenue_minor_total", perMinute),
          "refunds {{currency}}": partOf(
            money("shop_refunds_minor_total", perMinute),
            rate(of("shop_revenue_minor_total"), "currency"),
          ),
        },
        unit: "suffix:/min",
      }),
    ],
    "Stuck orders",
    [
      7,
      graph("Orders awaiting payment", {
        about:
          "Placed orders by how long they have waited. Normal: all under a minute. If older ones pile up, their traces show the last step they took.",
        query: {
          "under 1 min": waiting("under_1m"),
          "1–5 min": waiting("under_5m"),
          "5–15 min": waiting("under_15m"),
          longer: waiting("over_15m"),
        },
        unit: "short",
        colors: { "under 1 min": "green", "1–5 min": "blue", "5–15 min": "orange", longer: "red" },
        links: [traces("orders")],
      }),
      outboxAge,
      graph("Synthetic order", {
        about:
          "How long the last synthetic order took in all shards together, from login to confirmation. Normal: a few seconds at most. More than 20 s in one shard is a failure.",
        query: { duration: max(of("shop_synthetic_order_seconds")) },
        unit: "s",
        thresholds: above(10, 20),
        links: [runbook("ShopNotReady")],
      }),
    ],
    [
      6,
      graph("Violations by invariant", {
        about:
          "Lasting differences between orders, stock and payments, by the rule they break. A line that stays needs a person.",
        query: { "{{invariant}}": `${violations} > 0` },
        unit: "short",
        empty: "No violations reported",
        links: [runbook("ShopReconciliationViolation")],
      }),
      graph("Time since last check", {
        about:
          "For the invariant that reconciliation checked longest ago. Normal: rises and drops again. If it only rises, violations go unnoticed.",
        query: {
          age: `time() - ${min(`${max(of("shop_reconciliation_checked_timestamp_seconds"), "invariant")} > 0`)}`,
        },
        unit: "s",
        links: [runbook("ShopReconciliationStale")],
      }),
      graph("Repairs", {
        about:
          "Differences that reconciliation repaired by sending an event again. Normal: none, or a few after RabbitMQ has lost messages.",
        query: { "{{invariant}}": `${perMinute(of("shop_reconciliation_repairs_total"), "invariant")} > 0` },
        unit: "suffix:/min",
        empty: "No repairs reported",
      }),
    ],
  ],
);
