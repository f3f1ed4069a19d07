// Bad uploads, and the edge cache, with the real store.

import assert from "node:assert/strict";
import { test } from "node:test";
import { deflateSync, gzipSync } from "node:zlib";
import { announce, client, sha256, SHOP, upload, verdict } from "../demo/client.js";
import { admin, newPicture, person, picture, product } from "./kit/shop.js";

const merchant = admin.call;
const SVG = Buffer.from('<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>');

/** A valid PNG that is all black. */
function black(side) {
  const number = (value) => Buffer.from(value.toString(16).padStart(8, "0"), "hex");
  const crc = (bytes) => gzipSync(bytes).subarray(-8, -4).reverse();
  const chunk = (type, ...data) => {
    const body = Buffer.concat([Buffer.from(type), ...data]);
    return Buffer.concat([number(body.length - 4), body, crc(body)]);
  };
  const head = chunk("IHDR", number(side), number(side), Buffer.from([1, 0, 0, 0, 0]));
  return Buffer.concat([newPicture().subarray(0, 8), head, chunk("IDAT", deflateSync(Buffer.alloc((side / 8 + 1) * side))), chunk("IEND")]);
}

test("an oversized file and an SVG get no address", async () => {
  await assert.rejects(announce(merchant, Buffer.alloc((10 << 20) + 1)), /422.*\/bytes/);
  await assert.rejects(announce(merchant, SVG, "image/svg+xml"), /422.*\/content_type/);
});

test("a file that lies about its type and a bomb are refused, and the worker goes on", async () => {
  assert.match((await upload(merchant, SVG)).reason, /no readable image\/png/);
  assert.match((await upload(merchant, newPicture(), "image/jpeg")).reason, /no readable image\/jpeg/);
  assert.match((await upload(merchant, black(32_000))).reason, /32000 × 32000/);
  assert.equal((await upload(merchant, black(3520))).status, "ready");
});

test("a file of 10 MiB is taken, and what is hidden behind its pixels is not served", async () => {
  const { url } = await upload(merchant, Buffer.concat([newPicture(), SVG], 10 << 20));
  const answer = await fetch(SHOP + url);
  assert.equal(answer.headers.get("content-type"), "image/jpeg");
  assert(!(await answer.text()).includes("script"));
});

test("a stolen address takes no other file, and nothing from a customer", async () => {
  const [file, other] = [newPicture(), newPicture()];
  const [place, elsewhere] = [await announce(merchant, file), await announce(merchant, other)];
  const saying = (more) => ({ ...place, headers: { ...place.headers, ...more } });
  const attempts = [
    client().put(place, file),
    (await person()).call.put(place, file),
    merchant.put(place, other),
    merchant.put(place, file.subarray(1)),
    merchant.put(saying({ "x-amz-checksum-sha256": sha256(other) }), other),
    merchant.put(saying({ "content-type": "text/html" }), file),
    merchant.put({ ...place, url: place.url.replace(place.id, elsewhere.id) }, file),
  ];
  assert.deepEqual(
    (await Promise.all(attempts)).map((it) => it.status),
    [401, 403, 400, 403, 403, 403, 403],
  );
  assert.equal((await verdict(merchant, place)).reason, "nothing was uploaded");
});

test("100 requests for a cold picture reach the store at most 3 times, whatever they add", async (t) => {
  const url = SHOP + (await picture());
  const answers = await Promise.all(
    Array.from({ length: 100 }, (_, at) => fetch(`${url}?${at}`, { headers: { "cache-control": "no-cache", cookie: `a=${at}` } })),
  );
  const misses = answers.filter((it) => it.headers.get("cache-status") !== "shop; hit").length;
  t.diagnostic(`measured: ${misses} misses of 100`);
  assert(answers.every((it) => it.ok) && misses >= 1 && misses <= 3);
});

test("a picture that was withdrawn goes", async () => {
  const url = await picture();
  const { id } = await product({ image_urls: [url] }, 0);
  assert.equal((await fetch(SHOP + url)).status, 200);
  await merchant("PATCH", `/products/${id}`, { image_urls: [] });
  assert.equal((await fetch(SHOP + url.replace("800.jpg", "400.webp"))).status, 410);
});
