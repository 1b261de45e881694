// After a restore, a device cannot compare the messages that its user may no longer read. It judges them by the inbox:
// the restored cluster has what happened before the last inbox entry that it has kept.

import { initialDigest } from "../../digest.js";
import { millisOf, num, seqOf } from "../../encoding.js";
import { find, span, within, type Interval } from "../../intervals.js";
import { Doubt } from "../../timeline.js";
import type { VerifyPoint, VerifyResponse } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { dropPreview, type Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import type { Restore } from "../outbox/restore.js";
import type { Holes } from "../stream/holes.js";
import type { Resets } from "../stream/resets.js";
import type { Stream } from "../stream/stream.js";

/** Bounds the points that narrow a difference down. A request may have 1,024. */
const maxBetween = 900;

/** Repair compares a doubted timeline with the cluster's, and removes the difference. */
export class Repair {
  /** The entries among which the last verify has found the first difference. */
  readonly #between = new WeakMap<Tracked, Interval | undefined>();

  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly restore: Restore,
    private readonly holes: Holes,
    private readonly resets: Resets,
    private readonly stream: Stream,
  ) {}

  /**
   * Returns the points of a verify: at distances from complete that double, and then also between the two of those that
   * have the first difference between them.
   */
  async #pointsOf(t: Tracked): Promise<VerifyPoint[]> {
    // The last point cannot be equal. It has the cluster describe the timeline even if all others are trimmed.
    const digests = new Map<number, string | undefined>([[t.complete + 1, await initialDigest(t.id)]]);
    // After a clear or a trim it may be all that is left to compare.
    if (t.complete > 0 && t.digest) digests.set(t.complete, t.digest);
    const highest = t.intervals.at(-1)?.last; // a view may have left out all after it
    if (highest) digests.set(highest, (await this.ledger.get(t, highest))!.digest);
    const lowest = t.intervals[0]?.first ?? Infinity;
    for (let back = 0, seq = t.complete + 1; seq > lowest; back = Math.max(1, 2 * back)) {
      seq = Math.max(t.complete - back, lowest);
      const m = await this.ledger.get(t, seq);
      if (m) digests.set(seq, m.digest);
    }
    const narrowed = this.#between.get(t);
    const between = narrowed ? await this.ledger.read(t, narrowed) : [];
    const stride = Math.floor(between.length / maxBetween) + 1;
    for (const [i, m] of between.entries()) {
      if (i % stride === 0 || i === between.length - 1) digests.set(seqOf(m), m.digest);
    }
    return [...digests].sort(([a], [b]) => a - b).map(([seq, digest]) => ({ seq_id: String(seq), digest }));
  }

  /**
   * Reports whether another verify has to tell of some stored entries if they are the cluster's. The device repeats
   * what the cluster has lost, and so needs the exact place.
   */
  #narrows(t: Tracked, answer: VerifyResponse): boolean {
    const equal = num(answer.equal_to_seq_id);
    const first = Math.max(1, num(answer.timeline?.first_seq_id));
    const between = { first: Math.max(equal, first), last: num(answer.differs_at_seq_id) };
    const before = this.#between.get(t);
    const narrower = between.first !== before?.first || between.last !== before.last;
    const open = within(t.intervals, { first: Math.max(equal + 1, first), last: between.last - 1 });
    const goesOn = differs(t, answer) && narrower && open.length > 0;
    this.#between.set(t, goesOn ? between : undefined);
    return goesOn;
  }

  /**
   * Compares a timeline with the cluster's. One request finds whether there is a difference, and one more mostly finds
   * where. The timeline is frozen meanwhile.
   */
  async verify(t: Tracked): Promise<void> {
    const points = await this.#pointsOf(t);
    const { announced: had, complete: asked, turn } = t;
    this.link.ask("verify", { verify: { timeline: t.id, points } }, async ({ verify: answer, problem }) => {
      if (t.turn !== turn || this.ledger.change(t.id)!.complete !== asked) return; // the floor has risen: ask again
      if (problem?.title === "PERMISSION_DENIED" && (await this.stream.concludeRemoval(t))) return;
      const absent = problem?.title === "TIMELINE_NOT_FOUND";
      if (!answer && !absent && problem?.title !== "MESSAGE_NOT_FOUND") t.refused = this.link.failedFor(t, problem);
      else if (!answer || !this.#narrows(t, answer)) await this.#verified(t, answer, absent, had);
    });
  }

  /** Ends a doubt. There is no answer if the timeline is absent, or if all of its points are trimmed. */
  async #verified(t: Tracked, answer: VerifyResponse | undefined, absent: boolean, had: number) {
    if (t.id === this.ledger.inbox && t.doubt === Doubt.Restored) {
      await this.#doubtByInbox(t, num(answer?.equal_to_seq_id));
    }
    if (absent) await this.#notFound(t, had);
    else if (answer) await this.#compare(t, answer, had);
    else await this.stream.raiseFloor(t, t.complete + 2);
    if (answer && t.doubt === Doubt.Suspected) await this.stream.raiseFloor(t, t.nextFloor ?? 0);
    t.nextFloor = undefined;
    if (t.doubt === Doubt.Restored) {
      this.ledger.drop(t, span(t.complete + 1)); // no digest vouches for a page ahead
      this.restore.rewindTags(t, num(answer?.equal_to_seq_id));
    }
    t.doubt = Doubt.NoDoubt;
    t.lostAfterMillis = undefined;
    await this.stream.drain(t);
  }

  /** Takes the answer to verify. had was announced when the device asked. */
  async #compare(t: Tracked, answer: VerifyResponse, had: number): Promise<void> {
    const first = num(answer.timeline?.first_seq_id);
    const last = num(answer.timeline?.last_seq_id);
    if (t.id === this.ledger.inbox) this.ledger.reachInbox(last); // a restored cursor may be anywhere up to the end
    if (t.fromNow) return;
    const equal = num(answer.equal_to_seq_id);
    if (equal === 0) await this.restore.keepUnverified(t, first); // nothing vouches for what is trimmed
    t.lostAfterMillis = undefined;
    if (differs(t, answer)) {
      // What the device never had before its newest interval is not fetched now either.
      const newest = find(t.intervals, t.complete);
      let begin = newest ? newest.first - 1 : t.complete;
      const keepsSome = (t.intervals[0]?.first ?? Infinity) <= equal;
      if (keepsSome || (t.selections && equal > 0)) begin = equal; // the gaps may now have revisions of what stays
      const to = Math.min(Math.max(equal, begin), last);
      this.ledger.stats.differences++;
      this.ledger.emit({ kind: "diverged", timeline: t.id, from: t.complete, to });
      // The cluster has forgotten the ids of what it has trimmed, and would take that twice.
      const lost = await this.restore.lostOperations(t, equal, first);
      await this.resets.rewind(t, equal, to);
      this.restore.rewindOutbox(t, equal);
      this.restore.repeat(t, lost);
    } else if (t.doubt === Doubt.Restored) {
      // A message may show a recall that is after complete.
      this.restore.repeat(t, await this.restore.lostOperations(t, t.complete, first));
    }
    if (t.complete > 0 && !find(t.intervals, t.complete)) t.digest = ""; // it was not compared
    if (t.doubt === Doubt.Restored) {
      // The cluster's marks may be older, and the floor lower.
      this.holes.unpark(t);
      await this.resets.refetchRevised(t, t.complete);
      dropPreview(t);
      restoreFloor(t, equal, first);
      t.read = Math.min(t.read, t.complete);
      t.readAcked = t.delivered = 0;
      this.resets.beginAnew(t);
    }
    if (t.announced === had) {
      this.holes.unpark(t);
      t.announced = t.complete;
    }
    t.announced = Math.max(t.announced, last);
    await this.stream.raiseFloor(t, first);
  }

  async #notFound(t: Tracked, had: number): Promise<void> {
    await this.resets.vanished(t, had, !!t.role);
    if (t.role) await this.stream.depart(t);
  }

  /**
   * Takes the first answer about the inbox after a restore. The cluster has the entries up to equal. A trim may have
   * taken other entries than the device has, so only a compared one bounds the loss.
   */
  async #doubtByInbox(inbox: Tracked, equal: number): Promise<void> {
    const after = millisOf((await this.ledger.get(inbox, equal))?.server_time) || 1;
    for (const t of this.ledger.timelines.values()) {
      const leftAt = (t.left && t.leftAt) || Infinity;
      if (t.doubt !== Doubt.Restored || this.ledger.isFeed(t.id) || leftAt <= equal) continue;
      this.ledger.change(t.id)!.leftAt = undefined;
      t.lostAfterMillis = Math.min(after, t.lostAfterMillis ?? after);
    }
    this.link.relist(); // the list shows which removals the restore has undone
  }
}

/** Reports whether the cluster lacks something that the device has come past. */
function differs(t: Tracked, answer: VerifyResponse): boolean {
  const at = num(answer.differs_at_seq_id);
  return (at > 0 && at <= t.complete) || num(answer.timeline?.last_seq_id) < t.complete;
}

/**
 * Lowers the floor to the restored cluster's, and then repeats a clear or a hide. That needs the cleared messages to
 * be the cluster's: the floor must not hide others that have got their SeqIds since.
 */
function restoreFloor(t: Tracked, equal: number, first: number): void {
  t.floor = Math.min(t.floor, Math.max(1, first));
  if (t.clearedTo && t.clearedTo <= equal + 1) {
    t.cleared = t.clearedTo;
    t.floor = Math.max(t.floor, t.clearedTo);
    if (t.hiddenAt === t.clearedTo) t.hiding = true;
  } else {
    t.clearedTo = undefined;
  }
  if (!t.hiding) t.hiddenAt = undefined;
}
