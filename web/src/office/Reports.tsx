import { useState } from "react";
import { api, data, type Schema, useData } from "../api";
import { Field } from "../parts/form";
import { Card, Loaded, Paged, Table, Title } from "../parts/page";
import { settings } from "../settings";
import { locale, money, t, time } from "../text";
import { Cohorts, Recommendations } from "./Insights";

const HOUR_MS = 3_600_000;
const LIVE = { refreshInterval: 30_000 };

export function Sales() {
  const [days, setDays] = useState(1);
  const found = useData(
    ["sales", days],
    () => {
      const from = days === 1 ? Date.now() - 23 * HOUR_MS : new Date(Date.now() - (days - 1) * 24 * HOUR_MS).setHours(0, 59);
      const range = { params: { query: { from: new Date(from).toISOString() } } };
      return Promise.all([data(api.GET("/analytics/sales", range)), data(api.GET("/analytics/funnel", range))]);
    },
    LIVE,
  );
  const periods = { 1: t("24 hours"), ...Object.fromEntries([7, 30, 90].map((count) => [count, t("{count} days", { count })])) };
  const nothing = { currency: settings.currency, items: 0, orders: 0, refunded_minor: 0, revenue_minor: 0 };
  return (
    <>
      <div className="row inline">
        <div className="grow">
          <Title>{t("Sales")}</Title>
        </div>
        <Field label={t("Period")} options={periods} value={days} onChange={(event) => setDays(Number(event.target.value))} />
      </div>
      <Loaded from={found}>
        {([sales, funnel]) => (
          <>
            {(sales.totals.length ? sales.totals : [nothing]).map((total) => (
              <Revenue key={total.currency} sales={sales} total={total} byHour={days === 1} />
            ))}
            <Funnel counts={funnel.total} />
            <Recommendations from={sales.from} />
            <Cohorts />
          </>
        )}
      </Loaded>
    </>
  );
}

function Revenue({ sales, total, byHour }: { sales: Schema["Sales"]; total: Schema["TotalSales"]; byHour: boolean }) {
  const label = new Intl.DateTimeFormat(locale, byHour ? { weekday: "short", hour: "numeric" } : { day: "numeric", month: "short" }).format;
  const amount = (minor: number) => money(minor, total.currency);
  const sold = new Map(sales.hours.filter((it) => it.currency === total.currency).map((it) => [Date.parse(it.hour), it.revenue_minor]));
  const sums = new Map<string, number>();
  for (let at = Date.parse(sales.from); at < Date.parse(sales.to); at += HOUR_MS)
    sums.set(label(at), (sums.get(label(at)) ?? 0) + (sold.get(at) ?? 0));
  const [bars, most] = [[...sums], Math.max(...sums.values())];
  const figures = [
    [t("Revenue"), amount(total.revenue_minor)],
    [t("Orders"), total.orders],
    [t("Items"), total.items],
    [t("Refunds"), amount(total.refunded_minor)],
  ];
  return (
    <>
      <dl className="columns figures">
        {figures.map(([title, value]) => (
          <div className="card" key={title}>
            <dt className="muted">{title}</dt>
            <dd>{value.toLocaleString(locale)}</dd>
          </div>
        ))}
      </dl>
      <Card title={t("Revenue")}>
        <div aria-hidden>
          <small className="muted">{amount(most)}</small>
          <div className="chart">
            {bars.map(([when, sum]) => (
              <i key={when} title={`${when}: ${amount(sum)}`} style={{ height: `${(100 * sum) / (most || 1)}%` }} />
            ))}
          </div>
          <small className="axis muted">
            {[0, bars.length >> 1, -1].map((at) => (
              <span key={at}>{bars.at(at)?.[0]}</span>
            ))}
          </small>
        </div>
        <details>
          <summary>{t("As a table")}</summary>
          <Table head={[t("Period"), t("Revenue")]} rows={bars.map(([when, sum]) => [when, amount(sum)])} />
        </details>
      </Card>
    </>
  );
}

function Funnel({ counts }: { counts: Schema["FunnelCounts"] }) {
  const cancelled = Object.values(counts.cancelled).reduce((sum, it) => sum + it, 0);
  const steps = {
    ...(counts.viewed != null && { [t("Viewed")]: counts.viewed, [t("Added to cart")]: counts.added_to_cart ?? 0 }),
    [t("Registered")]: counts.registered,
    [t("Placed")]: counts.placed,
    [t("Confirmed")]: counts.confirmed,
    [t("Cancelled")]: cancelled,
  };
  const most = Math.max(1, ...Object.values(steps));
  return (
    <Card title={t("Funnel")}>
      <dl className="funnel">
        {Object.entries(steps).map(([title, count]) => (
          <div key={title}>
            <dt>{title}</dt>
            <dd>
              <i style={{ width: `${(80 * count) / most}%` }} />
              {count.toLocaleString(locale)}
            </dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}

export const Findings = () => (
  <>
    <Title>{t("Reconciliation")}</Title>
    <Loaded from={useData(["findings"], () => data(api.GET("/reconciliation")), LIVE)}>
      {({ findings, invariants }) => (
        <>
          <h2>{t("Findings")}</h2>
          <Table
            head={[t("Where"), t("Reason"), t("Date"), t("Status")]}
            rows={findings.map((it) => [
              <code>{it.object}</code>,
              it.detail,
              time(it.first_seen),
              it.lasting ? <b className="wrong">{t("Lasting")}</b> : t("May settle"),
            ])}
          />
          <h2>{t("Rules")}</h2>
          <Table
            head={[t("Rule"), t("Findings"), t("Last checked")]}
            rows={invariants.map((it) => [
              <span lang="en">{it.meaning}</span>,
              it.checked_at ? it.violations : "?",
              it.checked_at ? time(it.checked_at) : t("Not yet"),
            ])}
          />
        </>
      )}
    </Loaded>
    <h2>{t("Repairs")}</h2>
    <Paged name={["repairs"]} read={(cursor) => data(api.GET("/reconciliation/audit", { params: { query: { cursor } } }))}>
      {(all) => (
        <Table
          head={[t("Where"), t("Reason"), t("Date"), t("Status")]}
          rows={all.map((it) => [<code>{it.object}</code>, `${it.why} (${it.action})`, time(it.at), it.error ?? t("Done")])}
        />
      )}
    </Paged>
  </>
);
