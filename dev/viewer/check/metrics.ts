// Compares the metrics that panels name with those in the store.

import { type Dashboard, labelQuery, panelsOf } from "../dashboards/kit/model";
import { ABSENT_AT_FIRST, APPEARING, CONSTANT } from "../dashboards/metrics";
import type { Stores } from "../stores";
import { parse } from "./promql";

const selectorsIn = (expressions: string[], place: string) =>
  expressions.flatMap((it) => parse(it).selectors.map(({ metric, labels }) => ({ metric, labels, place })));

function uses(dashboards: Dashboard[]) {
  return dashboards.flatMap((dashboard) => [
    ...panelsOf(dashboard).flatMap(({ title, targets }) =>
      selectorsIn(
        targets.map(({ expr }) => expr),
        `${dashboard.uid}, panel "${title}"`,
      ),
    ),
    ...dashboard.templating.list.flatMap((variable) =>
      selectorsIn([labelQuery(variable).selector], `${dashboard.uid}, variable ${variable.name}`),
    ),
  ]);
}

/** Also labels: a part of a whole that is selected by a misspelt one would be drawn as 0. */
export async function unknownMetrics(stores: Stores, dashboards: Dashboard[]) {
  const used = uses(dashboards).filter(({ metric }) => !ABSENT_AT_FIRST.includes(metric));
  const names = [...new Set(used.map(({ metric }) => metric))].join("|");
  const labels = [...new Set(used.flatMap((use) => use.labels))].join(", ");
  const all = await stores.instant(`count by (__name__, ${labels}) (last_over_time({__name__=~"${names}"}[1h]))`);
  const problems = used.flatMap(({ metric, labels, place }) => {
    const known = all.filter((series) => series.metric.__name__ === metric);
    if (known.length === 0) return [`${place}: nothing exports the metric ${metric}`];
    const unknown = labels.filter((label) => !known.some((series) => label in series.metric));
    return unknown.map((label) => `${place}: the metric ${metric} has no label ${label}`);
  });
  return [...new Set(problems)];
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
