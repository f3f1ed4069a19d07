// The rules of Grafana's dashboard-linter under their names there, followed by our own.

import { type Dashboard, labelQuery, type Panel, panelsOf, RUNBOOKS } from "../dashboards/kit/model";
import { parse } from "./promql";

// Exceptions:
// - template-job-rule, template-instance-rule, target-job-rule, target-instance-rule: a shop is many jobs and instances,
//   and recorded series have neither. `namespace` and `shop` take their place, which `one-shop` checks.
// - template-datasource-rule wants `prometheus_datasource` once there is a second data source. The second one here is
//   hidden and only serves links, so the first keeps the name that links from other dashboards pass.
// - target-rate-interval-rule: totals over the selected time use `increase` with `$__range`.
// - target-counter-agg-rule: see RAW_COUNTERS.
// - target-logql-rule, target-logql-auto-rule: no panel queries Loki.

const RAW_COUNTERS: Record<string, string> = {
  shop_drift_total: "appears with its first event, which `increase` would miss",
  shop_primary_changes_total: "the same",
  shop_revenue_minor_total: "the same",
  shop_container_restarts_total: "the table shows the count that kubectl shows",
};

type Rules<T> = Record<string, (subject: T) => boolean>;

const queried = ({ templating }: Dashboard) => templating.list.filter(({ type }) => type === "query");

const DASHBOARD: Rules<Dashboard> = {
  "template-datasource-rule": ({ templating }) =>
    templating.list.some(
      (it) =>
        it.type === "datasource" && it.name === "datasource" && it.label === "Data source" && it.query === "prometheus",
    ),
  "template-label-promql-rule": (it) =>
    queried(it).every((variable) => parse(labelQuery(variable).selector).error === undefined),
  "template-on-time-change-reload-rule": (it) => queried(it).every(({ refresh }) => refresh === 2),
  "uneditable-dashboard": ({ editable }) => editable === false,
};

const PANEL: Rules<Panel> = {
  "panel-datasource-rule": ({ datasource }) => datasource?.uid === "${datasource}",
  "panel-title-description-rule": ({ title, description }) => Boolean(title) && description?.length > 20,
  "panel-units-rule": ({ fieldConfig }) => Boolean(fieldConfig.defaults.unit),
  "panel-no-targets-rule": ({ targets }) => targets.length > 0,
  "fits-the-grid": ({ gridPos: { x, w } }) => Number.isInteger(w) && x + w <= 24,
};

const EXPRESSION: Rules<string> = {
  "target-promql-rule": (it) => parse(it).error === undefined,
  "target-rate-interval-rule": (it) =>
    !/\b(i?rate\(.*?\}\[(?!\$__rate_interval\])|increase\(.*?\}\[(?!\$__range\]))/.test(it.replaceAll("])", "])\n")),
  "target-counter-agg-rule": (it) =>
    parse(it).selectors.every(
      ({ metric, rolledUpBy = "" }) =>
        !metric.endsWith("_total") || metric in RAW_COUNTERS || /rate|increase/.test(rolledUpBy),
    ),
  "one-shop": (it) =>
    parse(it).selectors.every(({ text }) =>
      /namespace="\$namespace",shop="\$shop"|instance=~"\$instance"|"ShopOperator/.test(text),
    ),
  "unknown-is-not-zero": (it) => !/\bvector\s*\(/.test(it),
};

const broken = <T>(rules: Rules<T>, subject: T) => Object.keys(rules).filter((name) => !rules[name](subject));

export function lint(dashboards: Dashboard[], runbooks: string[]) {
  const pages = [
    ...dashboards.map(({ uid }) => `/d/${uid}`),
    ...runbooks.map((name) => `${RUNBOOKS}${name}.md`),
    "/explore",
  ];
  const deadLinks = (panel: Panel) =>
    [...JSON.stringify(panel).matchAll(/"url":"([^"?$]+)["?]/g)]
      .map(([, url]) => url)
      .filter((url) => !pages.includes(url));
  const problems = (panel: Panel) => [
    ...broken(PANEL, panel).map((rule) => `breaks ${rule}`),
    ...panel.targets.flatMap(({ expr }) => broken(EXPRESSION, expr).map((rule) => `breaks ${rule}: ${expr}`)),
    ...deadLinks(panel).map((url) => `links to ${url}, which does not exist`),
  ];
  return dashboards.flatMap((dashboard) => [
    ...broken(DASHBOARD, dashboard).map((rule) => `${dashboard.uid}: breaks ${rule}`),
    ...panelsOf(dashboard).flatMap((panel) =>
      problems(panel).map((problem) => `${dashboard.uid}, panel "${panel.title}": ${problem}`),
    ),
  ]);
}
