import { beginListing, relist, setForgotten } from "./dialogs.js";
import { conflict, knownRevision, prepareEdit } from "./edits.js";
import { compareText, num } from "./encoding.js";
import type { View, Window } from "./engine.js";
import { asDeviceError, DeviceError } from "./errors.js";
import { takeNews } from "./incoming.js";
import { span, type Interval } from "./intervals.js";
import { clusterMillis, reviewLifetimes, setClockOffset } from "./lifetime.js";
import { Link } from "./link.js";
import { clear, markUnread } from "./marks.js";
import { disconnect, enqueue, expire, operation, remove, requeue } from "./outbox.js";
import { forget, settleLeft } from "./participation.js";
import { maxPreviews, storePreview } from "./preview.js";
import { want } from "./pull.js";
import { dropUnreached } from "./recalls.js";
import { request } from "./requests.js";
import { diverged } from "./restore.js";
import { addSalt } from "./salt.js";
import { learnTags } from "./selections.js";
import { endReminder, replaceMute, reviewMutes, settleDialog, unsentAfter } from "./settings.js";
import { checkUpdate } from "./shapes.js";
import { isFarBehind, skip } from "./skip.js";
import { broadcast, longAgo, noAccess, State, track, type Output, type Tracked } from "./state.js";
import { corrupt, messageKey, openAccount, scanRecords, timelineKey, type Store } from "./store.js";
import { outdateMarks } from "./summaries.js";
import { markTagRead } from "./tagmarks.js";
import { newTimeline, optionalFields, Priority, type Config, type Draft, type Operation } from "./timeline.js";
import type { ConditionalDraft, DialogUpdate, Stats, Timeline } from "./timeline.js";
import { recount } from "./unread.js";
import { check, checkConfig, checkDraft, checkSeq, checkTags, checkTimeline } from "./validate.js";
import { isMessage, viewOf, windowOf } from "./window.js";
import type { GatewayFrame, Message, Welcome } from "./wire.js";

const blank = newTimeline("");
const requiredFields = Object.keys(blank) as (keyof Timeline)[];
const storedFields = [...requiredFields, ...optionalFields];

/**
 * Replica is the protocol of one device, without a connection or a clock. Each method that takes `now`, in
 * milliseconds, is one step and one transaction. Await each call before the next. After an error of its store all
 * steps fail: open it again.
 */
export class Replica {
  /** The error of the store, if there was one. */
  failed?: DeviceError;
  readonly #r: State;

  private constructor(state: State) {
    this.#r = state;
  }

  /** Reads a store. It may fail with CORRUPT, NEWER or OTHER_ACCOUNT. */
  static async open(store: Store, config: Config): Promise<Replica> {
    checkConfig(config);
    const account = await openAccount(store, `${config.user}#${config.device}`, config.migrations ?? []);
    const r = new State(config, store, account);
    const previews = new Map((await scanRecords<Message>(store, "p", "q")).map((m) => [m.timeline, m]));
    for (const t of await scanRecords<Timeline>(store, "t", "u")) {
      if (requiredFields.some((f) => typeof t[f] !== typeof blank[f])) throw corrupt("a timeline lacks a field");
      if (previews.has(t.id)) t.newest = previews.get(t.id);
      r.timelines.set(t.id, track(t, t));
    }
    r.outbox = await scanRecords<Operation>(store, "o", "p");
    for (const op of r.outbox) {
      if (!r.timelines.has(op.timeline)) throw corrupt("an operation lacks its timeline");
      if (op.state === "sending") Object.assign(op, { state: "unknown", maybe: true });
    }
    return new Replica(r);
  }

  /** The id of the user's inbox. */
  get inbox(): string {
    return this.#r.inbox;
  }

  /** Reports whether the device follows a timeline by itself: the inbox, and those of `pushes`. */
  isFeed(id: string): boolean {
    return this.#r.isFeed(id);
  }

