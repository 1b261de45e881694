import { follows } from "../../digest.js";
import { millisOf, num, seqOf, userOf } from "../../encoding.js";
import { find, span, union, without, type Intervals } from "../../intervals.js";
import { isAloud, isCollapsed, isOwnRevision, withoutGap } from "../../message.js";
import { outdated } from "../../operation.js";
import { Doubt, Priority, type Role } from "../../timeline.js";
import { isTimeline } from "../../validate.js";
import type { Cursor, Message, TailMessages } from "../../wire.js";
import type { Index } from "../index/index.js";
import { abandon, unsentChanges } from "../ledger/changes.js";
import type { Ledger } from "../ledger/ledger.js";
import { frozen, hasContent, mayMissRecalls, noRefusals, reachOf, suspect, type Tracked } from "../ledger/tracked.js";
import { count, noReplies } from "../ledger/unread.js";
import { changeGaps } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";
import { reportDelays } from "../link/progress.js";
import type { Outbox } from "../outbox/outbox.js";
import type { Restore } from "../outbox/restore.js";
import type { Gaps } from "./gaps.js";
import type { Holes, Parked } from "./holes.js";
import { numberIn, roleOf, takeLacks, takeLifetime } from "./participation.js";
import type { Resets } from "./resets.js";
import type { Revisions } from "./revisions.js";

/** Returns the message that an inbox entry refers to. */
function derivedOf({ source = {}, ...entry }: Message): Parked {
  const message = { ...entry, timeline: source.timeline, seq_id: source.seq_id, digest: source.digest };
  return { message, derived: true };
}

/** Stream applies the entries of each timeline once and in order, with the joins and removals that they tell of. */
export class Stream {
  /** That of the frame whose messages are being taken. */
  #crowded = false;

  constructor(
    private readonly ledger: Ledger,
    private readonly index: Index,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly restore: Restore,
    readonly holes: Holes,
    private readonly gaps: Gaps,
    private readonly revisions: Revisions,
    private readonly resets: Resets,
  ) {}

  head(t: Tracked, last: number): void {
    t.heard = true;
    t.announced = Math.max(t.announced, last);
  }

  async caughtUp(t: Tracked, last: number): Promise<void> {
    t.resubscribed = false;
    t.heard = true;
    if (t.fromNow) {
      // The entries before the first subscription may have recalled what a new device has fetched by then.
      if (t.id === this.ledger.inbox && last > (t.beforeContent ?? 0)) {
        for (const c of this.ledger.withContent()) mayMissRecalls(this.ledger.change(c.id)!, c.announced + 1);
      }
      t.fromNow = false;
      t.complete = t.delivered = t.consumed = last;
      if (last > 0) t.digest = "";
      await this.drain(t);
    }
    t.announced = Math.max(t.announced, last);
    if (t.id === this.ledger.inbox) this.link.live = true;
  }

  /** Takes the messages of a frame. */
  async takePushed({ messages = [], crowded = false }: TailMessages): Promise<void> {
    this.#crowded = crowded;
    for (const message of messages) {
      const t = this.ledger.known(message.timeline);
      if (t) await this.take(t, { message });
    }
    this.#crowded = false;
  }

