import { compareText, seqOf } from "../../encoding.js";
import { span, union, type Intervals } from "../../intervals.js";
import { mayPass } from "../../problems.js";
import { Priority } from "../../timeline.js";
import type { Message } from "../../wire.js";
import { awaitsSource, setSource } from "../ledger/conversations.js";
import type { Ledger } from "../ledger/ledger.js";
import { history, longAgo, type Tracked } from "../ledger/tracked.js";
import { maxCursors, type Link } from "../link/link.js";

/** Bounds the parked messages of all timelines. Beyond it only the height is kept. */
const maxParked = 1024;

// A hole is pulled when nothing was parked for a quiet time, or when it has reached an age. Packets that are merely
// out of order keep coming, and close it.
const onScreen = { quiet: 100, age: 1000 };
const inBackground = { quiet: 500, age: 5000 };
const maxIntervals = 64;

/** Parked is a message above complete. */
export interface Parked {
  message: Message;
  /** It was made of an inbox entry, and is only a guess until its digest fits. */
  derived?: boolean;
}

interface Hole {
  parked: Map<number, Parked>;
  /** The redactions above complete that the inbox has brought, by the SeqIds of their messages. */
  recalls?: Map<number, Message>;
  /** When the hole opened, and when a message was last parked, or longAgo. */
  since: number;
  lastPush: number;
}

/** Holes knows what the timelines lack above complete, and keeps the messages that have come too early. */
export class Holes {
  readonly #holes = new WeakMap<Tracked, Hole>();
  #parked = 0;
  /** Messages that were revised while a pull was in flight, which may bring their old content. */
  readonly #revised = new WeakMap<Tracked, Set<number>>();
  /** The timelines whose next entry waits for its dialog. */
  readonly held: Tracked[] = [];

  constructor(private readonly ledger: Ledger, private readonly link: Link) {}

