// These functions show what the outbox is about to do. They store nothing.

import { num, seqOf } from "./encoding.js";
import { isCollapsed, withContent } from "./message.js";
import { appendsAloud } from "./operation.js";
import type { Operation, Timeline } from "./timeline.js";
import type { Message } from "./wire.js";

/**
 * Returns a message after the edits and recalls among some operations, or the message itself if there are none. A
 * revision that is not stored yet has no SeqId.
 */
export function revised(m: Message, operations: readonly Operation[]): Message {
  const stored = seqOf(m.revision);
  for (const op of operations) {
    const isAbout = op.timeline === m.timeline && op.target === seqOf(m);
    const isPast = op.seqId > 0 && op.seqId <= stored; // a page may be ahead of the stream
    if (!isAbout || isPast || op.reason || op.adrift || m.revision?.redacted) continue;
    const redacted = op.kind === "recall";
    const revision = { revision: String(num(m.revision?.revision) + 1), redacted };
    m = { ...withContent(m, redacted ? {} : op), revision };
  }
  return m;
}

/** Returns a timeline with the preview after its operations, if they change that. */
export function withPendingNewest(t: Timeline, operations: readonly Operation[], reader: string): Timeline {
  let m = t.newest && revised(t.newest, operations);
  for (const op of operations) {
    if (!appendsAloud(op) || isCollapsed(t, op) || (op.seqId > 0 && op.seqId <= seqOf(t.newest))) continue;
    const client_time = op.clientTime || undefined;
    m = withContent({ timeline: t.id, message_id: op.id, sender: op.sender ?? reader, client_time }, op);
  }
  return m === t.newest ? t : { ...t, pendingNewest: m };
}
