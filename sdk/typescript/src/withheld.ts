// The cluster withholds the content of an expired message while its removal is late. Such an entry extends the chain of
// digests, and is never stored or shown. The device treats it as expired whatever its own clock says, but only for a
// while: the content may return, and windows then fetch it.

import { millisOf, seqOf } from "./encoding.js";
import { span, without } from "./intervals.js";
import type { State, Tracked } from "./state.js";
import type { Message } from "./wire.js";

/** In milliseconds: how long the device does not ask again for what was withheld. */
const withheldPause = 10_000;

/** What a timeline keeps in memory of withheld entries. */
export interface Withholding {
  /** The last message that this step has found withheld, or 0. millis is its server time, or a later one. */
  last: number;
  millis: number;
  /** The end of the pause by the cluster's clock. */
  until?: number;
}

/**
 * Reports whether the store must not have an entry. It never keeps the content of an inbox entry for a conversation,
 * so such an entry lacks nothing.
 */
export const isWithheld = (r: State, m: Message): boolean => !!m.withheld && !r.refersToConversation(m);

/** Takes the place of storing an entry, and reports false if it is to be stored all the same. */
export function noteWithheld(r: State, t: Tracked, m: Message): boolean {
  if (!isWithheld(r, m)) return false;
  const w = t.withheld;
  t.wanted = without(t.wanted, span(seqOf(m), seqOf(m)));
  w.until = r.clusterMillis() + withheldPause;
  if (m.source) return true; // it says nothing about the entries before it, and leaves a hole
  const seq = seqOf(m.revises ?? m);
  if (seq > w.last) Object.assign(w, { last: seq, millis: millisOf(m.server_time) });
  return !m.revises; // a revision entry is stored without content anyway
}
