// The few shapes of PromQL that most panels have.

/** A metric of the selected shop. */
export const of = (metric: string, ...matchers: string[]) =>
  `${metric}{${['namespace="$namespace"', 'shop="$shop"', ...matchers].join(",")}}`;

const aggregation = (name: string) => (expression: string, by?: string) =>
  by ? `${name} by (${by}) (${expression})` : `${name}(${expression})`;

export const sum = aggregation("sum");
export const max = aggregation("max");
export const min = aggregation("min");

export const rate = (counter: string, by?: string) => sum(`rate(${counter}[$__rate_interval])`, by);
export const perMinute = (counter: string, by?: string) => `60 * ${rate(counter, by)}`;
/** Over the selected time range. */
export const total = (counter: string, by?: string) => sum(`increase(${counter}[$__range])`, by);

/** As `total`, for a counter that appears with its first event, which `increase` would miss. */
export function rareTotal(counter: string, by?: string) {
  const appeared = `max_over_time(${counter}[$__range]) unless last_over_time(${counter}[1d] offset $__range)`;
  return sum(`(${appeared}) or increase(${counter}[$__range])`, by);
}

/** A part that has no series yet is 0 only as long as the whole is known. */
export const partOf = (part: string, whole: string) => `(${part} or 0 * ${whole})`;
export const ratio = (part: string, whole: string) => `${part} / (${whole} > 0)`;
export const share = (part: string, whole: string) => ratio(partOf(part, whole), whole);

export const quantile = (rank: number, buckets: string, by?: string) =>
  `histogram_quantile(${rank}, ${rate(buckets, by ? `le, ${by}` : "le")})`;

export const percentiles = (buckets: string) => ({
  p50: quantile(0.5, buckets),
  p95: quantile(0.95, buckets),
  p99: quantile(0.99, buckets),
});

/** Adds the label `to`: what the group in `pattern` matches of the label `from`. */
export const relabel = (expression: string, to: string, from: string, pattern: string) =>
  `label_replace(${expression}, "${to}", "$1", "${from}", "${pattern}")`;
