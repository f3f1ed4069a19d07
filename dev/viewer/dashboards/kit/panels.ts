// The five kinds of panel.

import { type Color, type Field, fieldConfig, override } from "./field";
import { type Link, type Panel, SCRAPE_SECONDS, type Target, UNKNOWN } from "./model";

export const DATASOURCE = { type: "prometheus", uid: "${datasource}" };

export type Unplaced = Omit<Panel, "id" | "gridPos"> & { width?: number };

interface Common {
  /** What it shows, what is normal, and what to do otherwise. */
  about: string;
  /** Declares that a healthy shop may have no data here, and is what the panel says then. */
  empty?: string;
  links?: Link[];
  /** Of 24 columns. Panels without a width share what is left of their row. */
  width?: number;
}

export interface Spec extends Common, Field {
  /** One expression, or legend → expression. */
  query: string | Record<string, string>;
}

const INSTANT = { instant: true, range: false };
const LAST = { reduceOptions: { calcs: ["lastNotNull"] } };
const refId = (index: number) => String.fromCharCode(65 + index);

function panel(type: Panel["type"], title: string, spec: Spec, target: Partial<Target>, defaults: object): Unplaced {
  const queries = typeof spec.query === "string" ? { [title]: spec.query } : spec.query;
  const interval = `${SCRAPE_SECONDS}s`;
  return {
    title,
    type,
    description: spec.about,
    width: spec.width,
    datasource: DATASOURCE,
    targets: Object.entries(queries).map(([legendFormat, expr], index) => ({
      refId: refId(index),
      expr,
      legendFormat,
      interval,
      ...target,
    })),
    fieldConfig: {
      defaults: { ...fieldConfig(spec), color: { mode: "thresholds" }, noValue: spec.empty, ...defaults },
      overrides: [],
    },
    options: {},
    links: spec.links,
  };
}

export function stat(title: string, spec: Spec & { loud?: boolean }): Unplaced {
  // Grafana would give a missing value the colour of the lowest threshold, which is often green.
  const text = spec.empty ?? UNKNOWN;
  const missing = { type: "special", options: { match: "null+nan", result: { text, color: "gray" } } };
  const mappings = [...(fieldConfig(spec).mappings ?? []), missing];
  const named = typeof spec.query !== "string" && {
    textMode: "value_and_name",
    text: { titleSize: 14, valueSize: 26 },
  };
  return {
    ...panel("stat", title, spec, INSTANT, { noValue: text, mappings }),
    options: { ...LAST, colorMode: spec.loud ? "background" : "value", graphMode: "none", textMode: "value", ...named },
  };
}

export function graph(
  title: string,
  spec: Spec & { colors?: Record<string, Color>; stacked?: boolean; exemplars?: boolean },
): Unplaced {
  const custom = {
    lineWidth: 1,
    fillOpacity: spec.stacked ? 30 : 0,
    showPoints: "auto",
    pointSize: 3,
    // Without it a flat line at 0 gets an axis up to 100, which is 10,000 % for a ratio.
    axisSoftMax: spec.max ?? (["percentunit", "s"].includes(spec.unit) ? 0.01 : 1),
    stacking: spec.stacked && { mode: "normal", group: "A" },
    thresholdsStyle: spec.thresholds && { mode: "dashed" },
  };
  const made = panel(
    "timeseries",
    title,
    spec,
    { exemplar: spec.exemplars },
    { min: 0, decimals: undefined, color: { mode: "palette-classic" }, custom },
  );
  made.fieldConfig.overrides = Object.entries(spec.colors ?? {}).map(([name, fixedColor]) =>
    override(name, { color: { mode: "fixed", fixedColor } }),
  );
  const legend = { showLegend: true, displayMode: "list", placement: "bottom", calcs: [] };
  return { ...made, options: { legend, tooltip: { mode: "multi", sort: "desc" } } };
}

export function bars(title: string, spec: Spec): Unplaced {
  return {
    ...panel("bargauge", title, spec, INSTANT, { ...fieldConfig(spec, "blue"), min: 0 }),
    options: { ...LAST, orientation: "horizontal", displayMode: "basic", namePlacement: "left" },
  };
}

export function timeline(title: string, spec: Omit<Spec, "unit">): Unplaced {
  // With colours by threshold Grafana would merge all states into one.
  const defaults = { color: { mode: "fixed", fixedColor: "gray" }, custom: { fillOpacity: 70 } };
  return {
    ...panel("state-timeline", title, { ...spec, unit: "none" }, {}, defaults),
    options: { mergeValues: true, showValue: "auto", legend: { showLegend: false } },
  };
}

interface TableSpec extends Common {
  /** The labels that identify a row. */
  labels: Record<string, { title: string; width?: number } & Pick<Field, "click" | "states">>;
  columns: Record<string, Field & { query: string }>;
  /** Labels ascend, values descend. */
  sortBy: string;
}

function cell(field: Field) {
  const isColored = field.thresholds ?? field.states;
  return { ...fieldConfig(field), "custom.cellOptions": isColored && { type: "color-text" } };
}

export function table(title: string, spec: TableSpec): Unplaced {
  const [labels, columns] = [Object.entries(spec.labels), Object.entries(spec.columns)];
  const query = Object.fromEntries(columns.map(([name, column]) => [name, column.query]));
  const made = panel(
    "table",
    title,
    { ...spec, unit: "none", query },
    { ...INSTANT, format: "table", legendFormat: undefined },
    { custom: { minWidth: 90 } },
  );
  made.fieldConfig.overrides = [
    ...labels.map(([, label]) =>
      override(label.title, { ...cell({ ...label, unit: "none" }), "custom.width": label.width }),
    ),
    ...columns.map(([name, column]) => override(name, cell(column))),
  ];
  const names = [
    ...labels.map(([name, label]) => [name, label.title]),
    ...columns.map(([name], index) => [columns.length > 1 ? `Value #${refId(index)}` : "Value", name]),
  ];
  const indexByName = Object.fromEntries(names.map(([name], index) => [name, index]));
  return {
    ...made,
    options: { sortBy: [{ displayName: spec.sortBy, desc: spec.sortBy in spec.columns }] },
    transformations: [
      { id: "merge", options: {} },
      {
        id: "organize",
        options: { excludeByName: { Time: true }, indexByName, renameByName: Object.fromEntries(names) },
      },
    ],
  };
}
