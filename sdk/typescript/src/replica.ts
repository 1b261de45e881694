import { assemble, type Parts } from "./assemble.js";
import type { Progress } from "./config.js";
import { combine } from "./dialog.js";
import { takeAnswer, takeNews } from "./dispatch.js";
import { compareText, num } from "./encoding.js";
import { asDeviceError, DeviceError } from "./errors.js";
import { span, type Interval } from "./intervals.js";
import { outdated } from "./operation.js";
import { reweigh } from "./parts/ledger/bytes.js";
import { refuse, renew } from "./parts/ledger/changes.js";
import { reviewConversations } from "./parts/ledger/conversations.js";
import { Ledger } from "./parts/ledger/ledger.js";
import { broadcast, frozen, noAccess, track, want, type Tracked } from "./parts/ledger/tracked.js";
import { recount } from "./parts/ledger/unread.js";
import { outdateMarks, unsentFollowing } from "./parts/ledger/viewing.js";
import { markUnread } from "./parts/marks/marks.js";
import { withdraw } from "./parts/outbox/amending.js";
import { finishEdits } from "./parts/outbox/done.js";
import { admit, submit } from "./parts/outbox/submit.js";
import { setFollowing } from "./parts/threads/threads.js";
import { progressOf } from "./progress.js";
import { request, requestWithHello } from "./requests.js";
import { checkUpdate } from "./shapes.js";
import { spread } from "./spread.js";
import { openAccount, type Store } from "./store.js";
import { threadOf } from "./tags.js";
import {
  newTimeline, Priority, type ConditionalDraft, type Config, type DialogUpdate, type Draft, type MergingDraft,
  type Operation, type Output, type Stats, type TimedDraft, type Timeline, type Usage, type View, type Window,
} from "./timeline.js";
import { check, checkConfig, checkSeq, checkTags, checkTimeline } from "./validate.js";
import type { GatewayFrame, Message, Welcome } from "./wire.js";

type Work = (p: Parts) => void | Promise<void>;

/**
 * Replica is the protocol of one device, without a connection or a clock. Each method that takes `now`, in
 * milliseconds, is one step and one transaction. Await each call before the next. After an error of its store all
 * steps fail: open it again.
 * @internal Apps use a Device. A Replica stays exported for the programs that drive it themselves.
 */
export class Replica {
  /** The error of the store, if there was one. */
  failed?: DeviceError;
  readonly #parts: Parts;

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Reads a store. It may fail with CORRUPT, NEWER or OTHER_ACCOUNT. */
  static async open(store: Store, config: Config): Promise<Replica> {
    checkConfig(config);
    const reader = `${config.user}#${config.device}`;
    const account = await openAccount(store, reader, config.migrations ?? [], config.adoptCopy);
    const parts = assemble(new Ledger(config, store, account));
    await parts.ledger.load();
    await parts.outbox.load();
    await parts.blocks.load();
    parts.copies.load();
    return new Replica(parts);
  }

  /** Shifts the long delays of reports. Only a Device calls it. */
  [spread](): this {
    this.#parts.link.spread();
    return this;
  }

  /** The id of the user's inbox. */
  get inbox(): string {
    return this.#parts.ledger.inbox;
  }

  /** The stored offset of the cluster's clock, in milliseconds. */
  get clockOffset(): number {
    return this.#parts.ledger.account.offsetMillis ?? 0;
  }

  /** Reports whether the device follows a timeline by itself: the inbox, and those of `pushes`. */
  isFeed(id: string): boolean {
    return this.#parts.ledger.isFeed(id);
  }

  /** Reports whether an entry is a message: neither a revision entry, nor one that tells of a participation. */
  isMessage(entry: Message): boolean {
    return this.#parts.ledger.isMessage(entry);
  }

