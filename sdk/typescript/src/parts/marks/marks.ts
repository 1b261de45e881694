import { num, seqOf } from "../../encoding.js";
import { span } from "../../intervals.js";
import { isAloud } from "../../message.js";
import { mayPass } from "../../problems.js";
import { firstOf } from "../../timeline.js";
import type { AckItem, GatewayFrame, TimelineError } from "../../wire.js";
import { renew } from "../ledger/changes.js";
import type { Ledger } from "../ledger/ledger.js";
import {
  endReminder, frozen, hasUnsentMarks, passesOnlyReactions, reachOf, separateMarks, suspect, type Tracked,
} from "../ledger/tracked.js";
import { knows } from "../ledger/unread.js";
import type { Link } from "../link/link.js";
import { reportDelays } from "../link/progress.js";
import type { Stream } from "../stream/stream.js";

/** In milliseconds. It lets the acknowledgements of what was stored come together. */
const ackDelay = 200;

/** Bounds the items of one request. */
export const maxAcks = 256;

/** AckKind is what is acknowledged. "hide" takes turns with the read marks. */
type AckKind = "ack stored" | "ack read" | "hide";

/** SentMark is a mark in flight, with the turn in which it has left. */
export interface SentMark {
  t: Tracked;
  turn: number;
  item: AckItem;
  rewind?: boolean;
}

/** Marks tells the cluster what the device has stored and the user has read, and takes the marks of other devices. */
export class Marks {
  /** When stored messages are acknowledged. */
  #ackAt?: number;

  constructor(private readonly ledger: Ledger, private readonly link: Link, private readonly stream: Stream) {}

  /** Begins a connection. */
  reset(): void {
    this.#ackAt = undefined;
  }

