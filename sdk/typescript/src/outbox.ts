import { awaitsAudience, outdate, participantsChanged, writes, wrote } from "./audience.js";
import { contentHash } from "./digest.js";
import { conflict, rebase } from "./edits.js";
import { seqOf, sizeOf } from "./encoding.js";
import { lacksDialogs } from "./fallback.js";
import { clusterMillis, endOf } from "./lifetime.js";
import { ask, mayPass, pauseOutbox } from "./link.js";
import { isDone, setQuit } from "./restore.js";
import { noteMute } from "./settings.js";
import { withContent, type State, type Tracked } from "./state.js";
import { outboxKey } from "./store.js";
import { reactionOf, tagsOf } from "./tags.js";
import { Doubt, type ConditionalDraft, type Operation } from "./timeline.js";
import type { DeviceFrame, GatewayFrame, Message } from "./wire.js";

// A gateway takes 32 requests and 1 MiB of them. One operation may be larger than maxSendingBytes.
const maxSending = 8;
const maxSendingBytes = 128 << 10;

/** Returns an operation, if the outbox has it. */
export function operation(r: State, timeline: string, id?: string): Operation | undefined {
  return r.outbox.find((op) => op.timeline === timeline && op.id === id);
}

/** Returns the place after the last operation. */
export const nextOrder = (r: State): number => (r.outbox.at(-1)?.order ?? 0) + 1;

/** Adds an operation at the end. */
export function enqueue(r: State, draft: ConditionalDraft): Operation {
  const { kind, id, timeline, target = 0, type = "", payload = "", attributes, clientTime = "" } = draft;
  const op: Operation = {
    kind, id, timeline, target, type, payload, attributes: { ...attributes }, clientTime,
    order: nextOrder(r), state: "queued", seqId: 0, reason: "", attempts: 0, sinceMillis: r.now, maybe: false,
  };
  if (draft.expectedRevision !== undefined) op.expectedRevision = draft.expectedRevision;
  r.outbox.push(op);
  setState(r, op, "queued");
  return op;
}

/** Stores a change of an operation that the app need not be told of. */
export function storeOperation(r: State, op: Operation): void {
  r.batch.puts.set(outboxKey(op.order), JSON.stringify(op));
}

function setState(r: State, op: Operation, state: Operation["state"]): void {
  op.state = state;
  if (state === "sent") rebase(r, op);
  if (state === "sent" && writes(op)) {
    op.expiresMillis = endOf(r.timelines.get(op.timeline)!, clusterMillis(r));
    if (!op.expiresMillis) delete op.expiresMillis;
  }
  noteMute(r, op);
  storeOperation(r, op);
  r.emit({ kind: "outbox", timeline: op.timeline, operation: { ...op } });
}

/** Has an operation wait for its turn again. */
export const requeue = (r: State, op: Operation): void => setState(r, op, op.maybe ? "unknown" : "queued");

/** Stops the sending of an operation. It is rejected only if it was certainly not applied. */
export function end(r: State, op: Operation, reason: string): void {
  op.reason = reason;
  setState(r, op, op.maybe ? "unknown" : "rejected");
}

/** Takes an operation out. It replaces the array, so a loop over the outbox may call it. */
export function remove(r: State, op: Operation): void {
  r.outbox = r.outbox.filter((other) => other !== op);
  if (op.state !== "sent") noteMute(r, op);
  r.deleteKey(outboxKey(op.order));
  r.emit({ kind: "removed", timeline: op.timeline, operation: { ...op } });
}

/**
 * Takes the operation out that an entry stands for, in the transaction that stores the entry. If the entry may merely
 * have the same id, the cluster's answer decides.
 */
export async function echo(r: State, t: Tracked, m: Message): Promise<void> {
  const op = operation(r, t.id, m.message_id);
  const mayBeApplied = op && op.state !== "sent" && (op.maybe || op.state === "sending");
  if (mayBeApplied && m.sender === r.reader && (await saysTheSame(op, m))) {
    op.seqId = seqOf(m);
    op.reason = "";
    delete op.detail;
    if (writes(op)) outdate(t);
    setState(r, op, "sent");
  }
  forgetSent(r, t);
}

/** Compares an append by the hash of what was appended, which a later revision leaves alone. */
async function saysTheSame(op: Operation, m: Message): Promise<boolean> {
  if (op.target !== seqOf(m.revises)) return false;
  const appended = withContent({ sender: m.sender, client_time: op.clientTime }, op);
  return op.kind !== "append" || (await contentHash(m)) === (await contentHash(appended));
}

/** Removes the operations that the timeline has come past. */
export function forgetSent(r: State, t: Tracked): void {
  for (const op of r.outbox) {
    if (op.timeline === t.id && op.state === "sent" && op.seqId <= t.complete) remove(r, op);
  }
}

/** Follows a change of the history, which may lack what was acknowledged. */
export function resendSent(r: State): void {
  for (const op of r.outbox) {
    if (op.state !== "sent") continue;
    op.seqId = 0;
    op.maybe = true;
    requeue(r, op);
  }
}

