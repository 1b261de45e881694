import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import * as tidemark from "../dist/index.js";
import { refuse, start, take } from "./fake.js";

const { pb } = tidemark;
const digest = (seqId) => Buffer.alloc(16, seqId);
const messages = (tag, ...seqIds) => ({
  tag,
  messages: { messages: seqIds.map((seqId) => ({ seqId, digest: digest(seqId) })) },
});
const stale = { stalenessMillis: 6000 };

const tail = (seen, events, fields) => (call) =>
  call.once("data", (request) => {
    seen.push(...request.subscribe);
    call.write(pb.TailResponse.fromPartial({ events, history: { clusterId: "a", epoch: 1 }, ...fields }));
  });

test("a tail resumes after its last message, with its digest", async (t) => {
  const seen = [];
  const { client } = await start(t, [
    tail(seen, [messages(1, 1, 2)], stale),
    refuse("OVERLOADED"),
    tail(seen, [messages(1, 4)]),
    tail(seen, [messages(1, 3, 4)]),
  ]);
  const delivered = await take(client.follow("conv/1", { signal: AbortSignal.timeout(60_000) }), 4);
  assert.deepEqual(delivered.map((message) => message.seqId), [1n, 2n, 3n, 4n]);
  assert.deepEqual(seen.map((subscription) => subscription.afterSeqId), [0n, 2n, 2n]);
  assert.deepEqual(seen[1].digests, [{ seqId: 2n, digest: digest(2) }]);
});

test("tails keep their reader on the next node", async (t) => {
  const seen = [];
  const { client } = await start(t, [
    tail(seen, [{ tag: 1, caughtUp: { lastSeqId: 8 } }], stale),
    tail(seen, [messages(1, 9)]),
    tail(seen, [messages(1, 1)]),
    tail(seen, [messages(1, 1)]),
  ]);
  await take(client.follow("conv/1", { after: "now", reader: "bob" }), 1);
  await take(client.tail({ "conv/1": 0 }, { reader: "ann#phone" }), 1);
  await take(client.follow("conv/1"), 1);
  assert.deepEqual(seen.map((subscription) => subscription.reader), ["bob", "bob", "ann#phone", ""]);
});

test("get names its reader", async (t) => {
  const echo = (call, _, reply) => reply(pb.GetResponse.fromPartial({ message: { sender: call.request.reader } }));
  const { client } = await start(t, [echo, echo]);
  assert.equal((await client.get("conv/1", 1, { reader: "bob" })).sender, "bob");
  assert.equal((await client.get("conv/1", "m1")).sender, "");
});

test("a tail leaves a node without heartbeats", async (t) => {
  const { client, calls } = await start(t, [() => t.mock.timers.tick(7000), tail([], [messages(1, 1)])], {
    onRetry: () => t.mock.timers.reset(),
  });
  t.mock.timers.enable({ apis: ["setTimeout"] });
  assert.equal((await take(client.follow("conv/1"), 1))[0].seqId, 1n);
  assert.notEqual(calls[0].getHost(), calls[1].getHost());
});

test("now is decided once, and means nothing in another history", async (t) => {
  const seen = [];
  const { client } = await start(t, [
    tail(seen, [{ tag: 1, caughtUp: { lastSeqId: 8 } }], stale),
    tail(seen, [messages(1, 9)], { history: { clusterId: "b", epoch: 1 } }),
  ]);
  await assert.rejects(take(client.follow("conv/1", { after: "now" }), 1), tidemark.HistoryChangedError);
  assert.deepEqual([seen[0].newest, seen[1].afterSeqId], [true, 8n]);
});

test("one subscription ends, and the others go on", async (t) => {
  const seen = [];
  const failed = (tag, reason) => ({ tag, error: { reason } });
  const trimmed = { tag: 2, trimmed: { firstSeqId: 4 } };
  const { client } = await start(t, [
    tail(seen, [failed(1, "PERMISSION_DENIED"), trimmed, messages(2, 4), failed(3, "OVERLOADED")]),
    tail(seen, [messages(3, 1)]),
  ]);
  const events = await take(client.tail({ a: 0, b: 0, c: 0 }), 4);
  assert.deepEqual(events.map((e) => `${e.timeline} ${e.kind}`), ["a error", "b trimmed", "b messages", "c messages"]);
  assert.ok(events[0].error instanceof tidemark.PermissionDeniedError);
  assert.deepEqual(seen.slice(3).map((s) => `${s.timeline} ${s.afterSeqId}`), ["b 4", "c 0"]);
});

test("the feed resumes at the position of the last batch", async (t) => {
  const batch = (at, fields) => pb.ChangesResponse.fromPartial({ position: Buffer.from(at), ...fields });
  const first = (call) => [batch("1"), batch("1"), batch("2", stale)].forEach((response) => call.write(response));
  const { client, calls } = await start(t, [first, refuse("CHANGES_TRIMMED")]);
  const feed = client.changes({ after: "now", prefix: "conv/" });
  for (const at of ["1", "2"]) assert.equal(String((await feed.next()).value.position), at);
  await assert.rejects(feed.next(), tidemark.ChangesTrimmedError);
  assert.deepEqual(calls[1].request, pb.ChangesRequest.fromPartial({ position: Buffer.from("2"), prefix: "conv/" }));
});

test("bad arguments are refused, not retried", async (t) => {
  const { client } = await start(t, []);
  for (const stream of [client.follow(7), client.follow("a", { after: -1 }), client.changes({ prefix: 7 })]) {
    await assert.rejects(stream.next(), tidemark.InvalidArgumentError);
  }
});

for (const by of ["break", "signal", "close"]) {
  test(`the stream at the node ends by ${by}`, async (t) => {
    const caller = new AbortController();
    const { client, calls } = await start(t, [tail([], [messages(1, 1)])]);
    const stream = client.follow("conv/1", { signal: caller.signal });
    await stream.next();
    const ended = once(calls[0], "cancelled");
    if (by === "break") {
      await stream.return();
    } else {
      const waiting = assert.rejects(stream.next(), { name: by === "signal" ? "AbortError" : "ClosedError" });
      await Promise.all([waiting, by === "signal" ? caller.abort() : client.close()]);
    }
    await ended;
  });
}
