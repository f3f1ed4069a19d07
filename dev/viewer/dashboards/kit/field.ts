// How values are shown: unit, thresholds, words for numbers.

import type { Link, Override } from "./model";

export type Color = "green" | "yellow" | "orange" | "red" | "blue" | "purple" | "gray" | "text";
export type State = [text: string, color: Color];
/** By value; in a list, by position. */
export type States = Record<string, State> | State[];
type Steps = { color: Color; value: number | null }[];
type Unit =
  | "none"
  | "short"
  | "locale"
  | "percentunit"
  | "s"
  | "ms"
  | "bytes"
  | "Bps"
  | "reqps"
  | "suffix:/s"
  | "suffix:/min"
  | "dateTimeFromNow";

export interface Field {
  unit: Unit;
  decimals?: number;
  max?: number;
  thresholds?: Steps;
  states?: States;
  /** Where a click on a value leads. */
  click?: Link;
}

function steps(base: Color, ...further: [Color, number | undefined][]): Steps {
  return [
    { color: base, value: null },
    ...further.flatMap(([color, value]) => (value === undefined ? [] : { color, value })),
  ];
}

export const above = (orange?: number, red?: number) => steps("green", ["orange", orange], ["red", red]);
export const below = (orange: number, red = orange) =>
  steps("red", ["orange", red < orange ? red : undefined], ["green", orange]);

export function fieldConfig({ unit, decimals, max, thresholds, states, click }: Field, plain: Color = "text") {
  const words = Object.entries(states ?? {}).map(([value, [text, color]], index) => [value, { text, color, index }]);
  return {
    unit,
    decimals,
    max,
    thresholds: { mode: "absolute", steps: thresholds ?? steps(plain) },
    mappings: states && [{ type: "value", options: Object.fromEntries(words) }],
    links: click && [click],
  };
}

export function override(name: string, properties: object): Override {
  const given = Object.entries(properties).filter(([, value]) => value !== undefined);
  return { matcher: { id: "byName", options: name }, properties: given.map(([id, value]) => ({ id, value })) };
}
