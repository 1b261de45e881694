// Only the cluster counts reactions and replies. The device stores its last answers, notes which of them an entry has
// outdated, and asks again for those that a view shows. The user's own reactions and marks are applied on top.

import { seqOf } from "../../encoding.js";
import { covers, find, only, span, union, without, type Interval, type Intervals } from "../../intervals.js";
import { isPendingIn, sameFilter } from "../../message.js";
import { isCleared } from "../../operation.js";
import { revised } from "../../pending.js";
import { reactionOf, rootOf, threadTag } from "../../tags.js";
import { firstOf, type View, type Window } from "../../timeline.js";
import type { Blocks } from "../blocks/blocks.js";
import { blankSummary, react, type Finding, type Index, type StoredSummary } from "../index/index.js";
import type { Ledger } from "../ledger/ledger.js";
import { reachOf, type Tracked } from "../ledger/tracked.js";
import { countsOf, hasCounts, selection, startOf, unsentFollowing } from "../ledger/viewing.js";
import type { Counts, PageWish } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";
import type { Outbox } from "../outbox/outbox.js";

/** How many stored entries without its tag a view reads before it asks the cluster's index instead. */
const maxPassed = 256;
/** Bounds the stored intervals in which showEarlier looks for a message. */
const maxEarlier = 16;
/** For how many entries of the stream a window waits. Beyond that it fetches its page ahead of them. */
const maxAwaited = 100;

/** Side is what the store has of a window in one direction. */
interface Side extends Pick<Finding, "messages" | "void" | "reactions"> {
  /** What to load next, or nothing. */
  pages: PageWish[];
  /** The window's older or newer. */
  more: boolean;
}

const noSide: Side = { messages: [], void: [], reactions: [], pages: [], more: false };

/** Views makes windows of what is stored, and finds what they lack. */
export class Views {
  constructor(
    private readonly ledger: Ledger,
    private readonly index: Index,
    private readonly link: Link,
    private readonly blocks: Blocks,
    private readonly outbox: Outbox,
  ) {}

  /** Returns what is stored of a view, and the input of a step that asks for what it lacks. */
  async viewOf(t: Tracked, v: View): Promise<[Window, (() => void)?]> {
    const [window, ...pages] = await this.windowOf(t, v);
    const earlier = await this.#showEarlier(t, v, window);
    const outdated = await this.#addCounts(t, v, window);
    const lacking = earlier ? countsOf() : outdated; // the page replaces the earlier messages
    if (pages.length === 0 && !hasCounts(lacking)) return [window];
    const wish = () => {
      const { wished } = t.views;
      for (const page of pages) this.ledger.change(t.id)!.views.pages.push(page);
      wished.summaries = lacking.summaries.reduce(union, wished.summaries);
      for (const tag of lacking.tags) wished.tags.add(tag);
      this.ledger.pending.add(t);
    };
    return [window, wish];
  }

  /**
   * Returns a window without counts, and what has to be loaded for it if nobody has asked for that yet. Both sides
   * begin at the anchor, and end at the first entry that the device lacks. So the anchor need not be a message.
   */
  async windowOf(t: Tracked, v: View): Promise<[Window, ...PageWish[]]> {
    const { around = 0 } = v;
    const floor = Math.max(firstOf(t), rootOf(v.tag) + 1);
    const end = this.#endOf(t, v);
    const anchor = Math.min(around || v.last || end, end);
    const older = await this.#olderSide(t, v, span(floor, anchor));
    const newer = around ? await this.#newerSide(t, v, span(Math.max(floor, anchor + 1), t.complete)) : noSide;
    const pages = [...older.pages, ...newer.pages];
    const applied = v.optimistic ? this.outbox.operations : [];
    const messages = [...older.messages, ...newer.messages].map((m) => revised(m, applied));
    const awaitsAnchor = Math.min(around, t.announced) > t.complete && !t.left; // the stream brings it
    const pending = this.outbox.operations.filter((op) =>
      op.timeline === t.id && isPendingIn(v, op) && !isCleared(t, op) && !(newer.more && op.kind === "append"));
    const blocked = messages.filter((m) => this.blocks.has(m.sender)).map(seqOf);
    const window = {
      timeline: t.saved!,
      messages,
      pending: pending.map((op) => ({ ...op })),
      loading: pages.length > 0 || awaitsAnchor,
      older: older.more,
      ...(around > 0 && { newer: newer.more }),
      ...(blocked.length > 0 && { blocked }),
    };
    t.views.void = [...older.reactions, ...newer.reactions].reduce(union, t.views.void);
    const unsure = takeVoid(t, newer.void.reduce(union, older.void));
    if (unsure > 0 && pages.length === 0 && this.#canSelect(t)) {
      pages.push({ ...v, ...span(Math.max(floor, unsure - maxPassed), unsure) });
    }
    const pauses = !!t.withheld.until && this.ledger.isFeed(t.id); // an inbox has a hole for each withheld entry
    return [window, ...pages.filter((page) => !pauses && !isWanted(t, page))];
  }

