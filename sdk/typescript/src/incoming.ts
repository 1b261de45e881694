import { doubtAudiences } from "./audience.js";
import { relist, resync, takeDialogsChanged } from "./dialogs.js";
import { contentHash, follows } from "./digest.js";
import { millisOf, nanosOf, num, seqOf } from "./encoding.js";
import { doubtCursors, takeMutes } from "./fallback.js";
import { find, span, union, without, type Intervals } from "./intervals.js";
import { takeReceipt } from "./marks.js";
import { echo, forgetSent, resendSent } from "./outbox.js";
import { ended, isParticipation, placeJoined, readmit, setMissed, takeParticipation } from "./participation.js";
import { mayMissRecalls, redactCopies } from "./recalls.js";
import { recallAgain } from "./restore.js";
import { changeGaps, noteTags } from "./selections.js";
import { broadcast, frozen, isOwnRevision, suspect, withContent } from "./state.js";
import type { Parked, State, Tracked } from "./state.js";
import { Doubt } from "./timeline.js";
import { count } from "./unread.js";
import { keepUnverified } from "./unverified.js";
import type { GatewayFrame, History, Message } from "./wire.js";
import { isWithheld } from "./withheld.js";

/** Bounds the parked messages of all timelines. Beyond it only the height is kept. */
const maxParked = 1024;

/** Takes a frame that is no answer. */
export async function takeNews(r: State, f: GatewayFrame): Promise<void> {
  const mark = f.head ?? f.caught_up ?? f.trimmed;
  if (f.messages) {
    for (const message of f.messages.messages ?? []) {
      const t = known(r, message.timeline);
      if (t) await take(r, t, { message });
    }
  } else if (mark) {
    const t = known(r, mark.timeline);
    if (t) await (f.head ? head : f.caught_up ? caughtUp : raiseFloor)(r, t, seqOf(mark));
  } else if (f.ended) {
    const t = known(r, f.ended.metadata?.timeline);
    if (t) ended(r, t, f.ended);
  } else if (f.receipt) {
    await takeReceipt(r, f);
  } else if (f.receipts) {
    for (const receipt of f.receipts.receipts ?? []) await takeReceipt(r, { receipt });
  } else if (f.dialogs_changed) {
    takeDialogsChanged(r, f.dialogs_changed);
  } else if (f.signal || f.presence) {
    r.emit({ kind: "news", frame: f });
  }
}

/** Is `change` for a timeline that a frame names. */
function known(r: State, id?: string): Tracked | undefined {
  const t = r.change(id);
  if (!t && id !== broadcast) r.stats.strangers++; // every session gets those
  return t;
}

function head(r: State, t: Tracked, last: number): void {
  t.announced = Math.max(t.announced, last);
  if (t.id === r.inbox) doubtCursors(r); // receipts were left out too
}

async function caughtUp(r: State, t: Tracked, last: number): Promise<void> {
  t.resubscribed = false;
  if (t.fromNow) {
    t.fromNow = false;
    t.complete = t.delivered = t.consumed = last;
    if (last > 0) t.digest = "";
    await drain(r, t);
  }
  t.announced = Math.max(t.announced, last);
  if (t.id === r.inbox) r.link!.live = true;
}

/** Takes a message in whatever order it comes. */
export async function take(r: State, t: Tracked, m: Parked): Promise<void> {
  const seq = seqOf(m.message);
  if (seq <= t.complete) return;
  t.announced = Math.max(t.announced, seq);
  if (seq === t.complete + 1 && !frozen(t)) {
    await apply(r, t, m);
    return drain(r, t);
  }
  t.lastPush = r.now;
  const before = t.parked.get(seq);
  if (before ? before.derived : r.parked < maxParked) {
    t.parked.set(seq, m);
    if (!before) r.parked++;
  }
}

