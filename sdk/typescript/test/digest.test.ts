import assert from "node:assert/strict";
import { test } from "node:test";
import { badge, interleave, type Message, type Timeline } from "@tidemark/device";
import { chainDigest, contentHash, follows, initialDigest } from "../dist/digest.js";
import { compareText, nanosOf } from "../dist/encoding.js";

const base64 = (hex: string) => Buffer.from(hex, "hex").toString("base64");
const at = (nanos: number) => `2023-11-14T22:13:20.00000000${nanos}Z`;

test("digests are those of docs/reference/format.md", checkVectors);

test("also by crypto.subtle, as in a browser", (t) => {
  if ("getBuiltinModule" in process) t.mock.method(process, "getBuiltinModule", () => undefined);
  return checkVectors();
});

async function checkVectors() {
  const m1: Message = {
    seq_id: "1", message_id: "m1", sender: "alice", type: "text", attributes: { lang: "en" }, payload: "aGVsbG8=",
    client_time: "2004-11-15T12:18:00Z", server_time: at(1), digest: base64("79fbbc7ccd6934ae4c9f37f5aa999673"),
  };
  const content_hash = base64("cc5c0f71a3ac6ff237aa890ae377bbb221d60d986a126473cbdffab99a265a38");
  const chain: Message[] = [
    m1,
    { seq_id: "2", message_id: "m2", server_time: at(2), digest: base64("3b2570e7d7d372a1bc963be89fae28e7") },
    {
      seq_id: "3", message_id: "e1", sender: "alice#laptop", revises: { seq_id: "1", revision: "1", content_hash },
      server_time: at(3), digest: base64("a2bca3163f5fe27a7005c728eb89128a"),
    },
    {
      seq_id: "4", message_id: "e2", sender: "alice", revises: { seq_id: "1", revision: "2", redacted: true },
      server_time: at(4), digest: base64("c6eff4b99dd3ba85a12333cf7867c701"),
    },
  ];
  assert.equal(await contentHash(m1), base64("7ccebeb30d133b3b206026618917afec2108d9a50525a5c0e2a8863be1af7ac9"));
  let digest = await initialDigest("conv/1");
  assert.equal(digest, base64("83b0448a4a8ca179aa897f812b4ab2e5"));
  assert.equal(await follows(digest, { ...m1, payload: "not base64!" }), false);
  for (const m of chain) assert.equal((digest = await chainDigest(digest, m)), m.digest);
  const entry = { ...m1, server_time: at(5), source: { timeline: "conv/1", seq_id: "1", digest: m1.digest } };
  assert.equal(await chainDigest(await initialDigest("inbox/bob"), entry), base64("1c5b2756bc8b9e7a0e101ed6e8385b71"));
}

test("times keep their nanoseconds, and texts are ordered by their UTF-8", () => {
  assert.equal(nanosOf("1969-12-31T23:59:59.5Z"), -500_000_000n);
  assert.equal(nanosOf("1970-01-01T01:00:00.000000001+01:00"), 1n);
  const texts = ["😁", "😀", "\uffee", "é", "ab", "a", ""];
  assert.deepEqual([...texts].sort(compareText), texts.sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b))));
});

test("interleave puts a retried B between A and C", () => {
  const m = (message_id: string, sender: string, n?: number) => ({ message_id, sender, client_time: n ? at(n) : "" });
  const ordered = interleave([m("A", "a", 1), m("x", "b", 9), m("C", "a", 3), m("y", "a"), m("B", "a", 2)]);
  assert.equal(ordered.map((m) => m.message_id).join(""), "AxByC");
});

test("a badge counts a conversation once, and a muted one only as a dot", () => {
  const timelines = [{ id: "a", unread: 1 }, { id: "b", unread: 10 }, { id: "c", unread: 0 }] as Timeline[];
  const muted = { muted: true, children: [{ timelines: ["b"] }] };
  const all = { timelines: ["a"], children: [muted, { match: (t: Timeline) => t.id === "a" }] };
  assert.deepEqual(badge(all, timelines), { unread: 1, dot: true });
  assert.deepEqual(badge(muted, timelines), { unread: 0, dot: true });
  assert.deepEqual(badge({ timelines: ["c"] }, timelines), { unread: 0, dot: false });
});
