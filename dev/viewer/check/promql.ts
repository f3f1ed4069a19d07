// Reads an expression with the grammar of Prometheus, which knows none of VictoriaMetrics' extensions.

import { parser } from "@prometheus-io/lezer-promql";

export function parse(expression: string) {
  const text = expression.replace(/\$__(rate_interval|range)\b/g, "5m");
  const selectors: { metric: string; text: string; labels: string[]; rolledUpBy?: string }[] = [];
  let error: string | undefined;
  parser.parse(text).iterate({
    enter({ type, from, to, node }) {
      if (type.isError) error ??= text.slice(Math.max(0, from - 20), from + 20);
      if (type.name !== "VectorSelector") return;
      const call = node.parent?.name === "MatrixSelector" ? node.parent.parent?.prevSibling : undefined;
      const selector = text.slice(from, to);
      selectors.push({
        metric: selector.split("{")[0],
        text: selector,
        labels: [...selector.matchAll(/[{,]\s*(\w+)\s*[=!]~?=?"/g)].map(([, label]) => label),
        rolledUpBy: call ? text.slice(call.from, call.to) : undefined,
      });
    },
  });
  return { selectors, error };
}
