import { applied, muteOf, pruned } from "../../dialog.js";
import { contentHash } from "../../digest.js";
import { millisOf, nanosOf, num, seqOf } from "../../encoding.js";
import { find, span } from "../../intervals.js";
import { withContent } from "../../message.js";
import {
  appendsAloud, conflict, diverged, inherited, mayHaveArrived, outdated, takesTimer, waits, writes, type Prepared,
} from "../../operation.js";
import { saltAttribute, withoutSalt } from "../../salt.js";
import { corrupt, outboxKey, scanRecords } from "../../store.js";
import { referringTo, tagsAttribute, tagsOf, threadOf } from "../../tags.js";
import { earlier } from "../../terms.js";
import {
  firstOf, silentAttribute, type ConditionalDraft, type DialogUpdate, type Draft, type Operation, type TimedDraft,
} from "../../timeline.js";
import type { Message } from "../../wire.js";
import { refuse } from "../ledger/changes.js";
import { except, type Ledger } from "../ledger/ledger.js";
import { endOf, want, type Tracked } from "../ledger/tracked.js";
import { nameTarget, retarget } from "./targets.js";
import { fixExpiry, giveTimer } from "./timers.js";

/**
 * Bounds the later entries that are fetched with a skipped message of the user. A window begins at the end of the
 * timeline, and needs them to reach the message.
 */
const maxAfterSent = 63;

const timeOf = (text?: string) => (text ? nanosOf(text) : undefined);

const isConditionalLike = (op: Operation, other: ConditionalDraft) =>
  op.expectedRevision !== undefined && op.timeline === other.timeline && op.target === other.target;

/** Outbox has the operations, from the act of the user until the timeline has them. */
export class Outbox {
  /** By order. */
  operations: Operation[] = [];
  /** Those that the store was opened with, until the user retries them. */
  readonly found = new Set<Operation>();
  #muteChanged = false;

  constructor(private readonly ledger: Ledger) {}

  /** Reads the operations of the store. */
  async load(): Promise<void> {
    this.operations = await scanRecords<Operation>(this.ledger.store, "o", "p");
    for (const op of this.operations) {
      if (!this.ledger.timelines.has(op.timeline)) throw corrupt("an operation lacks its timeline");
      this.found.add(op);
      if (op.state === "sending") Object.assign(op, { state: "unknown", maybe: true });
    }
  }

  /** Reports whether an operation that mutes has changed since the last call. */
  takeMuteChange(): boolean {
    const changed = this.#muteChanged;
    this.#muteChanged = false;
    return changed;
  }

  /** Returns an operation, if the outbox has it. */
  operation(timeline: string, id?: string): Operation | undefined {
    return this.operations.find((op) => op.timeline === timeline && op.id === id);
  }

  /** Returns the ids of a timeline's messages that are on their way, also those that the user has taken back. */
  waiting(timeline: string): string[] {
    const ids = this.operations.filter((op) => op.timeline === timeline && !op.reason)
      .flatMap((op) => (appendsAloud(op) ? op.id : (op.kind === "recall" && op.targetId) || []));
    return [...(this.ledger.timelines.get(timeline)?.withdrawn ?? []), ...ids];
  }

  /** Returns the place after the last operation. */
  nextOrder(): number {
    return (this.operations.at(-1)?.order ?? 0) + 1;
  }

  /** Adds an operation at the end. */
  enqueue(draft: Prepared): Operation {
    const { kind, id, timeline, target = 0, type = "", payload = "", attributes, clientTime = "" } = draft;
    const { expectedRevision, timerSeconds, expiresAt, expiresMillis, targetId } = draft;
    const op: Operation = {
      kind, id, timeline, target, type, payload, attributes: { ...attributes }, clientTime,
      order: this.nextOrder(), state: "queued", seqId: 0, reason: "", attempts: 0, sinceMillis: this.ledger.now,
      maybe: false, ...pruned({ expectedRevision, timerSeconds, expiresAt, expiresMillis, targetId }),
    };
    if (kind === "leave") op.joinedMillis = this.ledger.timelines.get(timeline)!.dialog?.joinedMillis ?? 0;
    this.operations.push(op);
    this.setState(op, "queued");
    return op;
  }

  /** Stores a change of an operation that the app need not be told of. */
  storeOperation(op: Operation): void {
    this.ledger.batch.puts.set(outboxKey(op.order), JSON.stringify(op));
  }

