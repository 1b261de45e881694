import { follows } from "../../digest.js";
import { seqOf, userOf } from "../../encoding.js";
import { span } from "../../intervals.js";
import type { CaughtUp, Message } from "../../wire.js";
import { awaitsSource } from "../ledger/conversations.js";
import type { Ledger } from "../ledger/ledger.js";
import { dropPreview, frozen, lastStored, type Tracked } from "../ledger/tracked.js";
import { forgetViews } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";
import type { Outbox } from "../outbox/outbox.js";
import { isFarBehind } from "./behind.js";
import type { Gaps } from "./gaps.js";
import type { Stream } from "./stream.js";

/** CatchUps moves the stream forward with only some of the entries. */
export class CatchUps {
  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly gaps: Gaps,
    private readonly stream: Stream,
  ) {}

  /** Takes an answer that leaves entries out. It begins at or before complete. */
  async take(t: Tracked, entries: Message[], end: CaughtUp): Promise<void> {
    const previous = entries.map((_, i) => end.previous_digests?.[i] || entries[i - 1]?.digest);
    for (const [i, m] of entries.entries()) {
      if (previous[i] && !(await follows(previous[i], m))) return this.ledger.damaged(t, seqOf(m));
    }
    if (t.id === this.ledger.inbox) this.#doubtEnds();
    if (end.skipped) return this.#skipKeeping(t, entries, end);
    for (const m of entries) awaitsSource(this.ledger, m); // one request then serves the whole answer
    for (const [i, message] of entries.entries()) {
      this.gaps.cross(t, seqOf(message) - 1, previous[i]);
      await this.stream.take(t, { message });
      if (frozen(t) || t.complete < seqOf(message)) return; // the next pull brings the rest again
    }
    this.gaps.cross(t, seqOf(end), end.digest);
    this.outbox.forgetSent(t);
    await this.stream.drain(t);
  }

  /** Has the cluster asked where the conversations end, because the inbox has not brought all their entries. */
  #doubtEnds(): void {
    this.link.resync();
    for (const [id, t] of this.ledger.timelines) {
      if (!t.dialog?.exists && !t.left && this.ledger.isConversation(id)) this.ledger.change(id)!.stale = true;
    }
  }

  /** Goes on after the skipped messages. The entries change what is stored, so that can stay. */
  async #skipKeeping(t: Tracked, entries: Message[], end: CaughtUp): Promise<void> {
    const [from, to] = [t.complete + 1, seqOf(end)];
    if (to < from) return;
    this.ledger.emit({ kind: "skipped", timeline: t.id, from, to });
    for (const m of entries) {
      if (seqOf(m) < from) continue;
      const withheld = this.ledger.isWithheld(m);
      // After a restore, only the entry tells who has recalled another user's message.
      const ownRecall = !m.source && m.revises?.redacted && userOf(m.sender) === this.ledger.config.user;
      if (withheld || ownRecall) await this.ledger.put(t, m);
      if (!withheld) await this.stream.takeEffect(t, m);
    }
    if (t.id !== this.ledger.inbox) {
      forgetViews(t, t.complete);
      if (t.intervals[0]) t.unsummed = [span(t.intervals[0].first, lastStored(t))]; // any may have got a reply
      outdateListing(t, to);
    }
    t.turn++;
    await this.stream.jump(t, to, end.digest);
  }

  /** Has a timeline that is far behind go on at its end, unless the cluster can tell what that would miss. */
  async skipBlindly(t: Tracked): Promise<void> {
    if (t.left || !this.link.up || this.link.catchesUp()) return;
    if (!isFarBehind(this.ledger, t, t.announced)) return;
    this.ledger.emit({ kind: "skipped", timeline: t.id, from: t.complete + 1, to: t.announced });
    if (t.id === this.ledger.inbox) {
      this.link.setMissed(true);
    } else {
      this.ledger.drop(t, span(1)); // what is skipped may have edited or recalled any of it
      forgetViews(t);
      outdateListing(t, t.announced);
    }
    t.turn++;
    t.wanted = [];
    this.link.unfollow(t);
    await this.stream.jump(t, t.announced);
  }
}

/** Follows a skip up to a SeqId, which the counts and the preview may not cover. */
function outdateListing(t: Tracked, to: number): void {
  t.stale ||= t.counted < to;
  if (t.previewed < to) dropPreview(t);
}
