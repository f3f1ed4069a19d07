import { formattedValueToString, getValueFormat } from "@grafana/data";
import type { Labels } from "../../stores";

/** Times are in microseconds. */
export type Span = { record: Labels; start: number; duration: number; depth: number };

export const formatDuration = (microseconds: number | string) =>
  formattedValueToString(getValueFormat("µs")(Number(microseconds)));

function microseconds(time: string) {
  const [whole, fraction = "0"] = time.replace("Z", "").split(".");
  return Date.parse(`${whole}Z`) * 1000 + Number(`0.${fraction}`) * 1e6;
}

/** Each span followed by its children. One whose parent was lost, as with a killed process, stands as a root. */
export function inTreeOrder(records: Labels[]): Span[] {
  const spans = records.map((record) => ({
    record,
    start: microseconds(record._time),
    duration: Number(record.duration_us),
    depth: 0,
  }));
  spans.sort((a, b) => a.start - b.start);
  const ids = new Set(records.map(({ span_id }) => span_id));
  const ordered = new Map<string, Span>();
  function visit(span: Span, depth: number) {
    if (ordered.has(span.record.span_id)) return;
    ordered.set(span.record.span_id, { ...span, depth });
    for (const child of spans) if (child.record.parent_span_id === span.record.span_id) visit(child, depth + 1);
  }
  for (const span of spans) if (!ids.has(span.record.parent_span_id)) visit(span, 0);
  return [...ordered.values()];
}
