import {
  anyOf,
  dashboard,
  graph,
  of,
  perMinute,
  quantile,
  rate,
  runbook,
  share,
  table,
  timeline,
  total,
  traces,
} from "./kit";
import { componentStates, COUNT, DESCRIBE, durations, FAILURES, LATENCY, requests, status } from "./shared";

const SERVICE = 'service=~"$service"';
const ROUTE = "service, http_request_method, http_route";
const [all, failed] = [requests(SERVICE), requests(SERVICE, status(5))];
const variables = [anyOf("service", "Service", requests(), "service", ".+")];

export default dashboard(
  { uid: "shop-services", title: "Services", about: "Which service or route fails or is slow?", variables },
  [
    [
      8,
      graph("Requests", {
        about:
          "Requests that each service answered, calls between services included. A sudden gap: its pods are gone or cannot be reached.",
        query: { "{{service}}": rate(all, "service") },
        unit: "reqps",
      }),
      graph("Errors", {
        about:
          "Share of requests answered with 5xx. Normal: 0. A service that is down answers nothing: see its state below.",
        query: { "{{service}}": share(rate(failed, "service"), rate(all, "service")) },
        ...FAILURES,
        links: [traces("errors"), runbook("ShopReadErrorBudgetBurn")],
      }),
      graph("Latency, p95", {
        about:
          "95 % of requests were answered faster than this. If several services rise together, see their database. Each diamond leads to a trace.",
        query: { "{{service}}": quantile(0.95, durations(SERVICE), "service") },
        ...LATENCY,
        exemplars: true,
        links: [traces("slow")],
      }),
    ],
    [
      6,
      timeline("State", {
        about: `Red has no pod that serves; orange has too few, or its workers are down. ${DESCRIBE} says why.`,
        ...componentStates("{{part}}", 'component="service"', 'part=~"$service|all-in-one"'),
        links: [runbook("ShopDegraded")],
      }),
    ],
    [
      9,
      table("Routes", {
        about: "Every route that was called in the selected time. Those that failed most often come first.",
        labels: {
          service: { title: "Service" },
          http_request_method: { title: "Method" },
          http_route: { title: "Route", width: 420 },
        },
        columns: {
          Requests: { query: `${total(all, ROUTE)} > 0`, ...COUNT },
          Errors: { query: share(total(failed, ROUTE), total(all, ROUTE)), ...FAILURES },
          p95: { query: `histogram_quantile(0.95, ${total(durations(SERVICE), `le, ${ROUTE}`)}) >= 0`, ...LATENCY },
        },
        sortBy: "Errors",
      }),
    ],
    [
      7,
      graph("4xx and 5xx responses", {
        about:
          "503: a database or service is down. 504: one is slow. 500: a bug. 409: a conflict, such as out of stock. A jump in 401: somebody may be trying passwords.",
        query: {
          "{{http_response_status_code}}": rate(
            requests(SERVICE, 'http_response_status_code=~"[45].."'),
            "http_response_status_code",
          ),
        },
        unit: "reqps",
        empty: "No 4xx or 5xx reported",
      }),
      graph("Mails", {
        about:
          "Retried: the mail server does not answer. Failed: it refused them for good. Unsent: the shop has no mail server. Expired: too old to be sent.",
        query: { "{{outcome}}": perMinute(of("shop_mails_total"), "outcome") },
        unit: "suffix:/min",
        colors: { sent: "green", unsent: "blue", retried: "orange", failed: "red", expired: "purple" },
        links: [runbook("ShopMailsNotSent")],
      }),
      graph("Webhooks", {
        about:
          "Calls to customers' webhooks, by outcome. Failed ones are retried, and are usually the receiver's fault.",
        query: { "{{outcome}}": perMinute(of("shop_webhooks_total"), "outcome") },
        unit: "suffix:/min",
        empty: "No calls reported",
      }),
    ],
  ],
);
