import { above, dashboard, graph, max, of, quantile, rate, runbook, stat, total } from "./kit";
import { COUNT, engine } from "./shared";

const empty = "Nothing, or no spec.opensearch";
const opensearch = engine("opensearch", empty);
const latency = (rank: number) => `${quantile(rank, of("shop_search_duration_seconds_bucket"))} > 0`;

export default dashboard({ uid: "shop-search", title: "Search", about: "Who answers searches, and how fast?" }, [
  [
    3,
    opensearch.serves,
    opensearch.missing,
    stat("Documents", { about: "In the index. Normal: the number of products.", query: max(of("shop_search_documents")), ...COUNT, empty }),
    stat("Failed rebuilds", {
      about: "In the selected time. Normal: 0. The log of `product-work` says why.",
      query: total(of("shop_search_rebuilds_total", 'outcome="failed"')),
      ...COUNT,
      thresholds: above(0.5),
      empty,
    }),
  ],
  [
    8,
    graph("Searches", {
      about: "Those that no cache had, by who answered. PostgreSQL does while the engine is away, slow or behind.",
      query: { "{{answer}}": rate(of("shop_searches_total"), "answer") },
      unit: "suffix:/s",
      colors: { engine: "green", postgres: "orange" },
      empty,
      links: [runbook("ShopSearchFallsBack")],
    }),
    graph("Latency", {
      about: "Of those searches, in the service. If it rises with the heap, raise `spec.opensearch.resources`.",
      query: { p50: latency(0.5), p99: latency(0.99) },
      unit: "s",
      thresholds: above(0.05),
      empty,
    }),
    opensearch.heap,
  ],
]);
