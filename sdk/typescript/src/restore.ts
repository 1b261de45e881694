// A restored cluster lacks what happened after its backup. The device repeats its user's part of that: first what
// takes something away, and then, under the condition of audience.ts, what the user wrote.

import { hasAudience } from "./audience.js";
import { shortHash } from "./digest.js";
import { millisOf, num, seqOf, userOf } from "./encoding.js";
import { find, span } from "./intervals.js";
import { endOf, hasPassed } from "./lifetime.js";
import { end, enqueue, nextOrder, operation, remove, requeue, storeOperation, waits } from "./outbox.js";
import { forgetViews } from "./selections.js";
import type { State, Tracked } from "./state.js";
import { keepMarks } from "./tagmarks.js";
import { reactionOf, refersTo } from "./tags.js";
import { Doubt, type ConditionalDraft, type Operation } from "./timeline.js";
import type { Message, Problem } from "./wire.js";

/** The reason of an operation whose target the cluster has lost. Its SeqId may be another message's now. */
export const diverged = "DIVERGED";

/** Bounds Timeline.recalled and Account.quit. */
export const maxRemembered = 256;

/** Lost is an operation that repeats something. */
export type Lost = ConditionalDraft & Partial<Pick<Operation, "maybe" | "restored" | "reason" | "expiresMillis">>;

const except = (names: string[] = [], name: string) => names.filter((other) => other !== name);
const remember = (names: string[] | undefined, name: string) => [...except(names, name), name].slice(-maxRemembered);
const isUsers = (r: State, m?: Message) => userOf(m?.sender) === r.config.user;

/** Loss is the part of a timeline that the cluster does not have. */
class Loss {
  readonly recalls: Lost[] = [];
  writes: Lost[] = [];
  /** The stored revision entries after equal, and the revision that each of their targets had before them. */
  readonly #entries = new Map<number, Message>();
  readonly #bases = new Map<number, number>();

  /** The entries up to equal are the cluster's. Those before first are trimmed there. */
  constructor(readonly r: State, readonly t: Tracked, readonly equal: number, readonly first: number) {}

