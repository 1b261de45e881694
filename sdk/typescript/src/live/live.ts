import { userOf } from "../encoding.js";
import type { LiveQuery, Query, Unsubscribe, Wish } from "../engine.js";
import type { Event, Window } from "../timeline.js";
import type { DeviceFrame, GatewayFrame, Presence, Receipt, ReceiptCounts, Watch } from "../wire.js";
import { Claims } from "./claims.js";
import { Readers } from "./readers.js";
import { Streams } from "./streams.js";
import { stopSignal, typingSignal, Typists } from "./typing.js";

// These are the gateway's limits for one session.
const maxUsers = 1024;
const maxTimelines = 32;

/** Source is what Live needs of the device. */
export interface Source {
  /** Replaces the watch of the present connection. `Live.watching` must follow when the gateway has it. */
  watch(wish: Watch): void;
  call(request: DeviceFrame): Promise<GatewayFrame>;
  shownChanged(): void;
  overlayChanged?(timeline: string): void;
}

interface Observation {
  query: LiveQuery;
  observer(result: never): void;
  due?: boolean;
  /** The JSON of the last result. */
  told?: string;
}

/** Reports whether Live answers a query. */
export const isLive = (query: Query): query is LiveQuery => /^(presence|typing|receipts|shown)$/.test(query.of);

const nothing = JSON.stringify({ presence: [], receipts: [] });

/** Live serves the observers of what is never stored, and merges their wishes with the watches of the tabs. */
export class Live {
  readonly shown = new Claims("the screen", maxTimelines, "conversations");
  readonly #users = new Claims("presence", maxUsers, "users");
  readonly #receipts = new Claims("receipts", maxTimelines, "timelines");
  /** The tabs that have called watch. */
  readonly #tabs = new Set<string>();
  readonly #observations = new Set<Observation>();
  readonly #presence = new Map<string, number>();
  readonly #typists = new Typists((id) => this.#notify((q) => q.of === "typing" && q.timeline === id));
  readonly #readers = new Readers((id) => this.#notify((q) => q.of === "receipts" && q.timeline === id));
  readonly #streams = new Streams((id) => this.source.overlayChanged?.(id));
  /** While there is a connection: the JSON of its last watch, and the timelines of its last confirmed one. */
  #link?: { wish: string; watched: string[] };
  #reviewDue = false;

  constructor(readonly user: string, readonly source: Source) {}

