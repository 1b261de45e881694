// The inbox's references to conversations have no content. They serve only to find where a restored inbox differs, so
// the device keeps the newest ones, and a landmark now and then.

import { seqOf } from "../../encoding.js";
import { find, only, span, union, without, type Interval, type Intervals } from "../../intervals.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import { changeGaps } from "../ledger/viewing.js";

export const keptReferences = 1024;
const landmarkEvery = 4096;
/** How many entries one step looks at. */
const prunePage = 256;
/** Each hole makes the inbox's record longer, which every message writes. So holes are long and few. */
const minHole = 16;
const maxHoles = 128;

/** Drops entries, and the wish for them. */
export function evict(ledger: Ledger, t: Tracked, gone: Interval): void {
  ledger.drop(ledger.change(t.id)!, gone);
  t.wanted = without(t.wanted, gone);
  // The gaps before all that is stored would otherwise grow without a bound.
  if (t.quietReactions && (t.intervals[0]?.first ?? Infinity) > gone.last) {
    changeGaps(t, (s) => without(s.gaps, span(1, gone.last)));
  }
}

/** Drops the spare references of the next page, if that ends by lastSpare. */
export async function pruneInbox(ledger: Ledger, inbox: Tracked, lastSpare: number, spare: Intervals): Promise<void> {
  const first = Math.max(inbox.pruned ?? 0, inbox.intervals[0]?.first ?? Infinity) + 1;
  const last = first + prunePage - 1;
  if (last > lastSpare) return;
  let holes: Intervals = [];
  for (const m of await ledger.read(inbox, span(first, last))) {
    const seq = seqOf(m);
    if (ledger.refersToConversation(m) && seq % landmarkEvery > 0 && find(spare, seq)) holes = union(holes, only(seq));
  }
  for (const hole of holes) {
    const long = hole.last - hole.first + 1 >= minHole;
    if (!find(inbox.intervals, hole.first - 1) || (long && (await makeRoom(ledger, inbox)))) evict(ledger, inbox, hole);
  }
  ledger.change(inbox.id)!.pruned = last;
  ledger.wakeAt(ledger.now);
}

/** Reports whether the inbox may get another hole. It joins the two oldest that have no push between them. */
async function makeRoom(ledger: Ledger, inbox: Tracked): Promise<boolean> {
  if (inbox.intervals.length <= maxHoles) return true;
  for (const i of inbox.intervals.slice(1, maxHoles / 2)) {
    if (i.last > (inbox.pruned ?? 0) || i.last - i.first >= minHole) continue;
    if ((await ledger.read(inbox, i)).every((m) => ledger.refersToConversation(m) || ledger.isParticipation(m))) {
      evict(ledger, inbox, i);
      return true;
    }
  }
  return false;
}
