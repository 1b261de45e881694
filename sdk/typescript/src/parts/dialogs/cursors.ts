import { millisOf, num } from "../../encoding.js";
import { withoutGap } from "../../message.js";
import { Doubt, firstOf, timerOf } from "../../timeline.js";
import type { Cursor, DialogThreads, ListCursorsRequest, Problem } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { askedOf, frozen, hasContent, mayMissRecalls, noRefusals, suspect, type Tracked } from "../ledger/tracked.js";
import { countStored, estimate, noReplies, setTally } from "../ledger/unread.js";
import { outdateMarks } from "../ledger/viewing.js";
import { maxCursors, type Link } from "../link/link.js";
import type { Marks } from "../marks/marks.js";
import type { Outbox } from "../outbox/outbox.js";
import type { Restore } from "../outbox/restore.js";
import { isFarBehind } from "../stream/behind.js";
import { joinedAfter } from "../stream/participation.js";
import type { Resets } from "../stream/resets.js";
import type { Stream } from "../stream/stream.js";
import { takeThreads } from "../threads/threads.js";
import { Roll } from "./roll.js";

/**
 * How many previews a connection asks for by name at first. Such an answer has one page, and fails if they do not
 * fit: the next request then has a quarter as many.
 */
const maxPreviews = 64;

/** The fields of a request for previews. It names the bound of a gateway's answers. */
export const withPreviews = { with_previews: true, max_bytes: 256 << 10 };

const sameJSON = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

/**
 * Reports whether a restored cluster may not know that the user has read a conversation which it has left. No recall
 * would then reach the device.
 */
const mayBeUnknown = (t: Tracked) => t.left && t.doubt === Doubt.Restored && !t.leftAt;

