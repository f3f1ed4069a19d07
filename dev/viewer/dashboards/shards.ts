import { health, isPrimary, LAG, lag, pg, SHARD, variables } from "./databases";
import {
  above,
  dashboard,
  graph,
  max,
  of,
  partOf,
  rareTotal,
  rate,
  ratio,
  relabel,
  runbook,
  see,
  stat,
  sum,
  table,
  timeline,
} from "./kit";
import { COUNT, FULLNESS, volumeUsed } from "./shared";

const moved = (metric: string) => max(of(metric), "database");
const rowsWritten = `${rate(pg("pg_stat_database_tup_inserted_total"), "part")} + ${rate(pg("pg_stat_database_tup_updated_total"), "part")}`;
const size = max(pg("pg_database_size_bytes"), "part");
const position = pg("patroni_xlog_location");
const primary = max(`${isPrimary} == 1`, "part, pod");
/** Gives a shard's figure the name of its primary, if it has one. */
const named = (figure: string) => `(${figure}) * on (part) group_right () ${primary} or on (part) (${figure})`;
const orderRows = rate(of("pg_stat_database_tup_inserted_total", 'part=~"orders-.+"'), "part");

export default dashboard(
  {
    uid: "shop-shards",
    title: "Shards",
    about: "Who is the primary, how far behind are the standbys, and which shard is hot?",
    variables,
  },
  [
    [
      3,
      ...health,
      stat("Automatic failover", {
        about:
          "Off while Patroni is paused for any selected shard: then no standby takes over. Whoever paused it has to resume it.",
        query: max(pg("patroni_is_paused")),
        unit: "none",
        states: { 0: ["On", "green"], 1: ["Off", "red"] },
      }),
      stat("Primary changes", {
        about:
          "Failovers and switchovers in the selected time, as far as the operator saw them. The shop's events tell the reason for each.",
        query: partOf(rareTotal(of("shop_primary_changes_total", 'database=~"$shard"')), max(of("shop_condition"))),
        ...COUNT,
        thresholds: above(1),
      }),
      stat("Order skew", {
        about:
          "Rows inserted in the busiest shard of `orders`, over the average of all. Normal: near 1 under load. Far above: one customer or job is a hot spot.",
        query: ratio(max(orderRows), `avg(${orderRows})`),
        unit: "none",
        decimals: 2,
        thresholds: above(1.5),
      }),
    ],
    [
      7,
      table("Shards", {
        about: "Each shard as it is now. An empty cell is unknown.",
        labels: { part: { title: "Shard" }, pod: { title: "Primary", width: 220 } },
        columns: {
          "Running servers": { query: named(sum(pg("patroni_postgres_running"), "part")), ...COUNT },
          Lag: { query: named(max(relabel(lag, "part", "member", "$shop-(.+)-[0-9]+"), "part")), ...LAG },
          Size: { query: named(size), unit: "bytes" },
          "Volume used": { query: named(volumeUsed("part", SHARD)), ...FULLNESS },
          "Rows written": { query: named(rowsWritten), unit: "suffix:/s", decimals: 1 },
        },
        sortBy: "Shard",
      }),
    ],
    "Replication",
    [
      8,
      timeline("Roles", {
        about:
          "Normal: each shard has one primary and a synchronous standby, which has every acknowledged order. A gap: the pod is gone or cannot be scraped.",
        query: {
          "{{pod}}": max(
            `${pg("patroni_postgres_running")} * (1 + ${pg("patroni_sync_standby")} + 2 * ${pg("patroni_primary")})`,
            "pod",
          ),
        },
        states: [
          ["Down", "red"],
          ["Standby", "purple"],
          ["Synchronous standby", "blue"],
          ["Primary", "green"],
        ],
        links: [runbook("ShopDatabaseWithoutPrimary")],
        width: 16,
      }),
      graph("Replication lag", {
        about:
          "How far each standby is behind its primary; a line ends when that is unknown. If it keeps growing, the standby is too slow or cut off.",
        query: { "{{member}}": max(lag, "member") },
        ...LAG,
        links: [runbook("ShopReplicationLag")],
      }),
    ],
    "Failover",
    [
      7,
      graph("Voters", {
        about:
          "Sentinels that each member hears: its own, and one for each pooler. Normal: all, which is 3 with two poolers, and 1 on a lone instance. A standby takes over within seconds only if it hears more than half.",
        query: { "{{pod}}": sum(pg("pg_sentinels"), "pod") },
        ...COUNT,
        links: [runbook("ShopSentinelsMissing")],
      }),
      graph("Changes of the primary", {
        about: "Failovers and switchovers of each shard since the operator started. Normal: flat, except while nodes are drained or pods restarted.",
        query: {
          "{{database}}": sum(of("shop_primary_changes_total", 'database=~"$shard"'), "database"),
        },
        ...COUNT,
        links: [runbook("ShopPrimaryFlapping")],
      }),
    ],
    "Hot spots",
    [
      7,
      graph("Rows written", {
        about: "Rows inserted or updated. Normal: the shards of `orders` are alike.",
        query: { "{{part}}": rowsWritten },
        unit: "suffix:/s",
      }),
      graph("WAL written", {
        about:
          "Write-ahead log that each primary produces, and its standbys must replay. Normal: follows the rows written.",
        query: {
          "{{part}}": sum(
            `rate(${position}[$__rate_interval]) and min_over_time(${position}[$__rate_interval]) > 0`,
            "part",
          ),
        },
        unit: "Bps",
      }),
      graph("Size", {
        about: "Tables and indexes, without the write-ahead log. Normal: the shards of `orders` grow at the same pace.",
        query: { "{{part}}": size },
        unit: "bytes",
        links: [see("Capacity", "shop-capacity")],
      }),
    ],
    "Moves",
    [
      5,
      table("Last move of each database", {
        about: "To other shards, volumes or versions; `kubectl shop moves` tells more. Normal: none is stuck.",
        labels: { database: { title: "Database" } },
        columns: {
          Copied: { query: moved("shop_move_copied_ratio"), unit: "percentunit" },
          Serving: {
            query: moved("shop_move_switched"),
            unit: "none",
            states: { 0: ["Former servers", "green"], 1: ["New servers", "green"] },
          },
          Stuck: { query: moved("shop_move_stuck"), unit: "none", states: { 0: ["No", "green"], 1: ["Yes", "red"] } },
          "Longest pause": { query: moved("shop_move_pause_seconds"), unit: "s" },
        },
        sortBy: "Stuck",
        empty: "No database has moved",
      }),
    ],
  ],
);
