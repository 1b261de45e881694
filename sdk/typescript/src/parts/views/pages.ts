import { num, seqOf } from "../../encoding.js";
import { find, only, span, union, without, type Intervals } from "../../intervals.js";
import { reactionOf } from "../../tags.js";
import type { DeviceFrame, GatewayFrame, Reacted, ReadResponse } from "../../wire.js";
import { pullMessages } from "../fetch/pulls.js";
import { tagCountOf, type Index } from "../index/index.js";
import type { Ledger } from "../ledger/ledger.js";
import { frozen, suspect, want, type Tracked } from "../ledger/tracked.js";
import { countsOf, hasCounts, outdateSummaries, selection, startOf, type PageWish } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";
import type { Outbox } from "../outbox/outbox.js";
import type { Stream } from "../stream/stream.js";

/** The least milliseconds between two rounds of counts in a timeline. It lets changes come together. */
const countGap = 200;
/** Bounds the tags of one request, and its messages. */
const maxCounted = 100;
/**
 * How many milliseconds a page waits after the archive has failed. Other requests go on meanwhile, because the quote of
 * one old message must not hold up the device.
 */
const archiveRetry = 10_000;

const isOfArchive = (title?: string): boolean => title === "ARCHIVE_UNAVAILABLE" || title === "ARCHIVE_DAMAGED";

/** Pages fetches the messages and the counts that views lack. */
export class Pages {
  constructor(
    private readonly ledger: Ledger,
    private readonly index: Index,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly stream: Stream,
  ) {}

  /** Has whole intervals of a feed pulled, because the cluster does not select from those. */
  pullPages(t: Tracked): void {
    if (this.ledger.isFeed(t.id)) for (const page of t.views.pages.splice(0)) want(t, page);
  }

  /** Sends the first request that a view waits for. */
  askViews(timelines: Tracked[]): void {
    for (const t of timelines) {
      const { pages, retryAt, wished, countAt } = t.views;
      if (this.ledger.now >= retryAt) t.views.postponed = [];
      for (const page of pages) {
        if (!t.views.postponed.includes(startOf(page))) return this.#askPage(t, page);
        this.ledger.wakeAt(retryAt);
      }
      if (!hasCounts(wished)) continue;
      if (this.ledger.now >= countAt) return this.#askCounts(t);
      this.ledger.wakeAt(countAt);
    }
  }

