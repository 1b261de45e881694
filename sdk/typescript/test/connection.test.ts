import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { Device, Memory, SignedOut, webSocket, type Options, type Phase } from "@tidemark/device";
import { chainDigest, initialDigest } from "../dist/digest.js";
import { Stage } from "./stage.js";
import { until } from "./support.js";

const page = Object.assign(new EventTarget(), { hidden: false });
Object.assign(globalThis, { addEventListener: page.addEventListener.bind(page), document: page });

/** Opens a device whose timers and wall clock move only when the test says so. */
async function setUp(t: TestContext, options: Partial<Options> = {}, stage = new Stage()) {
  const clock = { now: 1_800_000_000_000 };
  t.mock.timers.enable({ apis: ["setTimeout"] });
  t.mock.method(Date, "now", () => clock.now);
  const device = await Device.open({ user: "alice", device: "d", store: new Memory(), dial: stage.dial, ...options });
  t.after(() => device.close());
  const status = device.status.bind(device);
  const reach = (phase: Phase) => until(status, (s) => s.phase === phase);
  const pass = (millis: number) => ((clock.now += millis), t.mock.timers.tick(millis));
  await reach("online");
  return { device, stage, clock, status, reach, pass };
}

test("a clock that is a year off is measured, and corrects the client time", async (t) => {
  const { device, stage, clock, status, pass } = await setUp(t);
  const year = 365 * 86_400_000;
  pass(100);
  await stage.answer("ping", { pong: { cluster_available: true, clock_millis: String(clock.now - 30 + year) } });
  const { clockOffset, clockError } = await until(status, (s) => s.clockError > 0);
  assert.ok(Math.abs(clockOffset - year) <= clockError && clockError < 60, `${clockOffset - year} ± ${clockError}`);
  await device.send("room", {});
  const [op] = await until(device.outbox.bind(device), () => true);
  assert.equal(Date.parse(op!.clientTime), clock.now + clockOffset);
});

test("a silent gateway is left", async (t) => {
  const { stage, reach, pass } = await setUp(t);
  pass(10_000);
  assert.match((await reach("connecting")).error!.message, /silent/);
  pass(1000);
  await reach("online");
  assert.deepEqual([stage.dials, stage.open.size], [2, 1]);
});

test("a device that has slept connects again", async (t) => {
  const { stage, clock, reach, pass } = await setUp(t);
  await stage.answer("ping", { pong: {} });
  clock.now += 3_600_000;
  pass(20_000);
  assert.match((await reach("connecting")).error!.message, /slept/);
});

test("a goodbye says when to come again, or not to", async (t) => {
  const { device, stage, reach, pass } = await setUp(t);
  stage.say({ goodbye: { title: "OVERLOADED", status: 429, retry_after_millis: 50_000 } });
  pass(49_999);
  await reach("connecting");
  assert.equal(stage.dials, 1);
  pass(1);
  await reach("online");
  stage.say({ goodbye: { title: "REPLACED", status: 409 } });
  pass(3_600_000);
  page.dispatchEvent(new Event("online"));
  assert.equal((await reach("stopped")).error!.reason, "REPLACED");
  await device.setOnline(true);
  await reach("online");
  assert.equal(stage.dials, 3);
});

test("a device does not stop when its own late hello replaces it", async (t) => {
  const { device, stage, reach, pass } = await setUp(t);
  const { welcome } = stage;
  stage.welcome = undefined;
  await device.setOnline(true);
  await until(device.status.bind(device), (s) => s.error);
  stage.welcome = welcome;
  pass(1000);
  await reach("online");
  stage.say({ goodbye: { title: "REPLACED", status: 409 } });
  pass(2000);
  await reach("online");
});

test("the browser's network and visibility count, but not against the app", async (t) => {
  const { device, stage, reach } = await setUp(t);
  page.dispatchEvent(new Event("offline"));
  await reach("offline");
  page.dispatchEvent(new Event("online"));
  await reach("online");
  stage.open.forEach((listener) => listener.closed(new Error("broken")));
  page.dispatchEvent(new Event("visibilitychange"));
  await reach("online");
  await device.setOnline(false);
  page.dispatchEvent(new Event("online"));
  await reach("offline");
  assert.deepEqual([stage.dials, stage.open.size], [3, 0]);
});

test("a token is renewed before it ends, also after a failure to get one", async (t) => {
  const tokens = ["first", undefined, "second"];
  const stage = Object.assign(new Stage(), { welcome: { heartbeat_millis: 20_000, expires_in_millis: "8000" } });
  const { pass } = await setUp(t, { token: async () => tokens.shift() ?? assert.fail("no token") }, stage);
  assert.equal((await stage.take("hello")).hello!.token, "first");
  pass(4000);
  await new Promise(setImmediate);
  pass(2000);
  assert.equal((await stage.take("renew")).renew, "second");
});

test("a token that says SignedOut stops the device, at a renewal and at a connection", async (t) => {
  const stage = Object.assign(new Stage(), { welcome: { heartbeat_millis: 20_000, expires_in_millis: "8000" } });
  const token = t.mock.fn(async () => "token");
  const { device, reach, pass } = await setUp(t, { token }, stage);
  token.mock.mockImplementation(() => Promise.reject(new SignedOut("banned")));
  pass(4000);
  assert.deepEqual((await reach("stopped")).error, { reason: "SIGNED_OUT", message: "banned" });
  await device.setOnline(true);
  await reach("stopped");
  pass(3_600_000);
  page.dispatchEvent(new Event("online"));
  await reach("stopped");
  assert.deepEqual([token.mock.callCount(), stage.dials, stage.open.size], [3, 1, 0]);
  token.mock.restore();
  await device.setOnline(true);
  await reach("online");
});

