// What customers and staff do on an ordinary day.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { SHOP, until } from "../demo/client.js";
import { DESKTOP, PHONE, visit } from "./kit/browser.js";
import { admin, made, order, person, picture, product, word } from "./kit/shop.js";

test("a customer finds a variant and buys it by keyboard alone", () =>
  visit(DESKTOP, async ({ page, ...I }) => {
    const { name } = await product({ variants: ["S", "M"].map((size, at) => ({ options: { size }, price_minor: 1000 + at })) });
    const focused = () => page.evaluate(() => (document.activeElement.labels?.[0] ?? document.activeElement).textContent);
    async function at(text, keys) {
      await page.getByText(text).filter({ visible: true }).first().waitFor();
      for (let tabs = 0; !(await focused()).startsWith(text); tabs++) {
        assert(tabs < 80, `Tab does not reach ${text}`);
        await page.keyboard.press("Tab");
      }
      await page.keyboard.type(keys);
    }
    await I.open("/");
    await at("Search products", `${name}\n`);
    await I.see("1 product");
    await at(name, "\n");
    await I.see("In stock");
    await at("S", "");
    await page.keyboard.press("ArrowRight");
    for (const text of ["Add to cart", "Go to cart", "Go to checkout"]) await at(text, "\n");
    const typed = {
      Name: "Ada",
      "E-mail": "ada@example.com\n",
      Street: "Lane 1",
      "Postal code": "N1 9GU",
      City: "London",
      "Buy now for €10.01": "\n",
    };
    for (const [label, keys] of Object.entries(typed)) await at(label, keys);
    await I.see("your order is confirmed");
    await until("the news has the focus", async () => (await focused()).startsWith("Thank you"));
  }));

test("who registers at the checkout keeps the cart, is told of a raised price, and uses a voucher", () =>
  visit(DESKTOP, async (I) => {
    const [mug, code] = [await product(), word()];
    await admin.call("PUT", `/vouchers/${code}`, { percent_off: 50 });
    await I.take(mug);
    await I.click("Create an account");
    await I.fill({ "New password": "correct horse battery", Name: "Ada", "E-mail": `${code}@example.com` });
    await I.click("Create an account");
    await I.fillAddress();
    await admin.call("PUT", `/products/${mug.id}/price`, { price_minor: 3000, currency: "EUR" });
    // Checkouts follow a change within a second.
    await I.page.waitForTimeout(1500);
    await I.click("Buy now for €19.00");
    await I.see("The total has changed");
    await I.fill({ Voucher: code });
    await I.click("Apply");
    await I.see("Buy now for €15.00");
    await I.buy();
    await I.click("Cancel the order");
    await I.see("This order is cancelled");
    await I.open("/account/addresses");
    await I.see("Lindenstraße");
  }));

test("a checkout keeps its address over a reload, and goes on by itself when prices are back", () =>
  visit(DESKTOP, async (I) => {
    await I.take(await product());
    await I.beGuest();
    await I.fillAddress();
    const unpriced = { charges: null, total_minor: null, shipping_methods: [], problems: [{ pointer: "", detail: "away" }] };
    await I.page.route("**/api/v1/cart?*", async (route) =>
      route.fulfill({ json: { ...(await (await route.fetch()).json()), ...unpriced } }),
    );
    await I.page.reload();
    await I.see("Please try again in a moment");
    await I.page.unrouteAll({ behavior: "wait" });
    await I.buy();
    await I.see("Lindenstraße");
  }));

test("the last piece goes to another customer", () =>
  visit(PHONE, async (I) => {
    const mug = await product({}, 1);
    await I.take(mug);
    await I.beGuest();
    await I.fillAddress();
    await order(admin, [mug]);
    await I.click("Buy now");
    await I.see("Sold out: not enough is left");
  }));

test("an answer that is lost and a reload make one order", () =>
  visit(DESKTOP, async (I) => {
    const [ada, mug] = [await person(), await product()];
    const orders = async () => (await ada.call("GET", "/orders")).items.length;
    await I.logIn(ada);
    await I.take(mug);
    await I.fillAddress();
    await I.page.route("**/api/v1/orders", (route) =>
      route
        .fetch()
        .then(() => route.abort())
        .catch(() => {}),
    );
    await I.click("Buy now");
    await until("the order", orders);
    await I.page.reload();
    await I.page.unrouteAll();
    await I.click("Send it again");
    await I.see("your order is confirmed");
    assert.equal(await orders(), 1);
  }));

test("a parcel is shipped, a part comes back, and support refunds more", async () => {
  const [ada, merchant, support, mug] = [await person(), await person("merchant"), await person("support"), await product()];
  const { id, number } = await order(ada, [mug, await product()]);
  await visit(PHONE, async (she) => {
    await she.logIn(ada, `/orders/${id}`);
    await visit(DESKTOP, async (I) => {
      await I.logIn(merchant, `/office/orders?find=${number}`);
      await I.click(number);
      await I.click("Start packing");
      await I.fill({ Carrier: "Post", "Tracking number": "RR1" });
      await I.click("Ship the parcel");
      await she.see("Post RR1");
      await she.fill({ [mug.name]: "1" });
      await she.click("Announce a return");
      await I.see(`1 × ${mug.name} (No longer wanted)`);
      await I.click("Receive and refund");
      await she.see("€19.00 was refunded");
    });
    await visit(DESKTOP, async (I) => {
      await I.logIn(support, `/office/customers?find=${ada.email}`);
      await I.click("Ada Lovelace");
      await I.click(number);
      await I.fill({ Amount: "500" });
      await I.click("Refund");
      await I.see("Up to €19.00 can be refunded");
      await I.fill({ Amount: "2.5" });
      await I.click("Refund");
      await she.see("€21.50 was refunded");
      await I.click(/^Customer$/);
      await I.click("Lock");
      await she.see("Forgot your password?");
    });
  });
});

