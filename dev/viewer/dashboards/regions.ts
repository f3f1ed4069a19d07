import { above, dashboard, graph, max, min, of, runbook, stat, sum, timeline } from "./kit";

const NONE = "The shop has one region";
const NOT_STREAMING = "Nothing is streaming";
const YES_OR_NO: Record<number, [string, "orange" | "green"]> = { 0: ["No", "orange"], 1: ["Yes", "green"] };
const condition = (name: string) => min(of("shop_condition", `condition="${name}"`));
const reachable = min(of("shop_region_peer_reachable"));
const lag = max(of("shop_region_lag_bytes"), "part");
const click = runbook("ShopRegionUnprotected");

export default dashboard({ uid: "shop-regions", title: "Regions", about: "Could the active region be lost now, and what would that lose?" }, [
  [
    3,
    stat("Other region answers", {
      about: "Whether this region reaches the other through the link. Normal: yes.",
      query: reachable,
      unit: "none",
      states: YES_OR_NO,
      empty: NONE,
      click,
    }),
    stat("Replicating", {
      about: "The condition `RegionReplicating`. Normal: yes. `kubectl shop region status` says why not.",
      query: condition("RegionReplicating"),
      unit: "none",
      states: YES_OR_NO,
      empty: NONE,
      click,
    }),
    stat("Automatic failover", {
      about: "The condition `RegionRedundant`. Normal: yes with synchronous replication, and no with asynchronous replication.",
      query: condition("RegionRedundant"),
      unit: "none",
      states: YES_OR_NO,
      empty: NONE,
      click,
    }),
    stat("Replication lag", {
      about: "The WAL that the standby region lacks in all streaming shards. An asynchronous failover loses it. Normal: below 16 MiB.",
      query: sum(lag),
      unit: "bytes",
      thresholds: above(16 * 1024 * 1024),
      empty: NOT_STREAMING,
    }),
  ],
  [
    8,
    graph("Replication lag by shard", {
      about: "Read it in the active region, because a standby knows only of the WAL that has been announced to it. A gap means that the shard was not streaming. Normal: below 16 MiB.",
      query: { "{{part}}": lag },
      unit: "bytes",
      empty: NOT_STREAMING,
    }),
    timeline("Role of this region", {
      about: "Each row is a role that this region has had. Normal: only `Active` or only `Standby`.",
      query: { "{{shop_region}}: {{phase}}": max(of("shop_region_phase"), "shop_region, phase") },
      states: { 1: ["Yes", "green"] },
      empty: NONE,
    }),
  ],
]);
