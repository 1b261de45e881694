// Participants in the console: of a timeline, of a user, in grants and in the changes.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { startBrowser, World } from "./world.js";

const world = new World();
let browser;

const hostile = `<img src=x onerror="document.title='owned'">`;
const open = (t, key = world.admin) => Tab.open(t, browser, world.url, key);
const change = (request) => world.call("TimelineService/SetParticipants", request);
const append = (timeline, message_id, attributes) =>
  world.call("TimelineService/Append", { timeline, message_id, sender: "bob", payload: btoa(message_id), attributes });

before(async () => {
  await Promise.all([world.start(), startBrowser().then((b) => (browser = b))]);
  await append("conv/1", "early");
  await change({ timeline: "conv/1", add: [{ user: "alice" }, { user: "bob", role: "PARTICIPANT_ROLE_READER" }] });
  await append("conv/1", "reaction", { "tidemark.silent": "" });
  await append("conv/1", "late");
  await append("conv/2", "first");
  const crowd = Array.from({ length: 120 }, (_, i) => ({ user: `user${100 + i}` }));
  await change({ timeline: "news", add: [{ user: "alice" }, ...crowd], fan_out: false, private_read_marks: true });
});
after(() => Promise.all([browser?.close(), world.stop()]));

const section = "section[aria-label=Participants]";

test("a timeline shows its participants page by page, and a user its conversations", async (t) => {
  const tab = await open(t);
  await tab.go("timeline?id=conv/1", /#3 \S+ \S+ UTC bob masked #2 \S+ \S+ UTC bob silent masked/);
  await tab.shows(/2 participants.*each participant.*shown to all.*alice writer #2 \d{4}-.*bob reader #2/, section);
  await tab.inspect("participants");

  await tab.go("timeline?id=news", /121 participants.*Fan-out off.*Read marks private/);
  assert.equal(await tab.page.locator(`${section} tbody tr`).count(), 50);
  await tab.page.locator(section).getByRole("button", { name: "Next" }).click();
  await tab.shows(/Actions user149 .*user198 .*Page 2/, section);

  await tab.go("timeline?id=conv/1", /alice writer/);
  await tab.page.locator(section).getByRole("link", { name: "alice" }).click();
  await tab.shows(/Conversations of alice.*conv\/1 writer #2 .*news writer #1 .*participants --user=alice/);
  await tab.inspect("conversations");
});

test("an operator adds, changes and removes a participant, and the changes show it", async (t) => {
  const tab = await open(t);
  const stored = async () => (await world.call("TimelineService/ListParticipants", { timeline: "conv/2" }))
    .participants.map((p) => [p.user, p.role, p.first_seq_id]);
  await tab.go("timeline?id=conv/2", /Participants Add a participant Nobody/);
  await tab.act("Add a participant", { User: "a/b" }, /--add=a\/b --role=writer$/, /^Failed.*another user's/);
  await tab.act("Add a participant", { User: hostile, Role: "reader" }, /conv\/2 '--add=<img.*' --role=reader$/,
    /conv\/2 has 1 participant/);
  assert.deepEqual(await stored(), [[hostile, "PARTICIPANT_ROLE_READER", "2"]]);
  await tab.shows(/<img src=x .*> reader #2/, section);

  await tab.act(`Change: Change the participant ${hostile}`, { Role: "moderator", Sees: "all messages" },
    /'--add=<img.*' --role=moderator --history=all$/, /is done/);
  assert.deepEqual(await stored(), [[hostile, "PARTICIPANT_ROLE_MODERATOR", "1"]]);
  await tab.shows(/> moderator #1/, section);
  await tab.click(`Change: Change the participant ${hostile}`);
  await tab.shows(/' --role=moderator$/, "dialog pre");
  await tab.inspect("participant-change");
  await tab.click("Cancel");

  await tab.act(`Remove: Remove the participant ${hostile}`, {}, /conv\/2 '--remove=<img/, /has 0 participants/);
  assert.deepEqual(await stored(), []);

  await tab.go("changes?prefix=conv/2", /No change yet/);
  await tab.click("Live");
  await tab.shows(/<img.*> is a reader, and sees from #2 .*> is a moderator, and sees from #1 .*> was removed/);
  await tab.inspect("participant-changes");
  assert.equal(await tab.page.locator("main img").count(), 0);
});

test("a grant for participants is given, explained and revoked", async (t) => {
  const tab = await open(t);
  const ask = (who, verb, shown) => tab.go(`access?principal=${who}&verb=${verb}&timeline=conv/1`, shown);
  await ask("alice", "append", /No: alice lacks append.*No grant applies/);
  const grant = { Subject: "role:everyone", Verbs: "read,append", Scope: "conv/", Holds: "only for participants" };
  await tab.act("Grant verbs", grant, /grant role:everyone read,append conv\/ --participants$/, /in force/);
  await tab.shows(/Yes: alice has append.* is a writer in conv\/1, and sees it from #2 on.*conv\/ for participants/);
  await tab.inspect("participant-access");
  await ask("bob", "append", /No: bob lacks append.*bob is a reader in conv\/1, and that role lacks append/);
  await ask("bob", "read", /Yes: bob has read/);
  await ask("carol", "read", /No: carol lacks read.*carol is no participant of conv\/1/);

  const alice = await open(t, await world.keyOf("alice"));
  await alice.go("timeline?id=conv/1", /alice writer/);
  await alice.click("Show payloads");
  await alice.shows(/late.*reaction/);
  assert.doesNotMatch(await alice.text(), /early|Add a participant|Remove/);

  await tab.act("Revoke: Revoke read, append of role:everyone", {}, /conv\/ --participants$/, /in force/);
  await ask("alice", "read", /No: alice lacks read on conv\/1\. No grant applies/);
});
