// The calls that the shared scenarios leave out, against the real cluster at TIDEMARK_ENDPOINTS.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import {
  Client,
  HistoryChangedError,
  lifetimeOf,
  newMessageId,
  pb,
  PermissionDeniedError,
  RedactedError,
  tagsOf,
  timerOf,
} from "../dist/index.js";
import { take } from "../test/fake.js";

const client = new Client({ endpoints: process.env.TIDEMARK_ENDPOINTS, timeoutMs: 60_000 });
after(() => client.close());
const newName = () => `node-${newMessageId()}`;

test("pages", async () => {
  const timeline = newName();
  await Promise.all(Array.from({ length: 9 }, () => client.append({ timeline, payload: "x" })));
  const read = async (options) =>
    (await take(client.messages(timeline, { pageSize: 2, ...options }))).map((message) => Number(message.seqId));
  assert.deepEqual(await read({ start: 7, consistency: "session" }), [7, 8, 9]);
  assert.deepEqual(await read({ start: 2, limit: 3, consistency: client.position }), [2, 3, 4]);
  assert.deepEqual(await read({ reverse: true, limit: 5 }), [9, 8, 7, 6, 5]);
  assert.deepEqual(await read({ reverse: true, start: 3 }), [3, 2, 1]);
  assert.deepEqual((await take(client.timelines(timeline))).map((head) => head.lastSeqId), [9n]);
});

test("a conversation", async () => {
  const timeline = newName();
  const user = `bob-${timeline}`;
  const change = { add: [{ user, role: "moderator" }], message: { payload: "joined" } };
  assert.equal((await client.setParticipants(timeline, change)).message.seqId, 1n);
  const [place] = await take(client.participations(user));
  assert.deepEqual([place.timeline, place.role], [timeline, pb.ParticipantRole.PARTICIPANT_ROLE_MODERATOR]);
  const attributes = { é: "1", a: "2" };
  const draft = { timeline, payload: "hello", sender: "alice", attributes, clientTime: new Date(), fanOut: true };
  const sent = await client.append(draft);
  assert.ok((await client.append({ ...draft, messageId: sent.messageId })).duplicate);
  const stored = await client.get(timeline, sent.messageId);
  const { "tidemark.salt": salt, ...own } = stored.attributes;
  assert.equal(salt.length, 22);
  assert.deepEqual([sent.inboxes, own, stored.clientTime], [1, attributes, draft.clientTime]);
  assert.equal((await client.ack({ timeline, reader: user, read: 1 }, { ifHistoryOf: sent.position })).readSeqId, 1n);
  assert.equal((await client.edit({ timeline, seqId: 2, payload: "hi", expectedRevision: 0 })).revision, 1n);
  const [cursor] = await take(client.conversations(user));
  assert.deepEqual([cursor.unread, String(cursor.preview.newest.payload)], [1n, "hi"]);
  await client.redact({ timeline, seqId: 2 });
  await assert.rejects(client.edit({ timeline, seqId: 2, payload: "again" }), RedactedError);
  assert.equal((await client.call("deleteTimeline", { timeline })).timeline.lastSeqId, 4n);
});

test("a call is bound to its history", async () => {
  const { timeline, position } = await client.append({ timeline: newName(), payload: "hello" });
  const ifHistoryOf = position.fill(7, 1, 17);
  await assert.rejects(client.redact({ timeline, seqId: 1 }, { ifHistoryOf }), HistoryChangedError);
});

test("a tail of more timelines than a request takes", async () => {
  const name = newName();
  const events = client.tail(new Map(Array.from({ length: 1100 }, (_, n) => [`${name}/${n}`, "now"])));
  for (let n = 0; n < 1100; n++) assert.equal((await events.next()).value.kind, "caughtUp");
  await client.append({ timeline: `${name}/1099`, payload: "hello" });
  assert.equal(String((await take(events, 1))[0].messages[0].payload), "hello");
});

test("dialogs", async () => {
  const timeline = newName();
  const user = `bob-${timeline}`;
  await client.append({ timeline, payload: "old" });
  await client.setParticipants(timeline, { add: [{ user, firstSeqId: 1, markRead: true }], alwaysFanOut: true });
  assert.equal((await client.append({ timeline, payload: "new" })).inboxes, 1);
  const { dialogs, syncToken } = await client.syncDialogs(user, { withPreviews: true });
  assert.deepEqual(dialogs.map((d) => [d.unread, String(d.preview.newest.payload)]), [[1n, "new"]]);
  assert.deepEqual((await client.syncDialogs(user, { syncToken, withPreviews: true })).dialogs, []);

  const mutedUntil = new Date("2200-01-01");
  const updates = [timeline, `${timeline}/none`].map((id) => ({ timeline: id, muted: true, mutedUntil }));
  await assert.rejects(client.updateDialogs(user, updates), { reason: "TIMELINE_NOT_FOUND" });
  assert.equal((await client.listDialogs(user)).totals.badge, 1n);
  const { failed } = await client.updateDialogs(user, updates, { partialSuccess: true });
  assert.deepEqual(failed.map((f) => f.timeline), [`${timeline}/none`]);
  assert.deepEqual((await take(client.dialogs(user))).map((d) => d.mutedUntil), [mutedUntil]);
  const [plain, detailed] = await client.getUnread([user, { user, timelines: [timeline] }]);
  assert.deepEqual([plain.totals.unread, plain.totals.badge, detailed.timelines[0].muted], [1n, 0n, true]);

  const changes = [];
  for await (const batch of client.changes({ prefix: timeline, withDialogs: true, withInboxes: true })) {
    changes.push(...batch.changes);
    if (changes.some((change) => change.appended?.seqId === 2n)) break;
  }
  assert.ok(changes.some((change) => change.dialog?.user === user));
  assert.deepEqual(changes.flatMap((change) => change.inboxes.map((entry) => entry.inbox)), [`inbox/${user}`]);
});

