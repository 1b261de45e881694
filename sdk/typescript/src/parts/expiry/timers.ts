// A message whose timer has run out becomes a blank until the cluster's redaction comes. It keeps its place in the
// chain of digests, and no other message is touched.

import { seqOf } from "../../encoding.js";
import { find, only, span } from "../../intervals.js";
import { blankOf, expiryOf, isExpired } from "../../terms.js";
import { firstOf } from "../../timeline.js";
import type { Message } from "../../wire.js";
import type { Index } from "../index/index.js";
import { timerBlock, type Ledger } from "../ledger/ledger.js";
import { dropPreview, want, type Tracked } from "../ledger/tracked.js";
import { discount } from "../ledger/unread.js";
import { changeGaps, gapAt, outdateAll } from "../ledger/viewing.js";

/** The time that the cluster gets to expire a recalled message. No entry tells of that. */
const recalledMillis = 10_000;
/** Bounds the entries that the search for a preview reads. */
const maxPreviewSearch = 256;

/** Timers takes the content of the messages whose timers have run out. */
export class Timers {
  constructor(private readonly ledger: Ledger, private readonly index: Index) {}

  /** Blanks what is due, and notes when to look again. */
  async reviewTimers(t: Tracked): Promise<void> {
    if (t.blankMillis && !this.ledger.hasPassed(t.blankMillis) && !t.withheld.until && !t.left) {
      await this.#heal(this.ledger.change(t.id)!);
    }
    const due = t.timers?.filter((block) => this.ledger.hasPassed(block.dueMillis)) ?? [];
    if (due.length > 0) this.ledger.change(t.id)!.timers = t.timers!.filter((block) => !due.includes(block));
    for (const { first } of due.sort((a, b) => a.first - b.first)) {
      for (const m of await this.ledger.read(t, span(first, first + timerBlock - 1))) {
        if (this.ledger.hasRunOut(m)) await this.blank(t, m);
        else this.ledger.noteTimer(t, m);
      }
    }
    await this.#reviewPreview(t);
    for (const block of t.timers ?? []) t.expiryDue = Math.min(t.expiryDue, block.dueMillis);
  }

  /** Takes the content of a message that is stored, or that is the preview. */
  async blank(t: Tracked, m: Message): Promise<void> {
    const blank = await blankOf(m);
    discount(this.ledger, t, m);
    await this.index.noteBlank(t, m);
    if (m.revision?.redacted && seqOf(m) === seqOf(t.newest)) {
      t.previewAt = this.ledger.clusterMillis() + recalledMillis;
    }
    if (!find(t.intervals, seqOf(m))) {
      t.newest = blank;
      t.blankMillis = Math.max(t.blankMillis ?? 0, expiryOf(m));
      return;
    }
    t.uncounted = true;
    await this.ledger.put(t, blank);
    this.ledger.emit({ kind: "revised", timeline: t.id, old: m, new: blank });
  }

  async #reviewPreview(t: Tracked): Promise<void> {
    if (this.ledger.hasRunOut(t.newest) && !find(t.intervals, seqOf(t.newest))) {
      await this.blank(this.ledger.change(t.id)!, t.newest!);
    }
    const mayAsk = this.ledger.hasPassed(t.previewAt); // any earlier, the cluster would give the same message again
    if (t.newest ? isExpired(t.newest) || this.ledger.hasRunOut(t.newest) : mayAsk) {
      if (!(await this.#findPreview(this.ledger.change(t.id)!)) && mayAsk) dropPreview(t);
    }
    if (mayAsk || t.newest) t.previewAt = undefined;
    t.expiryDue = Math.min(t.expiryDue, t.previewAt ?? Infinity);
    if (this.ledger.isTimed(t.newest)) t.expiryDue = Math.min(t.expiryDue, expiryOf(t.newest!));
  }

  /** Replaces the preview from the store. If that cannot tell, it leaves none and reports false. */
  async #findPreview(t: Tracked): Promise<boolean> {
    let seq = t.newest ? seqOf(t.newest) - 1 : t.complete;
    t.newest = undefined;
    for (let n = 0; n < maxPreviewSearch && seq >= firstOf(t); n++) {
      const gap = gapAt(t, seq);
      if (gap) {
        seq = gap.first - 1;
        continue;
      }
      const m = await this.ledger.get(t, seq--);
      if (!m || this.ledger.mayPreview(t, m)) {
        t.newest = m;
        return !!m;
      }
    }
    return seq < firstOf(t);
  }

  /** Has the blanks fetched again that are not due after all. */
  async #heal(t: Tracked): Promise<void> {
    t.blankMillis = undefined;
    for (const i of t.blanks ?? []) {
      for (const m of await this.ledger.read(t, i)) {
        if (this.ledger.hasPassed(expiryOf(m))) {
          t.blankMillis = Math.max(t.blankMillis ?? 0, expiryOf(m));
        } else {
          this.ledger.drop(t, only(seqOf(m)));
          want(t, only(seqOf(m)));
        }
      }
    }
    t.stale = t.unseen = true;
    t.threads &&= { ...t.threads, partial: true };
    outdateAll(t);
    t.views.void = [];
    // A blank has hidden its tags, and has not counted as a reply.
    changeGaps(t, () => []);
    t.unsummed = t.intervals;
  }
}
