// Writes dist/, and web.tar of it for the gateway's image.

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { build } from "vite";
import { png } from "./svg.js";

/** Of the first page, with gzip. */
const MOST_SCRIPT_BYTES = 150_000;

const { output } = await build({ logLevel: "error" });
writeFileSync("dist/assets/icon.png", png(readFileSync("public/assets/icon.svg"), 512));

const bytes = gzipSync(output.find((file) => file.isEntry).code).length;
if (bytes > MOST_SCRIPT_BYTES) throw new Error(`the first page has ${bytes} bytes of script: load more of it later`);

const files = readdirSync("dist/assets").map((name) => `/assets/${name}`);
const digest = createHash("sha256");
for (const file of files) {
  const content = readFileSync(`dist${file}`);
  digest.update(content);
  writeFileSync(`dist${file}.br`, brotliCompressSync(content));
  writeFileSync(`dist${file}.gz`, gzipSync(content));
}
writeFileSync("dist/sw.js", `const APP = "app-${digest.digest("hex")}", FILES = ${JSON.stringify(files)};\n${readFileSync("sw.js")}`);

const modules = output.flatMap((file) => file.moduleIds ?? []);
const packages = new Set(modules.map((id) => id.match(/\/.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0]).filter(Boolean));
const licences = [...packages].flatMap((folder) =>
  readdirSync(folder)
    .filter((name) => /^licen[cs]e/i.test(name))
    .map((name) => `${folder}/${name}`),
);
writeFileSync(
  "dist/assets/licences.txt",
  licences.map((file) => `${file.split("node_modules/").pop()}\n\n${readFileSync(file)}`).join("\n\n"),
);

execFileSync("chmod", ["-R", "a+rX", "dist"]);
execFileSync("tar", ["-C", "dist", "-cf", "web.tar", "."]);
