import assert from "node:assert/strict";
import { after, describe, test, type TestContext } from "node:test";
import { Device, events, Memory, Priority, textOf, toBase64, webSocket } from "@tidemark/device";
import type { Dialer, Event, GatewayFrame, Window } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { Log, until, version1 } from "./support.js";

const cluster = await startCluster();
const transports = { WebSocket: webSocket(cluster.gateway), events: events(cluster.gateway) };
const texts = (w: Window) => w.messages.map(textOf).join(" ");

/** Returns the helpers of a test, with users and a conversation of its own. */
async function setUp(t: TestContext, dial: Dialer) {
  const unique = crypto.randomUUID().slice(0, 8);
  const [alice, bob, conv] = ["alice" + unique, "bob" + unique, "conv/" + unique];
  await cluster.call("SetRecipients", { timeline: conv, add: ["inbox/" + alice, "inbox/" + bob] });
  const append = (timeline: string, ...payloads: string[]) =>
    cluster.call("AppendBatch", {
      items: payloads.map((p) => ({ timeline, message_id: p, sender: "carol", payload: toBase64(p) })),
    });
  const open = async (user: string, name = "phone", store = new Memory()) => {
    const log = new Log<Event>();
    const frames = new Log<GatewayFrame>();
    const tapped: Dialer = (to) => dial({ ...to, frame: (f) => [to.frame(f), frames.add(f)] });
    const device = await Device.open({ user, device: name, store, dial: tapped, onEvent: log.add });
    t.after(() => device.close());
    // The inbox of a new device begins at its newest entry.
    await frames.find((f) => f.caught_up?.timeline === device.inbox);
    const sees = (timeline: string, met: (w: Window) => unknown, count = 100) =>
      until<Window>((observer) => device.window(timeline, 0, count, observer), met);
    return { device, log, frames, sees, store };
  };
  return { alice, bob, conv, append, open };
}

async function conversation(t: TestContext, dial: Dialer) {
  const { alice, bob, conv, open } = await setUp(t, dial);
  const [a, b] = await Promise.all([open(alice), open(bob)]);
  await a.device.follow(conv, Priority.OnScreen);
  await a.device.send(conv, { payload: "one", attributes: { "😀": "x", "\uffee": "y" } });
  await a.device.send(conv, { payload: "two", type: "a\u2028b" });
  await b.sees(conv, (w) => texts(w) === "one two" && w.timeline.unread === 2);
  await b.device.follow(conv, Priority.OnScreen);
  await a.sees(conv, (w) => texts(w) === "one two" && w.pending.length === 0); // an edit needs its message
  await a.device.edit(conv, 1, { payload: "uno" });
  await a.device.recall(conv, 2);
  await b.sees(conv, (w) => texts(w) === "uno " && w.timeline.unread === 1);
  await b.device.markRead(conv, 4);
  await b.sees(conv, (w) => w.timeline.unread === 0 && w.timeline.readAcked === 4 && w.timeline.delivered === 4);
  await a.sees(conv, (w) => texts(w) === "uno " && w.pending.length === 0);
  assert.deepEqual((await b.device.messages(conv)).map(textOf), ["uno", ""]);
  assert.deepEqual([(await a.device.stats()).differences, (await b.device.stats()).differences], [0, 0]);
  const { clockOffset, clockError } = await until(a.device.status.bind(a.device), (s) => s.clockError > 0);
  assert.ok(Math.abs(clockOffset) <= clockError, `${clockOffset} ± ${clockError}`);
}

async function offlineAndRestart(t: TestContext, dial: Dialer) {
  const { alice, conv, append, open } = await setUp(t, dial);
  const before = await open(alice);
  await before.device.follow(conv, Priority.Followed);
  await before.device.setOnline(false);
  for (const payload of ["a", "b", "c"]) await before.device.send(conv, { payload });
  await before.device.close();
  await append(conv, "meanwhile");
  const { device, log, sees } = await open(alice, "phone", before.store);
  await sees(conv, (w) => texts(w) === "meanwhile a b c" && w.pending.length === 0);
  for (const payload of ["d", "e", "f"]) await device.send(conv, { payload }).then(() => device.setOnline(true));
  await sees(conv, (w) => texts(w) === "meanwhile a b c d e f" && w.pending.length === 0);
  assert.equal(log.all.filter((e) => e.kind === "arrived" && e.timeline === conv).length, 7);
  await device.submit({ kind: "append", timeline: conv, id: "meanwhile", payload: "other" });
  await sees(conv, ({ pending: [op] }) => op?.state === "rejected" && op.reason === "MESSAGE_ID_CONFLICT");
}