test("a merchant imports a product, edits it twice, does not overwrite a colleague, and exports", () =>
  visit(DESKTOP, async (I) => {
    const sku = word();
    await I.logIn(admin, "/office/files");
    await I.field("CSV file").setInputFiles({
      name: "a.csv",
      mimeType: "text/csv",
      buffer: Buffer.from(`URL handle,Title,SKU,Price\n${sku},Teapot,${sku},9.50\n`),
    });
    await I.click("Start the import");
    await I.see("The import has ended");
    const [file] = await Promise.all([I.page.waitForEvent("download"), I.click("Download products")]);
    assert.match(readFileSync(await file.path(), "utf8"), /URL handle/);
    await I.open(`/office/products?find=${sku}`);
    await I.click("Teapot");
    await I.fill({ Price: "11" });
    const id = I.page.url().split("/").pop();
    made.push(id);
    await I.click("Save");
    await I.see("Saved.");
    assert.equal((await admin.call("GET", `/products/${id}`)).price_minor, 1100);
    await I.click("Add a variant");
    await I.fill({ Options: "size: L", Price: "14" });
    await I.click("Save");
    await I.see("Saved.");
    assert.equal((await admin.call("PATCH", `/products/${id}`, { name: "Kettle" })).variants[0].price_minor, 1400);
    await I.click("Save");
    await I.see("Somebody has changed this meanwhile");
  }));

test("it can be installed, and what was seen is readable offline", async (t) => {
  const mug = await product({ image_urls: [await picture()] });
  // Without HTTPS only this machine's own address gets a service worker.
  const [sockets, { port, hostname }] = [[], new URL(SHOP)];
  const wire = createServer((near) => {
    const far = connect(port, hostname.replace(/[[\]]/g, ""));
    sockets.push(...[near, far].map((it) => it.on("error", () => {})));
    near.pipe(far).pipe(near);
  });
  const cut = () => (wire.close(), sockets.forEach((it) => it.destroy()));
  t.after(cut);
  await once(wire.listen(0, "127.0.0.1"), "listening");
  await visit({ ...PHONE, baseURL: `http://127.0.0.1:${wire.address().port}`, serviceWorkers: "allow" }, async ({ page, ...I }) => {
    await I.open(`/products/${mug.id}`);
    const kept = () => page.evaluate(async () => (await (await caches.open("seen")).keys()).map((it) => it.url).join());
    for (const part of [`products/${mug.id}`, "pictures", "storefront.json"])
      await until(part, async () => (await kept()).includes(part), 30);
    const tools = await page.context().newCDPSession(page);
    assert.deepEqual(
      (await tools.send("Page.getInstallabilityErrors")).installabilityErrors.filter((it) => it.errorId !== "in-incognito"),
      [],
    );
    await tools.send("Network.clearBrowserCache");
    cut();
    await page.reload();
    await I.see(mug.name);
    await I.seePicture();
    await I.take();
    await I.see("Order as a guest");
    await I.open("/search?q=unseen");
    await I.see("You are offline");
  });
});

test("clicks are reported together, and not with Global Privacy Control", async () => {
  const [mug, cup] = [await product(), await product()];
  const liked = { product_id: cup.id, reason: "also_liked" };
  const clicks = { viewed: [mug.id, cup.id], shown: [liked], clicked: [liked], added_to_cart: [cup.id] };
  for (const objects of [false, true])
    await visit(DESKTOP, async ({ page, ...I }) => {
      await page.addInitScript((value) => {
        Object.defineProperties(navigator, { webdriver: { value: false }, globalPrivacyControl: { value } });
        const { fetch, setTimeout } = window;
        window.reports = [];
        window.fetch = (to, how) => (`${to}`.endsWith("/clicks") && reports.push(JSON.parse(how.body)), fetch(to, how));
        // However slow the machine is, only leaving the page sends them.
        window.setTimeout = (act, ms, ...more) => setTimeout(act, ms === 15_000 ? 1e9 : ms, ...more);
      }, objects);
      await page.route("**/bought-together/*", (route, request) =>
        route.fulfill({ json: { items: request.url().endsWith(mug.id) ? [liked] : [] } }),
      );
      await I.open(`/products/${mug.id}`);
      await page.locator(".shelf").scrollIntoViewIfNeeded();
      await I.click(cup.name);
      await page.getByRole("heading", { name: cup.name }).waitFor();
      await I.click("Add to cart");
      await I.see("It is in your cart");
      const reports = await page.evaluate(() => {
        Object.defineProperty(document, "hidden", { value: true }).dispatchEvent(new Event("visibilitychange"));
        return window.reports.map(({ visit_id, ...lists }) => lists);
      });
      assert.deepEqual(reports, objects ? [] : [clicks]);
    });
});
