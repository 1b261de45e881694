import { initialDigest } from "./digest.js";
import { num, seqOf } from "./encoding.js";
import { find, span, union, within, without, type Interval, type Intervals } from "./intervals.js";
import type { Link, Listing } from "./link.js";
import { summaryKey } from "./store.js";
import { accountKey, corrupt, messageKey, scanRecords, type Account, type Batch, type Store } from "./store.js";
import { Doubt, hasDialogs, lifetimeOf, newTimeline } from "./timeline.js";
import type { Config, Event, Filter, Operation, Stats, Timeline } from "./timeline.js";
import type { DeviceFrame, Message } from "./wire.js";
import { noteWithheld, type Withholding } from "./withheld.js";

/** Output is the result of a step. The store has all that it tells of. */
export interface Output {
  /** They go to the gateway, in order. */
  frames: DeviceFrame[];
  events: Event[];
  /** The ids of the timelines whose state or messages may have changed, sorted. One may be forgotten. */
  changed: string[];
  /** When tick has something to do, if ever. */
  wake?: number;
}

/** Parked is a message above complete. */
export interface Parked {
  message: Message;
  /** It was made of an inbox entry, and is only a guess until its digest fits. */
  derived?: boolean;
}

/** Tracked is a Timeline with what is not stored. */
export interface Tracked extends Timeline, Access {
  /** What the store has. It is replaced and never changed, so the app can have it. */
  saved?: Timeline;
  parked: Map<number, Parked>;
  /** When the hole opened, and when a message was last parked, or longAgo. */
  holeSince: number;
  lastPush: number;
  /** History that the app has asked for. */
  wanted: Intervals;
  /** Messages that were revised while a pull was under way, which may bring their old content. */
  revised?: Set<number>;
  /** Unread has to be counted again in this step. */
  uncounted: boolean;
  /** The cluster's read mark or the floor has risen since the cluster was last asked for the count. */
  overtaken: boolean;
  /** The next count is asked for with a preview. previewed is the last SeqId at the last one. */
  unseen: boolean;
  previewed: number;
  /** Counts the changes that make the answers under way worthless. */
  turn: number;
  /** Counts the appends and edits whose answers have yet to come. */
  writing: number;
  /** The entries among which the last verify has found the first difference. */
  between?: Interval;
  /** A restore may have undone the user's removal, and the app has not been told. */
  returned: boolean;
  /** When the next entry expires. The inbox has no copy of an entry before the SeqId copiesFrom. */
  expiryDue: number;
  copiesFrom: number;
  withheld: Withholding;
  views: Viewing;
}

/** PageWish asks for as many messages as its interval has SeqIds, back from the last of those. */
export type PageWish = Filter & Interval;

/** Counts names some counts of a timeline. replies stands for the part of summaries that read marks change. */
export interface Counts {
  summaries: Intervals;
  replies: Intervals;
  tags: Set<string>;
}

export const countsOf = (summaries: Intervals = [], tags?: string[]): Counts =>
  ({ summaries, replies: summaries, tags: new Set(tags) });

export const hasCounts = (c: Counts): boolean => c.summaries.length + c.tags.size > 0;

/** Viewing is what a timeline keeps in memory for its views. */
interface Viewing {
  pages: PageWish[];
  /** The SeqIds of the page in flight that no revision has overtaken. */
  unrevised: Intervals;
  /** The counts that nothing has changed since the cluster gave them, and the same for the request in flight. */
  fresh: Counts;
  asking: Counts;
  /** Those that views lack. They are asked for at countAt or later. */
  wished: Counts;
  countAt: number;
  /** The SeqId of the user's last reaction. Older counts would undo it. */
  reacted: number;
  /**
   * The marks that the cluster has answered. It stores none that passes no message, so an app that marks after each
   * change of a window would otherwise never come to rest.
   */
  sentMarks: Map<string, number>;
}

export const noViews = (): Viewing => ({
  pages: [], unrevised: [], fresh: countsOf(), asking: countsOf(), wished: countsOf(), countAt: 0, reacted: 0,
  sentMarks: new Map(),
});

/** Returns the first SeqId that the app may see. */
export const firstOf = (t: Timeline): number => Math.max(t.floor, (t.expired ?? 0) + 1);

/** Access holds for one connection and one participation. */
interface Access {
  /** refused stops all requests, and the next three only their own. */
  subscribed: boolean;
  refused: boolean;
  unfollowable: boolean;
  unackable: boolean;
  unsettable?: boolean;
  /** A refused subscription was tried again. */
  resubscribed: boolean;
  /** The user's cursor was asked for, and whether the timeline is hidden. */
  probed: boolean;
  hiddenAsked: boolean;
  /** The conversation has left the list, and the inbox has not said why. */
  unaccounted: boolean;
  /** This connection has moved the read mark back. A receipt may be older than that. */
  movedBack: boolean;
}

/** Refusals hold until the user's grants or role change, at the longest. */
export const noRefusals = {
  refused: false, unfollowable: false, unackable: false, unsettable: false, resubscribed: false,
};

