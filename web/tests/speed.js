// A bench: it measures, and asserts no time. Browser, shop and cluster share this machine.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { client, SHOP } from "../demo/client.js";
import { PHONE, visit } from "./kit/browser.js";

/** Lighthouse's mobile connection: 1.6 Mbit/s, and 150 ms for a round trip. */
const SLOW_4G = { offline: false, latency: 150, downloadThroughput: 200_000, uploadThroughput: 93_750 };
const ROUNDS = 7;

function spread(values) {
  const sorted = values.sort((a, b) => a - b).map((it) => Number(it.toPrecision(3)));
  return `${sorted[sorted.length >> 1]} (${sorted[0]} to ${sorted.at(-1)})`;
}

for (const rate of [1, 4]) {
  test(`the first page with a processor that is slowed by ${rate}`, async (t) => {
    const [times, sizes] = [[], []];
    for (let round = 0; round < ROUNDS; round++) {
      await visit({ ...PHONE, deviceScaleFactor: 2 }, async ({ page }) => {
        // The start of a browser's process is not the page's time.
        await page.goto("/healthz");
        await setTimeout(1000);
        const tools = await page.context().newCDPSession(page);
        await tools.send("Network.emulateNetworkConditions", SLOW_4G);
        await tools.send("Emulation.setCPUThrottlingRate", { rate });
        await page.goto("/", { waitUntil: "networkidle" });
        await page
          .locator(".tiles img")
          .first()
          .evaluate((image) => image.decode());
        const largest = () =>
          new Promise((done) =>
            new PerformanceObserver((all) => done(all.getEntries().at(-1).startTime)).observe({
              type: "largest-contentful-paint",
              buffered: true,
            }),
          );
        times.push(await page.evaluate(largest));
        sizes.push(
          await page.evaluate(() =>
            performance.getEntriesByType("resource").reduce((sum, it) => sum + it.name.endsWith(".js") * it.encodedBodySize, 0),
          ),
        );
      });
    }
    t.diagnostic(`measured: processor ÷ ${rate}: largest paint ${spread(times)} ms, ${Math.round(sizes[0] / 1000)} kB of script`);
  });
}

test("pictures in the browse mix", async (t) => {
  const urls = (await client()("GET", "/products?limit=100")).items.flatMap((it) => it.image_urls);
  // Popularity follows Zipf's law, and a list has far more pictures than a product's page.
  const next = () =>
    urls[Math.floor((urls.length + 1) ** Math.random()) - 1].replace("800.jpg", Math.random() < 0.9 ? "400.webp" : "800.webp");
  const [medians, answers] = [[], []];
  for (let round = 0; round < ROUNDS; round++) {
    // 100 a second, whether or not the earlier ones are answered.
    const times = await Promise.all(
      Array.from({ length: 600 }, async (_, at) => {
        await setTimeout(at * 10);
        const [begun, answer] = [performance.now(), await fetch(SHOP + next())];
        await answer.arrayBuffer();
        assert.equal(answer.status, 200);
        answers.push(answer.headers.get("cache-status"));
        return performance.now() - begun;
      }),
    );
    medians.push(times.sort((a, b) => a - b)[300]);
  }
  const hits = (100 * answers.filter((it) => it === "shop; hit").length) / answers.length;
  t.diagnostic(`measured: pictures: p50 ${spread(medians)} ms, ${hits.toFixed(1)} % hits`);
});
