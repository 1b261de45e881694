// What travels between a device and a real gateway with version 2 of the protocol.

import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Device, events, Memory, Priority, textOf, toBase64, webSocket } from "@tidemark/device";
import type { DeviceFrame, Dialer, Event, GatewayFrame, Status, Window, wire } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { Log, until } from "./support.js";

const cluster = await startCluster();
after(cluster.stop);

/** Transport returns a Dialer that logs its envelopes. */
type Transport = (t: TestContext, sent: Log<DeviceFrame>) => Dialer;

const bySocket: Transport = (_, sent) =>
  webSocket(cluster.gateway, class extends WebSocket {
    override send(text: string): void {
      sent.add(JSON.parse(text));
      super.send(text);
    }
  });

/** Puts a function before each fetch from the gateway. */
function intercept(t: TestContext, handle: (url: string, body: string, real: () => Promise<Response>) => unknown) {
  const { fetch } = globalThis;
  t.mock.method(globalThis, "fetch", async (url: string, init: RequestInit) =>
    (url.startsWith(cluster.gateway) && handle(url, String(init.body), () => fetch(url, init))) || fetch(url, init));
  return events(cluster.gateway);
}

const byEvents: Transport = (t, sent) => intercept(t, (_, body) => sent.add(JSON.parse(body)));

const partsOf = (f: DeviceFrame): DeviceFrame[] => [f, ...(f.frames ?? [])];
const has = (kind: keyof DeviceFrame) => (f: DeviceFrame) => partsOf(f).some((part) => part[kind]);
const texts = (w: Window): string => w.messages.map(textOf).join(" ");

/** Opens a new device whose list has a conversation with two messages, which bob has read. */
async function setUp(t: TestContext, transport: Transport) {
  const user = crypto.randomUUID();
  const conv = "conv/" + user;
  const append = (text: string) => cluster.call("Append", {
    timeline: conv, message_id: text, sender: "bob", payload: toBase64(text), fan_out: { recipients: true },
  });
  await cluster.call("SetRecipients", { timeline: conv, add: ["inbox/" + user] });
  for (const text of ["a", "b"]) await append(text);
  for (const reader of [user, "bob"]) {
    await cluster.call("Ack", { reader, items: [{ timeline: conv, read_seq_id: "2" }] });
  }
  const [sent, got, log] = [new Log<DeviceFrame>(), new Log<GatewayFrame>(), new Log<Event>()];
  const inner = transport(t, sent);
  // This wrapper knows only the members of version 1.
  const dial: Dialer = (to) => {
    const frame = (f: GatewayFrame) => [got.add(f), to.frame(f)];
    const conn = inner({ frame, closed: (error) => to.closed(error) });
    return { send: (f) => conn.send(f), close: () => conn.close() };
  };
  const device = await Device.open({ user, device: "phone", store: new Memory(), dial, onEvent: log.add });
  t.after(() => device.close());
  await until(device.timelines.bind(device), (all) => all.some(({ id, dialog }) => id === conv && dialog));
  const statuses = new Log<Status>();
  device.status(statuses.add);
  const sees = (met: (w: Window) => unknown) => until<Window>((cb) => device.window(conv, 0, 50, cb), met);
  const show = () => Promise.all([device.follow(conv, Priority.OnScreen), sees((w) => texts(w) === "a b")]);
  return { user, conv, device, append, sent, got, log, statuses, sees, show };
}

async function opening(t: TestContext, transport: Transport): Promise<void> {
  const { conv, append, sent, log, show } = await setUp(t, transport);
  const receipt = (seq: string) => log.find((e) => e.kind === "news" && e.frame.receipt?.timeline === conv &&
    e.frame.receipt.reader === "bob" && e.frame.receipt.read_seq_id === seq);
  sent.all.length = 0;
  await show();
  await receipt("2");
  assert.deepEqual(sent.all.map((f) => [has("open")(f), has("read")(f)]), [[true, true]]);
  await append("c");
  await cluster.call("Ack", { reader: "bob", items: [{ timeline: conv, read_seq_id: "3" }] });
  await receipt("3");
}

