// The console when what is around it is not as usual: behind a proxy with a path, and in a cluster without a majority.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { request } from "node:https";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { eventually, startBrowser, World } from "./world.js";

const world = new World();
let browser;

before(async () => {
  await Promise.all([world.start(), startBrowser().then((b) => (browser = b))]);
  const payload = Buffer.from([0x89, ...Buffer.from("PNG"), ...Array(2044).keys()]).toString("base64");
  await world.call("TimelineService/Append", { timeline: "conv/1", message_id: "m", sender: "bob", payload });
});
after(() => Promise.all([browser?.close(), world.stop()]));

/** Serves a node below /tm/ as nginx does: without that path, with another Host, and with pages for its own errors. */
async function startProxy(t, node) {
  const ca = await readFile(world.ca);
  const proxy = createServer((asked, answer) => {
    const fail = (status) => answer.writeHead(status, { "Content-Type": "text/html" }).end("<html>Oops</html>");
    if (!asked.url.startsWith("/tm/")) return fail(404);
    if (asked.url.endsWith("/ListPolicies")) return fail(502);
    const headers = { ...asked.headers, host: new URL(node).host };
    asked.pipe(request(node + asked.url.slice("/tm".length), { method: asked.method, headers, ca, agent: false })
      .on("response", (response) => response.pipe(answer.writeHead(response.statusCode, response.headers)))
      .on("error", () => answer.destroy()));
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(() => proxy.close().closeAllConnections());
  return `http://127.0.0.1:${proxy.address().port}/tm`;
}

test("the page works below the path of a proxy", async (t) => {
  const url = await startProxy(t, world.nodes[0].url);
  const tab = await Tab.open(t, browser, url + "/console", world.admin);
  await tab.shows(/leads, in term/);
  assert.equal(tab.page.url(), url + "/console/");
  await tab.go("changes", /No change yet/);
  await tab.go("runbook", /TidemarkNoLeader/);
  await tab.go("policies", /a proxy answers \S+ with the HTTP status 502/);
  assert.doesNotMatch(await tab.text(), /Oops/);
});

test("a node that hangs is named by its address", async (t) => {
  const hanging = createServer(() => {});
  await once(hanging.listen(0, "127.0.0.1"), "listening");
  t.after(() => hanging.close().closeAllConnections());
  const address = `127.0.0.1:${hanging.address().port}`;
  const nodes = `--nodes=${world.nodes[0].url},http://${address}`;
  const [line] = await world.spawn(["console", "--port=0", `--ca=${world.ca}`, nodes], /^The console is at/);
  const tab = await Tab.open(t, browser, line.split(" ").at(-1), world.admin);
  await tab.shows(RegExp(`TidemarkNodeDown A node does not answer. ${address} What`));
});

test("no node is called down for its metrics, for a refusal, or for a console that has ended", async (t) => {
  const tab = await Tab.open(t, browser, world.url, world.admin);
  const stays = async (shown) => {
    await tab.shows(shown);
    assert.doesNotMatch(await tab.text(), /TidemarkNodeDown/);
  };
  await tab.shows(/leads, in term/);
  await tab.page.route("**/nodes/0/metrics", (route) => route.fulfill({ status: 404, body: "no such page" }));
  await stays(/not known .*n1: its metrics are missing.*no such page/);

  // The node's own answer to a request that it refuses.
  await tab.page.route("**/nodes/1/*/Status", (route) => route.continue({ postData: '{"no_such_field": 1}' }));
  await stays(/n2: .*no_such_field/);

  await tab.page.route("**/nodes/**", (route) => route.abort("connectionrefused"));
  await stays(/tidemark console does not answer\. Trying again\. What follows is the last answer/);
});

test("a binary payload is folded away", async (t) => {
  const tab = await Tab.open(t, browser, world.url + "#/timeline?id=conv/1", world.admin);
  await tab.click("Show payloads");
  await tab.shows(/bob Binary, 2 KiB Participants/);
  await tab.page.locator("summary").click();
  await tab.shows(/89504e47 00010203/);
  await tab.inspect("binary");
});

test("without a majority, the page says so and reads what one node has", async (t) => {
  const tab = await Tab.open(t, browser, world.url, world.admin);
  await tab.shows(/Restore point not known; no complete backup since/);
  await tab.go("timelines", /conv\/1/);
  await eventually(async () => {
    const { members, commit_index } = await world.call("ClusterService/Status");
    assert.ok(members.every((m) => m.applied_index === commit_index));
  });
  for (const { pid } of world.nodes.slice(0, 2)) process.kill(pid, "SIGKILL");
  const [n1, n2] = world.nodes.map((node) => new URL(node.url).host);
  await tab.go("overview", RegExp(`no leader.*NodeDown A node does not answer. n1 \\(${n1}\\), n2 \\(${n2}\\) What`));
  await tab.inspect("no-leader");
  await tab.go("timelines", /has no leader, so writes .* n3 does not reach n1, n2/);
  await tab.inspect("outage");
  await tab.click("Read what n3 has");
  await tab.shows(/Reads are local.* conv\/1 1 /);
  await tab.go("timeline?id=conv/1", /Reads are local.* bob masked/);

  await world.cli("backup", join(world.dir, "stale.tmb"), "--allow-stale");
  await tab.go("backups", /Restore point: not known/);
});