/** Applies what is parked and next, and forgets what is parked and past. */
export async function drain(r: State, t: Tracked): Promise<void> {
  for (let m; !frozen(t) && (m = t.parked.get(t.complete + 1)); ) {
    t.parked.delete(t.complete + 1);
    r.parked--;
    await apply(r, t, m);
  }
  unpark(r, t, t.complete);
}

/** Forgets the parked messages up to a SeqId. */
export function unpark(r: State, t: Tracked, upTo = Infinity): void {
  for (const seq of t.parked.keys()) {
    if (seq <= upTo && t.parked.delete(seq)) r.parked--;
  }
}

/** Applies the message after complete, unless its digest does not fit. It then stays missing. */
async function apply(r: State, t: Tracked, { message: m, derived }: Parked): Promise<void> {
  if (!(t.digest && (await follows(t.digest, m)))) {
    if (derived) return;
    if (t.digest) return damaged(r, t, seqOf(m));
  }
  t.complete = seqOf(m);
  t.digest = m.digest ?? "";
  r.put(t, m);
  if (isWithheld(r, m)) return echo(r, t, m);
  count(r, t, m);
  await noteTags(r, t, m);
  await echo(r, t, m);
  if (r.refersToConversation(m)) return derive(r, m);
  if (isOwnRevision(m)) return revise(r, t, m);
  if (isParticipation(r, m)) return takeParticipation(r, m);
  if (m.revises?.redacted) await redactCopies(r, t, m);
  await recallAgain(r, t, m);
  takeMutes(r, [m]);
  const source = r.timelines.get(m.source?.timeline ?? "");
  if (source?.listed && !source.subscribed) resync(r); // it has a count, but does not get its messages out of the inbox
  if (!m.silent) t.activityMillis = Math.max(t.activityMillis, millisOf(m.server_time));
  r.emit({ kind: "arrived", timeline: t.id, new: m });
}

/** Follows an entry that does not fit its digest. */
export function damaged(r: State, t: Tracked, seq: number): void {
  r.stats.differences++;
  r.emit({ kind: "damaged", timeline: t.id, to: seq });
  suspect(t);
}

/**
 * Passes an inbox entry on to its conversation. The entry has all of the message but its server time, which nearly
 * always is the entry's. The digest then proves it, and no pull is needed.
 */
async function derive(r: State, { source = {}, ...entry }: Message): Promise<void> {
  let t = r.change(source.timeline);
  const redacts = !!entry.revises?.redacted;
  const before = Math.max(1, seqOf(source)) - 1;
  if (source.gone) {
    if (!t || seqOf(source) < t.floor) return;
    mayMissRecalls(t, seqOf(source)); // the entry may have been one
    if (!t.left) suspect(t);
    return;
  }
  if (!t && redacts) return; // that also reaches a user who has left, and forgotten the conversation
  t ??= await r.create(source.timeline!, before);
  if (t.left && !redacts) readmit(r, t);
  t.refused = false; // the user may have been let in again
  await placeJoined(r, t, before);
  const message = { ...entry, timeline: t.id, seq_id: source.seq_id, digest: source.digest };
  await take(r, t, { message, derived: true });
  if (!redacts) return;
  const restored = t.doubt === Doubt.Restored;
  // The SeqId may be another message's. A verify and a pull tell.
  if (restored && !t.left) return mayMissRecalls(t, t.complete + 1);
  // After a removal no pull closes the hole before a redaction, so it does not wait for one.
  if (t.complete >= seqOf(message) && !restored) return;
  if (!(await r.shown(t, seqOf(entry.revises)))?.revision?.redacted) await revise(r, t, message);
}

const sameTime = (a?: string, b?: string) => (a && b ? nanosOf(a) === nanosOf(b) : !a && !b);

