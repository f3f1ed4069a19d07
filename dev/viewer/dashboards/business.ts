import { dashboard, graph, max, of, rate, ratio, stat } from "./kit";
import { COUNT, money } from "./shared";

const empty = "Nothing yet";
const UNTRAINED = "No model, or no spec.kafka";

const today = (title: string, kind: string) =>
  stat(title, {
    about: "Since midnight UTC, from the tables of the analytics: exact, and up to a minute old.",
    query: { "{{currency}}": money("shop_analytics_today_minor", max, `kind="${kind}"`) },
    unit: "none",
    decimals: 2,
    empty,
  });

export default dashboard({ uid: "shop-business", title: "Business", about: "What sells, who comes back, and do recommendations help?" }, [
  [
    3,
    today("Revenue today", "revenue"),
    today("Refunded today", "refunded"),
    stat("Age of the model", {
      about: "Since recommendations were last trained. If it grows while the shop sells, read the log of `recommendation-work`.",
      query: `time() - (${max(of("shop_recommendation_trained_timestamp_seconds"))} > 0)`,
      unit: "s",
      empty: UNTRAINED,
    }),
  ],
  [
    7,
    graph("Funnel today", {
      about: "How often each step was reached since midnight UTC. Views and carts need `spec.kafka`.",
      query: { "{{step}}": max(of("shop_analytics_today"), "step") },
      ...COUNT,
      empty,
    }),
    graph("Returning customers", {
      about: "The share of a cohort that orders again so many months after its first order.",
      query: { "month {{age}}": max(of("shop_analytics_returning_ratio"), "age") },
      unit: "percentunit",
      empty,
    }),
  ],
  [
    7,
    graph("Click share", {
      about: "Recommendations that were clicked, of those that were shown. Learned ones should lie above best sellers.",
      query: {
        "{{reason}}": ratio(rate(of("shop_recommendations_clicked_total"), "reason"), rate(of("shop_recommendations_shown_total"), "reason")),
      },
      unit: "percentunit",
      empty,
    }),
    graph("Quality at the last training", {
      about: "Recall@10: how often a purchase that was held out is among ten recommendations. Coverage: the products that get recommended.",
      query: {
        "recall of {{kind}}": max(of("shop_recommendation_recall_ratio"), "kind"),
        coverage: max(of("shop_recommendation_coverage_ratio")),
      },
      unit: "percentunit",
      empty: UNTRAINED,
    }),
  ],
]);
