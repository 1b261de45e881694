import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Device, DeviceError, Memory, textOf, toBase64, webSocket } from "@tidemark/device";
import type { Batch, Dialer, Options, Status, Window, wire } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { Stage } from "./stage.js";
import { Log, nowhere, until } from "./support.js";

const cluster = await startCluster();
after(cluster.stop);
const socket = webSocket(cluster.gateway);

/** File is a store on a disk that may be full, with a lock that another process may take. */
class File extends Memory {
  refuses: (batch: Batch) => boolean = () => false;
  lock: "held" | "free" | "taken" = "held";

  override async commit(batch: Batch): Promise<void> {
    assert.equal(this.lock, "held");
    if (this.refuses(batch)) throw new Error("disk full");
    return super.commit(batch);
  }

  release(): void {
    this.lock = "free";
  }

  reacquire(): void {
    if (this.lock === "taken") throw new Error("locked");
    this.lock = "held";
  }
}

const status = (device: Device, met: (s: Status) => unknown = () => true) => until(device.status.bind(device), met);

/** Opens a device that has the message "a". */
async function setUp(t: TestContext, dial = socket) {
  const user = crypto.randomUUID();
  const conv = "conv/" + user;
  await cluster.cli("participants", conv, "--messenger", "--add", user, "--add", "bob");
  const append = (text: string, more: wire.AppendRequest = { fan_out: { recipients: true } }) =>
    cluster.call("Append", { timeline: conv, message_id: text, sender: "bob", payload: toBase64(text), ...more });
  const store = new File();
  const open = async (more: Partial<Options> = {}) => {
    const device = await Device.open({ user, device: "d", store, dial, ...more });
    t.after(() => device.close());
    return device;
  };
  const texts = async (of: Device, id = conv) => (await of.messages(id)).map(textOf).join("");
  const device = await open();
  await device.sync();
  await append("a");
  await device.sync();
  return { user, conv, store, device, open, append, texts };
}

test("sync brings what was missed, and sends the outbox, the marks and the settings", async (t) => {
  const { user, conv, device: first, open, append, texts } = await setUp(t);
  await first.close();
  const device = await open({ offline: true });
  const { phase, listLoaded, caughtUp } = await status(device);
  assert.deepEqual([phase, listLoaded, caughtUp], ["offline", true, false]);
  await assert.rejects(device.sync(), { reason: "OFFLINE" });
  for (const text of "bcd") await append(text);
  await Promise.all([device.send(conv, { payload: "e" }), device.pin(conv, true), device.setOnline(true)]);
  await device.sync();
  assert.match(await texts(device), /^abcd/);
  const statuses = new Log<Status>();
  device.status(statuses.add);
  await append("f");
  await device.sync();
  await device.markRead(conv, 6);
  await device.sync();
  const listed = JSON.stringify(await cluster.call("ListDialogs", { user }));
  for (const part of [/"pinned":true/, /"read_?seq_?id":"6"/i]) assert.match(listed, part);
  assert.equal(await texts(device), "abcdef");
  assert.ok(statuses.all.every((s) => s.caughtUp));
});

test("sync does not rely on pushes having arrived", async (t) => {
  const deaf: Dialer = (to) => socket({ ...to, frame: (f) => f.messages ?? to.frame(f) });
  const { device, append, texts } = await setUp(t, deaf);
  assert.equal(await texts(device), "a");
  await append("p", { timeline: device.inbox + "/d" });
  await device.sync();
  assert.equal(await texts(device, device.inbox + "/d"), "p");
});

