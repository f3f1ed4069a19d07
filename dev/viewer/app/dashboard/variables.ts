// Dashboard variables, as Grafana and its Prometheus data source fill them in.

import { type Dashboard, labelQuery, SCRAPE_SECONDS } from "../../dashboards/kit/model";
import type { Labels, Period } from "../../stores";
import { ALL } from "../controls";
import type { View } from "../view";

const POINTS = 300;

export const stepOf = ({ start, end }: Period) =>
  Math.max(1, Math.ceil((end - start) / POINTS / SCRAPE_SECONDS)) * SCRAPE_SECONDS;

export const interpolate = (text: string, values: Labels) =>
  text.replace(/\$(?:\{([\w.]+)\}|(\w+))/g, (whole, braced, plain) => values[braced ?? plain] ?? whole);

/** A regular expression, as it is written in a PromQL string. */
function anyOf(values: string[]) {
  const escaped = values.map((value) => value.replace(/[^\w:-]/g, "\\$&"));
  return JSON.stringify(`(${escaped.join("|")})`).slice(1, -1);
}

/** Each shop has its own store, so the menu's choice of shop is also that of the data source. */
export async function resolveVariables(dashboard: Dashboard, { stores, period, url, get }: View) {
  const values: Labels = {
    ...stores.of,
    datasource: "default",
    __range: `${period.end - period.start}s`,
    __rate_interval: `${Math.max(stepOf(period) + SCRAPE_SECONDS, 4 * SCRAPE_SECONDS)}s`,
    __url_time_range: String(new URLSearchParams({ from: get("from", "now-1h"), to: get("to", "now") })),
  };
  const pickers = [];
  for (const variable of dashboard.templating.list.filter(({ multi }) => multi)) {
    const { selector, label } = labelQuery(variable);
    const options = await stores.labelValues(label, interpolate(selector, values), period);
    const parameter = `var-${variable.name}`;
    const selected = url.searchParams.getAll(parameter).filter((value) => ![ALL, "All", ""].includes(value));
    values[variable.name] = selected.length > 0 ? anyOf(selected) : (variable.allValue ?? anyOf(options));
    pickers.push({ label: variable.label, parameter, options });
  }
  return { values, pickers };
}
