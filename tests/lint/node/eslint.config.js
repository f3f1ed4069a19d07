// The rules for new JavaScript and TypeScript files. Patterns are relative to the folder in which ESLint runs.

import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

export default defineConfig(
  // ESLint refuses files that no pattern names. The second pattern is for scripts without an extension.
  { files: ["**/*.jsx", "**/!(*.*)"] },
  js.configs.recommended,
  typescript.configs.recommended,
  {
    // Browser tests run in Node.js and contain functions that run in the page.
    languageOptions: { globals: { ...globals.node, ...globals.browser } },
    rules: { eqeqeq: ["error", "smart"] },
  },
);
