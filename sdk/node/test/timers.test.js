import assert from "node:assert/strict";
import { test } from "node:test";
import { encode, toRequest } from "../dist/append.js";
import { InvalidArgumentError } from "../dist/index.js";
import { refuse, start } from "./fake.js";

const draft = { timeline: "c", payload: "x" };

test("both forms of an append keep the terms", () => {
  const none = { timerSeconds: undefined, expiresAt: undefined, advanceOwnLine: false };
  const resent = { expiresAt: new Date("2100-01-01"), advanceOwnLine: true };
  for (const terms of [{}, { timerSeconds: 0 }, { timerSeconds: 60 }, resent]) {
    const { timerSeconds, expiresAt, advanceOwnLine } = toRequest(encode({ ...draft, ...terms }));
    assert.deepEqual({ timerSeconds, expiresAt, advanceOwnLine }, { ...none, ...terms });
  }
});

test("what would become another expiry is not sent", async (t) => {
  const { client, calls } = await start(t, [refuse("PERMISSION_DENIED")]);
  for (const timerSeconds of [0.5, -1, 2 ** 32, NaN, "60"]) {
    await assert.rejects(client.append({ ...draft, timerSeconds }), InvalidArgumentError);
  }
  await assert.rejects(client.append({ ...draft, expiresAt: new Date(0) }), InvalidArgumentError);
  await assert.rejects(client.setTimer("c", undefined), InvalidArgumentError);
  assert.equal(calls.length, 0);
});
