// Times the replica on the store Memory, with a gateway that answers at once. The argument is the number of
// conversations, of which each twentieth gets 100 messages.

import assert from "node:assert/strict";
import { Memory, Priority, Replica, toBase64 } from "@tidemark/device";
import type { DeviceFrame, GatewayFrame, Message, Output } from "@tidemark/device";
import { chainDigest, initialDigest } from "../dist/digest.js";

const size = Number(process.argv[2] ?? 10_000);
const active = Math.ceil(size / 20);
const messages = 100 * active;
const ids = Array.from({ length: size }, (_, n) => "conv/" + String(n).padStart(5, "0"));
const logs = new Map<string, Message[]>();
const history = { cluster_id: "c", epoch: 1 };
const config = { user: "alice", device: "phone" };

const stateOf = (timeline: string) => {
  const last = String(logs.get(timeline)?.length ?? 0);
  const preview = { newest: logs.get(timeline)?.at(-1) };
  return { timeline, first_seq_id: "1", last_seq_id: last, unread: last, preview };
};

/** A token has the number of conversations with messages, and where its next page begins. */
function syncDialogs(token = ""): GatewayFrame {
  const [had, from = 0] = token ? token.split("/").map(Number) : [];
  const changed = had === undefined || had < 0 ? ids : ids.slice(had, logs.size);
  const has_more = from + 400 < changed.length;
  const dialogs = changed.slice(from, from + 400).map(stateOf);
  const sync_token = has_more ? `${had ?? -1}/${from + 400}` : `${logs.size}/0`;
  return { sync_dialogs: { history, dialogs, has_more, sync_token, from_start: !token, blocks_version: "0" } };
}

function answer({ list_cursors: list, sync_dialogs, sync, ack }: DeviceFrame): GatewayFrame {
  if (sync_dialogs) return syncDialogs(sync_dialogs.sync_token);
  if (list) return { list_cursors: { history, cursors: list.timelines!.map(stateOf) } };
  if (!sync) return ack ? { ack: {} } : { done: {} };
  const timelines = sync.have!.slice(0, 10).map(({ timeline }) => ({
    timeline: { timeline }, messages: logs.get(timeline!),
  }));
  return { sync: { history, timelines, has_more: sync.have!.length > 10 } };
}

/** Connects, and answers until the replica wants nothing more. */
async function catchUp(replica: Replica): Promise<void> {
  let now = 0;
  const requests: DeviceFrame[] = [];
  let out: Output = await replica.connected(now);
  for (requests.push(...out.frames); requests.length > 0 || out.wake; requests.push(...out.frames)) {
    const frames = requests.splice(0).flatMap((f): GatewayFrame[] => [
      { ...answer(f), id: f.id }, ...(f.subscribe ? [{ caught_up: { timeline: replica.inbox } }] : []),
    ]);
    out = await (frames.length > 0 ? replica.receive(now, ...frames) : replica.tick((now = out.wake!)));
  }
}

async function timed<T>(name: string, work: () => Promise<T>): Promise<T> {
  const began = performance.now();
  const result = await work();
  console.log(`${name}: ${Math.round(performance.now() - began)} ms`);
  return result;
}

const store = new Memory();
const first = await Replica.open(store, config);
await timed(`list ${size.toLocaleString("en")} conversations on an empty store`, () => catchUp(first));
await Promise.all(ids.slice(0, active).map(async (timeline) => {
  const log: Message[] = [];
  for (let seq = 1, digest = await initialDigest(timeline); seq <= 100; seq++) {
    const m = {
      timeline, seq_id: String(seq), message_id: crypto.randomUUID(), sender: "bob", payload: toBase64("x".repeat(100)),
      server_time: new Date().toISOString(),
    };
    log.push({ ...m, digest: (digest = await chainDigest(digest, m)) });
  }
  logs.set(timeline, log);
}));
const replica = await timed("open the store and sort them", async () => {
  const opened = await Replica.open(store, config);
  assert.equal(opened.timelines().length, ids.length + 3, "the inbox and the two timelines of pushes count too");
  return opened;
});
await replica.follow(0, ids[active - 1]!, Priority.OnScreen);
await timed(`verify and store ${messages.toLocaleString("en")} messages of ${active} of them`, () => catchUp(replica));
assert.equal(replica.timelines().reduce((sum, t) => sum + t.complete, 0), messages);
assert.equal(replica.timelines().reduce((sum, t) => sum + t.unread, 0), messages);