  /** Decides how soon the cluster learns of a stored entry. */
  #noteProgress(t: Tracked, m: Message): void {
    this.link.progress.unreported++;
    if (!isAloud(m) || userOf(m.sender) === this.ledger.config.user) return;
    const crowded = this.#crowded || (t.channel && t.priority === Priority.Background);
    if (crowded) this.link.reportAround(reportDelays.crowded);
    else this.link.reportWithin(reportDelays.awaited);
  }

  /** Takes a message in whatever order it comes. */
  async take(t: Tracked, m: Parked): Promise<void> {
    const seq = seqOf(m.message);
    if (seq <= t.complete) return;
    t.announced = Math.max(t.announced, seq);
    if (this.gaps.isNext(t, m.message) && !frozen(t) && !this.holes.hold(t, m.message)) {
      await this.#apply(t, m);
      return this.drain(t);
    }
    this.holes.park(t, m);
    // A conversation that has its dialog gets the message of an entry that waits in the inbox.
    const { source } = m.message;
    const ahead = this.holes.held.length > 0 && this.ledger.refersToConversation(m.message) && !source!.gone;
    if (ahead && this.ledger.timelines.get(source!.timeline!)?.probed) {
      await this.take(this.ledger.change(source!.timeline)!, derivedOf(m.message));
    }
  }

  /** Applies the held entries whose dialogs have come. */
  async release(): Promise<void> {
    for (const t of this.holes.held.splice(0)) await this.drain(t);
  }

  /** Applies what is parked and next, and forgets what is parked and past. */
  async drain(t: Tracked): Promise<void> {
    const isNext = (m: Message): boolean => this.gaps.isNext(t, m);
    for (let m; !frozen(t) && (m = this.holes.takeNext(t, isNext)); ) {
      this.ledger.change(t.id);
      await this.#apply(t, m);
    }
    this.holes.unpark(t, t.complete);
  }

  /** Applies the next message, unless its digest does not fit. It then stays missing. */
  async #apply(t: Tracked, { message: m, derived }: Parked): Promise<void> {
    const previous = seqOf(m) > t.complete + 1 ? m.gap?.digest : t.digest;
    if (!(previous && (await follows(previous, m)))) {
      if (derived) return;
      if (previous) return this.ledger.damaged(t, seqOf(m));
    }
    this.gaps.cross(t, seqOf(m) - 1, previous);
    if (!derived && this.ledger.acknowledges(t.id)) this.#noteProgress(t, m); // a derived one has counted in the inbox
    t.complete = seqOf(m);
    t.digest = m.digest ?? "";
    await this.ledger.put(t, m);
    if (this.ledger.isWithheld(m)) return this.outbox.echo(t, m);
    m = await this.ledger.lapsed(m);
    count(this.ledger, t, m);
    await this.index.noteTags(t, m);
    await this.outbox.echo(t, m);
    if (!(await this.takeEffect(t, m))) return;
    await this.restore.recallAgain(t, m);
    const source = this.ledger.timelines.get(m.source?.timeline ?? "");
    // It has a count, but does not get its messages out of the inbox.
    if (source?.listed && !source.subscribed) this.link.resync();
    if (!m.silent && !isCollapsed(t, m)) t.activityMillis = Math.max(t.activityMillis, millisOf(m.server_time));
    this.ledger.emit({ kind: "arrived", timeline: t.id, new: withoutGap(m) });
    const recall = this.holes.recallOf(t, m);
    if (recall) await this.revisions.revise(t, recall);
  }

  /** Changes what an entry is about, and reports whether the app gets the entry as a message. */
  async takeEffect(t: Tracked, m: Message): Promise<boolean> {
    if (this.ledger.refersToConversation(m)) {
      await this.#derive(m);
    } else if (isOwnRevision(m)) {
      await this.revisions.revise(t, m);
    } else if (this.ledger.isParticipation(m)) {
      await this.#takeParticipation(m);
    } else {
      if (m.revises?.redacted) await this.revisions.redactCopies(t, m);
      return true;
    }
    return false;
  }

  /**
   * Passes an inbox entry on to its conversation. The entry has all of the message but its server time, which nearly
   * always is the entry's. The digest then proves it, and no pull is needed.
   */
  async #derive(entry: Message): Promise<void> {
    const { source = {} } = entry;
    let t = this.ledger.change(source.timeline);
    const redacts = !!entry.revises?.redacted;
    const before = Math.max(1, seqOf(source)) - 1;
    if (source.gone) {
      if (!t || seqOf(source) < t.floor) return;
      mayMissRecalls(t, seqOf(source)); // the entry may have been one
      if (!t.left) suspect(t);
      return;
    }
    if (!t && redacts) return; // that also reaches a user who has left, and forgotten the conversation
    t ??= await this.ledger.create(source.timeline!, before);
    if (t.left && !redacts) this.resets.readmit(t);
    t.refused = false; // the user may have been let in again
    await this.placeJoined(t, before);
    await this.raiseFloor(t, num(this.link.ahead.get(t.id)?.floor_seq_id));
    const derived = derivedOf(entry);
    const { message } = derived;
    await this.take(t, derived);
    this.gaps.keepOvertaken(t, message);
    if (seqOf(message) > t.complete && !message.revises) t.brought++;
    if (!redacts) return;
    const restored = t.doubt === Doubt.Restored;
    // The SeqId may be another message's. A verify and a pull tell.
    if (restored && !t.left) return mayMissRecalls(t, t.complete + 1);
    // After a removal no pull closes the hole before a redaction, so it does not wait for one.
    if (t.complete >= seqOf(message) && !restored) return;
    this.holes.keepRecall(t, message);
    if (!(await this.ledger.shown(t, seqOf(entry.revises)))?.revision?.redacted) {
      await this.revisions.revise(t, message);
    }
  }

  /** Forgets what is below a SeqId. */
  async raiseFloor(t: Tracked, floor: number): Promise<void> {
    if (floor <= t.floor) return;
    await this.restore.keepUnverified(t, floor);
    this.ledger.emit({ kind: "trimmed", timeline: t.id, from: t.floor, to: floor });
    const gone = span(1, floor - 1);
    this.ledger.drop(t, gone);
    changeGaps(t, (s) => without(s.gaps, gone));
    t.floor = floor;
    t.wanted = without(t.wanted, gone);
    t.uncounted = t.overtaken = true;
    if (t.complete < gone.last) {
      if (t.id === this.ledger.inbox && !t.fromNow) this.link.setMissed(true);
      t.complete = gone.last;
      t.announced = Math.max(t.announced, gone.last);
      t.digest = "";
      this.outbox.forgetSent(t);
      await this.drain(t);
    }
  }

  /**
   * Stores older messages that a pull has brought, as far as their digests fit those of their neighbours. previous is
   * the digest before the first, if it is known.
   */
  async fill(t: Tracked, messages: Message[], previous?: string): Promise<void> {
    let filled: Intervals = [];
    for (const [i, m] of messages.entries()) {
      const seq = seqOf(m);
      if (i > 0) previous = seqOf(messages[i - 1]) === seq - 1 ? messages[i - 1]!.digest : "";
      if (frozen(t) || !find(t.wanted, seq) || find(t.intervals, seq) || this.holes.wasRevised(t, seq)) continue;
      if (!(await this.ledger.fitsBetween(t, m, previous))) {
        this.ledger.damaged(t, seq);
        break;
      }
      await this.ledger.put(t, m);
      if (seq === t.complete) t.digest = m.digest ?? "";
      await this.outbox.echo(t, m);
      filled = union(filled, span(seq, seq));
    }
    for (const i of filled) this.ledger.emit({ kind: "loaded", timeline: t.id, from: i.first, to: i.last });
  }

  /** Takes such an entry. */
  async #takeParticipation(m: Message): Promise<void> {
    const { timeline = "", event, lifetime } = m.attributes ?? {};
    if (!isTimeline(timeline) || this.ledger.isFeed(timeline)) return;
    this.link.resync();
    const t = this.ledger.change(timeline);
    const at = millisOf(m.server_time);
    if (event === "joined") {
      this.outbox.takeJoin(timeline, at, t?.left);
      this.ledger.setQuit(timeline, false);
      await this.#takeJoin(event, m, t);
      const joined = this.ledger.timelines.get(timeline)!;
      joined.dialog = { ...joined.dialog, joinedMillis: Math.max(joined.dialog?.joinedMillis ?? 0, at) };
    } else if (event === "changed") {
      await this.#takeJoin(event, m, t);
    } else if (event === "removed") {
      this.outbox.endLeaves(timeline, at);
      if (!t?.left) this.ledger.emit({ kind: "left", timeline });
      if (!t) return;
      await this.depart(t, (t.dialog?.joinedMillis ?? 0) > at); // the list may have told of a later join
      t.leftAt = seqOf(m);
      takeLacks(t, m.attributes);
      takeLifetime(t, lifetime);
      await this.#takeCleared(t, m);
    } else if (event === "retention") {
      if (t?.left) takeLifetime(t, lifetime);
    } else if (event === "cleared") {
      if (t) await this.#takeCleared(t, m);
    } else if (event === "deleted") {
      await this.#takeDeletion(timeline, at, t);
    }
  }

  /** Takes the entry of a deletion at some time. */
  async #takeDeletion(timeline: string, at: number, t?: Tracked): Promise<void> {
    // The list may have told that it was created again.
    if (t?.dialog?.exists && (t.dialog.joinedMillis ?? 0) > at) {
      if (!frozen(t)) {
        // That dialog's floor has dropped the old messages, and all else belongs to the new ones.
        t.audience = undefined;
        return;
      }
      this.link.relist(); // no later sync would bring that dialog again
    }
    if (!t) return this.ledger.emit({ kind: "deleted", timeline, from: 0 });
    await this.resets.vanished(t, t.announced, !t.left);
    await this.depart(t);
  }

  /** Takes what an entry says that a former participant has cleared and hidden. */
  async #takeCleared(t: Tracked, { attributes = {} }: Message): Promise<void> {
    const hidden = numberIn(attributes.hidden_before_seq_id);
    if (hidden > (t.hiddenAt ?? 0)) t.hiddenAt = hidden;
    await this.raiseFloor(t, Math.max(hidden, numberIn(attributes.floor_seq_id)));
  }

  /** Takes an entry that says what the user is now. */
  async #takeJoin(kind: "joined" | "changed", m: Message, t?: Tracked): Promise<void> {
    const { timeline = "", role, first_seq_id } = m.attributes ?? {};
    const first = Math.max(1, numberIn(first_seq_id)); // without one the cursor tells
    if (!t) {
      t = await this.ledger.create(timeline, first - 1);
      t.floor = first;
      t.joinedMillis = millisOf(m.server_time);
    }
    this.resets.readmit(t);
    t.role = role as Role;
    t.listed = true;
    t.returned = false;
    this.ledger.emit({ kind, timeline, role: t.role, to: first });
    await this.raiseFloor(t, first); // only the cursor can lower it: the user may have cleared the history
  }

  /** Begins the stream of a joined conversation after a SeqId, so that its history does not arrive as news. */
  async placeJoined(t: Tracked, after: number): Promise<void> {
    if (!t.joinedMillis) return;
    t.joinedMillis = undefined;
    await this.jump(t, after);
  }

  /**
   * Ends all requests about a conversation. Its messages stay, as far as dropUnreached leaves them. If the user may be
   * back, its unsent changes wait for that.
   */
  async depart(t: Tracked, mayBeBack = false): Promise<void> {
    if (!mayBeBack) {
      abandon(this.ledger, t, unsentChanges(t) ?? {}, outdated);
      // The cluster has dropped the user's marks. A repeat would bring them into the next participation.
      t.readAcked = t.read;
      t.unsentRead = t.unsentTags = undefined;
    }
    if (t.doubt === Doubt.Suspected) t.doubt = Doubt.NoDoubt; // nobody would answer a verify
    t.joinedMillis = undefined;
    await this.drain(t);
    this.resets.beginTurn(t);
    t.left = true;
    t.leftAt = undefined;
    t.listed = false;
    t.role = undefined;
    // The threads of a later join stay, because no sync would repeat them.
    if (!mayBeBack || !t.dialog?.exists) t.threads &&= { ...t.threads, ...noReplies };
    t.audience = undefined; // the user's own removal has changed them
    if (this.ledger.account.missed || t.doubt === Doubt.Restored) mayMissRecalls(t, t.complete + 1);
  }

  /** Takes the role of a preview. */
  async takeRole(t: Tracked, c: Cursor): Promise<void> {
    const role = roleOf(c.preview?.role);
    if (role === t.role) return;
    if (!role) return void (await this.concludeRemoval(t));
    Object.assign(t, noRefusals);
    const kind = t.role ? "changed" : "joined";
    t.role = role;
    if (this.ledger.account.missed || t.returned) {
      this.ledger.emit({ kind, timeline: t.id, role, to: num(c.first_seq_id) });
    }
    t.returned = false;
  }

  /**
   * Follows an answer that the user is no participant, and reports whether that was news: the inbox tells of a removal
   * by itself, unless the conversation had left the list when the inbox had caught up.
   */
  async concludeRemoval(t: Tracked): Promise<boolean> {
    if (!t.unaccounted) return false;
    this.ledger.emit({ kind: "left", timeline: t.id });
    const { cleared, hiding } = t;
    await this.depart(t, true); // the user may only have lost a grant for a while
    Object.assign(t, { cleared, hiding });
    return true;
  }

  /** Moves complete forward without the messages. The digest there may be unknown. */
  async jump(t: Tracked, to: number, digest = ""): Promise<void> {
    if (to > t.complete) {
      t.complete = to;
      t.delivered = to;
      t.consumed = to;
      t.announced = Math.max(t.announced, to);
      t.counted = Math.max(t.counted, to);
      t.digest = digest;
      this.outbox.forgetSent(t);
    }
    await this.drain(t);
  }

  /**
   * Drops the messages of a conversation that the user has left, if any of them may have been recalled. After a
   * removal, recalls come only by the inbox, and the device must have seen all of those.
   */
  async dropUnreached(t: Tracked): Promise<void> {
    const open = (t.unreached ?? 0) > t.complete;
    if (t.left && open && hasContent(t)) {
      t.dropped = true;
      await this.raiseFloor(t, Math.max(reachOf(t), seqOf(t.newest)) + 1);
    }
    if (t.left || !open) t.unreached = undefined;
  }
}
