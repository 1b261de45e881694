// Puts the SDK behind the line protocol of the scenarios in testbed/e2e/sdk.

import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { credentials } from "@grpc/grpc-js";
import { Client, OutcomeUnknownError, pb, TidemarkError } from "../dist/index.js";

let client;

const say = (line) => process.stdout.write(`${JSON.stringify(line)}\n`);
const contentOf = (path) => (path ? readFileSync(path, "utf8") : undefined);
const messageLine = (m) => ({ seq_id: Number(m.seqId), message_id: m.messageId, payload: m.payload.toString() });
const resultLine = (r) => ({ seq_id: Number(r.seqId), message_id: r.messageId, duplicate: r.duplicate });

function errorLine(error) {
  if (!(error instanceof TidemarkError)) throw error;
  const unknown = error instanceof OutcomeUnknownError;
  const { last_seq_id } = error.metadata;
  return { error: { reason: error.reason, unknown, message_id: error.messageId, text: error.message, last_seq_id } };
}

function newsLine({ timeline, messages, diverged }) {
  return { timeline: timeline.timeline, messages: messages.map(messageLine), diverged: diverged !== undefined };
}

function readOptions({ session, reverse, start_seq_id, start_ms, end_seq_id, end_ms, messages_only, sender }) {
  return {
    start: start_seq_id,
    startTime: start_ms && new Date(start_ms),
    end: end_seq_id,
    endTime: end_ms && new Date(end_ms),
    reverse,
    messagesOnly: messages_only,
    sender,
    consistency: session ? "session" : "linearizable",
    timeoutMs: 60_000,
  };
}

function startOf({ cursor, seq_id = 0, digest }) {
  if (cursor) return "cursor";
  return digest ? { seqId: seq_id, digest: Buffer.from(digest, "base64") } : seq_id;
}

function syncQuery({ reader, have, page_size }) {
  const starts = have && new Map(Object.entries(have).map(([timeline, each]) => [timeline, startOf(each)]));
  return { reader, have: starts, limit: page_size };
}

async function collect(items, convert) {
  const all = [];
  for await (const item of items) all.push(convert(item));
  return all;
}

function forward(stream, items, linesOf) {
  const each = (item) => linesOf(item).forEach((line) => say({ stream, ...line }));
  collect(items, each).catch((error) => say({ stream, ...errorLine(error) }));
  return {};
}

async function measure(request, append) {
  const payload = Buffer.alloc(request.payload_bytes, "x");
  const began = performance.now();
  let count = 0;
  const work = async () => {
    while (performance.now() - began < request.millis) await append(`${request.prefix}${count++ % 64}`, payload);
  };
  await Promise.all(Array.from({ length: request.in_flight }, work));
  return { count, seconds: (performance.now() - began) / 1000 };
}

const operations = {
  open({ endpoints, ca, cert, key, token_file }) {
    const tls = ca ? { ca: contentOf(ca), cert: contentOf(cert), key: contentOf(key) } : undefined;
    client = new Client({ endpoints, tls, token: token_file ? () => contentOf(token_file).trim() : undefined });
    return {};
  },

  async append({ timeline, from = 0, count, pipelined, timeout_ms, message_id, expected_last_seq_id }) {
    const results = [];
    for (let number = from; number < from + count; number++) {
      const draft = {
        timeline,
        payload: String(number),
        sender: "driver",
        messageId: message_id || undefined,
        expectedLastSeqId: expected_last_seq_id || undefined,
      };
      const result = client.append(draft, { timeoutMs: timeout_ms }).then(resultLine, errorLine);
      results.push(pipelined ? result : await result);
    }
    return { results: await Promise.all(results) };
  },

  async read(request) {
    const messages = client.messages(request.timeline, { ...readOptions(request), pageSize: request.page_size });
    return { messages: await collect(messages, messageLine) };
  },

  async page(request) {
    const page = await client.read(request.timeline, { ...readOptions(request), limit: request.page_size });
    return { messages: page.messages.map(messageLine), more: page.hasMore, next: Number(page.nextSeqId) };
  },

  async sync(request) {
    const acks = Object.entries(request.acks ?? {}).map(([timeline, delivered]) => ({ timeline, delivered }));
    const query = { ...syncQuery(request), acks };
    const { timelines, hasMore, failedAcks } = await client.sync(query, { timeoutMs: 60_000 });
    return { news: timelines.map(newsLine), more: hasMore, failed_acks: failedAcks.map((each) => each.timeline) };
  },

  async sync_all(request) {
    return { news: await collect(client.syncAll(syncQuery(request), { timeoutMs: 60_000 }), newsLine) };
  },

  async ack({ timeline, reader, after_seq_id }) {
    const cursor = await client.ack({ timeline, reader, read: after_seq_id }, { timeoutMs: 60_000 });
    return { read_seq_id: Number(cursor.readSeqId) };
  },

  async join({ timeline, users, page_size }) {
    await client.setParticipants(timeline, { add: users }, { timeoutMs: 60_000 });
    const listed = client.participants(timeline, { pageSize: page_size, timeoutMs: 60_000 });
    return { users: await collect(listed, (participant) => participant.user) };
  },

  tail({ stream, timeline, after_seq_id }) {
    return forward(stream, client.follow(timeline, { after: after_seq_id }), (m) => [{ message: messageLine(m) }]);
  },

  changes({ stream, prefix, position }) {
    return forward(stream, client.changes({ prefix, after: Buffer.from(position ?? "", "base64") }), (batch) =>
      batch.changes
        .filter((change) => change.appended)
        .map((change) => ({ message: messageLine(change.appended), position: change.position.toString("base64") })),
    );
  },

  async bench(request) {
    if (!request.unary) return measure(request, (timeline, payload) => client.append({ timeline, payload }));
    const stub = new pb.TimelineServiceClient(request.endpoint, credentials.createInsecure());
    const append = promisify(stub.append).bind(stub);
    const empty = pb.AppendRequest.create();
    try {
      return await measure(request, (timeline, payload) =>
        append({ ...empty, timeline, payload, messageId: randomUUID() }),
      );
    } finally {
      stub.close();
    }
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line);
  try {
    say(await operations[request.op](request));
  } catch (error) {
    say(errorLine(error));
  }
}
process.exit();
