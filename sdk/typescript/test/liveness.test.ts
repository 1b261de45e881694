import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { Device, events, Memory, webSocket, type Dialer, type GatewayFrame } from "@tidemark/device";
import { inTime } from "../dist/feed.js";
import { Patience } from "../dist/liveness.js";
import { Stage } from "./stage.js";
import { Log, until } from "./support.js";

const settle = () => new Promise(setImmediate);

/** Stops the clock, and returns a function that lets seconds pass. */
function stopClock(t: TestContext) {
  let now = 1_800_000_000_000;
  t.mock.timers.enable({ apis: ["setTimeout"] });
  t.mock.method(Date, "now", () => now);
  return async (seconds: number) => {
    for (let n = 0; n < seconds; n++) {
      await settle();
      now += 1000;
      t.mock.timers.tick(1000);
    }
    await settle();
  };
}

const open = (dial: Dialer) => Device.open({ user: "alice", device: "d", store: new Memory(), dial });

/** Opens an idle device at a gateway with a heartbeat of five minutes. */
async function setUp(t: TestContext) {
  const pass = stopClock(t);
  const stage = Object.assign(new Stage(), { welcome: { heartbeat_millis: 300_000 } });
  const device = await open(stage.dial);
  t.after(() => device.close());
  const greet = async () => {
    await stage.answer("ping", { pong: { cluster_available: true } });
    await stage.answer("list_cursors", { list_cursors: { cursors: [{ timeline: "inbox/alice" }] } });
    await stage.answer("subscribe", { done: {} });
    stage.requests.all.length = 0;
  };
  await greet();
  const ask = (payload = "") => void device.call({ append: { payload } }).catch(() => {});
  /** Returns after how many seconds of silence the connection ends, and makes the next one. */
  const lasts = async () => {
    let seconds = 0;
    for (const [conn] = stage.open; stage.open.has(conn!) && seconds < 299; seconds++) await pass(1);
    stage.requests.all.length = 0;
    await device.setOnline(true);
    await greet();
    return seconds;
  };
  return { stage, pass, ask, lasts };
}

test("an idle connection is silent for a whole heartbeat", async (t) => {
  const { stage, pass } = await setUp(t);
  await pass(299);
  assert.equal(stage.requests.all.length, 0);
  await pass(1);
  assert.ok(stage.requests.all[0]?.ping);
});

test("an unanswered request causes pings, and the connection lasts while those are answered", async (t) => {
  const { stage, pass, ask, lasts } = await setUp(t);
  ask();
  for (let n = 0; n < 5; n++) {
    await pass(3);
    await stage.answer("ping", { pong: {} });
  }
  assert.deepEqual([stage.dials, await lasts()], [1, 8]);
});

test("each silent connection doubles the patience, and a good minute halves it", async (t) => {
  const { stage, pass, ask, lasts } = await setUp(t);
  for (const seconds of [8, 13, 23]) {
    ask();
    assert.equal(await lasts(), seconds);
  }
  for (let n = 0; n < 3; n++) {
    await pass(60);
    ask();
    await stage.answer("append", { append: {} });
  }
  ask();
  assert.equal(await lasts(), 8);
});

test("a large request has time to leave", async (t) => {
  const { ask, lasts } = await setUp(t);
  ask("A".repeat(199_000));
  assert.equal(await lasts(), 8 + 50);
});

test("an announced frame has time to arrive", async (t) => {
  const { stage, lasts } = await setUp(t);
  stage.say({ coming_bytes: 200_000 });
  assert.equal(await lasts(), 8 + 50);
});

test("a WebSocket asks for announcements only in version 2", async (t) => {
  for (const version of [1, 2]) {
    const sent = new Log<string>();
    class Socket extends EventTarget {
      opening = setImmediate(() => this.dispatchEvent(new Event("open")));
      protocol = `tidemark.v${version}.json`;
      send = sent.add;
      close() {}
    }
    const device = await open(webSocket("http://127.0.0.1", Socket as never));
    t.after(() => device.close());
    assert.equal((await sent.find(() => true)).includes("announce_large"), version === 2);
  }
});

test("each part of a large event keeps a stream alive", async (t) => {
  const pass = stopClock(t);
  let write: (text: string) => void = () => {};
  const body = new ReadableStream({ start: (to) => void (write = (text) => to.enqueue(Buffer.from(text))) });
  t.mock.method(globalThis, "fetch", async (url: string, init: { body: string }) => {
    if (!url.includes("/session/events")) return new Response();
    const welcome: GatewayFrame = { id: JSON.parse(init.body).id, welcome: { heartbeat_millis: 25_000 } };
    write(`event: stream\ndata: {"id":"1"}\n\nevent: frame\ndata: ${JSON.stringify(welcome)}\n\n`);
    return new Response(body);
  });
  const device = await open(events("http://127.0.0.1"));
  t.after(() => Promise.all([device.close(), pass(1)]));
  await until(device.status.bind(device), (s) => s.phase === "online");
  const errors: string[] = [];
  device.status(({ error }) => error && errors.push(error.message));
  write("event: frame\ndata: {");
  for (let n = 0; n < 20; n++) {
    await pass(5);
    write(" ");
  }
  assert.equal(errors.length, 0);
  await pass(15);
  assert.match(errors[0]!, /silent/);
});

test("a POST has time for its bytes, and twice as much after it was late", async (t) => {
  const pass = stopClock(t);
  const patience = new Patience();
  for (const seconds of [80, 160]) {
    const began = Date.now();
    const failed = inTime(patience, 200_000, new Promise(() => {})).catch(() => Date.now() - began);
    await pass(200);
    assert.equal(await failed, 1000 * seconds);
  }
});