  async takeEntry(entry: Message): Promise<void> {
    const { r, t } = this;
    const target = seqOf(entry.revises);
    this.#entries.set(seqOf(entry), entry);
    if (!this.#bases.has(target)) this.#bases.set(target, num(entry.revises!.revision) - 1);
    if (!entry.revises!.redacted || !isUsers(r, entry) || target < this.first || find(t.intervals, target)) return;
    // After equal, nothing shows which message the cluster has there.
    this.recalls.push({ ...(await recallOf(r, t, target)), reason: target > this.equal ? diverged : "" });
  }

  async takeMessage(m: Message): Promise<void> {
    const { r, t, equal } = this;
    const seq = seqOf(m);
    const entry = this.#entries.get(seqOf(m.revision));
    const reaction = isUsers(r, m) && reactionOf(m);
    if (reaction) {
      // The last one decides, from whichever device.
      this.writes = this.writes.filter((w) => refersTo(w) !== reaction.target || reactionOf(w)?.key !== reaction.key);
    }
    if (seq <= equal && seqOf(m.revision) <= equal) return;
    if (m.revision?.redacted) {
      if (!isUsers(r, m) && !isUsers(r, entry)) return; // the user had no part in it
      if (seq <= equal) this.recalls.push(await recallOf(r, t, seq));
      else this.#recallLost(m);
      return;
    }
    // The cluster had acknowledged it. It gets the newest content.
    const { type, payload, attributes } = m;
    const expiresMillis = endOf(t, millisOf(m.server_time));
    const write = { timeline: t.id, type, payload, attributes, maybe: true, restored: hasAudience(t), expiresMillis };
    if (seq > equal && m.sender === r.reader) {
      this.writes.push({ ...write, kind: "append", id: m.message_id!, clientTime: m.client_time });
    } else if (seq <= equal && entry?.sender === r.reader) {
      const expectedRevision = r.config.overwritingEdits ? undefined : (this.#bases.get(seq) ?? 0);
      this.writes.push({ ...write, kind: "edit", id: entry.message_id!, target: seq, expectedRevision });
    }
  }

  /** Keeps a lost message from coming back. Its sender's device may not know of the recall. */
  #recallLost(m: Message): void {
    this.writes = this.writes.filter((op) => op.id !== m.message_id);
    if (m.sender !== this.r.reader) this.t.recalled = remember(this.t.recalled, m.message_id!);
  }

  /** Takes an edit or a recall of the outbox. It is newer than all that is stored of its target. */
  async adapt(op: Operation): Promise<void> {
    const { r, equal } = this;
    const m = await r.get(this.t, op.target);
    if (!m || op.reason === diverged) return;
    if (op.target > equal && op.kind === "recall") {
      this.#recallLost(m);
      return remove(r, op);
    }
    if (op.reason) return;
    const lost = this.writes.find((w) => w.target === op.target || (w.kind === "append" && w.id === m.message_id));
    const base = this.#bases.get(op.target);
    if (op.target > equal && lost) {
      Object.assign(lost, { type: op.type, payload: op.payload, attributes: op.attributes });
      remove(r, op);
    } else if (op.target <= equal && base !== undefined) {
      this.writes = this.writes.filter((other) => other !== lost);
      if (op.expectedRevision === undefined) return;
      op.expectedRevision = base + Math.max(0, op.expectedRevision - num(m.revision?.revision));
      storeOperation(r, op);
    }
  }
}

/**
 * Returns the operations that repeat what the cluster has lost of a timeline, in their order. It adapts those of the
 * outbox to the loss. Call it while the store still has the lost entries.
 */
export async function lostOperations(r: State, t: Tracked, equal: number, first: number): Promise<Lost[]> {
  const loss = new Loss(r, t, equal, first);
  const stored = (await r.read(t, span(Math.max(1, first)))).filter((m) => !m.source);
  for (const m of stored) if (seqOf(m) > equal && seqOf(m.revises) > 0) await loss.takeEntry(m);
  for (const m of stored) if (!m.revises) await loss.takeMessage(m);
  for (const op of r.outbox) {
    if (op.timeline === t.id && op.target > 0 && op.state !== "sending" && op.state !== "sent") await loss.adapt(op);
  }
  for (const op of loss.writes) if (refersTo(op) > equal) op.reason = diverged;
  return [...loss.recalls, ...loss.writes.filter((op) => !hasPassed(r, op.expiresMillis))];
}

/** Returns a recall that repeats a lost redaction. Each device and history has its own id for it. */
async function recallOf(r: State, t: Tracked, seq: number): Promise<Lost> {
  const id = await shortHash(`${r.reader} ${r.account.history} ${seq}\n`);
  return { kind: "recall", id, timeline: t.id, target: seq, restored: true };
}

/** Ends the operations about messages after equal, whose SeqIds are now those of others. */
export function rewindOutbox(r: State, t: Tracked, equal: number): void {
  for (const op of r.outbox) {
    if (op.timeline !== t.id || op.state === "sending" || op.reason === diverged) continue;
    if (op.state === "sent") remove(r, op);
    else if (op.target > equal) end(r, op, diverged);
  }
  rewindTags(r, t, equal);
}

/**
 * Follows a comparison that vouches only for the entries up to equal. A later SeqId may be another message's now, so no
 * reply, reaction or mark may name one.
 */
export function rewindTags(r: State, t: Tracked, equal: number): void {
  for (const op of r.outbox) {
    if (op.timeline !== t.id || op.state === "sending" || op.reason === diverged) continue;
    if (refersTo(op) > equal) end(r, op, diverged);
  }
  keepMarks(t, (mark) => mark.read <= equal);
  t.expired = t.expiredMillis = undefined;
  forgetViews(t);
  r.dropSummaries(t, span(1));
}

/** Queues lost operations before all that waits in their timeline. With a reason, they wait for retry. */
export function repeat(r: State, t: Tracked, lost: Lost[], reason = ""): void {
  const later = r.outbox.filter((op) => op.timeline === t.id && waits(op) && lost.length > 0);
  for (const given of lost) {
    if (operation(r, t.id, given.id)) continue;
    const op = enqueue(r, given);
    op.maybe = !!given.maybe;
    if (given.expiresMillis) op.expiresMillis = given.expiresMillis;
    if (given.restored) op.restored = true;
    if (given.reason || reason) end(r, op, given.reason || reason);
    else requeue(r, op);
  }
  for (const op of later) {
    const order = nextOrder(r);
    remove(r, op);
    op.order = order;
    r.outbox.push(op);
    requeue(r, op);
  }
}

/** Repeats the recall of a lost message that has come back. */
export async function recallAgain(r: State, t: Tracked, m: Message): Promise<void> {
  if (!t.recalled?.includes(m.message_id!)) return;
  t.recalled = except(t.recalled, m.message_id!);
  if (!m.revision?.redacted) repeat(r, t, [await recallOf(r, t, seqOf(m))]);
}

/** Reports whether a refusal of a repeated recall says that there is nothing left to recall. */
export function isDone(op: Operation, p?: Problem): boolean {
  return !!op.restored && op.kind === "recall" && (p?.title === "REDACTED" || p?.title === "MESSAGE_NOT_FOUND");
}

/**
 * Lowers the floor to the restored cluster's, and then repeats a clear or a hide. That needs the cleared messages to
 * be the cluster's: the floor must not hide others that have got their SeqIds since.
 */
export function restoreFloor(t: Tracked, equal: number, first: number): void {
  t.floor = Math.min(t.floor, Math.max(1, first));
  if (t.clearedTo && t.clearedTo <= equal + 1) {
    t.cleared = t.clearedTo;
    t.floor = Math.max(t.floor, t.clearedTo);
    if (t.hiddenAt === t.clearedTo) t.hiding = true;
  } else {
    t.clearedTo = undefined;
  }
  t.hiddenAsked = false;
  if (!t.hiding) t.hiddenAt = undefined;
}

/** Notes whether the user has left a conversation by this device. That outlasts forget. */
export function setQuit(r: State, id: string, quit: boolean): void {
  if (!quit && !r.account.quit?.includes(id)) return;
  r.account.quit = (quit ? remember : except)(r.account.quit, id);
  r.storeAccount();
}

/**
 * Follows a whole list. After a restore it repeats each leave that was undone: the conversation is listed, and the
 * inbox has told of no join. If a part of the inbox is missing, the app is told of a join instead.
 */
export async function leaveAgain(r: State): Promise<void> {
  for (const timeline of r.account.quit ?? []) {
    if (!r.timelines.get(timeline)?.listed) continue;
    if (r.account.missed) {
      setQuit(r, timeline, false);
    } else if (r.account.restored) {
      const id = await shortHash(`${r.reader} ${r.account.history}\n`);
      if (!operation(r, timeline, id)) enqueue(r, { kind: "leave", id, timeline });
    }
  }
  if (!r.account.restored) return;
  r.account.restored = undefined;
  r.storeAccount();
}

/** Holds the list back until the inbox has told of all joins since a restore, if leaveAgain needs that. */
export function mayList(r: State): boolean {
  const inbox = r.timelines.get(r.inbox)!;
  return !r.account.restored || (r.hasWholeInbox() && (inbox.doubt === Doubt.NoDoubt || inbox.refused));
}