  setState(op: Operation, state: Operation["state"]): void {
    op.state = state;
    if (state === "sent") this.#rebase(op);
    if (state === "sent" && writes(op)) {
      const end = endOf(this.ledger.timelines.get(op.timeline)!, this.ledger.clusterMillis());
      op.expiresMillis = earlier(end, millisOf(op.expiresAt));
      if (!op.expiresMillis) delete op.expiresMillis;
    }
    this.announce(op);
  }

  /** Stores a change of an operation, and tells the app. */
  announce(op: Operation): void {
    this.#noteMute(op);
    this.storeOperation(op);
    this.ledger.emit({ kind: "outbox", timeline: op.timeline, operation: { ...op } });
  }

  /** Has an operation wait for its turn again. */
  requeue(op: Operation): void {
    return this.setState(op, op.maybe ? "unknown" : "queued");
  }

  /** Stops the sending of an operation. It is rejected only if it was certainly not applied. */
  end(op: Operation, reason: string): void {
    op.reason = reason;
    this.setState(op, op.maybe ? "unknown" : "rejected");
  }

  /** Takes an operation out. It replaces the array, so a loop over the outbox may call it. */
  remove(op: Operation): void {
    this.operations = this.operations.filter((other) => other !== op);
    this.found.delete(op);
    if (op.state !== "sent") this.#noteMute(op);
    this.ledger.deleteKey(outboxKey(op.order));
    this.ledger.emit({ kind: "removed", timeline: op.timeline, operation: { ...op } });
  }

  /** Removes an operation. The answer to one in flight is then ignored. */
  discard(op: Operation): void {
    if (op.state === "sending") op.state = "unknown";
    this.remove(op);
  }

  /**
   * Takes the operation out that an entry stands for, in the transaction that stores the entry, by whichever way that
   * has come. If the entry may merely have the same id, the cluster's answer decides.
   */
  async echo(t: Tracked, m: Message): Promise<void> {
    const op = this.operation(t.id, m.message_id);
    const mayBeApplied = op && op.state !== "sent" && mayHaveArrived(op) && op.target === seqOf(m.revises);
    if (mayBeApplied && m.sender === (op.sender ?? this.ledger.reader)) await this.#takeAttempt(t, op, m);
    if (m.sender === this.ledger.reader && !m.source) this.recallWithdrawn(t, m.message_id!, seqOf(m));
    this.forgetSent(t);
    if (op?.seqId === seqOf(m) && this.operations.includes(op)) this.remove(op); // a withheld entry is not stored
    this.#anchor(t, m);
  }

