// Dialogs in the console: those of a user, and the settings of a conversation that go with them.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { startBrowser, World } from "./world.js";

const world = new World();
let browser;

const markup = "conv/<img src=x>";
const section = "section[aria-label^=Dialogs]";
const open = (t) => Tab.open(t, browser, world.url, world.admin);
const join = (timeline, user) =>
  world.call("TimelineService/SetParticipants", { timeline, add: [{ user }], always_fan_out: timeline === "conv/1" });

before(async () => {
  await Promise.all([world.start(), startBrowser().then((b) => (browser = b))]);
  for (const [i, timeline] of ["conv/1", "conv/1", "conv/2", "conv/old", markup].entries()) {
    await join(timeline, "bob");
    await world.call("TimelineService/Append", { timeline, message_id: `m${i}`, sender: "ann", payload: btoa("text") });
  }
  const updates = [
    { timeline: "conv/1", pinned: true, muted: true, muted_until: "2200-01-01T00:00:00Z" },
    { timeline: "conv/2", marked_unread: true },
    { timeline: "conv/old", hide_before_seq_id: "2" },
  ];
  await world.call("TimelineService/UpdateDialogs", { user: "bob", updates });
  await Promise.all(Array.from({ length: 52 }, (_, i) => join(`group/${i}`, "carol")));
});
after(() => Promise.all([browser?.close(), world.stop()]));

test("a user's dialogs come with their totals, page by page", async (t) => {
  const tab = await open(t);
  await tab.go("conversations?user=bob", /Unread 4 messages in 3 dialogs Badge 2 messages in 2 dialogs/);
  await tab.shows(/conv\/1 2 0 of 2 .*pinned muted until 2200-.*<img src=x> 1 .*conv\/2 .*marked unread/, section);
  assert.doesNotMatch(await tab.text(section), /conv\/old/);
  await tab.click("Hidden ones too");
  await tab.shows(/conv\/old 0 .* UTC hidden .*tidemark dialogs --hidden bob$/, section);
  await tab.inspect("dialogs");

  await tab.go("conversations?user=carol", /Dialogs of carol/);
  await tab.page.locator(section).getByRole("button", { name: "Next" }).click();
  await tab.shows(/State (group\/[^/]*){2}Page 2/, section);
});

test("a conversation shows what it delivers, a join marks its history as read, and the feed says who", async (t) => {
  const tab = await open(t);
  await tab.go("timeline?id=conv/2", /Delivers the appends that ask for fan-out/);
  await tab.go("timeline?id=conv/1", /Delivers every append/);
  const dave = { User: "dave", Sees: "all messages", "Earlier messages are": "read" };
  await tab.act("Add a participant", dave, /--history=all --mark-read$/, /has 2 participants/);
  await tab.go("conversations?user=dave", /Unread 0 messages .*conv\/1 0 2 of 2/);
  await tab.go("changes?prefix=conv/1", /No change yet/);
  await tab.click("Live");
  await tab.shows(/dave is a writer, and sees from #1 \S+ \S+ UTC admin/);
});

test("timers, threads, levels and the settings of a messenger are shown", async (t) => {
  const timeline = "direct/1";
  const call = (method, request) => world.call(`TimelineService/${method}`, request);
  await call("SetParticipants", { timeline, add: [{ user: "eve" }], messenger: true, direct: true });
  await call("Append", { timeline, message_id: "root", sender: "eve" });
  await call("UpdateTimeline", { timeline, set: { "tidemark.timer": "86400" } });
  await call("Append", { timeline, message_id: "reply", sender: "ann", attributes: { "tidemark.tags": "thread/1" } });
  const updates = [{ timeline, notification_level: "NOTIFICATION_LEVEL_NOTHING" }];
  await call("UpdateDialogs", { user: "eve", updates });
  const tab = await open(t);
  await tab.go("timeline?id=direct/1", /Deletions private.* Threads collapsed.* Direct at most two/);
  await tab.shows(/Timer new messages disappear after 1 d/);
  await tab.shows(/In the thread of #1 Expires \S+ \S+ UTC/);
  await tab.inspect("timers");
  await tab.go("conversations?user=eve", /muted no notifications 1 unread thread/);
});

test("while dialogs are being built the page says so, and lists the participations", async (t) => {
  const tab = await open(t);
  const details = [{ type: "google.rpc.ErrorInfo", value: btoa("\x0a\x12UPGRADE_INCOMPLETE") }];
  await tab.page.route("**/ListDialogs", (route) =>
    route.fulfill({ status: 400, json: { code: "failed_precondition", message: "not yet", details } }));
  await tab.go("conversations?user=bob", /still building its dialogs.*Conversations of bob.*conv\/1 writer/);
});
