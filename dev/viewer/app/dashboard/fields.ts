// Lets Grafana's own code apply a panel's units, thresholds, mappings, links and overrides.

import {
  applyFieldOverrides,
  type DataFrame,
  FieldConfigOptionsRegistry,
  type FieldConfigPropertyItem,
  FieldType,
  type GrafanaTheme2,
  type InterpolateFunction,
} from "@grafana/data";
import type { Panel } from "../../dashboards/kit/model";
import type { Labels } from "../../stores";
import { linkTo } from "../location";
import { interpolate } from "./variables";

// In Grafana each panel's plugin registers these.
const STANDARD = ["unit", "decimals", "min", "max", "noValue", "color", "thresholds", "mappings", "links"];
const CUSTOM = [
  "lineWidth",
  "fillOpacity",
  "showPoints",
  "pointSize",
  "axisSoftMax",
  "stacking",
  "thresholdsStyle",
  "width",
  "minWidth",
  "cellOptions",
];

const property =
  (isCustom: boolean) =>
  (path: string): FieldConfigPropertyItem => ({
    id: isCustom ? `custom.${path}` : path,
    name: path,
    path,
    isCustom,
    editor: () => null,
    override: () => null,
    process: (value) => structuredClone(value),
    shouldApply: ({ type }) => type !== FieldType.time,
  });

const fieldConfigRegistry = new FieldConfigOptionsRegistry(() => [
  ...STANDARD.map(property(false)),
  ...CUSTOM.map(property(true)),
]);

export function configure(data: DataFrame[], panel: Panel, values: Labels, theme: GrafanaTheme2, timeZone: string) {
  const replaceVariables: InterpolateFunction = (text, scoped) => {
    const { field, rowIndex = 0 } = scoped?.__dataContext?.value ?? {};
    return interpolate(text, { ...values, "__value.raw": field?.values[rowIndex] });
  };
  return applyFieldOverrides({
    data,
    // JSON has no infinity, so the lowest threshold is stored as null.
    fieldConfig: JSON.parse(JSON.stringify(panel.fieldConfig), (_, value) => value ?? -Infinity),
    fieldConfigRegistry,
    replaceVariables,
    theme,
    timeZone,
    dataLinkPostProcessor: ({ linkModel }) => ({ ...linkModel, href: linkTo(linkModel.href) }),
  });
}