async function coldStart(t: TestContext, dial: Dialer) {
  const { alice, conv, append, open } = await setUp(t, dial);
  await append(conv, ...Array.from({ length: 300 }, (_, n) => "m" + (n + 1)));
  await cluster.call("Ack", { reader: alice, items: [{ timeline: conv, read_seq_id: "100" }] });
  const { device, sees } = await open(alice);
  await until(device.timelines.bind(device), (all) => all.some((t) => t.id === conv && t.unread === 200));
  await sees(conv, (w) => texts(w) === "m298 m299 m300" && w.older && !w.loading, 3);
  await sees(conv, (w) => w.messages.length === 300 && !w.older, 1000);
}

async function otherMessages(t: TestContext, dial: Dialer) {
  const { alice, conv, append, open } = await setUp(t, dial);
  const before = await open(alice);
  await append(conv, "one", "two");
  await before.device.follow(conv, Priority.Followed);
  const { digest } = (await before.sees(conv, (w) => texts(w) === "one two")).timeline;
  await before.device.close();
  const forge = (value: string) => value.replace(digest, toBase64("another history!"));
  const records = await before.store.scan("", "\uffff");
  await before.store.commit({ deletes: [], puts: new Map(records.map(([key, value]) => [key, forge(value)])) });
  const { device, log, sees } = await open(alice, "phone", before.store);
  await log.find((e) => e.kind === "diverged" && e.from === 2 && e.to === 1);
  await sees(conv, (w) => texts(w) === "one two" && w.timeline.digest === digest);
  await device.setOnline(false);
  await cluster.call("Trim", { timeline: conv, first_seq_id: "2" });
  await append(conv, "three");
  await device.setOnline(true);
  await sees(conv, (w) => texts(w) === "two three" && w.timeline.unread === 2);
}

async function news(t: TestContext, dial: Dialer) {
  const { alice, bob, conv, append, open } = await setUp(t, dial);
  const [a, b] = await Promise.all([open(alice), open(bob)]);
  await append(conv, "hi");
  await a.device.watch([bob], [conv]);
  await a.log.find((e) => e.kind === "news" && e.frame.presence?.devices === 1);
  await b.device.follow(conv, Priority.OnScreen);
  await b.sees(conv, (w) => texts(w) === "hi" && w.timeline.delivered === 1);
  // A pull may have brought the message before the subscription, with which signals begin.
  await b.frames.find((f) => f.opened ?? f.caught_up?.timeline === conv);
  const answer = await a.device.call({ signal: { timelines: [conv], sender: alice, type: "typing" } });
  assert.ok(answer.signalled);
  await b.log.find((e) => e.kind === "news" && e.frame.signal?.type === "typing");
  await a.device.signal(conv, "recording", "voice");
  await b.log.find((e) => e.kind === "news" && e.frame.signal?.sender === alice && textOf(e.frame.signal) === "voice");
  await b.device.markRead(conv, 1);
  await a.log.find((e) => e.kind === "news" && e.frame.receipt?.reader === bob);
  const { problem } = await a.device.call({ verify: { timeline: "" } });
  assert.deepEqual([problem?.title, problem?.metadata?.field], ["INVALID_ARGUMENT", "timeline"]);
  await open(alice);
  await until(a.device.status.bind(a.device), (s) => s.phase === "stopped" && s.error?.reason === "REPLACED");
}

async function consumers(t: TestContext, dial: Dialer) {
  const { alice, append, open } = await setUp(t, dial);
  const { device, sees } = await open(alice);
  const ids = Array.from({ length: 40 }, (_, n) => `${alice}/${n}`);
  const handled = new Log<string>();
  let release!: () => void;
  const released = new Promise<void>((resolve) => (release = resolve));
  device.consume(alice + "/", async (m) => {
    if (m.timeline === ids[0]) await released;
    handled.add(`${m.timeline} ${textOf(m)}`);
  });
  await Promise.all(ids.flatMap((id) => [device.follow(id, Priority.Followed), append(id, "1", "2")]));
  await handled.find(() => handled.all.length === 78);
  release();
  await sees(ids[0]!, (w) => w.timeline.consumed === 2);
  assert.deepEqual(handled.all.slice(78), [ids[0] + " 1", ids[0] + " 2"]);
}

const cases = {
  "a conversation with an edit, a recall and a read mark": conversation,
  "what is sent offline or during a cut arrives once, in order": offlineAndRestart,
  "a new device has the unread count, and scrolls back": coldStart,
  "other messages and a trim are told apart from a gap": otherMessages,
  "presence, signals, receipts, problems, and a second connection": news,
  "of 40 followed timelines, a slow consumer holds up its own": consumers,
};

after(cluster.stop);
for (const version of [1, 2]) {
  describe(`against a gateway, with version ${version}`, { concurrency: true }, () => {
    for (const [transport, newest] of Object.entries(transports)) {
      const dial = version === 1 ? version1(newest) : newest;
      for (const [name, run] of Object.entries(cases)) test(`${transport}: ${name}`, (t) => run(t, dial));
    }
  });
}
