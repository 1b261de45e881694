// Collapsed threads, levels, deleting, blocks and timers, against a real gateway.

import assert from "node:assert/strict";
import { after, describe, test, type TestContext } from "node:test";
import { Device, events, Memory, mentionTag, textOf, threadTag, toBase64, webSocket } from "@tidemark/device";
import type { Dialer, Event, Timeline, View, Window, wire } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { Log, nowhere, until, version1 } from "./support.js";

const cluster = await startCluster();
after(cluster.stop);

const invalid = { reason: "INVALID_ARGUMENT" };
const texts = (w: Window): string => w.messages.map(textOf).join(" ");
const stores = async (store: Memory, text: string): Promise<boolean> =>
  (await store.scan("a", "z")).join().includes(toBase64(text));

/** Returns the helpers of a test, with ann and bob in a conversation of their own. */
async function setUp(t: TestContext, dial: Dialer, settings: wire.SetParticipantsRequest = {}) {
  const unique = crypto.randomUUID().slice(0, 8);
  const [ann, bob, conv] = ["ann" + unique, "bob" + unique, "conv/" + unique];
  const add = [{ user: ann }, { user: bob }];
  await cluster.call("SetParticipants", { timeline: conv, add, messenger: true, ...settings });
  const append = (sender: string, text: string, ...tags: string[]) => cluster.call("Append", {
    timeline: conv, message_id: crypto.randomUUID(), sender, payload: toBase64(text), fan_out: { recipients: true },
    attributes: tags.length > 0 ? { "tidemark.tags": tags.join("\n") } : {},
  });
  const open = async (name: string, { store = new Memory(), by = dial, user = bob } = {}) => {
    const log = new Log<Event>();
    const device = await Device.open({ user, device: name, store, dial: by, onEvent: log.add });
    t.after(() => device.close());
    const sees = (met: (w: Window) => unknown, view: Partial<View> = {}) =>
      until<Window>((observer) => device.view(conv, { count: 50, ...view }, observer), met);
    const has = async (met: (t: Timeline) => unknown) => (await sees((w) => met(w.timeline), { count: 0 })).timeline;
    const blocks = (...users: string[]) => until(device.blocks.bind(device), (all) => all.join() === users.join());
    await has((timeline) => timeline.dialog ?? timeline.left);
    return { device, log, store, sees, has, blocks };
  };
  const dialog = async () => {
    const list = await cluster.call("ListDialogs", { user: bob, with_hidden: true });
    return (list as wire.ListDialogsResponse).dialogs![0]!;
  };
  return { ann, bob, conv, append, open, dialog };
}

async function readingThreads(t: TestContext, dial: Dialer): Promise<void> {
  const { ann, bob, conv, append, open, dialog } = await setUp(t, dial);
  const [phone, laptop] = [await open("phone"), await open("laptop")];
  await append(bob, "followed");
  await append(ann, "not followed");
  await append(ann, "a", threadTag(2));
  await append(ann, "b", threadTag(1), mentionTag(bob));
  await append(ann, "c", threadTag(1));
  await append(ann, "main");
  await append(ann, "d", threadTag(1));
  for (const { has } of [phone, laptop]) {
    const row = await has((row) => row.complete === 7 && row.unreadReplies === 3 && !row.stale);
    assert.deepEqual([row.unread, row.unreadMentions, textOf(row.newest!)], [5, 1, "main"]);
  }
  await phone.device.close();

  const offline = await open("phone", { store: phone.store, by: nowhere });
  await offline.device.markMainRead(conv, 7);
  await offline.has((row) => row.unread === 3 && row.nextMention === 4);
  await offline.device.markTagRead(conv, threadTag(1), 4);
  const [thread] = await until(offline.device.threads.bind(offline.device), () => true);
  assert.deepEqual([thread?.root, thread?.unread, thread?.unreadMentions, thread?.firstUnread], [1, 2, 0, 5]);
  await offline.device.close();

  const online = await open("phone", { store: phone.store });
  const badges = new Log<number>();
  online.device.totals((totals) => badges.add(totals.badge));
  await laptop.has((row) => row.unread === 2 && row.read === 7 && !row.unreadMentions);
  await online.has((row) => row.threads?.unread === 2);
  assert.deepEqual([(await dialog()).unread, ...new Set(badges.all)], ["2", 2]);
  await laptop.device.markRead(conv, 7);
  await online.has((row) => row.unread === 0);
  assert.equal((await dialog()).unread, "0");
}

