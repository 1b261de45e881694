// The console answers the question that was asked: about one user, again, in its own notation, and with the real cause.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Tab } from "./tab.js";
import { eventually, startBrowser, World } from "./world.js";

const world = new World();
let browser;

const open = (t, route, key = world.admin) => Tab.open(t, browser, `${world.url}#/${route}`, key);
const append = (timeline, message_id, more) => world.call("TimelineService/Append", { timeline, message_id, ...more });
const grant = (grant) => world.call("AccessService/ChangeAccess", { grant });
const participate = (timeline, change) => world.call("TimelineService/SetParticipants", { timeline, ...change });
const writers = (...users) => ({ add: users.map((user) => ({ user, role: "PARTICIPANT_ROLE_WRITER" })) });

/** Fills a form, sends it, and waits for a text. */
async function ask(tab, values, button, shown, within) {
  await tab.fill(values);
  await tab.click(button);
  await tab.shows(shown, within);
}

before(async () => {
  await Promise.all([world.start(), startBrowser().then((b) => (browser = b))]);
  const items = Array.from({ length: 1000 }, (_, i) => ({ timeline: "big/1", message_id: `m${i + 1}` }));
  items[0].message_id = "9876543210";
  await world.call("TimelineService/AppendBatch", { items });
  for (const id of ["1234567890123", "7"]) await append("big/1", id);
  await world.call("TimelineService/Trim", { timeline: "big/1", first_seq_id: "4" });
});
after(() => Promise.all([browser?.close(), world.stop()]));

