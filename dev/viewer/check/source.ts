// What can be checked without a cluster.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { DASHBOARDS } from "../dashboards";
import { toJson } from "../dashboards/kit";
import { readDashboards, readFolder, readRunbooks } from "../server/files";
import { lint } from "./lint";

const generated = () => Object.fromEntries(DASHBOARDS.map((dashboard) => [dashboard.uid, toJson(dashboard)]));

export function writeFiles(checkout: string) {
  for (const [uid, json] of Object.entries(generated()))
    writeFileSync(join(checkout, "dashboards", `${uid}.json`), json);
}

export function checkSource(checkout: string) {
  const [expected, found] = [generated(), readFolder(checkout, "dashboards", ".json")];
  const stale = Object.keys({ ...expected, ...found }).filter((uid) => expected[uid] !== found[uid]);
  return [
    ...stale.map(
      (uid) => `dashboards/${uid}.json differs from dev/viewer/dashboards: edit there, then ./shop dashboards --write`,
    ),
    ...lint(readDashboards(checkout), Object.keys(readRunbooks(checkout))),
  ];
}
