// `npm run check` runs ESLint in the directory above, so that it reaches the chat's part of Web Push too.

import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import typescript from "typescript-eslint";

export default defineConfig(
  js.configs.recommended,
  { files: ["push/**"], languageOptions: { globals: globals.nodeBuiltin } },
  { files: ["push/test/browser.test.js"], languageOptions: { globals: globals.browser } },
  { files: ["chat/page/service-worker.js"], languageOptions: { globals: globals.serviceworker } },
  { files: ["chat/src/*.ts"], extends: [typescript.configs.recommended] },
);
