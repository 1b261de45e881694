// The device counts what is unread as docs/concepts.md defines it. A new message adds one. Anything else has it
// count its store again, or ask the cluster if the store lacks some of what is unread. The inbox has no count.

import { seqOf, userOf } from "./encoding.js";
import { covers, span } from "./intervals.js";
import { isAloud, type State, type Tracked } from "./state.js";
import type { Message } from "./wire.js";

function isUnread(r: State, t: Tracked, m: Message): boolean {
  const counts = isAloud(m) && !m.revision?.redacted && !m.source?.gone;
  return counts && seqOf(m) > t.read && userOf(m.sender) !== r.config.user;
}

/** Counts the entry at complete. */
export function count(r: State, t: Tracked, m: Message): void {
  const seq = seqOf(m);
  if (seq <= t.counted || r.isFeed(t.id)) return;
  if (seq !== t.counted + 1 || m.revises?.redacted) {
    t.uncounted = true;
    return;
  }
  if (isUnread(r, t, m)) t.unread++;
  t.counted = seq;
}

/** Counts from the store, if that has all that may be unread up to a SeqId. */
export async function countStored(r: State, t: Tracked, upTo: number): Promise<number | undefined> {
  const candidates = span(Math.max(t.read + 1, t.floor), upTo);
  if (!covers(t.intervals, candidates)) return undefined;
  return (await r.read(t, candidates)).filter((m) => isUnread(r, t, m)).length;
}

/** Counts again, if the step has made that necessary. */
export async function recount(r: State, t: Tracked): Promise<void> {
  if (!t.uncounted || r.isFeed(t.id)) return;
  const upTo = Math.max(t.complete, t.counted);
  const unread = await countStored(r, t, upTo);
  if (unread === undefined) {
    t.stale = true;
  } else {
    t.unread = unread;
    t.counted = upTo;
  }
  t.uncounted = false;
}
