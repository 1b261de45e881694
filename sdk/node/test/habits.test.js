// What programs in JavaScript take for granted.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { promisify } from "node:util";
import { pb } from "../dist/index.js";
import { answer, refuse, start, take } from "./fake.js";

const timeline = "conv/1";
const big = 2n ** 63n + 1n;
const message = pb.Message.create({ seqId: big, payload: Buffer.from("hi"), attributes: { toJSON: "kept" } });
const parsed = (value) => JSON.parse(JSON.stringify(value));

/** Serves an append stream, and keeps the payloads. */
const store = (payloads) => (call) => {
  call.on("data", ({ tag, append }) => {
    const seqId = payloads.push(String(append.payload));
    call.write(pb.AppendStreamResponse.fromPartial({ tag, response: { seqId } }));
  });
  call.on("end", () => call.end());
};

test("each kind of result has a JSON form", async (t) => {
  const events = [{ tag: 1, messages: { messages: [message] } }];
  const { client } = await start(t, [
    answer(pb.GetResponse, { message }),
    answer(pb.TrimResponse),
    (call) => call.write(pb.TailResponse.fromPartial({ events })),
    (call) => call.write(pb.ChangesResponse.fromPartial({ caughtUp: true, changes: [{ appended: message }] })),
    answer(pb.ListSessionsResponse, { figures: [{ stages: [{ buckets: [1, 2] }] }] }),
    store([]),
  ]);
  const got = await client.get(timeline, 1);
  assert.deepEqual(got, message);
  const { seqId, payload, attributes } = parsed(got);
  assert.deepEqual([seqId, String(Buffer.from(payload)), attributes], [String(big), "hi", { toJSON: "kept" }]);
  assert.equal(parsed(await client.trim(timeline, { keepMessages: 1 })).trimmed, "0");
  assert.equal(parsed(await take(client.tail({ [timeline]: "now" }), 1))[0].messages[0].seqId, String(big));
  assert.equal(parsed(await take(client.changes(), 1))[0].changes[0].appended.seqId, String(big));
  assert.deepEqual(parsed(await client.call("listSessions", {})).figures[0].stages[0].buckets, ["1", "2"]);
  assert.equal(parsed(await client.append({ timeline, payload: "x" })).seqId, "1");
});

test("a program's own JSON form of bigints stays", async (t) => {
  const { client } = await start(t, [answer(pb.GetResponse, { message: { seqId: 7 } })]);
  const got = await client.get(timeline, 7);
  t.after(() => delete BigInt.prototype.toJSON);
  BigInt.prototype.toJSON = function () {
    return Number(this);
  };
  assert.equal(parsed(got).seqId, 7);
});

test("a SeqId may be a decimal string", async (t) => {
  const { client, calls } = await start(t, [refuse("PERMISSION_DENIED")]);
  const seqId = String(big);
  const sent = async (call) => {
    await assert.rejects(call, { name: "PermissionDeniedError" });
    return calls.at(-1).request;
  };
  assert.equal((await sent(client.redact({ timeline, seqId }))).seqId, big);
  assert.equal((await sent(client.ack({ timeline, reader: "bob", read: seqId }))).items[0].readSeqId, big);
  assert.equal((await sent(client.trim(timeline, { firstSeqId: seqId }))).firstSeqId, big);
  assert.equal((await sent(client.messages(timeline, { start: seqId }).next())).fromSeqId, big);
  assert.equal((await sent(client.get(timeline, "1"))).messageId, "1");
  for (const wrong of ["", " 1", "-1", "1.0", "0x10", "1e3", String(2n ** 64n)]) {
    await assert.rejects(client.redact({ timeline, seqId: wrong }), { name: "InvalidArgumentError" }, wrong);
  }
});

test("an idle append stream is ended, and the next append opens another without a failure", async (t) => {
  const retries = [];
  const { client, calls } = await start(t, [store([])], { onRetry: (error) => retries.push(error) });
  await client.append({ timeline, payload: "x" });
  await once(calls[0], "end");
  assert.equal((await client.append({ timeline, payload: "y" })).seqId, 2n);
  assert.deepEqual([calls.length, calls[1].getHost(), retries], [2, calls[0].getHost(), []]);
});

test("a script that neither awaits its appends nor closes its client ends, and loses nothing", async (t) => {
  const payloads = [];
  // This node does not end its side of the stream.
  const withoutEnd = (call) => store(payloads)(Object.assign(call, { end: () => {} }));
  const { endpoints } = await start(t, [refuse("NO_LEADER"), withoutEnd]);
  const script = `const { Client } = require("./dist/index.js");
    const client = new Client({ endpoints: "${endpoints}", timeoutMs: 60000, stallTimeoutMs: 60000 });
    for (let n = 0; n < 100; n++) client.append({ timeline: "conv/1", payload: String(n) });`;
  const options = { cwd: `${import.meta.dirname}/..`, timeout: 120_000 };
  await promisify(execFile)(process.execPath, ["--input-type=commonjs", "--eval", script], options);
  assert.deepEqual(payloads, Array.from({ length: 100 }, (_, n) => String(n)));
});