  /** Makes an operation sent if an entry with its id and sender has its content, or that before an amendment. */
  async #takeAttempt(t: Tracked, op: Operation, m: Message): Promise<void> {
    const same = op.kind !== "append" || (await saysTheSame(op, m));
    if (!same && (!op.editId || timeOf(m.client_time) !== timeOf(op.clientTime))) return;
    op.seqId = seqOf(m);
    op.reason = "";
    delete op.detail;
    if (writes(op)) outdate(t);
    this.setState(op, "sent");
    if (!same) this.editAfter(op);
  }

  /** Queues the edit that brings the content of a sent message to the cluster, which has an earlier one. */
  editAfter(op: Operation): void {
    if (this.operation(op.timeline, op.editId)) return;
    const edit: Prepared = {
      ...op, kind: "edit", id: op.editId!, target: op.seqId, targetId: op.id, clientTime: "", timerSeconds: undefined,
    };
    if (!this.ledger.config.overwritingEdits) edit.expectedRevision = this.#revisionAfter(0, edit);
    this.enqueue(edit);
  }

  /** Follows the news that a message of this device has got a SeqId. */
  recallWithdrawn(t: Tracked, targetId: string, target: number): void {
    if (!this.keep(t, targetId)) return;
    this.enqueue({ kind: "recall", id: `recall-${target}-${this.ledger.now}`, timeline: t.id, target, targetId });
  }

  /** Ends the withdrawal of a message, and reports whether there was one. */
  keep(t: Tracked, id: string): boolean {
    const withdrawn = !!t.withdrawn?.includes(id);
    if (withdrawn) this.ledger.change(t.id)!.withdrawn = except(t.withdrawn, id);
    return withdrawn;
  }

  /** Has the operations that are adrift follow their target, if that is this message of the cluster. */
  #anchor(t: Tracked, m: Message): void {
    this.#findInherited(t, m);
    for (const op of this.operations) {
      if (!op.adrift || op.timeline !== t.id || op.targetId !== m.message_id) continue;
      delete op.adrift;
      retarget(op, m);
      if (op.reason === diverged) this.revive(op);
      else this.setState(op, op.state);
    }
  }

  /** Removes the operation that the original of a copy has sent as an entry. The stream may have skipped that. */
  #findInherited(t: Tracked, m: Message): void {
    const op = this.operation(t.id, m.message_id);
    if (op?.reason !== inherited || op.sender !== m.sender) return;
    op.seqId = seqOf(m);
    this.finish(op);
  }

  /** Removes an operation that has got what it was meant for. */
  finish(op: Operation): void {
    op.reason = "";
    delete op.detail;
    this.setState(op, "sent");
    this.remove(op);
  }

  /** Follows the news that the user was no participant at a time. */
  endLeaves(id: string, millis: number): void {
    for (const op of this.operations) {
      if (op.kind !== "leave" || op.timeline !== id || (op.joinedMillis ?? 0) > millis) continue;
      if (!op.reason) this.ledger.setQuit(id, true);
      this.finish(op);
    }
  }

  /**
   * Follows the news that the user's present participation began at a time. A leave that was meant for an earlier one
   * yields only if the join is newer than the leave.
   */
  takeJoin(id: string | undefined, joinedMillis: number, afterRemoval?: boolean): void {
    for (const op of this.operations) {
      const knowsEarlier = (op.joinedMillis ?? 0) < joinedMillis && (op.joinedMillis || afterRemoval);
      if (op.kind !== "leave" || op.timeline !== id || !knowsEarlier) continue;
      op.joinedMillis = joinedMillis;
      if (op.reason || joinedMillis <= this.ledger.clusterMillis(op.sinceMillis)) this.storeOperation(op);
      else if (op.maybe || op.state === "sending") this.finish(op);
      else this.end(op, outdated);
    }
  }

  /**
   * Removes the operations whose results the timeline has. It asks for an entry that the stream has passed: a window
   * needs a message, and a restore also needs a reaction or an edit.
   */
  forgetSent(t: Tracked): void {
    for (const op of this.operations) {
      const { seqId } = op;
      if (op.timeline !== t.id || op.state !== "sent" || seqId > t.complete) continue;
      const skipped = writes(op) && seqId >= firstOf(t) && !find(t.intervals, seqId);
      if (skipped) want(t, span(seqId, takesTimer(op) ? seqId + maxAfterSent : seqId));
      else this.remove(op);
    }
  }

  /** Reports whether the cluster has taken an operation that the timeline lacks. */
  awaitsEcho(t: Tracked): boolean {
    return this.operations.some((op) => op.timeline === t.id && op.state === "sent");
  }

  /** Removes the operations whose echoes will never come. */
  dropSent(t: Tracked): void {
    for (const op of this.operations) {
      if (op.timeline !== t.id || op.state !== "sent") continue;
      if (takesTimer(op)) op.reason = "LEFT";
      this.remove(op);
    }
  }

  /** Follows a change of the history, which may lack what was acknowledged. */
  resendSent(): void {
    for (const op of this.operations) {
      if (op.state !== "sent") continue;
      op.seqId = 0;
      op.maybe = true;
      this.requeue(op);
    }
  }

  /** Follows the end of a connection. What was in flight may have been applied. */
  disconnect(): void {
    for (const op of this.operations) {
      if (op.state !== "sending") continue;
      op.maybe = true;
      this.requeue(op);
    }
    // What a timeline wants is not stored.
    for (const op of this.operations) if (op.state === "sent") this.forgetSent(this.ledger.timelines.get(op.timeline)!);
  }

  /** Applies the policy of attempts and time. */
  expire(): void {
    const { maxAttempts = 0, maxAgeMillis = 0 } = this.ledger.config;
    for (const op of this.operations.filter(waits)) {
      const until = op.sinceMillis + maxAgeMillis;
      const exhausted = maxAttempts > 0 && op.attempts >= maxAttempts;
      if (exhausted || (maxAgeMillis > 0 && this.ledger.now >= until)) this.end(op, "GAVE_UP");
      else if (maxAgeMillis > 0) this.ledger.wakeAt(until);
    }
  }

  /** Sends an operation again if it has a reason. */
  async retry(timeline: string, id: string): Promise<void> {
    const op = this.operation(timeline, id);
    if (!op?.reason) return;
    if (op.reason === diverged) return refuse(this.ledger, timeline, diverged);
    if (op.reason === conflict) op.expectedRevision = await this.#knownRevision(op);
    const { clearedIds } = this.ledger.timelines.get(timeline)!;
    if (clearedIds?.includes(id)) this.ledger.change(timeline)!.clearedIds = except(clearedIds, id); // the user saw it
    delete op.restored;
    this.found.delete(op);
    this.revive(op);
  }

  /** Takes the reason from an operation. */
  revive(op: Operation): void {
    delete op.detail;
    this.requeue(Object.assign(op, { reason: "", attempts: 0, sinceMillis: this.ledger.now }));
  }

  /** Returns what the app has submitted, with what the device knows of its target and its timer. */
  async prepare(t: Tracked, draft: TimedDraft, edited?: Message): Promise<Prepared> {
    // The app may pass a copy of another operation, so only the fields of a draft are taken.
    const { kind, id, timeline, target, type, payload, attributes, clientTime, expectedRevision } = draft;
    const op: Prepared = { kind, id, timeline, target, type, payload, attributes, clientTime, expectedRevision };
    op.timerSeconds = draft.timerSeconds ?? undefined;
    await nameTarget(this.ledger, t, op);
    giveTimer(t, op);
    if (kind === "edit") await this.#prepareEdit(op, edited);
    return op;
  }

  /** Keeps a message's silence, tags and terms, and adds the condition unless overwritingEdits. */
  async #prepareEdit(edit: Prepared, m?: Message): Promise<void> {
    if (m?.silent) edit.attributes = { [silentAttribute]: "", ...edit.attributes };
    // An edit before it in the outbox has newer tags. An empty attribute removes them.
    const before = this.operations.filter((op) =>
      op.kind === "edit" && op.timeline === edit.timeline && op.target === edit.target && !op.reason);
    edit.attributes = { [tagsAttribute]: (before.at(-1) ?? m)?.attributes?.[tagsAttribute] ?? "", ...edit.attributes };
    if (tagsOf(edit).length === 0) delete edit.attributes[tagsAttribute];
    const root = num(m?.thread_seq_id) || threadOf({ attributes: m?.attributes });
    if (root && !threadOf(edit)) edit.attributes = referringTo(edit.attributes, root);
    fixExpiry(edit, m?.expires_at);
    if (!this.ledger.config.overwritingEdits) edit.expectedRevision ??= await this.#knownRevision(edit);
  }

  /** Returns the revision of a target that the device has, with its own edits that have yet to come back. */
  async #knownRevision(op: ConditionalDraft): Promise<number | undefined> {
    const m = await this.ledger.shown(this.ledger.timelines.get(op.timeline)!, op.target ?? 0);
    return m && this.#revisionAfter(num(m.revision?.revision), op);
  }

  /** Returns the revision that follows from a known one and the sent edits of an operation's target. */
  #revisionAfter(revision: number, op: ConditionalDraft): number {
    const sent = this.operations.filter((other) => other.state === "sent" && isConditionalLike(other, op));
    return Math.max(revision, ...sent.map((other) => other.expectedRevision! + 1));
  }

  /**
   * Has the operations that wait behind an applied one expect its revision: a device does not conflict with itself. If
   * the first one conflicts instead, so do they.
   */
  #rebase(applied: Operation): void {
    for (const op of this.operations) {
      if (!isConditionalLike(applied, op) || op.order <= applied.order || op.state !== "queued") continue;
      if (op.expectedRevision !== applied.expectedRevision) continue;
      op.expectedRevision!++;
      this.storeOperation(op);
    }
  }

  /** Returns what the settings in the outbox will do to a timeline. */
  queuedMute(t: Tracked): DialogUpdate | undefined {
    const mutes = (op: Operation) => !op.reason && op.state !== "sent" && this.ledger.mutedBy(op) === t;
    return this.operations.filter(mutes).map(muteOf).at(-1);
  }

  /** Follows a new state of an operation, which may be a setting that mutes. */
  #noteMute(op: Operation): void {
    const t = this.ledger.mutedBy(op);
    if (!t || op.state === "sending") return;
    this.#muteChanged = true;
    // An earlier attempt may be older than what the last sync has brought.
    if (op.state === "sent" && (t.dialog?.exists ? !op.maybe : !this.ledger.account.token)) {
      this.ledger.change(t.id)!.dialog = applied(t.dialog, muteOf(op));
    }
  }
}

/** Compares an append by the hash of what was appended, which a later revision leaves alone. */
export async function saysTheSame(op: Draft, m: Message): Promise<boolean> {
  const appended = withContent({ sender: m.sender, client_time: op.clientTime }, op);
  // The cluster may have added a salt. If that is gone, the cluster's answer decides.
  const stored = op.attributes?.[saltAttribute] === undefined ? withoutSalt(m) : m;
  return (await contentHash(stored)) === (await contentHash(appended));
}

/** Notes that the device has written since it listed the participants. */
export function outdate(t: Tracked): void {
  if (!t.audience?.outdated) t.audience = { ...t.audience, outdated: true };
}