async function following(t: TestContext, dial: Dialer): Promise<void> {
  const { ann, conv, append, open } = await setUp(t, dial);
  await append(ann, "root");
  const [phone, laptop] = [await open("phone"), await open("laptop")];
  await laptop.sees((w) => texts(w) === "root" && !w.counting);
  await assert.rejects(phone.device.followThread(conv, 2), invalid);
  await assert.rejects(phone.device.followThread("conv/unknown", 1), invalid);
  await phone.device.followThread(conv, 1);
  await laptop.sees((w) => w.summaries?.[1]?.following);
  await append(ann, "reply", threadTag(1));
  for (const { has } of [phone, laptop]) await has((row) => row.unreadReplies === 1);
  await phone.device.setOnline(false);
  await phone.device.leaveThread(conv, 1);
  await phone.has((row) => row.unread === 1);
  await phone.device.setOnline(true);
  await laptop.sees((w) => w.timeline.unread === 1 && !w.summaries?.[1]?.following);
}

async function manyThreads(t: TestContext, dial: Dialer): Promise<void> {
  const { ann, bob, conv, append, open, dialog } = await setUp(t, dial);
  for (let root = 1; root <= 12; root++) await append(bob, "root");
  await cluster.call("Ack", { reader: bob, items: [{ timeline: conv, floor_seq_id: "13" }] });
  for (let root = 1; root <= 12; root++) await append(ann, "re" + root, threadTag(root), mentionTag(bob));
  const { device, sees, has } = await open("phone");
  const threads = await until(device.threads.bind(device), (all) => all.length === 12);
  await sees((w) => texts(w) === "re1", { tag: threadTag(threads.at(-1)!.root) });
  await device.setOnline(false);
  for (const { root, last } of threads.slice(1)) await device.markTagRead(conv, threadTag(root), last);
  await has((row) => row.unread === 1 && row.unreadMentions === 1);
  await device.setOnline(true);
  await has((row) => row.threads?.unread === 1 && row.unread === 1);
  assert.equal((await dialog()).unread, "1");
}

async function levels(t: TestContext, dial: Dialer): Promise<void> {
  const { conv, open } = await setUp(t, dial);
  const [{ device }, laptop] = [await open("phone"), await open("laptop")];
  for (const level of ["nothing", "mentions", "named-mentions"] as const) {
    await device.setNotificationLevel(conv, level);
    await laptop.has((row) => row.muted && row.notificationLevel === level);
  }
  await device.setNotificationLevel(conv, "everything");
  await laptop.has((row) => !row.muted && !row.notificationLevel);
  await assert.rejects(device.setNotificationLevel(conv, "loud" as never), invalid);
  await assert.rejects(device.updateDialog(conv, { muted: false, notificationLevel: "nothing" }), invalid);
}

async function deleting(t: TestContext, dial: Dialer, removed: boolean): Promise<void> {
  const { ann, bob, conv, append, open } = await setUp(t, dial);
  await append(ann, "a secret");
  const [phone, laptop] = [await open("phone"), await open("laptop")];
  for (const { sees } of [phone, laptop]) await sees((w) => texts(w) === "a secret");
  await phone.device.setOnline(false);
  await (removed ? cluster.call("SetParticipants", { timeline: conv, remove: [bob] }) : phone.device.leave(conv));
  await phone.device.hide(conv);
  await phone.device.setOnline(true);
  await laptop.has((row) => row.left && row.hidden);
  assert.equal(await stores(laptop.store, "a secret"), false);

  await cluster.call("SetParticipants", { timeline: conv, add: [{ user: bob, first_seq_id: "1" }] });
  await append(ann, "new");
  for (const { sees } of [phone, laptop]) await sees((w) => texts(w) === "new" && !w.timeline.hidden && !w.older);
}

async function stayingHidden(t: TestContext, dial: Dialer): Promise<void> {
  const { ann, conv, append, open } = await setUp(t, dial);
  await append(ann, "old");
  const { device, has } = await open("phone");
  await device.hide(conv);
  await has((row) => !row.hiding);
  const trim = async (first: number) => {
    await device.setOnline(false);
    await cluster.call("Trim", { timeline: conv, first_seq_id: String(first) });
    await device.setOnline(true);
    return has((row) => row.floor === first && !row.stale);
  };
  await cluster.call("Append", { timeline: conv, message_id: "s", sender: ann, attributes: { "tidemark.silent": "" } });
  assert.equal((await trim(3)).hidden, true);
  await append(ann, "new");
  await has((row) => row.newest);
  assert.equal((await trim(4)).hidden, undefined);
}

