// When the observers of a large conversation take its counts, and when they list its cursors.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { DeviceFrame, Window } from "@tidemark/device";
import { Live } from "../dist/live/live.js";

const timeline = "conv/1";
const settle = () => new Promise(setImmediate);

function setUp() {
  const calls: DeviceFrame[] = [];
  const live = new Live("ann", {
    watch() {},
    shownChanged() {},
    call(request) {
      calls.push(request);
      return Promise.resolve({ list_cursors: {} });
    },
  });
  live.connected(true);
  live.observe({ of: "receipts", timeline }, () => {});
  const open = (last_seq_id: string) => {
    const receipt_counts = { timeline, last_seq_id, read: [{ seq_id: last_seq_id }] };
    live.sent({ id: "1", open: { follow: { timeline } } });
    live.received({ id: "1", opened: { receipt_counts } });
    live.take({ kind: "news", frame: { receipt_counts } });
    return settle();
  };
  const readBy = () => live.overlaid({ timeline: { id: timeline }, messages: [] } as unknown as Window).readBy;
  return { live, calls, open, readBy };
}

test("a large conversation without messages is not listed", async () => {
  const { calls, open, readBy } = setUp();
  await open("0");
  assert.deepEqual([calls.length, readBy()], [0, {}]);
});

test("a watched conversation is listed, whether the watch or the open comes first", async () => {
  const { live, calls, open, readBy } = setUp();
  await open("1");
  live.watch("tab", [[], [timeline]]);
  live.watching({ receipts: [timeline] });
  await settle();
  assert.deepEqual([calls.length, readBy()], [1, undefined]);
  await open("1");
  assert.deepEqual([calls.length, readBy()], [2, undefined]);
});

test("a channel that comes on the screen from the background is not watched", async () => {
  const wishes: unknown[] = [];
  const live = new Live("ann", { watch: (wish) => wishes.push(wish), shownChanged() {}, call: async () => ({}) });
  live.connected(true);
  live.sent({ id: "1", subscribe: { timelines: [{ timeline, background: true }] } });
  live.observe({ of: "receipts", timeline }, () => {});
  await settle();
  assert.deepEqual(wishes, []);
});

test("counts end with an open that has none", async () => {
  const { live, open, readBy } = setUp();
  await open("1");
  live.disconnected();
  live.connected(true);
  live.sent({ id: "1", open: { follow: { timeline } } });
  assert.deepEqual(readBy(), {});
  live.received({ id: "1", opened: {} });
  assert.equal(readBy(), undefined);
});
