// The hooks run against `tidemark dev --secure --users`, with the tokens of `tidemark token`.

import assert from "node:assert/strict";
import { join } from "node:path";
import { after, test } from "node:test";
import { Device, Memory, Priority, seqOf, webSocket, type Event, type Options, type View } from "@tidemark/device";
import {
  useList, usePresence, useReceipts, useStatus, useTyping, useWindow, type GrowingWindow,
} from "@tidemark/device/react";
import { startCluster } from "./cluster.js";
import { Screen } from "./render.js";
import { until } from "./support.js";

const cluster = await startCluster({ secure: true, flags: ["--users=ann,bob,ann", "--search"] });
after(cluster.stop);
const lobby = "conv/lobby";
let devices = 0;

interface Scope {
  after(cleanup: () => unknown): void;
}

async function open(t: Scope, name: string, options: Partial<Options> = {}): Promise<Device> {
  const token = (await cluster.cli("token", name, "--data-dir", join(cluster.ca, "../.."))).trim();
  const dial = webSocket(cluster.gateway.replace("https", "http"));
  const device = await Device.open({
    user: "user:" + name, device: `d${++devices}`, store: new Memory(), dial, token: () => token, ...options,
  });
  t.after(() => device.close());
  return device;
}

const ann = await open({ after }, "ann");
for (let n = 1; n <= 160; n++) await ann.send(lobby, { type: "text", payload: `word${n}` });
await ann.sync();

const spans = (first: number, last: number) => ({ window, messages }: GrowingWindow): boolean =>
  !window?.loading && messages.length === last - first + 1 && seqOf(messages[0]!) === first;

test("the list is never loaded without its rows, and a user is refused nothing", async (t) => {
  const events: Event[] = [];
  const bob = await open(t, "bob", { offline: true, onEvent: (event) => events.push(event) });
  const results = new Screen(t, () => ({ ...useList(), ...useStatus() })).render(null, bob);
  assert.equal((await results.find((r) => r.phase === "offline")).loaded, false);
  await bob.setOnline(true);
  assert.deepEqual((await results.find((r) => r.loaded)).timelines.map((row) => row.id), [lobby]);
  await results.find((r) => r.caughtUp);
  assert.deepEqual(events.filter((event) => event.kind === "refused"), []);
});

test("a window grows by one page at a time, and is never empty meanwhile", async (t) => {
  const bob = await open(t, "bob", { maxBehind: 10 });
  const screen = new Screen(t, (view: Partial<View>) => useWindow(lobby, view));
  const { older } = await screen.render({}, bob).find(spans(111, 160));
  const growing = screen.render({ count: 50 }, bob);
  older();
  older();
  await growing.find(spans(61, 160));
  assert.ok(growing.all.every((r) => r.messages.length >= 50));

  const around = screen.render({ around: 20, count: 2, after: 3 }, bob);
  (await around.find(spans(19, 23))).newer();
  (await around.find(spans(19, 73))).older();
  assert.equal((await around.find(spans(1, 73))).window!.older, false);
});

test("offline, the stored side of a window grows although the other one is loading", async (t) => {
  const bob = await open(t, "bob", { maxBehind: 10 });
  const screen = new Screen(t, (view: Partial<View>) => useWindow(lobby, view));
  await bob.sync();
  await bob.evict(lobby);
  await screen.render({ around: 20, count: 1, after: 80 }, bob).find(spans(20, 100));
  await bob.setOnline(false);
  for (const [around, side] of [[20, "newer"], [100, "older"]] as const) {
    const results = screen.render({ around, count: 5, after: 5 }, bob);
    const first = await results.find((r) => r.window);
    assert.ok(first.window!.loading);
    first[side]();
    await results.find((r) => r.messages.length === first.messages.length + 50);
  }
});

test("a window around a message follows the end once it is there, but a quote does not", async (t) => {
  await cluster.cli("participants", "conv/live", "--add=user:cat", "--always-fan-out");
  const cat = await open(t, "cat");
  const say = () => cat.send("conv/live", { payload: "hi" });
  await say();
  await say();
  await cat.sync();
  const useView = (view: Partial<View>) => useWindow("conv/live", view);
  const hit = new Screen(t, useView).render({ around: 1, count: 1, after: 1 }, cat);
  const quote = new Screen(t, useView).render({ around: 2, count: 1 }, cat);
  await quote.find(spans(2, 2));
  for (let last = 2; last < 62; last += 20) {
    await hit.find(spans(1, last));
    for (let n = 0; n < 20; n++) await say();
  }
  await hit.find(spans(1, 62));
  assert.equal((await quote.find((r) => r.window?.timeline.complete === 62)).messages.length, 1);
});

test("no render has the messages of a former timeline or user", async (t) => {
  const eve = await open(t, "eve");
  const screen = new Screen(t, (id: string | undefined) => useWindow(id));
  for (const [timeline, device] of [["conv/other", ann], [lobby, eve], [eve.inbox, eve], [undefined, ann]] as const) {
    const former = await screen.render(lobby, ann).find(spans(111, 160));
    assert.equal(former.window!.timeline.id, lobby);
    const results = screen.render(timeline, device);
    await results.find((r) => r.window || !timeline);
    assert.deepEqual(results.all.flatMap((r) => r.messages), []);
  }
});

test("a conversation is on screen only while it has a window", async (t) => {
  const bob = await open(t, "bob");
  const screen = new Screen(t, (id: string | undefined) => useWindow(id));
  await screen.render(lobby, bob).find((r) => r.window?.timeline.priority === Priority.OnScreen);
  screen.render(undefined, bob);
  await until(bob.timelines.bind(bob), ([row]) => row && row.priority !== Priority.OnScreen);
});

test("presence, typing and receipts arrive", async (t) => {
  const bob = await open(t, "bob");
  const useAll = () => ({ online: usePresence(["user:ann"]), typing: useTyping(lobby), marks: useReceipts(lobby) });
  const results = new Screen(t, useAll).render(null, bob);
  await results.find((r) => r.online["user:ann"] === 1);
  await ann.markRead(lobby, 160);
  await results.find((r) => r.marks["user:ann"]?.read === 160);
  await bob.sync();
  await ann.setTyping(lobby, true);
  assert.deepEqual((await results.find((r) => r.typing.length > 0)).typing, ["user:ann"]);
});

test("a bad argument reaches the error boundary with its cause", async (t) => {
  t.mock.method(console, "error", () => {});
  const mistakes: [() => unknown, RegExp][] = [
    [() => useWindow(lobby, { count: -1 }), /count/],
    [() => usePresence("user:bob" as never), /users|presence/],
    [() => usePresence(Array.from({ length: 5000 }, (_, n) => `user:${n}`)), /1,?024/],
  ];
  for (const [useMistake, cause] of mistakes) {
    const screen = new Screen(t, useMistake);
    screen.render(null, ann);
    assert.match((await screen.errors.find(Boolean)).message, cause);
  }
});

test("the gateway of tidemark dev searches", { timeout: 60_000 }, async () => {
  let hits: unknown[] | undefined;
  // The index follows the log, and may not be built yet.
  while (!hits?.length) {
    hits = await ann.search({ query: "word160" }).then((found) => found.hits, (error) => {
      assert.equal(error.reason, "SEARCH_UNAVAILABLE");
      return [];
    });
  }
  assert.equal(hits.length, 1);
});
