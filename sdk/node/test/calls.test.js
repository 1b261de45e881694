import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { verdicts } from "../dist/failure.js";
import * as tidemark from "../dist/index.js";
import { Nodes } from "../dist/nodes.js";
import { Session } from "../dist/session.js";
import { answer, hang, position, refuse, start } from "./fake.js";

const { pb } = tidemark;
const message = { timeline: "conv/1", seqId: 1 };

test("every documented reason has its verdict", () => {
  const page = readFileSync(`${import.meta.dirname}/../../../docs/errors.md`, "utf8");
  const rows = [...page.matchAll(/^\| `(\w+)` \|.*\| (.*) \| (.*) \|$/gm)];
  const verdictOf = (done, retry) => (done !== "nothing" ? "unknown" : retry.startsWith("no") ? "final" : "refused");
  assert.deepEqual(verdicts, new Map(rows.map(([, reason, done, retry]) => [reason, verdictOf(done, retry)])));
});

test("errors are typed by reason, and not retried", async (t) => {
  const { client, calls } = await start(t, [refuse("REVISION_CONFLICT", { revision: "2" })]);
  const expected = { name: "RevisionConflictError", reason: "REVISION_CONFLICT", metadata: { revision: "2" } };
  await assert.rejects(client.edit({ ...message, payload: "x", expectedRevision: 1 }), expected);
  assert.equal(calls.length, 1);
});

test("a retry has the same id, and obeys the delay", async (t) => {
  const revised = answer(pb.ReviseResponse, { revision: 1 });
  const handlers = [refuse("OUTCOME_UNKNOWN"), refuse("OVERLOADED", { retryMs: 300 }), revised];
  const { client, calls } = await start(t, handlers);
  const began = performance.now();
  assert.equal((await client.redact(message)).revision, 1n);
  assert.ok(performance.now() - began >= 300);
  assert.ok(calls[0].request.messageId);
  assert.deepEqual(calls.map((call) => call.request), Array(3).fill(calls[0].request));
});

test("a refusal does not hide an earlier unknown outcome", async (t) => {
  const { client, calls } = await start(t, [refuse("OUTCOME_UNKNOWN"), refuse("PERMISSION_DENIED")]);
  const error = await client.redact(message).catch((thrown) => thrown);
  assert.deepEqual([error.name, error.messageId], ["OutcomeUnknownError", calls[0].request.messageId]);
});

test("a write that is not idempotent is repeated only after a refusal", async (t) => {
  for (const [method, request] of [
    ["deleteTimeline", {}],
    ["ack", { rewind: true }],
    ["appendBatch", {}],
    ["setParticipants", { expectedVersion: 0 }],
  ]) {
    const { client, calls } = await start(t, [refuse("NOT_LEADER"), refuse("OUTCOME_UNKNOWN"), refuse("REDACTED")]);
    await assert.rejects(client.call(method, request), tidemark.OutcomeUnknownError);
    assert.equal(calls.length, 2);
  }
});

test("a signal ends a read with its reason, and a write as unknown", async (t) => {
  let caller;
  const { client } = await start(t, [() => caller.abort()]);
  const options = () => ({ signal: (caller = new AbortController()).signal });
  await assert.rejects(client.get("conv/1", 1, options()), { name: "AbortError" });
  await assert.rejects(client.redact(message, options()), tidemark.OutcomeUnknownError);
});

test("a read leaves a silent node for another", async (t) => {
  const found = answer(pb.GetResponse, { message });
  const { client, calls } = await start(t, [hang, found], { stallTimeoutMs: 1000 });
  assert.equal((await client.get("conv/1", 1, { timeoutMs: 20_000 })).seqId, 1n);
  assert.notEqual(calls[0].getHost(), calls[1].getHost());
});

test("a read is never unknown", async (t) => {
  const { client } = await start(t, [refuse("INTERNAL")]);
  await assert.rejects(client.get("conv/1", 1, { timeoutMs: 300 }), tidemark.UnavailableError);
});

test("a session read fails once in a new history", async (t) => {
  const at = (place) => answer(pb.GetResponse, { position: place });
  const handlers = [at(position(9)), at(position(3, 2)), refuse("HISTORY_CHANGED"), at(position(3, 2))];
  const { client, calls } = await start(t, handlers);
  await client.get("conv/1", 1);
  await client.get("conv/1", 1);
  await assert.rejects(client.get("conv/1", 1, { consistency: "session" }), tidemark.HistoryChangedError);
  await client.get("conv/1", 1, { consistency: "session" });
  const asked = calls.slice(2).map((call) => call.request.consistency.session.position);
  assert.deepEqual(asked, [position(9), position(3, 2)]);
});

test("a refused binding leaves the session alone", async (t) => {
  const { client } = await start(t, [refuse("HISTORY_CHANGED")]);
  client.observe(position(9));
  const options = { consistency: "session", ifHistoryOf: position(1, 2) };
  await assert.rejects(client.get("conv/1", 1, options), tidemark.HistoryChangedError);
  assert.deepEqual(client.position, position(9));
});

test("a session never goes back", () => {
  const session = new Session();
  for (const seen of [position(256, 1, 2), position(255, 1, 2), position(999, 1, 1)]) session.observe(seen);
  assert.deepEqual(session.consistency("session"), { session: { position: position(256, 1, 2) } });
  session.observe(Buffer.from("\x03 of a later version"));
  assert.deepEqual(session.consistency("session"), { linearizable: {} });
  assert.throws(() => session.adopt(Buffer.from("garbage")), tidemark.InvalidArgumentError);
});

test("the token source is asked each time, and only a malformed token is final", async (t) => {
  const tokens = ["first", "second", "has space"];
  const token = async () => tokens.shift() ?? Promise.reject(new Error("none left"));
  const nodes = new Nodes({ endpoints: "node:7400", tls: {}, token }, 3000);
  t.after(() => nodes.close());
  const signIn = async () => (await nodes.prepare({ connect() {} }, 60_000, [])).get("authorization");
  assert.deepEqual([await signIn(), await signIn()], [["Bearer first"], ["Bearer second"]]);
  await assert.rejects(signIn(), { verdict: "final", message: /without spaces/ });
  await assert.rejects(signIn(), { verdict: "refused", message: /none left/ });
});

test("bad options are named", () => {
  for (const [field, options] of [
    ["endpoints", { endpoints: [] }],
    ["endpoints", { endpoints: "http://node:7400" }],
    ["token", { token: "secret" }],
    ["tls.ca", { tls: { ca: "ca.pem" } }],
    ["tls", { tls: { cert: "-----BEGIN" } }],
    ["consistency", { consistency: "strong" }],
    ["timeoutMs", { timeoutMs: NaN }],
  ]) {
    assert.throws(() => new tidemark.Client({ endpoints: "node:7400", ...options }), (e) => e.metadata.field === field);
  }
});
