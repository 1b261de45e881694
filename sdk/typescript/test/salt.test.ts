import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { Device, Memory, Replica, type Event, type Message, type Store, type Window } from "@tidemark/device";
import { chainDigest, initialDigest } from "../dist/digest.js";
import { Stage } from "./stage.js";
import { Log, until } from "./support.js";

const key = "tidemark.salt";
const config = { user: "alice", device: "d" };

/** Opens a device that is ready to send. */
async function setUp(t: TestContext, store: Store = new Memory()) {
  const stage = new Stage();
  const events = new Log<Event>();
  const device = await Device.open({ ...config, store, dial: stage.dial, onEvent: events.add });
  t.after(() => device.close());
  await stage.answer("list_cursors", { list_cursors: { history: { cluster_id: "c", epoch: 1 } } });
  return { device, stage, events };
}

test("appends and edits have salts of their own", async (t) => {
  const { device, stage } = await setUp(t);
  await device.send("a", { payload: "4711", attributes: { reply_to: "7" } });
  await device.edit("b", 1, { payload: "4712", replace: true });
  const appended = (await stage.take("append")).append!.attributes!;
  const edited = (await stage.take("revise")).revise!.content!.attributes!;
  assert.deepEqual(Object.keys(appended).sort(), ["reply_to", key]);
  assert.match(appended[key]!, /^[\w-]{22}$/);
  assert.match(edited[key]!, /^[\w-]{22}$/);
  assert.notEqual(appended[key], edited[key]);
});

test("a retry and a second submission keep the salt, and another store has another one", async (t) => {
  const store = new Memory();
  const op = { kind: "append", timeline: "a", id: "m", clientTime: "2026-01-02T03:04:05Z" } as const;
  const first = await setUp(t, store);
  await first.device.submit(op);
  const sent = (await first.stage.take("append")).append;
  await first.device.close();

  const { device, stage, events } = await setUp(t, store);
  const denied = await stage.answer("append", { problem: { title: "PERMISSION_DENIED", status: 403 } });
  assert.deepEqual(denied.append, sent);
  await events.find((e) => e.kind === "outbox" && e.operation.reason);
  await device.discard("a", "m");
  await device.submit(op);
  assert.deepEqual((await stage.take("append")).append, sent);

  const other = await setUp(t);
  await other.device.submit(op);
  assert.notEqual((await other.stage.take("append")).append!.attributes![key], sent!.attributes![key]);
});

test("an app gets its own attributes back", async (t) => {
  const { device, stage, events } = await setUp(t);
  const own = { reply_to: "7" };
  const consumed = new Log<Message>();
  device.consume("a", consumed.add);
  await device.send("a", { payload: "x", attributes: own });
  const window = (observer: Parameters<Device["window"]>[3]) => device.window("a", 0, 9, observer);
  assert.deepEqual((await until(window, () => true)).pending[0]!.attributes, own);
  assert.deepEqual((await until(device.outbox.bind(device), () => true))[0]!.attributes, own);

  const { fan_out: _, ...content } = (await stage.take("append")).append!;
  const m: Message = { ...content, seq_id: "1", server_time: "2026-01-02T03:04:05Z" };
  stage.say({ messages: { messages: [{ ...m, digest: await chainDigest(await initialDigest("a"), m) }] } });
  assert.deepEqual((await consumed.find(() => true)).attributes, own);
  assert.deepEqual((await until(window, (w) => w.pending.length === 0)).messages[0]!.attributes, own);
  assert.deepEqual((await device.messages("a"))[0]!.attributes, own);
  await events.find((e) => e.kind === "arrived");
  assert.ok(!JSON.stringify(events.all).includes(key));
});

test("attributes without room for a salt, and stored operations, are sent as they are", async (t) => {
  const store = new Memory();
  await (await Replica.open(store, config)).submit(0, { kind: "append", timeline: "old", id: "m" });
  const { device, stage } = await setUp(t, store);
  assert.deepEqual((await stage.take("append")).append!.attributes, {});
  for (const [size, keys] of [[4096 - 36, 2], [4096 - 35, 1]] as const) {
    await device.send("of " + size, { attributes: { k: "v".repeat(size) } });
    assert.equal(Object.keys((await stage.take("append")).append!.attributes!).length, keys);
  }
});

test("a message with the cluster's salt ends its operation before the answer does", async (t) => {
  const store = new Memory();
  await (await Replica.open(store, config)).submit(0, { kind: "append", timeline: "a", id: "m" });
  const { device, stage, events } = await setUp(t, store);
  const { fan_out: _, ...content } = (await stage.take("append")).append!;
  const attributes = { [key]: "B".repeat(22) };
  const m: Message = { ...content, attributes, seq_id: "1", server_time: "2026-01-02T03:04:05Z" };
  stage.say({ messages: { messages: [{ ...m, digest: await chainDigest(await initialDigest("a"), m) }] } });
  await events.find((e) => e.kind === "arrived");
  assert.deepEqual(await until(device.outbox.bind(device), () => true), []);
});

test("an edit that merges keeps all but the salt, and shows before it is sent", async (t) => {
  const { device, stage, events } = await setUp(t);
  await device.send("a", { type: "image", payload: "caption", attributes: { file: "cat", alt: "a cat" } });
  const { fan_out: _, ...content } = (await stage.take("append")).append!;
  const m: Message = { ...content, seq_id: "1", server_time: "2026-01-02T03:04:05Z" };
  stage.say({ messages: { messages: [{ ...m, digest: await chainDigest(await initialDigest("a"), m) }] } });
  await events.find((e) => e.kind === "arrived");

  await device.edit("a", 1, { attributes: { alt: "" } });
  const { type, payload, attributes } = (await stage.take("revise")).revise!.content!;
  assert.deepEqual([type, payload, Object.keys(attributes!)], ["image", m.payload, ["file", key]]);
  assert.notEqual(attributes![key], m.attributes![key]);
  const window = await until<Window>((observer) => device.view("a", { count: 1, optimistic: true }, observer), Boolean);
  const [row] = await until(device.timelines.bind(device), Boolean);
  for (const shown of [window.messages[0], row!.pendingNewest]) assert.deepEqual(shown!.attributes, { file: "cat" });
  assert.equal(row!.newest!.attributes!.alt, "a cat");

  await assert.rejects(device.edit("a", 2, { payload: "x" }), /target must be a message that the device has/);
  await assert.rejects(device.edit("a", 1, {}), /content names nothing/);
  await assert.rejects(device.send("a", { replace: true }), /replace goes with an edit only/);
  await device.edit("a", 2, { payload: "x", replace: true });
  await assert.rejects(device.send("a", { merge: true }), /merge goes with an edit only/);
});
