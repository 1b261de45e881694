import { compareText, num } from "./encoding.js";
import { ask, pause, type RequestKind } from "./link.js";
import { sendOutbox } from "./outbox.js";
import { history, pull } from "./pull.js";
import { frozen, suspect, type State, type Tracked } from "./state.js";
import { Doubt, Priority } from "./timeline.js";
import { askCursors, list } from "./unread.js";
import { verify } from "./verify.js";
import type { AckItem, Follow } from "./wire.js";

/** In milliseconds. It lets the acknowledgements of what was stored come together. */
const ackDelay = 200;

// These bound the items of one request.
const maxAcks = 256;
const maxSubscribes = 256;

/** Returns the timelines that need each kind of request, by priority and then by id. */
function findNeeds(r: State): Map<RequestKind, Tracked[]> {
  const needs = new Map<RequestKind, Tracked[]>();
  for (const t of [...r.pending].sort((a, b) => b.priority - a.priority || compareText(a.id, b.id))) {
    let needed = false;
    const add = (kind: RequestKind, needsIt: boolean) => {
      if (!needsIt || t.refused) return;
      needed = true;
      if (!needs.has(kind)) needs.set(kind, []);
      needs.get(kind)!.push(t);
    };
    const sure = t.doubt === Doubt.NoDoubt;
    add("verify", !sure);
    add("subscribe", sure && t.priority > Priority.Background && !t.subscribed && !t.unfollowable);
    add("unsubscribe", t.priority === Priority.Background && t.subscribed);
    add("count", sure && t.stale && (t.readAcked >= t.read || t.unackable));
    add("pull", !frozen(t) && (t.announced > t.complete || history(t).length > 0));
    add("ack stored", !frozen(t) && !t.unackable && t.complete > t.delivered);
    add("ack read", sure && !t.unackable && t.read > t.readAcked);
    if (!needed) r.pending.delete(t);
  }
  return needs;
}

/** Sends what is due. What is on the screen comes first, and the inbox last. */
export async function request(r: State): Promise<void> {
  const l = r.link!;
  if (r.now < l.pausedUntil) return r.wakeAt(l.pausedUntil);
  if (!l.greeted) {
    if (!l.busy.has("count")) askCursors(r, [r.timelines.get(r.inbox)!]);
    return;
  }
  const needs = findNeeds(r);
  const ifDue = <T>(kind: RequestKind, send: (r: State, timelines: Tracked[]) => T) =>
    needs.has(kind) && !l.busy.has(kind) && send(r, needs.get(kind)!);
  ifDue("subscribe", subscribe);
  ifDue("unsubscribe", unsubscribe);
  ifDue("count", askCursors);
  await ifDue("verify", (r, [t]) => verify(r, t!));
  ifDue("pull", pull);
  sendOutbox(r);
  ifDue("ack read", (r, timelines) => ack(r, "ack read", timelines));
  ifDue("ack stored", (r, timelines) => isAckDue(r) && ack(r, "ack stored", timelines));
  if (l.live && !l.busy.has("count") && (!l.listed || l.pageToken)) list(r);
}

function subscribe(r: State, all: Tracked[]): void {
  const asked = all.slice(0, maxSubscribes);
  const timelines = asked.map((t): Follow => {
    t.subscribed = true;
    return { timeline: t.id, after_seq_id: String(t.complete), newest: t.fromNow, digest: t.complete ? t.digest : "" };
  });
  ask(r, "subscribe", { subscribe: { timelines } }, (f) => {
    if (f.done) return;
    pause(r, f.problem);
    for (const t of asked) r.change(t.id)!.subscribed = false;
  });
}

function unsubscribe(r: State, [t]: Tracked[]): void {
  t!.subscribed = false;
  ask(r, "unsubscribe", { unsubscribe: t!.id }, () => {});
}

function isAckDue(r: State): boolean {
  const l = r.link!;
  l.ackAt ??= r.now + ackDelay;
  if (r.now < l.ackAt) {
    r.wakeAt(l.ackAt);
    return false;
  }
  l.ackAt = undefined;
  return true;
}

/** Tells the cluster what the device has stored, or what the user has read. */
function ack(r: State, kind: "ack stored" | "ack read", timelines: Tracked[]): void {
  const stored = kind === "ack stored";
  const items = timelines.slice(0, maxAcks).map((t): AckItem => ({
    timeline: t.id, ...(stored ? { delivered_seq_id: String(t.complete) } : { read_seq_id: String(t.read) }),
  }));
  ask(r, kind, { ack: { reader: stored ? r.reader : r.config.user, partial_success: true, items } }, (f) => {
    if (!f.ack) return pause(r, f.problem);
    for (const failed of f.ack.failed ?? []) {
      const t = r.change(failed.timeline);
      if (!t) continue;
      t.unackable = true;
      if (failed.error?.reason !== "PERMISSION_DENIED") suspect(t);
    }
    for (const item of items) {
      const t = r.change(item.timeline)!;
      if (t.unackable) continue;
      t.delivered = Math.max(t.delivered, Math.min(num(item.delivered_seq_id), t.complete));
      t.readAcked = Math.max(t.readAcked, Math.min(num(item.read_seq_id), t.read));
    }
  });
}
