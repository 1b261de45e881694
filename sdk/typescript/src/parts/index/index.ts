// A view fetches only the messages that it shows. They are stored as any others, and the SeqIds between them are noted
// as gaps. A SeqId that is neither stored nor in a gap has to be fetched.

import { num, seqOf, userOf } from "../../encoding.js";
import { back, find, only, span, union, within, without, type Interval, type Intervals } from "../../intervals.js";
import { isAloud, isOwnRevision, matches, sameFilter } from "../../message.js";
import { scanRecords, summaryKey } from "../../store.js";
import { reactionOf, rootOf, threadOf, type Reaction } from "../../tags.js";
import { isBlank, isExpired } from "../../terms.js";
import { firstOf, type Filter, type Selection, type Summary, type TagCount } from "../../timeline.js";
import type { Message } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { noteQuiet, type Tracked } from "../ledger/tracked.js";
import { counts, countsAsMention } from "../ledger/unread.js";
import {
  changeGaps, outdateAll, outdateSummaries, outdateTags, repliesRead, selection, unsentMark,
} from "../ledger/viewing.js";
import type * as wire from "../../wire.js";

// Beyond maxSelections, a timeline forgets those that were last fetched more than selectionLife milliseconds ago.
const maxSelections = 16;
const selectionLife = 60_000;

/** StoredSummary is the record of a stored message that has reactions or replies. It counts up to the SeqId at. */
export interface StoredSummary extends Summary {
  seq: number;
  at: number;
  /** The SeqId up to which the gateway has counted the reactions since. */
  toldAt?: number;
}

export const tagCountOf = (c?: wire.TagCount): TagCount => ({
  count: num(c?.count), last: num(c?.last_seq_id), read: num(c?.read_seq_id), unread: num(c?.unread),
  firstUnread: num(c?.first_unread_seq_id),
});

export const blankSummary = (seq: number): StoredSummary => ({ seq, at: 0, reactions: [], replies: tagCountOf() });

/** Finding is the result of readBack and readForward. */
export interface Finding {
  messages: Message[];
  /** The SeqId at which it has stopped, and how many messages it has not found. */
  next: number;
  lacks: number;
  /** The other entries that it has read, and those of them that match the filter. */
  passed: number;
  uncounted: number;
  /** The entries that it has passed over because of an expiry, by the committed summaries. */
  void: Intervals;
  /** The reactions among the passed entries. */
  reactions: Intervals;
}

/** Index keeps the selections and the summaries of the stored messages up to date. */
export class Index {
  constructor(private readonly ledger: Ledger) {}

  storeSelection(t: Tracked, s: Selection): void {
    const all = t.selections ?? [];
    const isOld = (other: Selection) => other.tag && this.ledger.now - other.fetchedMillis > selectionLife;
    const old = all.slice(0, -maxSelections).filter(isOld);
    for (const { tag } of old) if (tag !== s.tag) t.views.fresh.tags.delete(tag!);
    const kept = all.filter((other) => !old.includes(other) && !sameFilter(other, s));
    t.selections = [...kept, { ...s, fetchedMillis: this.ledger.now }];
  }

  /** Takes the entry at complete, before it revises anything. */
  async noteTags(t: Tracked, m: Message): Promise<void> {
    if (this.ledger.isFeed(t.id)) return;
    const one = only(seqOf(m));
    // Whatever refers to it comes later.
    if (!find(t.untold, one.first)) t.views.fresh.summaries = union(t.views.fresh.summaries, one);
    t.untold = without(t.untold, span(1, one.last));
    if (t.threads && !countsAsMention(this.ledger, m)) t.views.fresh.replies = union(t.views.fresh.replies, one);
    outdateTags(t, m);
    changeGaps(t, (s) => (!s.tag || matches(s, m) ? s.gaps : union(s.gaps, one)));
    if (threadOf(m) && !m.revision?.redacted) await this.#noteReply(t, threadOf(m), seqOf(m));
    const reaction = reactionOf(m);
    if (reaction) noteQuiet(t, one);
    if (reaction && userOf(m.sender) === this.ledger.config.user) await this.#keepOwnReaction(t, seqOf(m), reaction);
    if (isOwnRevision(m)) await this.#noteRevision(t, m);
  }

