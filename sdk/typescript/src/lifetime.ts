// The device drops expired entries by its own clock, but leaves the floor to the cluster. If the clock was wrong or the
// lifetime has grown, windows therefore fetch them again. Times in this file are the cluster's, in milliseconds.

import { compareText, millisOf, seqOf } from "./encoding.js";
import { span, without } from "./intervals.js";
import { remove } from "./outbox.js";
import { copiesPage } from "./recalls.js";
import { firstOf, withContent, type State, type Tracked } from "./state.js";
import { outdateAll } from "./summaries.js";
import { lifetimeOf, type Operation } from "./timeline.js";
import { noTally } from "./unread.js";
import type { Message } from "./wire.js";

/** The change of the clock's offset that is not worth a transaction. */
const clockSlack = 500;
/** Bounds the wait for an expiry, because timers stand still while a device sleeps. */
const maxExpiryWait = 60_000;

/** Stores the cluster's clock minus the device's. */
export function setClockOffset(r: State, offset: number): void {
  if (Math.abs(offset - (r.account.offsetMillis ?? 0)) <= clockSlack) return;
  r.account.offsetMillis = offset;
  r.storeAccount();
  r.expiryDue = 0;
  for (const t of r.timelines.values()) t.expiryDue = 0;
}

export const clusterMillis = (r: State, now = r.now): number => r.clusterMillis(now);

/** Returns when an entry with a server time expires, if ever. */
export const endOf = (t: Tracked, millis = 0): number | undefined =>
  (lifetimeOf(t) ? millis + lifetimeOf(t) : undefined);

export const hasPassed = (r: State, end = Infinity): boolean => end <= clusterMillis(r);

/** Judges an entry of a timeline with a lifetime, and notes when to look again. */
function hasExpired(r: State, t: Tracked, m: Message): boolean {
  const end = endOf(t, millisOf(m.server_time))!;
  if (!hasPassed(r, end)) t.expiryDue = Math.min(t.expiryDue, end);
  return hasPassed(r, end);
}

/** Drops what has expired, also if this step has brought it. */
export async function reviewLifetimes(r: State): Promise<void> {
  const now = clusterMillis(r);
  const due = new Set(r.touched);
  const note = (at: number) => (r.expiryDue = Math.min(r.expiryDue, at));
  if (now >= r.expiryDue) {
    r.expiryDue = Infinity;
    for (const t of r.timelines.values()) {
      if (now >= t.expiryDue) due.add(t);
      else note(t.expiryDue);
    }
  }
  for (const t of [...due].sort((a, b) => compareText(a.id, b.id))) {
    if (!r.timelines.has(t.id)) continue;
    await reviewLifetime(r, t);
    note(t.expiryDue);
  }
  for (const op of r.outbox) {
    const end = endOfOperation(r, op);
    if (!end || op.state === "sending") continue;
    if (hasPassed(r, end)) remove(r, op);
    else note(end);
  }
  if (r.expiryDue < Infinity) r.wakeAt(r.now + Math.min(r.expiryDue - now, maxExpiryWait));
}

/**
 * Returns when an operation leaves the outbox, if ever. An edit mostly repeats the text of its message, and goes with
 * it. If the device does not see that message expire, it still knows that the message is older than the edit.
 */
function endOfOperation(r: State, op: Operation): number | undefined {
  const t = r.timelines.get(op.timeline)!;
  if (op.kind !== "edit" || !lifetimeOf(t)) return op.expiresMillis;
  if (op.target <= (t.expired ?? 0)) return endOf(t, t.expiredMillis);
  return op.expiresMillis ?? endOf(t, clusterMillis(r, op.sinceMillis));
}

async function reviewLifetime(r: State, t: Tracked): Promise<void> {
  t.expiryDue = Infinity;
  reviewWithheld(r, t);
  if (t.expired && !t.withheld.until && !hasPassed(r, endOf(t, t.expiredMillis))) {
    r.change(t.id);
    t.expired = t.expiredMillis = undefined;
    t.stale = t.unseen = true;
    outdateAll(t);
  }
  if (!lifetimeOf(t)) return;
  await expireCopies(r, t);
  let last: Message | undefined;
  for await (const m of walk(r, t, 1)) {
    if (!hasExpired(r, t, m)) break;
    last = m;
  }
  if (t.newest && hasExpired(r, t, t.newest)) {
    if (seqOf(t.newest) > seqOf(last)) last = t.newest;
    t.newest = undefined;
    Object.assign(t, noTally); // what is unread is no newer
  }
  if (last) dropExpired(r, t, seqOf(last), millisOf(last.server_time));
}

/** Drops what this step has found withheld, and ends the pause when it is time. */
function reviewWithheld(r: State, t: Tracked): void {
  const w = t.withheld;
  if (w.last > 0) {
    if (seqOf(t.newest) <= w.last) t.newest = undefined;
    dropExpired(r, t, w.last, w.millis);
    w.last = 0;
  }
  if (hasPassed(r, w.until)) {
    w.until = undefined;
    r.change(t.id); // windows ask again
  }
  t.expiryDue = Math.min(t.expiryDue, w.until ?? Infinity);
}

/** Drops the entries up to one with a server time. */
function dropExpired(r: State, t: Tracked, last: number, millis: number): void {
  const gone = span(1, last);
  r.drop(r.change(t.id)!, gone);
  t.wanted = without(t.wanted, gone);
  if (gone.last < firstOf(t)) return;
  r.emit({ kind: "expired", timeline: t.id, from: firstOf(t), to: gone.last });
  t.expired = gone.last;
  t.expiredMillis = millis;
  t.uncounted = true;
}

/** Yields the stored entries from a SeqId on. Mostly only the first one is needed. */
async function* walk(r: State, t: Tracked, from: number): AsyncGenerator<Message> {
  let n = 1;
  for (const i of t.intervals) {
    for (let first = Math.max(from, i.first); first <= i.last; first += n, n = Math.min(2 * n, copiesPage)) {
      yield* await r.read(t, span(first, Math.min(i.last, first + n - 1)));
    }
  }
}

/** Empties the inbox's copies of expired messages. The inbox has none of a conversation. */
async function expireCopies(r: State, t: Tracked): Promise<void> {
  const inbox = r.timelines.get(r.inbox);
  if (!inbox || r.isConversation(t.id)) return;
  for await (const m of walk(r, inbox, t.copiesFrom)) {
    t.copiesFrom = seqOf(m);
    if (m.source?.timeline !== t.id || m.source.gone) continue;
    if (!hasExpired(r, t, m)) return;
    r.put(r.change(inbox.id)!, { ...withContent(m, {}), source: { ...m.source, gone: true } });
  }
}
