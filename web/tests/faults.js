// Customers while the shop is changed or broken. It needs standbys, and root for the faults.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { announce, SHOP, until } from "../demo/client.js";
import { barriers, DESKTOP, visit } from "./kit/browser.js";
import { admin, CHECKOUT, during, edit, kubectl, newPicture, order, person, picture, product } from "./kit/shop.js";

const late = newPicture();
const [latePlace, signedAt] = [await announce(admin.call, late), Date.now()];
const mug = await product({ image_urls: [await picture()], other_prices: { JPY: 3000 } });

async function change(spec) {
  await edit(spec);
  await until(
    "the change is in force",
    async () => {
      const { metadata, status } = JSON.parse(await kubectl("get", "shop", "demo", "-o", "json"));
      return (
        status.observedGeneration === metadata.generation &&
        !status.conditions.some((it) => it.type === "Reconciling" && it.status === "True")
      );
    },
    300,
  );
}

test("a shard fails over in the middle: one order, and no lost cart", (t) =>
  visit(DESKTOP, async (I) => {
    const ada = await person();
    const shard = `orders-${(await order(ada, [mug])).shard}`;
    await I.logIn(ada);
    await I.take(await product());
    await I.take(mug);
    await I.fillAddress();
    await during(["member-fails", shard, "primary", "frozen"], async () => {
      const begun = Date.now();
      await I.buy();
      t.diagnostic(`measured: confirmed after ${Math.round((Date.now() - begun) / 1000)} s of a frozen primary`);
    });
    assert.deepEqual(
      (await ada.call("GET", "/orders")).items.map((it) => it.lines.length),
      [2, 1],
    );
  }));

test("name, colours, logo, currency and language come from the spec", async (t) => {
  const before = JSON.parse(await kubectl("get", "shop", "demo", "-o", "jsonpath={.spec.storefront}"));
  const logo = `data:image/svg+xml;base64,${btoa(`<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)">${" ".repeat(11_000)}</svg>`)}`;
  const storefront = { name: "100% <b>Tee</b>", color: "#ffff00", darkColor: "#000080", logo, currency: "JPY", languages: ["de"] };
  t.after(() => change({ storefront: Object.fromEntries(Object.keys(storefront).map((key) => [key, before[key] ?? null])) }));
  await change({ storefront });
  await visit(DESKTOP, async (I) => {
    await I.open(`/products/${mug.id}`);
    await I.see(/3\.000\s¥/);
    await I.click("In den Warenkorb");
    assert.equal(await I.page.getByRole("link", { name: storefront.name }).locator("img").getAttribute("src"), logo);
    for (const colorScheme of ["light", "dark"]) {
      await I.page.emulateMedia({ colorScheme });
      assert.deepEqual(await barriers(I.page), []);
    }
  });
});

test("links in mails confirm an address and reset a password", async (t) => {
  const [folder, host] = [mkdtempSync(`${tmpdir()}/mails-`), "198.18.0.1"];
  const server = spawn("/usr/bin/python3", [`${CHECKOUT}/services/user/tests/work/mailserver.py`, folder, "0", "none"], {
    env: { LISTEN: host },
  });
  t.after(() => (server.kill(), rmSync(folder, { recursive: true }), edit({ email: null })));
  await change({
    email: { host, port: Number(await once(server.stdout, "data")), tls: "none", from: "shop@example.com", storefrontUrl: SHOP },
  });
  const ada = await person();
  const mails = () =>
    readdirSync(folder).map((name) => readFileSync(`${folder}/${name}`, "utf8").replaceAll("=\r\n", "").replaceAll("=3D", "="));
  const link = (page) =>
    until(
      page,
      () =>
        mails()
          .filter((it) => it.includes(ada.email))
          .join()
          .match(`http\\S+/${page}#token=[\\w.-]+`)?.[0],
    );
  await visit(DESKTOP, async (I) => {
    await I.logIn(ada, await link("confirm-email"));
    await I.click("Confirm");
    await I.see("Your address is confirmed");
    await I.open("/account/forgot-password");
    await I.fill({ "E-mail": ada.email });
    await I.click("Send me a link");
    await I.open(await link("reset-password"));
    for (const answer of ["Your password is changed", "This link has expired"]) {
      await I.fill({ "New password": "another horse" });
      await I.click("Change password");
      await I.see(answer);
    }
    await I.logIn({ ...ada, password: "another horse" });
  });
});

test("browsing goes on for a minute without the catalogue's service and the store", async () => {
  const asked = new Set();
  const browse = () =>
    visit(DESKTOP, async (I) => {
      I.page.on("request", (it) => asked.add(it.url()));
      await I.open(`/search?q=${mug.name}`);
      await I.seePicture();
      await I.open(`/products/${mug.id}`);
      await I.seePicture();
    });
  await browse();
  // Each gateway pod has a cache of its own.
  for (const url of asked) await Promise.all(Array.from({ length: 20 }, () => fetch(url).then((it) => it.arrayBuffer())));
  await during(["origin-unreachable"], async () => {
    assert((await fetch(SHOP + mug.image_urls[0].replace("800", "200"))).status >= 500);
    for (const end = Date.now() + 60_000; Date.now() < end;) await browse();
    await visit(DESKTOP, async (I) => {
      await I.open(`/search?q=unseen ${mug.name}`);
      await I.see("We are busy right now");
    });
  });
});

test("a late upload is refused", async () => {
  await setTimeout(Math.max(0, signedAt + (latePlace.expires_in + 2) * 1000 - Date.now()));
  assert.match(await (await admin.call.put(latePlace, late)).text(), /Request has expired/);
});
