// node demo/fill.js COUNT: gives a picture to those of the newest seeded products that have none. Needs SHOP_URL and SHOP_TOKEN.

import { png } from "../svg.js";
import { client, upload } from "./client.js";
import { draw } from "./drawings.js";

const AT_ONCE = 12;
const merchant = client(process.env.SHOP_TOKEN);
const count = Number(process.argv[2]);

const products = [];
for (let cursor = ""; cursor !== undefined && products.length < count;) {
  const page = await merchant("GET", `/products/all?limit=100${cursor && `&cursor=${cursor}`}`);
  products.push(...page.items);
  cursor = page.next_cursor;
}

const waiting = products.slice(0, count).filter((it) => it.version === 1 && it.description.includes(" series by "));
const made = new Map();

async function work() {
  for (let product; (product = waiting.shift());) {
    const svg = draw(product.categories[0], product.attributes.colour);
    if (!svg) continue;
    if (!made.has(svg)) made.set(svg, upload(merchant, png(svg, 600)));
    const { url, reason } = await made.get(svg);
    if (!url) throw new Error(reason);
    await merchant("PATCH", `/products/${product.id}`, { image_urls: [url] });
  }
}

await Promise.all(Array.from({ length: AT_ONCE }, work));
