import { resync } from "./dialogs.js";
import { num, seqOf } from "./encoding.js";
import { doubtCursors } from "./fallback.js";
import { raiseFloor } from "./incoming.js";
import { ask, mayPass, pause } from "./link.js";
import { endReminder } from "./settings.js";
import { askedOf, suspect, type State, type Tracked } from "./state.js";
import type { AckItem, GatewayFrame } from "./wire.js";

/** Bounds the items of one request. */
const maxAcks = 256;

/**
 * Returns the reader whose floor says up to where the user has hidden a conversation. As a cursor it reaches the other
 * devices by a receipt, needs no grant of its own, and goes with the participation.
 */
export const hiddenReader = (r: State): string => r.config.user + "#tidemark.hidden";

/** Moves the read mark back to before a message. */
export function markUnread(t: Tracked, seq: number): void {
  if (seq > t.read) return;
  t.read = seq - 1;
  t.readAcked = Math.min(t.readAcked, t.read);
  t.rewound = true;
  t.uncounted = true;
}

/** Raises the user's floor above all that the device shows. */
export async function clear(r: State, t: Tracked, hide: boolean): Promise<void> {
  const floor = Math.max(t.complete, seqOf(t.newest)) + 1;
  if (floor > t.floor) {
    t.cleared = floor;
    t.clearedTo = floor;
    endReminder(t);
    await raiseFloor(r, t, floor);
  }
  if (hide) {
    t.hiddenAt = t.floor;
    t.hiding = true;
  }
}

/** Reports whether the cluster's count is not the user's yet. */
export const hasUnsentMarks = (t: Tracked): boolean =>
  !t.unackable && (t.read > t.readAcked || !!t.rewound || !!t.cleared);

/** Takes the floor of the hidden reader. */
export function takeHidden(r: State, { timeline = "", floor_seq_id }: AckItem): void {
  const t = r.timelines.get(timeline);
  if (t && num(floor_seq_id) > (t.hiddenAt ?? 0)) r.change(timeline)!.hiddenAt = num(floor_seq_id);
}

/** Takes a frame with a receipt. */
export async function takeReceipt(r: State, frame: GatewayFrame): Promise<void> {
  const receipt = frame.receipt!;
  if (receipt.reader === hiddenReader(r)) return takeHidden(r, receipt);
  if (receipt.reader === r.config.user) {
    const t = r.change(receipt.timeline);
    const read = num(receipt.read_seq_id);
    if (t && (read < t.readAcked || (t.movedBack && read > t.read))) {
      // It may be late, or the mark was moved back: the cursor tells.
      t.stale = true;
      t.overtaken = true;
    }
    if (t) await takeMarks(r, t, read, num(receipt.floor_seq_id));
    else doubtCursors(r); // the user has joined
  }
  r.emit({ kind: "news", frame });
}

/** Takes the marks of the user's cursor. */
export async function takeMarks(r: State, t: Tracked, read: number, floor: number): Promise<void> {
  if (!t.rewound) {
    t.readAcked = Math.max(t.readAcked, read);
    if (read > t.read) {
      t.read = read;
      t.uncounted = true;
      t.overtaken = true;
    }
  }
  await raiseFloor(r, t, floor);
}

/** AckKind is what is acknowledged. "hide" takes turns with the read marks. */
type AckKind = "ack stored" | "ack read" | "hide";

/** Tells the cluster what the device has stored, or what the user has read, cleared or hidden. */
export function ack(r: State, kind: AckKind, timelines: Tracked[]): void {
  const reader = { "ack stored": r.reader, "ack read": r.config.user, hide: hiddenReader(r) }[kind];
  // A request moves all its marks back, or none.
  const rewind = kind === "ack read" && !!timelines[0]!.rewound;
  const asked = timelines.filter((t) => kind !== "ack read" || !!t.rewound === rewind).slice(0, maxAcks);
  const isCurrent = askedOf(asked);
  const items = asked.map((t) => ackItem(t, kind));
  const request = { reader, partial_success: true, items, ...(rewind && { rewind }) };
  ask(r, kind === "hide" ? "ack read" : kind, { ack: request }, (f) => {
    if (!f.ack && (kind !== "hide" || mayPass(f.problem))) return pause(r, f.problem);
    const failed = new Map(f.ack?.failed?.map((item) => [item.timeline, item.error?.reason]));
    for (const [i, t] of asked.entries()) {
      if (kind !== "ack stored" && r.listing.dialogs && !failed.has(t.id)) marked(r, t.id);
      if (!isCurrent(t.id)) continue;
      r.change(t.id);
      if (failed.has(t.id)) {
        t.unackable ||= failed.get(t.id) !== "TIMELINE_NOT_FOUND"; // the verify tells whether that lasts
        if (failed.get(t.id) !== "PERMISSION_DENIED") suspect(t);
      } else if (!t.unackable) {
        acked(t, kind, items[i]!, rewind);
      }
    }
  });
}

/**
 * Follows a mark of this device, of which the gateway tells nothing. It may have made a dialog, or ended a reminder. If
 * it was refused before, the count is that of the cluster's older mark.
 */
function marked(r: State, id: string): void {
  const t = r.change(id);
  if (!t || !r.mayHaveDialog(id)) return;
  t.uncounted = true;
  if (!t.dialog?.exists || (t.dialog.markedUnread && t.unsent?.markedUnread === undefined)) resync(r);
}

function ackItem(t: Tracked, kind: AckKind): AckItem {
  if (kind === "ack stored") return { timeline: t.id, delivered_seq_id: String(t.complete) };
  if (kind === "hide") return { timeline: t.id, floor_seq_id: String(t.hiddenAt) };
  const item: AckItem = { timeline: t.id };
  if (t.rewound || t.read > t.readAcked) item.read_seq_id = String(t.read);
  if (!t.rewound && t.cleared) item.floor_seq_id = String(t.cleared);
  return item;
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
    t.readAcked = Math.max(t.readAcked, Math.min(read, t.read));
    if (rewind && read <= t.read) {
      t.rewound = undefined;
      t.movedBack = true;
      t.readAcked = read;
    }
    if (floor >= (t.cleared ?? 0)) t.cleared = undefined;
  }
}