  /** Returns the counts. */
  stats(): Stats {
    return { ...this.#parts.ledger.stats };
  }

  /** Returns the state of a timeline, if the device knows it. */
  timeline(id: string): Timeline | undefined {
    return this.#parts.ledger.timelines.get(id)?.saved;
  }

  /** Returns all timelines: the pinned ones and then the others, each with the newest message first. */
  timelines(): Timeline[] {
    const all = Array.from(this.#parts.ledger.timelines.values(), (t) => t.saved!);
    // The cluster's list goes by nanoseconds.
    const fraction = (t: Timeline) => parseFloat(t.newest?.server_time?.slice(19) ?? "") || 0;
    return all.sort((a, b) =>
      Number(!a.pinned) - Number(!b.pinned) || b.activityMillis - a.activityMillis || fraction(b) - fraction(a) ||
      compareText(a.id, b.id));
  }

  /** Returns the users that the user has blocked, in byte order. */
  blocks(): string[] {
    return this.#parts.blocks.users();
  }

  /** Returns the operations in their order. */
  outbox(): Operation[] {
    return this.#parts.outbox.operations.map((op) => ({ ...op }));
  }

  /** Returns the stored entries of an interval in order, revision entries too. */
  messages(id: string, within = span(1)): Promise<Message[]> {
    const t = this.#parts.ledger.timelines.get(id);
    return this.#guarded(async () => (t ? this.#parts.ledger.read(t, within) : []));
  }

  /** Returns what is stored of a window, and what has to be loaded for it if nobody has asked for that yet. */
  async window(id: string, last: number, count: number): Promise<[Window, Interval?]> {
    const t = this.#parts.ledger.timelines.get(id) ?? track(newTimeline(id), newTimeline(id));
    const [window, page] = await this.#guarded(() => this.#parts.views.windowOf(t, { last, count }));
    return page ? [window, span(page.first, page.last)] : [window];
  }

  /** Returns what is stored of a view with its counts. If it lacks something, a step asks for that. */
  async view(now: number, id: string, view: View): Promise<[Window, Output?]> {
    const t = this.#parts.ledger.timelines.get(id) ?? track(newTimeline(id), newTimeline(id));
    const [window, wish] = await this.#guarded(() => this.#parts.views.viewOf(t, view));
    this.#parts.space.keepWindow(view, window);
    return [window, wish && (await this.#step(now, wish))];
  }

  /** Stores the cluster's clock minus the device's, in milliseconds. Messages expire by the corrected clock. */
  setClockOffset(now: number, offset: number): Promise<Output> {
    return this.#step(now, (p) => p.expiry.setClockOffset(offset));
  }

  /** Says how far `now` is ahead of the device's clock, because that was set back. */
  clockWasSetBack(millis: number): void {
    this.#parts.ledger.setBack = millis;
  }

  /** Reports whether a tick has to come before anything is shown. */
  mayHaveExpired(now: number): boolean {
    return this.#parts.expiry.isDue(now);
  }

  /** Does what has become due. */
  tick(now: number): Promise<Output> {
    return this.#step(now, () => {});
  }

  /** Says that a gateway has welcomed the device. It ends any earlier connection. */
  connected(now: number): Promise<Output> {
    return this.#step(now, (p) => beginLink(p, false));
  }

  /** Is connected: nothing in a welcome changes what a replica does. */
  welcomed(now: number, welcome: Welcome): Promise<Output>;
  welcomed(now: number): Promise<Output> {
    return this.connected(now);
  }

  /**
   * Takes the place of connected if the gateway speaks version 2. Send its frames with the hello. A Replica gives and
   * takes single frames, and knows no envelopes.
   */
  hello(now: number): Promise<Output> {
    // Hellos that get no answer must not use up the attempts of the outbox.
    const refused = this.#parts.link.v2 && !this.#parts.link.answered;
    return this.#step(now, (p) => beginLink(p, true), (p) => {
      requestWithHello(p);
      if (!refused && !p.copies.unsure) p.sender.sendWithHello();
    });
  }

  /** Reports the marks that wait, in version 2. With confirm, it asks the gateway to confirm them at once. */
  flush(now: number, confirm: boolean): Promise<Output> {
    return this.#step(now, (p) => p.reports.flush(confirm));
  }

  /** Reports whether the device has asked for a confirmation that has yet to come. */
  awaitsConfirmation(): boolean {
    return this.#parts.reports.awaitsConfirmation();
  }

  /** Says that the connection has ended. No frame of it may follow. */
  disconnected(now: number): Promise<Output> {
    return this.#step(now, endLink);
  }

  /** Takes frames of the gateway. Answers must be in the order of their requests. News may be in any, or be lost. */
  receive(now: number, ...frames: GatewayFrame[]): Promise<Output> {
    return this.#step(now, async (p) => {
      if (!p.link.up) return;
      for (const f of frames) await (num(f.id) === 0 ? takeNews(p, f) : takeAnswer(p, f));
    });
  }

