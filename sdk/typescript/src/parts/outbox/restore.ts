// A restored cluster lacks what happened after its backup. The device repeats its user's part of that: first what
// takes something away, and then, under the condition of audiences.ts, what the user wrote.

import { shortHash } from "../../digest.js";
import { millisOf, seqOf } from "../../encoding.js";
import { span } from "../../intervals.js";
import { diverged, participantsChanged, waits, type Prepared } from "../../operation.js";
import { refersTo } from "../../tags.js";
import type { Operation } from "../../timeline.js";
import type { Message } from "../../wire.js";
import { except, type Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import { forgetViews, keepFollows, keepMarks } from "../ledger/viewing.js";
import { Loss, recallOf } from "./loss.js";
import type { Outbox } from "./outbox.js";
import { nameTarget, targetOf } from "./targets.js";

/** Restore puts into the outbox what a restored cluster has lost. */
export class Restore {
  constructor(private readonly ledger: Ledger, private readonly outbox: Outbox) {}

  /**
   * Returns the operations that repeat what the cluster has lost of a timeline, in their order. It adapts those of the
   * outbox to the loss. Call it while the store still has the lost entries.
   */
  async lostOperations(t: Tracked, equal: number, first: number): Promise<Prepared[]> {
    const loss = new Loss(this.ledger, this.outbox, t, equal, first);
    const stored = (await this.ledger.read(t, span(Math.max(1, first)))).filter((m) => !m.source);
    for (const m of stored) if (seqOf(m) > equal && seqOf(m.revises) > 0) await loss.takeEntry(m);
    for (const m of stored) if (!m.revises) await loss.takeMessage(m);
    for (const op of this.outbox.operations) {
      if (op.timeline !== t.id || op.adrift) continue;
      await nameTarget(this.ledger, t, op); // a stored operation may lack targetId
      if (op.target > 0 && op.state !== "sending" && op.state !== "sent") await loss.adapt(op);
    }
    for (const op of loss.writes) {
      await nameTarget(this.ledger, t, op);
      op.adrift = !!op.targetId && targetOf(op) > equal;
      if (!op.adrift && refersTo(op) > equal) op.reason = diverged;
    }
    return [...loss.recalls, ...loss.writes.filter((op) => !this.ledger.hasPassed(op.expiresMillis))];
  }

  /** Takes an operation that names a message after equal, whose SeqId may be another's now. */
  #loseTarget(op: Operation, equal: number): void {
    if (!op.targetId || targetOf(op) <= equal) return this.outbox.end(op, diverged);
    op.adrift = true;
    this.outbox.storeOperation(op);
  }

  /** Holds back the operations about messages after equal, whose SeqIds are now those of others. */
  rewindOutbox(t: Tracked, equal: number): void {
    for (const op of this.outbox.operations) {
      if (op.timeline !== t.id || op.state === "sending" || op.reason === diverged) continue;
      if (op.state === "sent") this.outbox.remove(op);
      else if (op.target > equal) this.#loseTarget(op, equal);
    }
    this.rewindTags(t, equal);
  }

  /**
   * Follows a comparison that vouches only for the entries up to equal. A later SeqId may be another message's now, so
   * no reply, reaction or mark may name one.
   */
  rewindTags(t: Tracked, equal: number): void {
    for (const op of this.outbox.operations) {
      if (op.timeline !== t.id || op.state === "sending" || op.reason === diverged) continue;
      if (refersTo(op) > equal) this.#loseTarget(op, equal);
    }
    keepMarks(t, (mark) => mark.read <= equal);
    keepFollows(t, (f) => f.root <= equal);
    t.expired = t.expiredMillis = undefined;
    t.termless &&= Math.min(t.termless, equal);
    forgetViews(t, equal);
    t.quietRun = undefined;
    this.ledger.dropSummaries(t, span(1));
    t.unsummed = t.intervals;
  }

  /** Queues lost operations before all that waits in their timeline. With a reason, they wait for retry. */
  repeat(t: Tracked, lost: Prepared[], reason = ""): void {
    const later = this.outbox.operations.filter((op) => op.timeline === t.id && waits(op) && lost.length > 0);
    for (const given of lost) {
      if (this.outbox.operation(t.id, given.id)) continue;
      const op = this.outbox.enqueue(given);
      op.maybe = !!given.maybe;
      if (given.sender) op.sender = given.sender;
      if (given.adrift) op.adrift = true;
      if (given.restored) op.restored = true;
      if (given.reason || reason) this.outbox.end(op, given.reason || reason);
      else this.outbox.requeue(op);
    }
    for (const op of later) {
      const order = this.outbox.nextOrder();
      this.outbox.remove(op);
      op.order = order;
      this.outbox.operations.push(op);
      this.outbox.requeue(op);
    }
  }

  /** Repeats the recall of a lost message that has come back. */
  async recallAgain(t: Tracked, m: Message): Promise<void> {
    if (!t.recalled?.includes(m.message_id!)) return;
    t.recalled = except(t.recalled, m.message_id!);
    if (!m.revision?.redacted) this.repeat(t, [await recallOf(this.ledger, t, seqOf(m))]);
  }

  /**
   * Follows a whole list. After a restore it repeats each leave that was undone: the conversation is listed, and the
   * inbox has told of no join. If a part of the inbox is missing, the app is told of a join instead.
   */
  async leaveAgain(): Promise<void> {
    for (const timeline of this.ledger.account.quit ?? []) {
      if (!this.ledger.timelines.get(timeline)?.listed) continue;
      if (this.ledger.account.missed) {
        this.ledger.setQuit(timeline, false);
      } else if (this.ledger.account.restored) {
        const id = await shortHash(`${this.ledger.reader} ${this.ledger.account.history}\n`);
        if (!this.outbox.operation(timeline, id)) this.outbox.enqueue({ kind: "leave", id, timeline });
      }
    }
    if (!this.ledger.account.restored) return;
    this.ledger.account.restored = undefined;
    this.ledger.storeAccount();
  }

  /**
   * Precedes the dropping of the entries below a floor. If the cluster may have lost one of them, the outbox gets what
   * the device has written since, and the user decides.
   */
  async keepUnverified(t: Tracked, floor: number): Promise<void> {
    if (!t.lostAfterMillis) return;
    const m = (await this.ledger.read(t, span(1, floor - 1))).find((m) => millisOf(m.server_time) > t.lostAfterMillis!);
    if (!m) return;
    t.lostAfterMillis = undefined;
    const lost = await this.lostOperations(t, seqOf(m) - 1, 1);
    this.repeat(t, lost.filter((op) => op.kind !== "recall"), participantsChanged);
  }
}
