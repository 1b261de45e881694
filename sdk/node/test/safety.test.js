import assert from "node:assert/strict";
import { test } from "node:test";
import * as tidemark from "../dist/index.js";
import { answer, hang, refuse, start, take } from "./fake.js";

const { pb } = tidemark;
const timeline = "conv/1";
const draft = { timeline, payload: "x" };

const appendStream = (seen) => (call) =>
  call.on("data", ({ tag, append }) => {
    seen.push(append);
    call.write(pb.AppendStreamResponse.fromPartial({ tag, response: { seqId: 1 } }));
  });

const tail = (fields) => (call) => call.once("data", () => call.write(pb.TailResponse.fromPartial(fields)));
const news = tail({ events: [{ tag: 1, messages: { messages: [{ seqId: 1 }] } }] });

test("a retry that has only the id of the error sends the same client time, by any method", async (t) => {
  const seen = [];
  const lose = (call, fail) =>
    call.once("data", ({ append }) => {
      seen.push(append);
      refuse("OUTCOME_UNKNOWN")(call, fail);
    });
  const denied = refuse("PERMISSION_DENIED");
  const { client, calls } = await start(t, [lose, denied, appendStream(seen), denied]);
  const before = new Date();
  const { messageId, clientTime } = await client.append(draft).catch((thrown) => thrown);
  assert.ok(before <= clientTime && clientTime <= new Date());
  await client.append({ ...draft, messageId });
  await assert.rejects(client.call("append", { messageId }));
  await assert.rejects(client.call("appendBatch", { items: [{ messageId }] }));
  await assert.rejects(client.setParticipants(timeline, { message: { payload: "x", messageId } }));
  const [single, batch, change] = calls.slice(3).map((call) => call.request);
  const sent = [...seen, single, batch.items[0], change.message];
  assert.deepEqual(sent.map((append) => append.clientTime), Array(5).fill(clientTime));
});

test("only an id of the SDKs gives a client time, and only if the draft has none", async (t) => {
  const seen = [];
  const { client } = await start(t, [appendStream(seen)]);
  for (const messageId of ["m1", "018bcfe5-6800-7abc-8def-0123456789ab", "018bcfe5-6800-7d1e-a3ef-0123456789ab"]) {
    await client.append({ ...draft, messageId });
  }
  await client.append({ ...draft, clientTime: new Date(5) });
  const expected = [undefined, undefined, new Date(1_700_000_000_000), new Date(5)];
  assert.deepEqual(seen.map((append) => append.clientTime), expected);
});

const trimmed = (count, firstSeqId, lastSeqId) =>
  answer(pb.TrimResponse, { trimmed: count, timeline: { firstSeqId, lastSeqId } });

test("a trim goes on to its end, and does not chase new messages", async (t) => {
  for (const trim of [
    (client) => client.trim(timeline, { keepMessages: 100 }),
    (client) => client.trim(timeline, { firstSeqId: 2401 }),
    (client) => client.call("trim", { timeline, keepMessages: 100 }),
  ]) {
    const steps = [trimmed(1000, 1001, 2500), trimmed(1000, 2001, 2500), trimmed(400, 2401, 9000), refuse("REDACTED")];
    const reply = await trim((await start(t, steps)).client);
    assert.deepEqual([reply.trimmed, reply.timeline.firstSeqId], [2400n, 2401n]);
  }
});

test("a trim that fails after a step does not say that nothing has changed", async (t) => {
  const { client } = await start(t, [trimmed(1000, 1001, 2500), refuse("PERMISSION_DENIED")]);
  await assert.rejects(client.trim(timeline, { keepMessages: 1 }), tidemark.OutcomeUnknownError);
  await assert.rejects(client.trim(timeline, { keepMessages: 1 }), tidemark.PermissionDeniedError);
});

test("a dry run is never unknown", async (t) => {
  const { client } = await start(t, [refuse("INTERNAL"), refuse("PERMISSION_DENIED")]);
  await assert.rejects(client.call("setPolicy", { dryRun: true }), tidemark.PermissionDeniedError);
});

/** Returns a client whose call for the SeqId 1 was refused often enough to go alone, and pauses now. */
async function overloaded(t, fields, signal) {
  let onRetry;
  let left = 6;
  const refused = new Promise((resolve) => (onRetry = () => --left === 0 && resolve()));
  const handlers = Array(5).fill(refuse("OVERLOADED", fields));
  handlers.push(refuse("OVERLOADED", { retryMs: 1000, ...fields }), (call, ...rest) =>
    (call.request.seqId ? answer(pb.GetResponse, { message: {} }) : refuse("PERMISSION_DENIED"))(call, ...rest));
  const { client, calls } = await start(t, handlers, { onRetry });
  const oldest = client.get("a", 1, { signal });
  await refused;
  return { client, oldest, order: () => calls.slice(6).map(({ request }) => request.seqId ?? 0n) };
}

