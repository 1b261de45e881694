import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test } from "node:test";
import { openIndexedDB } from "@tidemark/device";
import { firstDifference } from "./script.js";
import { scripts } from "./support.js";

test("there are scripts", () => assert.ok(scripts().length > 0));

for (const script of scripts()) {
  test(script.name, async () => {
    assert.equal(await firstDifference(script), undefined);
    assert.equal(await firstDifference(script, await openIndexedDB(script.name)), undefined);
  });
}

test("the runner sees a difference in each part of an outcome", async () => {
  for (const part of ["sent", "events", "state", "window", "shows", "wake"] as const) {
    const script = scripts().find((s) => s.steps.some((step) => step[part]))!;
    delete script.steps.find((step) => step[part])![part];
    assert.match((await firstDifference(script)) ?? "", new RegExp(`, ${part}:`));
  }
});