/** Changes the stored message, or the preview, that a revision entry is about. */
async function revise(r: State, t: Tracked, entry: Message): Promise<void> {
  const about = entry.revises!;
  const old = await r.shown(t, seqOf(about));
  const stored = find(t.intervals, seqOf(about));
  if (!stored && r.link!.busy.has("pull")) (t.revised ??= new Set()).add(seqOf(about));
  const hasContent = about.redacted || !(about.superseded || about.gone || about.compacted);
  if (!old || !hasContent || num(old.revision?.revision) > num(about.revision)) return;
  // A redaction that did not wait has the time of its inbox entry until its own entry comes.
  const known = num(old.revision?.revision) === num(about.revision);
  if (known && sameTime(old.revision?.time, entry.server_time)) return;
  const revised = withContent(old, entry);
  revised.revision = {
    revision: about.revision, time: entry.server_time, seq_id: entry.seq_id, redacted: !!about.redacted,
    original_content_hash: await contentHash(old),
  };
  if (!stored) return void (t.newest = revised);
  r.put(t, revised);
  if (!known) r.emit({ kind: "revised", timeline: t.id, old, new: revised });
}

/** Forgets what is below a SeqId. */
export async function raiseFloor(r: State, t: Tracked, floor: number): Promise<void> {
  if (floor <= t.floor) return;
  await keepUnverified(r, t, floor);
  r.emit({ kind: "trimmed", timeline: t.id, from: t.floor, to: floor });
  const gone = span(1, floor - 1);
  r.drop(t, gone);
  changeGaps(t, (s) => without(s.gaps, gone));
  t.floor = floor;
  t.wanted = without(t.wanted, gone);
  t.uncounted = t.overtaken = true;
  if (t.complete < gone.last) {
    if (t.id === r.inbox && !t.fromNow) setMissed(r, true);
    t.complete = gone.last;
    t.announced = Math.max(t.announced, gone.last);
    t.digest = "";
    forgetSent(r, t);
    await drain(r, t);
  }
}

/**
 * Stores older messages that a pull has brought, as far as their digests fit those of their neighbours. previous is
 * the digest before the first, if it is known.
 */
export async function fill(r: State, t: Tracked, messages: Message[], previous?: string): Promise<void> {
  let filled: Intervals = [];
  for (const [i, m] of messages.entries()) {
    const seq = seqOf(m);
    if (i > 0) previous = seqOf(messages[i - 1]) === seq - 1 ? messages[i - 1]!.digest : "";
    if (frozen(t) || !find(t.wanted, seq) || find(t.intervals, seq) || t.revised?.has(seq)) continue;
    if (!(await fitsBetween(r, t, m, previous))) {
      damaged(r, t, seq);
      break;
    }
    r.put(t, m);
    if (seq === t.complete) t.digest = m.digest ?? "";
    filled = union(filled, span(seq, seq));
  }
  for (const i of filled) r.emit({ kind: "loaded", timeline: t.id, from: i.first, to: i.last });
}

/** Reports whether an older entry fits the digests of its neighbours. */
export async function fitsBetween(r: State, t: Tracked, m: Message, previous?: string): Promise<boolean> {
  const before = await r.get(t, seqOf(m) - 1);
  const after = await r.get(t, seqOf(m) + 1);
  if (before) previous = before.digest;
  return (!previous || (await follows(previous, m))) && (!after || follows(m.digest ?? "", after));
}

/** Compares the history of an answer with the one that the store belongs to. */
export function takeHistory(r: State, { cluster_id = "", epoch = 0 }: History = {}): void {
  const history = `${cluster_id}/${epoch}`;
  if (history === r.account.history) return;
  if (r.account.history) {
    r.emit({ kind: "history_changed" });
    for (const id of r.timelines.keys()) {
      const t = r.change(id)!;
      t.doubt = Doubt.Restored;
      t.dialog &&= { ...t.dialog, hiddenBefore: 0 };
      unpark(r, t);
    }
    doubtAudiences(r);
    resendSent(r);
    r.account.restored = !!r.account.quit?.length || undefined;
    if (r.account.restored || r.listing.dialogs) relist(r);
  }
  r.account.history = history;
  r.storeAccount();
}
