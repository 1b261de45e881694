import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { openIndexedDB, openShared, textOf, type Device, type Event, type Store } from "@tidemark/device";
import type { Window } from "@tidemark/device";
import { Stage } from "./stage.js";
import { Log, until } from "./support.js";

async function openTabs(t: TestContext, count: number, store?: (name: string) => Promise<Store>) {
  const [stage, events, tabs] = [new Stage(), new Log<[number, Event]>(), [] as Device[]];
  t.after(() => Promise.all(tabs.map((tab) => tab.close())));
  for (let n = 0; n < count; n++) {
    const onEvent = (event: Event) => events.add([n, event]);
    tabs.push(await openShared({ user: "alice", device: "d", name: t.name, dial: stage.dial, store, onEvent }));
  }
  return { stage, events, tabs };
}

test("ten tabs have one connection, and what they send outlives one holder after the other", async (t) => {
  const { stage, events, tabs } = await openTabs(t, 10);
  const last = tabs.at(-1)!;
  const all = until(last.outbox.bind(last), (operations) => operations.length === 9);
  await until(last.status.bind(last), (s) => s.phase === "online");
  assert.equal(stage.dials, 1);
  for (const [n, holder] of tabs.slice(0, -1).entries()) {
    await Promise.all([last.send("room", { payload: String(n) }), holder.close()]);
    assert.ok(stage.open.size <= 1);
  }
  assert.equal((await all).map(textOf).join(""), "012345678");
  await events.find(([n, event]) => n === 9 && event.kind === "outbox");
  await assert.rejects(tabs[0]!.send("room", {}), { reason: "CLOSED" });
});

test("a send that the holder has stored, but not answered, is not doubled", async (t) => {
  const storing = new Log<() => void>();
  const { tabs: [holder, follower] } = await openTabs(t, 2, async (name) => {
    const store = await openIndexedDB(name);
    const commit: Store["commit"] = async (batch) => {
      if ([...batch.puts.keys()].some((key) => key.startsWith("o"))) await new Promise<void>(storing.add);
      await store.commit(batch);
    };
    return { ...store, commit };
  });
  const sent = follower!.send("room", { payload: "once" });
  const goOn = await storing.find(() => true);
  await Promise.all([holder!.close(), goOn(), sent]);
  assert.deepEqual((await until(follower!.outbox.bind(follower), () => true)).map(textOf), ["once"]);
  assert.equal(storing.all.length, 1);
});

test("the holder watches what all living tabs watch, and passes calls and errors on", async (t) => {
  const { stage, tabs: [a, b, c] } = await openTabs(t, 3);
  const watched = async () => (await stage.answer("watch", { done: {} })).watch!.presence;
  await b!.watch(["bob"], []);
  assert.deepEqual(await watched(), ["bob"]);
  await c!.watch(["carol"], []);
  assert.deepEqual(await watched(), ["bob", "carol"]);
  await b!.close();
  assert.deepEqual(await watched(), ["carol"]);
  const [answer] = await Promise.all([c!.call({ signal: {} }), stage.answer("signal", { signalled: { gateways: 2 } })]);
  assert.equal(answer.signalled!.gateways, 2);
  await assert.rejects(c!.send("", {}), { reason: "INVALID_ARGUMENT" });
  await a!.close();
  assert.deepEqual(await watched(), ["carol"]);
});

test("a tab that is not the holder has tags and views", async (t) => {
  const tab = (await openTabs(t, 2)).tabs[1]!;
  await tab.send("room", { payload: "post" });
  await tab.send("room", { payload: "reply", tags: ["thread/1"] });
  await tab.react("room", 1, "+1");
  for (const [filter, text] of [[{ tag: "thread/1" }, "reply"], [{ withoutReplies: true }, "post"]] as const) {
    const window = await until<Window>((observer) => tab.view("room", { ...filter, count: 9 }, observer), () => true);
    assert.deepEqual(window.pending.map(textOf), [text]);
  }
  await assert.rejects(tab.markTagRead("room", "thread/x", 1), { reason: "INVALID_ARGUMENT" });
});

test("a block holds in all tabs before the cluster knows of it", async (t) => {
  const { stage, events, tabs: [, b, c] } = await openTabs(t, 3);
  await stage.take("list_cursors");
  const shown = until(c!.blocks.bind(c), (users) => users.length > 0);
  await b!.block("mallory");
  assert.deepEqual(await shown, ["mallory"]);
  for (const sender of ["mallory#phone", "carol"]) stage.say({ signal: { timelines: ["room"], sender } });
  const [, first] = await events.find(([n, event]) => n === 2 && event.kind === "news");
  assert.equal(first.kind === "news" && first.frame.signal?.sender, "carol");
});

test("a logout in one tab ends all of them", async (t) => {
  const { stage, tabs } = await openTabs(t, 3);
  await tabs[2]!.send("room", {});
  await tabs[1]!.logout();
  for (const tab of tabs) await until(tab.status.bind(tab), (s) => s.phase === "failed");
  await Promise.all(tabs.map((tab) => tab.close()));
  assert.deepEqual(await (await openIndexedDB(t.name)).scan("", "\uffff"), []);
  assert.equal(stage.dials, 1);
});

test("a store that cannot be opened fails the tab", async (t) => {
  await (await openIndexedDB(t.name)).commit({ deletes: [], puts: new Map([["a", "{"]]) });
  await assert.rejects(openTabs(t, 1), { reason: "CORRUPT" });
});

test("a tab changes settings and observes the totals by way of the holder", async (t) => {
  const { stage, tabs } = await openTabs(t, 2);
  const tab = tabs[1]!;
  await stage.answer("list_cursors", { list_cursors: { cursors: [{ timeline: tab.inbox }] } });
  stage.say({ caught_up: { timeline: tab.inbox } });
  const dialogs = [{ timeline: "conv/1", last_seq_id: "2", unread: "2" }];
  await stage.answer("sync_dialogs", { sync_dialogs: { dialogs, from_start: true, sync_token: "1" } });
  await until(tab.totals.bind(tab), (totals) => totals.badge === 2);
  const muted = until(tab.totals.bind(tab), (totals) => totals.badge === 0);
  await tab.mute("conv/1", true);
  assert.deepEqual(await muted, { unread: 2, badge: 0, unreadDialogs: 1, badgeDialogs: 0 });
  for (const wrong of [
    () => tab.pin("conv/2", true),
    () => tab.pin("conv/1", undefined as never),
    () => tab.muteUntil("conv/1", new Date() as never),
    () => tab.updateDialog("conv/1", { marked_unread: true } as never),
  ]) await assert.rejects(wrong, { reason: "INVALID_ARGUMENT" });
});
