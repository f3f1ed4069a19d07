// Generates the API's types from the services' OpenAPI documents, then checks types, translations and format.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import generate, { astToString } from "openapi-typescript";

const read = (file) => readFileSync(file, "utf8");
const run = (program, ...words) => execFileSync("node", [createRequire(import.meta.url).resolve(program), ...words], { stdio: "inherit" });
const services = `${process.env.SHOP_CHECKOUT ?? ".."}/services`;

mkdirSync("src/api/generated", { recursive: true });
for (const name of readdirSync(services).filter((name) => existsSync(`${services}/${name}/openapi.json`))) {
  const document = JSON.parse(read(`${services}/${name}/openapi.json`).replaceAll('"/api/v1/', '"/'));
  writeFileSync(`src/api/generated/${name}.ts`, astToString(await generate(document, { defaultNonNullable: false })));
}
run("typescript/bin/tsc");

const sources = readdirSync("src", { recursive: true }).filter((name) => /\.tsx?$/.test(name));
const texts = new Set(sources.flatMap((name) => [...read(`src/${name}`).matchAll(/\bt\(\s*"([^"]+)"/g)].map((found) => found[1])));
const gaps = (text) => text.match(/{\w+}/g)?.sort();
for (const name of readdirSync("src/text").filter((name) => name.endsWith(".json"))) {
  const translated = JSON.parse(read(`src/text/${name}`));
  assert.deepEqual(Object.keys(translated).sort(), [...texts].sort());
  for (const text of texts) assert.deepEqual(gaps(translated[text]), gaps(text), `${name}: ${text}`);
}

const countries = (file) =>
  read(file)
    .match(/AD AE[^"`]+/)[0]
    .match(/\w+/g);
assert.deepEqual(countries("src/parts/address.tsx"), countries(`${services}/contract/src/country.rs`));

run("prettier/bin/prettier.cjs", "--check", ".");