  /** Reports whether an entry is a message: neither a revision entry, nor one that tells of a participation. */
  isMessage(entry: Message): boolean {
    return isMessage(this.#r, entry);
  }

  /** Returns the counts. */
  stats(): Stats {
    return { ...this.#r.stats };
  }

  /** Returns the state of a timeline, if the device knows it. */
  timeline(id: string): Timeline | undefined {
    return this.#r.timelines.get(id)?.saved;
  }

  /** Returns all timelines: the pinned ones and then the others, each with the newest message first. */
  timelines(): Timeline[] {
    const all = Array.from(this.#r.timelines.values(), (t) => t.saved!);
    return all.sort((a, b) =>
      Number(!a.pinned) - Number(!b.pinned) || b.activityMillis - a.activityMillis || compareText(a.id, b.id));
  }

  /** Returns the operations in their order. */
  outbox(): Operation[] {
    return this.#r.outbox.map((op) => ({ ...op }));
  }

  /** Returns the stored entries of an interval in order, revision entries too. */
  messages(id: string, within = span(1)): Promise<Message[]> {
    const t = this.#r.timelines.get(id);
    return this.#guarded(async () => (t ? this.#r.read(t, within) : []));
  }

  /** Returns what is stored of a window, and what has to be loaded for it if nobody has asked for that yet. */
  async window(id: string, last: number, count: number): Promise<[Window, Interval?]> {
    const t = this.#r.timelines.get(id) ?? track(newTimeline(id), newTimeline(id));
    const [window, page] = await this.#guarded(() => windowOf(this.#r, t, { last, count }));
    return page ? [window, span(page.first, page.last)] : [window];
  }

  /** Returns what is stored of a view with its counts. If it lacks something, a step asks for that. */
  async view(now: number, id: string, view: View): Promise<[Window, Output?]> {
    const t = this.#r.timelines.get(id) ?? track(newTimeline(id), newTimeline(id));
    const [window, wish] = await this.#guarded(() => viewOf(this.#r, t, view));
    return [window, wish && (await this.#step(now, wish))];
  }

  /** Stores the cluster's clock minus the device's, in milliseconds. Messages expire by the corrected clock. */
  setClockOffset(now: number, offset: number): Promise<Output> {
    return this.#step(now, (r) => setClockOffset(r, offset));
  }

  /** Says how far `now` is ahead of the device's clock, because that was set back. */
  clockWasSetBack(millis: number): void {
    this.#r.setBack = millis;
  }

  /** Reports whether a tick has to come before anything is shown. */
  mayHaveExpired(now: number): boolean {
    return clusterMillis(this.#r, now) >= this.#r.expiryDue;
  }

  /** Does what has become due. */
  tick(now: number): Promise<Output> {
    return this.#step(now, () => {});
  }

  /** Is welcomed for a gateway that does not know dialogs. */
  connected(now: number): Promise<Output> {
    return this.welcomed(now, {});
  }

  /** Says that a gateway has welcomed the device. It ends any earlier connection. */
  welcomed(now: number, welcome: Welcome): Promise<Output> {
    return this.#step(now, async (r) => {
      disconnect(r);
      r.link = new Link();
      r.gateway = { modern: false, previews: maxPreviews, unfollowed: [] };
      await addFeed(r, r.inbox, true);
      if (!r.config.withoutPushes) {
        await addFeed(r, r.deviceInbox, false);
        await addFeed(r, broadcast, true);
      }
      for (const t of r.timelines.values()) {
        Object.assign(t, noAccess);
        t.revised = undefined;
        r.pending.add(t);
      }
      r.link.knowsWithheld = !!welcome.knows_withheld;
      learnTags(r, !!welcome.knows_tags);
      beginListing(r, !!welcome.knows_dialogs);
    });
  }

  /** Says that the connection has ended. No frame of it may follow. */
  disconnected(now: number): Promise<Output> {
    return this.#step(now, disconnect);
  }

  /** Takes frames of the gateway. Answers must be in the order of their requests. News may be in any, or be lost. */
  receive(now: number, ...frames: GatewayFrame[]): Promise<Output> {
    return this.#step(now, async (r) => {
      if (!r.link) return;
      for (const f of frames) {
        const id = num(f.id);
        const answered = r.link.waiting.get(id);
        r.link.waiting.delete(id);
        await (id === 0 ? takeNews(r, f) : answered?.(f));
      }
    });
  }

  /** Sets the priority of a timeline. One that the device does not know yet arrives from its first message on. */
  async follow(now: number, id: string, priority: Priority): Promise<Output> {
    checkTimeline(id);
    const valid = Object.values(Priority).includes(priority) && id !== this.inbox;
    check(valid, "priority", "must be 0 to 2, and not be given for the inbox");
    return this.#step(now, async (r) => {
      const t = r.change(id) ?? (await r.create(id, 0));
      if (priority === Priority.OnScreen && t.priority !== priority && !r.isSynced(t)) {
        // Without a dialog, a receipt may have been lost, or the attributes changed.
        t.stale = true;
        t.unseen = true;
      }
      t.probed &&= t.priority > Priority.Background || r.isSynced(t);
      t.priority = priority;
      t.refused = t.unfollowable = false;
    });
  }

