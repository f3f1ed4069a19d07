import { useEffect, useState } from "react";
import { Link } from "wouter";
import { explain } from "../parts/explain";
import { Card, Loaded, Message, Title } from "../parts/page";
import { Picture } from "../parts/Picture";
import { money, t } from "../text";
import { change, dropped, isRefused, type Line, MOST, productOf, updatePrices, useCart } from "./cart";

export const EmptyCart = () => <Message title={t("Your cart is empty")} />;

export function Dropped() {
  const lines = dropped.use();
  return (
    lines && (
      <p className="note bad row" role="alert">
        <span className="grow">
          {t("This cannot be ordered, and was taken out of your cart: {names}", { names: lines.map((it) => it.name).join(", ") })}
        </span>
        <button className="plain small" onClick={() => dropped.set(null)}>
          {t("Close")}
        </button>
      </p>
    )
  );
}

export function CartPage() {
  useEffect(() => void updatePrices().catch(console.warn), []);
  return (
    <>
      <Dropped />
      <Loaded from={useCart()}>
        {(cart) =>
          !cart.lines.length ? (
            <EmptyCart />
          ) : (
            <>
              <Title>{t("Cart")}</Title>
              <div className="split">
                <ul className="card stack">
                  {cart.lines.map((line, at) => (
                    <CartLine key={line.product_id} line={line} isRefused={isRefused(cart, at)} />
                  ))}
                </ul>
                <Card>
                  <dl className="sums" aria-live="polite">
                    <div className="total">
                      <dt>{t("Subtotal")}</dt>
                      <dd>
                        {cart.lines.some((it) => it.price_minor == null)
                          ? "–"
                          : money(cart.lines.reduce((sum, it) => sum + it.quantity * (it.price_minor ?? 0), 0))}
                      </dd>
                    </div>
                  </dl>
                  <p className="muted">{t("Shipping, tax and vouchers follow in the next step.")}</p>
                  <Link className="button full" href="/checkout">
                    {t("Go to checkout")}
                  </Link>
                </Card>
              </div>
            </>
          )
        }
      </Loaded>
    </>
  );
}

function CartLine({ line, isRefused }: { line: Line; isRefused: boolean }) {
  const [state, setState] = useState<"busy" | Error>();
  const name = line.name ?? t("Product");
  function set(quantity: number) {
    if (state === "busy" || quantity > MOST) return;
    if (!quantity) document.querySelector("h1")?.focus({ preventScroll: true });
    setState("busy");
    change({ ...line, quantity }).then(() => setState(undefined), setState);
  }
  return (
    <li className="line" aria-busy={state === "busy"}>
      <Picture url={line.image_url} />
      <div className="stack tight">
        <Link href={`/products/${productOf(line)}`}>{name}</Link>
        {(isRefused || line.stock === "none") && <b className="wrong">{line.stock === "none" ? t("Sold out") : t("Not available")}</b>}
        {line.stock === "low" && <small className="muted">{t("Only a few left")}</small>}
        <div className="row tight">
          <button className="plain small" aria-label={t("One less of {name}", { name })} onClick={() => set(line.quantity - 1)}>
            −
          </button>
          <output aria-label={t("Quantity")}>{line.quantity}</output>
          <button className="plain small" aria-label={t("One more of {name}", { name })} onClick={() => set(line.quantity + 1)}>
            +
          </button>
          <button className="link" aria-label={t("Remove {name}", { name })} onClick={() => set(0)}>
            {t("Remove")}
          </button>
        </div>
        {state instanceof Error && (
          <p className="wrong" role="alert">
            {explain(state)}
          </p>
        )}
      </div>
      <b>{line.price_minor != null && money(line.quantity * line.price_minor)}</b>
    </li>
  );
}
