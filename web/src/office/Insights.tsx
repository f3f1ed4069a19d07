// Below the sales: who comes back, and how well the recommendations do.

import { api, data, type Schema, useData } from "../api";
import { Form } from "../parts/form";
import { Card, Loaded, Table } from "../parts/page";
import { locale, t, time } from "../text";

const AGES = [1, 2, 3, 6, 12];

const percent = (share: number) =>
  Number.isFinite(share) ? share.toLocaleString(locale, { style: "percent", maximumFractionDigits: 1 }) : "–";

export const Cohorts = () => (
  <Card title={t("Returning customers")}>
    <Loaded from={useData(["cohorts"], () => data(api.GET("/analytics/cohorts")))}>
      {({ items }) => (
        <Table
          head={[t("First order"), t("Customers"), ...AGES.map((age) => t("Month {age}", { age }))]}
          rows={items.map(({ month, customers }) => [
            new Date(month).toLocaleDateString(locale, { month: "short", year: "numeric", timeZone: "UTC" }),
            customers[0].toLocaleString(locale),
            ...AGES.map((age) => percent(customers[age] / customers[0])),
          ])}
        />
      )}
    </Loaded>
  </Card>
);

const refreshInterval = (training?: Schema["Training"]) => (training?.pending ? 3000 : 30_000);

export function Recommendations({ from }: { from: string }) {
  const { data: training, mutate } = useData(["training"], () => data(api.GET("/analytics/training")), { refreshInterval });
  const shares = useData(!!training?.enabled && ["click-share", from], () =>
    data(api.GET("/analytics/click-share", { params: { query: { from } } })),
  );
  if (!training?.enabled) return null;
  const { model, pending, problem } = training;
  const reasons = {
    also_liked: t("Learned"),
    bought_together: t("Often bought together"),
    same_category: t("Same category"),
    best_seller: t("Best sellers"),
  };
  return (
    <Card title={t("Recommendations")}>
      <Loaded from={shares}>
        {({ items }) => (
          <Table
            head={[t("Reason"), t("Shown"), t("Clicked"), t("Click share")]}
            rows={items.map((it) => [
              reasons[it.reason],
              it.shown.toLocaleString(locale),
              it.clicked.toLocaleString(locale),
              percent(it.clicked / it.shown),
            ])}
          />
        )}
      </Loaded>
      {model && (
        <p>
          {t("Trained {time}. Buyers: {buyers}, other visitors: {visitors}.", {
            time: time(model.trained_at),
            buyers: model.buyers,
            visitors: model.visitors,
          })}
        </p>
      )}
      {model?.quality && (
        <p>
          {t("Ten recommendations foresee {model} of purchases, ten best sellers {baseline}.", {
            model: percent(model.quality.recall),
            baseline: percent(model.quality.best_sellers_recall),
          })}
        </p>
      )}
      {problem && (
        <p className="note" lang="en">
          {problem}
        </p>
      )}
      <Form
        plain
        submit={pending ? t("Training…") : t("Train now")}
        disabled={pending}
        act={() => mutate(data(api.POST("/analytics/training")))}
      />
    </Card>
  );
}