  /**
   * Takes a new reply. Views leave an expired root out unless it has replies, and nobody asks for the summary of a
   * message that is left out. So the device counts the replies to timed roots itself.
   */
  async #noteReply(t: Tracked, root: number, seq: number): Promise<void> {
    const stored = await this.ledger.get(t, root);
    if (stored && !stored.expires_at) return;
    t.views.replied = union(t.views.replied, only(root));
    changeGaps(t, (s) => (s.tag ? s.gaps : without(s.gaps, only(root)))); // a page may have left it out
    await this.changeSummary(t, root, ({ at, replies }) => {
      if (seq <= at) return;
      if (replies.count === 0 || isExpired(stored)) t.views.reacted = seq;
      replies.count++;
      replies.last = seq;
    });
  }

  /** Takes reactions and superseded revisions that the stream passes without having them. */
  noteCrossed(t: Tracked, crossed: Interval): void {
    if (this.ledger.isFeed(t.id)) return;
    if (t.subscribed && t.getsCounts) t.views.owedTo = crossed.last;
    else outdateSummaries(t);
    noteQuiet(t, crossed);
    // Nothing refers to them. With them, the fresh counts and the gaps of tags stay few intervals.
    const { fresh } = t.views;
    fresh.summaries = union(fresh.summaries, crossed);
    fresh.replies = union(fresh.replies, crossed);
    this.storeSelection(t, selection(t, {}));
    changeGaps(t, (s) => (s.withoutReplies ? s.gaps : union(s.gaps, crossed)));
  }

  /** Takes counts up to the SeqId last that do not say which reactions are the user's. */
  takeReactions(t: Tracked, given: wire.MessageSummary, last: number): Promise<void> {
    return this.changeSummary(t, seqOf(given), (s) => {
      if (last <= s.at) return;
      s.reactions = (given.reactions ?? []).map(({ key = "", count }) =>
        ({ key, count: num(count), own: s.reactions.some((old) => old.own && old.key === key) }));
      s.toldAt = last;
    });
  }

  /** Takes a message that has expired by the device's clock. */
  noteBlank(t: Tracked, m: Message): Promise<void> {
    return this.changeSummary(t, threadOf(m), ({ replies: c }) => {
      if (c.count === 0 || seqOf(m) > c.last || m.revision?.redacted) return;
      c.count--;
      if (c.unread > 0 && seqOf(m) >= c.firstUnread && userOf(m.sender) !== this.ledger.config.user) c.unread--;
    });
  }

  /** Takes an entry that may move its message into a view, or out of a count. */
  async #noteRevision(t: Tracked, { revises, ...content }: Message): Promise<void> {
    const one = only(seqOf(revises));
    t.views.unrevised = without(t.views.unrevised, one);
    // The gaps of the empty filter are reactions and expired messages, which no revision brings back.
    const staysOut = (s: Selection) => sameFilter(s, {}) || !matches(s, content) || revises!.expired;
    changeGaps(t, (s) => (staysOut(s) ? s.gaps : without(s.gaps, one)));
    const old = await this.ledger.get(t, one.first);
    // Its earlier tags are unknown.
    if (!old || isBlank(old) || num(old.revision?.revision) + 1 !== num(revises!.revision)) outdateAll(t);
    outdateTags(t, old);
    outdateTags(t, content);
  }

  readSummaries(t: Tracked, { first, last }: Interval) {
    return scanRecords<StoredSummary>(this.ledger.store, summaryKey(t.id, first), summaryKey(t.id, last));
  }

  /** Changes the summary of a message, if the message is stored. */
  async changeSummary(t: Tracked, seq: number, change: (s: StoredSummary) => unknown): Promise<void> {
    if (!find(t.intervals, seq)) return;
    const key = summaryKey(t.id, seq);
    const written = this.ledger.batch.puts.get(key);
    const deleted = this.ledger.batch.deletes.some(([first, last]) => first <= key && key <= last);
    let s = blankSummary(seq);
    if (written) s = JSON.parse(written) as StoredSummary;
    else if (!deleted) s = (await this.readSummaries(t, only(seq)))[0] ?? s;
    await change(s);
    t.views.void = without(t.views.void, only(seq));
    this.ledger.batch.puts.set(key, JSON.stringify(s));
  }

  /** Keeps a reaction on the screen between its echo and the next count. */
  #keepOwnReaction(t: Tracked, seq: number, reaction: Reaction): Promise<void> {
    t.views.reacted = seq;
    return this.changeSummary(t, reaction.target, (s) => seq > Math.max(s.at, s.toldAt ?? 0) && react(s, reaction));
  }

  /** Takes what the cluster has counted up to the SeqId at, for the messages seqs. */
  async takeSummaries(
    t: Tracked, seqs: number[], summaries: wire.MessageSummary[], at: number,
  ): Promise<void> {
    const { fresh, asking, wished, reacted } = t.views;
    if (at < reacted) return;
    for (const seq of seqs) {
      this.ledger.deleteKey(summaryKey(t.id, seq));
      wished.summaries = without(wished.summaries, only(seq));
      if (find(asking.summaries, seq) && find(t.intervals, seq)) {
        fresh.summaries = union(fresh.summaries, only(seq));
        t.unsummed &&= without(t.unsummed, only(seq));
      }
      if (find(asking.replies, seq)) fresh.replies = union(fresh.replies, only(seq));
    }
    for (const given of summaries) {
      const reactions = (given.reactions ?? []).map((c) => ({ key: c.key, count: num(c.count), own: !!c.own }));
      const replies = tagCountOf(given.replies);
      const { following } = given;
      await this.changeSummary(t, seqOf(given), (s) => Object.assign(s, { at, reactions, replies, following }));
    }
  }

  /**
   * Returns the last count messages of an interval that match a filter. It stops at an entry that the device knows
   * nothing of, or when it has passed patience others.
   */
  readBack(t: Tracked, f: Filter, bounds: Interval, count: number, patience: number): Promise<Finding> {
    return this.#scan(t, f, bounds, count, patience, -1);
  }

  /**
   * Is readBack for the first count messages. It then goes on up to the next message, so that next is past the interval
   * if only reactions and revisions follow.
   */
  readForward(t: Tracked, f: Filter, bounds: Interval, count: number, patience: number): Promise<Finding> {
    return this.#scan(t, f, bounds, count, patience, 1);
  }

  /** Each read goes at least as far again as the entries that did not count, so a long run of edits takes few. */
  async #scan(t: Tracked, f: Filter, bounds: Interval, lacks: number, patience: number, step: 1 | -1) {
    const forward = step > 0;
    const start = forward ? bounds.first : bounds.last;
    const found: Finding = { messages: [], next: start, lacks, passed: 0, uncounted: 0, void: [], reactions: [] };
    const { gaps } = selection(t, f);
    const reactions = selection(t, {}).gaps;
    const read = new Map<number, Message>();
    const roots = new Set<number>();
    let voided = 0;
    for (let run = 1; bounds.first <= found.next && found.next <= bounds.last; run++) {
      const { next } = found;
      const gap = find(gaps, next) ?? find(reactions, next) ?? find(t.views.void, next);
      if (gap) {
        found.next = forward ? gap.last + 1 : gap.first - 1;
        run = 0;
        continue;
      }
      if ((found.lacks === 0 && !forward) || !find(t.intervals, next)) break;
      if (!read.has(next)) {
        // The next gap of a tag may be near, and full of stored messages.
        const n = f.tag ? run : Math.max(1, found.lacks, found.passed, voided);
        const part = forward ? span(next, ahead(t.intervals, next, n)) : span(back(t.intervals, next, n), next);
        const entries = await this.ledger.read(t, part);
        for (const m of entries) read.set(seqOf(m), m);
        const summaries = entries.some(isExpired) ? await this.readSummaries(t, part) : [];
        for (const s of summaries) if (s.replies.count > 0) roots.add(s.seq);
      }
      const m = read.get(next)!;
      if (m.revises?.expired || (isExpired(m) && !roots.has(next))) {
        found.void = union(found.void, only(next));
        found.next += step;
        voided++;
        continue;
      }
      const matched = matches(f, m);
      const shown = matched && this.ledger.isMessage(m);
      const counted = matched && (isAloud(m) || f.tag);
      if ((!matched && found.passed >= patience) || (found.lacks === 0 && (shown || counted))) break;
      if (shown) found.messages.push(m);
      if (!matched && reactionOf(m)) found.reactions = union(found.reactions, only(next));
      found.next += step;
      if (counted) {
        found.lacks--;
      } else {
        found.passed++;
        if (matched) found.uncounted++;
      }
    }
    if (!forward) found.messages.reverse();
    return found;
  }

  /** Applies the unsent mark and the floor to a count of the cluster, as far as the store allows. */
  async shownCount(t: Tracked, tag: string, c?: TagCount): Promise<TagCount> {
    if (!c || c.last < firstOf(t)) return tagCountOf();
    const marked = { ...c, read: Math.max(c.read, unsentMark(t, tag), rootOf(tag) && repliesRead(t)) };
    const first = Math.max(marked.read + 1, firstOf(t));
    if (c.unread === 0 || c.firstUnread >= first) return marked;
    const found = await this.readBack(t, { tag }, span(first, c.last), Infinity, Infinity);
    const unread = found.messages.filter((m) => counts(this.ledger, m));
    return found.next >= first ? marked : { ...marked, unread: unread.length, firstUnread: seqOf(unread[0]) };
  }
}

/** Returns the last of the first n SeqIds from first on, unless there are fewer. */
function ahead(s: Intervals, first: number, n: number): number | undefined {
  for (const i of within(s, span(first))) {
    if (i.last + 1 - i.first >= n) return i.first + n - 1;
    n -= i.last + 1 - i.first;
  }
  return undefined;
}

/** Applies a reaction of the user. It changes nothing if the summary has it already. */
export function react(s: Summary, { key, removed }: Reaction): void {
  if (!s.reactions.some((c) => c.key === key)) s.reactions.push({ key, count: 0, own: false });
  s.reactions = s.reactions
    .map((c) => (c.key === key ? { key, count: c.count - Number(c.own) + Number(!removed), own: !removed } : c))
    .filter((c) => c.count > 0);
}