  /** Sets the priority of a timeline. One that the device does not know yet arrives from its first message on. */
  async follow(now: number, id: string, priority: Priority): Promise<Output> {
    checkTimeline(id);
    const valid = Object.values(Priority).includes(priority) && id !== this.inbox;
    check(valid, "priority", "must be 0 to 2, and not be given for the inbox");
    return this.#step(now, async (p) => {
      const t = p.ledger.change(id) ?? (await p.ledger.create(id, 0));
      if (priority === Priority.OnScreen && t.priority !== priority && !p.ledger.isSynced(t)) {
        // Without a dialog, a receipt may have been lost, or the attributes changed.
        t.stale = true;
        t.unseen = true;
      }
      t.probed &&= t.priority > Priority.Background || p.ledger.isSynced(t);
      t.priority = priority;
      t.refused = t.unfollowable = false;
    });
  }

  /** Asks for older messages of a timeline that the device knows. The wish lasts until it is met. */
  async load(now: number, id: string, { first, last }: Interval): Promise<Output> {
    checkSeq("first", first);
    checkSeq("last", last);
    return this.#stepIn(now, id, (p) => {
      const t = p.ledger.change(id)!;
      want(t, span(first, last));
      p.space.keepLoaded(t, span(first, last));
    });
  }

  /** Moves the user's read mark forward, but not beyond what the device has. The cluster gets only the newest one. */
  async markRead(now: number, id: string, seq: number): Promise<Output> {
    return this.#mark(now, id, seq, (p) => p.marks.markRead(id, seq));
  }

  /** Is markRead, but leaves the replies in collapsed threads unread. */
  async markMainRead(now: number, id: string, seq: number): Promise<Output> {
    return this.#mark(now, id, seq, (p) => p.marks.markMainRead(id, seq));
  }

  /** Follows a collapsed thread on all devices, or leaves it. */
  async setFollowing(now: number, id: string, root: number, following: boolean): Promise<Output> {
    const known = this.timeline(id);
    check(!!known?.threads && !known.left, "timeline", "must be a conversation of the user with collapsed threads");
    checkSeq("root", root);
    check(root > 0 && root <= known!.announced, "root", "must be the SeqId of a message");
    return this.#change(now, id, (t) => setFollowing(t, root, following));
  }

  /** Blocks another user on all devices, or unblocks it. It fails, and changes nothing, beyond 1,000 users. */
  async setBlocked(now: number, user: string, blocked: boolean): Promise<Output> {
    this.#parts.blocks.check(user, blocked);
    return this.#step(now, (p) => p.blocks.set(user, blocked));
  }

  /** Moves the user's read mark for a tag forward on all devices, but not beyond complete. */
  async markTagRead(now: number, id: string, tag: string, seq: number): Promise<Output> {
    checkTags("tag", [tag]);
    return this.#mark(now, id, seq, (p) => p.tagMarks.markTagRead(id, tag, seq));
  }

  /** Moves the user's read mark back to before a message, on all devices. */
  async markUnread(now: number, id: string, seq: number): Promise<Output> {
    checkSeq("seq", seq);
    check(seq > 0, "seq", "must be the SeqId of the first message that is unread again");
    return this.#stepIn(now, id, ({ ledger }) =>
      this.timeline(id)!.left ? refuse(ledger, id, outdated) : markUnread(ledger.change(id)!, seq));
  }

  /**
   * Changes the user's settings in a conversation on all devices. It fails, and changes nothing, if the update is
   * invalid, the device does not know the conversation, or the user has left it.
   */
  async updateDialog(now: number, id: string, update: DialogUpdate): Promise<Output> {
    checkUpdate(update);
    const unsent = this.#parts.settings.unsentAfter(id, update);
    return this.#change(now, id, (t) => {
      t.unsent = unsent;
      renew(t, { settings: combine({}, update) });
    });
  }

  /** Takes the messages that a timeline has so far away from the user, on all devices. */
  async clear(now: number, id: string): Promise<Output> {
    this.#checkNoFeed(id);
    return this.#stepIn(now, id, (p) => p.marks.clear(p.ledger.change(id)!, false, p.outbox.waiting(id)));
  }

  /** Is clear, and also takes the timeline out of the list on all devices until its next message. */
  async hide(now: number, id: string): Promise<Output> {
    this.#checkNoFeed(id);
    return this.#stepIn(now, id, (p) => p.marks.clear(p.ledger.change(id)!, true, p.outbox.waiting(id)));
  }

  /**
   * Removes a timeline from the device, with its messages and its operations. The cluster is not told: a conversation
   * that the user still has comes back with the list or its next message.
   */
  async forget(now: number, id: string): Promise<Output> {
    this.#checkNoFeed(id);
    return this.#change(now, id, (t) => this.#parts.resets.forget(t));
  }

  /** Removes the messages of a timeline from this device alone. It fails if the cluster may not give them again. */
  async evict(now: number, id: string): Promise<Output> {
    const known = this.#parts.ledger.timelines.get(id);
    const objection = known ? this.#parts.space.objection(known) : "";
    check(!objection, "timeline", objection);
    return this.#change(now, id, (t) => this.#parts.space.evict(t));
  }

  /** Returns what the stored entries take. */
  usage(): Promise<Usage> {
    return this.#guarded(() => this.#parts.space.usage());
  }

  /** Spares the entries after `consumed` from eviction, in the timelines with a prefix. */
  keepUnconsumed(prefix: string): void {
    this.#parts.space.consumed.add(prefix);
  }

  /** Returns how far the replica is with the cluster. */
  progress(): Progress {
    return progressOf(this.#parts);
  }

  /** Sets consumed, unless that has moved away from where the consumer began. */
  markConsumed(now: number, id: string, from: number, to: number): Promise<Output> {
    return this.#change(now, id, (t) => {
      if (t.consumed === from) t.consumed = Math.min(to, t.complete);
    });
  }

  /**
   * Puts an operation into the outbox. It fails, and changes nothing, if the cluster would find it invalid or the
   * outbox has its id with other content. A timeline that the device does not know is followed in the background. With
   * `salted`, an append or an edit gets a salt among its attributes, as those of a Device do.
   */
  async submit(
    now: number, draft: Draft | ConditionalDraft | TimedDraft | MergingDraft, { salted = false } = {},
  ): Promise<Output> {
    const admitted = await admit(this.#parts, now, draft, (read) => this.#guarded(read));
    return this.#step(now, async (p) => {
      if (!admitted) return;
      const t = p.ledger.timelines.get(draft.timeline) ?? (await p.ledger.create(draft.timeline, 0));
      p.settings.replaceMute(admitted);
      const root = draft.kind === "append" ? threadOf(draft) : 0;
      if (unsentFollowing(t, root) === false) setFollowing(p.ledger.change(t.id)!, root, true); // a reply ends a leave
      await submit(p, t, admitted, salted);
    });
  }

  /** Sends an operation again that has a reason, with the same id. After a conflict it expects the new revision. */
  retry(now: number, timeline: string, id: string): Promise<Output> {
    return this.#step(now, (p) => p.outbox.retry(timeline, id));
  }

  /** Takes an operation out of the outbox, if it is still there. A message that still arrives is recalled. */
  discard(now: number, timeline: string, id: string): Promise<Output> {
    return this.#step(now, (p) => {
      const op = p.outbox.operation(timeline, id);
      if (op) withdraw(p.ledger, p.outbox, op);
    });
  }

  /**
   * Runs a step that needs a timeline. Without it, the app gets an event and no error: a screen may always be a little
   * ahead of the list or behind it, and apps do not wait for such calls.
   */
  #stepIn(now: number, id: string, input: Work): Promise<Output> {
    return this.#step(now, (p) => (this.timeline(id) ? input(p) : refuse(p.ledger, id, "UNKNOWN_TIMELINE")));
  }

  /** An empty window has the SeqId 0, which asks for nothing. */
  #mark(now: number, id: string, seq: number, input: Work): Promise<Output> {
    checkSeq("seq", seq);
    return seq > 0 ? this.#stepIn(now, id, input) : this.#step(now, input);
  }

  #change(now: number, id: string, change: (t: Tracked) => void | Promise<void>): Promise<Output> {
    return this.#step(now, (p) => {
      const t = p.ledger.change(id);
      return t && change(t);
    });
  }

  #checkNoFeed(id: string): void {
    check(!this.isFeed(id), "timeline", "must not be one that the device always follows");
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
  #step(now: number, input: Work, send: Work = request): Promise<Output> {
    const p = this.#parts;
    return this.#guarded(async () => {
      p.ledger.begin(now);
      const formerPushes = p.copies.adopt();
      if (formerPushes) p.resets.forget(formerPushes);
      await input(p);
      await p.stream.release();
      await p.dialogs.review();
      await reviewConversations(p.ledger);
      await p.expiry.reviewLifetimes();
      await p.space.review();
      if (p.outbox.takeMuteChange()) p.settings.outdate();
      p.settings.reviewMutes();
      for (const t of [...p.ledger.touched].sort((a, b) => compareText(a.id, b.id))) await settle(p, t);
      p.outbox.expire();
      if (p.outbox.takeMuteChange()) p.settings.outdate();
      p.settings.wake();
      if (p.link.up) await send(p);
      p.link.fence();
      return p.ledger.commit();
    });
  }
}

