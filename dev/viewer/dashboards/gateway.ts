import { above, below, dashboard, graph, of, partOf, quantile, rate, relabel, runbook, see, share, stat, sum, traces } from "./kit";
import { COUNT, FAILURES, JOURNEY_COLORS, journeyErrors, journeyLatency, journeys, LATENCY } from "./shared";

const upstream = (name: string, ...matchers: string[]) =>
  of(`envoy_cluster_upstream_${name}`, 'envoy_cluster_name=~"service/.+"', ...matchers);
const CLUSTER = "envoy_cluster_name";
const byService = (expression: string) => ({ "{{service}}": relabel(expression, "service", CLUSTER, "service/(.+)") });
const all = sum(journeys("requests:rate5m"));
// Without a rate limit there are no such series.
const limited = (name: string) => partOf(rate(of(`envoy_http_${name}`)), sum(of("envoy_server_live")));

export default dashboard(
  { uid: "shop-gateway", title: "Gateway", about: "What do customers ask for, and what do they get?" },
  [
    [
      3,
      stat("Requests", {
        about: "Customers' requests in the last five minutes, without health checks.",
        query: all,
        unit: "reqps",
        decimals: 1,
      }),
      stat("Errors", {
        about:
          "Share of the journeys' requests answered with 5xx in the last five minutes. Normal: 0. Below, the services also show those of merchants and of custom services.",
        query: share(sum(journeys("errors:rate5m")), all),
        ...FAILURES,
        click: traces("errors"),
      }),
      stat("Slow requests", {
        about:
          "Share of requests in the last five minutes that missed their journey's latency objective. Normal: below 1 %.",
        query: share(sum(journeys("slow:rate5m")), all),
        ...FAILURES,
        thresholds: above(0.01, 0.1),
        click: traces("slow"),
      }),
      stat("Gateway pods", {
        about: "Pods that answer and are not shutting down. Normal: `spec.gateway.replicas`.",
        query: sum(of("envoy_server_live")),
        ...COUNT,
        thresholds: below(1),
      }),
    ],
    "Journeys",
    [
      7,
      graph("Requests by journey", {
        about:
          "What customers are doing, over five minutes. A sudden drop without errors: they do not reach the gateway.",
        query: { "{{journey}}": journeys("requests:rate5m") },
        unit: "reqps",
        colors: JOURNEY_COLORS,
        stacked: true,
      }),
      journeyErrors,
      journeyLatency,
    ],
    "Services behind the gateway",
    [
      7,
      graph("Responses by class", {
        about:
          "Normal: no 5xx, and 4xx in proportion to the rest. A jump in 4xx is often a faulty client, or somebody trying passwords.",
        query: { "{{envoy_response_code_class}}xx": rate(upstream("rq_xx"), "envoy_response_code_class") },
        unit: "reqps",
        colors: { "2xx": "green", "3xx": "purple", "4xx": "blue", "5xx": "red" },
      }),
      graph("Errors by service", {
        about:
          "Share of each service's requests that ended with 5xx, whether the service or the gateway sent it. Normal: 0.",
        query: byService(
          share(rate(upstream("rq_xx", 'envoy_response_code_class="5"'), CLUSTER), rate(upstream("rq_xx"), CLUSTER)),
        ),
        ...FAILURES,
        links: [see("Services", "shop-services")],
      }),
      graph("Latency by service, p95", {
        about:
          "95 % of requests were answered faster than this. A service that rises alone is slow itself or waits for its database.",
        query: byService(`${quantile(0.95, upstream("rq_time_bucket"), CLUSTER)} / 1000`),
        ...LATENCY,
        links: [traces("slow")],
      }),
    ],
    [
      7,
      graph("Upstream failures", {
        about:
          "Normal: 0, or a short peak while pods are replaced. Failed connections: a pod or its node is lost. No pod: a service has none that is ready. Overflows and timeouts: it is overloaded.",
        query: {
          "connection failed": rate(upstream("cx_connect_fail")),
          "no pod": rate(upstream("cx_none_healthy")),
          "too many requests": rate(upstream("rq_active_overflow")),
          "queue overflow": rate(upstream("rq_pending_overflow")),
          timeout: rate(upstream("rq_timeout")),
        },
        unit: "suffix:/s",
      }),
      graph("Retries", {
        about:
          "Requests sent again because a pod was gone or answered 503. Customers do not notice them. A steady rate points to an unhealthy pod.",
        query: byService(rate(upstream("rq_retry"), CLUSTER)),
        unit: "suffix:/s",
      }),
      graph("Client connections", {
        about:
          "Open connections by pod; each accepts 10,000. Normal: evenly spread. Near the limit, raise `spec.gateway.replicas`.",
        query: {
          "{{pod}}": sum(of("envoy_http_downstream_cx_active", 'envoy_http_conn_manager_prefix="public"'), "pod"),
        },
        unit: "short",
        thresholds: above(8000, 10_000),
      }),
    ],
    "Policies",
    [
      7,
      graph("Rate limit", {
        about:
          "Requests beyond `spec.policies.rateLimit`: refused with 429, unless it is in shadow mode. Counted by share: the gateway that counts for a client did not answer in time. Normal: 0, except while one is lost.",
        query: {
          "beyond a limit": limited("local_rate_limit_rate_limited"),
          "counted by share": limited("ext_authz_failure_mode_allowed"),
        },
        unit: "reqps",
        links: [runbook("ShopRateLimitRefusesMany")],
      }),
      graph("Ejected pods", {
        about:
          "Pods of a service that a gateway spares because they have failed, summed over the gateways. Normal: 0, or a minute after a node is lost. Otherwise see that service's logs.",
        query: byService(sum(of("envoy_cluster_outlier_detection_ejections_active"), CLUSTER)),
        ...COUNT,
      }),
      graph("Refused tokens", {
        about:
          "Requests that the gateway answered with 401 or 403. Normal: a few, of tokens that have expired. A jump: a faulty client, a new rule, or a node with a wrong clock.",
        query: { "no valid token": rate(of("envoy_http_jwt_authn_denied")), "wrong role": rate(of("envoy_http_rbac_denied")) },
        unit: "reqps",
      }),
    ],
    [
      7,
      graph("Edge cache", {
        about:
          "GETs that came to the edge cache, and those that it passed on to a service. Normal: a tenth or less is passed on, and more in a quiet shop. If all are, `kubectl shop status` says whether the cache is bypassed.",
        query: {
          requests: rate(of("envoy_cluster_upstream_rq_total", 'envoy_cluster_name=~"edge/.+"')),
          "passed on": rate(of("envoy_http_downstream_rq_total", 'envoy_http_conn_manager_prefix="origin"')),
        },
        unit: "reqps",
      }),
      graph("Degraded answers", {
        about:
          "Answers with `X-Shop-Degraded`, by its value: stale ones, defaults, requests that were shed, and the other rungs of the ladder. Normal: 0, or a short peak during a failover.",
        query: {
          // Until the first there is no such series.
          "{{reason}}": `${rate(of("envoy_shop_degraded"), "reason")} or label_replace(0 * ${sum(of("envoy_server_live"))}, "reason", "stale", "", "")`,
        },
        unit: "reqps",
        links: [runbook("ShopAnswersDegraded")],
      }),
    ],
  ],
);
