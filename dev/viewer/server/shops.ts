// Passes queries to a shop's stores through the API server's service proxy, and explains why one does not answer.

import type { Shop } from "../stores";
import type { Answer, Cluster } from "./cluster";

const API = "/apis/shop-operator.io/v1alpha1";

/** All that may be asked. The method alone is no protection: the stores also delete and import on GET. */
const QUERIES = [
  { path: /^api\/v1\/(query|query_range|label\/\w+\/values)$/, store: "metrics", port: 8428 },
  { path: /^api\/v1\/alerts$/, store: "metrics", port: 8880 },
  { path: /^select\/logsql\/query$/, store: "logs", port: 9428 },
];

export async function query(cluster: Cluster, url: URL): Promise<Answer> {
  const [, namespace, shop, path = ""] = /^\/api\/shops\/([a-z0-9-]+)\/([a-z0-9-]+)\/(.+)$/.exec(url.pathname) ?? [];
  const allowed = QUERIES.find((query) => query.path.test(path));
  if (!allowed) return { status: 403, body: `${url.pathname} is not a query to a shop's store.` };
  const service = `${shop}-${allowed.store}`;
  const answer = await cluster(
    `/api/v1/namespaces/${namespace}/services/${service}:${allowed.port}/proxy/${path}${url.search}`,
  );
  if ([200, 400, 422, 429].includes(answer.status)) return answer;
  if (answer.status === 403)
    return { status: 403, body: `You need permission to get services/proxy in the namespace ${namespace}.` };
  const down = `${service} is not answering. Customers are not affected by that. See: kubectl describe pod -n ${namespace} ${service}-0. If it runs, a NetworkPolicy may keep the API server out: see docs/network.md.`;
  return { status: 503, body: (await whyNoStores(cluster, { namespace, shop })) ?? down };
}

export async function whyNoStores(cluster: Cluster, { namespace, shop }: Shop) {
  const { status, body } = await cluster(
    `${API}/namespaces/${encodeURIComponent(namespace)}/shopdeployments/${encodeURIComponent(shop)}`,
  );
  if (status === 404) return `There is no shop ${shop} in the namespace ${namespace}. See: kubectl get shops -A`;
  if (status !== 200) return `The cluster's API server does not tell about the shop: ${status} ${body.trim()}`;
  const found = JSON.parse(body);
  const mode = found.spec.observability?.mode ?? "none";
  // While an edit is refused, the shop runs as before.
  const components: { name: string }[] = found.status?.components ?? [];
  if (mode === "embedded" || components.some(({ name }) => name === "observability/metrics")) return undefined;
  return `The shop ${namespace}/${shop} has no stores of its own: spec.observability.mode is ${mode}. Set it to embedded, or open the dashboards in your Grafana.`;
}

/** The given shop first, then the others if the user may list them. */
export async function listShops(cluster: Cluster, { namespace, shop }: Shop): Promise<Shop[]> {
  const { status, body } = await cluster(`${API}/shopdeployments`);
  const items: { metadata: { namespace: string; name: string } }[] = status === 200 ? JSON.parse(body).items : [];
  const all = items.map(({ metadata }) => ({ namespace: metadata.namespace, shop: metadata.name }));
  return [{ namespace, shop }, ...all.filter((other) => other.namespace !== namespace || other.shop !== shop)];
}