/** Ends the link. What was under way may have been applied. */
export function disconnect(r: State): void {
  r.link = undefined;
  for (const t of r.timelines.values()) t.writing = 0;
  for (const op of r.outbox) {
    if (op.state !== "sending") continue;
    op.maybe = true;
    requeue(r, op);
  }
}

/** Reports whether an operation is to be sent. */
export const waits = (op: Operation): boolean => !op.reason && (op.state === "queued" || op.state === "unknown");

/** Applies the policy of attempts and time. */
export function expire(r: State): void {
  const { maxAttempts = 0, maxAgeMillis = 0 } = r.config;
  for (const op of r.outbox.filter(waits)) {
    const until = op.sinceMillis + maxAgeMillis;
    if ((maxAttempts > 0 && op.attempts >= maxAttempts) || (maxAgeMillis > 0 && r.now >= until)) end(r, op, "GAVE_UP");
    else if (maxAgeMillis > 0) r.wakeAt(until);
  }
}

/** Sends the first operation that waits in each timeline, unless one of that timeline is under way. */
export function sendOutbox(r: State): void {
  const until = r.link!.outboxPausedUntil;
  if (until !== undefined && r.now < until) return r.wakeAt(until);
  const sending = r.outbox.filter((op) => op.state === "sending");
  const blocked = new Set(sending.map((op) => op.timeline));
  for (const op of r.outbox) {
    const t = r.timelines.get(op.timeline)!;
    const doubted = t.doubt !== Doubt.NoDoubt && !t.refused && !t.left;
    if (!waits(op) || doubted || blocked.has(t.id)) continue;
    if (op.kind === "leave" && !r.gateway.modern) {
      end(r, op, "UNSUPPORTED"); // an older gateway would end each connection
      continue;
    }
    if (!r.link!.knowsTags && reactionOf(op)) {
      end(r, op, "UNSUPPORTED"); // an older cluster would never count it
      continue;
    }
    if (awaitsAudience(op)) {
      if (t.left || t.refused || !r.gateway.modern) end(r, op, participantsChanged); // nobody would list them
      else blocked.add(t.id);
      continue;
    }
    const bytes = sending.reduce((sum, other) => sum + sizeOf(other.payload), sizeOf(op.payload));
    if (sending.length >= maxSending || (sending.length > 0 && bytes > maxSendingBytes)) return;
    sending.push(op);
    blocked.add(t.id);
    op.attempts++;
    setState(r, op, "sending");
    send(r, t, op);
  }
}

function send(r: State, t: Tracked, op: Operation): void {
  if (writes(op)) t.writing++;
  ask(r, "outbox", requestOf(r, op), (f) => {
    const forgotten = r.timelines.get(t.id) !== t;
    if (writes(op) && !forgotten) {
      t.writing--;
      r.pending.add(t);
      if (!f.problem) wrote(r, t, f.append);
    }
    answered(r, op, f);
  });
}

function requestOf(r: State, op: Operation): DeviceFrame {
  if (op.kind === "leave") return { set_participants: { timeline: op.timeline, remove: [r.config.user] } };
  const about = { timeline: op.timeline, message_id: op.id, sender: r.reader };
  const content = { type: op.type, payload: op.payload, attributes: op.attributes };
  if (op.kind === "append") {
    return { append: { ...about, ...content, client_time: op.clientTime || undefined, fan_out: { recipients: true } } };
  }
  const change = op.kind === "edit" ? { content } : { redact: true };
  const condition = op.expectedRevision !== undefined && { expected_revision: String(op.expectedRevision) };
  return { revise: { ...about, seq_id: String(op.target), ...change, ...condition } };
}

function answered(r: State, op: Operation, { append, revise, set_participants, problem: p }: GatewayFrame): void {
  if (op.state !== "sending") return; // its echo came first
  const seq = seqOf(append ?? revise);
  const needsUpgrade = lacksDialogs(p) && tagsOf(op).length > 0; // that would hold up the outbox for too long
  if (set_participants) {
    setQuit(r, op.timeline, true);
    setState(r, op, "sent");
    remove(r, op);
  } else if (isDone(op, p)) {
    remove(r, op);
  } else if (seq > 0) {
    const t = r.change(op.timeline)!;
    op.seqId = seq;
    t.announced = Math.max(t.announced, seq);
    setState(r, op, "sent");
    forgetSent(r, t);
  } else if (mayPass(p) && !needsUpgrade) {
    // Of the failures that name a time, only this one may have changed something.
    op.maybe ||= p?.retry_after_millis === undefined || p.title === "OUTCOME_UNKNOWN";
    pauseOutbox(r, p);
    requeue(r, op);
  } else {
    // The cluster looks an id up before it finds either, so no earlier attempt was applied.
    op.maybe &&= p?.title !== "MESSAGE_ID_CONFLICT" && p?.title !== conflict;
    if (p?.detail) op.detail = p.detail;
    end(r, op, p?.title ?? "");
  }
}
