// The part of Grafana's dashboard JSON that the dashboards use and the viewer draws.

export interface Dashboard {
  uid: string;
  title: string;
  description: string;
  editable: boolean;
  templating: { list: Variable[] };
  panels: (Panel | Heading)[];
}

export interface Variable {
  type: "datasource" | "query";
  name: string;
  label: string;
  query: string;
  refresh: number;
  multi?: boolean;
  allValue?: string;
}

interface Placed {
  id: number;
  title: string;
  gridPos: { x: number; y: number; w: number; h: number };
}

export interface Heading extends Placed {
  type: "row";
}

export interface Panel extends Placed {
  type: "timeseries" | "stat" | "bargauge" | "table" | "state-timeline";
  description: string;
  datasource: { type: string; uid: string };
  targets: Target[];
  fieldConfig: { defaults: { unit: string; noValue?: string; [property: string]: unknown }; overrides: Override[] };
  options: { colorMode?: string; textMode?: string; text?: object; sortBy?: SortBy[]; [option: string]: unknown };
  transformations?: { id: "merge" | "organize"; options: object }[];
  links?: Link[];
}

export interface Target {
  refId: string;
  expr: string;
  interval: string;
  legendFormat?: string;
  instant?: boolean;
  exemplar?: boolean;
  format?: "table";
}

export interface Override {
  matcher: { id: "byName"; options: string };
  properties: { id: string; value: unknown }[];
}

export type SortBy = { displayName: string; desc: boolean };
export type Link = { title: string; url: string; targetBlank?: boolean };

export const SCRAPE_SECONDS = 30;
export const RUNBOOKS = "https://github.com/shop-operator/shop-operator/blob/main/runbooks/";
/** What a panel says when data that should be there is not. */
export const UNKNOWN = "Unknown";

export const panelsOf = (dashboard: Dashboard) => dashboard.panels.filter((panel) => panel.type !== "row");
export const mayBeEmpty = (panel: Panel) => (panel.fieldConfig.defaults.noValue ?? UNKNOWN) !== UNKNOWN;

/** The two arguments of a variable's `label_values(SELECTOR, LABEL)`. */
export function labelQuery(variable: Variable) {
  const [, selector = "", label = ""] = /^label_values\((.+), (\w+)\)$/.exec(variable.query) ?? [];
  return { selector, label };
}