/** The Access with which a connection and a participation begin. */
export const noAccess: Readonly<Access> = {
  ...noRefusals, subscribed: false, probed: false, hiddenAsked: false, unaccounted: false, movedBack: false,
};

/** Returns what reports, for the timelines of a request, whether the answer about one still counts. */
export function askedOf(timelines: Tracked[]): (id?: string) => boolean {
  const asked = new Map(timelines.map((t) => [t.id, { t, turn: t.turn }]));
  return (id = "") => asked.has(id) && asked.get(id)!.turn === asked.get(id)!.t.turn;
}

/** The timeline of the pushes to everybody. */
export const broadcast = "broadcast";

/** A time before all others. */
export const longAgo = -Infinity;

/** Returns a timeline with nothing but what is stored. */
export function track(t: Timeline, saved?: Timeline): Tracked {
  return Object.assign(newTimeline(t.id), t, {
    saved, parked: new Map(), holeSince: longAgo, lastPush: longAgo, wanted: [], revised: undefined, uncounted: false,
    overtaken: false, unseen: false, previewed: 0, turn: 0, writing: 0, returned: false, ...noAccess,
    expiryDue: 0, copiesFrom: 0, withheld: { last: 0, millis: 0 }, views: noViews(),
  });
}

/** Reports whether messages have to wait. */
export const frozen = (t: Timeline): boolean => t.doubt !== Doubt.NoDoubt || t.fromNow || !!t.joinedMillis;

/** Has a timeline compared with the cluster's. */
export function suspect(t: Timeline): void {
  t.doubt ||= Doubt.Suspected;
}

/** Returns a copy of a message with the type, payload and attributes of another one. */
export function withContent(m: Message, { type = "", payload = "", attributes = {} }: Message): Message {
  const copy = { ...m, type, payload, attributes };
  delete copy.withheld;
  return copy;
}

/** Reports whether an entry only tells of an edit or a redaction in its own timeline. */
export const isOwnRevision = (m: Message): boolean => !m.source && !!m.revises;

/** Reports whether an entry is a message that a window counts and a list shows. */
export const isAloud = (m: Message): boolean => !m.revises && !m.silent;

/** State is all that a replica has in memory, and its way to the store. The functions of the protocol work on it. */
export class State {
  readonly stats: Stats = { pulls: 0, differences: 0, strangers: 0 };
  readonly timelines = new Map<string, Tracked>();
  /** The timelines that may need a request. */
  readonly pending = new Set<Tracked>();
  parked = 0;
  /** By order. */
  outbox: Operation[] = [];
  /** It is there while a connection is. */
  link?: Link;
  /**
   * What the link's gateway has and knows. modern says that it and the cluster know previews and participants, and
   * previews bounds those of a count. unfollowed are subscriptions that the device has given up.
   */
  gateway = { modern: false, previews: 0, unfollowed: [] as string[] };
  listing: Listing = { dialogs: false };
  /** When a mute may change without a change of its timeline. */
  mutesDue = 0;
  /** The device is connected, and has synced its dialogs. */
  hearsOfMutes = false;
  /** When an entry or an operation may expire, by the cluster's clock. */
  expiryDue = 0;
  /** How far the time of a step is ahead of the device's clock. */
  setBack = 0;
  readonly settings: string;
  readonly inbox: string;
  readonly deviceInbox: string;

  // These belong to one step. written has the messages that the store gets, by timeline and SeqId.
  now = 0;
  out!: Output;
  batch!: Batch;
  readonly touched = new Set<Tracked>();
  readonly written = new Map<string, Map<number, Message>>();

  constructor(readonly config: Config, readonly store: Store, readonly account: Account) {
    this.settings = "settings/" + config.user;
    this.inbox = "inbox/" + config.user;
    this.deviceInbox = `${this.inbox}/${config.device}`;
  }

  /** Reports whether the device follows a timeline by itself. Such a one has no count and is in no list. */
  isFeed(id: string): boolean {
    return id === this.inbox || (!this.config.withoutPushes && (id === broadcast || id === this.deviceInbox));
  }

  isConversation(id: string): boolean {
    return id.startsWith(this.config.conversations || "conv/");
  }

  mayHaveDialog(id: string): boolean {
    return hasDialogs(id) && !this.isFeed(id);
  }

  /** Reports whether the cluster tells of each change of a timeline by itself. */
  isSynced(t: Timeline): boolean {
    return !!this.account.token && !!t.dialog?.exists;
  }

  hasWholeInbox(): boolean {
    const inbox = this.timelines.get(this.inbox)!;
    return this.link!.live && (inbox.announced <= inbox.complete || inbox.refused);
  }

  /** The name under which the device sends, and acknowledges what it has stored. Read marks are the user's. */
  get reader(): string {
    return this.account.reader;
  }

  /** Returns a timeline that the step may change, if the device knows it. */
  change(id = ""): Tracked | undefined {
    const t = this.timelines.get(id);
    if (t) this.touched.add(t);
    return t;
  }

