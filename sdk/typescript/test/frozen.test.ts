import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { openIndexedDB, textOf, type Device, type Dialer, type Phase, type SharedOptions } from "@tidemark/device";
import { Origin, Page } from "./page.js";
import { Stage } from "./stage.js";
import { Log, until } from "./support.js";

/** More seconds than a tab waits for a silent holder. */
const patience = 7;

function setUp(t: TestContext, options: Partial<SharedOptions> = {}) {
  const origin = new Origin();
  const stage = new Stage();
  const hangUps = new Log<true>();
  // No pong is due, however long a test takes.
  const dial: Dialer = (listener) => {
    const conn = stage.dial(listener);
    const close = () => {
      conn.close();
      hangUps.add(true);
    };
    return { ...conn, close, pongTime: 3_600_000 };
  };
  const tabs: { page: Page; opened: Promise<Device> }[] = [];
  t.after(async () => {
    for (const { page } of tabs) page.wake();
    for (const { opened } of tabs) await (await opened).close();
  });
  const begin = () => {
    const page = new Page(origin);
    const opened = page.package.openShared({ user: "alice", device: "d", name: t.name, dial, ...options });
    tabs.push({ page, opened });
    return { page, opened };
  };
  const open = async () => {
    const { page, opened } = begin();
    const device = await opened;
    await reach(device, "online");
    return { page, device };
  };
  /** Returns the texts of the outbox that IndexedDB has. */
  const stored = async () => {
    const records = await (await openIndexedDB(t.name)).scan("o", "p");
    return records.map(([, value]) => textOf(JSON.parse(value)));
  };
  return { stage, hangUps, begin, open, stored };
}

const reach = (device: Device, phase: Phase) => until(device.status.bind(device), (s) => s.phase === phase);

/** Sends, and waits until that is stored. A promise alone would let the test hang. */
const send = (device: Device, payload: string) =>
  until((stored) => (void device.send("room", { payload }).then(stored), () => {}), () => true);

for (const [sleep, wake] of [["freeze", "resume"], ["pagehide", "pageshow"]] as const) {
  test(`a tab gives up the store and its claim on ${sleep}, and is back on ${wake}`, async (t) => {
    const { stage, open, stored } = setUp(t);
    const [holder, next, front] = [await open(), await open(), await open()];
    next.page.stop(sleep);
    holder.page.stop(sleep);
    await send(front.device, "in front");
    assert.equal(stage.open.size, 1);
    await front.device.close();
    holder.page.wake(wake);
    await send(holder.device, "awake");
    assert.deepEqual(await stored(), ["in front", "awake"]);
    next.page.wake(wake);
  });
}

test("a holder that answers keeps the store", async (t) => {
  const { stage, open } = setUp(t);
  const [, front] = [await open(), await open()];
  await front.page.pass(10 * patience);
  await send(front.device, "hello");
  assert.equal(stage.dials, 1);
});

test("a holder that stops without notice loses the store, and spoils nothing when it wakes", async (t) => {
  const { stage, hangUps, open, stored } = setUp(t);
  const [holder, front] = [await open(), await open()];
  holder.page.stop();
  const first = send(front.device, "one");
  await front.page.pass(patience);
  await first;
  await front.device.discard("room", (await until(front.device.outbox.bind(front.device), () => true))[0]!.id);
  await send(front.device, "two");

  // It still takes itself for the holder, and would store "one" again in the place of "two".
  holder.page.readMessages();
  const third = send(holder.device, "three");
  await hangUps.find(() => true);
  holder.page.wake();
  await third;
  await send(front.device, "four");
  assert.deepEqual(await stored(), ["two", "three", "four"]);
  for (const { device } of [holder, front]) {
    await until(device.outbox.bind(device), (all) => all.map(textOf).join() === "two,three,four");
    await reach(device, "online");
  }
  assert.deepEqual([stage.dials, stage.open.size], [2, 1]);
});

test("a holder that wakes does not tell its app that the next one has replaced it", async (t) => {
  const { stage, open, stored } = setUp(t);
  const [holder, front] = [await open(), await open()];
  const [first] = stage.open;
  const phases: Phase[] = [];
  holder.device.status(({ phase }) => phases.push(phase));
  holder.page.stop();
  await front.page.pass(patience);
  await send(front.device, "one");
  first!.frame({ goodbye: { title: "REPLACED", status: 409 } });
  await stored();
  holder.page.wake();
  await send(holder.device, "two");
  assert.deepEqual(phases, ["online", "online"]);
});

test("what a holder has stored just before it stopped is not doubled", async (t) => {
  const { open, stored } = setUp(t);
  const [holder, front] = [await open(), await open()];
  holder.page.stop();
  const sent = send(front.device, "once");
  await front.page.pass(1);
  holder.page.readMessages();
  await until(holder.device.outbox.bind(holder.device), (all) => all.length === 1);
  await front.page.pass(patience);
  await sent;
  holder.page.wake();
  await send(front.device, "next");
  assert.deepEqual(await stored(), ["once", "next"]);
});

test("a tab that has missed the holder's answers while it stood still asks again", async (t) => {
  const { open, stored } = setUp(t);
  const [holder, back] = [await open(), await open()];
  const seen = until(back.device.outbox.bind(back.device), (all) => all.length === 2);
  const sent = send(back.device, "mine");
  back.page.stop();
  await until(holder.device.outbox.bind(holder.device), (all) => all.length === 1);
  await send(holder.device, "other");
  await holder.page.pass(1);
  const later = Date.now() + 1000 * patience;
  t.mock.method(Date, "now", () => later);
  back.page.dropMessages();
  back.page.wake();
  await back.page.pass(1);
  await Promise.all([sent, seen]);
  assert.deepEqual(await stored(), ["mine", "other"]);
});

test("a new tab opens although a tab that stands still was elected", async (t) => {
  const { begin, open } = setUp(t);
  const [holder, next] = [await open(), await open()];
  next.page.stop();
  await holder.device.close();
  const { page, opened } = begin();
  await page.pass(patience + 1);
  await send(await opened, "hello");
});

test("a holder that wakes after a logout leaves the store empty", async (t) => {
  const { open } = setUp(t);
  const [holder, front] = [await open(), await open()];
  holder.page.stop();
  const sent = send(front.device, "secret");
  await front.page.pass(patience);
  await sent;
  await front.device.logout();
  const late = assert.rejects(holder.device.send("room", { payload: "late" }), { reason: "CLOSED" });
  await holder.page.pass(1);
  holder.page.wake();
  await late;
  await holder.device.close();
  assert.deepEqual(await (await openIndexedDB(t.name)).scan("", "\uffff"), []);
});

test("a holder that cannot be fenced out keeps the store, and the status says why nothing is sent", async (t) => {
  const { stage, open, stored } = setUp(t, { store: openIndexedDB });
  const [holder, front] = [await open(), await open()];
  const phases: string[] = [];
  front.device.status(({ phase, error }) => phases.push(`${phase} ${error?.message ?? ""}`.trim()));
  await send(front.device, "before");
  holder.page.stop();
  const sent = send(front.device, "waits");
  await front.page.pass(3 * patience);
  const meanwhile = await until(front.device.status.bind(front.device), () => true);
  assert.equal(meanwhile.phase, "connecting");
  holder.page.dropMessages();
  holder.page.wake();
  await front.page.pass(2);
  await sent;
  assert.deepEqual(phases, ["online", "connecting the tab that holds the store does not answer", "online"]);
  assert.deepEqual([await stored(), stage.dials], [["before", "waits"], 1]);
});
