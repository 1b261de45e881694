import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { test } from "node:test";
import { InvalidArgumentError, pb, streamText } from "../dist/index.js";
import { start } from "./fake.js";

async function setUp(t) {
  const heard = new EventEmitter();
  const edits = [];
  const { client } = await start(t, [({ request }, _fail, reply) => {
    if (request.content) edits.push(request);
    else heard.emit(`${request.type} ${request.sender} ${request.payload}`);
    reply((request.content ? pb.ReviseResponse : pb.SignalResponse).fromPartial({}));
  }]);
  t.mock.method(client, "append", async () => ({ seqId: 7n }));
  return { client, heard, edits };
}

const draft = { timeline: "c", sender: "bot", payload: "…", tags: ["@ann"] };

test("a streamed text is repeated from its start, and stored by one edit", async (t) => {
  const { client, heard, edits } = await setUp(t);
  await streamText(client, draft, (async function* () {
    yield "hi \uD83D";
    await once(heard, "tidemark.stream bot 7 0 hi ");
    yield "\uDC4D";
    await once(heard, "tidemark.stream bot 7 0 hi 👍");
  })());
  assert.deepEqual(edits.map((e) => [e.seqId, e.expectedRevision, String(e.content.payload), e.content.attributes]),
    [[7n, 0n, "hi 👍", { "tidemark.tags": "@ann" }]]);
});

test("a bad piece ends the stream with the text so far", async (t) => {
  const { client, edits } = await setUp(t);
  for (const pieces of [["a", "x".repeat(256 << 10)], ["b", {}], [undefined]]) {
    await assert.rejects(streamText(client, draft, pieces), InvalidArgumentError);
  }
  assert.deepEqual(edits.map((e) => String(e.content.payload)), ["a", "b"]);
});

test("a stream without text keeps its placeholder", async (t) => {
  const { client, edits } = await setUp(t);
  await streamText(client, draft, []);
  assert.deepEqual(edits, []);
});