  /** Asks for older messages of a timeline that the device knows. The wish lasts until it is met. */
  async load(now: number, id: string, { first, last }: Interval): Promise<Output> {
    checkSeq("first", first);
    checkSeq("last", last);
    return this.#change(now, id, (t) => want(t, span(first, last)));
  }

  /** Moves the user's read mark forward, but not beyond complete. The cluster gets only the newest one. */
  async markRead(now: number, id: string, seq: number): Promise<Output> {
    checkSeq("seq", seq);
    return this.#change(now, id, (t) => {
      if (Math.min(seq, t.complete) <= t.read) return;
      t.read = Math.min(seq, t.complete);
      t.uncounted = true;
      endReminder(t);
    });
  }

  /** Moves the user's read mark for a tag forward on all devices, but not beyond complete. */
  async markTagRead(now: number, id: string, tag: string, seq: number): Promise<Output> {
    checkTags("tag", [tag]);
    checkSeq("seq", seq);
    return this.#step(now, (r) => markTagRead(r, id, tag, seq));
  }

  /** Moves the user's read mark back to before a message, on all devices. */
  async markUnread(now: number, id: string, seq: number): Promise<Output> {
    checkSeq("seq", seq);
    check(seq > 0, "seq", "must be the SeqId of the first message that is unread again");
    return this.#change(now, id, (t) => markUnread(t, seq));
  }

  /**
   * Changes the user's settings in a conversation on all devices. It fails, and changes nothing, if the update is
   * invalid, the device does not know the conversation, or the user has left it.
   */
  async updateDialog(now: number, id: string, update: DialogUpdate): Promise<Output> {
    checkUpdate(update);
    const unsent = unsentAfter(this.#r, id, update);
    return this.#change(now, id, (t) => {
      t.unsent = unsent;
    });
  }

  /** Takes the messages that a timeline has so far away from the user, on all devices. */
  clear(now: number, id: string): Promise<Output> {
    return this.#changeListed(now, id, (t) => clear(this.#r, t, false));
  }

  /** Is clear, and also takes the timeline out of the list on all devices until its next message. */
  hide(now: number, id: string): Promise<Output> {
    return this.#changeListed(now, id, (t) => clear(this.#r, t, true));
  }

  /**
   * Removes a timeline from the device, with its messages and its operations. The cluster is not told: a conversation
   * that the user still has comes back with the list or its next message.
   */
  forget(now: number, id: string): Promise<Output> {
    return this.#changeListed(now, id, (t) => forget(this.#r, t));
  }

  /** Sets consumed, unless that has moved away from where the consumer began. */
  markConsumed(now: number, id: string, from: number, to: number): Promise<Output> {
    return this.#change(now, id, (t) => {
      if (t.consumed === from) t.consumed = Math.min(to, t.complete);
    });
  }

  /**
   * Puts an operation into the outbox. It fails, and changes nothing, if the cluster would find it invalid or the
   * outbox has its id already. A timeline that the device does not know is followed in the background. With `salted`,
   * an append or an edit gets a salt among its attributes, as those of a Device do.
   */
  async submit(now: number, draft: Draft | ConditionalDraft, { salted = false } = {}): Promise<Output> {
    checkDraft(draft);
    if (operation(this.#r, draft.timeline, draft.id)) {
      throw new DeviceError("MESSAGE_ID_CONFLICT", `the outbox has ${JSON.stringify(draft.id)} already`);
    }
    return this.#step(now, async (r) => {
      if (!r.timelines.has(draft.timeline)) await r.create(draft.timeline, 0);
      replaceMute(r, draft);
      const prepared = draft.kind === "edit" ? await prepareEdit(r, draft) : draft;
      enqueue(r, salted && draft.kind !== "leave" ? await addSalt(r, prepared) : prepared);
    });
  }

  /**
   * Sends an operation again that has a reason, with the same id. After a conflict it expects the present revision.
   * After DIVERGED it does nothing: the target is no longer the same message.
   */
  retry(now: number, timeline: string, id: string): Promise<Output> {
    return this.#step(now, async (r) => {
      const op = operation(r, timeline, id);
      if (!op?.reason || op.reason === diverged) return;
      if (op.reason === conflict) op.expectedRevision = await knownRevision(r, op);
      delete op.detail;
      delete op.restored;
      requeue(r, Object.assign(op, { reason: "", attempts: 0, sinceMillis: now }));
    });
  }

  /** Takes an operation out of the outbox, unless it is sending. One that is sent or unknown may still arrive. */
  discard(now: number, timeline: string, id: string): Promise<Output> {
    return this.#step(now, (r) => {
      const op = operation(r, timeline, id);
      if (op && op.state !== "sending") remove(r, op);
    });
  }

  #change(now: number, id: string, change: (t: Tracked) => void | Promise<void>): Promise<Output> {
    return this.#step(now, (r) => {
      const t = r.change(id);
      return t && change(t);
    });
  }

  async #changeListed(now: number, id: string, change: (t: Tracked) => void | Promise<void>): Promise<Output> {
    check(!this.isFeed(id), "timeline", "must not be one that the device always follows");
    return this.#change(now, id, change);
  }

  /** After an exception, memory may be ahead of the store. Nothing of it may then be told or acknowledged. */
  async #guarded<T>(work: () => Promise<T>): Promise<T> {
    if (this.failed) throw this.failed;
    try {
      return await work();
    } catch (error) {
      throw (this.failed = asDeviceError(error, "STORE"));
    }
  }

  /** Runs one input, and all that follows from it, as one transaction. */
  #step(now: number, input: (r: State) => void | Promise<void>): Promise<Output> {
    const r = this.#r;
    return this.#guarded(async () => {
      r.now = now;
      r.out = { frames: [], events: [], changed: [] };
      r.batch = { deletes: [], puts: new Map() };
      await input(r);
      await reviewLifetimes(r);
      reviewMutes(r);
      for (const t of [...r.touched].sort((a, b) => compareText(a.id, b.id))) await settle(r, t);
      expire(r);
      if (r.mutesDue < Infinity) r.wakeAt(Math.max(r.mutesDue, now));
      if (r.link) await request(r);
      for (const [id, messages] of r.written) {
        for (const [seq, m] of messages) r.batch.puts.set(messageKey(id, seq), JSON.stringify(m));
      }
      r.touched.clear();
      r.written.clear();
      if (r.batch.puts.size + r.batch.deletes.length > 0) await r.store.commit(r.batch);
      return r.out;
    });
  }
}