async function once(t: TestContext, transport: Transport): Promise<void> {
  const { conv, device, append, sent, got, sees, show } = await setUp(t, transport);
  await show();
  await append("c");
  await sees((w) => texts(w) === "a b c");
  await device.signal(conv, "typing");
  await device.send(conv, { payload: "d" });
  await sees((w) => texts(w) === "a b c d");
  await device.call({ list_cursors: { timeline: conv } });
  assert.deepEqual(got.all.flatMap((f) => f.messages?.messages ?? []).map(textOf), ["c"]);
  assert.deepEqual([sent.all.some(has("signal")), got.all.some((f) => f.signalled)], [true, false]);
  assert.deepEqual(sent.all.filter((f) => has("ack")(f) || has("sync")(f)), []);
}

async function resuming(t: TestContext, transport: Transport): Promise<void> {
  const { conv, device, sent, sees, show } = await setUp(t, transport);
  await show();
  void device.setOnline(false);
  for (const payload of "0123456789") await device.send(conv, { payload });
  sent.all.length = 0;
  await device.setOnline(true);
  await sees((w) => texts(w) === "a b 0 1 2 3 4 5 6 7 8 9");
  const first = sent.all[transport === byEvents ? 1 : 0]!;
  assert.ok(first.history && has("sync_dialogs")(first) && has("open")(first), JSON.stringify(first));
  assert.equal(partsOf(first).filter((f) => f.append).length, 10);
}

async function largeOutbox(t: TestContext, transport: Transport): Promise<void> {
  const { conv, device, got, sees } = await setUp(t, transport);
  await device.setOnline(false);
  // JSON makes six bytes of each of these.
  const attributes = { note: "\x01".repeat(4000) };
  const ids: string[] = [];
  for (let n = 0; n < 20; n++) ids.push(await device.send(conv, { attributes, payload: "x".repeat(n < 2 ? 1 : 8000) }));
  ids.push(await device.send(conv, { attributes, payload: new Uint8Array(256 << 10) }));
  await device.setOnline(true);
  const { messages } = await sees((w) => w.messages.length === 23);
  assert.deepEqual(messages.slice(2).map((m) => m.message_id), ids);
  assert.deepEqual(got.all.filter((f) => f.goodbye ?? f.problem), []);
}

async function closing(t: TestContext, transport: Transport): Promise<void> {
  const { user, conv, device, append, sees } = await setUp(t, transport);
  await append("c");
  await sees((w) => texts(w) === "a b c");
  await device.markRead(conv, 3);
  await device.close();
  const answer = await cluster.call("ListCursors", { reader: user, timelines: [conv] });
  assert.equal((answer as wire.ListCursorsResponse).cursors?.[0]?.read_seq_id, "3");
}

async function marksFirst(t: TestContext, transport: Transport): Promise<void> {
  const { user, conv, device, append, sees } = await setUp(t, transport);
  const read = async () => {
    const { list_cursors } = await device.call({ list_cursors: { reader: user, timelines: [conv] } });
    return list_cursors?.cursors?.[0]?.read_seq_id;
  };
  for (const text of ["c", "d"]) await append(text);
  await sees((w) => texts(w) === "a b c d");
  await device.markRead(conv, 3);
  const beforeCall = await read();
  await device.markRead(conv, 4);
  await device.forget(conv);
  assert.deepEqual([beforeCall, await read()], ["3", "4"]);
}

