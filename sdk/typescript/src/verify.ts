import { initialDigest } from "./digest.js";
import { num, seqOf } from "./encoding.js";
import { drain, raiseFloor, unpark } from "./incoming.js";
import { find, span, union, within, without } from "./intervals.js";
import { ask, failedFor } from "./link.js";
import { concludeRemoval, depart } from "./participation.js";
import { dropPreview } from "./preview.js";
import { lostOperations, repeat, restoreFloor, rewindOutbox, rewindTags } from "./restore.js";
import type { State, Tracked } from "./state.js";
import { Doubt } from "./timeline.js";
import { doubtByInbox, keepUnverified } from "./unverified.js";
import type { VerifyPoint, VerifyResponse } from "./wire.js";

/** Bounds the points that narrow a difference down. A request may have 1,024. */
const maxBetween = 900;

/**
 * Returns the points of a verify: at distances from complete that double, and then also between the two of those that
 * have the first difference between them.
 */
async function pointsOf(r: State, t: Tracked): Promise<VerifyPoint[]> {
  // The last point cannot be equal. It has the cluster describe the timeline even if all others are trimmed.
  const digests = new Map<number, string | undefined>([[t.complete + 1, await initialDigest(t.id)]]);
  // After a clear or a trim it may be all that is left to compare.
  if (t.complete > 0 && t.digest) digests.set(t.complete, t.digest);
  const highest = t.intervals.at(-1)?.last; // a view may have left out all after it
  if (highest) digests.set(highest, (await r.get(t, highest))!.digest);
  const lowest = t.intervals[0]?.first ?? Infinity;
  for (let back = 0, seq = t.complete + 1; seq > lowest; back = Math.max(1, 2 * back)) {
    seq = Math.max(t.complete - back, lowest);
    const m = await r.get(t, seq);
    if (m) digests.set(seq, m.digest);
  }
  const between = t.between ? await r.read(t, t.between) : [];
  const stride = Math.floor(between.length / maxBetween) + 1;
  for (const [i, m] of between.entries()) {
    if (i % stride === 0 || i === between.length - 1) digests.set(seqOf(m), m.digest);
  }
  return [...digests].sort(([a], [b]) => a - b).map(([seq, digest]) => ({ seq_id: String(seq), digest }));
}

/** Reports whether the cluster lacks something that the device has come past. */
function differs(t: Tracked, answer: VerifyResponse): boolean {
  const at = num(answer.differs_at_seq_id);
  return (at > 0 && at <= t.complete) || num(answer.timeline?.last_seq_id) < t.complete;
}

/**
 * Reports whether another verify has to tell of some stored entries if they are the cluster's. The device repeats what
 * the cluster has lost, and so needs the exact place.
 */
function narrows(t: Tracked, answer: VerifyResponse): boolean {
  const equal = num(answer.equal_to_seq_id);
  const first = Math.max(1, num(answer.timeline?.first_seq_id));
  const between = { first: Math.max(equal, first), last: num(answer.differs_at_seq_id) };
  const narrower = between.first !== t.between?.first || between.last !== t.between.last;
  const open = within(t.intervals, { first: Math.max(equal + 1, first), last: between.last - 1 });
  t.between = differs(t, answer) && narrower && open.length > 0 ? between : undefined;
  return !!t.between;
}

/**
 * Compares a timeline with the cluster's. One request finds whether there is a difference, and one more mostly finds
 * where. The timeline is frozen meanwhile.
 */
export async function verify(r: State, t: Tracked): Promise<void> {
  const points = await pointsOf(r, t);
  const { announced: had, complete: asked, turn } = t;
  ask(r, "verify", { verify: { timeline: t.id, points } }, async ({ verify: answer, problem }) => {
    if (t.turn !== turn || r.change(t.id)!.complete !== asked) return; // the floor has risen: ask again
    if (problem?.title === "PERMISSION_DENIED" && (await concludeRemoval(r, t))) return;
    const absent = problem?.title === "TIMELINE_NOT_FOUND";
    if (!answer && !absent && problem?.title !== "MESSAGE_NOT_FOUND") t.refused = failedFor(r, t, problem);
    else if (!answer || !narrows(t, answer)) await verified(r, t, answer, absent, had);
  });
}

/** Ends a doubt. There is no answer if the timeline is absent, or if all of its points are trimmed. */
async function verified(r: State, t: Tracked, answer: VerifyResponse | undefined, absent: boolean, had: number) {
  if (t.id === r.inbox && t.doubt === Doubt.Restored) {
    const lost = answer ? differs(t, answer) : absent;
    const first = num(answer?.timeline?.first_seq_id);
    const equal = num(answer?.equal_to_seq_id);
    const kept = Math.max(equal, first >= t.floor ? first - 1 : 0);
    await doubtByInbox(r, t, equal, lost ? kept : t.complete, lost);
  }
  if (absent) await notFound(r, t, had);
  else if (answer) await compare(r, t, answer, had);
  else await raiseFloor(r, t, t.complete + 2);
  if (t.doubt === Doubt.Restored) rewindTags(r, t, num(answer?.equal_to_seq_id));
  t.doubt = Doubt.NoDoubt;
  t.lostAfterMillis = undefined;
  await drain(r, t);
}

