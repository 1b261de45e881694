import { compareText, seqOf } from "../../encoding.js";
import { only, span, union, within, without, type Interval, type Intervals } from "../../intervals.js";
import { Doubt, type Usage, type View, type Window } from "../../timeline.js";
import { bytesOfEntries, isWeighed, weigh } from "../ledger/bytes.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import { evict, keptReferences, pruneInbox } from "./inbox.js";

/** How many entries one step evicts, so that no step takes long. */
const page = 1024;
/** How many of the latest windows keep their messages. */
const maxShown = 64;

/** Space keeps the store small. It drops only entries that windows can fetch again. */
export class Space {
  /** The prefixes of the consumers. */
  readonly consumed = new Set<string>();
  /** The latest windows, the newest last. */
  #shown: { timeline: string; view: string; entries: Intervals }[] = [];
  /** Lasts from the budget's end until a tenth of it is free. Otherwise each new message would evict one. */
  #evicting = false;

  constructor(private readonly ledger: Ledger, private readonly link: Link) {}

  /** Spares the entries of a window. Its observer would fetch them again at once. */
  keepWindow(view: View, { timeline, messages, loading, older, newer }: Window): void {
    // A window reads all entries from its anchor to its messages, and on to each end that it reaches.
    const seqs = messages.map(seqOf);
    const anchor = view.around || view.last || timeline.complete;
    const first = loading || !older ? 1 : Math.min(anchor, seqs[0] ?? anchor);
    // The step that brings a new message comes before the next window.
    const open = loading || !(view.last || newer);
    const last = open ? timeline.complete + seqs.length : Math.max(anchor, ...seqs.slice(-1));
    this.#keep(timeline.id, JSON.stringify(view), view.tag && !loading ? seqs.map(only) : [span(first, last)]);
  }

  /** Spares the entries that the app has last asked for in a timeline. */
  keepLoaded(t: Tracked, { first, last }: Interval): void {
    this.#keep(t.id, "", union([], span(first, Math.min(last, t.complete))));
  }

  #keep(timeline: string, view: string, entries: Intervals): void {
    const others = this.#shown.filter((w) => w.timeline !== timeline || w.view !== view);
    this.#shown = [...others, { timeline, view, entries }].slice(-maxShown);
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

  /** Returns the stored entries that nobody uses. */
  #spare(t: Tracked): Intervals {
    if (this.objection(t)) return [];
    const shown = this.#shown.flatMap((w) => (w.timeline === t.id ? w.entries : []));
    return shown.reduce(without, within(t.intervals, span(1, this.#lastSpare(t))));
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
      const [spare] = this.#spare(t);
      if (!spare) continue;
      let last = spare.first;
      excess = Math.min(excess, t.bytes! / 2);
      for (const m of await this.ledger.read(t, span(spare.first, Math.min(spare.last, spare.first + page - 1)))) {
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
