import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Memory } from "@tidemark/device";
import { Player } from "./script.js";

// The fixture is what the first version with tags has stored. Never write it again: a new format adds another.
test("a store with tags opens whole", async () => {
  const text = readFileSync(new URL("../test/fixtures/store-with-tags.json", import.meta.url), "utf8");
  const store = new Memory();
  await store.commit({ deletes: [], puts: new Map(Object.entries(JSON.parse(text) as Record<string, string>)) });
  const player = new Player({ name: "fixture", user: "alice", device: "phone", steps: [] }, store);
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
