import { initialDigest } from "../../digest.js";
import { seqOf } from "../../encoding.js";
import { span, union, without } from "../../intervals.js";
import { previewKey, timelineKey } from "../../store.js";
import { formatHistory } from "../../store.js";
import { Doubt } from "../../timeline.js";
import type { History } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { dropPreview, noAccess, type Tracked } from "../ledger/tracked.js";
import { noTally, setTally } from "../ledger/unread.js";
import { noViews, repliesRead } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";
import type { Audiences } from "../outbox/audiences.js";
import type { Outbox } from "../outbox/outbox.js";
import type { Restore } from "../outbox/restore.js";
import type { Holes } from "./holes.js";

/** Resets takes back what the device knows of a timeline, after a change of the participation or of the history. */
export class Resets {
  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly audiences: Audiences,
    private readonly restore: Restore,
    private readonly holes: Holes,
  ) {}

  /** Ends the subscription, and forgets the refusals and the answers under way. */
  beginTurn(t: Tracked): void {
    this.link.unfollow(t);
    t.turn++;
    Object.assign(t, noAccess);
    t.overtaken = true;
  }

  /** Forgets what the cluster has refused, and has the timeline counted and followed again. */
  readmit(t: Tracked): void {
    this.beginTurn(t);
    if (t.left && t.doubt === Doubt.Restored) {
      t.returned = true;
      t.audience = { ...t.audience, exists: true }; // the role comes later
    }
    if (t.dropped) t.floor = 1; // the cursor tells the floor
    t.dropped = undefined;
    t.left = undefined;
    t.views = noViews();
    t.stale = true;
    t.unseen = true;
  }

  /** Gives up what only the cluster could bring. */
  settleLeft(t: Tracked): void {
    this.holes.unpark(t);
    t.announced = t.complete;
    t.wanted = [];
    Object.assign(t, noTally);
    setTally(t, noTally); // the main line's would come back with a join
    t.stale = false;
    this.outbox.dropSent(t);
  }

  /** Removes a timeline from the device, with its messages and its operations. */
  forget(t: Tracked): void {
    if (t.conversation) this.ledger.hasDialog.set(t.id, true); // the inbox still brings its redactions
    for (const op of this.outbox.operations) if (op.timeline === t.id) this.outbox.discard(op);
    this.ledger.drop(t, span(1));
    this.holes.unpark(t);
    this.link.unfollow(t);
    t.turn++;
    this.link.setForgotten(t.id, !!t.dialog?.exists);
    this.ledger.deleteKey(timelineKey(t.id));
    this.ledger.deleteKey(previewKey(t.id));
    this.ledger.shelves.forget(this.ledger.batch, t.id);
    this.ledger.timelines.delete(t.id);
    this.ledger.pending.delete(t);
  }

  /** Compares the history of an answer with the one that the store belongs to. */
  takeHistory(given?: History): void {
    const history = formatHistory(given);
    if (history === this.ledger.account.history) return;
    if (this.ledger.account.history) {
      this.ledger.emit({ kind: "history_changed" });
      for (const id of this.ledger.timelines.keys()) {
        const t = this.ledger.change(id)!;
        t.doubt = Doubt.Restored;
        t.dialog &&= { ...t.dialog, hiddenBefore: 0 };
        t.revived = t.hiddenTo = undefined;
        if (t.threads) t.unsentRead = Math.min(repliesRead(t), t.read, t.complete) || undefined;
        this.holes.unpark(t);
      }
      this.audiences.doubtAudiences();
      this.outbox.resendSent();
      this.ledger.account.restored = !!this.ledger.account.quit?.length || undefined;
      this.link.relist();
    }
    this.ledger.account.history = history;
    this.ledger.storeAccount();
  }

  /** Has a timeline counted, followed and acknowledged again. */
  beginAnew(t: Tracked): void {
    t.counted = t.complete;
    t.uncounted = true;
    t.stale = t.id !== this.ledger.inbox;
    t.subscribed = t.unackable = false;
  }

  /**
   * Handles a timeline that the cluster does not have. The app is told if the timeline has existed: the caller knows
   * that, or the device has got a message of it, or the answer to one.
   */
  async vanished(t: Tracked, had: number, existed: boolean): Promise<void> {
    existed ||= t.complete > 0 || this.outbox.awaitsEcho(t);
    if (existed) this.ledger.emit({ kind: "deleted", timeline: t.id, from: t.complete });
    if (t.left) await this.restore.keepUnverified(t, t.complete + 1);
    const announced = t.announced;
    for (const field of ["rewound", "hiding", "hiddenAt", "joinedMillis", "attributes"] as const) t[field] = undefined;
    t.clearedTo = t.revived = t.hiddenTo = t.threads = t.mainLine = t.timerSeconds = undefined;
    // It may as well have been deleted on purpose, so the user decides.
    const lost = t.doubt === Doubt.Restored && !t.left ? await this.restore.lostOperations(t, 0, 1) : [];
    await this.rewind(t, 0, 0);
    this.restore.rewindOutbox(t, 0);
    this.restore.repeat(t, lost.filter((op) => op.kind === "append"), "TIMELINE_NOT_FOUND");
    t.floor = 1;
    t.stale = t.listed = false;
    if (announced !== had) t.announced = announced;
  }

  /** Drops the messages whose content is that of a revision after a SeqId, which the cluster may not have. */
  async refetchRevised(t: Tracked, equal: number): Promise<void> {
    if (t.id === this.ledger.inbox) return;
    for (const m of await this.ledger.read(t, span(1))) {
      if (m.source || seqOf(m.revision) <= equal) continue;
      const one = span(seqOf(m), seqOf(m));
      this.ledger.drop(t, one);
      t.wanted = union(t.wanted, one);
    }
  }

  /** Drops what is stored after equal, and has the stream of messages go on after to. */
  async rewind(t: Tracked, equal: number, to: number): Promise<void> {
    this.ledger.drop(t, span(equal + 1));
    await this.refetchRevised(t, equal);
    dropPreview(t);
    if ((t.cleared ?? 0) > to + 1) t.cleared = undefined;
    if ((t.hiddenAt ?? 0) > to + 1) {
      t.hiddenAt = undefined;
      t.hiding = undefined;
    }
    this.holes.unpark(t);
    t.complete = t.announced = to;
    t.digest = to === 0 ? await initialDigest(t.id) : ((await this.ledger.get(t, to))?.digest ?? "");
    for (const mark of ["read", "readAcked", "delivered", "consumed"] as const) t[mark] = Math.min(t[mark], to);
    t.pruned &&= Math.min(t.pruned, to);
    t.unsentRead &&= Math.min(t.unsentRead, to) || undefined;
    t.floor = Math.min(t.floor, to + 1);
    t.wanted = without(t.wanted, span(to + 1));
    this.beginAnew(t);
  }
}
