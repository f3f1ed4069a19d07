// The web server. It lends the user's access to the cluster, so it answers only its own page on this machine.

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { extname } from "node:path";
import type { Shop } from "../stores";
import { type Answer, type Cluster, connect } from "./cluster";
import { readDashboards, readRunbooks } from "./files";
import { listShops, query, whyNoStores } from "./shops";

export type Settings = Shop & { checkout: string; kubectl: string[]; port: number };

const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
  ".woff2": "font/woff2",
};
const HEADERS = {
  "content-security-policy":
    "default-src 'self' 'unsafe-eval'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; frame-ancestors 'none'",
  "x-content-type-options": "nosniff",
};

/** Returns the address it listens on. */
export async function serve(settings: Settings) {
  const cluster = await connect(settings.kubectl);
  const problem = await whyNoStores(cluster, settings);
  if (problem) throw new Error(problem);
  const server = createServer(async (request, response) => {
    const { status, body, type } = await answer(request, cluster, settings).catch((error): Answer => ({
      status: 500,
      body: error.message,
    }));
    response.writeHead(status, { ...HEADERS, "content-type": type ?? "text/plain; charset=utf-8" }).end(body);
  });
  await once(server.listen(settings.port, "127.0.0.1"), "listening").catch((error) => {
    throw new Error(`Cannot listen on port ${settings.port} (${error.code}). Choose another with --port.`);
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function answer(
  { method, headers, url: target }: IncomingMessage,
  cluster: Cluster,
  settings: Settings,
): Promise<Answer> {
  // Against DNS rebinding. Any port is fine: an SSH tunnel may have another.
  if (!/^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/.test(headers.host ?? ""))
    return { status: 403, body: "The viewer answers only as localhost." };
  if (method !== "GET") return { status: 405, body: "The viewer is read-only." };
  const url = new URL(target!, "http://localhost");
  if (!url.pathname.startsWith("/api/"))
    return file(url.pathname.startsWith("/public/") ? url.pathname : "/public/index.html");
  if (String(headers["sec-fetch-site"]).endsWith("-site")) return { status: 403, body: "Other sites may not query." };
  if (url.pathname !== "/api/site") return query(cluster, url);
  const site = {
    shops: await listShops(cluster, settings),
    dashboards: readDashboards(settings.checkout),
    runbooks: readRunbooks(settings.checkout),
  };
  return { status: 200, body: JSON.stringify(site) };
}

/** `path` comes from a parsed URL, so it has no `..`. */
function file(path: string): Promise<Answer> {
  return readFile(new URL(`.${path}`, import.meta.url)).then(
    (body) => ({ status: 200, body, type: TYPES[extname(path)] }),
    () => ({ status: 404, body: `There is no ${path}.` }),
  );
}