test("eight calls are under way at most, and those without an answer fail with the connection", async (t) => {
  const { device, stage } = await setUp(t);
  const calls = Promise.allSettled(Array.from({ length: 20 }, () => device.call({ signal: {} })));
  await stage.answer("signal", { signalled: {} });
  assert.equal(stage.requests.all.filter((f) => f.signal).length, 8);
  await device.setOnline(false);
  const outcomes = (await calls).map((call) => (call.status === "fulfilled" ? "answered" : call.reason.reason));
  assert.deepEqual(outcomes, ["answered", ...Array(19).fill("OFFLINE")]);
});

test("an operation is given up by its age, and an invalid one is refused", async (t) => {
  const { device, pass } = await setUp(t, { maxAgeMillis: 5000 });
  const invalid = [
    device.send("", {}), device.send("room", { payload: new Uint8Array(300_000) }), device.recall("room", 0),
    device.send("room", { type: "\ud800" }), device.markRead("room", 1.5), device.follow(device.inbox, 0),
  ];
  await Promise.all(invalid.map((call) => assert.rejects(call, { reason: "INVALID_ARGUMENT" })));
  await device.submit({ kind: "append", timeline: "room", id: "1" });
  const other = device.submit({ kind: "append", timeline: "room", id: "1", payload: "other" });
  await assert.rejects(other, { reason: "MESSAGE_ID_CONFLICT" });
  pass(5000);
  await until(device.outbox.bind(device), ([op]) => op!.state === "rejected" && op!.reason === "GAVE_UP");
});

test("the next attempt goes where a goodbye says, but never without TLS", () => {
  const called: string[] = [];
  let say = (_: { data: unknown }) => {};
  class Socket {
    constructor(url: string) { called.push(url); }
    send() {}
    close() {}
    addEventListener(type: string, listener: (event: { data: unknown }) => void) {
      if (type === "message") say = listener;
    }
  }
  const dial = webSocket("https://a", Socket);
  for (const elsewhere of ["https://b", undefined, "http://c", undefined]) {
    dial({ frame() {}, closed() {} });
    say({ data: JSON.stringify({ goodbye: { metadata: { elsewhere } } }) });
  }
  assert.deepEqual(called, ["a", "b", "a", "a"].map((host) => `wss://${host}/v1/connect`));
});

test("a WebSocket of the app's own is offered version 2 only if it can tell the subprotocol", () => {
  const offers: unknown[] = [];
  class Plain extends EventTarget {
    constructor(_: string, protocol: string) {
      super();
      offers.push(protocol);
    }
  }
  class Telling extends Plain {
    get protocol() {
      return "";
    }
  }
  for (const Socket of [Plain, Telling]) webSocket("https://a", Socket as never)({ frame() {}, closed() {} });
  assert.deepEqual(offers, ["tidemark.v1.json", ["tidemark.v2.json", "tidemark.v1.json", "tidemark.credit"]]);
});

/** Opens a device of version 2 that has stored a push, and has yet to report that. */
async function withMark(t: TestContext) {
  const stage = new Stage();
  t.after(() => stage.say({ goodbye: { title: "REPLACED" } })); // or close would wait for the stopped timers
  const made = await setUp(t, { dial: stage.dial2 }, stage);
  await stage.answer("list_cursors", { list_cursors: { cursors: [{ timeline: "inbox/alice" }] } });
  const m = { timeline: "inbox/alice/d", seq_id: "1" };
  stage.say({ messages: { messages: [{ ...m, digest: await chainDigest(await initialDigest(m.timeline), m) }] } });
  assert.equal((await made.device.messages(m.timeline)).length, 1);
  assert.ok(!stage.requests.all.some((f) => f.report));
  return made;
}

for (const event of ["visibilitychange", "freeze", "pagehide"]) {
  test(`marks are reported at the event ${event}`, async (t) => {
    const { stage } = await withMark(t);
    page.hidden = true;
    page.dispatchEvent(new Event(event));
    page.hidden = false;
    assert.equal((await stage.take("report")).report!.marks![0]!.stored_seq_id, "1");
  });
}

test("going offline waits for the confirmation of the marks, but only for a second", async (t) => {
  const { device, stage, pass } = await withMark(t);
  const left = device.setOnline(false);
  await stage.take("report");
  await new Promise(setImmediate);
  assert.equal(stage.open.size, 1);
  pass(1000);
  await left;
  assert.equal(stage.open.size, 0);
});

test("marks ride on a signal, and one that the cluster would refuse fails at once", async (t) => {
  const { device, stage } = await withMark(t);
  await assert.rejects(device.signal("", "typing"), /timeline must not be empty/);
  await assert.rejects(device.signal("conv/1", "draft", "x".repeat(16_385)), /at most 16 KiB/);
  await device.signal("conv/1", "typing");
  assert.deepEqual(stage.requests.all.slice(-2).map(Object.keys), [["report"], ["signal"]]);
});

test("frames in both directions put a ping off", async (t) => {
  const { device, stage, pass } = await withMark(t);
  const pinged = () => stage.requests.all.some((f) => f.ping);
  await stage.answer("ping", { pong: { cluster_available: true } });
  await stage.answer("subscribe", { done: {} }); // an unanswered request would cause a ping
  pass(15_000);
  await device.signal("conv/1", "typing");
  stage.say({ confirmed: "1" });
  pass(5000);
  assert.equal(pinged(), false);
  pass(15_000);
  assert.equal(pinged(), true);
});
