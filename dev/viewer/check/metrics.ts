// Compares the metrics that panels name with those in the store.

import { type Dashboard, labelQuery, panelsOf } from "../dashboards/kit/model";
import { ABSENT_AT_FIRST, APPEARING, CONSTANT } from "../dashboards/metrics";
import type { Stores } from "../stores";
import { parse } from "./promql";

const metricsIn = (expressions: string[]) => [
  ...new Set(expressions.flatMap((it) => parse(it).selectors.map(({ metric }) => metric))),
];

function uses(dashboards: Dashboard[]) {
  return dashboards.flatMap((dashboard) => [
    ...panelsOf(dashboard).flatMap(({ title, targets }) =>
      metricsIn(targets.map(({ expr }) => expr)).map((metric) => ({
        metric,
        place: `${dashboard.uid}, panel "${title}"`,
      })),
    ),
    ...dashboard.templating.list.flatMap((variable) =>
      metricsIn([labelQuery(variable).selector]).map((metric) => ({
        metric,
        place: `${dashboard.uid}, variable ${variable.name}`,
      })),
    ),
  ]);
}

export async function unknownMetrics(stores: Stores, dashboards: Dashboard[]) {
  const used = uses(dashboards).filter(({ metric }) => !ABSENT_AT_FIRST.includes(metric));
  const names = [...new Set(used.map(({ metric }) => metric))].join("|");
  const known = await stores.instant(`count by (__name__) (last_over_time({__name__=~"${names}"}[1h]))`);
  const unknown = used.filter(({ metric }) => !known.some((series) => series.metric.__name__ === metric));
  return unknown.map(({ metric, place }) => `${place}: nothing exports the metric ${metric}`);
}

/** The metrics of which no series changed its value, each with the first panel that names it. */
export async function unmoved(stores: Stores, dashboards: Dashboard[], seconds: number) {
  const used = uses(dashboards);
  const found = [];
  for (const metric of new Set(used.map((use) => use.metric))) {
    if (metric in CONSTANT) continue;
    const [highest, lowest] = ["max", "min"].map((end) => `${end}_over_time(${metric}[${seconds}s])`);
    const appeared = APPEARING.includes(metric) ? ` or (${highest} > 0 unless ${metric} offset ${seconds}s)` : "";
    const moved = await stores.instant(`count(${highest} > ${lowest}${appeared})`);
    if (moved.length === 0) found.push(`${metric} (${used.find((use) => use.metric === metric)!.place})`);
  }
  return found.sort();
}
