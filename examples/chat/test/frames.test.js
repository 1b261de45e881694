// What the chat sends to its gateway.

import assert from "node:assert/strict";
import { test } from "node:test";
import { group, useChat, visit } from "./visit.js";

useChat("--nodes", "1");

test("receipts come with the open conversation, and typing asks for no answer", async (t) => {
  const page = await visit(t);
  const sent = [];
  page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => sent.push(JSON.parse(payload))));
  const [ann, bob] = await group(page, "Plans", "ann", "bob");
  await ann.send("hello");
  await ann.shows("summary", "Read by 1 of 1");
  await bob.typeUntilSeen("a", ann, "bob is typing…");
  const requests = sent.flatMap((frame) => [frame, ...(frame.frames ?? [])]);
  assert.ok(requests.some((f) => f.open) && requests.some((f) => f.signal));
  assert.deepEqual(requests.filter((f) => f.ack || f.watch?.receipts.length || (f.signal && Number(f.id))), []);
});
