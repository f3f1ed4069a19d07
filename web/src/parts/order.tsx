// Parts of an order that customers and staff both see.

import type { Order, Schema } from "../api";
import { money, t } from "../text";
import { orderStatuses } from "../text/words";
import { Field, type Values } from "./form";

type Line = Schema["OrderLine"];
type Named = Line & { name: string };

export const Status = ({ of }: { of: Schema["OrderStatus"] }) => <span className={`badge ${of}`}>{orderStatuses()[of]}</span>;

export const Sum = ({ label, amount, className }: { label: string; amount: string; className?: string }) => (
  <div className={className}>
    <dt>{label}</dt>
    <dd>{amount}</dd>
  </div>
);

export function Totals({ charges, total, currency }: { charges: Schema["Charges"]; total: number; currency?: string }) {
  const sum = (label: string, minor: number, className?: string) => (
    <Sum label={label} amount={money(minor, currency)} className={className} />
  );
  return (
    <dl className="sums">
      {sum(t("Subtotal"), charges.subtotal_minor)}
      {charges.discount_minor > 0 && sum(`${t("Voucher")} ${charges.voucher}`, -charges.discount_minor)}
      {charges.shipping && sum(t("Shipping"), charges.shipping.price_minor)}
      {charges.tax_minor > 0 && !charges.prices_include_tax && sum(t("Tax"), charges.tax_minor)}
      {sum(t("Total"), total, "total")}
      {charges.tax_minor > 0 && charges.prices_include_tax && sum(t("Tax included"), charges.tax_minor, "muted")}
    </dl>
  );
}

export const Receipt = ({ order }: { order: Order }) => (
  <>
    <dl className="sums">
      {order.lines.map((it) => (
        <Sum key={it.product_id} label={`${it.quantity} × ${it.name}`} amount={money(it.quantity * it.price_minor, order.currency)} />
      ))}
    </dl>
    <Totals charges={order.charges} total={order.total_minor} currency={order.currency} />
    {!!order.cancelled_lines?.length && (
      <p>
        {t("Cancelled")}: {listed(order.cancelled_lines, order.lines)}
      </p>
    )}
    {!!order.refunded_minor && (
      <p className="note good">{t("{amount} was refunded.", { amount: money(order.refunded_minor, order.currency) })}</p>
    )}
  </>
);

export const listed = (lines: Line[], all: Named[]) =>
  lines.map((line) => `${line.quantity} × ${all.find((it) => it.product_id === line.product_id)?.name ?? line.product_id}`).join("; ");

/** How many of a line's product are in these shipments or returns. */
export const unitsIn = (parts: { lines: Line[] }[] = [], line: Line) =>
  parts.flatMap((it) => it.lines).reduce((sum, it) => sum + (it.product_id === line.product_id ? it.quantity : 0), 0);

export const Quantities = ({ lines, all }: { lines: Named[]; all?: boolean }) =>
  lines.map((it) => (
    <Field
      key={it.product_id + it.quantity}
      label={it.name}
      name={it.product_id}
      type="number"
      min={0}
      max={it.quantity}
      defaultValue={all ? it.quantity : 0}
    />
  ));

export function linesIn(values: Values, lines: Line[]) {
  const chosen = lines.map(({ product_id }) => ({ product_id, quantity: Number(values[product_id]) })).filter((it) => it.quantity > 0);
  if (!chosen.length) throw new Error(t("Choose at least one item."));
  return chosen;
}

export const Parcels = ({ of, lines }: { of?: Schema["Shipment"][]; lines: Named[] }) =>
  of?.map(({ id, tracking, ...parcel }) => (
    <p key={id}>
      <b>{t("Parcel")}</b>: {listed(parcel.lines, lines)}{" "}
      {tracking && (
        <a href={tracking.url?.startsWith("https://") ? tracking.url : undefined} rel="noreferrer">
          ({tracking.carrier} {tracking.number})
        </a>
      )}
    </p>
  ));
