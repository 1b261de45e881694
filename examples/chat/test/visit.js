// Pages of the chat, as the tests open them.

import assert from "node:assert/strict";
import { after, before } from "node:test";
import axe from "axe-core";
import { Pane, patience } from "./pane.js";
import { inRepository, startBrowser, startCluster } from "./world.js";

export const desktop = { width: 1440, height: 730 };
export const phone = { width: 390, height: 760 };

/** These exist while the tests of a file run. */
export let cluster, browser;

/** Gives the tests of a file a browser, and a cluster with some flags. The result settles when both run. */
export function useChat(...flags) {
  const starts = [startCluster(...flags).then((c) => (cluster = c)), startBrowser().then((b) => (browser = b))];
  const started = Promise.all(starts);
  before(() => started);
  after(async () => {
    await Promise.allSettled(starts); // if one has failed, the other would outlive the tests
    await Promise.all([browser?.close(), cluster?.stop()]);
  });
  return started;
}

/** Opens the chat in a new profile. An exception of a page, or a breach of its security policy, fails the test. */
export async function visit(t, options) {
  const context = await browser.newContext({ viewport: desktop, locale: "en-GB", timezoneId: "UTC", ...options });
  context.setDefaultTimeout(patience);
  const errors = [];
  context.on("weberror", (error) => errors.push(error.error().stack));
  context.on("console", (line) => /Content Security Policy/.test(line.text()) && errors.push(line.text()));
  t.after(async () => {
    await context.close();
    assert.deepEqual(errors, []);
  });
  return newTab(context);
}

export async function newTab(context) {
  const page = await context.newPage();
  await page.goto(cluster.url);
  return page;
}

/** Signs users in side by side, with a new group of theirs open. The first one is its moderator. */
export async function group(page, title, ...users) {
  const panes = [];
  for (const user of users) panes.push(await Pane.signIn(page, user));
  await panes[0].create(users.join(", "), title);
  for (const pane of panes.slice(1)) await pane.open(title);
  return panes;
}

export async function checkAccessibility(page) {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => axe.run({ resultTypes: ["violations"] }));
  assert.deepEqual(violations.flatMap((v) => v.nodes.map((node) => node.failureSummary + node.html)), []);
}

export const shoot = (page, name) => page.screenshot({ path: inRepository(`build/chat/${name}.png`) });

/** Signs a user in without a page. `api` calls the backend with its token, and `gateway` a gateway. */
export async function script(user) {
  const post = (url, body, token) =>
    fetch(url, { method: "POST", body: JSON.stringify(body), headers: { Authorization: "Bearer " + token } });
  const call = async (path, body, token) => {
    const answer = await post(`${cluster.url}/api/${path}`, body, token);
    assert.equal(answer.status, 200, await answer.clone().text());
    return answer.json();
  };
  const { principal, session } = await call("sign-in", { user, device: "script" });
  const token = await call("token", {}, session);
  return {
    principal, token,
    api: (path, body) => call(path, body, token),
    gateway: (path, body) => post(cluster.gateways[0].address + path, body, token),
  };
}