  /** Reports whether the state of a timeline may be older than the connection. */
  #awaitsDialog(id: string): boolean {
    const t = this.ledger.timelines.get(id);
    if (this.link.hasState || !this.ledger.mayHaveDialog(id)) return false;
    return !t || !!t.left || t.refused || !!t.joinedMillis || !t.probed;
  }

  /**
   * Reports whether the next entry of a timeline waits for its dialog, so that no older mark or setting judges it. The
   * inbox stops at such an entry: it stores no content, and after a removal no pull would bring the message again.
   */
  hold(t: Tracked, m: Message): boolean {
    let id: string | undefined = t.id;
    if (this.ledger.refersToConversation(m)) id = m.source!.timeline;
    else if (this.ledger.isParticipation(m)) id = m.attributes?.timeline;
    if (!awaitsSource(this.ledger, m) && (!id || !this.#awaitsDialog(id))) return false;
    if (!this.held.includes(t)) this.held.push(t);
    return true;
  }

  /** Reports whether a timeline is not pulled yet, because its entries would have to wait. */
  holds(t: Tracked): boolean {
    return this.held.includes(t) || this.#awaitsDialog(t.id) || (t.id === this.ledger.inbox && !this.link.hasState);
  }

  /**
   * Asks whether the user has a dialog in the timelines whose references wait in the inbox. The list cannot tell: it is
   * read only when the inbox has caught up. A dialog is the user's own cursor.
   */
  askSources(): void {
    const { unknownSources, config } = this.ledger;
    if (unknownSources.size === 0 || this.link.busy.has("classify")) return;
    const timelines = [...unknownSources].sort(compareText).slice(0, maxCursors);
    this.link.ask("classify", { list_cursors: { reader: config.user, timelines } }, ({ list_cursors, problem }) => {
      if (!list_cursors && mayPass(problem)) return this.link.pause(problem);
      for (const id of timelines) setSource(this.ledger, id, false);
      for (const c of list_cursors?.cursors ?? []) setSource(this.ledger, c.timeline!, !!c.updated_at);
    });
  }

  #of(t: Tracked): Hole {
    if (!this.#holes.has(t)) this.#holes.set(t, { parked: new Map(), since: longAgo, lastPush: longAgo });
    return this.#holes.get(t)!;
  }

  /** Keeps a message above complete, if there is room. */
  park(t: Tracked, m: Parked): void {
    const hole = this.#of(t);
    const before = hole.parked.get(seqOf(m.message));
    hole.lastPush = this.ledger.now;
    awaitsSource(this.ledger, m.message); // one request then serves all that is parked
    if (before ? !before.derived : this.#parked >= maxParked) return;
    hole.parked.set(seqOf(m.message), m);
    if (!before) this.#parked++;
  }

  /** Removes and returns the first parked message that the stream can go on with, unless that waits. */
  takeNext(t: Tracked, isNext: (m: Message) => boolean): Parked | undefined {
    const parked = this.#holes.get(t)?.parked;
    if (!parked) return undefined;
    let seq = t.complete + 1;
    if (!parked.has(seq)) seq = Math.min(...[...parked.keys()].filter((key) => isNext(parked.get(key)!.message)));
    const m = parked.get(seq);
    if (!m || this.hold(t, m.message)) return undefined;
    parked.delete(seq);
    this.#parked--;
    return m;
  }

  /** Notes whether a step has opened or closed a hole. */
  settle(t: Tracked): void {
    if (t.announced <= t.complete) t.brought = 0;
    if (t.announced <= t.complete && !this.#holes.has(t)) return;
    const hole = this.#of(t);
    if (t.announced <= t.complete) hole.since = longAgo;
    else if (hole.since === longAgo) hole.since = hole.lastPush = this.ledger.now;
  }

  /** Keeps a redaction. The message or its preview may be parked or in flight, with its content. */
  keepRecall(t: Tracked, entry: Message): void {
    (this.#of(t).recalls ??= new Map()).set(seqOf(entry.revises), entry);
  }

  /** Returns the redaction of a message that still has its content. */
  recallOf(t: Tracked, m?: Message): Message | undefined {
    return m?.revision?.redacted ? undefined : this.#holes.get(t)?.recalls?.get(seqOf(m));
  }

  noteRevised(t: Tracked, seq: number): void {
    this.#revised.get(t)?.add(seq);
  }

  wasRevised(t: Tracked, seq: number): boolean {
    return !!this.#revised.get(t)?.has(seq);
  }

  /** Precedes a pull, whose answer has all revisions so far. */
  beginPull(t: Tracked): void {
    this.#revised.set(t, new Set());
  }

  /** Follows the whole answer to a pull. Its part for the inbox may revise what its other parts bring. */
  endPull(t: Tracked): void {
    this.#revised.delete(t);
  }

  /** Forgets the parked messages and the recalls up to a SeqId. */
  unpark(t: Tracked, upTo = Infinity): void {
    const { parked, recalls } = this.#holes.get(t) ?? {};
    for (const [seq, recall] of recalls ?? []) {
      if (seqOf(recall) <= upTo) recalls!.delete(seq);
    }
    for (const seq of parked?.keys() ?? []) {
      if (seq <= upTo && parked!.delete(seq)) this.#parked--;
    }
  }

  /** Returns the first intervals that are neither stored nor parked. */
  missing(t: Tracked): Intervals {
    let all = history(t);
    let next = t.complete + 1;
    for (const [seq, { derived }] of [...this.#of(t).parked].sort(([a], [b]) => a - b)) {
      if (derived) continue;
      all = union(all, span(next, seq - 1));
      next = seq + 1;
    }
    return union(all, span(next, t.announced)).slice(0, maxIntervals);
  }

  /** Returns when the timeline has waited long enough. */
  pullAt(t: Tracked): number {
    const { quiet, age } = t.priority === Priority.OnScreen ? onScreen : inBackground;
    const { lastPush, since } = this.#of(t);
    return t.wanted.length > 0 || t.allowance ? longAgo : Math.min(lastPush + quiet, since + age);
  }
}
