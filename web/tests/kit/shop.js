// The demo shop from behind: its cluster, accounts and products for tests.

import { execFile, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { after } from "node:test";
import { promisify } from "node:util";
import { client, until, upload } from "../../demo/client.js";
import { draw } from "../../demo/drawings.js";
import { png } from "../../svg.js";
import { ADDRESS, CHECKOUT, word } from "./values.js";

export * from "./values.js";

const env = { ...process.env, KUBECONFIG: `${CHECKOUT}/.shop/kubeconfig`, PATH: `${CHECKOUT}/.shop/bin:${process.env.PATH}` };
export const kubectl = async (...words) => (await promisify(execFile)("kubectl", ["-n", "default", ...words], { env })).stdout;
export const edit = (spec) => kubectl("patch", "shop", "demo", "--type=merge", "-p", JSON.stringify({ spec }));

export const newPicture = (kind = "mugs", colour = "red") => Buffer.concat([png(draw(kind, colour), 600), Buffer.from(randomUUID())]);

export async function person(role) {
  const login = { email: `${word().toLowerCase()}@example.com`, password: randomUUID() };
  const { id } = await client()("POST", "/users", { ...login, name: "Ada Lovelace" });
  const grant = (service) =>
    kubectl("exec", `deploy/demo-${service}`, "--", "/usr/bin/shop-server", "grant", "--email", login.email, "--role", role);
  if (role) await grant("user").catch(() => grant("all-in-one"));
  return { id, ...login, call: client((await client()("POST", "/sessions", login)).access_token) };
}

export const admin = await person("admin");
/** Ids of products, which go when the tests end. */
export const made = [];
after(() => Promise.allSettled(made.map((id) => admin.call("DELETE", `/products/${id}`))));

export const picture = async (...what) => (await upload(admin.call, newPicture(...what))).url;

/** `quantity` is that of each variant. */
export async function product(more = {}, quantity = 50) {
  const usual = {
    name: `${word()} Mug`,
    description: "Holds a large coffee.",
    currency: "EUR",
    ...(!more.variants && { price_minor: 1900 }),
  };
  const it = await admin.call("POST", "/products", { ...usual, ...more });
  made.push(it.id);
  if (quantity) for (const { id } of more.variants ? it.variants : [it]) await admin.call("POST", `/stock/${id}/restocks`, { quantity });
  return it;
}

export async function order(customer, items, payment_token = "tok_ok") {
  const lines = items.map(({ id }) => ({ product_id: id, quantity: 1 }));
  const placed = await customer.call("POST", "/orders", { lines, payment_token, ship_to: ADDRESS, expected_total_minor: null });
  await until("the payment", async () => (await customer.call("GET", `/orders/${placed.id}`)).status !== "placed");
  return placed;
}

/** A fault of tests/e2e/faults, with its arguments. */
export async function during(fault, work) {
  const run = spawn(`${CHECKOUT}/tests/e2e/faults/run`, fault, { env, stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(run, "exit");
  let said = "";
  run.stdout.on("data", (text) => (said += text));
  try {
    await until("the fault", () => said.includes("injected"));
    await work();
  } finally {
    run.stdin.end();
    await ended;
  }
}
