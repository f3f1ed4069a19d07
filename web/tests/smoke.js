// The one story of each `./shop test`.

import assert from "node:assert/strict";
import { test } from "node:test";
import { barriers, DESKTOP, PHONE, visit } from "./kit/browser.js";
import { admin, made, newPicture, word } from "./kit/shop.js";

const brand = word();
const name = `${brand} <img src=x onerror=alert(1)>`;

test("a merchant adds a product with a picture from a file, and a script in its name", () =>
  visit(DESKTOP, async (I) => {
    // The first attempt to log in meets a failover.
    await I.page.route("**/api/v1/sessions", (route) => route.fulfill({ status: 503 }), { times: 1 });
    await I.logIn(admin, "/office/products/new");
    await I.fill({ Name: name, Price: "12,50" });
    await I.field("Add pictures").setInputFiles({ name: "mug.png", mimeType: "image/png", buffer: newPicture() });
    await I.page.getByAltText("Picture 1").waitFor();
    await I.click("Save");
    await I.fill({ "Add .or": "5" });
    made.push(I.page.url().split("/").pop());
    await I.click("Change stock");
    await I.see("5 on hand");
  }));

test("a guest finds it on a phone, is declined, and pays with another card", () =>
  visit(PHONE, async (I) => {
    assert.match((await I.open("/")).headers()["content-security-policy"], /^default-src 'none'; script-src 'self';/);
    await I.page.getByRole("combobox").fill(brand.slice(0, -1));
    await I.page.getByRole("option", { name: brand }).click();
    await I.see("1 product");
    await I.click(name);
    await I.see("Only a few left");
    await I.seePicture();
    await I.take();
    await I.beGuest();
    await I.fillAddress();
    assert.deepEqual(await barriers(I.page), []);
    await I.field("A card that is declined").check();
    await I.click("Buy now for €12.50");
    await I.click("Try another card");
    await I.buy();
  }));
