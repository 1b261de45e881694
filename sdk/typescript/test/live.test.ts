// The rules of the live observers and of calls, at a gateway that the test plays.

import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { Device, Memory, type DeviceFrame, type Marks } from "@tidemark/device";
import { chainDigest, initialDigest } from "../dist/digest.js";
import { Stage } from "./stage.js";
import { Log, until } from "./support.js";

const settle = () => new Promise(setImmediate);

async function setUp(t: TestContext) {
  let now = 1_800_000_000_000;
  t.mock.timers.enable({ apis: ["setTimeout"] });
  t.mock.method(Date, "now", () => now);
  const stage = new Stage();
  const device = await Device.open({ user: "alice", device: "d", store: new Memory(), dial: stage.dial });
  t.after(() => device.close());
  await stage.answer("list_cursors", { list_cursors: {} });
  const pass = async (millis: number) => {
    await settle();
    now += millis;
    t.mock.timers.tick(millis);
    await settle();
  };
  return { stage, device, pass };
}

test("typing ends by time, by a stop and by a message, and is never the user's own", async (t) => {
  const { stage, device, pass } = await setUp(t);
  const signal = (sender: string, type = "typing") => stage.say({ signal: { timelines: ["conv/1"], sender, type } });
  const seen: string[] = [];
  await device.block("mallory");
  for (const sender of ["carol#phone", "bob", "dan", "alice#laptop", "mallory"]) signal(sender);
  await pass(1000);
  device.typing("conv/1", (users) => seen.push(users.join()));
  await pass(1000);
  signal("bob");
  signal("dan", "typing.stop");
  await pass(2000);
  await pass(2000);
  signal("erin");
  await device.follow("conv/1", 1);
  const m = { timeline: "conv/1", seq_id: "1", sender: "erin#phone" };
  stage.say({ messages: { messages: [{ ...m, digest: await chainDigest(await initialDigest(m.timeline), m) }] } });
  await device.messages("conv/1");
  assert.deepEqual(seen, ["bob,carol,dan", "bob,carol", "bob", "", "erin", ""]);
});

test("a streamed text ends after its last signal and with the connection, and its writer may go on", async (t) => {
  const { stage, device, pass } = await setUp(t);
  await device.follow("conv/1", 1);
  const m = { timeline: "conv/1", seq_id: "1", sender: "bot" };
  stage.say({ messages: { messages: [{ ...m, digest: await chainDigest(await initialDigest(m.timeline), m) }] } });
  await device.messages("conv/1");
  let shown: string | undefined;
  device.window("conv/1", 0, 9, (w) => (shown = w.streamed?.[1]));
  const steps: [payload: string, millis: number, want?: string, type?: string][] = [
    ["1 0 alike", 0, undefined, "Tidemark.stream"], ["1 0 one", 7000, "one"], ["1 3 ", 7000, "one"], ["1 9 gap", 1000],
    ["1 3 two", 1000, "onetwo"], ["1 6 three", 8000], ["1 0 anew", 0, "anew"],
  ];
  for (const [payload, millis, want, type = "tidemark.stream"] of steps) {
    stage.say({ signal: { timelines: ["conv/1"], sender: "bot", type, payload: btoa(payload) } });
    await pass(millis);
    assert.equal(shown, want, payload);
  }
  const offline = device.setOnline(false);
  await pass(1000);
  await offline;
  await pass(0);
  assert.equal(shown, undefined);
});

test("setTyping sends a signal in two seconds, one stop, and nothing offline", async (t) => {
  const { stage, device, pass } = await setUp(t);
  for (const typing of [false, true, true, true, false, false]) {
    void device.setTyping("conv/1", typing);
    await pass(1000);
  }
  await device.setOnline(false);
  await device.setTyping("conv/1", true);
  assert.deepEqual(stage.requests.all.flatMap((f) => f.signal?.type ?? []), ["typing", "typing", "typing.stop"]);
});

test("a user that is dropped and observed again before the gateway hears of it keeps its presence", async (t) => {
  const { stage, device } = await setUp(t);
  const stop = device.presence(["bob"], () => {});
  const { id } = await stage.take("watch");
  stage.say({ presence: { user: "bob", devices: 2 } });
  stop();
  await settle();
  const seen: unknown[] = [];
  const stopAgain = device.presence(["bob"], (online) => seen.push(online));
  await settle();
  stage.say({ id, done: {} });
  await stage.answer("watch", { done: {} });
  stopAgain();
  assert.deepEqual((await stage.answer("watch", { done: {} })).watch!.presence, []);
  device.presence(["bob"], (online) => seen.push(online));
  await settle();
  assert.deepEqual(seen, [{ bob: 2 }, {}]);
});