async function addFeed(p: Parts, id: string, fromNow: boolean): Promise<void> {
  if (!p.ledger.timelines.has(id)) (await p.ledger.create(id, 0)).fromNow = fromNow;
  if (p.ledger.timelines.get(id)!.priority === Priority.Background) p.ledger.change(id)!.priority = Priority.Followed;
}

/** Draws the conclusions from what a step has done to a timeline, and stores it. */
async function settle(p: Parts, t: Tracked): Promise<void> {
  if ((p.ledger.timelines.get(t.id) ?? t) !== t) return; // it was forgotten, and a held entry has brought it back
  p.ledger.out.changed.push(t.id);
  if (!p.ledger.timelines.has(t.id)) return; // it was forgotten
  await p.catchUps.skipBlindly(t);
  await p.stream.dropUnreached(t);
  if (t.clearedIds && !frozen(t)) await p.marks.clearArrived(t, p.outbox.waiting(t.id));
  p.ledger.storePreview(t);
  if (t.floor !== t.saved?.floor) outdateMarks(t);
  await recount(p.ledger, t);
  await p.threads.settleThreads(t);
  t.newestBlocked = p.blocks.has(t.newest?.sender) || undefined;
  p.outbox.forgetSent(t);
  await finishEdits(p.ledger, p.outbox, t);
  if (t.left) p.resets.settleLeft(t);
  t.stale &&= !p.ledger.isFeed(t.id);
  if (!t.saved && p.ledger.account.forgotten?.includes(t.id)) {
    p.link.setForgotten(t.id, false);
    p.link.relist(); // only the whole list has its settings
  }
  p.settings.settleDialog(t);
  const from = t.saved?.unread ?? 0;
  if (t.unread !== from) p.ledger.emit({ kind: "unread", timeline: t.id, from, to: t.unread });
  p.holes.settle(t);
  await reweigh(p.ledger.store, t, p.ledger.writtenIn(t));
  p.ledger.save(t);
  p.ledger.pending.add(t);
}

async function beginLink(p: Parts, v2: boolean): Promise<void> {
  endLink(p);
  p.link.connect(v2);
  p.subscriptions.reset();
  p.channels.reset();
  p.marks.reset();
  p.reports.reset();
  p.ledger.hasDialog.clear();
  p.ledger.unknownSources.clear();
  await addFeed(p, p.ledger.inbox, true);
  if (!p.ledger.config.withoutPushes) {
    await addFeed(p, p.ledger.deviceInbox, false);
    await addFeed(p, broadcast, true);
  }
  for (const t of p.ledger.timelines.values()) {
    Object.assign(t, noAccess);
    p.holes.endPull(t);
    p.ledger.pending.add(t);
  }
  p.dialogs.beginListing();
}

function endLink(p: Parts): void {
  p.link.up = false;
  p.audiences.disconnect();
  p.outbox.disconnect();
}