test("a message names who lacks it, and says why", async (t) => {
  await participate("conv/r", writers("alice", "bob", "carol", "erin"));
  await append("conv/r", "s1", { sender: "alice" });
  for (const reader of ["bob#phone", "bob#laptop"]) {
    await world.call("TimelineService/Ack", { reader, items: [{ timeline: "conv/r", read_seq_id: "1" }] });
  }
  await participate("conv/r", { ...writers("dave"), remove: ["erin"] });
  await append("conv/r", "s2", { sender: "dave", advance_sender_cursor: true });
  const tab = await open(t, "message?timeline=conv/r&id=s1");
  await tab.shows(/alice sent it Ask bob read Ask carol no receipt Ask dave joined later, at #2 Ask$/);
  await tab.shows(/Stored by 1 of 3 bob Read by 1 of 3 bob$/, ".way");
  await tab.page.getByRole("link", { name: "Ask about carol" }).click();
  await tab.shows(/carol got it in the inbox, but no device has fetched it.* --user=carol/);
  await tab.inspect("lacks");
  await ask(tab, { "For the user": "erin" }, "Explain", /erin was removed/);
  await ask(tab, { "For the user": "bob#phone " }, "Explain", /bob has read it.* --user=bob /);

  await participate("conv/large", writers(...Array.from({ length: 120 }, (_, i) => `u${100 + i}`)));
  await append("conv/large", "m", { sender: "u100" });
  await tab.go("message?timeline=conv/large&seq=1", /u149 no receipt Ask Previous/);
  await tab.click("Next");
  await tab.shows(/Details u150 /);
  await ask(tab, { "For the user": "u219" }, "Explain", /u219 got it in the inbox, but no device/);
});

test("asking again asks again", async (t) => {
  const tab = await open(t, "access?principal=bob&verb=read&timeline=big/1");
  await tab.shows(/No: bob lacks read/);
  await grant({ subject: "bob", verbs: ["read"], scope: "big/" });
  await ask(tab, {}, "Ask", /Yes: bob has read/);

  await append("late/1", "first");
  await tab.go("message?timeline=late/1&id=second", /holds no message id "second"/);
  await append("late/1", "second");
  await ask(tab, {}, "Explain", /SeqId 2 Message id second/);
  await world.call("TimelineService/Trim", { timeline: "late/1", first_seq_id: "3" });
  await ask(tab, {}, "Ask again", /was trimmed/);
  assert.doesNotMatch(await tab.text(), /Its way/);

  await tab.go("timelines?prefix=late/", /late\/1/);
  await append("late/2", "first");
  await ask(tab, {}, "List", /late\/2/);

  await tab.go("timeline?id=late/2", /#1 .*Cursors/);
  await ask(tab, { "Who has read up to SeqId": "#1" }, "Ask", /Ask Nobody/);
  await world.call("TimelineService/Ack", { reader: "zoe", items: [{ timeline: "late/2", read_seq_id: "1" }] });
  await ask(tab, {}, "Ask", /zoe 1 1/);

  await tab.go("trail", /verified the digests/);
  await grant({ subject: "newcomer", verbs: ["read"], scope: "big/" });
  await tab.page.getByRole("link", { name: "Audit trail" }).click();
  await tab.shows(/newcomer/);
});

test("a key for one prefix tries policies there, and puts a removed one back", async (t) => {
  await grant({ subject: "pat", verbs: ["policy", "inspect"], scope: "big/" });
  const policy = {
    prefix: "big/", max_bytes: "1572864", keep_at_least: "2000", acked_by: ["a", "b"], acked_by_all: true,
    cursor_max_idle: "1800s", compact_revisions_after: "172800s",
  };
  await world.call("TimelineService/SetPolicy", { policy });
  t.after(() => world.call("TimelineService/SetPolicy", { policy: { prefix: "big/" } }));
  const stored = async () => (await world.call("TimelineService/ListPolicies")).policies;
  const [tab, old] = [await open(t, "policies", await world.keyOf("pat")), await stored()];
  await tab.shows(/beyond 1\.5 MiB.* at least 2,000\..* idle for 30 min\..* after 2 d\..* Remove/);
  await tab.act("Remove: Remove the policy of big/", {}, /policy remove/, /is removed/);
  const typed = {
    Prefix: "big/", "Trim what is beyond this size": "1.5 MiB", "Always keep so many": "2,000",
    "Trim only what was delivered to": "all readers with a cursor", "and to these readers": "a, b",
    "Remove cursors that are idle for, in hours": "30 min", "Compact revisions after, in hours": "2 d",
  };
  await tab.act("Set a policy", typed, /--max-bytes=1572864 .*-least=2000 .*-idle=30m0s /, /is set/);
  assert.deepEqual(await stored(), old);

  await tab.click("Edit: Edit the policy of big/");
  await tab.fill({ "Trim only what was delivered to": "", "and to these readers": "" });
  await tab.shows(/--acked-by-all=false --acked-by= /, "dialog pre");
  await world.cli(...(await tab.text("dialog pre")).split(" ").slice(1));
  assert.deepEqual(await stored(), [{ ...old[0], acked_by: [], acked_by_all: false }]);
  await ask(tab, { "Remove cursors that are idle for, in hours": "3m" }, "Confirm", /3m is in minutes, not/, "dialog");
  await tab.click("Close");
  await tab.act("Try a policy", { ...typed, Prefix: "conv/" }, /--dry-run/, /^Failed.*needs policy on all timelines/);
});

test("a policy is tried several times, and its errors are in the form's words", async (t) => {
  const tab = await open(t, "policies");
  const newest = "Trim what is beyond the newest so many messages";
  const tries = (values, shown) => ask(tab, values, "Confirm", shown, "dialog .note");
  await tab.click("Try a policy");
  await tries({ Prefix: "big/", [newest]: "990" }, /would trim 9 messages/);
  await tab.fill({ [newest]: "1,000" });
  assert.doesNotMatch(await tab.text("dialog"), /would trim/);
  await tries({}, /would trim 0 messages/);
  await tries({ [newest]: "1,5" }, /^Failed: “Trim what is beyond the newest so many messages”: 1,5 is not a whole/);
  await tries({ [newest]: "9".repeat(30) }, /is too large/);
  await tries({ [newest]: "5", "Trim what is older than, in hours": "1,000 d" },
    /^Failed: “With several limits” must be set with more than one of “Trim what is older than, in hours”, [^_]*$/);
  await tab.inspect("try");
  await tries({ "With several limits": "the first one reached counts", Prefix: "big" }, /so choose “only the timeline/);
  await tries({ Prefix: "" }, /give a prefix/);
  await tries({ "A prefix that does not end in / matches": "all timelines, if it is empty" }, /trim 994 messages/);
});

test("a message is found by what the console prints, and a missing one has its cause", async (t) => {
  const tab = await open(t, "timeline?id=big/1");
  for (const [from, shown] of [
    ["1234567890123", /#1001 [^#]* Participants/], ["#1,000", /#1000 [^#]* Participants/],
    ['"7"', /#1002 [^#]* Participants/], ["1,001", /#1001 [^#]* Participants/], ["7", /#7 [^#]* Participants/],
    ["#50000", /big\/1 ends at #1,002\. .* holds no message id "#50000"/], ["2026-13-45", /no such time as 2026-13-45/],
    ["9876543210", /#1 of "big\/1" was trimmed/],
  ]) await ask(tab, { "From SeqId, time or message id": from }, "Go", shown);
  await tab.inspect("from");

  await tab.go("message?timeline=big/1&seq=5", /Message id m5 /);
  await ask(tab, { "or message id": "m6" }, "Explain", /Message id m6 /);
  await ask(tab, { SeqId: "#1,000" }, "Explain", /Message id m1000 /);
  await ask(tab, { SeqId: "3" }, "Explain", /#3 of "big\/1" was trimmed/);
  await ask(tab, { "or message id": "m2" }, "Explain", /#2 of "big\/1" was trimmed/);
  await ask(tab, { "or message id": "typo" }, "Explain", /holds no message id "typo"/);
  await ask(tab, { SeqId: "five" }, "Explain", /“SeqId”: five is not a whole number/);
  await ask(tab, { SeqId: "" }, "Explain", /Give a SeqId/);
  await tab.go("message?timeline=big/1&seq=5&id=m6", /“or message id” must not be given beside “SeqId”/);
});

test("a refusal names the grant that helps", async (t) => {
  await grant({ subject: "rita", verbs: ["read"] });
  await grant({ subject: "rita", verbs: ["read"], scope: "big/", deny: true });
  const tab = await open(t, "timeline?id=big/1", await world.keyOf("rita"));
  await tab.shows(/needs read on the timeline, where a grant denies that/);
  await tab.go("trail", /^Audit trail .*needs audit on the cluster/);
  await tab.go("backups", /^Backups .*needs audit on the cluster/);
  await grant({ subject: "rita", verbs: ["audit"] });
  await tab.go("trail", /verified the digests/);
});

test("a new key is copied by a button, and an unknown verb is no refusal", async (t) => {
  const tab = await open(t, "access");
  await ask(tab, { "do verb": "Read" }, "Ask", /“do verb”: there is no such verb as Read\. The verbs are read, tail/);
  await ask(tab, { "do verb": "read, append" }, "Ask", /Yes: admin has read .* Yes: admin has append/);
  await tab.inspect("verbs");
  await tab.page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await tab.click("Create a key");
  await ask(tab, { Name: "k", Principal: "kim", "Lifetime in hours": "2,160" }, "Confirm", /in force/, "dialog");
  await ask(tab, {}, "Copy", /Copied/, "dialog");
  await tab.inspect("key");
  const kim = await open(t, "message", await tab.page.evaluate(() => navigator.clipboard.readText()));
  await kim.shows(/kim, by key/, "header");
});

test("a node that hangs holds up no new tab, and gets other advice than a dead one", async (t) => {
  await eventually(() => world.cli("leader", "transfer", "n2"));
  await world.cli("key", "create", "brief", "--principal=kim", "--lifetime=1h");
  const [{ pid }, tab] = [world.nodes[0], await open(t, "overview")];
  await tab.shows(/n2 leads/, "main > .note:not(.bad)");
  process.kill(pid, "SIGSTOP");
  try {
    // No call of this tab times out, so it cannot wait for the node and go on afterwards.
    const fresh = await Tab.open(t, browser, "about:blank");
    await fresh.page.addInitScript((key) => {
      sessionStorage.setItem("token", key);
      AbortSignal.timeout = () => new AbortController().signal;
    }, world.admin);
    await fresh.page.goto(world.url + "#/timelines");
    await fresh.shows(/big\/1/);

    await tab.shows(/n1 was last heard .* It hangs, or its machine or network is down/);
    await tab.shows(/n2 leads/, "main > .note.bad");
    await tab.inspect("hangs");
  } finally {
    process.kill(pid, "SIGKILL");
  }
  await tab.shows(/n1 was last heard .* Its process does not run\. Start it/);
});
