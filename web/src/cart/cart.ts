// The shop keeps carts for sessions. Until there is one the browser keeps it, and then hands it over line by line.

import { api, data, type Product, readAgain, type Schema, useData } from "../api";
import type { Problem } from "../api/send";
import { session } from "../api/session";
import { type Item, itemsOf, priceOf, productsById } from "../catalogue/products";
import { isOurs } from "../parts/Picture";
import { settings } from "../settings";
import { stored } from "../stored";

export type Line = Schema["CartLine"];
export type Choices = { country?: string; shipping_method?: string; voucher?: string };

/** Of one line, as in the service `order`. */
export const MOST = 99;

const local = stored<Line[]>("cart");
const localLines = () => local.get() ?? [];

export const productOf = (line: Line) => line.variant_of ?? line.product_id;

const describe = (product: Product, item: Item) => ({
  product_id: item.id,
  variant_of: product.id,
  name: [product.name, ...Object.values(item.options)].join(", "),
  image_url: product.image_urls.find(isOurs),
  price_minor: priceOf(product, item),
});

export function useCart() {
  const [me, lines] = [session.use(), local.use() ?? []];
  const cart = useData(!!me && ["cart"], () => read(), { focusThrottleInterval: 2000 });
  return me ? cart : { ...cart, data: { lines, problems: [], shipping_methods: [] } as Schema["Cart"] };
}

let handover: Promise<void> | undefined;

export async function read(choices: Choices = {}) {
  await (handover ??= handOver().finally(() => (handover = undefined)));
  return data(api.GET("/cart", { params: { query: { currency: settings.currency, ...choices } } }));
}

/** Lines that the shop did not take, until the customer has been told. */
export const dropped = stored<Line[]>("dropped", "sessionStorage");

async function handOver() {
  for (const line of localLines()) {
    await put(line).catch((problem: Problem) => {
      if (![404, 409, 422].includes(problem.status)) throw problem;
      dropped.set([...(dropped.get() ?? []), line]);
    });
    keep({ ...line, quantity: 0 });
  }
}

/** Before a guest's session is left. */
export const keepAll = (lines: Line[]) => lines.forEach(keep);

function put({ product_id, quantity }: Line) {
  const path = { product_id };
  if (!quantity) return api.DELETE("/cart/lines/{product_id}", { params: { path } });
  return api.PUT("/cart/lines/{product_id}", { params: { path, query: { currency: settings.currency } }, body: { quantity } });
}

function keep(line: Line) {
  const lines = new Map([...localLines(), line].map((it) => [it.product_id, it]));
  local.set([...lines.values()].filter((it) => it.quantity > 0));
}

export async function change(line: Line) {
  if (!session.get()) return keep(line);
  await put(line);
  await readAgain("cart");
}

export async function add(product: Product, item: Item) {
  const lines = session.get() ? (await read()).lines : localLines();
  const had = lines.find((it) => it.product_id === item.id)?.quantity ?? 0;
  await change({ ...describe(product, item), quantity: Math.min(had + 1, MOST) });
}

/** The browser's cart may be weeks old. */
export async function updatePrices() {
  const now = (await productsById(localLines().map(productOf))).flatMap((product) =>
    itemsOf(product).map((item) => describe(product, item)),
  );
  local.set(localLines().map((line) => ({ ...line, ...now.find((it) => it.product_id === line.product_id) })));
}

export const isRefused = (cart: Schema["Cart"], at: number) => cart.problems.some((it) => `${it.pointer}/`.startsWith(`/lines/${at}/`));
