import { above, dashboard, graph, max, of, rate, ratio, runbook, share, stat, sum, timeline, total } from "./kit";
import { COUNT, DESCRIBE, FAILURES } from "./shared";

const reads = (...matchers: string[]) => of("shop_cache_reads_total", ...matchers);
const node = (metric: string) => max(of(metric), "pod");
const memory = ratio(node("redis_memory_used_bytes"), node("redis_memory_max_bytes"));

export default dashboard(
  { uid: "shop-redis", title: "Redis", about: "Is the cache keeping reads away from the catalogue's database?" },
  [
    [
      3,
      stat("Nodes down", {
        about: `Nodes that the collector cannot query. Normal: 0. Otherwise ${DESCRIBE} says why.`,
        query: sum(`1 - ${node("redis_up")}`),
        ...COUNT,
        thresholds: above(1),
        click: runbook("ShopDegraded"),
      }),
      stat("Cache hit ratio", {
        about:
          "Share of catalogue reads in the selected time that Redis or the process's own cache answered. Normal: above 90 % under load, less in a quiet shop.",
        query: share(total(reads('outcome=~"local|hit|negative"')), total(reads())),
        unit: "percentunit",
        decimals: 1,
        empty: "No reads",
      }),
      stat("Reads without Redis", {
        about:
          "Share of catalogue reads in the selected time that could not reach Redis and went to the database. Customers only notice slower answers. Normal: 0.",
        query: share(total(reads('outcome="down"')), total(reads())),
        ...FAILURES,
        thresholds: above(0.01),
        empty: "No reads",
      }),
      stat("Fullest node", {
        about: "Share of `maxmemory` in use. A full cache is fine as long as the hit ratio holds.",
        query: max(memory),
        unit: "percentunit",
        decimals: 0,
      }),
    ],
    [
      7,
      timeline("Roles", {
        about:
          "The role of each node. A replica that is cut off from its primary has stale data. A gap: the pod is gone.",
        query: {
          "{{pod}}": `${node("redis_up")} == 0 or 3 * (${node("redis_is_primary")} == 1) or 1 + ${node("redis_master_link_up")}`,
        },
        states: [
          ["Down", "red"],
          ["Cut off", "orange"],
          ["Replica", "blue"],
          ["Primary", "green"],
        ],
        width: 16,
      }),
      graph("Catalogue reads", {
        about:
          "Where reads were answered: in the process (local), in Redis (hit, or negative if known not to exist), or in the database (miss, or down if Redis did not answer).",
        query: { "{{outcome}}": rate(reads(), "outcome") },
        unit: "suffix:/s",
        colors: { local: "blue", hit: "green", negative: "purple", miss: "orange", down: "red" },
      }),
    ],
    [
      7,
      graph("Commands", {
        about: "Normal: the primaries are alike. One far above the others holds a hot key.",
        query: { "{{pod}}": rate(of("redis_commands_processed_total"), "pod") },
        unit: "suffix:/s",
      }),
      graph("Lookups and evictions", {
        about:
          "Keys found, not found, and evicted for lack of memory. If misses rise with evictions, give Redis more memory.",
        query: {
          hits: rate(of("redis_keyspace_hits_total")),
          misses: rate(of("redis_keyspace_misses_total")),
          evictions: rate(of("redis_evicted_keys_total")),
        },
        unit: "suffix:/s",
        colors: { hits: "green", misses: "blue", evictions: "orange" },
      }),
    ],
    [
      7,
      graph("Memory used", {
        about: "Share of `maxmemory` on each node. At 100 % Redis evicts keys.",
        query: { "{{pod}}": memory },
        unit: "percentunit",
      }),
      graph("Keys", {
        about: "Keys on each node. They expire, so a quiet shop has few.",
        query: { "{{pod}}": node("redis_db_keys") },
        unit: "short",
      }),
      graph("Clients", {
        about: "Open connections to each node. Normal: steady, a few for each pod of `product`.",
        query: { "{{pod}}": node("redis_connected_clients") },
        unit: "short",
      }),
    ],
  ],
);
