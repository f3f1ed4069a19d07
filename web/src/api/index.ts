// The shop's API with the types that check.js generates. A call that fails throws a Problem.

import createClient from "openapi-fetch";
import useSWR, { mutate, type SWRConfiguration } from "swr";
import type * as inventory from "./generated/inventory";
import type * as order from "./generated/order";
import type * as payment from "./generated/payment";
import type * as product from "./generated/product";
import type * as recommendation from "./generated/recommendation";
import type * as reconciliation from "./generated/reconciliation";
import type * as user from "./generated/user";
import { Problem, send } from "./send";
import { sendWithToken, session } from "./session";

type Paths = inventory.paths & order.paths & payment.paths & product.paths & recommendation.paths & reconciliation.paths & user.paths;
export type Schema = (inventory.components &
  order.components &
  payment.components &
  product.components &
  recommendation.components &
  reconciliation.components &
  user.components)["schemas"];
export type Product = Schema["CatalogProduct"];
export type Order = Schema["Order"];

/** For what is the same for everybody, and may be cached. */
export const open = createClient<Paths>({ baseUrl: "/api/v1", fetch: send });
export const api = createClient<Paths>({ baseUrl: "/api/v1", fetch: sendWithToken });

export const data = async <T>(call: Promise<{ data?: T }>) => (await call).data!;
export const byId = (id: string) => ({ params: { path: { id } } });
export const once = (id: string, key: string) => ({ path: { id }, header: { "Idempotency-Key": key } });

/** `crypto.randomUUID` needs HTTPS. */
export const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/** What one person has read is never shown to the next. */
export function useData<T>(key: unknown[] | false, read: () => Promise<T>, options?: SWRConfiguration<T, Problem>) {
  const user = session.use()?.user;
  const usual = {
    focusThrottleInterval: 30_000,
    errorRetryInterval: 2000,
    dedupingInterval: 500,
    shouldRetryOnError: (it: Problem) => it.isPassing,
  };
  return useSWR<T, Problem>(key && [...key, user], read, { ...usual, ...options });
}

/** Of all keys that begin with one of these. */
export const readAgain = (...names: string[]) => mutate((key) => Array.isArray(key) && names.includes(key[0]));
