import assert from "node:assert/strict";
import { test } from "node:test";
import { run } from "./cluster.js";

test("the benchmark runs to its end, at a twentieth of its size", async () => {
  assert.match(await run(process.execPath, ["build/bench.js", "500"]), /store 2,500 messages of 25 of them: \d+ ms/);
});
