// An order is noted before it is sent. Until its outcome is known only the same one is sent again, also after a reload.

import { navigate } from "wouter/use-browser-location";
import { api, data, readAgain, type Schema } from "../api";
import type { Problem } from "../api/send";
import { stored } from "../stored";
import type { Choices } from "./cart";

type Attempt = { user: string; key: string; body: Schema["PlaceOrder"] };

export const undecided = stored<Attempt>("order", "sessionStorage");
/** What was typed at the checkout, for after a reload, a declined card or a look at the cart. */
export const draft = stored<Choices & { user: string; address: Schema["PostalAddress"] }>("checkout", "sessionStorage");

export async function place(attempt: Attempt) {
  undecided.set(attempt);

  try {
    const order = await data(api.POST("/orders", { params: { header: { "Idempotency-Key": attempt.key } }, body: attempt.body }));
    navigate(`/orders/${order.id}`, { replace: true });
    undecided.set(null);
  } catch (error) {
    const { isUndecided, kind } = error as Problem;
    // The gateway's limit says nothing of an earlier attempt.
    if (!isUndecided && kind !== "rate-limit") undecided.set(null);
    throw error;
  } finally {
    readAgain("cart");
  }
}
