// The device drops expired entries by its own clock, but leaves the floor to the cluster. If the clock was wrong or the
// lifetime has grown, windows therefore fetch them again. Times in this file are the cluster's, in milliseconds.

import { compareText, millisOf, seqOf } from "../../encoding.js";
import { span, without } from "../../intervals.js";
import { withContent } from "../../message.js";
import { earlier } from "../../terms.js";
import { firstOf, lifetimeOf, type Operation } from "../../timeline.js";
import type { Message } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { endOf, type Tracked } from "../ledger/tracked.js";
import { noTally, setTally } from "../ledger/unread.js";
import { outdateAll } from "../ledger/viewing.js";
import type { Outbox } from "../outbox/outbox.js";
import type { Timers } from "./timers.js";

/** The change of the clock's offset that is not worth a transaction. */
const clockSlack = 500;
/** Bounds the wait for an expiry, because timers stand still while a device sleeps. */
const maxExpiryWait = 60_000;

/** Expiry drops the entries and operations whose lifetime has ended. */
export class Expiry {
  /** When an entry or an operation may expire. */
  #due = 0;

  constructor(private readonly ledger: Ledger, private readonly outbox: Outbox, private readonly timers: Timers) {}

  /** Reports whether something may have expired at a time of the device. */
  isDue(now: number): boolean {
    return this.ledger.clusterMillis(now) >= this.#due;
  }

  /** Stores the cluster's clock minus the device's. */
  setClockOffset(offset: number): void {
    if (Math.abs(offset - (this.ledger.account.offsetMillis ?? 0)) <= clockSlack) return;
    this.ledger.account.offsetMillis = offset;
    this.ledger.storeAccount();
    this.#due = 0;
    for (const t of this.ledger.timelines.values()) t.expiryDue = 0;
  }

  /** Judges an entry of a timeline with a lifetime, and notes when to look again. */
  #hasExpired(t: Tracked, m: Message): boolean {
    const end = endOf(t, millisOf(m.server_time))!;
    if (!this.ledger.hasPassed(end)) t.expiryDue = Math.min(t.expiryDue, end);
    return this.ledger.hasPassed(end);
  }

  /** Drops what has expired, also if this step has brought it. */
  async reviewLifetimes(): Promise<void> {
    const now = this.ledger.clusterMillis();
    const due = new Set(this.ledger.touched);
    const note = (at: number) => (this.#due = Math.min(this.#due, at));
    if (now >= this.#due) {
      this.#due = Infinity;
      for (const t of this.ledger.timelines.values()) {
        if (now >= t.expiryDue) due.add(t);
        else note(t.expiryDue);
      }
    }
    for (const t of [...due].sort((a, b) => compareText(a.id, b.id))) {
      if (!this.ledger.timelines.has(t.id)) continue;
      await this.#reviewLifetime(t);
      await this.timers.reviewTimers(t);
      note(t.expiryDue);
    }
    for (const op of this.outbox.operations) {
      const end = this.#endOfOperation(op);
      if (!end || op.state === "sending") continue;
      if (this.ledger.hasPassed(end)) this.outbox.remove(op);
      else note(end);
    }
    if (this.#due < Infinity) this.ledger.wakeAt(this.ledger.now + Math.min(this.#due - now, maxExpiryWait));
  }

  /**
   * Returns when an operation leaves the outbox, if ever. An edit mostly repeats the text of its message, and goes with
   * it. If the device does not see that message expire, it still knows that the message is older than the edit.
   */
  #endOfOperation(op: Operation): number | undefined {
    const t = this.ledger.timelines.get(op.timeline)!;
    if (op.kind !== "edit" || !lifetimeOf(t)) return op.expiresMillis;
    if (op.target <= (t.expired ?? 0)) return earlier(op.expiresMillis, endOf(t, t.expiredMillis));
    return op.expiresMillis ?? endOf(t, this.ledger.clusterMillis(op.sinceMillis));
  }

  async #reviewLifetime(t: Tracked): Promise<void> {
    t.expiryDue = Infinity;
    this.#reviewWithheld(t);
    if (t.expired && !t.withheld.until && !this.ledger.hasPassed(endOf(t, t.expiredMillis))) {
      this.ledger.change(t.id);
      t.expired = t.expiredMillis = undefined;
      t.stale = t.unseen = true;
      outdateAll(t);
    }
    if (!lifetimeOf(t)) return;
    await this.#expireCopies(t);
    let last: Message | undefined;
    for await (const m of this.ledger.walk(t, 1)) {
      if (!this.#hasExpired(t, m)) break;
      last = m;
    }
    if (t.newest && this.#hasExpired(t, t.newest)) {
      if (seqOf(t.newest) > seqOf(last)) last = t.newest;
      t.newest = undefined;
      setTally(t, noTally); // what is unread is no newer
    }
    if (last) this.#dropExpired(t, seqOf(last), millisOf(last.server_time));
  }

  /** Drops what this step has found withheld, and ends the pause when it is time. */
  #reviewWithheld(t: Tracked): void {
    const w = t.withheld;
    if (w.last > 0) {
      if (seqOf(t.newest) <= w.last) t.newest = undefined;
      this.#dropExpired(t, w.last, w.millis);
      w.last = 0;
    }
    if (this.ledger.hasPassed(w.until)) {
      w.until = undefined;
      this.ledger.change(t.id); // windows ask again
    }
    t.expiryDue = Math.min(t.expiryDue, w.until ?? Infinity);
  }

  /** Drops the entries up to one with a server time. */
  #dropExpired(t: Tracked, last: number, millis: number): void {
    const gone = span(1, last);
    this.ledger.drop(this.ledger.change(t.id)!, gone);
    t.wanted = without(t.wanted, gone);
    if (gone.last < firstOf(t)) return;
    this.ledger.emit({ kind: "expired", timeline: t.id, from: firstOf(t), to: gone.last });
    t.expired = gone.last;
    t.expiredMillis = millis;
    t.uncounted = true;
  }

  /** Empties the inbox's copies of expired messages. The inbox has none of a conversation. */
  async #expireCopies(t: Tracked): Promise<void> {
    const inbox = this.ledger.timelines.get(this.ledger.inbox);
    if (!inbox || this.ledger.isConversation(t.id)) return;
    for await (const m of this.ledger.walk(inbox, t.copiesFrom)) {
      t.copiesFrom = seqOf(m);
      if (m.source?.timeline !== t.id || m.source.gone) continue;
      if (!this.#hasExpired(t, m)) return;
      const emptied = { ...withContent(m, {}), source: { ...m.source, gone: true } };
      await this.ledger.put(this.ledger.change(inbox.id)!, emptied);
    }
  }
}
