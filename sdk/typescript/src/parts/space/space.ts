import { compareText, seqOf } from "../../encoding.js";
import { difference, only, span, within, without, type Interval, type Intervals } from "../../intervals.js";
import { Doubt, type Usage, type View, type Window } from "../../timeline.js";
import { bytesOfEntries, isWeighed, weigh } from "../ledger/bytes.js";
import type { Ledger } from "../ledger/ledger.js";
import { history, type Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import { evict, keptReferences, pruneInbox } from "./inbox.js";

/** How many entries one step evicts, so that no step takes long. */
const page = 1024;
/** How many of the latest windows keep their messages. */
const maxShown = 64;
/** How long an observer may take to look at what was fetched for it. One that does not has ended. */
const lookMillis = 10_000;

interface Shown {
  timeline: string;
  view: string;
  /** All entries that the window comes past. */
  read: Interval;
  /** One with a tag needs only its messages, if the cluster can select them: a page then notes the others as gaps. */
  tagged?: Intervals;
  /** Spares the whole timeline, since any entry may be the next that the window needs. */
  loading?: boolean;
  /** Is 0 while something is being fetched. */
  lookBy?: number;
  /** The window takes the entries after read as they come. They stay until its observer looks again, or until seeBy. */
  grows?: boolean;
  seeBy?: number;
}

/** Space keeps the store small. It drops only entries that windows can fetch again. */
export class Space {
  /** The prefixes of the consumers. */
  readonly consumed = new Set<string>();
  /** The latest windows, the newest last. */
  #shown: Shown[] = [];
  /** Lasts from the budget's end until a tenth of it is free. Otherwise each new message would evict one. */
  #evicting = false;

  constructor(private readonly ledger: Ledger, private readonly link: Link) {}

  /** Spares the entries of a window. Its observer would fetch them again at once. */
  keepWindow(view: View, { timeline, messages, loading, older, newer }: Window): void {
    // A window reads all entries from its anchor to its messages, and on to each end that it reaches.
    const seqs = messages.map(seqOf);
    const end = timeline.complete;
    const anchor = Math.min(view.around || view.last || end, end);
    const first = older ? Math.min(anchor, seqs[0] ?? anchor) : 1;
    const grows = (!view.last || view.last > end) && !newer;
    const last = grows ? end : Math.max(anchor, ...seqs.slice(-1));
    const read = span(first, last);
    const tagged = view.tag ? seqs.map(only) : undefined;
    this.#keep({ timeline: timeline.id, view: JSON.stringify(view), read, tagged, loading, grows });
  }

  /** Spares the entries that the app has last asked for in a timeline. */
  keepLoaded(t: Tracked, { first, last }: Interval): void {
    this.#keep({ timeline: t.id, view: "", read: span(first, Math.min(last, t.complete)) });
  }

  #keep(latest: Shown): void {
    const others = this.#shown.filter((w) => w.timeline !== latest.timeline || w.view !== latest.view);
    this.#shown = [...others, latest].slice(-maxShown);
  }

  /** Returns what the stored entries take. */
  async usage(): Promise<Usage> {
    const shares: [string, number][] = [];
    for (const t of this.ledger.timelines.values()) {
      if (t.intervals.length > 0) shares.push([t.id, t.bytes ?? (await weigh(this.ledger.store, t.id, t.intervals))]);
    }
    return { bytes: shares.reduce((sum, [, bytes]) => sum + bytes, 0), timelines: Object.fromEntries(shares) };
  }

  /** Returns why the entries of a timeline must stay, or "". */
  objection(t: Tracked): string {
    if (t.left || t.refused) return "cannot be fetched again; forget removes it";
    if (t.doubt !== Doubt.NoDoubt || t.lostAfterMillis) return "has yet to be compared with the cluster's";
    return t.id === this.ledger.settings ? "must not be that of the settings" : "";
  }

  /** Returns the SeqId after which a consumer or a restore needs the entries. */
  #lastSpare(t: Tracked): number {
    const last = t.id === this.ledger.inbox ? t.complete - keptReferences : t.complete;
    return [...this.consumed].some((prefix) => t.id.startsWith(prefix)) ? Math.min(last, t.consumed) : last;
  }

  /**
   * Returns the SeqId after which an observer has yet to look at the entries. Any number of steps may come before it
   * does, and a message of the user has left the outbox by then.
   */
  #lastSeen(t: Tracked): number {
    let last = t.complete;
    for (const w of this.#shown) {
      if (w.timeline !== t.id || !w.grows || w.read.last >= t.complete) continue;
      w.seeBy ??= this.ledger.now + lookMillis;
      if (!this.ledger.isDue(w.seeBy)) last = Math.min(last, w.read.last);
    }
    return last;
  }

  /** Returns the stored entries that nobody uses. */
  #spare(t: Tracked): Intervals {
    if (this.objection(t)) return [];
    const selects = this.link.up && !this.ledger.isFeed(t.id);
    const shown = this.#shown.filter((w) => w.timeline === t.id).flatMap((w) => (selects && w.tagged) || [w.read]);
    return shown.reduce(without, within(t.intervals, span(1, Math.min(this.#lastSpare(t), this.#lastSeen(t)))));
  }

  /** Reports whether a window still waits for entries of a timeline. */
  #isLoading(t: Tracked): boolean {
    const windows = this.#shown.filter((w) => w.timeline === t.id && w.loading);
    const fetching = t.views.pages.length > 0 || history(t).length > 0;
    for (const w of windows) {
      w.lookBy = fetching ? 0 : w.lookBy || this.ledger.now + lookMillis;
      w.loading = fetching || !this.ledger.isDue(w.lookBy);
    }
    return windows.some((w) => w.loading);
  }

  /** Drops the entries of a timeline against which there is no objection. */
  evict(t: Tracked): void {
    evict(this.ledger, t, span(1, this.#lastSpare(t)));
  }

  /**
   * Drops a page of what is spare, and asks for another step if there is more. It waits for a connection that has told
   * the history: until then the device may have the only copy of what a restore has lost.
   */
  async review(): Promise<void> {
    if (!this.link.up || !this.link.greeted) return;
    const inbox = this.ledger.timelines.get(this.ledger.inbox)!;
    if (!this.objection(inbox)) await pruneInbox(this.ledger, inbox, this.#lastSpare(inbox), this.#spare(inbox));
    if (this.ledger.config.maxStoreBytes) await this.#keepBudget(this.ledger.config.maxStoreBytes);
  }

  async #keepBudget(budget: number): Promise<void> {
    let total = 0;
    for (const t of this.ledger.timelines.values()) {
      if (!isWeighed(t) && !this.ledger.touched.has(t)) {
        this.ledger.change(t.id)!.bytes = await weigh(this.ledger.store, t.id, t.intervals);
        return this.ledger.wakeAt(this.ledger.now);
      }
      // Only a step that does not change it can weigh it.
      if (t.saved && !isWeighed(t.saved) && !isWeighed(t)) this.ledger.wakeAt(this.ledger.now);
      total += t.bytes ?? 0;
    }
    const excess = total - 0.9 * budget;
    this.#evicting = (total > budget || (this.#evicting && excess > 0)) && (await this.#evictOldest(excess));
    const written = bytesOfEntries([...this.ledger.touched].flatMap((t) => this.ledger.writtenIn(t)));
    if (this.#evicting || (written > 0 && total + written > budget)) this.ledger.wakeAt(this.ledger.now);
  }

  /**
   * Takes from the largest timeline that has something to spare, so that a lively group does not push the quiet
   * conversations out. It takes at most half of that one, and reports whether there was any.
   */
  async #evictOldest(excess: number): Promise<boolean> {
    const all = [...this.ledger.timelines.values()].filter((t) => t.bytes);
    for (const t of all.sort((a, b) => b.bytes! - a.bytes! || compareText(a.id, b.id))) {
      const unused = this.#spare(t);
      const [spare] = unused;
      if (!spare && this.#lastSeen(t) < t.complete) return false; // the others need not pay for what may soon be spare
      if (!spare) continue;
      if (this.#isLoading(t)) {
        // The others need not pay for so short a time.
        if (excess <= this.ledger.config.maxStoreBytes! / 5) return false;
        continue;
      }
      let last = spare.first;
      excess = Math.min(excess, t.bytes! / 2);
      const kept = difference(t.intervals, unused).find((i) => i.first > spare.first)?.first ?? Infinity;
      for (const m of await this.ledger.read(t, span(spare.first, Math.min(kept, spare.first + page) - 1))) {
        last = seqOf(m);
        excess -= bytesOfEntries([m]);
        if (excess <= 0) break;
      }
      evict(this.ledger, t, span(spare.first, last));
      return true;
    }
    return false;
  }
}