for (const [name, transport] of Object.entries({ WebSocket: bySocket, events: byEvents })) {
  test(`${name}: one frame opens a conversation, with its page, marks and receipts`, (t) => opening(t, transport));
  test(`${name}: a message comes once, an own one never, and typing has no answer`, (t) => once(t, transport));
  test(`${name}: the first requests have the list, the screen and ten messages`, (t) => resuming(t, transport));
  test(`${name}: a large outbox stays within the bounds of frames`, (t) => largeOutbox(t, transport));
  test(`${name}: the cluster has the read mark when the device has closed`, (t) => closing(t, transport));
  test(`${name}: a read mark leaves before a call, and before forget`, (t) => marksFirst(t, transport));
}

test("WebSocket: a refused hello leaves its messages queued", async (t) => {
  let refused = false;
  const { conv, device, append, statuses, sees } = await setUp(t, () =>
    webSocket(cluster.gateway, class extends WebSocket {
      override send(text: string): void {
        super.send(refused ? text.replace('"phone"', `"${"x".repeat(1000)}"`) : text);
      }
    }));
  await device.setOnline(false);
  for (const payload of "12") await device.send(conv, { payload });
  refused = true;
  await device.setOnline(true);
  await statuses.find((s) => s.phase === "stopped");
  const { pending } = await sees(() => true);
  assert.deepEqual(pending.map((op) => [op.state, op.attempts]), [["queued", 0], ["queued", 0]]);
  await append("c");
  refused = false;
  await device.setOnline(true);
  await sees((w) => texts(w) === "a b c 1 2");
});

test("WebSocket: a subclass that takes one subprotocol, as its type says, gets version 1", async (t) => {
  const { statuses, show } = await setUp(t, () =>
    webSocket(cluster.gateway, class extends WebSocket {
      constructor(url: string, protocol: string) {
        super(url, [protocol, "key-for-a-proxy"]);
      }
    }));
  await show();
  assert.equal(statuses.all.at(-1)!.receiptsOnScreen, false);
});

test("events: a route that is missing, or whose preflight fails, leads to version 1", async (t) => {
  for (const fail of [() => new Response("", { status: 404 }), () => Promise.reject(new TypeError("CORS"))]) {
    await t.test(async (t) => {
      const { statuses, show } = await setUp(t, () => intercept(t, (url) => url.includes("/session/") && fail()));
      await show();
      assert.equal(statuses.all.at(-1)!.receiptsOnScreen, false);
    });
  }
});

test("events: a message and a call that miss the stream go again, and the app sees no break", async (t) => {
  let missing = false;
  const headers = { "Content-Type": "application/problem+json" };
  const miss = () => new Response('{"title":"INVALID_ARGUMENT","status":400}', { status: 400, headers });
  const transport = () => intercept(t, (url) => missing && url.includes("/frames") && miss());
  const { conv, device, log, statuses, sees, show } = await setUp(t, transport);
  await show();
  missing = true;
  await device.send(conv, { payload: "c" });
  const answer = await device.call({ list_cursors: { timeline: conv } });
  await sees((w) => texts(w) === "a b c");
  assert.ok(answer.list_cursors);
  assert.deepEqual(log.all.filter((e) => e.kind === "outbox" && e.operation.maybe), []);
  assert.deepEqual(statuses.all.filter((s) => s.phase !== "online"), []);
});

test("events: a stream that has reached its age is replaced, and the app sees no break", async (t) => {
  const streams = new Log<TransformStreamDefaultController>();
  const tap = ({ body }: Response) => new Response(body!.pipeThrough(new TransformStream({ start: streams.add })));
  const transport = () => intercept(t, (url, _, real) => url.includes("/session/") && real().then(tap));
  const { conv, device, append, statuses, sees, show } = await setUp(t, transport);
  await show();
  streams.all[0]!.enqueue(Buffer.from('event: frame\ndata: {"goodbye":{"title":"RENEWAL"}}\n\n'));
  await append("c");
  await device.send(conv, { payload: "d" });
  await sees((w) => texts(w) === "a b c d");
  assert.equal(streams.all.length, 2);
  assert.deepEqual(statuses.all.filter((s) => s.phase !== "online" || !s.receiptsOnScreen), []);
});