  /**
   * Returns the timeline for a read mark, unless the mark would tell nothing. That must not count as a change: an app
   * that marks after each one would never come to rest.
   */
  #toMark(id: string, seq: number): Tracked | undefined {
    const t = this.ledger.timelines.get(id);
    if (t?.left && t.leftAt) return undefined; // the mark would leave with the user's next participation
    const needless = t?.unread === 0 && !t.markedUnread && passesOnlyReactions(t, t.read, Math.min(seq, reachOf(t)));
    return needless ? undefined : this.ledger.change(id);
  }

  /** Marks everything as read up to a SeqId, but not beyond what the device has. */
  markRead(id: string, seq: number): void {
    const t = this.#toMark(id, seq);
    if (!t) return;
    const read = Math.min(seq, reachOf(t));
    if (t.mainOnly && read > Math.max(t.threads?.read ?? t.readAcked, t.unsentRead ?? 0)) {
      if (t.unreadReplies) this.link.reportWithin(reportDelays.awaited);
      t.unsentRead = read;
      t.freshRead = true;
    }
    this.#raiseRead(t, seq);
  }

  /** Is markRead, but leaves the replies in collapsed threads unread. */
  markMainRead(id: string, seq: number): void {
    const t = this.#toMark(id, seq);
    if (!t) return;
    separateMarks(t);
    this.#raiseRead(t, seq);
  }

  /** Reports whether the user's marks wait for a sync. It tells if another device has moved them back. */
  holdsRead(t: Tracked): boolean {
    // A mark that rises need not wait for a repeat of the sync, unless its own conversation has a join or a removal.
    return hasUnsentMarks(t) && this.link.awaitsSync() &&
      (!this.link.paged || !!t.rewound || this.link.ahead.has(t.id));
  }

  /** Returns the read marks that the cluster lacks, which are now due to be sent. */
  readMarks(t: Tracked): AckItem {
    t.freshRead = false;
    const read = t.read > t.readAcked ? t.read : 0;
    const all = Math.max(t.unsentRead ?? 0, t.mainOnly ? 0 : read);
    return { ...(all > 0 && { read_seq_id: String(all) }), ...(read > all && { main_read_seq_id: String(read) }) };
  }

  #raiseRead(t: Tracked, seq: number): void {
    if (Math.min(seq, reachOf(t)) <= t.read) return;
    if (t.unread > 0 || t.stale) this.link.reportWithin(reportDelays.awaited);
    t.read = Math.min(seq, reachOf(t));
    t.freshRead = true;
    t.uncounted = true;
    endReminder(t);
  }

  /** Reports whether the cluster has yet to confirm what the device has stored of a timeline. */
  owesStored(t: Tracked): boolean {
    if (passesOnlyReactions(t, t.delivered, t.complete)) return false;
    return !frozen(t) && !t.unackable && t.complete > t.delivered && this.ledger.acknowledges(t.id);
  }

  /** Raises the user's floor above all that the device shows. `waiting` has the ids of the messages in the outbox. */
  clear(t: Tracked, hide: boolean, waiting: string[]): Promise<void> {
    t.clearedIds = waiting.length > 0 ? waiting : undefined;
    return this.#clearBefore(t, Math.max(t.complete, seqOf(t.newest), t.unreadThreads?.[0]?.last ?? 0) + 1, hide);
  }

  /**
   * Extends the last clear to the messages that were waiting then, as they arrive. A floor cannot pass over another
   * message, so the first one ends that. `waiting` has the ids of the messages that are still in the outbox.
   */
  async clearArrived(t: Tracked, waiting: string[]): Promise<void> {
    const isCleared = (id = "") => t.clearedIds!.includes(id);
    const arrived = (await this.ledger.read(t, span(firstOf(t), t.complete))).filter(isAloud);
    let last = 0;
    while (arrived[0] && isCleared(arrived[0].message_id) && knows(t, firstOf(t), seqOf(arrived[0]))) {
      last = seqOf(arrived.shift());
    }
    const rest = arrived.length > 0 ? [] : waiting.filter((id) => isCleared(id));
    t.clearedIds = rest.length > 0 ? rest : undefined;
    if (last > 0) await this.#clearBefore(t, last + 1, (t.hiddenAt ?? 0) >= t.floor && arrived.length === 0);
  }

  async #clearBefore(t: Tracked, floor: number, hide: boolean): Promise<void> {
    // Other devices may still have what this one has dropped.
    if (floor > t.floor || t.dropped) {
      t.cleared = floor;
      t.clearedTo = floor;
      endReminder(t);
      await this.stream.raiseFloor(t, floor);
    }
    if (hide) {
      t.hiddenAt = t.floor;
      t.hiding = true;
      t.revived = undefined;
      endReminder(t); // an unsent one would leave after the hide, and outlast it
    }
  }

  /**
   * Reports whether a clear or a hide goes as an update of the dialog, which holds before and after a removal. An ack
   * after one is refused, or without authentication gives the user a new dialog.
   */
  clearsByUpdate(t: Tracked): boolean {
    return !!(t.cleared ?? t.hiding) && (!!t.left || (!!t.role && !t.rewound));
  }

  /** Sends that update. */
  sendClear(t: Tracked): void {
    const floor = t.cleared ?? 0;
    const hidden = t.hiding ? (t.hiddenAt ?? 0) : 0;
    this.link.updateDialog(t, { floor_seq_id: String(floor), hide_before_seq_id: String(hidden) }, (reason) => {
      if (!t.left && !reason) {
        this.#marked(t.id);
        // A message that has gone since may have ended the hide.
        if (t.hiding && t.announced >= t.hiddenAt!) this.link.resync();
      }
      if (!t.left && reason && reason !== "PERMISSION_DENIED") suspect(t);
      // The user may only have lost a grant for a while.
      t.unackable = t.left ? reason === "PERMISSION_DENIED" && !t.leftAt : !!reason;
      if (t.unackable) return;
      if (floor >= (t.cleared ?? 0)) t.cleared = undefined;
      if (hidden >= (t.hiddenAt ?? 0)) t.hiding = undefined;
    });
  }

  /** Takes the floor of the hidden reader. */
  takeHidden({ timeline = "", floor_seq_id }: AckItem): void {
    const t = this.ledger.timelines.get(timeline);
    if (t && num(floor_seq_id) > (t.hiddenAt ?? 0)) this.ledger.change(timeline)!.hiddenAt = num(floor_seq_id);
  }

  /** Takes a frame with a receipt. */
  async takeReceipt(frame: GatewayFrame): Promise<void> {
    const receipt = frame.receipt!;
    if (receipt.reader === this.ledger.hiddenReader()) return this.takeHidden(receipt);
    if (receipt.reader === this.ledger.config.user) {
      const t = this.ledger.change(receipt.timeline);
      const read = num(receipt.read_seq_id);
      if (t && (read < t.readAcked || (t.movedBack && read > t.read))) {
        // It may be late, or the mark was moved back: the cursor tells.
        t.stale = true;
        t.overtaken = true;
      }
      if (t) await this.takeMarks(t, read, num(receipt.floor_seq_id));
    }
    this.ledger.emit({ kind: "news", frame });
  }

  /** Takes the marks of the user's cursor. */
  async takeMarks(t: Tracked, read: number, floor: number): Promise<void> {
    if (!t.rewound) {
      t.readAcked = Math.max(t.readAcked, read);
      if (read > t.read) {
        t.read = read;
        t.uncounted = true;
        t.overtaken = true;
      }
    }
    await this.stream.raiseFloor(t, floor);
  }

  /** Tells the cluster what the device has stored, or what the user has read, cleared or hidden. */
  ack(kind: AckKind, timelines: Tracked[]): void {
    const { user } = this.ledger.config;
    const reader = { "ack stored": this.ledger.reader, "ack read": user, hide: this.ledger.hiddenReader() }[kind];
    // A request moves all its marks back, or none.
    const rewind = kind === "ack read" && !!timelines[0]!.rewound;
    const asked = timelines.filter((t) => kind !== "ack read" || !!t.rewound === rewind).slice(0, maxAcks);
    const sent = asked.map((t): SentMark => ({ t, turn: t.turn, item: this.#ackItem(t, kind), rewind }));
    for (const t of rewind ? asked : []) this.link.attempt(t, { unreadFrom: t.read + 1 });
    const items = sent.map(({ item }) => item);
    const request = { reader, partial_success: true, items, ...(rewind && { rewind }) };
    this.link.ask(kind === "hide" ? "ack read" : kind, { ack: request }, (f) => {
      if (!f.ack && (kind !== "hide" || mayPass(f.problem))) return this.link.pause(f.problem);
      for (const mark of sent) this.answered(kind, mark, f.ack?.failed);
    });
  }

  #ackItem(t: Tracked, kind: AckKind): AckItem {
    if (kind === "ack stored") return { timeline: t.id, delivered_seq_id: String(t.complete) };
    if (kind === "hide") return { timeline: t.id, floor_seq_id: String(t.hiddenAt) };
    if (t.rewound) return { timeline: t.id, read_seq_id: String(t.read) };
    return { timeline: t.id, ...this.readMarks(t), ...(t.cleared && { floor_seq_id: String(t.cleared) }) };
  }

  /** Takes the cluster's verdict on a mark. */
  answered(kind: AckKind, { t, turn, item, rewind = false }: SentMark, failed?: TimelineError[]): void {
    const failure = failed?.find(({ timeline }) => timeline === t.id);
    if (kind !== "ack stored" && !failure) this.#marked(t.id);
    if (t.turn !== turn) return;
    this.ledger.change(t.id);
    if (failure) {
      t.unackable ||= failure.error?.reason !== "TIMELINE_NOT_FOUND"; // the verify tells whether that lasts
      if (failure.error?.reason !== "PERMISSION_DENIED") suspect(t);
    } else if (!t.unackable) {
      acked(t, kind, item, rewind);
      if (rewind) this.#countRewind(t);
      const passesReplies = t.threads?.unread && (item.read_seq_id ?? item.floor_seq_id);
      if (kind === "ack read" && t.threads && (rewind || passesReplies)) this.link.resync();
    }
  }

  /**
   * Counts a confirmed rewind as the cluster does, or has a sync tell whether it has moved the mark. One too many would
   * hide a later rewind of another device.
   */
  #countRewind(t: Tracked): void {
    if (t.lowers) t.dialog = { ...t.dialog, rewinds: (t.dialog?.rewinds ?? 0) + 1 };
    else this.link.resync();
    t.lowers = false;
  }

  /**
   * Follows a mark of this device, of which the gateway tells nothing. It may have made a dialog, or ended a reminder.
   * If it was refused before, the count is that of the cluster's older mark.
   */
  #marked(id: string): void {
    const t = this.ledger.change(id);
    if (!t || !this.ledger.mayHaveDialog(id)) return;
    t.uncounted = true;
    if (!t.dialog?.exists || (t.dialog.markedUnread && t.unsent?.markedUnread === undefined)) this.link.resync();
  }

  isAckDue(): boolean {
    this.#ackAt ??= this.ledger.now + ackDelay;
    if (!this.ledger.isDue(this.#ackAt)) return false;
    this.#ackAt = undefined;
    return true;
  }
}

/** Moves the read mark back to before a message. */
export function markUnread(t: Tracked, seq: number): void {
  if (seq > t.read) return;
  t.read = seq - 1;
  t.lowers = seq <= t.readAcked;
  t.readAcked = Math.min(t.readAcked, t.read);
  t.unsentRead &&= Math.min(t.unsentRead, t.read) || undefined;
  t.rewound = true;
  renew(t, { unreadFrom: seq });
  t.uncounted = true;
}

/** Takes what the cluster has confirmed. The user may have moved the marks again meanwhile. */
function acked(t: Tracked, kind: AckKind, item: AckItem, rewind: boolean): void {
  const read = num(item.read_seq_id);
  const floor = num(item.floor_seq_id);
  if (kind === "ack stored") {
    t.delivered = Math.max(t.delivered, Math.min(num(item.delivered_seq_id), t.complete));
  } else if (kind === "hide") {
    if (floor >= (t.hiddenAt ?? 0)) t.hiding = undefined;
  } else {
    t.readAcked = Math.max(t.readAcked, Math.min(Math.max(read, num(item.main_read_seq_id)), t.read));
    if (!rewind && read >= (t.unsentRead ?? 0)) t.unsentRead = undefined;
    if (!rewind && t.threads && read > t.threads.read) t.threads = { ...t.threads, read };
    if (rewind && read <= t.read) {
      t.rewound = undefined;
      t.movedBack = true;
      t.readAcked = read;
    }
    if (floor >= (t.cleared ?? 0)) t.cleared = undefined;
  }
}