test("sync says why it gives up", async () => {
  const stage = new Stage();
  const device = await Device.open({ user: "a", device: "d", store: new Memory(), dial: stage.dial });
  await assert.rejects(device.sync({ timeoutMillis: 1 }), { reason: "DEADLINE_EXCEEDED" });
  await assert.rejects(device.sync({ timeout: 1 } as never), { reason: "INVALID_ARGUMENT" });
  const causes: Record<string, (abort: AbortController) => unknown> = {
    CANCELLED: (abort) => abort.abort(),
    REPLACED: () => stage.say({ goodbye: { title: "REPLACED", status: 409 } }),
    SUSPENDED: () => device.suspend().then(() => device.resume()),
    CLOSED: () => device.close(),
  };
  for (const [reason, cause] of Object.entries(causes)) {
    await device.setOnline(true);
    await status(device, (s) => s.phase === "online");
    const abort = new AbortController();
    await Promise.all([assert.rejects(device.sync({ signal: abort.signal }), { reason }), cause(abort)]);
  }
});

test("a suspended device lends its store, and resumes with its observers and consumers", async (t) => {
  const { conv, store, device, open, append } = await setUp(t);
  const [windows, statuses, consumed] = [new Log<Window>(), new Log<Status>(), new Log<string>()];
  device.window(conv, 0, 9, windows.add);
  device.status(statuses.add);
  device.consume("conv/", (m) => consumed.add(textOf(m)));
  await Promise.all([device.suspend(), device.resume(), device.suspend(), device.suspend()]);
  assert.equal(store.lock, "free");
  await assert.rejects(device.send(conv, {}), { reason: "SUSPENDED" });
  await device.setOnline(false);
  store.reacquire();
  const extension = await open();
  await append("b");
  await extension.sync();
  await extension.close();
  store.lock = "taken";
  await assert.rejects(device.resume(), { reason: "STORE", message: /locked/ });
  assert.ok((await status(device)).suspended);
  store.release();
  await device.resume();
  await windows.find((w) => w.messages.length === 2);
  await consumed.find((text) => text === "b");
  assert.deepEqual([statuses.all.at(-1)!.phase, statuses.all.at(-1)!.suspended], ["offline", false]);
  assert.ok(statuses.all.every((s) => s.phase !== "failed"));
  await Promise.all([device.suspend(), device.logout()]);
  assert.deepEqual(await store.scan("", "\uffff"), []);
});

test("a suspended device has no socket and no timer", async (t) => {
  const timers = new Set<unknown>();
  t.mock.method(globalThis, "setTimeout", (run: unknown) => timers.add(run) && run);
  t.mock.method(globalThis, "clearTimeout", (run: unknown) => timers.delete(run));
  const stage = new Stage();
  const device = await Device.open({ user: "a", device: "d", store: new File(), dial: stage.dial, maxAgeMillis: 9000 });
  await stage.take("list_cursors");
  stage.say({ signal: { timelines: ["room"], sender: "bob", type: "typing" } });
  await device.send("room", {});
  assert.ok(timers.size >= 4);
  await device.suspend();
  assert.deepEqual([timers.size, stage.open.size], [0, 0]);
});

test("a full disk leaves messages readable, also after opening again, and the device goes on by itself", async (t) => {
  const { conv, store, device: first, open, append, texts } = await setUp(t);
  store.refuses = () => true;
  await append("b");
  const staysReadable = async (device: Device) => {
    assert.match((await status(device, (s) => s.readOnly && s.phase === "offline")).error!.message, /disk full/);
    await assert.rejects(device.send(conv, { payload: "x" }), { reason: "READ_ONLY" });
    await assert.rejects(device.sync(), { reason: "READ_ONLY" });
    await device.setOnline(true);
    assert.equal(await texts(device), "a");
  };
  await staysReadable(first);
  await first.close();
  const device = await open();
  await staysReadable(device);
  const whole = until<Window>((cb) => device.window(conv, 0, 9, cb), (w) => w.messages.length === 2);
  store.refuses = () => false;
  assert.deepEqual((await whole).pending, []);
  assert.equal((await status(device)).readOnly, false);
});

test("a message disappears on time although the disk is full", async (t) => {
  const { conv, store, device, texts } = await setUp(t);
  await device.send(conv, { payload: "b", timerSeconds: 3600 });
  await until(device.outbox.bind(device), (all) => all.length === 0);
  await device.setOnline(false);
  assert.equal(await texts(device), "ab");
  store.refuses = () => true;
  const later = Date.now() + 7_200_000;
  t.mock.method(Date, "now", () => later);
  assert.equal(await texts(device), "a");
});

