// The archive in the console: a real one in a directory, which goes away, comes back, and loses its objects.

import assert from "node:assert/strict";
import { readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { eventually, startBrowser, World } from "./world.js";

process.env.TIDEMARK_ARCHIVE_CACHE = "0"; // each read of the nodes then meets the directory

const world = new World();
let browser;

const open = (t, key = world.admin) => Tab.open(t, browser, world.url, key);
const policyOf = async (prefix) =>
  (await world.call("TimelineService/ListPolicies")).policies.find((policy) => policy.prefix === prefix);
const ageField = "Archive what is older than, in hours";
const hotField = "but for the newest so many messages";

before(async () => {
  await Promise.all([world.start("--archive"), startBrowser().then((b) => (browser = b))]);
  for (let i = 1; i <= 30; i++) {
    await world.call("TimelineService/Append", { timeline: "conv/1", message_id: `m${i}`, payload: btoa("old") });
  }
});
after(() => Promise.all([browser?.close(), world.stop()]));

test("a policy that archives is set, and the page shows the result", async (t) => {
  const tab = await open(t);
  await tab.go("archive", /Location file:\S+archive Entries 0 .*Policies that archive none/);
  await tab.go("policies", /None/);
  const policy = { Prefix: "conv/", [ageField]: "1s", [hotField]: "5" };
  await tab.act("Set a policy", policy, /set conv\/ --archive-after=1s --keep-hot=5$/, /is set/);
  await tab.shows(/Trims nothing\. Archives what is older than 1 s, but for the newest 5\./);
  await tab.go("timeline?id=conv/1", /Archives what is older than 1 s/);
  await tab.go("archive", /Entries 25 Objects 1, .*Policies that archive 1 /);
  await tab.shows(/n3 (leader )?no failure 14 d.*this cluster/);
  await tab.inspect("archive");
});

test("editing a policy drops nothing", async (t) => {
  const all = {
    prefix: "room/", max_age: "7776000s", max_bytes: "1000000", acked_by: ["bob"], cursor_max_idle: "1.500s",
    archive_after: "2592000s", keep_hot: "50", first_limit: true,
  };
  await world.call("TimelineService/SetPolicy", { policy: all });
  const [tab, old] = [await open(t), await policyOf("room/")];
  await tab.go("policies", /room\/ .*Archives what is older than 30 d, but for the newest 50/);
  await tab.act("Set a policy", { Prefix: "room/", "Trim what is older than, in hours": "48" }, /48h/, /^Failed.*Edit/);
  await tab.click("Edit: Edit the policy of room/");
  await tab.fill({ "Always keep so many": "7" });
  await tab.shows(/--keep-at-least=7/, "dialog pre");
  await tab.inspect("edit");
  const line = await tab.text("dialog pre");
  await tab.click("Confirm");
  await tab.shows(/is set/, "dialog");
  assert.deepEqual(await policyOf("room/"), { ...old, keep_at_least: "7" });

  await world.cli("policy", "remove", "room/");
  await world.cli(...line.split(" ").slice(1));
  assert.deepEqual(await policyOf("room/"), { ...old, keep_at_least: "7" }, line);
});

test("a former cluster with late garbage is offered for adoption", async (t) => {
  const [tab, id] = [await open(t), "01234567-89ab-cdef-0123-456789abcdef.1"];
  await tab.page.route("**/GetArchiveStatus", async (route) => {
    const json = await (await route.fetch()).json();
    json.owners.unshift({ id, own: false, garbage_since: "2020-01-01T00:00:00Z" });
    return route.fulfill({ json });
  });
  await tab.go("archive", /Garbage is overdue.*cdef\.1 not adopted Adopt 2020-01-01 .*overdue/);
  await tab.inspect("archive-overdue");
  // Only the page knows this owner, so the refusal shows that the call has reached a node.
  await tab.act(`Adopt: Adopt ${id}`, {}, /archive adopt 0123\S+cdef\.1$/, /^Failed.*does not descend from it/);
});

test("the overview shows a transfer, and names waiting erasures only to those who may audit", async (t) => {
  await world.cli("grant", "watcher", "inspect", "--everywhere");
  const [tab, watcher] = [await open(t), await open(t, await world.keyOf("watcher"))];
  for (const { page } of [tab, watcher]) {
    await page.route("**/*.ClusterService/Status", async (route) => {
      const json = await (await route.fetch()).json();
      json.members[1].behind_reason = "it is 44s behind";
      json.members[2].transfer = { done_bytes: "1048576", total_bytes: "4194304", bytes_per_second: "65536" };
      Object.assign(json.jobs[0] ?? {}, { backlog: "1000", backlog_is_lower_bound: true, oldest_due_age: "7200s" });
      return route.fulfill({ json });
    });
    await page.route("**/ListUserErasures", (route) => route.fulfill({
      json: { erasures: [{ user: "user:zoe", erasure: { messages: "3", outage: "the archive is away" } }] },
    }));
  }
  await tab.go("members",
    /does not keep up: it is 44s behind.*snapshot: 25%, 1 MiB of 4 MiB, 64 KiB\/s, about 48 s left/);
  await tab.go("overview", /user-erasure 1,000\+ 2 h .*user:zoe .*3 the archive is away/);
  await tab.inspect("overview-jobs");
  await watcher.go("overview", /user-erasure 1,000\+ 2 h/);
  assert.doesNotMatch(await watcher.text(), /zoe/);
});

test("an outage and a lost object are told from each other, and from a trim", async (t) => {
  await world.cli("grant", "oncall", "inspect", "--everywhere");
  const [tab, observer] = [await open(t), await open(t, await world.keyOf("oncall"))];
  const dir = join(world.dir, "archive");
  await rename(dir, dir + ".away");
  await tab.go("timeline?id=conv/1&from=1", /Trying again\. Only archived messages are out of reach/);
  await tab.page.getByRole("link", { name: "See the archive" }).click();
  await tab.shows(/The archive fails for n\d: .*directory is not available.* fails since/);
  await tab.inspect("archive-fails");
  await observer.go("archive", /The archive fails for n\d\./);
  assert.ok(!(await observer.text()).includes(world.dir), "an observer sees the location");
  await tab.go("overview", /TidemarkArchiveFails/);
  await tab.shows(/The leader's jobs .*user-erasure 0 .*idle .*archiving \d+ .*failing for .*object store/);

  await rename(dir + ".away", dir);
  await tab.go("timeline?id=conv/1&from=1", /#30 .*#1 /);
  await tab.go("archive", /Entries 25/);
  await eventually(async () => assert.doesNotMatch(await tab.text(), /fails/));

  for (const name of await readdir(dir, { recursive: true })) {
    if (/\d+-\d+-[\da-f]{16}$/.test(name)) await rm(join(dir, name));
  }
  await tab.go("timeline?id=conv/1&from=1", /entries 1 to 25 .* These messages were not trimmed/);
  assert.doesNotMatch(await tab.text(), /Trying again/);
  await tab.inspect("timeline-damaged");
  await tab.go("archive", /has met a lost or damaged object in \d+ read/);
});
