// The bounds of a read, against the real cluster at TIDEMARK_ENDPOINTS.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Client, InvalidArgumentError, newMessageId } from "../dist/index.js";
import { take } from "../test/fake.js";

const client = new Client({ endpoints: process.env.TIDEMARK_ENDPOINTS, timeoutMs: 60_000 });
after(() => client.close());

const seqIdsOf = (messages) => messages.map((message) => Number(message.seqId));
const read = async (timeline, options) => seqIdsOf(await take(client.messages(timeline, { pageSize: 2, ...options })));

/** Appends the messages m1 to m7. Their client times are equal, out of order, and on both sides of 1970. */
async function filled() {
  const timeline = `node-${newMessageId()}`;
  for (const [at, millis] of [5, -1, 7, 5, 0, 1001, 6].entries()) {
    await client.append({ timeline, payload: "x", messageId: `m${at + 1}`, clientTime: new Date(millis) });
  }
  return timeline;
}

test("the time of a message selects it", async () => {
  const timeline = await filled();
  const all = await take(client.messages(timeline));
  for (const [field, name] of [["serverTime", "Time"], ["clientTime", "ClientTime"]]) {
    for (const { [field]: time } of all) {
      for (const reverse of [false, true]) {
        // The sign says whether a message lies before the time, on it or beyond it, in the direction of the read.
        const signOf = (message) => Math.sign(reverse ? time - message[field] : message[field] - time);
        const check = async (options, ...signs) => {
          const want = seqIdsOf(all.filter((message) => signs.includes(signOf(message))));
          const got = await read(timeline, { reverse, ...options });
          assert.deepEqual(got, reverse ? want.reverse() : want, JSON.stringify({ reverse, ...options }));
        };
        const [start, end] = [{ [`start${name}`]: time }, { [`end${name}`]: time }];
        await check(start, 0, 1);
        await check({ ...start, excludeStart: true }, 1);
        await check(end, -1, 0);
        await check({ ...end, excludeEnd: true }, -1);
        await check({ ...start, ...end }, 0);
        await check({ ...start, ...end, excludeStart: true, excludeEnd: true });
      }
    }
  }
  const { messages } = await client.call("read", { timeline, newest: true, fromClientTime: new Date(-1) });
  assert.deepEqual(seqIdsOf(messages), [2]);
});

test("reads and revisions take message ids", async () => {
  const timeline = await filled();
  assert.deepEqual(await read(timeline, { startId: "m2", endId: "m6" }), [2, 3, 4, 5, 6]);
  const between = { startId: "m7", endId: "m1", excludeStart: true, excludeEnd: true, reverse: true };
  assert.deepEqual(await read(timeline, between), [6, 5, 4, 3, 2]);
  const page = await client.read(timeline, { around: "m4", limit: 3 });
  assert.deepEqual([seqIdsOf(page.messages), page.olderSeqId, page.nextSeqId], [[3, 4, 5], 2n, 6n]);

  await client.edit({ timeline, targetMessageId: "m5", payload: "edited" });
  assert.equal(String((await client.get(timeline, 5)).payload), "edited");
  await client.redact({ timeline, targetMessageId: "m6" });
  assert.deepEqual(await read(timeline, { reverse: true, withoutRedacted: true, limit: 3 }), [7, 5, 4]);

  for (const call of [
    () => client.read(timeline, { start: 1, startId: "m1" }),
    () => client.read(timeline, { end: 1, endId: "m1" }),
    () => client.read(timeline, { around: "m1", start: 1 }),
    () => client.read(timeline, { around: "m1", reverse: true }),
    () => client.messages(timeline, { around: "m1" }).next(),
    () => client.redact({ timeline }),
    () => client.redact({ timeline, seqId: 1, targetMessageId: "m2" }),
  ]) {
    await assert.rejects(call, InvalidArgumentError, String(call));
  }
});