async function blocking(t: TestContext, dial: Dialer): Promise<void> {
  const { ann, bob, conv, append, open } = await setUp(t, dial, { direct: true });
  await append(ann + "#phone", "rude");
  const [phone, laptop, anns] = [await open("phone"), await open("laptop"), await open("phone", { user: ann })];
  await phone.sees((w) => texts(w) === "rude" && w.timeline.direct && !w.blocked);
  await phone.device.setOnline(false);
  for (const user of [bob, "", "ann#phone"]) await assert.rejects(phone.device.block(user), invalid);
  await phone.device.block(ann);
  const flagged = (w: Window) => w.blocked?.join() === "1" && w.timeline.newestBlocked;
  await phone.sees(flagged);
  await phone.device.close();

  const again = await open("phone", { store: phone.store });
  await Promise.all([laptop.blocks(ann), laptop.sees(flagged)]);
  const id = await anns.device.send(conv, { payload: "sorry" });
  await anns.sees((w) => w.pending[0]?.reason === "PERMISSION_DENIED");
  await laptop.device.unblock(ann);
  await again.blocks();
  await anns.device.retry(conv, id);
  await again.sees((w) => texts(w) === "rude sorry" && !w.blocked && !w.timeline.newestBlocked);
}

async function tooManyBlocks(t: TestContext, dial: Dialer): Promise<void> {
  const { bob, open } = await setUp(t, dial);
  const { device, log, blocks } = await open("phone");
  await device.setOnline(false);
  for (const user of ["x", "y"]) await device.block(user);
  const others = Array.from({ length: 999 }, (_, n) => String(1000 + n));
  for (let n = 0; n < 999; n += 100) await cluster.call("UpdateBlocks", { user: bob, block: others.slice(n, n + 100) });
  await device.setOnline(true);
  await log.find((e) => e.kind === "refused" && e.timeline === device.settings);
  await blocks(...others, "x");
  await assert.rejects(device.block("y"), { ...invalid, message: /limit is 1000/ });
}

async function timers(t: TestContext, dial: Dialer): Promise<void> {
  const { ann, conv, append, open } = await setUp(t, dial);
  await append(ann, "old");
  await cluster.call("UpdateTimeline", { timeline: conv, set: { "tidemark.timer": "3600" } });
  const [anns, phone] = [await open("phone", { user: ann }), await open("phone")];
  await anns.has((row) => row.timerSeconds === 3600);
  await anns.device.setOnline(false);
  await anns.device.send(conv, { payload: "promised" });
  await anns.device.send(conv, { payload: "a secret", timerSeconds: 1 });
  await cluster.call("UpdateTimeline", { timeline: conv, remove: ["tidemark.timer"] });
  await anns.device.setOnline(true);
  for (const { sees, has, store } of [anns, phone]) {
    const [old, promised] = (await sees((w) => w.timeline.complete === 4 && texts(w) === "old promised")).messages;
    assert.equal(old!.expires_at, undefined);
    assert.equal(Date.parse(promised!.expires_at!) - Date.parse(promised!.server_time!), 3_600_000);
    await has((row) => row.newest?.seq_id === "2");
    assert.equal(await stores(store, "a secret"), false);
  }
  await phone.has((row) => row.unread === 2);
}

const cases: Record<string, (t: TestContext, dial: Dialer) => Promise<void>> = {
  "the main line and a thread are read apart, also offline": readingThreads,
  "a user follows a thread, and leaves it": following,
  "all unread threads are listed, also without their roots": manyThreads,
  "a level of notifications reaches the other device": levels,
  "delete for me holds after leaving": (t, dial) => deleting(t, dial, false),
  "delete for me holds after a removal": (t, dial) => deleting(t, dial, true),
  "a trim neither ends a hide nor repeats it": stayingHidden,
  "a block that was made offline holds everywhere": blocking,
  "only the block beyond the limit is refused": tooManyBlocks,
  "a message has the timer that its sender saw": timers,
};