/** Takes the answer to verify. had was announced when the device asked. */
async function compare(r: State, t: Tracked, answer: VerifyResponse, had: number): Promise<void> {
  if (t.fromNow) return;
  const first = num(answer.timeline?.first_seq_id);
  const last = num(answer.timeline?.last_seq_id);
  const equal = num(answer.equal_to_seq_id);
  if (equal === 0) await keepUnverified(r, t, first); // nothing vouches for what is trimmed
  t.lostAfterMillis = undefined;
  if (differs(t, answer)) {
    // What the device never had before its newest interval is not fetched now either.
    const newest = find(t.intervals, t.complete);
    let begin = newest ? newest.first - 1 : t.complete;
    if (t.selections && equal > 0) begin = equal; // the gaps may now have revisions of what stays
    const to = Math.min(Math.max(equal, begin), last);
    r.stats.differences++;
    r.emit({ kind: "diverged", timeline: t.id, from: t.complete, to });
    // The cluster has forgotten the ids of what it has trimmed, and would take that twice.
    const lost = await lostOperations(r, t, equal, first);
    await rewind(r, t, equal, to);
    rewindOutbox(r, t, equal);
    repeat(r, t, lost);
  } else if (t.doubt === Doubt.Restored) {
    repeat(r, t, await lostOperations(r, t, t.complete, first)); // a message may show a recall that is after complete
  }
  if (t.complete > 0 && !find(t.intervals, t.complete)) t.digest = ""; // it was not compared
  if (t.doubt === Doubt.Restored) {
    // The cluster's marks may be older, and the floor lower.
    unpark(r, t);
    await refetchRevised(r, t, t.complete);
    dropPreview(t);
    restoreFloor(t, equal, first);
    t.read = Math.min(t.read, t.complete);
    t.readAcked = t.delivered = 0;
    beginAnew(r, t);
  }
  if (t.announced === had) {
    unpark(r, t);
    t.announced = t.complete;
  }
  t.announced = Math.max(t.announced, last);
  await raiseFloor(r, t, first);
}

/** Has a timeline counted, followed and acknowledged again. */
function beginAnew(r: State, t: Tracked): void {
  t.counted = t.complete;
  t.uncounted = true;
  t.stale = t.id !== r.inbox;
  t.subscribed = t.unackable = false;
}

async function notFound(r: State, t: Tracked, had: number): Promise<void> {
  if (t.complete === 0 && t.role) r.emit({ kind: "deleted", timeline: t.id, from: 0 });
  await vanished(r, t, had);
  if (t.role) await depart(r, t);
}

/** Handles a timeline that the cluster does not have. */
export async function vanished(r: State, t: Tracked, had: number): Promise<void> {
  if (t.complete > 0) r.emit({ kind: "deleted", timeline: t.id, from: t.complete });
  if (t.left) await keepUnverified(r, t, t.complete + 1);
  const announced = t.announced;
  for (const field of ["rewound", "hiding", "hiddenAt", "joinedMillis", "attributes"] as const) t[field] = undefined;
  t.clearedTo = undefined;
  // It may as well have been deleted on purpose, so the user decides.
  const lost = t.doubt === Doubt.Restored && !t.left ? await lostOperations(r, t, 0, 1) : [];
  await rewind(r, t, 0, 0);
  rewindOutbox(r, t, 0);
  repeat(r, t, lost.filter((op) => op.kind === "append"), "TIMELINE_NOT_FOUND");
  t.floor = 1;
  t.stale = t.listed = false;
  if (announced !== had) t.announced = announced;
}

/** Drops the messages whose content is that of a revision after a SeqId, which the cluster may not have. */
async function refetchRevised(r: State, t: Tracked, equal: number): Promise<void> {
  if (t.id === r.inbox) return;
  for (const m of await r.read(t, span(1))) {
    if (m.source || seqOf(m.revision) <= equal) continue;
    const one = span(seqOf(m), seqOf(m));
    r.drop(t, one);
    t.wanted = union(t.wanted, one);
  }
}

/** Drops what is stored after equal, and has the stream of messages go on after to. */
async function rewind(r: State, t: Tracked, equal: number, to: number): Promise<void> {
  r.drop(t, span(equal + 1));
  await refetchRevised(r, t, equal);
  dropPreview(t);
  if ((t.cleared ?? 0) > to + 1) t.cleared = undefined;
  if ((t.hiddenAt ?? 0) > to + 1) {
    t.hiddenAt = undefined;
    t.hiding = undefined;
  }
  unpark(r, t);
  t.complete = t.announced = to;
  t.digest = to === 0 ? await initialDigest(t.id) : ((await r.get(t, to))?.digest ?? "");
  for (const mark of ["read", "readAcked", "delivered", "consumed"] as const) t[mark] = Math.min(t[mark], to);
  t.floor = Math.min(t.floor, to + 1);
  t.wanted = without(t.wanted, span(to + 1));
  beginAnew(r, t);
}