  /**
   * Gives an empty window at the end the newest stored messages, and reports whether it did. After a skip, the missing
   * ones may not come for long, and never to a user who has left.
   */
  async #showEarlier(t: Tracked, v: View, w: Window): Promise<boolean> {
    const atEnd = !v.last && !v.around && !v.tag;
    if (!atEnd || w.messages.length > 0 || !(w.loading || t.left) || this.ledger.isFeed(t.id)) return false;
    for (const { last } of t.intervals.slice(-maxEarlier).reverse()) {
      const [earlier] = await this.windowOf(t, { ...v, last });
      if (earlier.messages.length === 0) continue;
      Object.assign(w, earlier, { loading: w.loading });
      return true;
    }
    return false;
  }

  /** Returns the last SeqId that a view can show. The stream still brings each entry once and in order. */
  #endOf(t: Tracked, v: View): number {
    if (v.around || v.tag) return t.complete;
    return this.#canSelect(t) && !t.allowance && t.announced > t.complete + maxAwaited ? t.announced : reachOf(t);
  }

  async #olderSide(t: Tracked, v: View, bounds: Interval): Promise<Side> {
    const found = await this.index.readBack(t, v, bounds, Math.max(0, v.count), this.#patience(t, v));
    const { next } = found;
    const loads = found.lacks > 0 && next >= bounds.first && !t.left;
    const first = loads ? Math.max(bounds.first, next + 1 - this.#pageSize(found)) : next + 1;
    const more = first > bounds.first && (!t.left || !!find(t.intervals, first - 1));
    return { ...found, more, pages: loads ? [{ ...v, ...span(first, next) }] : [] };
  }

  async #newerSide(t: Tracked, v: View, bounds: Interval): Promise<Side> {
    const found = await this.index.readForward(t, v, bounds, Math.max(0, v.after ?? 0), this.#patience(t, v));
    const { next } = found;
    const more = next <= bounds.last && (!t.left || !!find(t.intervals, next));
    const loads = found.lacks > 0 && more && !t.left;
    const last = Math.min(bounds.last, next - 1 + this.#pageSize(found));
    return { ...found, more, pages: loads ? [{ ...v, ...span(next, last), forward: true }] : [] };
  }

  /** Reports whether the cluster answers with pages that leave entries out. */
  #canSelect(t: Tracked): boolean {
    return this.link.up && !t.left && !t.refused && !this.ledger.isFeed(t.id);
  }

  #patience(t: Tracked, v: View): number {
    return v.tag && this.#canSelect(t) ? maxPassed : Infinity;
  }

  /** Grows with the entries that did not count. */
  #pageSize({ lacks, uncounted }: Finding): number {
    return Math.max(lacks, uncounted);
  }

  /** Gives a window its counts, and returns the outdated ones that no view has wished for yet. */
  async #addCounts(t: Tracked, { tag, last }: View, w: Window): Promise<Counts> {
    if (this.ledger.isFeed(t.id) || t.complete === 0) return countsOf();
    const { fresh, wished } = t.views;
    const outdated = await this.#summarize(t, w, !!tag);
    if (tag) {
      w.tagged = await this.index.shownCount(t, tag, selection(t, { tag }).count);
      // This count also holds offline.
      const hasAll = !last && !w.loading && !w.older && !w.newer;
      if (hasAll) w.tagged.count = w.messages.filter((m) => !m.revision?.redacted).length;
    }
    if (t.left) return countsOf();
    const tags = tag && !fresh.tags.has(tag) ? [tag] : [];
    w.counting = outdated.length + tags.length > 0;
    return countsOf(outdated.filter((i) => !covers(wished.summaries, i)), tags.filter((one) => !wished.tags.has(one)));
  }

  /** Gives a window its summaries, and returns the messages whose summaries are outdated. */
  async #summarize(t: Tracked, w: Window, scattered: boolean): Promise<Intervals> {
    const seqs = w.messages.map(seqOf);
    const parts = scattered || seqs.length === 0 ? seqs.map(only) : [span(seqs[0]!, seqs.at(-1))];
    const stored = new Map<number, StoredSummary>();
    for (const part of parts) for (const s of await this.index.readSummaries(t, part)) stored.set(s.seq, s);
    for (const op of this.outbox.operations) {
      const reaction = op.timeline === t.id && !op.reason && !op.adrift && reactionOf(op);
      if (!reaction) continue;
      const s = stored.get(reaction.target) ?? blankSummary(reaction.target);
      stored.set(s.seq, s);
      if (op.state !== "sent" || op.seqId > s.at) react(s, reaction);
    }
    const { fresh } = t.views;
    let outdated: Intervals = [];
    w.summaries = {};
    for (const m of w.messages) {
      const { seq, replies, reactions: given, following } = stored.get(seqOf(m)) ?? blankSummary(seqOf(m));
      const isFresh = find(fresh.summaries, seq) && ((replies.count === 0 && !t.threads) || find(fresh.replies, seq));
      if (!isFresh) outdated = union(outdated, only(seq));
      const reactions = m.revision?.redacted ? [] : given;
      const follows = t.threads && !t.left && (unsentFollowing(t, seq) ?? following);
      if (reactions.length + replies.count === 0 && !follows) continue;
      w.summaries[seq] = { reactions, replies: await this.index.shownCount(t, threadTag(seq), replies) };
      if (follows) w.summaries[seq].following = true;
    }
    return outdated;
  }
}

/**
 * Remembers the entries that a window has passed over. It returns the last of them that may have replies after all, or
 * 0. A page then tells.
 */
function takeVoid(t: Tracked, passed: Intervals): number {
  const sure = t.unsummed?.reduce(without, passed) ?? passed;
  t.views.void = sure.reduce(union, t.views.void);
  return sure.reduce(without, passed).at(-1)?.last ?? 0;
}

function isWanted(t: Tracked, page: PageWish): boolean {
  const sameRange = (p: PageWish) => p.first === page.first && p.last === page.last && p.forward === page.forward;
  if (t.views.pages.some((p) => sameFilter(p, page) && sameRange(p))) return true;
  return !find(t.intervals, startOf(page)) && covers(t.wanted.reduce(union, t.intervals), page);
}
