// Hooks in the console: a real hook server posts to an endpoint that fails, refuses, and recovers.

import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { eventually, startBrowser, World } from "./world.js";

const world = new World();
let browser, observerKey;

const hostile = `<img src=x onerror="document.title='owned'">`;
const open = (t, key = world.admin) => Tab.open(t, browser, world.url, key);
const append = (message_id) =>
  world.call("TimelineService/Append", { timeline: "conv/1", message_id, sender: "bob", payload: btoa("secret") });
const setState = (name, state) =>
  world.call("TimelineService/UpdateTimeline", { timeline: "hooks/" + name, set: { state: JSON.stringify(state) } });

let status = 204;
const taken = [];
const endpoint = createServer(async (request, response) => {
  const { events } = await json(request);
  if (status === 204) taken.push(...events.map((event) => event.message.message_id));
  response.writeHead(status).end();
});

before(async () => {
  await Promise.all([world.start(), startBrowser().then((b) => (browser = b))]);
  await world.cli("grant", "oncall", "inspect", "--everywhere");
  observerKey = await world.keyOf("oncall");
  await once(endpoint.listen(0, "127.0.0.1"), "listening");
  await writeFile(join(world.dir, "backend.secret"), "whsec_" + btoa("0123456789abcdef0123456789abcdef"));
  await world.spawn([
    "hooks", "serve", `--endpoints=${world.nodes.map((node) => node.address)}`, `--ca=${world.ca}`,
    "--token-file=certs/admin.token", "--name=backend", `--url=http://127.0.0.1:${endpoint.address().port}/events`,
    "--secret-file=backend.secret", "--prefix=conv/", "--from-start", "--max-backoff=1s", "--lease=30s",
    `--hooks-admin-listen=127.0.0.1:${world.port + 4}`,
  ]);
});
after(async () => {
  await Promise.all([browser?.close(), world.stop()]);
  endpoint.close();
});

const row = "table[aria-label=Hooks] tbody";
const refused = `section[aria-label="Refused events"]`;

test("a failing hook shows its growing lag and its last error, which stays when it recovers", async (t) => {
  const tab = await open(t);
  await tab.go("hooks", /backend active [\d.]+ m?s none .*Endpoint http:\/\/127.0.0.1:\d+ .*beginning with conv\//);

  status = 503;
  await append("m1");
  await tab.shows(/backend failing (([6-9]|\d\d)[\d.]* s|[\d.]+ min) none .*503.* UTC/, row);
  await tab.shows(/cannot deliver its events\. What to do/);
  await tab.inspect("hooks-failing");
  await tab.go("overview", /TidemarkHookFails A hook cannot deliver its events\. backend/);

  status = 204;
  await tab.go("hooks", /backend active ([\d.]+ ms|[0-4](\.\d+)? s) none .*503/);
  assert.deepEqual(taken, ["m1"]);
  assert.doesNotMatch(await tab.text(), /What to do/);
});

test("refused events are listed, masked for an observer, and sent again", async (t) => {
  status = 422;
  await append("m2");
  const observer = await open(t, observerKey);
  await observer.go("hooks?name=backend", /backend active .* 1 event .*422.*UTC message masked masked/);
  await observer.shows(/Payloads need the verb read/, refused);
  assert.doesNotMatch(await observer.text(), /Send them again/);

  const tab = await open(t);
  await tab.go("hooks", /has refused events for good/);
  await tab.click("Show payloads");
  await tab.shows(/message 422 Unprocessable Entity .*"timeline":"conv\/1","seq_id":"2"/, refused);
  await tab.inspect("hooks-refused");

  status = 204;
  await tab.click("Send them again");
  await tab.shows(/^tidemark hooks resend backend$/, "dialog pre");
  await tab.click("Confirm");
  await tab.shows(/is asked to send them/, "dialog");
  await tab.click("Close");
  await eventually(() => assert.deepEqual(taken, ["m1", "m2"]));
  await tab.shows(/backend active \S+ \S+ none/, row);
  assert.equal(await tab.page.locator(refused).count(), 0);
});

test("a hook without a server is silent and falls behind, and a malformed state breaks no page", async (t) => {
  const ago = (minutes) => new Date(Date.now() - minutes * 60_000).toISOString();
  await setState("lost", {
    reported_at: ago(10), lease_seconds: 10, streams: { changes: { lag_seconds: 600 } }, gaps: 1, last_gap_at: ago(20),
    last_error: hostile, last_error_at: ago(10),
  });
  await setState("malformed", { reported_at: {}, streams: [null], events: 7, refused: 0.5, last_error: [1] });
  await setState("other", "no hook");
  const tab = await open(t);
  await tab.go("hooks?name=lost", /No server works.*five minutes behind.*missed changes.*Gaps 1, the last at/);
  await tab.shows(/lost silent 2\d[\d.]* min none <img src=x .* UTC malformed silent – none none$/, row);
  await tab.go("hooks?name=other", /There is no hook other/);
  await tab.go("overview", /TidemarkHookStopped No server works for a hook\. lost, malformed/);
});