const socket = webSocket(cluster.gateway);
const transports = { WebSocket: socket, "events, version 1": version1(events(cluster.gateway)) };
for (const [name, dial] of Object.entries(transports)) {
  describe(name, { concurrency: true }, () => {
    for (const [title, run] of Object.entries(cases)) test(title, (t) => run(t, dial));
  });
}

test("a message and a reply expire on a device that is offline", async (t) => {
  const { ann, bob, conv, append, open } = await setUp(t, socket);
  await append(bob, "root");
  await cluster.call("UpdateTimeline", { timeline: conv, set: { "tidemark.timer": "3600" } });
  await append(ann, "a secret");
  await append(ann, "a secret", threadTag(1));
  const { device, store, sees } = await open("phone");
  await sees((w) => w.messages.length === 3 && w.timeline.unread === 2);
  await device.close();
  const { now } = Date;
  t.mock.method(Date, "now", () => now() + 7_200_000);
  const w = await (await open("phone", { store, by: nowhere })).sees(() => true);
  assert.deepEqual([texts(w), textOf(w.timeline.newest!), w.timeline.unread], ["root", "root", 0]);
  assert.equal(await stores(store, "a secret"), false);
});

test("what the user does offline shows at once, and no call that comes too late or too early fails", async (t) => {
  const { bob, conv, append, open } = await setUp(t, socket);
  await append(bob, "listed");
  const { device, log, sees } = await open("phone");
  const sent = await device.send(conv, { type: "image", payload: "caption", attributes: { file: "cat" } });
  await sees((w) => texts(w) === "listed caption");
  await device.setOnline(false);
  const preview = (text: string) =>
    until<Timeline[]>(device.timelines.bind(device), ([row]) => textOf(row!.pendingNewest ?? row!.newest!) === text);

  await device.edit(conv, 1, { payload: "changed", merge: true });
  await device.edit(conv, 2, { payload: "", merge: true });
  const regret = await device.edit(conv, 2, { payload: "regret", merge: true });
  await sees((w) => texts(w) === "changed regret", { optimistic: true });
  await preview("regret");
  await Promise.all([device.discard(conv, regret), device.discard(conv, regret), device.retry(conv, sent)]);
  await preview("");
  await device.markRead("conv/unknown", 1);
  await log.find((e) => e.kind === "refused" && e.timeline === "conv/unknown" && e.reason === "UNKNOWN_TIMELINE");

  await device.setOnline(true);
  const { messages } = await sees((w) => texts(w) === "changed " && w.pending.length === 0);
  assert.deepEqual([messages[1]!.type, messages[1]!.attributes], ["image", { file: "cat" }]);
});

test("the user changes its mind about messages that are on their way", async (t) => {
  const { bob, conv, open, dialog } = await setUp(t, socket);
  const { device, sees } = await open("phone");
  const rests = (want: string) => sees((w) => texts(w) === want && w.pending.length === 0);
  const rows = (met: (all: Timeline[]) => boolean) => until(device.timelines.bind(device), met);

  const typed = device.prepare({ kind: "append", timeline: conv, payload: "typo" });
  await device.submit(typed);
  await device.submit(JSON.parse(JSON.stringify(typed)));
  await device.amend(conv, typed.id, { payload: "fixed" });
  await rests("fixed");
  await device.amend(conv, typed.id, { payload: "stored" });
  await rests("stored");
  await assert.rejects(device.amend(conv, "absent", { payload: "lost" }), invalid);

  await device.setOnline(false);
  await Promise.all([device.recall(conv, 1), device.recall(conv, 1), device.react(conv, 1, "x")]);
  await device.send(conv, { payload: "bye" });
  await device.hide(conv);
  await rows((all) => all.length === 0);
  await device.setOnline(true);
  await until(device.outbox.bind(device), (all) => all.length === 0);
  await device.sync();
  await rows((all) => all.length === 0);
  assert.equal((await dialog()).hidden, true);
  const { messages } = (await cluster.call("Read", { timeline: conv })) as wire.ReadResponse;
  assert.deepEqual([textOf(messages!.at(-1)!), messages!.at(-1)!.sender], ["bye", bob + "#phone"]);

  await Promise.all([device.leave(conv), device.leave(conv)]);
  await until(device.outbox.bind(device), (all) => all.length === 0);
});
