// Uses the viewer as a person would, on a running shop.

import { type Dashboard, mayBeEmpty, type Panel, panelsOf } from "../dashboards/kit/model";
import type { Stores } from "../stores";
import { Tab } from "./browser";
import { unknownMetrics } from "./metrics";
import { checkRefusals } from "./server";

export async function checkPages(stores: Stores, dashboards: Dashboard[], screenshots?: string) {
  const tab = await Tab.open(stores.origin, screenshots);
  await tab.expect("metrics", () => unknownMetrics(stores, dashboards));
  await tab.expect("a misspelt metric", () => aMisspeltMetricIsNamed(stores, dashboards));
  for (const dashboard of dashboards) await tab.expect(dashboard.uid, () => everyPanelDraws(tab, dashboard));
  await tab.expect("a lone sample", () => aLoneSampleDraws(tab, dashboards));
  await tab.expect("an order's trace", () => anOrderLeadsToItsTrace(tab, stores));
  await tab.expect("exemplars", () => anExemplarLeadsToItsTrace(tab));
  await tab.expect("logs", () => logsAreListed(tab));
  await tab.expect("alerts", () => alertsHaveRunbooks(tab));
  await tab.expect("the theme switch", () => theThemeSwitches(tab));
  await tab.page.context().browser()!.close();
  return [...tab.problems, ...(await checkRefusals(stores))];
}

async function aMisspeltMetricIsNamed(stores: Stores, dashboards: Dashboard[]) {
  for (const word of ["shop_orders_total", "envoy_response_code_class"]) {
    const misspelt = JSON.parse(JSON.stringify(dashboards).replaceAll(word, `x${word}`));
    const found = await unknownMetrics(stores, misspelt);
    if (!found.some((problem) => new RegExp(`panel .* x${word}`).test(problem))) throw new Error(`x${word} passes`);
  }
}

/** Runs in the browser. A chart's axes and grid are grey, so a coloured pixel belongs to a line. */
function inspect(panels: HTMLElement[]) {
  return panels.map((panel) => {
    const canvas = panel.querySelector("canvas");
    const pixels = canvas?.getContext("2d")!.getImageData(0, 0, canvas.width, canvas.height).data;
    let drawn = !canvas && Boolean(panel.querySelector(".drawing")?.textContent);
    for (let at = 0; pixels && !drawn && at < pixels.length; at += 4) {
      drawn =
        pixels[at + 3] > 64 && Math.abs(pixels[at] - pixels[at + 1]) + Math.abs(pixels[at + 1] - pixels[at + 2]) > 50;
    }
    return {
      id: Number(panel.dataset.id),
      error: panel.querySelector("[role=alert]")?.textContent,
      unanswered: panel.dataset.unanswered ?? "",
      drawn,
    };
  });
}

function problemOf(panel: Panel, seen?: ReturnType<typeof inspect>[number]) {
  if (!seen) return "is not on the page";
  if (seen.error) return seen.error;
  const unanswered = panel.targets.filter(({ refId }) => seen.unanswered.includes(refId));
  if (unanswered.length > 0) return mayBeEmpty(panel) ? undefined : `no data for ${unanswered[0].expr}`;
  return seen.drawn ? undefined : "has data but draws nothing";
}

async function everyPanelDraws(tab: Tab, dashboard: Dashboard) {
  await tab.visit(`/d/${dashboard.uid}`);
  const problems = await panelProblems(tab, dashboard);
  await tab.screenshot(dashboard.uid, true);
  if (problems.length > 0 || !dashboard.templating.list.some(({ name }) => name === "shard")) return problems;
  await tab.page.getByLabel("Shard", { exact: true }).selectOption("orders-0");
  await tab.page.locator(".grid").getByText("catalog-0").first().waitFor({ state: "detached" });
  return (await panelProblems(tab, dashboard)).map((problem) => `with one shard selected, ${problem}`);
}

/** As that of a drill that was deleted after one scrape. */
async function aLoneSampleDraws(tab: Tab, dashboards: Dashboard[]) {
  const drills = dashboards.find(({ uid }) => uid === "shop-drills")!;
  await tab.page.route("**/query_range?*", (route) => {
    const end = Number(new URL(route.request().url()).searchParams.get("end"));
    return route.fulfill({ json: { data: { result: [{ metric: { drill: "lone" }, values: [[end - 600, "1"]] }] } } });
  });
  try {
    await tab.visit(`/d/${drills.uid}`);
    await tab.page.locator(".timeseries").getByText("lone").waitFor();
    return await panelProblems(tab, drills);
  } finally {
    await tab.page.unrouteAll();
  }
}

async function panelProblems(tab: Tab, dashboard: Dashboard) {
  await tab.settled();
  // A chart is drawn once its legend has been measured.
  await tab.page.locator(".drawing.timeseries:not(:has(canvas))").first().waitFor({ state: "detached" });
  const seen = await tab.page.locator(".panel").evaluateAll(inspect);
  return panelsOf(dashboard).flatMap((panel) => {
    const problem = problemOf(
      panel,
      seen.find(({ id }) => id === panel.id),
    );
    return problem ? `${dashboard.uid}, panel "${panel.title}": ${problem}` : [];
  });
}

async function anOrderLeadsToItsTrace(tab: Tab, stores: Stores) {
  const { page } = tab;
  const logged = "_time:1h signal:=log order_id:* trace_id:* | fields trace_id";
  const [span] = await stores.records(
    `_time:1h offset 15s signal:=span kind:=server order_id:* trace_id:in(${logged}) | last by (_time)`,
  );
  if (!span) throw new Error("no order of the last hour has both spans and log lines");
  await tab.visit("/traces");
  await page.locator("a[href^='/traces/']").first().waitFor();
  await tab.screenshot("traces");
  await page.getByLabel("Order or trace ID").fill(span.order_id);
  await page.keyboard.press("Enter");
  await page.locator(".span .bar").nth(1).waitFor();
  await page.locator(".log-line").first().waitFor();
  await tab.screenshot("trace");
  await page.locator(".span summary").first().click();
  await page.locator(".span").getByText("span_id", { exact: true }).waitFor();
}

async function anExemplarLeadsToItsTrace(tab: Tab) {
  await tab.visit("/d/shop-checkout");
  // They may cover one another.
  await tab.page.locator(".exemplar").last().dispatchEvent("click");
  await tab.page.locator(".span .bar").first().waitFor();
}

async function logsAreListed(tab: Tab) {
  await tab.visit("/logs");
  await tab.page.locator(".log-line").first().waitFor();
  await tab.screenshot("logs");
}

async function alertsHaveRunbooks(tab: Tab) {
  await tab.visit("/alerts");
  await tab.screenshot("alerts");
  await tab.visit("/runbooks/README.md");
  await tab.page.getByRole("link", { name: "ShopNotReady", exact: true }).first().click();
  await tab.page.getByRole("heading", { name: "Mitigation" }).waitFor();
  await tab.screenshot("runbook");
}

async function theThemeSwitches(tab: Tab) {
  await tab.visit("/d/shop-overview");
  await tab.page.getByRole("button", { name: "Light theme" }).click();
  await tab.page.getByRole("button", { name: "Dark theme" }).waitFor();
  const background = await tab.page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  if (!/^rgb\(2\d\d,/.test(background)) throw new Error(`the background is ${background}`);
  await tab.screenshot("light");
}
