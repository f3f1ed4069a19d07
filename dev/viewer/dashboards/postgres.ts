import { health, pg, variables } from "./databases";
import { above, dashboard, graph, max, of, rate, ratio, runbook, see, stat, sum, traces } from "./kit";
import { COUNT, FULLNESS } from "./shared";

const database = (name: string, by?: string) => rate(pg(`pg_stat_database_${name}_total`), by);
const pooler = (metric: string) => of(metric, 'part=~"$shard-pooler"');
const pool = (name: string) => sum(pooler(`pgbouncer_pools_${name}_connections`));
const pooled = (name: string) => rate(pooler(`pgbouncer_stats_${name}_total`), "part");
const connections = `${sum(pg("pg_stat_activity_count"), "part, pod")} / ${max(pg("pg_settings_max_connections"), "part, pod")}`;

export default dashboard(
  {
    uid: "shop-databases",
    title: "PostgreSQL",
    about: "Are the databases and their connection pools keeping up?",
    variables,
  },
  [
    [
      3,
      ...health,
      stat("Not answering", {
        about:
          "PostgreSQL servers and PgBouncers that the collector cannot query. Normal: 0. The dashboard of the shards shows which.",
        query: `${sum(`1 - ${pg("pg_up")}`)} + ${sum(`1 - ${pooler("pgbouncer_up")}`)}`,
        ...COUNT,
        thresholds: above(1),
        click: see("Shards", "shop-shards"),
      }),
      stat("Pending restarts", {
        about: "Servers with a changed setting that takes effect only after a restart. Normal: 0.",
        query: sum(pg("patroni_pending_restart")),
        ...COUNT,
        thresholds: above(1),
      }),
      stat("Transaction ID age", {
        about:
          "Normal: below 200 million, where vacuum steps in. Near 2 billion PostgreSQL refuses writes: look for a transaction that never ends.",
        query: max(pg("pg_database_xid_age")),
        unit: "short",
        thresholds: above(5e8, 1e9),
      }),
    ],
    "PgBouncer",
    [
      7,
      graph("Pool connections", {
        about:
          "Normal: no waiting clients. They wait when all server connections are busy, usually because of slow queries or locks.",
        query: {
          clients: pool("client_active"),
          "clients waiting": pool("client_waiting"),
          "servers busy": pool("server_active"),
          "servers idle": pool("server_idle"),
        },
        unit: "short",
        colors: { clients: "blue", "clients waiting": "red", "servers busy": "green", "servers idle": "purple" },
      }),
      graph("Longest wait for a connection", {
        about:
          "How long the first client in line has waited in PgBouncer for a server connection. Normal: near 0. Otherwise the pool is saturated.",
        query: { "{{part}}": max(pooler("pgbouncer_pools_client_maxwait_seconds"), "part") },
        unit: "s",
        thresholds: above(0.05, 0.5),
        links: [runbook("ShopPoolerSaturated")],
      }),
      graph("Mean query time", {
        about: "As PgBouncer sees it, including the wait for the synchronous standby. Normal: a few milliseconds.",
        query: { "{{part}}": ratio(pooled("queries_duration_seconds"), pooled("queries")) },
        unit: "s",
        thresholds: above(0.05, 0.5),
        links: [traces("slow"), runbook("ShopLatencyBudgetBurn")],
      }),
    ],
    "PostgreSQL",
    [
      7,
      graph("Commits", {
        about: "Transactions committed on primaries and standbys. Normal: follows the requests.",
        query: { "{{part}}": database("xact_commit", "part") },
        unit: "suffix:/s",
      }),
      graph("Connections used", {
        about:
          "Share of `max_connections` on each shard's busiest server. If it nears the limit, somebody is bypassing PgBouncer.",
        query: { "{{part}}": max(connections, "part") },
        ...FULLNESS,
      }),
      graph("Buffer cache misses", {
        about:
          "Share of blocks that were not in PostgreSQL's own cache. Normal: below 1 %, except after a restart. Otherwise give the database more memory.",
        query: {
          "{{part}}": ratio(
            database("blks_read", "part"),
            `${database("blks_hit", "part")} + ${database("blks_read", "part")}`,
          ),
        },
        unit: "percentunit",
        thresholds: above(0.05),
      }),
    ],
    [
      7,
      graph("Longest transaction", {
        about:
          "Age of the oldest open transaction. Normal: below a second. A rising line holds locks and blocks vacuum: find it in `pg_stat_activity`.",
        query: { "{{part}}": max(pg("pg_stat_activity_max_tx_duration_seconds"), "part") },
        unit: "s",
        thresholds: above(60, 300),
        links: [runbook("ShopLongTransaction")],
      }),
      graph("Waiting for locks", {
        about:
          "Sessions that are blocked by another. Normal: 0, or a few in `catalog` while many customers buy the same product.",
        query: { "{{part}}": sum(pg("pg_locks_waiting"), "part") },
        unit: "short",
      }),
      graph("Rollbacks and deadlocks", {
        about:
          "Normal: rollbacks follow the load, and there are no deadlocks. The server's log names the statements of a deadlock.",
        query: { rollbacks: database("xact_rollback"), deadlocks: database("deadlocks") },
        unit: "suffix:/s",
        colors: { rollbacks: "blue", deadlocks: "red" },
      }),
      graph("WAL on disk", {
        about:
          "Write-ahead log that is kept. Normal: levels off. If it keeps growing, a standby is far behind or gone.",
        query: { "{{part}}": max(pg("pg_wal_size_bytes"), "part") },
        unit: "bytes",
      }),
    ],
  ],
);
