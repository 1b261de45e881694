import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Device, events, lifetimeAttribute, Memory, mentionTag, threadTag, webSocket } from "@tidemark/device";
import type { Dialer, View, Window } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { describeWindow } from "./script.js";
import { nowhere, until } from "./support.js";

const cluster = await startCluster();
after(cluster.stop);

async function conversation(t: TestContext) {
  const user = crypto.randomUUID();
  const timeline = "conv/" + user;
  const settings = { collapsed_threads: false, quiet_reactions: false };
  await cluster.call("SetParticipants", { timeline, add: [{ user }, { user: "other-" + user }], ...settings });
  await cluster.call("Append", { timeline, message_id: "root", sender: "carol", payload: btoa("secret") });
  const open = async (who: string, name: string, dial: Dialer, store = new Memory()) => {
    const device = await Device.open({ user: who, device: name, store, dial });
    t.after(() => device.close());
    return device;
  };
  const shows = (device: Device, view: View, start: string) =>
    until<Window>((observer) => device.view(timeline, view, observer), (w) => describeWindow(w).startsWith(start));
  return { user, timeline, open, shows };
}

async function devicesAgree(t: TestContext, dial: Dialer): Promise<void> {
  const { user, timeline, open, shows } = await conversation(t);
  const main = { withoutReplies: true, count: 9 };
  const thread = { tag: threadTag(1), count: 9 };
  const other = await open("other-" + user, "phone", dial);
  await other.send(timeline, { tags: [thread.tag, mentionTag(user)] });
  await shows(other, thread, "[2]");
  await other.edit(timeline, 2, { payload: "keeps its tags" });
  await other.react(timeline, 1, "👍");
  const store = new Memory();
  const [phone, laptop] = [await open(user, "phone", dial, store), await open(user, "laptop", dial)];
  for (const device of [phone, laptop]) await shows(device, main, "[1 👍=1 replies=1:1:2]");
  await until(laptop.totals.bind(laptop), (totals) => totals.mentions === 1);
  await phone.close();

  const offline = await open(user, "phone", nowhere, store);
  await offline.react(timeline, 1, "👍");
  await offline.markTagRead(timeline, thread.tag, 2);
  assert.deepEqual((await shows(offline, main, "[1 👍=2* replies=1:0:0]")).pending, []);
  await offline.close();
  await open(user, "phone", dial, store);
  await shows(laptop, main, "[1 👍=2* replies=1:0:0]");
  await laptop.unreact(timeline, 1, "👍");
  await other.edit(timeline, 2, { tags: [] });
  await shows(laptop, main, "[1 👍=1 replies=1:0:0]");
  await until(laptop.totals.bind(laptop), (totals) => !totals.mentions);

  const invalid = { reason: "INVALID_ARGUMENT" };
  await assert.rejects(laptop.send(timeline, { tags: ["a\nb"] }), invalid);
  await assert.rejects(laptop.react(timeline, 0, "👍"), invalid);
  assert.throws(() => laptop.view(timeline, { ...thread, ...main }, () => {}), invalid);
}

test("threads, mentions and reactions by WebSocket", (t) => devicesAgree(t, webSocket(cluster.gateway)));

test("threads, mentions and reactions by events", (t) => devicesAgree(t, events(cluster.gateway)));

test("a device with a wrong clock shows a message until it expires, and not after a restart", async (t) => {
  const { user, timeline, open, shows } = await conversation(t);
  await cluster.call("UpdateTimeline", { timeline, set: { [lifetimeAttribute]: "3600" } });
  const { now } = Date;
  let hoursAhead = 5;
  t.mock.method(Date, "now", () => now() + hoursAhead * 3_600_000);
  const store = new Memory();
  const online = await open(user, "phone", webSocket(cluster.gateway), store);
  await shows(online, { count: 9 }, "[1]");
  await online.close();
  for (const left of [1, 0]) {
    const offline = await open(user, "phone", nowhere, store);
    assert.equal((await shows(offline, { count: 9 }, "")).messages.length, left);
    assert.equal((await store.scan("a", "z")).join().includes(btoa("secret")), left > 0);
    await offline.close();
    hoursAhead += 2;
  }
});

test("a like costs an open window no more after many stored ones", async (t) => {
  const { user, timeline, open, shows } = await conversation(t);
  const store = new Memory();
  const scans = t.mock.method(store, "scan");
  const phone = await open(user, "phone", webSocket(cluster.gateway), store);
  const like = async (from: number, to: number) => {
    const attributes = { "tidemark.silent": "", "tidemark.tags": "react/1/like" };
    const items = [];
    for (let n = from; n <= to; n++) items.push({ timeline, message_id: "like" + n, sender: "fan" + n, attributes });
    await cluster.call("AppendBatch", { items: items.map((item) => ({ ...item, fan_out: { recipients: true } })) });
    await shows(phone, { count: 9 }, `[1 like=${to}]`);
  };
  await shows(phone, { count: 9 }, "[1]");
  t.after(phone.view(timeline, { count: 9 }, () => {}));
  await like(1, 300);
  scans.mock.resetCalls();
  // A late answer about the new conversation counts all stored entries once, and may come during any of these likes.
  const likes = 20;
  for (let n = 301; n <= 300 + likes; n++) await like(n, n);
  const records = await Promise.all(scans.mock.calls.map((call) => call.result));
  const each = records.flat().length / likes;
  assert.ok(each < 100, `${each} records were read for a like`);
});
