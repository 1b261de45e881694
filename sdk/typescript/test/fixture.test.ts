import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { mock, test } from "node:test";
import { Device, Memory, Replica } from "@tidemark/device";
import { Player } from "./script.js";
import { nowhere, until } from "./support.js";

// A fixture is a recorded store. Never write it again: a new format adds another.
async function playerOf(name: string): Promise<Player> {
  const text = readFileSync(new URL(`../test/fixtures/${name}.json`, import.meta.url), "utf8");
  const store = new Memory();
  await store.commit({ deletes: [], puts: new Map(Object.entries(JSON.parse(text) as Record<string, string>)) });
  return new Player({ name, user: "alice", device: "phone", steps: [] }, store);
}

test("a store with tags opens whole", async () => {
  const player = await playerOf("store-with-tags");
  const shown = async (at: number, tag?: string) => {
    await player.play({ at, do: "restart" });
    await player.play({ at, do: "window", timeline: "conv/a", count: 9, tag });
    return player.seen?.replace(" loading=false older=false", "");
  };
  assert.equal(await shown(60_000), "[2 a=2* replies=2:1:5,4,5]");
  assert.equal(await shown(60_000, "thread/2"), "[4,5] tagged=2:1:5");
  assert.equal(player.replica.timeline("conv/a")?.nextMention, 5);
  assert.equal(await shown(120_000), "[]");
  assert.deepEqual(player.replica.outbox(), []);
});

test("a store with timers, collapsed threads and blocks opens whole", async () => {
  const player = await playerOf("store-with-terms");
  const shown = async (at: number) => {
    await player.play({ at, do: "restart" });
    await player.play({ at, do: "window", timeline: "conv/a", count: 9 });
    return [player.seen?.replace(" loading=false older=false", ""), player.replica.timeline("conv/a")!.unread];
  };
  assert.deepEqual(await shown(0), ["[1 replies=1:1:2 following,2 blocked,3 following blocked]", 1]);
  const { notificationLevel, activityMillis } = player.replica.timeline("conv/a")!;
  assert.deepEqual([notificationLevel, ...player.replica.blocks()], ["nothing", "bob", "carol"]);
  assert.deepEqual(player.replica.outbox().map((op) => [op.timerSeconds, op.targetId]), [[3600, "root"]]);
  assert.deepEqual(await shown(activityMillis + 7_200_000), ["[1 following]", 0]);
});

test("a store with inherited and attempted intentions opens whole, and only for its user", async () => {
  const { replica, store } = await (await playerOf("store-with-intentions")).open();
  const [regret, leave] = replica.outbox();
  const { attempted, dialog } = replica.timeline("conv/a")!;
  assert.deepEqual([regret?.reason, regret?.sender], ["INHERITED", "alice#phone"]);
  assert.equal(leave?.joinedMillis, 1_800_000_000_001);
  assert.deepEqual([attempted?.settings?.pinned, dialog?.settingsVersion, dialog?.rewinds], [true, 3, 1]);
  assert.deepEqual(replica.blocks(), ["bob"]);
  for (const config of [{ user: "alice", device: "tablet" }, { user: "al", device: "phone", adoptCopy: true }]) {
    await assert.rejects(Replica.open(store, config), { reason: "OTHER_ACCOUNT" });
  }
});

test("the conversations that a store has as shown return to their priorities", async (t) => {
  const { store } = await playerOf("store-with-screen");
  const device = await Device.open({ user: "alice", device: "phone", store, dial: nowhere, offline: true });
  t.after(() => device.close());
  const rows = await until(device.timelines.bind(device), (all) => all.filter((row) => row.priority < 2).length === 2);
  assert.deepEqual(rows.map(({ id, priority }) => `${id} ${priority}`), ["conv/c 2", "conv/b 1", "conv/a 0"]);
  assert.deepEqual(rows.map((row) => row.newest?.message_id), ["c", "b", "a"]);
});

test("a store with shelves opens whole, and a mark does not write them again", async () => {
  const player = await playerOf("store-with-shelves");
  await player.play({ at: 0, do: "restart" });
  const [{ messages, loading, timeline }] = await player.replica.window("conv/hall", 0, 200);
  assert.deepEqual([messages.length, loading, timeline.channel], [166, false, true]);
  const commit = mock.method(Memory.prototype, "commit");
  await player.replica.markRead(0, "conv/hall", 9);
  const { puts } = commit.mock.calls[0]!.arguments[0];
  commit.mock.restore();
  assert.deepEqual([...puts.keys()], ["tconv/hall"]);
  assert.ok(puts.get("tconv/hall")!.length < JSON.stringify(timeline).length / 2);
});

test("a store whose inbox has the content of a conversation's messages drops it", async () => {
  const player = await playerOf("store-with-copies");
  const texts = async (id: string) => (await player.replica.messages(id)).filter((m) => m.payload).length;
  await player.open();
  assert.deepEqual([await texts("inbox/alice"), await texts("room/1")], [2, 1]);
  await player.play({ at: 0, do: "restart" });
  assert.deepEqual([await texts("inbox/alice"), await texts("room/1")], [0, 1]);
});

test("a store with an amended, a discarded and a cleared message opens whole", async () => {
  const player = await (await playerOf("store-with-regrets")).open();
  assert.equal(player.shows(), "badge=0 rows=[] outbox=[typo]");
  assert.equal(player.replica.outbox()[0]!.editId, "to-fixed");
  assert.deepEqual(player.replica.timeline("conv/a")!.withdrawn, ["regret"]);
});
