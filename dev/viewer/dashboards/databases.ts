// What the dashboards of the shards and of PostgreSQL have in common.

import { above, anyOf, type Field, max, of, partOf, runbook, stat, sum } from "./kit";
import { COUNT, FULLNESS, volumeUsed } from "./shared";

export const variables = [anyOf("shard", "Shard", of("patroni_postgres_running"), "part", ".+")];
export const SHARD = 'component="postgres",part=~"$shard"';
export const pg = (metric: string, ...matchers: string[]) => of(metric, SHARD, ...matchers);

export const LAG: Field = { unit: "bytes", thresholds: above(16 * 2 ** 20, 256 * 2 ** 20) };
export const lag = of("shop_replication_lag_bytes", 'member=~"$shop-$shard-[0-9]+"');
export const isPrimary = `${pg("patroni_primary")} * ${pg("patroni_postgres_running")}`;

export const health = [
  stat("Without a primary", {
    about:
      "Shards that nobody can write to. Normal: 0; after a failure a standby takes over within seconds. A shard none of whose pods answers counts for an hour.",
    query: sum(`1 - ${partOf(max(isPrimary, "part"), max(`max_over_time(${pg("patroni_primary")}[1h])`, "part"))}`),
    ...COUNT,
    thresholds: above(undefined, 1),
    click: runbook("ShopDatabaseWithoutPrimary"),
  }),
  stat("Largest lag", {
    about:
      "How far the slowest standby is behind its primary. Normal: below 16 MiB. Unknown in a shop without standbys.",
    query: max(lag),
    ...LAG,
    click: runbook("ShopReplicationLag"),
  }),
  stat("Fullest volume", {
    about: "Normal: below 80 %. At 95 % the database refuses writes: raise its `storage.size` before that.",
    query: volumeUsed("", SHARD),
    ...FULLNESS,
    click: runbook("ShopVolumeFillsUp"),
  }),
];
