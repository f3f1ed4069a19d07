// Links that work in Grafana. The viewer leads each of them to a page of its own.

import { type Link, RUNBOOKS } from "./model";

export const runbook = (alert: string): Link => ({
  title: "Runbook",
  url: `${RUNBOOKS}${alert}.md`,
  targetBlank: true,
});

export const see = (title: string, uid: string): Link => ({
  title,
  url: `/d/${uid}?var-datasource=\${datasource}&var-namespace=\${namespace}&var-shop=\${shop}&\${__url_time_range}`,
});

const TRACEQL = { errors: "status=error", slow: "kind=server && duration>250ms", orders: "span.order_id!=nil" };
const OF_SHOP = 'resource.k8s.namespace.name="${namespace}" && resource.shop="${shop}"';

/** Grafana's Explore reads `panes`, the viewer reads `show`. */
export function traces(show: keyof typeof TRACEQL): Link {
  const queries = [{ refId: "A", queryType: "traceql", query: `{${OF_SHOP} && ${TRACEQL[show]}}` }];
  const panes = { a: { datasource: "${traces}", queries, range: { from: "${__from}", to: "${__to}" } } };
  const encoded = encodeURIComponent(JSON.stringify(panes)).replace(/%24%7B(\w+)%7D/g, "$${$1}");
  return { title: "Traces", url: `/explore?schemaVersion=1&panes=${encoded}&show=${show}` };
}