/** Cursors takes what the cluster says of the user in each timeline: marks, counts and previews. */
export class Cursors {
  /** That of the next page of the list. */
  pageToken = "";
  roll = new Roll();
  /** Bounds the previews of a count. */
  #previews = maxPreviews;

  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly restore: Restore,
    private readonly resets: Resets,
    private readonly stream: Stream,
    private readonly marks: Marks,
  ) {}

  /** Begins a connection. */
  reset(): void {
    this.pageToken = "";
    this.roll = new Roll();
    this.#previews = maxPreviews;
  }

  /** Takes what the cluster says of the user in a timeline. had was its announced when the device asked. */
  async #takeCursor(t: Tracked, c: Cursor, had = 0): Promise<void> {
    const last = num(c.last_seq_id);
    const floor = Math.max(num(c.first_seq_id), num(c.floor_seq_id));
    if (t.left) return;
    t.probed = true;
    if (last < had) suspect(t);
    if (this.ledger.account.missed && hasContent(t) && !this.ledger.isFeed(t.id)) mayMissRecalls(t, last);
    if (t.joinedMillis && this.link.hasWholeInbox()) await this.stream.placeJoined(t, joinedAfter(t, c));
    if (t.fromNow && this.ledger.withContent().length === 0) t.beforeContent = last;
    if (frozen(t)) {
      // No sync repeats these marks, and the messages that follow the verify may come before the next count.
      if (t.doubt === Doubt.Suspected && last >= had && !t.joinedMillis && !this.ledger.isFeed(t.id)) {
        t.stale = true;
        t.nextFloor = floor;
        await this.#takeMarks(t, c, floor);
      }
      return;
    }
    if (this.ledger.isFeed(t.id)) {
      await this.stream.raiseFloor(t, num(c.first_seq_id));
      if (isFarBehind(this.ledger, t, last) || this.link.live) {
        t.announced = Math.max(t.announced, last);
      }
      return;
    }
    t.announced = Math.max(t.announced, last);
    const skips = isFarBehind(this.ledger, t, last) && !this.link.catchesUp();
    if (t.activityMillis === 0 || skips) t.activityMillis = millisOf(c.last_server_time);
    await this.#takePreview(t, c);
    if (t.left) return;
    const read = num(c.read_seq_id);
    // Rewound, or the user left.
    if (!t.overtaken && t.readAcked >= t.read && read < t.read) {
      t.read = t.readAcked = read;
      t.movedBack = true;
    }
    // A participant may get more of the history.
    if (!t.overtaken && t.role && !t.cleared && floor > 0) t.floor = Math.min(t.floor, floor);
    // An answer that is older than what the device knows is asked for again.
    const behind = read < t.read || !!t.rewound || !!t.cleared;
    t.stale = t.overtaken || last < t.complete || (behind && !t.unackable);
    t.stale ||= t.unseen && this.#previews > 0;
    await this.#takeMarks(t, c, floor);
  }

  /** Takes the marks of a cursor, and then its counts. Those of a stale timeline are an estimate. */
  async #takeMarks(t: Tracked, c: Cursor, floor: number): Promise<void> {
    const last = num(c.last_seq_id);
    const read = num(c.read_seq_id);
    await this.marks.takeMarks(t, read, frozen(t) ? 0 : floor);
    // A cursor does not say how many are replies. If that has changed since the last sync, another one follows.
    const unread = Math.max(0, num(c.unread) - (t.threads?.unread ?? 0));
    const unreadMentions = Math.max(0, num(c.unread_mentions) - (t.threads?.unreadMentions ?? 0)) || undefined;
    const nextMention = num(c.next_mention_seq_id);
    if (t.stale) {
      return estimate(this.ledger, t, { unread, unreadMentions, nextMention }, Math.max(read + 1, floor), last);
    }
    const [stored, unsure] = await countStored(this.ledger, t, last);
    t.threads &&= { ...t.threads, nextMention };
    const comparable = stored && !(unsure && stored.unread >= unread);
    if (comparable && (t.threads || firstOf(t) > t.floor || t.blanks?.length)) {
      setTally(t, stored); // the cluster may have yet to trim or to redact
    } else {
      setTally(t, { unread, unreadMentions, nextMention: unreadMentions && nextMention });
      // The store has other entries than the cluster.
      if (comparable && stored.unread !== unread && !t.unackable) suspect(t);
    }
    t.counted = last;
    t.uncounted = false;
  }

  /** Precedes the request for the first page of a list. */
  beginList(): void {
    this.link.listed = true;
    this.pageToken = "";
    this.link.ahead.clear();
    this.roll.begin(this.ledger);
  }

  /** Takes an entry of the list. */
  async takeListed(c: Cursor & { threads?: DialogThreads }): Promise<void> {
    const id = c.timeline ?? "";
    const had = this.roll.show(id);
    let t = this.ledger.change(id);
    if (!t && had !== undefined) return; // it was forgotten meanwhile
    t ??= await this.ledger.create(id, num(c.last_seq_id));
    if (t.left) {
      if (t.overtaken) return; // the answer is older than the removal
      t.returned ||= !t.leftAt; // the device had concluded the removal, so no join may follow
      this.resets.readmit(t);
      t.overtaken = false;
    }
    if (this.ledger.account.missed) Object.assign(t, noRefusals); // the user may have been removed, and let in again
    t.listed = true;
    takeThreads(t, c.threads);
    outdateMarks(t);
    await this.#takeCursor(t, c, had);
  }

  /**
   * Asks about a timeline that is not in the list. It may have been deleted, or the user removed. With mayBeRemoved, a
   * participant who is then refused counts as removed.
   */
  takeUnlisted(t: Tracked, mayBeRemoved: boolean): void {
    if (mayBeUnknown(t) || (this.ledger.account.missed && (t.left || t.role || this.ledger.isConversation(t.id)))) {
      mayMissRecalls(t, t.complete + 1);
    }
    if (t.left || this.ledger.isFeed(t.id)) {
      t.listed = false;
      return;
    }
    t.stale = true;
    if (t.role && t.overtaken) return this.link.relist(); // the answer may be older than the join
    t.listed = false;
    t.threads &&= { ...t.threads, ...noReplies };
    if (!t.role) takeThreads(t); // only a dialog tells of threads, and nothing tells this user of a deletion
    // What was missed or lost may have told of a join too.
    let unsure = this.ledger.account.missed || t.doubt === Doubt.Restored;
    // A removal before the inbox's first subscription leaves no role, and an echo would be awaited for ever.
    unsure ||= mayBeRemoved && t.refused && this.outbox.awaitsEcho(t);
    unsure ||= mayBeRemoved && t.doubt !== Doubt.NoDoubt; // the last connection may have ended before the verify
    if ((t.role && (mayBeRemoved || unsure)) || (unsure && this.ledger.isConversation(t.id) && t.announced > 0)) {
      t.unaccounted = true;
      t.unseen = true;
      t.refused = false;
    }
  }

  /** Follows the last page of a list. */
  async endList(): Promise<void> {
    if (!this.link.listed) return; // the list is read again
    await this.restore.leaveAgain();
    this.link.setMissed(false);
    if (this.ledger.account.listed) return;
    this.ledger.account.listed = true;
    this.ledger.storeAccount();
  }

  /** Asks for fewer previews if they did not fit. */
  #cursorsFailed(request: ListCursorsRequest, p?: Problem): void {
    if (!request.with_previews || p?.title !== "INVALID_ARGUMENT") return this.link.pause(p);
    this.#previews = Math.floor(((request.timelines?.length ?? 0) + 2) / 4);
  }

  /** Asks for the counts that are stale. The first answer of a connection also tells the history. */
  askCursors(all: Tracked[]): void {
    let stale = all.slice(0, maxCursors);
    const sorts = this.link.greeted && this.#previews > 0;
    const previews = sorts && stale[0]!.unseen;
    if (sorts) stale = stale.filter((t) => t.unseen === previews); // the others come with the next request
    if (previews) stale = stale.slice(0, this.#previews);
    const had = asking(stale);
    const isCurrent = askedOf(stale);
    const request = { reader: this.ledger.config.user, timelines: [...had.keys()], ...(previews && withPreviews) };
    this.link.ask("count", { list_cursors: request }, async ({ list_cursors: page, problem }) => {
      if (!page) return this.#cursorsFailed(request, problem);
      this.resets.takeHistory(page.history);
      this.link.greeted = true;
      for (const c of page.cursors ?? []) {
        if (isCurrent(c.timeline)) await this.#takeCursor(this.ledger.change(c.timeline)!, c, had.get(c.timeline!));
      }
      for (const { timeline } of page.failed ?? []) {
        if (isCurrent(timeline)) await this.#takeNoCursor(this.ledger.change(timeline)!, had.get(timeline!)!);
      }
    });
  }

  /** Takes the answer that a timeline does not exist, or that the user may not read it. */
  async #takeNoCursor(t: Tracked, had: number): Promise<void> {
    t.probed = true;
    await this.stream.placeJoined(t, 0);
    if (had > 0 || t.unaccounted) suspect(t);
    else t.stale = false;
  }

  /** Takes the preview of a cursor, unless the device knows of something later. */
  async #takePreview(t: Tracked, c: Cursor): Promise<void> {
    if (!c.preview) return;
    const newest = c.preview.newest ? withoutGap(c.preview.newest) : undefined;
    const attributes = Object.keys(c.preview.attributes ?? {}).length > 0 ? c.preview.attributes : undefined;
    if (!sameJSON(t.attributes, attributes)) t.attributes = attributes;
    t.timerSeconds = timerOf(t);
    t.unseen = t.overtaken || num(c.last_seq_id) < t.complete || !!this.stream.holes.recallOf(t, newest);
    if (t.unseen) return;
    t.previewed = num(c.last_seq_id);
    t.activityMillis = Math.max(t.activityMillis, millisOf(newest?.server_time));
    if (!sameJSON(t.newest, newest)) t.newest = newest;
    if (this.link.hasState) await this.stream.takeRole(t, c); // otherwise the inbox tells
  }
}

/** Notes that the cluster is asked for the counts of timelines now, and returns their announced. */
function asking(timelines: Tracked[]): Map<string, number> {
  for (const t of timelines) t.overtaken = false;
  return new Map(timelines.map((t) => [t.id, t.announced]));
}
