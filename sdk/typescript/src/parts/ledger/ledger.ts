import type { Setting } from "../../dialog.js";
import { follows, initialDigest } from "../../digest.js";
import { millisOf, num, seqOf } from "../../encoding.js";
import { find, only, span, union, within, without, type Interval } from "../../intervals.js";
import { isAloud, isCollapsed, isOwnRevision, withContent, withoutGap } from "../../message.js";
import {
  accountKey, corrupt, messageKey, previewKey, scanRecords, summaryKey, timelineKey, type Account, type Batch,
  type Store,
} from "../../store.js";
import { threadOf } from "../../tags.js";
import { blankOf, expiryOf, isBlank, isExpired } from "../../terms.js";
import {
  hasDialogs, lifetimeOf, newTimeline, optionalFields, type Config, type Event, type Output, type Stats, type Timeline,
} from "../../timeline.js";
import type { Message } from "../../wire.js";
import { Shelves, type TimelineRecord } from "./shelves.js";
import { broadcast, hasContent, noRefusals, suspect, track, type Tracked } from "./tracked.js";

const blank = newTimeline("");
const requiredFields = Object.keys(blank) as (keyof Timeline)[];
const storedFields = [...requiredFields, ...optionalFields];

/** Bounds Timeline.recalled and Account.quit. */
export const maxRemembered = 256;

export const except = (names: string[] = [], name: string): string[] => names.filter((other) => other !== name);
export const remember = (names: string[] | undefined, name: string): string[] =>
  [...except(names, name), name].slice(-maxRemembered);

/** How many entries a scan reads at a time. */
export const copiesPage = 256;

/** Messages do not expire in order, so a timeline notes the earliest expiry of each block of so many SeqIds. */
export const timerBlock = 128;

/** In milliseconds: how long the device does not ask again for what was withheld. */
const withheldPause = 10_000;

/** Ledger has the store, the account and the timelines, and collects what one step changes and tells. */
export class Ledger {
  readonly stats: Stats = { pulls: 0, differences: 0, strangers: 0 };
  readonly timelines = new Map<string, Tracked>();
  /** The timelines that may need a request. */
  readonly pending = new Set<Tracked>();
  /** The ids of those that may have changed since the list was last asked for. */
  readonly changedSinceList = new Set<string>();
  /** The users whose mentions do not count. The part blocks sets it. */
  blocked: ReadonlySet<string> = new Set();
  /** What this connection has learnt about the timelines that inbox entries refer to, and those yet to ask about. */
  readonly hasDialog = new Map<string, boolean>();
  readonly unknownSources = new Set<string>();
  /** The conversations that the store was opened with, and that lack Timeline.conversation. */
  unreviewed: Tracked[] = [];
  readonly shelves = new Shelves();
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
  readonly #written = new Map<string, Map<number, Message>>();

  constructor(readonly config: Config, readonly store: Store, readonly account: Account) {
    this.settings = "settings/" + config.user;
    this.inbox = "inbox/" + config.user;
    this.deviceInbox = `${this.inbox}/${config.device}`;
  }

  /** Reads the timelines of the store. */
  async load(): Promise<void> {
    const previews = new Map((await scanRecords<Message>(this.store, "p", "q")).map((m) => [m.timeline, m]));
    for (const t of await scanRecords<TimelineRecord>(this.store, "t", "u")) {
      if (requiredFields.some((f) => typeof t[f] !== typeof blank[f])) throw corrupt("a timeline lacks a field");
      if (t.shelved) await this.shelves.read(this.store, t);
      if (previews.has(t.id)) t.newest = previews.get(t.id);
      this.timelines.set(t.id, track(t, t));
    }
    this.unreviewed = [...this.timelines.values()].filter((t) => this.lacksMark(t));
  }

  /** Reports whether the device follows a timeline by itself. Such a one has no count and is in no list. */
  isFeed(id: string): boolean {
    return id === this.inbox || (!this.config.withoutPushes && (id === broadcast || id === this.deviceInbox));
  }