test("evict makes room on a full disk", async (t) => {
  const { conv, store, device, texts } = await setUp(t);
  await device.markRead(conv, 1);
  await device.setOnline(false);
  const before = await device.usage();
  store.refuses = () => true;
  await assert.rejects(device.send(conv, {}), { reason: "STORE" });
  await assert.rejects(device.evict(conv), { reason: "STORE" });
  assert.equal(await texts(device), "a");
  store.refuses = (batch) => batch.deletes.length === 0;
  await device.evict(conv);
  store.refuses = () => false;
  assert.deepEqual(await store.scan("m" + conv, `m${conv}\uffff`), []);
  assert.ok((await device.usage()).bytes < before.bytes);
  await device.send(conv, {});
});

test("the stored clock offset corrects what is written after a start without a network", async (t) => {
  const { now } = Date;
  t.mock.method(Date, "now", () => now() - 3_600_000);
  const { conv, device: first, open } = await setUp(t);
  await status(first, (s) => s.clockError > 0);
  await first.close();
  const device = await open({ dial: nowhere });
  await device.send(conv, {});
  const [op] = await until(device.outbox.bind(device), () => true);
  assert.ok(Math.abs(Date.parse(op!.clientTime) - now()) < 60_000, op!.clientTime);
});

for (const end of ["close", "logout"] as const) {
  test(`a suspension during ${end} does not bring the device back`, async (t) => {
    const { store, device } = await setUp(t);
    const calls = [device[end](), device.suspend(), device.resume()];
    const outcomes = await Promise.all(calls.map((call) => call.then(() => "done", (error) => error.reason)));
    assert.deepEqual(outcomes, ["done", "CLOSED", "CLOSED"]);
    assert.equal((await store.scan("", "\uffff")).length === 0, end === "logout");
  });
}

test("a sync waits for the resume that was called before it", async (t) => {
  const { device } = await setUp(t);
  await Promise.all([device.suspend(), device.resume(), device.sync()]);
  assert.ok((await status(device)).caughtUp);
});

test("a sync outlasts a failure that may pass", async (t) => {
  let failures = 0;
  const frame = (f: wire.GatewayFrame) =>
    f.list_cursors && failures-- > 0 ? { id: f.id, problem: { title: "NO_LEADER", status: 503 } } : f;
  const { device } = await setUp(t, (to) => socket({ ...to, frame: (f) => to.frame(frame(f)) }));
  failures = 1;
  await device.sync();
  assert.ok(failures < 0);
});

test("a device with a damaged store gives up its lock too", async () => {
  const store = new File();
  const device = await Device.open({ user: "a", device: "d", store, dial: nowhere, offline: true });
  store.refuses = (batch) => {
    if (batch.puts.size > 0) throw new DeviceError("CORRUPT", "torn");
    return false;
  };
  await assert.rejects(device.send("room", {}), { reason: "CORRUPT" });
  await status(device, (s) => s.phase === "failed");
  for (const [call, lock] of [["suspend", "free"], ["resume", "held"], ["suspend", "free"]] as const) {
    await assert.rejects(device[call](), { reason: "CORRUPT" });
    assert.equal(store.lock, lock);
  }
  await device.logout();
  assert.deepEqual(await store.scan("", "\uffff"), []);
});

test("a sync does not wait for the gateway to say that a timeline has nothing new", async (t) => {
  let holding = false;
  const isHeld = ({ caught_up }: wire.GatewayFrame) => holding && caught_up?.seq_id === "0";
  const { device } = await setUp(t, (to) => socket({ ...to, frame: (f) => isHeld(f) || to.frame(f) }));
  holding = true;
  await device.follow(device.settings, 1);
  await device.sync();
  await device.suspend();
  await device.resume();
  await device.sync();
  assert.ok((await status(device)).caughtUp);
});