async function addFeed(r: State, id: string, fromNow: boolean): Promise<void> {
  if (!r.timelines.has(id)) (await r.create(id, 0)).fromNow = fromNow;
  if (r.timelines.get(id)!.priority === Priority.Background) r.change(id)!.priority = Priority.Followed;
}

/** Draws the conclusions from what a step has done to a timeline, and stores it. */
async function settle(r: State, t: Tracked): Promise<void> {
  r.out.changed.push(t.id);
  if (!r.timelines.has(t.id)) return; // it was forgotten
  if (!t.left && isFarBehind(r, t, t.announced)) await skip(r, t);
  await dropUnreached(r, t);
  storePreview(r, t);
  if (t.floor !== t.saved?.floor) outdateMarks(t);
  await recount(r, t);
  if (t.left) settleLeft(r, t);
  t.stale &&= !r.isFeed(t.id);
  if (!t.saved && r.account.forgotten?.includes(t.id)) {
    setForgotten(r, t.id, false);
    relist(r); // only the whole list has its settings
  }
  settleDialog(r, t);
  const from = t.saved?.unread ?? 0;
  if (t.unread !== from) r.emit({ kind: "unread", timeline: t.id, from, to: t.unread });
  if (t.announced <= t.complete) t.holeSince = longAgo;
  else if (t.holeSince === longAgo) t.holeSince = t.lastPush = r.now;
  if (storedFields.some((field) => t[field] !== t.saved?.[field])) {
    const present = storedFields.filter((field) => t[field] !== undefined);
    t.saved = Object.fromEntries(present.map((field) => [field, t[field]])) as unknown as Timeline;
    r.batch.puts.set(timelineKey(t.id), JSON.stringify({ ...t.saved, newest: undefined }));
  }
  r.pending.add(t);
}
