// Bundles the program into dist/main.js and the page into dist/public.

import { build } from "esbuild";
import { cpSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

const inPackage = (name, path) => join(dirname(createRequire(import.meta.url).resolve(`${name}/package.json`)), path);
const font = (family, face) => inPackage(`@fontsource/${family}`, `files/${family}-latin-${face}.woff2`);

// Where Grafana's components look for icons and fonts.
const ASSETS = {
  "index.html": "app/index.html",
  "build/img": inPackage("@grafana/ui", "dist/public/img"),
  // The package lacks this one, so style.css mirrors its counterpart.
  "build/img/icons/unicons/angle-double-left.svg": inPackage(
    "@grafana/ui",
    "dist/public/img/icons/unicons/angle-double-right.svg",
  ),
  "fonts/inter/Inter-Regular.woff2": font("inter", "400-normal"),
  "fonts/inter/Inter-Medium.woff2": font("inter", "500-normal"),
  "fonts/inter/Inter-Italic.woff2": font("inter", "400-italic"),
  "fonts/inter/Inter-MediumItalic.woff2": font("inter", "500-italic"),
  "fonts/roboto/L0xTDF4xlVMF-BfR8bXMIhJHg45mwgGEFl0_3vrtSM1J-gEPT5Ese6hmHSh0mQ.woff2": font(
    "roboto-mono",
    "400-normal",
  ),
};

// Grafana's table takes this CommonJS package's `exports.default` for its default export.
const scrollbars = {
  name: "scrollbars",
  setup: ({ onLoad }) =>
    onLoad({ filter: /react-custom-scrollbars-2.lib.index\.js$/ }, () => ({
      contents: 'module.exports = require("./Scrollbars").default',
    })),
};

const common = { bundle: true, format: "esm", logLevel: "warning" };
await Promise.all([
  build({
    ...common,
    entryPoints: ["main.ts"],
    outdir: "dist",
    platform: "node",
    target: "node26",
    packages: "external",
  }),
  build({
    ...common,
    entryPoints: ["app/main.tsx", "app/style.css"],
    outdir: "dist/public",
    minify: true,
    plugins: [scrollbars],
    define: { "process.env.NODE_ENV": '"production"', "process.env": "{}", global: "window" },
    // Grafana's code editors are most of its weight. They end up in chunks that no page loads.
    splitting: true,
    external: ["monaco-editor", "@monaco-editor/*", "@codemirror/*", "@uiw/*"],
  }),
]);
for (const [path, source] of Object.entries(ASSETS)) cpSync(source, join("dist/public", path), { recursive: true });
