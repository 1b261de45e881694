// What screens observe at a real gateway, in one tab and in several.

import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Device, events, Memory, openShared, Priority, webSocket } from "@tidemark/device";
import type { DeviceFrame, Dialer, Event, Marks, Options, Window } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { Log, until, version1 } from "./support.js";

const cluster = await startCluster({ flags: ["--search"] });
after(cluster.stop);
const socket = webSocket(cluster.gateway);
const transports = { socket, events: events(cluster.gateway), "version 1": version1(events(cluster.gateway)) };

const list = (device: Device) => until(device.timelines.bind(device), () => true);
const reaches = (device: Device, priority: Priority) =>
  until(device.timelines.bind(device), ([row]) => row?.priority === priority);

/** Makes a conversation in which Bob has written and read one message. */
async function setUp(t: TestContext, dial: Dialer = socket) {
  const [ann, bob, conv] = ["ann-", "bob-", "conv/"].map((p) => p + crypto.randomUUID()) as [string, string, string];
  await cluster.cli("participants", conv, "--messenger", "--add", ann, "--add", bob);
  const closing = (device: Device) => {
    t.after(() => device.close());
    return device;
  };
  const open = (more: Partial<Options> = {}) =>
    Device.open({ user: ann, device: "d", store: new Memory(), dial, ...more }).then(closing);
  const tab = (onEvent?: Options["onEvent"]) => openShared({ user: ann, device: "d", dial, onEvent }).then(closing);
  const other = await open({ user: bob, dial: socket });
  const write = async () => {
    await other.send(conv, { payload: "lunch" });
    await other.sync();
    await until(other.outbox.bind(other), (all) => all.length === 0);
    await other.markRead(conv, 99);
    await other.sync();
  };
  await write();
  /** Observes Bob. `shows` waits until he is online, is typing, and has read so far. */
  const screen = (device: Device) => {
    const now = { online: {} as Record<string, number>, typing: [] as string[], marks: {} as Record<string, Marks> };
    const changes = new Log<unknown>();
    const stops = [
      device.presence([bob], (online) => changes.add((now.online = online))),
      device.typing(conv, (typing) => changes.add((now.typing = typing))),
      device.receipts(conv, (marks) => changes.add((now.marks = marks))),
    ];
    const shows = async (read: number) => {
      const typing = setInterval(() => other.signal(conv, "typing").catch(() => {}), 50); // a signal may be lost
      const met = () => now.online[bob] === 1 && now.typing[0] === bob && now.marks[bob]?.read === read;
      await changes.find(met).finally(() => clearInterval(typing));
    };
    return { now, shows, stop: () => stops.forEach((stop) => stop()) };
  };
  return { ann, bob, conv, other, open, tab, write, screen };
}

for (const [name, dial] of Object.entries(transports)) {
  test(`${name}: live observers outlast a reconnection and a suspension`, async (t) => {
    const { open, write, screen } = await setUp(t, dial);
    const device = await open();
    const { now, shows, stop } = screen(device);
    await shows(1);
    await device.setOnline(false);
    await write();
    assert.deepEqual([now.online, now.typing], [{}, []]);
    await device.setOnline(true);
    await shows(2);
    await device.suspend();
    await write();
    assert.deepEqual([now.online, now.typing], [{}, []]);
    await device.resume();
    await shows(3);
    stop();
    await reaches(device, Priority.Background);
  });

  test(`${name}: a device searches through its gateway`, { timeout: 60_000 }, async (t) => {
    const { conv, open } = await setUp(t, dial);
    const device = await open();
    await device.sync();
    await assert.rejects(device.search({ query: "lunch", page_size: 101 }), { reason: "INVALID_ARGUMENT" });
    const search = async () => (await device.search({ query: "lunch", timeline: conv })).hits ?? [];
    while ((await search()).length === 0) await device.sync(); // the index follows the log
    assert.equal((await search())[0]!.timeline, conv);
  });
}

test("the receipts of an open conversation cost no request", async (t) => {
  const sent: DeviceFrame[] = [];
  const { open, screen } = await setUp(t, (listener) => {
    const conn = socket(listener);
    return { ...conn, send: (f) => sent.push(f) && conn.send(f) };
  });
  await screen(await open()).shows(1);
  assert.deepEqual(sent.filter((f) => f.list_cursors?.timeline || f.watch?.receipts?.length), []);
});

