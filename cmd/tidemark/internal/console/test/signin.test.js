// Signing in with the recipes of docs/reference/identity-providers.md, at mocks of the providers on loopback.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before, test } from "node:test";
import { listen, startProvider } from "./provider.js";
import { Tab } from "./tab.js";
import { eventually, startBrowser, World } from "./world.js";

/** The token that the nodes would accept. All others are for somebody else, or no JSON Web Tokens. */
const wanted = "for.the.nodes";
const api = "https://chat.example.com";

/** Each provider gives out an access token, by the parameters of the authorization and of the token request. */
const providers = {
  "Auth0": { give: (asked) => (asked.get("audience") === api ? wanted : "opaque") },
  "Cognito": { give: () => wanted, secondOrigin: true },
  "Entra ID": { give: (asked) => (/\bapi:\/\/API_ID\/chat\b/.test(asked.get("scope")) ? wanted : "for.the.graph") },
  "Keycloak": { give: () => wanted },
  "Logto": { give: (...both) => (both.every((request) => request.get("resource") === api) ? wanted : "opaque") },
  "Supabase": { give: () => wanted },
};

let browser;
before(async () => (browser = await startBrowser()));
after(() => browser?.close());

/** Returns the flags of the console in a provider's recipe. */
async function recipeOf(name) {
  const page = await readFile(new URL("../../../../../docs/reference/identity-providers.md", import.meta.url), "utf8");
  const section = page.split(`\n### ${name}\n`)[1].split("\n#")[0];
  const lines = section.match(/^--.*/gm).join(" ");
  return Object.fromEntries([...lines.matchAll(/(--oidc-\S+) (\S+)/g)].map((flag) => flag.slice(1)));
}

/** Opens a console in front of a node that refuses everybody, and presses the button for the provider. */
async function signIn(t, provider, recipe) {
  const flags = await startProvider(t, provider, recipe);
  const node = await listen(t, (_, response) => response.writeHead(401).end("sign in"));
  const world = new World();
  t.after(() => world.stop());
  const args = ["console", "--port=0", `--nodes=${node}`, ...Object.entries(flags).flat()];
  const [line] = await world.spawn(args, /^The console is at/);
  const tab = await Tab.open(t, browser, line.split(" ").at(-1));
  await tab.click("Sign in at " + new URL(flags["--oidc-issuer"]).host);
  return tab;
}

const hasToken = (tab, token) =>
  eventually(async () => assert.equal(await tab.page.evaluate(() => sessionStorage.getItem("token")), token));

for (const [name, provider] of Object.entries(providers)) {
  test(`the recipe for ${name} gets the token for the nodes`, async (t) => {
    await hasToken(await signIn(t, provider, await recipeOf(name)), wanted);
  });
}

const bare = { "--oidc-issuer": "https://id.example.com/", "--oidc-client-id": "CONSOLE_ID" };

test("the ID token is used on request", async (t) => {
  await hasToken(await signIn(t, providers.Auth0, { ...bare, "--oidc-token": "id" }), "for.the.console");
});

for (const [what, provider, says] of [
  ["an opaque token", providers.Auth0, /no JSON Web Token; set --oidc-audience/],
  ["a second origin", providers.Cognito, /add that to --oidc-origins/],
  ["a provider without a page, as Firebase is,", { withoutPage: true }, /paste one of its tokens/],
]) {
  test(`${what} is explained`, async (t) => (await signIn(t, provider, bare)).shows(says));
}
