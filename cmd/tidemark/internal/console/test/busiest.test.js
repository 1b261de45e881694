// Which timelines and callers are busy, and which timelines are active.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { startBrowser, World } from "./world.js";

const world = new World();
let browser;

const hostile = `<img src=x onerror="document.title='owned'">`;
const draft = (timeline, message_id, text) => ({ timeline, message_id, sender: "bob", payload: btoa(text) });
const append = (...args) => world.call("TimelineService/Append", draft(...args));
const open = (t, key = world.admin) => Tab.open(t, browser, world.url, key);

before(() => Promise.all([world.start(), startBrowser().then((b) => (browser = b))]));
after(() => Promise.all([browser?.close(), world.stop()]));

test("the busiest timelines and callers are those of all nodes, and a partial answer says so", async (t) => {
  await append("room/100", "m", "text");
  const reads = (node) => Array.from({ length: 200 }, () =>
    world.call("TimelineService/Read", { timeline: "room/100" }, new URL(`/nodes/${node}`, world.url)));
  await Promise.all([0, 1, 2].flatMap(reads));
  const items = Array.from({ length: 700 }, (_, i) => draft(`flood/${hostile}`, `m${i}`, "spam"));
  await world.call("TimelineService/AppendBatch", { items });
  const tab = await open(t);
  await tab.go("busiest?by=reads", /Timeline Reads Writes Time room\/100 600 .*Caller Reads Writes Time admin /);
  await tab.click("writes");
  await tab.shows(/Timeline Reads Writes Time flood\/<img src=x .*> 0 700 .*tidemark top --sort=writes/);

  // The first node answers as one of 0.6 does, and another one reports that.
  const missing = [{ node_id: "n1", reason: "its version, 0.6, does not count calls" }];
  await tab.page.route("**/Status", async (route) => {
    if (!route.request().postDataJSON().busiest) return route.continue();
    if (!route.request().url().includes("/nodes/2/")) return route.fulfill({ status: 400, json: {} });
    const json = await (await route.fetch()).json();
    return route.fulfill({ json: { ...json, busiest: { ...json.busiest, missing } } });
  });
  await tab.shows(/Partial: the calls that n1 has served are missing: its version, 0\.6, .* Callers /);
  await tab.inspect("busiest");
  await tab.page.unrouteAll({ behavior: "wait" });

  const user = await open(t, await world.keyOf("alice"));
  await user.go("busiest", /needs audit/);
  assert.doesNotMatch(await user.text(), /room\//);
});

test("a redaction does not make a timeline the most active", async (t) => {
  for (const timeline of ["active/old", "active/new"]) await append(timeline, "m", "text");
  await world.call("TimelineService/Revise", { timeline: "active/old", seq_id: "1", message_id: "r", redact: true });
  const tab = await open(t);
  await tab.go("timelines?prefix=active/&by=activity", /Last message Last entry active\/new .* active\/old /);
});
