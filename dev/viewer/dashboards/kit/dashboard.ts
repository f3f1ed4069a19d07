// A dashboard from rows of panels, and its file.

import { runbook, traces } from "./links";
import { type Dashboard, SCRAPE_SECONDS, type Variable } from "./model";
import { DATASOURCE, type Unplaced } from "./panels";

const TAGS = ["shop-operator"];
const COLUMNS = 24;

/** A heading, or a height and the panels that stand side by side. */
type Row = string | [number, ...Unplaced[]];

function oneOf(name: string, title: string, selector: string, label: string) {
  const query = `label_values(${selector}, ${label})`;
  return { type: "query" as const, name, label: title, datasource: DATASOURCE, query, refresh: 2, sort: 1 };
}

export function anyOf(name: string, title: string, selector: string, label: string, allValue?: string) {
  const current = { text: "All", value: "$__all" };
  return { ...oneOf(name, title, selector, label), multi: true, includeAll: true, allValue, current };
}

const VARIABLES = [
  { type: "datasource" as const, name: "datasource", label: "Data source", query: "prometheus", refresh: 1 },
  { type: "datasource" as const, name: "traces", label: "Tempo data source", query: "tempo", refresh: 1, hide: 2 },
  // Not by what the operator says: a shop can be looked at while that is down.
  oneOf("namespace", "Namespace", 'up{shop!=""}', "namespace"),
  oneOf("shop", "Shop", 'up{namespace="$namespace"}', "shop"),
];

function layOut(rows: Row[]) {
  const placed: Dashboard["panels"] = [];
  let y = 0;
  for (const row of rows) {
    if (typeof row === "string") {
      placed.push({ title: row, type: "row", id: placed.length + 1, gridPos: { x: 0, y: y++, w: COLUMNS, h: 1 } });
      continue;
    }
    const [h, ...panels] = row;
    const free = panels.reduce((left, { width = 0 }) => left - width, COLUMNS);
    const even = free / panels.filter(({ width }) => !width).length;
    let x = 0;
    for (const { width: w = even, ...panel } of panels) {
      placed.push({ ...panel, id: placed.length + 1, gridPos: { x, y, w, h } });
      x += w;
    }
    y += h;
  }
  return placed;
}

export function dashboard(spec: { uid: string; title: string; about: string; variables?: Variable[] }, rows: Row[]) {
  return {
    uid: spec.uid,
    title: `Shop / ${spec.title}`,
    description: spec.about,
    tags: TAGS,
    editable: false,
    schemaVersion: 39,
    graphTooltip: 1,
    refresh: `${SCRAPE_SECONDS}s`,
    time: { from: "now-1h", to: "now" },
    links: [
      { type: "dashboards", title: "Shop", tags: TAGS, asDropdown: true, includeVars: true, keepTime: true },
      { type: "link", ...traces("orders") },
      { type: "link", ...runbook("README"), title: "Runbooks" },
    ],
    templating: { list: [...VARIABLES, ...(spec.variables ?? [])] },
    panels: layOut(rows),
  };
}

/** One line for each panel: small enough for a Helm release, and a diff still tells which panel changed. */
export function toJson({ panels, ...rest }: Dashboard) {
  const lines = panels.map((panel) => JSON.stringify(panel));
  return `${JSON.stringify(rest).slice(0, -1)},"panels":[\n${lines.join(",\n")}\n]}\n`;
}