  #hasPrefix(id: string): boolean {
    return id.startsWith(this.config.conversations || "conv/");
  }

  /**
   * Reports whether a timeline's messages are taken out of the inbox: the user has or has had a dialog there, or the id
   * begins with the option `conversations`.
   */
  isConversation(id: string): boolean {
    if (this.#hasPrefix(id) || this.hasDialog.get(id)) return true;
    const t = this.timelines.get(id);
    return !!t && !!(t.conversation || t.dialog?.exists || t.listed || t.role || t.left) && this.mayHaveDialog(id);
  }

  /** Reports whether the inboxes may still store the content of a conversation's messages. */
  lacksMark(t: Tracked): boolean {
    return !t.conversation && !this.#hasPrefix(t.id) && this.isConversation(t.id);
  }

  /** Returns the conversations of which the device stores any message. */
  withContent(): Tracked[] {
    return [...this.timelines.values()].filter((t) => hasContent(t) && this.isConversation(t.id));
  }

  mayHaveDialog(id: string): boolean {
    return hasDialogs(id) && !this.isFeed(id);
  }

  /** Reports whether the cluster tells of each change of a timeline by itself. */
  isSynced(t: Timeline): boolean {
    return !!this.account.token && !!t.dialog?.exists;
  }

  /** The name under which the device sends, and acknowledges what it has stored. Read marks are the user's. */
  get reader(): string {
    return this.account.reader;
  }

  /**
   * Returns the reader whose floor says up to where the user has hidden a conversation. As a cursor it reaches the
   * other devices by a receipt, needs no grant of its own, and goes with the participation.
   */
  hiddenReader(): string {
    return this.config.user + "#tidemark.hidden";
  }

  /**
   * Reports whether the device has a cursor of its own in a timeline. One in the broadcasts would be a write for each
   * device and broadcast.
   */
  acknowledges(id: string): boolean {
    return id !== broadcast || !!this.config.withoutPushes;
  }

  /** Returns a timeline that the step may change, if the device knows it. */
  change(id = ""): Tracked | undefined {
    const t = this.timelines.get(id);
    if (!t) return undefined;
    this.touched.add(t);
    this.changedSinceList.add(id);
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
    this.changedSinceList.add(id);
    return t;
  }

  /** Begins a step. */
  begin(now: number): void {
    this.now = now;
    this.out = { frames: [], events: [], changed: [] };
    this.batch = { deletes: [], puts: new Map() };
  }

  /** Stores a timeline if the step has changed it. */
  save(t: Tracked): void {
    const { saved } = t;
    const replaced = storedFields.filter((field) => t[field] !== saved?.[field]);
    if (replaced.length === 0) return;
    const present = storedFields.filter((field) => t[field] !== undefined);
    t.saved = Object.fromEntries(present.map((field) => [field, t[field]])) as unknown as Timeline;
    // The intervals may be long, and are compared last.
    if (replaced.reverse().every((field) => JSON.stringify(t[field]) === JSON.stringify(saved?.[field]))) return;
    this.batch.puts.set(timelineKey(t.id), JSON.stringify(this.shelves.write(this.batch, t.saved)));
  }

  /** Returns the entries that the step has stored in a timeline. */
  writtenIn(t: Tracked): Message[] {
    return [...(this.#written.get(t.id)?.values() ?? [])];
  }

  /** Ends a step with one transaction. */
  async commit(): Promise<Output> {
    for (const [id, messages] of this.#written) {
      for (const [seq, m] of messages) this.batch.puts.set(messageKey(id, seq), JSON.stringify(m));
    }
    this.touched.clear();
    this.#written.clear();
    if (this.batch.puts.size + this.batch.deletes.length > 0) await this.store.commit(this.batch);
    return this.out;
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

  /** Reports whether a time has come. Otherwise it asks for a tick then. */
  isDue(at: number): boolean {
    if (this.now < at) this.wakeAt(at);
    return this.now >= at;
  }

  /** Returns the stored entries of an interval, with those of this step. */
  async read(t: Tracked, bounds: Interval): Promise<Message[]> {
    const written = this.#written.get(t.id);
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

  /** Stores an entry. It keeps no content of one that is bare, or whose timer has run out. */
  async put(t: Tracked, m: Message): Promise<void> {
    if (this.#noteWithheld(t, m)) return;
    m = await this.lapsed(withoutGap(m));
    this.noteTimer(t, m);
    const seq = seqOf(m);
    if (!this.#written.has(t.id)) this.#written.set(t.id, new Map());
    const kept = this.#isBare(m) ? withContent(m, {}) : m;
    this.#written.get(t.id)!.set(seq, kept);
    this.#offerPreview(t, kept);
    if (kept === m) this.#noteCopy(m);
    if (find(t.views.void, seq)) t.views.void = without(t.views.void, only(seq)); // a redacted reaction is no reaction
    t.intervals = union(t.intervals, span(seq, seq));
  }

  /** Reports whether an entry is stored without content: a redaction would not reach that copy. */
  #isBare(m: Message): boolean {
    return isOwnRevision(m) || this.refersToConversation(m);
  }

  /** Reports whether an entry is one that a timer will take. That includes the placeholder of a recall. */
  isTimed(m?: Message): boolean {
    return !!m?.expires_at && !isExpired(m) && !this.#isBare(m);
  }

  /** Reports whether an entry has yet to lose its content, although the device or the cluster finds it due. */
  hasRunOut(m?: Message): boolean {
    return this.isTimed(m) && (!!m!.withheld || this.hasPassed(expiryOf(m!)));
  }

  /** Returns an entry as the app may see it now. */
  async lapsed(m: Message): Promise<Message> {
    return this.hasRunOut(m) ? blankOf(m) : m;
  }

  /** Enters a stored entry in timers, blanks and unsummed. */
  noteTimer(t: Tracked, m: Message): void {
    const [seq, dueMillis] = [seqOf(m), expiryOf(m)];
    const { blanks = [], timers = [] } = t;
    if (dueMillis && seq < t.complete && !find(t.intervals, seq) && !m.revises && !this.isFeed(t.id)) {
      t.unsummed = union(t.unsummed ?? [], only(seq));
    }
    if (isBlank(m)) {
      t.blanks = union(blanks, only(seq));
      t.blankMillis = Math.max(t.blankMillis ?? 0, dueMillis);
      return;
    }
    if (find(blanks, seq)) t.blanks = without(blanks, only(seq));
    const first = seq - ((seq - 1) % timerBlock);
    if (!this.isTimed(m) || timers.some((block) => block.first === first && block.dueMillis <= dueMillis)) return;
    t.timers = [...timers.filter((block) => block.first !== first), { first, dueMillis }];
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

  /** Reports whether a list can show an entry as the newest message. */
  mayPreview(t: Tracked, m: Message): boolean {
    return isAloud(m) && !isExpired(m) && !isCollapsed(t, m) && !this.isFeed(t.id);
  }

  /** Makes a message the preview if it is newer, or a newer revision. */
  #offerPreview(t: Tracked, m: Message): void {
    const [seq, had] = [seqOf(m), seqOf(t.newest)];
    if (t.hiddenAt && seq >= Math.max(had, t.hiddenAt) && seq > (t.hiddenTo ?? 0) && isAloud(m)) {
      // In a store without terms, any reply may be collapsed.
      if (!threadOf(m) || (this.account.terms && !t.threads)) t.revived = t.hiddenAt;
    }
    if (seq < had || (seq > had && !this.mayPreview(t, m))) return;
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
    t.blanks &&= without(t.blanks, gone);
    t.unsummed &&= without(t.unsummed, gone);
    t.views.void = without(t.views.void, gone);
    this.dropSummaries(t, gone);
    this.batch.deletes.push([messageKey(t.id, gone.first), messageKey(t.id, gone.last)]);
    const written = this.#written.get(t.id);
    written?.forEach((_, seq) => find(t.intervals, seq) || written.delete(seq));
  }

  /**
   * Reports whether the store must not have an entry. It never keeps the content of an inbox entry for a conversation,
   * so such an entry lacks nothing.
   */
  isWithheld(m: Message): boolean {
    return !!m.withheld && !m.expires_at && !this.refersToConversation(m);
  }

  /** Takes the place of storing an entry, and reports false if it is to be stored all the same. */
  #noteWithheld(t: Tracked, m: Message): boolean {
    if (!m.withheld || this.refersToConversation(m)) return false;
    const w = t.withheld;
    t.wanted = without(t.wanted, span(seqOf(m), seqOf(m)));
    w.until = this.clusterMillis() + withheldPause;
    if (!this.isWithheld(m)) return false;
    if (m.source) return true; // it says nothing about the entries before it, and leaves a hole
    const seq = seqOf(m.revises ?? m);
    if (seq > w.last) Object.assign(w, { last: seq, millis: millisOf(m.server_time) });
    return !m.revises; // a revision entry is stored without content anyway
  }

  /** Yields the stored entries from a SeqId on. Mostly only the first one is needed. */
  async *walk(t: Tracked, from: number): AsyncGenerator<Message> {
    let n = 1;
    for (const i of t.intervals) {
      for (let first = Math.max(from, i.first); first <= i.last; first += n, n = Math.min(2 * n, copiesPage)) {
        yield* await this.read(t, span(first, Math.min(i.last, first + n - 1)));
      }
    }
  }

  /** Stores the preview if the step has changed it. With a record of its own, a mark writes no payload again. */
  storePreview(t: Tracked): void {
    if (seqOf(t.newest) < t.floor) t.newest = undefined;
    if (t.newest === t.saved?.newest) return;
    if (t.newest) this.batch.puts.set(previewKey(t.id), JSON.stringify(t.newest));
    else this.deleteKey(previewKey(t.id));
  }

  /** Reports whether an older entry fits the digests of its neighbours. */
  async fitsBetween(t: Tracked, m: Message, previous?: string): Promise<boolean> {
    const before = await this.get(t, seqOf(m) - 1);
    const after = await this.get(t, seqOf(m) + 1);
    if (before) previous = before.digest;
    return (!previous || (await follows(previous, m))) && (!after || follows(m.digest ?? "", after));
  }

  /** Follows an entry that does not fit its digest. */
  damaged(t: Tracked, seq: number): void {
    this.stats.differences++;
    this.emit({ kind: "damaged", timeline: t.id, to: seq });
    suspect(t);
  }

  /** Is `change` for a timeline that a frame names. */
  known(id?: string): Tracked | undefined {
    const t = this.change(id);
    if (!t && id !== broadcast) this.stats.strangers++; // every session gets those
    return t;
  }

  /** Reports whether the cluster has written an entry to tell of a participation. A push has a source. */
  isParticipation(m: Message): boolean {
    return m.type === "tidemark.participation" && m.timeline === this.inbox && !m.source && !m.sender;
  }

  /** Reports whether the app sees an entry as a message. */
  isMessage(m: Message): boolean {
    return !m.revises && !this.isParticipation(m);
  }

  hasPassed(end = Infinity): boolean {
    return end <= this.clusterMillis();
  }

  /** Returns the timeline that a message mutes or unmutes, if any. */
  mutedBy({ kind = "append", timeline, type }: Setting): Tracked | undefined {
    if (kind !== "append" || timeline !== this.settings || !type?.startsWith("mute/")) return undefined;
    return this.timelines.get(type.slice("mute/".length));
  }

  setToken(token?: string): void {
    if (this.account.token === token) return;
    this.account.token = token;
    this.storeAccount();
  }

  /** Notes that the device's cursor in the inbox may have a SeqId, so that this is no sign of a copy. */
  reachInbox(seq: number): void {
    this.account.inboxReached = seq;
    this.storeAccount();
  }

  /** Notes whether the user has left a conversation by this device. That outlasts forget. */
  setQuit(id: string, quit: boolean): void {
    if (!quit && !this.account.quit?.includes(id)) return;
    this.account.quit = (quit ? remember : except)(this.account.quit, id);
    this.storeAccount();
  }

  /** Has the device try again all that the cluster has refused. */
  endRefusals(): void {
    const refusals = Object.keys(noRefusals) as (keyof typeof noRefusals)[];
    for (const t of this.timelines.values()) {
      if (refusals.some((name) => t[name])) Object.assign(this.change(t.id)!, noRefusals);
      // A refused list of participants counts as too long.
      if (t.audience?.tooMany) this.change(t.id)!.audience = { ...t.audience, tooMany: undefined };
    }
  }
}
