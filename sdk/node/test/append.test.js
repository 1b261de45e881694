import assert from "node:assert/strict";
import { test } from "node:test";
import { Metadata } from "@grpc/grpc-js";
import { encode, toRequest } from "../dist/append.js";
import * as tidemark from "../dist/index.js";
import { position, refuse, start } from "./fake.js";

const { pb } = tidemark;
const draft = { timeline: "conv/1", payload: "x" };
const frames = Metadata.fromHttp2Headers({ "tidemark-frames": "1" });
const respond = (call, fields) => call.write(pb.AppendStreamResponse.fromPartial(fields));

/** Applies append streams as a node does: in order, and once for each id. */
class Log {
  payloads = new Map();
  largestFrame = 0;

  apply({ frame, append }) {
    this.largestFrame = Math.max(this.largestFrame, frame?.appends.length ?? 0);
    return (frame?.appends ?? [append]).map(({ messageId, payload }) => {
      const duplicate = this.payloads.has(String(messageId));
      this.payloads.set(String(messageId), String(payload));
      return { seqId: [...this.payloads.keys()].indexOf(String(messageId)) + 1, duplicate };
    });
  }

  serve = (call) => {
    call.sendMetadata(frames);
    call.on("data", (sent) => respond(call, { tag: sent.tag, outcomes: this.apply(sent), position: position(7) }));
  };

  serveWithoutFrames = (call) =>
    call.on("data", (sent) =>
      respond(call, { tag: sent.tag, response: { ...this.apply(sent)[0], position: position(7) } }),
    );

  applyOne = (then) => (call, fail) =>
    call.once("data", (sent) => {
      this.apply(sent);
      then?.(call, fail);
    });

  loseReply = this.applyOne(refuse("OUTCOME_UNKNOWN"));
}

const failItem = (reason, metadata) => (call) =>
  call.on("data", ({ tag }) => respond(call, { tag, error: { reason, metadata } }));

test("appends are applied once and in order after lost replies", async (t) => {
  const log = new Log();
  const { client } = await start(t, [log.loseReply, refuse("NO_LEADER"), log.loseReply, log.serve]);
  const payloads = Array.from({ length: 1000 }, (_, n) => String(n));
  const results = await Promise.all(payloads.map((payload) => client.append({ ...draft, payload })));
  assert.deepEqual([...log.payloads.values()], payloads);
  assert.deepEqual(results.map((result) => String(result.seqId - 1n)), payloads);
  assert.deepEqual(results.map((result) => result.messageId), [...log.payloads.keys()]);
  assert.ok(results[0].duplicate);
  assert.deepEqual(client.position, position(7));
});

test("appends that start together share a frame", async (t) => {
  const log = new Log();
  const { client } = await start(t, [log.serve]);
  await client.append(draft);
  await Promise.all(Array.from({ length: 100 }, () => client.append(draft)));
  assert.equal(log.largestFrame, 100);
});

test("a node without frames gets single appends", async (t) => {
  const log = new Log();
  const { client } = await start(t, [log.serveWithoutFrames]);
  const results = await Promise.all(Array.from({ length: 50 }, () => client.append(draft)));
  assert.deepEqual([results.at(-1).seqId, log.largestFrame, client.position], [50n, 0, position(7)]);
});

test("a silent node is left for another", async (t) => {
  const log = new Log();
  const { client, calls } = await start(t, [log.applyOne(), log.serve], { stallTimeoutMs: 1000 });
  assert.ok((await client.append(draft, { timeoutMs: 20_000 })).duplicate);
  assert.notEqual(calls[0].getHost(), calls[1].getHost());
});

test("an append that is aborted after it was sent is unknown and offers its id", async (t) => {
  const log = new Log();
  const caller = new AbortController();
  const { client } = await start(t, [log.applyOne(() => caller.abort())]);
  const error = await client.append(draft, { signal: caller.signal }).catch((thrown) => thrown);
  assert.ok(error instanceof tidemark.OutcomeUnknownError);
  assert.equal(log.payloads.get(error.messageId), "x");
});

test("an append that is aborted before it was sent is never sent", async (t) => {
  const log = new Log();
  const caller = new AbortController();
  const { client } = await start(t, [log.serve]);
  const aborted = client.append({ ...draft, payload: "aborted" }, { signal: caller.signal });
  caller.abort();
  await Promise.all([assert.rejects(aborted, { name: "AbortError" }), client.append(draft)]);
  assert.deepEqual([...log.payloads.values()], ["x"]);
});

test("a refused append is not unknown, and waits as long as the node asks", async (t) => {
  const { client, calls } = await start(t, [refuse("OVERLOADED", { retryMs: 10_000 })]);
  await assert.rejects(client.append(draft, { timeoutMs: 2000 }), { name: "OverloadedError", retryAfterMs: 10_000 });
  assert.equal(calls.length, 1);
});