  /** Adds a timeline whose stream of messages begins after a SeqId. */
  async create(id: string, after: number): Promise<Tracked> {
    const t = track(newTimeline(id, after));
    t.stale = id !== this.inbox;
    t.unseen = true;
    if (after === 0) t.digest = await initialDigest(id);
    this.timelines.set(id, t);
    this.touched.add(t);
    return t;
  }

  storeAccount(): void {
    this.batch.puts.set(accountKey, JSON.stringify(this.account));
  }

  deleteKey(key: string): void {
    this.batch.puts.delete(key);
    this.batch.deletes.push([key, key]);
  }

  emit(event: Event): void {
    this.out.events.push(event);
  }

  /** Has tick called at a time, or earlier. */
  wakeAt(at: number): void {
    this.out.wake = Math.min(at, this.out.wake ?? at);
  }

  /** Returns the stored entries of an interval, with those of this step. */
  async read(t: Tracked, bounds: Interval): Promise<Message[]> {
    const written = this.written.get(t.id);
    const messages: Message[] = [];
    let stored: Map<number, Message> | undefined;
    for (const i of within(t.intervals, bounds)) {
      for (let seq = i.first; seq <= i.last; seq++) {
        const m = written?.get(seq) ?? (stored ??= await this.#scan(t.id, seq, bounds.last)).get(seq);
        if (!m) throw corrupt(`message ${seq} of ${t.id} is missing`);
        messages.push(m);
      }
    }
    return messages;
  }

  async #scan(id: string, first: number, last: number): Promise<Map<number, Message>> {
    const messages = await scanRecords<Message>(this.store, messageKey(id, first), messageKey(id, last));
    return new Map(messages.map((m) => [seqOf(m), m]));
  }

  /** Returns an entry, if it is stored. */
  async get(t: Tracked, seq: number): Promise<Message | undefined> {
    return find(t.intervals, seq) && (await this.read(t, span(seq, seq)))[0];
  }

  /** Returns a message, if it is stored or the preview. */
  async shown(t: Tracked, seq: number): Promise<Message | undefined> {
    return (await this.get(t, seq)) ?? (seqOf(t.newest) === seq ? t.newest : undefined);
  }

  /**
   * Stores an entry. Of a revision entry, and of an inbox entry for a conversation, it keeps no content: a redaction
   * would not reach that copy.
   */
  put(t: Tracked, m: Message): void {
    if (noteWithheld(this, t, m)) return;
    const seq = seqOf(m);
    if (!this.written.has(t.id)) this.written.set(t.id, new Map());
    const kept = isOwnRevision(m) || this.refersToConversation(m) ? withContent(m, {}) : m;
    this.written.get(t.id)!.set(seq, kept);
    this.#offerPreview(t, kept);
    if (kept === m) this.#noteCopy(m);
    t.intervals = union(t.intervals, span(seq, seq));
  }

  /** Returns the cluster's clock at a time of the device. */
  clusterMillis(now = this.now): number {
    return now - this.setBack + (this.account.offsetMillis ?? 0);
  }

  /** Follows an entry that may be stored with the content of a source. */
  #noteCopy(m: Message): void {
    const source = this.timelines.get(m.source?.timeline ?? "");
    if (!source || m.source?.gone) return;
    source.copiesFrom = Math.min(source.copiesFrom, seqOf(m));
    if (lifetimeOf(source)) this.change(source.id);
  }

  /** Makes a message the preview if it is newer, or a newer revision. */
  #offerPreview(t: Tracked, m: Message): void {
    const [seq, had] = [seqOf(m), seqOf(t.newest)];
    if (!isAloud(m) || this.isFeed(t.id) || seq < had) return;
    if (seq === had && num(m.revision?.revision) < num(t.newest?.revision?.revision)) return;
    if (had > 0 || seq === t.complete) t.newest = m; // otherwise there may be newer ones that are not stored
  }

  refersToConversation(m: Message): boolean {
    return !!m.source && this.isConversation(m.source.timeline ?? "");
  }

  dropSummaries(t: Tracked, gone: Interval): void {
    const [first, last] = [summaryKey(t.id, gone.first), summaryKey(t.id, gone.last)];
    for (const key of this.batch.puts.keys()) if (first <= key && key <= last) this.batch.puts.delete(key);
    this.batch.deletes.push([first, last]);
    t.views.fresh.summaries = without(t.views.fresh.summaries, gone);
  }

  /** Removes stored entries. */
  drop(t: Tracked, gone: Interval): void {
    if (within(t.intervals, gone).length === 0) return;
    t.intervals = without(t.intervals, gone);
    this.dropSummaries(t, gone);
    this.batch.deletes.push([messageKey(t.id, gone.first), messageKey(t.id, gone.last)]);
    const written = this.written.get(t.id);
    written?.forEach((_, seq) => find(t.intervals, seq) || written.delete(seq));
  }
}
