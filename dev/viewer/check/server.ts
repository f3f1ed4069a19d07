// What the server must refuse.

import { once } from "node:events";
import { request, type RequestOptions } from "node:http";
import type { Stores } from "../stores";

export async function checkRefusals({ origin, of }: Stores) {
  const api = `/api/shops/${of.namespace}/${of.shop}`;
  const path = `${api}/api/v1/query?query=up`;
  const cases: [string, RequestOptions, number][] = [
    ["another host name", { path, headers: { host: "localhost.example.com" } }, 403],
    ["another site", { path, headers: { "sec-fetch-site": "cross-site" } }, 403],
    ["a POST", { path, method: "POST" }, 405],
    ["a path that is no query", { path: `${api}/api/v1/query/../../../flags` }, 403],
    ["a file outside the page's folder", { path: "/public/..%2Fmain.js" }, 404],
  ];
  const problems = [];
  for (const [what, options, expected] of cases) {
    const [response] = await once(request(origin, options).end(), "response");
    if (response.resume().statusCode !== expected)
      problems.push(`the server answers ${what} with ${response.statusCode}, not ${expected}`);
  }
  return problems;
}
