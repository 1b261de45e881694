import { num, seqOf, userOf } from "../../encoding.js";
import { find, only, span, union } from "../../intervals.js";
import { reactionOf } from "../../tags.js";
import type { Message } from "../../wire.js";
import type { Index } from "../index/index.js";
import type { Ledger } from "../ledger/ledger.js";
import { frozen, want, type Tracked } from "../ledger/tracked.js";
import { outdateSummaries, selection } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";

/** Gaps lets the stream go on without quiet reactions, which reach few devices. The entry after them tells of them. */
export class Gaps {
  constructor(private readonly ledger: Ledger, private readonly index: Index, private readonly link: Link) {}

  /** Reports whether nothing but reactions lies between complete and a later entry. */
  isNext(t: Tracked, m: Message): boolean {
    if (seqOf(m) <= t.complete + 1) return seqOf(m) === t.complete + 1;
    // The gap of an inbox entry is its source's.
    return this.link.catchesUp() && !m.source && !!m.gap?.digest && num(m.gap.after_seq_id) <= t.complete;
  }

  /** Moves complete over entries that no window shows and no count has. */
  cross(t: Tracked, to: number, digest = ""): void {
    if (to <= t.complete) return;
    this.index.noteCrossed(t, span(t.complete + 1, to));
    if (t.counted >= t.complete) t.counted = Math.max(t.counted, to);
    if (t.consumed === t.complete) t.consumed = to;
    t.complete = to;
    t.announced = Math.max(t.announced, to);
    t.digest = digest;
  }

  /**
   * Takes a reaction of the user that the inbox has brought, and the stream has not stored. A later entry's gap may
   * have come first. A restore needs the reaction, and the counts of an open conversation do not say whose it is.
   */
  keepOvertaken(t: Tracked, m: Message): void {
    const reaction = userOf(m.sender) === this.ledger.config.user && reactionOf(m);
    if (!reaction || !this.link.catchesUp() || find(t.intervals, seqOf(m))) return;
    outdateSummaries(t, only(reaction.target));
    if (reaction.target > t.complete) t.untold = union(t.untold, only(reaction.target));
    if (!frozen(t) && find(selection(t, {}).gaps, seqOf(m))) want(t, only(seqOf(m)));
  }
}