test("receipts come from all pages, also after a failure, and no page undoes a newer receipt", async (t) => {
  const { stage, device, pass } = await setUp(t);
  const seen = new Log<Record<string, Marks>>();
  device.receipts("conv/1", seen.add);
  await stage.answer("watch", { done: {} });
  stage.say({ receipt: { timeline: "conv/1", reader: "bob", read_seq_id: "2", log_index: "9" } });
  await seen.find((marks) => marks.bob);
  const cursors = [{ reader: "bob", read_seq_id: "5" }, { reader: "bob#phone", delivered_seq_id: "6" }];
  await stage.answer("list_cursors", { list_cursors: { cursors, next_page_token: "more" } });
  await stage.answer("list_cursors", { problem: { status: 503 } });
  await pass(1000);
  const last = await stage.answer("list_cursors", { list_cursors: { cursors: [{ reader: "cy", read_seq_id: "1" }] } });
  assert.equal(last.list_cursors!.page_token, "more");
  assert.deepEqual(await seen.find((m) => m.cy), { bob: { delivered: 6, read: 2 }, cy: { delivered: 1, read: 1 } });
});

test("the marks of a user who has joined later say where they begin", async (t) => {
  const { stage, device } = await setUp(t);
  const seen = new Log<Record<string, Marks>>();
  device.receipts("conv/1", seen.add);
  await stage.answer("watch", { done: {} });
  const cursors = [{ reader: "bob", delivered_seq_id: "3", read_seq_id: "3", from_seq_id: "4" }];
  await stage.answer("list_cursors", { list_cursors: { cursors } });
  assert.deepEqual(await seen.find((m) => m.bob), { bob: { delivered: 0, read: 0, from: 4 } });
  stage.say({ receipt: { timeline: "conv/1", reader: "bob", read_seq_id: "5", from_seq_id: "4", log_index: "9" } });
  assert.deepEqual(await seen.find((m) => m.bob?.read), { bob: { delivered: 5, read: 5, from: 4 } });
});

test("a wish past a limit names it, and changes nothing", async (t) => {
  const { stage, device } = await setUp(t);
  const names = (count: number) => Array.from({ length: count }, (_, n) => "n" + n);
  await assert.rejects(device.watch(["bob"], names(33)), { reason: "INVALID_ARGUMENT", message: /limit is 32/ });
  await assert.rejects(device.watch(["a#b"], []), { reason: "INVALID_ARGUMENT" });
  device.presence(names(1024), () => {});
  assert.throws(() => device.presence(["bob"], () => {}), /limit is 1024/);
  assert.equal((await stage.take("watch")).watch!.presence!.length, 1024);
  const [stop] = names(32).map((id) => device.show(id));
  assert.match(String(await new Promise((refused) => device.show("more", refused))), /limit is 32/);
  stop!();
  device.show("more");
  await device.watch(["n0"], [...names(32), "n0"]);
  await device.watch([], names(33).slice(1));
  await assert.rejects(device.watch(["bob"], []), /would have 1025/);
});

test("a malformed call fails alone, and names its field", async (t) => {
  const { stage, device } = await setUp(t);
  const cases: [unknown, RegExp][] = [
    [{ signal: { payload: "is typing!" } }, /signal.payload .* base64/], [{ signal: { typ: "" } }, /typ is no field/],
    [{ signal: { timelines: "a" } }, /an array/], [{ signal: { type: "\ud800" } }, /Unicode/], [null, /an object/],
    [{ read: { limit: -1 } }, /limit .* uint32/], [{ search: { order: "new" } }, /order .*SEARCH_ORDER/],
    [{ search: { since: "today" } }, /since/], [{ append: { attributes: { a: 1 } } }, /attributes.a/],
    [{}, /exactly one/], [{ read: {}, sync: {} }, /exactly one/], [{ hello: {} }, /hello/],
    [{ append: { payload: "AAAA".repeat(131_060) } }, /512 KiB/],
  ];
  for (const [request, message] of cases) {
    await assert.rejects(device.call(request as DeviceFrame), { reason: "INVALID_ARGUMENT", message });
  }
  const lenient = { read: { timeline: null, limit: "5" }, acceptWithheld: true };
  await Promise.all([device.call(lenient as never), stage.answer("read", { read: {} })]);
  await assert.rejects(device.search({ query: "a" }), { reason: "UNSUPPORTED", message: /--search/ });
});

test("a call that the gateway cannot parse does not stop the device", async (t) => {
  const { stage, device, pass } = await setUp(t);
  const failed = assert.rejects(device.call({ list_blocks: {} }), { reason: "INVALID_ARGUMENT" });
  await stage.take("list_blocks");
  stage.say({ goodbye: { title: "INVALID_ARGUMENT", status: 400 } });
  await Promise.all([failed, pass(1)]);
  assert.equal((await until(device.status.bind(device), () => true)).phase, "online");
});