test("a refusal after the header proves nothing, because answers may be lost", async (t) => {
  const late = (call, fail) => {
    call.sendMetadata(frames);
    call.once("data", () => refuse("OVERLOADED")(call, fail));
  };
  const { client } = await start(t, [late, refuse("UNAUTHENTICATED")]);
  await assert.rejects(client.append(draft), tidemark.OutcomeUnknownError);
});

test("an append without a connection is not unknown", async (t) => {
  const { client, server } = await start(t, []);
  server.forceShutdown();
  await assert.rejects(client.append(draft, { timeoutMs: 1000 }), tidemark.UnavailableError);
});

test("a refusal after a lost reply counts only if it settles the first attempt", async (t) => {
  for (const [reason, metadata, name] of [
    ["PERMISSION_DENIED", {}, "OutcomeUnknownError"],
    ["MESSAGE_ID_CONFLICT", {}, "MessageIdConflictError"],
    ["SEQUENCE_CONFLICT", { expected_last_seq_id: "1", last_seq_id: "3" }, "SequenceConflictError"],
    ["SEQUENCE_CONFLICT", { expected_last_seq_id: "4", last_seq_id: "3" }, "OutcomeUnknownError"],
    ["SEQUENCE_CONFLICT", { expected_last_seq_id: "1", last_seq_id: "3", first_seq_id: "3" }, "OutcomeUnknownError"],
  ]) {
    const { client } = await start(t, [new Log().loseReply, failItem(reason, metadata)]);
    await assert.rejects(client.append(draft), { name });
  }
});

test("a refusal of the first attempt is typed", async (t) => {
  const metadata = { timeline: "conv/1" };
  const { client } = await start(t, [failItem("PERMISSION_DENIED", metadata)]);
  await assert.rejects(client.append(draft), { name: "PermissionDeniedError", metadata });
});

test("close waits for appends, and refuses later ones", async (t) => {
  const { client } = await start(t, [refuse("NO_LEADER", { retryMs: 100 }), new Log().serve]);
  const [sent] = await Promise.all([client.append(draft), client.close()]);
  assert.equal(sent.seqId, 1n);
  await assert.rejects(client.append(draft), tidemark.ClosedError);
});

test("frames are those of the format", () => {
  const first = { ...encode({ ...draft, messageId: "m1", payload: "hi" }), clientTime: 1700000000000000005n };
  const frame = { appends: [first, encode({ ...draft, messageId: "m2", payload: "ho" })] };
  assert.equal(
    Buffer.from(pb.AppendStreamRequest.encode({ tag: 7n, frame }).finish()).toString("hex"),
    "08071a2d0a190a06636f6e762f3112026d313105002a36fe9c9717420268690a100a06636f6e762f3112026d324202686f",
  );
});

test("both forms have every option, and their own payload", () => {
  const attributes = { "😀": "1", "\uffee": "2", a: "3" };
  const texts = { timeline: "conv/1", messageId: "m", sender: "alice", type: "text", attributes };
  const marks = { clientTime: new Date(1709633730123), expectedLastSeqId: 0n, advanceSenderCursor: true };
  const terms = { advanceOwnLine: true, timerSeconds: 60, expiresAt: new Date(1709633790123) };
  const payload = Buffer.from("x");
  const append = encode({ ...texts, ...marks, ...terms, payload, fanOut: true, inboxes: ["inbox/bob"] });
  payload.fill(0);
  assert.deepEqual(append.attributes.map(({ key }) => String(key)), ["a", "\uffee", "😀"]);
  const fanOut = { recipients: true, inboxes: ["inbox/bob"] };
  assert.deepEqual(toRequest(append), { ...texts, ...marks, ...terms, payload: Buffer.from("x"), fanOut });
});

test("bad input is refused before it is sent", async (t) => {
  const { client, calls } = await start(t, []);
  for (const bad of [
    { payload: Buffer.alloc(256 * 1024 + 1) },
    { payload: { text: "hello" } },
    { attributes: { k: "v".repeat(4096) } },
    { attributes: { k: 1 } },
    { messageId: "\ud83d" },
    { inboxes: "inbox/bob" },
    { clientTime: new Date(NaN) },
    { expectedLastSeqId: 2 ** 53 },
    { sender: "x".repeat(8 << 20) },
  ]) {
    const message = new RegExp(Object.keys(bad)[0]);
    await assert.rejects(client.append({ ...draft, ...bad }), { name: "InvalidArgumentError", message });
  }
  assert.equal(calls.length, 0);
});

test("ids are UUIDs with the time", () => {
  const before = Date.now();
  const id = tidemark.newMessageId();
  assert.match(id, /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/);
  const time = parseInt(id.slice(0, 13).replace("-", ""), 16);
  assert.ok(before <= time && time <= Date.now());
});