test("mentions, threads, reactions and a lifetime", async () => {
  const timeline = newName();
  const bob = `bob-${timeline}`;
  const change = { add: [bob], readersReact: true, moderatorsMentionAll: true, collapsedThreads: false };
  const { conversation } = await client.setParticipants(timeline, change);
  assert.deepEqual([conversation.readersReact, conversation.moderatorsMentionAll], [true, true]);
  const say = (...tags) => client.append({ timeline, sender: "alice", payload: "x", tags });
  const reaction = { timeline, seqId: 1, sender: bob };
  await say();
  await say("thread/1", "thread/1");
  await client.react({ ...reaction, key: "👍" });
  await client.react({ ...reaction, key: "🎉" });
  await client.unreact({ ...reaction, key: "🎉" });
  await say("thread/1");
  await say();
  const read = async (options) =>
    (await take(client.messages(timeline, { pageSize: 1, ...options }))).map((message) => Number(message.seqId));
  assert.deepEqual(await read({ tags: ["thread/1"] }), [2, 6]);
  assert.deepEqual(await read({ withoutReactions: true, reverse: true }), [7, 6, 2, 1]);
  await client.updateDialogs(bob, [{ timeline, readTags: [{ tag: "thread/1", readSeqId: 2 }] }]);
  const mainLine = { reverse: true, reader: bob, withoutReactions: true, withoutReplies: true };
  const [plain, root] = await take(client.summarized(timeline, mainLine));
  assert.equal(JSON.stringify(plain.summary), '{"seqId":"7","reactions":[]}');
  assert.deepEqual(root.summary.reactions, [{ key: "👍", count: 1n, own: true }]);
  const { counts, summaries } = await client.countTags(timeline, { tags: ["thread/1"], seqIds: [1], reader: bob });
  assert.deepEqual([counts[0].count, counts[0].unread, summaries], [2n, 1n, [root.summary]]);
  await client.edit({ timeline, seqId: 6, payload: "for Bob", tags: ["thread/1", `@${bob}`] });
  assert.deepEqual(tagsOf(await client.get(timeline, 6)), ["thread/1", `@${bob}`]);
  const { dialogs, totals } = await client.listDialogs(bob);
  assert.deepEqual([dialogs[0].nextMentionSeqId, totals.mentions], [6n, 1n]);
  assert.equal(lifetimeOf(await client.setLifetime(timeline, 86_400)), 86_400);
  assert.equal(lifetimeOf(await client.setLifetime(timeline, null)), null);
});

test("timers", async () => {
  const timeline = newName();
  const say = (timerSeconds) => client.append({ timeline, payload: "x", timerSeconds });
  await say();
  assert.equal(timerOf(await client.setTimer(timeline, 3600)), 3600);
  await say();
  await say(0);
  assert.equal(timerOf(await client.setTimer(timeline, null)), null);
  for await (const entry of client.follow(timeline, { after: await say(1) })) {
    assert.ok(entry.revises.expired);
    break;
  }
  const left = await take(client.messages(timeline, { withoutExpired: true }));
  assert.deepEqual(left.map((message) => Boolean(message.expiresAt)), [false, true, false]);
});

test("collapsed threads", async () => {
  const timeline = newName();
  const bob = `bob-${timeline}`;
  await client.setParticipants(timeline, { add: [bob], messenger: true });
  for (const root of [1, 3]) {
    await client.append({ timeline, sender: bob, payload: "root" });
    await client.append({ timeline, sender: "alice", payload: "reply", tags: [`thread/${root}`] });
  }
  const cursor = await client.ack({ timeline, reader: bob, mainRead: 3 });
  assert.equal(cursor.readSeqId, 3n);
  await client.updateDialogs(bob, [{ timeline, mainReadSeqId: 4 }]);
  const threads = await take(client.threads(bob, { pageSize: 1, withPreviews: true }));
  assert.deepEqual(threads.map((thread) => thread.root.seqId), [3n, 1n]);
});

test("blocks", async () => {
  const timeline = newName();
  const bob = `bob-${timeline}`;
  const draft = { timeline, sender: "eve", payload: "hello" };
  await client.setParticipants(timeline, { add: [bob, "eve"], direct: true });
  await client.updateBlocks(bob, { block: ["eve"] });
  assert.deepEqual((await client.listBlocks(bob)).users, ["eve"]);
  await assert.rejects(client.append(draft), PermissionDeniedError);
  await assert.rejects(client.setParticipants(newName(), { add: [bob], addedBy: "eve" }), PermissionDeniedError);
  await client.updateBlocks(bob, { unblock: ["eve"] });
  assert.equal((await client.append(draft)).seqId, 1n);
});
