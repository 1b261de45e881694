import assert from "node:assert/strict";
import { test } from "node:test";
import { pb } from "../dist/index.js";
import { answer, start } from "./fake.js";

test("an edit sends only what it names", async (t) => {
  const empty = Buffer.alloc(0);
  for (const [given, sent] of [
    [{ payload: "x" }, { payload: Buffer.from("x") }],
    [{ payload: "", type: "" }, { payload: empty, type: "" }],
    [{ tags: [] }, { attributes: { "tidemark.tags": "" }, removeAttributes: ["tidemark.none"] }],
    [{ type: "file" }, { type: "file", removeAttributes: ["tidemark.none"] }],
    [{}, {}],
    [{ removeAttributes: ["file"] }, { removeAttributes: ["file"] }],
    [{ replace: true }, { replace: true }],
  ]) {
    const { client, calls } = await start(t, [answer(pb.ReviseResponse, {})]);
    await client.edit({ timeline: "c", seqId: 1, ...given });
    assert.deepEqual(calls[0].request.content, pb.RevisedContent.fromPartial(sent));
  }
});