test("newer calls wait behind one that is refused, if the refusal concerns them", async (t) => {
  for (const scope of ["", "conversation"]) {
    const { client, oldest, order } = await overloaded(t, { scope });
    const newer = client.get("a", 2);
    await assert.rejects(client.get("a", 3, { timeoutMs: 50 }), tidemark.OverloadedError);
    await assert.rejects(client.call(scope ? "get" : "sync", {}), tidemark.PermissionDeniedError);
    await Promise.all([oldest, newer]);
    assert.deepEqual(order(), [0n, 1n, 2n]);
  }
});

test("rare refusals and those of other users hold up no call", async (t) => {
  for (const [refusals, scope] of [[2, ""], [6, "conversation"]]) {
    let onRetry;
    let left = refusals;
    const refused = new Promise((resolve) => (onRetry = () => --left === 0 && resolve()));
    const handlers = Array(refusals - 1).fill(refuse("OVERLOADED", { scope }));
    handlers.push(refuse("OVERLOADED", { retryMs: 1000, scope }), answer(pb.UpdateBlocksResponse, {}));
    const { client, calls } = await start(t, handlers, { onRetry });
    const update = (user) => client.call("updateBlocks", { user }, { timeoutMs: 60_000 });
    await Promise.all([update("busy"), refused.then(() => update("calm"))]);
    assert.deepEqual(calls.slice(refusals).map(({ request }) => request.user), ["calm", "busy"]);
  }
});

test("calls in line end by their signal and by close", async (t) => {
  const abort = new AbortController();
  const first = await overloaded(t, {}, abort.signal);
  const newer = first.client.get("a", 2);
  abort.abort();
  await Promise.all([assert.rejects(first.oldest, { name: "AbortError" }), newer]);
  assert.deepEqual(first.order(), [2n]);

  const { client, oldest, order } = await overloaded(t, {});
  const ended = [oldest, client.get("a", 2)].map((call) => assert.rejects(call, tidemark.ClosedError));
  await Promise.all([client.close(), ...ended]);
  assert.deepEqual(order(), []);
});

test("each salt is new", () => {
  assert.match(tidemark.salted({ k: "v" })["tidemark.salt"], /^[\w-]{22}$/);
  assert.notDeepEqual(tidemark.salted(), tidemark.salted());
});

/** Serves one address. It returns the client, a count of the connections that calls have used, and the health. */
async function balancer(t, handlers, options) {
  const peers = new Set();
  const noted = handlers.map((handler) => (call, ...rest) => {
    peers.add(call.getPeer());
    handler(call, ...rest);
  });
  const { client, health } = await start(t, noted, { ports: 1, ...options });
  return [client, () => peers.size, health];
}

test("with one address, a bad node is left for a new connection", async (t) => {
  const found = answer(pb.GetResponse, { message: {} });
  const get = (client) => client.get(timeline, 1);
  const append = (client) => client.append(draft);
  const follow = (client) => take(client.follow(timeline), 1);
  const cases = [
    [get, refuse("NO_LEADER"), found],
    [get, hang, found, { stallTimeoutMs: 1000 }],
    [append, refuse("STOPPING"), appendStream([])],
    [append, hang, appendStream([]), { stallTimeoutMs: 1000 }],
    [follow, refuse("STOPPING"), news],
    [follow, tail({ stalenessMillis: 6000 }), news],
  ];
  for (const [use, bad, good, options] of cases) {
    const [client, connections] = await balancer(t, [bad, good], options);
    await use(client);
    assert.ok(connections() > 1, use.name);
  }
});

test("stale reads stay on their connection until a new one has a node that is ready", async (t) => {
  const [client, connections, health] = await balancer(t, [answer(pb.ReadResponse, { stalenessMillis: 6000 })]);
  health.serves = false;
  while (health.checks < 4) await client.call("read", {});
  assert.equal(connections(), 1);
  health.serves = true;
  while (connections() === 1) await client.call("read", {});
});

test("an overload makes no new connection", async (t) => {
  const [client, connections] = await balancer(t, [refuse("OVERLOADED"), answer(pb.GetResponse)]);
  await client.get(timeline, 1);
  assert.equal(connections(), 1);
});

test("a new connection does not end the calls on the old one", async (t) => {
  let arrived;
  const waiting = new Promise((resolve) => (arrived = resolve));
  const hold = (_call, _fail, reply) => arrived(reply);
  const [client, connections] = await balancer(t, [hold, refuse("NO_LEADER"), answer(pb.GetResponse)]);
  const deletion = client.call("deleteTimeline", { timeline });
  const reply = await waiting;
  await client.get(timeline, 1);
  reply(pb.DeleteTimelineResponse.create());
  await deletion;
  assert.equal(connections(), 2);
});