  /** Sends a request for a view. take gets an answer that still counts, or the archive's failure to give a page. */
  #askSelected(t: Tracked, frame: DeviceFrame, take: (f: GatewayFrame) => Promise<void>): void {
    const { turn, complete } = t;
    this.link.ask("select", frame, async (f) => {
      const p = f.problem;
      const last = num((f.read?.timeline ?? f.count_tags)?.last_seq_id);
      if (t.turn !== turn || frozen(this.ledger.change(t.id)!)) return;
      if (p?.title === "PERMISSION_DENIED" && (await this.stream.concludeRemoval(t))) return;
      if (p ? p.title === "TIMELINE_NOT_FOUND" : last < complete) suspect(t);
      else if (!p || (frame.read && isOfArchive(p.title))) await take(f);
      else t.refused = this.link.failedFor(t, p);
    });
  }

  #askPage(t: Tracked, p: PageWish): void {
    const read = {
      timeline: t.id, reader: this.ledger.config.user,
      ...(p.forward ? { from_seq_id: String(p.first) } : { before_seq_id: String(p.last + 1) }),
      limit: Math.min(p.last + 1 - p.first, pullMessages), with_summaries: true, with_previous_digests: true,
      without_reactions: !p.tag, without_replies: p.withoutReplies, tags: p.tag ? [p.tag] : [],
      without_expired: true,
    };
    t.views.unrevised = [p.forward ? span(p.first, t.complete) : span(1, p.last)]; // later entries are the stream's
    t.views.replied = [];
    t.views.asking = countsOf(t.views.unrevised);
    this.ledger.stats.pulls++;
    this.#askSelected(t, { read }, async (f) => {
      t.views.pages = []; // the page may serve other views too, and those that it does not serve wish again
      if (!f.problem) return this.#takePage(t, p, f.read ?? {});
      t.views.postponed.push(startOf(p));
      t.views.retryAt = this.ledger.now + archiveRetry;
    });
  }

  async #takePage(t: Tracked, p: PageWish, page: ReadResponse): Promise<void> {
    const { timeline: head, messages = [] } = page;
    await this.stream.raiseFloor(t, Math.max(num(head?.first_seq_id), num(page.floor_seq_id)));
    const next = num(page.next_seq_id);
    const beyond = p.forward && next ? span(next) : span(1, next);
    let gaps = without(without(t.views.unrevised, span(1, t.floor - 1)), beyond);
    let loaded: Intervals = [];
    for (const [i, m] of messages.entries()) {
      const seq = seqOf(m);
      const previous = page.previous_digests?.[i];
      if (find(gaps, seq) && !find(t.intervals, seq)) {
        if (!previous || !(await this.ledger.fitsBetween(t, m, previous))) {
          this.ledger.damaged(t, seq);
          break;
        }
        await this.ledger.put(t, m);
        await this.outbox.echo(t, m);
        loaded = union(loaded, only(seq));
        if (seq === t.complete) t.digest = m.digest ?? "";
      }
      gaps = without(gaps, only(seq));
    }
    for (const i of loaded) this.ledger.emit({ kind: "loaded", timeline: t.id, from: i.first, to: i.last });
    if (frozen(t)) return;
    if (num(head?.last_seq_id) === t.complete) t.digest ||= head?.digest ?? "";
    gaps = t.views.replied.reduce(without, gaps);
    const s = selection(t, p);
    if (gaps.length > 0) this.index.storeSelection(t, { ...s, gaps: gaps.reduce(union, s.gaps) });
    await this.index.takeSummaries(t, messages.map(seqOf), page.summaries ?? [], num(head?.last_seq_id));
  }

  /** Takes the new counts of an open conversation. Where they may not fit what the device has, windows ask. */
  async takeReacted({ timeline, last_seq_id, summaries = [], incomplete }: Reacted): Promise<void> {
    const t = this.ledger.known(timeline);
    if (!t) return;
    const last = num(last_seq_id);
    const { asking, reacted, toldTo } = t.views;
    const doubtful = frozen(t) || last < Math.max(reacted, toldTo);
    t.views.toldTo = Math.max(toldTo, last);
    if (incomplete) {
      outdateSummaries(t);
      t.untold = union(t.untold, span(t.complete + 1, last));
    }
    // Nothing tells if a shared count includes a reaction of the outbox.
    const pending = this.outbox.operations.filter((op) => op.timeline === t.id && !op.reason);
    for (const given of summaries) {
      const seq = seqOf(given);
      if (seq > t.complete) {
        t.untold = union(t.untold, only(seq));
      } else if (doubtful || pending.some((op) => reactionOf(op)?.target === seq)) {
        outdateSummaries(t, only(seq));
      } else {
        asking.summaries = without(asking.summaries, only(seq)); // the answer in flight may be older
        await this.index.takeReactions(t, given, last);
      }
    }
  }

  /** Asks for counts that views lack. */
  #askCounts(t: Tracked): void {
    const { wished } = t.views;
    const tags = [...wished.tags].slice(0, maxCounted);
    const seqs: number[] = [];
    for (const i of wished.summaries) {
      for (let seq = i.first; seq <= i.last && seqs.length < maxCounted; seq++) seqs.push(seq);
    }
    if (seqs.length < maxCounted) t.views.countAt = this.ledger.now + countGap;
    t.views.asking = countsOf(wished.summaries, tags);
    const request = { timeline: t.id, reader: this.ledger.config.user, tags, seq_ids: seqs.map(String) };
    this.#askSelected(t, { count_tags: request }, async ({ count_tags: answer = {} }) => {
      await this.index.takeSummaries(t, seqs, answer.summaries ?? [], num(answer.last_seq_id));
      for (const c of answer.counts ?? []) {
        this.index.storeSelection(t, { ...selection(t, c), count: tagCountOf(c) });
        t.views.wished.tags.delete(c.tag!);
      }
      for (const tag of t.views.asking.tags) t.views.fresh.tags.add(tag);
    });
  }
}
