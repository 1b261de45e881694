import assert from "node:assert/strict";
import { test } from "node:test";
import { InvalidArgumentError, pb, PermissionDeniedError } from "../dist/index.js";
import { answer, refuse, start, take } from "./fake.js";

test("pages follow nextSeqId past an empty one", async (t) => {
  for (const [reverse, first, last] of [[false, 3n, 90n], [true, 90n, 3n]]) {
    const { client, calls } = await start(t, [
      answer(pb.ReadResponse, { messages: [{ seqId: first }], hasMore: true, nextSeqId: 40 }),
      answer(pb.ReadResponse, { hasMore: true, nextSeqId: 50 }),
      answer(pb.ReadResponse, { messages: [{ seqId: last }] }),
    ]);
    const messages = await take(client.messages("c", { reverse, withoutReplies: true }));
    assert.deepEqual(messages.map((message) => message.seqId), [first, last]);
    const { direction } = calls[0].request;
    const later = calls.slice(1).map(({ request }) => [request.fromSeqId, request.direction, request.withoutReplies]);
    assert.deepEqual(later, [[40n, direction, true], [50n, direction, true]]);
  }
});

test("a count has no unknown outcome", async (t) => {
  const { client } = await start(t, [refuse("OUTCOME_UNKNOWN"), refuse("PERMISSION_DENIED")]);
  await assert.rejects(client.countTags("c", { tags: ["media"] }), PermissionDeniedError);
});

test("wrong arguments about tags are not sent", async (t) => {
  const { client, calls } = await start(t, [refuse("PERMISSION_DENIED")]);
  const draft = { timeline: "c", payload: "x" };
  for (const call of [
    () => client.append({ ...draft, tags: "@bob" }),
    () => client.append({ ...draft, tags: ["@bob\n@all"] }),
    () => client.edit({ ...draft, seqId: 1, tags: [""] }),
    () => client.edit({ ...draft, seqId: 1, tags: "@bob" }),
    () => client.react({ timeline: "c", seqId: 1, sender: "bob" }),
    () => client.react({ timeline: "c", seqId: 1, sender: "bob", key: "x\n@all" }),
    () => client.messages("c", { tags: "media" }).next(),
    () => client.messages("c", { tags: [] }).next(),
    () => client.countTags("c", ["media"]),
    () => client.setLifetime("c", 0),
    () => client.setLifetime("c", 1.5),
    () => client.setLifetime("c"),
    () => client.setParticipants("c", { readersReact: "false" }),
  ]) {
    await assert.rejects(call, InvalidArgumentError);
  }
  assert.equal(calls.length, 0);
});
