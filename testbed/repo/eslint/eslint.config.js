// The linter of the TypeScript device layer, the console and the apps. It runs in the root of the repository. It is a
// package of its own, because typescript-eslint needs an older TypeScript than the one that compiles them.

import { readFileSync } from "node:fs";
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

const ignored = readFileSync(new URL("ignored.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => line !== "" && !line.startsWith("#"));

export default defineConfig(
  // examples/push has its own configuration.
  { ignores: ["**/build", "**/dist", "**/.expo", "examples/push", ...ignored] },
  js.configs.recommended,
  { rules: { eqeqeq: "error", "max-len": ["error", 120], "max-lines": ["error", 500], "prefer-const": "error" } },
  {
    files: ["**/*.{ts,tsx}"],
    extends: [typescript.configs.recommended],
    // Naming a field beside a rest is the way to copy an object without it.
    rules: { "@typescript-eslint/no-unused-vars": ["error", { ignoreRestSiblings: true }] },
  },
  // A browser test runs in Node, and passes functions to the page.
  { files: ["**/test/**/*.js"], languageOptions: { globals: { ...globals.nodeBuiltin, ...globals.browser } } },
  {
    files: ["testbed/repo/compat/testdata/*.js", "examples/*/*.config.js", "sdk/typescript/hermes/*.{js,mjs}"],
    languageOptions: { globals: globals.nodeBuiltin },
  },
  {
    files: ["**/*.jsx"],
    languageOptions: { globals: globals.browser, parserOptions: { ecmaFeatures: { jsx: true } } },
  },
  { files: ["examples/chat/page/service-worker.js"], languageOptions: { globals: globals.serviceworker } },
);