  /** It throws, and changes nothing, past a limit. */
  observe(query: LiveQuery, observer: (result: never) => void): Unsubscribe {
    const o = { query, observer };
    const shown = query.of === "presence" ? [] : [query.timeline];
    this.#claim(o, query.of === "presence" ? query.users : [], query.of === "receipts" ? shown : [], shown);
    this.#observations.add(o);
    this.#refresh(o);
    return () => {
      if (this.#observations.delete(o)) this.#claim(o, [], [], []);
    };
  }

  /** Replaces the watch of a tab. It returns the presence that is new to the tab, which the gateway does not repeat. */
  watch(tab: string, [users, timelines]: Wish): Presence[] {
    const before = new Set(this.#users.of(tab));
    this.#claim(tab, users, timelines, []);
    if (timelines.length > 0) this.#tabs.add(tab);
    else this.#tabs.delete(tab);
    return this.#known(users.filter((user) => !before.has(user))).map(([user, devices]) => ({ user, devices }));
  }

  /** `opens` says that conversations on the screen bring their receipts. */
  connected(opens: boolean): void {
    this.#link = { wish: nothing, watched: [] };
    this.#readers.reset(opens);
    this.#reviewSoon();
  }

  disconnected(): void {
    this.#link = undefined;
    this.#readers.reset(false);
    this.#typists.clear();
    this.#streams.forget(""); // the next connection brings those that still run from their start
    this.#presence.clear();
    this.#notify((query) => query.of === "presence");
  }

  /** Takes a watch that the gateway has confirmed. Only then is it certain to tell again of a user that was dropped. */
  watching({ presence, receipts = [] }: Watch): void {
    const kept = new Set(presence ?? this.#presence.keys());
    for (const user of this.#presence.keys()) if (!kept.has(user)) this.#presence.delete(user);
    if (this.#link) this.#link.watched = receipts;
    for (const timeline of receipts) if (this.#readers.find(timeline)?.counts) this.#count({ timeline });
    this.#reviewSoon();
  }

  /** Takes a request of the replica. */
  sent(frame: DeviceFrame): void {
    if (this.#link && this.#readers.sent(frame)) this.#reviewSoon();
  }

  /** Takes a frame as it arrives, which keeps it in order with `watching`. */
  received(frame: GatewayFrame): void {
    // The group has shrunk since the last open, or its read marks have become private.
    const uncounted = frame.opened && !frame.opened.receipt_counts ? this.#readers.opening(frame.id) : undefined;
    if (uncounted?.counts) this.#count({ timeline: uncounted.timeline });
    if (this.#readers.received(frame)) this.#reviewSoon();
    // A watch wants the marks of all, and the open of a large conversation has none.
    const large = frame.opened?.receipt_counts?.timeline;
    if (large && this.#link?.watched.includes(large)) this.#readers.of(large).nextPage = "";
    if (!frame.presence) return;
    const { user = "", devices = 0 } = frame.presence;
    this.#presence.set(user, devices);
    this.#notify((query) => query.of === "presence" && query.users.includes(user));
  }

  /** Takes an event of the replica, which has dropped the signals of blocked users. */
  take(event: Event): void {
    if (this.#link) this.#streams.take(event);
    if (event.kind === "arrived" && !event.new.silent) this.#typists.stop(event.timeline, userOf(event.new.sender));
    if (event.kind === "history_changed" || event.kind === "diverged" || event.kind === "deleted") {
      this.#readers.clear("timeline" in event ? event.timeline : undefined);
      this.#reviewSoon();
    }
    if (event.kind !== "news" || !this.#link) return;
    const { receipt, signal, receipt_counts: counts } = event.frame;
    if (counts && !this.#link.watched.includes(counts.timeline!)) this.#count(counts);
    if (receipt) this.#takeReceipt(receipt);
    const sender = userOf(signal?.sender);
    if (!signal || !sender || sender === this.user) return;
    for (const timeline of signal.timelines ?? []) {
      if (signal.type === typingSignal) this.#typists.start(timeline, sender);
      if (signal.type === stopSignal) this.#typists.stop(timeline, sender);
    }
  }

  /** Adds what is never stored to a window. */
  overlaid(window: Window): Window {
    const streamed = this.#streams.over(window);
    const readBy = this.#readers.find(window.timeline.id)?.readBy(window.messages);
    return { ...window, ...(streamed && { streamed }), ...(readBy && { readBy }) };
  }

  /** Ends all observations. */
  end(): void {
    this.#observations.clear();
    this.disconnected();
  }

  /** Another user's receipt shows that the gateway no longer counts, as when a group has shrunk meanwhile. */
  #takeReceipt(receipt: Receipt): void {
    const marks = this.#readers.find(receipt.timeline);
    if (marks?.counts && userOf(receipt.reader) !== this.user) this.#count({ timeline: receipt.timeline });
    marks?.take(receipt);
  }

  #count(counts: ReceiptCounts): void {
    this.#readers.find(counts.timeline)?.count(counts);
    this.source.overlayChanged?.(counts.timeline!);
    this.#reviewSoon();
  }

  #claim(owner: unknown, users: string[], receipts: string[], shown: string[]): void {
    const wishes = [[this.#users, users], [this.#receipts, receipts], [this.shown, shown]] as const;
    const before = this.shown.all.size;
    for (const [claims, names] of wishes) claims.check(owner, names);
    for (const [claims, names] of wishes) claims.set(owner, names);
    if (this.shown.all.size !== before) this.source.shownChanged();
    this.#reviewSoon();
  }

  /** The views that an app mounts and unmounts together cost one request. */
  #reviewSoon(): void {
    if (!this.#reviewDue) queueMicrotask(() => this.#review());
    this.#reviewDue = true;
  }

  #review(): void {
    this.#reviewDue = false;
    const observed = [...this.#observations].flatMap((o) => this.#receipts.of(o));
    this.#readers.keep(observed);
    const link = this.#link;
    if (!link) return;
    const ofTabs = [...this.#tabs].flatMap((tab) => this.#receipts.of(tab));
    const receipts = [...this.#receipts.all].filter((id) => ofTabs.includes(id) || this.#readers.needsWatch(id));
    const wish = { presence: [...this.#users.all].sort(), receipts: receipts.sort() };
    if (link.wish !== JSON.stringify(wish)) this.source.watch(wish);
    link.wish = JSON.stringify(wish);
    link.watched = link.watched.filter((id) => receipts.includes(id));
    for (const id of observed) {
      // A listing before the watch could miss the receipts between the two.
      const marks = this.#readers.of(id);
      if (marks.open || link.watched.includes(id)) void marks.list(this.source.call);
    }
  }

  #known(users: string[]): [string, number][] {
    return users.filter((user) => this.#presence.has(user)).map((user) => [user, this.#presence.get(user)!]);
  }

  #notify(concerns: (query: LiveQuery) => boolean): void {
    for (const o of this.#observations) if (!o.due && concerns(o.query)) this.#refresh(o);
  }

  #refresh(o: Observation): void {
    o.due = true;
    queueMicrotask(() => {
      o.due = false;
      if (!this.#observations.has(o)) return;
      const result = this.#evaluate(o.query);
      const before = o.told;
      o.told = JSON.stringify([result]);
      if (o.told !== before) o.observer(result as never);
    });
  }

  #evaluate(query: LiveQuery): unknown {
    if (query.of === "presence") return Object.fromEntries(this.#known(query.users));
    if (query.of === "typing") return this.#typists.of(query.timeline);
    return query.of === "receipts" ? this.#readers.of(query.timeline).byUser() : undefined;
  }
}
