// The card never touches the shop: Stripe's script takes it in a frame, and gives a token.

import { useEffect, useRef, useState } from "react";
import { Tick, type Values } from "../parts/form";
import { settings } from "../settings";
import { language, t } from "../text";

type CardElement = { mount(at: HTMLElement): void; destroy(): void };
type Outcome = Promise<{ error?: { message: string }; paymentMethod?: { id: string } }>;
type Stripe = {
  elements(): { create(type: "card", options: object): CardElement };
  createPaymentMethod(of: { type: "card"; card: CardElement }): Outcome;
  handleNextAction(of: { clientSecret: string }): Outcome;
};
declare const Stripe: (key: string, options: object) => Stripe;

let loading: Promise<Stripe> | undefined;
let card: CardElement | undefined;

const missing = () => new Error(t("The card form is not loaded. Please reload the page."));

export const stripe = () =>
  (loading ??= new Promise((done, fail) => {
    const script = Object.assign(document.createElement("script"), { src: "https://js.stripe.com/v3/" });
    script.onload = () => done(Stripe(settings.stripeKey!, { locale: language }));
    script.onerror = () => fail(missing());
    document.head.append(script);
  }));

export async function paymentToken(values: Values) {
  if (!settings.stripeKey) return values.payment_token;
  if (!card) throw missing();
  const { error, paymentMethod } = await (await stripe()).createPaymentMethod({ type: "card", card });
  if (!paymentMethod) throw new Error(error?.message);
  return paymentMethod.id;
}

export const PaymentFields = () => (settings.stripeKey ? <StripeCard /> : <TestCards />);

const TestCards = () => (
  <fieldset>
    <legend className="muted">{t("This shop is in test mode: no money moves.")}</legend>
    <Tick type="radio" name="payment_token" value="tok_ok" defaultChecked>
      {t("A card that pays")}
    </Tick>
    <Tick type="radio" name="payment_token" value="tok_declined">
      {t("A card that is declined")}
    </Tick>
  </fieldset>
);

function StripeCard() {
  const frame = useRef<HTMLDivElement>(null);
  const [error, setError] = useState<Error>();
  useEffect(() => {
    stripe().then((it) => {
      if (!frame.current) return;
      card = it.elements().create("card", { style: { base: { fontSize: "16px", color: getComputedStyle(frame.current).color } } });
      card.mount(frame.current);
    }, setError);
    return () => {
      card?.destroy();
      card = undefined;
    };
  }, []);
  return error ? (
    <p className="note bad" role="alert">
      {error.message}
    </p>
  ) : (
    <div className="control" ref={frame} />
  );
}