test("each tab gets what it has asked for, also from the next holder", async (t) => {
  const { bob, conv, tab, write, screen } = await setUp(t);
  const news = new Log<Event>();
  const [a, b] = [await tab(), await tab()];
  const first = screen(a);
  await first.shows(1);
  const second = screen(b);
  await second.shows(1);
  first.stop();
  const c = await tab(news.add);
  await c.watch([bob], []);
  await news.find((e) => e.kind === "news" && e.frame.presence?.devices === 1);
  await c.follow(conv, Priority.Followed);
  await a.follow(conv, Priority.Background);
  assert.equal((await list(a))[0]!.priority, Priority.OnScreen);
  const crowd = Array.from({ length: 1024 }, (_, n) => "n" + n);
  assert.match(String(await new Promise((refused) => c.presence(crowd, () => {}, refused))), /limit is 1024/);
  await a.close();
  await write();
  await Promise.all([second.shows(2), c.sync()]);
  await b.follow(conv, Priority.Background);
  second.stop();
  await reaches(c, Priority.Followed);
});

test("a suspended tab holds no lock, leaves the others running, and hears of a logout", async (t) => {
  const { ann, tab, write, screen } = await setUp(t);
  const [a, b] = [await tab(), await tab()];
  const { shows } = screen(a);
  await a.suspend();
  await b.sync();
  await b.suspend();
  assert.ok(!JSON.stringify(await navigator.locks.query()).includes(ann));
  await write();
  await a.resume();
  await shows(2);
  await a.logout();
  await until(b.status.bind(b), (s) => s.phase === "failed");
  await assert.rejects(b.resume(), { reason: "CLOSED" });
});

test("what was shown when the app ended returns to its priority", async (t) => {
  const { conv, open } = await setUp(t);
  const store = new Memory();
  const device = await open({ store });
  await device.follow(conv, Priority.Followed);
  device.show(conv);
  await reaches(device, Priority.OnScreen);
  await device.close();
  await reaches(await open({ store, offline: true }), Priority.Followed);
});

test("the list has only conversations, and has them when the status says that it is loaded", async (t) => {
  const { conv, open } = await setUp(t);
  const device = await open({ offline: true });
  let rows: string[] = [];
  device.timelines((all) => (rows = all.map(({ id }) => id)));
  const loaded = new Promise((resolve) => device.status((s) => s.listLoaded && resolve(rows)));
  await device.set("theme", "dark");
  await device.follow("conv/none", Priority.OnScreen);
  await device.setOnline(true);
  assert.deepEqual(await loaded, [conv]);
  await device.setOnline(false);
  const id = await device.send("conv/none", {});
  await list(device);
  assert.deepEqual(rows, [conv, "conv/none"]);
  await device.discard("conv/none", id);
  await list(device);
  assert.deepEqual(rows, [conv]);
});

test("receipts stay through a takeover and a suspension without a network", async (t) => {
  const { bob, tab, screen } = await setUp(t);
  const [a, b] = [await tab(), await tab()];
  const { now, shows } = screen(b);
  await shows(1);
  await b.setOnline(false);
  for (const change of [() => a.close(), () => b.suspend().then(() => b.resume())]) {
    await change();
    await list(b);
    assert.equal(now.marks[bob]?.read, 1);
  }
});

test("what a suspended tab says of the network holds for all when it resumes", async (t) => {
  const { tab } = await setUp(t);
  const [a, b] = [await tab(), await tab()];
  for (const online of [false, true]) {
    await Promise.all([b.suspend(), b.setOnline(online), b.resume()]);
    await until(a.status.bind(a), (s) => s.phase === (online ? "online" : "offline"));
  }
});

test("a tab hears of a logout while it suspends", async (t) => {
  const { tab } = await setUp(t);
  const [a, b] = [await tab(), await tab()];
  await a.setOnline(false);
  await Promise.all([b.suspend(), a.logout()]);
  await until(b.status.bind(b), (s) => s.phase === "failed");
  await assert.rejects(b.resume(), { reason: "CLOSED" });
});

test("a window has the streamed text of a message's own sender, until its recall", async (t) => {
  const { bob, conv, open, other } = await setUp(t);
  const device = await open();
  const stream = (sender: string, piece: string | Uint8Array) => {
    const payload = Buffer.from(piece).toString("base64");
    const signal = { timelines: [conv], sender, type: "tidemark.stream", payload };
    cluster.call("Signal", signal, "SessionService").catch(() => {});
  };
  device.show(conv);
  const window = (holds: (w: Window) => unknown) =>
    until<Window>((o) => device.window(conv, 0, 9, o), (w) => !!holds(w));
  let payload: string | Uint8Array = new TextEncoder().encode("1 0 café").slice(0, -1);
  const repeating = setInterval(() => {
    stream("mallory", "1 0 a longer, forged text");
    stream(bob, payload);
  }, 200);
  t.after(() => clearInterval(repeating));
  assert.deepEqual((await window((w) => w.streamed)).streamed, { 1: "caf" });
  payload = "1 2 fé noir";
  await window((w) => w.streamed?.[1] === "café noir");
  await other.recall(conv, 1);
  assert.equal((await window((w) => w.messages[0]?.revision)).streamed, undefined);
});
