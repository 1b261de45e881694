import { checkCall } from "./calls.js";
import { toBase64 } from "./encoding.js";
import type { Engine, Handler, Marks, Refused, Results, Status, Unsubscribe } from "./engine.js";
import { unlessRefused, type DeviceError } from "./errors.js";
import type { Interval } from "./intervals.js";
import { LifeCycle } from "./lifecycle.js";
import { Throttle } from "./live/typing.js";
import { attributesOf, type Content, type Options, type Submission, type SyncOptions } from "./options.js";
import { randomId } from "./platform.js";
import { Runtime } from "./runtime.js";
import {
  checkContent, checkInterval, checkOptions, checkSubmission, checkSyncOptions, checkUpdate, checkView, checkWatch,
} from "./shapes.js";
import { sync } from "./sync.js";
import type { Thread } from "./thread.js";
import {
  silentAttribute, type DialogUpdate, type NotificationLevel, type Operation, Priority, type Stats, type Timeline,
  type Usage, type View, type Window,
} from "./timeline.js";
import { check, checkSeq, checkSignal, checkText, checkTimeline } from "./validate.js";
import type { Totals } from "./views.js";
import type { DeviceFrame, GatewayFrame, Message, SearchRequest, SearchResponse } from "./wire.js";

/**
 * Device keeps a replica connected. The methods that change something resolve when it is stored, and work offline.
 * An observer is called soon with the present state, and again after changes, until it is unsubscribed or the device
 * fails. Nobody may change the objects that a Device hands out.
 */
export class Device {
  /** The id of the user's inbox. */
  readonly inbox: string;
  /**
   * The id of the timeline with the user's settings. The type of a message is the name of a setting, and the last one
   * counts. Follow it to get those of the other devices.
   */
  readonly settings: string;
  readonly #user: string;
  readonly #engine: Engine;
  readonly #typing = new Throttle();

  /** @internal Use `Device.open` or `openShared`. */
  constructor(user: string, engine: Engine) {
    this.inbox = "inbox/" + user;
    this.settings = "settings/" + user;
    this.#user = user;
    this.#engine = engine;
  }

  /** Reads the store, and connects in the background. It may fail with CORRUPT, NEWER or OTHER_ACCOUNT. */
  static async open(options: Options): Promise<Device> {
    checkOptions(options);
    const open = (offline?: boolean) => Runtime.open({ ...options, offline });
    return new Device(options.user, new LifeCycle(await open(options.offline), open, options.store));
  }

  /** Appends a message to a timeline and the inboxes of its recipient set, and returns its id. */
  async send(timeline: string, content: Content): Promise<string> {
    checkContent(content);
    return this.submit({ ...content, kind: "append", timeline });
  }

  /**
   * Changes what the content names. The message keeps its type, its payload and all other attributes. An empty value
   * removes its attribute. It fails unless the device has the message, and is rejected if that was changed meanwhile.
   */
  async edit(timeline: string, seq: number, content: Content): Promise<string> {
    checkContent(content);
    return this.submit({ ...content, kind: "edit", timeline, target: seq });
  }

  /**
   * Is edit for a message that is named by its id, and may still be in the outbox. That message is then sent with the
   * new content, also if it has failed. If the cluster has the old content already, an edit with the returned id
   * follows. It fails unless the outbox or the newest 256 stored entries have the message.
   */
  async amend(timeline: string, messageId: string, content: Content): Promise<string> {
    checkContent(content);
    return this.submit({ ...content, kind: "edit", timeline, targetId: messageId });
  }

  /** Takes the content of a message away for good. */
  recall(timeline: string, seq: number): Promise<string> {
    return this.submit({ kind: "recall", timeline, target: seq });
  }

  /** Gives a reaction to a message, by way of the outbox. Windows show it at once. The user counts once for a key. */
  react(timeline: string, seq: number, key: string): Promise<string> {
    return this.#react("react", timeline, seq, key);
  }

  /** Takes a reaction back, also one that another device of the user has given. */
  unreact(timeline: string, seq: number, key: string): Promise<string> {
    return this.#react("unreact", timeline, seq, key);
  }

  async #react(verb: string, timeline: string, seq: number, key: string): Promise<string> {
    checkSeq("seq", seq);
    checkText("key", key, 64);
    // By the type, apps that ignore tags leave reactions out.
    return this.send(timeline, { type: "reaction", tags: [`${verb}/${seq}/${key}`] });
  }

  /** Removes the user from the participants, after the operations before it. The event "left" follows. */
  leave(timeline: string): Promise<string> {
    return this.submit({ kind: "leave", timeline });
  }

  /** Changes a setting. */
  set(name: string, value: string | Uint8Array): Promise<string> {
    return this.send(this.settings, { type: name, payload: value });
  }

  /**
   * Returns a submission with its id and its client time. Submitting that again, also after a restart, sends nothing
   * twice. So an app can note it at once, and submit it again if the page was closed before `submit` has resolved.
   */
  prepare(given: Submission): Submission & { id: string; clientTime: string } {
    checkSubmission(given);
    const now = given.kind === "append" ? new Date(Date.now() + this.#engine.clockOffset).toISOString() : "";
    return { ...given, id: given.id || randomId(), clientTime: given.clientTime || now };
  }

  /**
   * Puts an operation into the outbox, and returns its id. It fails if the cluster would find it invalid.
   *
   * It adds a salt to an append or an edit, so that nobody can confirm a guess of the content after a recall. The salt
   * needs 35 of the 4,096 bytes for attributes, and is left out if they have no room. No Device shows salts to its app.
   */
  async submit(submission: Submission): Promise<string> {
    const given = this.prepare(submission);
    const replace = given.replace || (given.kind === "edit" && given.merge === false);
    const merge = given.merge || (given.kind === "edit" && !replace); // a tab of 0.6 merges only on request
    const payload = merge && (given.payload ?? null) === null ? undefined : toBase64(given.payload ?? "");
    const attributes = attributesOf(given);
    if (given.kind === "append" && !(silentAttribute in attributes)) this.#typing.reset(given.timeline);
    await this.#engine.run("submit", { ...given, payload, attributes, merge, replace });
    return given.id;
  }

  /** Sends an operation again that has a reason, with the same id. After DIVERGED, the event "refused" follows. */
  retry(timeline: string, id: string): Promise<void> {
    return this.#engine.run("retry", timeline, id);
  }

  /** Takes an operation out of the outbox, if it is still there. A message that still arrives is recalled. */
  discard(timeline: string, id: string): Promise<void> {
    return this.#engine.run("discard", timeline, id);
  }

  /**
   * Sets the priority of a timeline. One that the device does not know yet arrives from its first message on. Of
   * several tabs, the one with the highest priority counts.
   */
  async follow(timeline: string, priority: Priority): Promise<void> {
    checkTimeline(timeline);
    const valid = Object.values(Priority).includes(priority) && timeline !== this.inbox;
    check(valid, "priority", "must be 0 to 2, and not be given for the inbox");
    return this.#engine.run("follow", timeline, priority);
  }

  /** Asks for older messages of a timeline that the device knows. */
  async load(timeline: string, wanted: Interval): Promise<void> {
    checkInterval(wanted);
    return this.#engine.run("load", timeline, wanted);
  }

  /** Moves the user's read mark forward, but not beyond what the device has. It covers collapsed threads too. */
  markRead(timeline: string, seq: number): Promise<void> {
    return this.#engine.run("markRead", timeline, seq);
  }

  /** Is markRead, but leaves the replies in collapsed threads unread. markTagRead marks those. */
  markMainRead(timeline: string, seq: number): Promise<void> {
    return this.#engine.run("markMainRead", timeline, seq);
  }

  /** Has the later replies of a thread count and notify. It fails unless the conversation has collapsed threads. */
  followThread(timeline: string, root: number): Promise<void> {
    return this.#engine.run("setFollowing", timeline, root, true);
  }

  /** Takes a collapsed thread out of counts and notifications, until the user replies or is mentioned by name. */
  leaveThread(timeline: string, root: number): Promise<void> {
    return this.#engine.run("setFollowing", timeline, root, false);
  }

  /**
   * Blocks a user on all devices. This one drops its signals and flags its messages at once. It fails beyond 1,000
   * users. If the cluster does not take the block, the event "refused" follows with the timeline `settings`.
   */
  block(user: string): Promise<void> {
    return this.#engine.run("setBlocked", user, true);
  }

  /** Ends a block on all devices. */
  unblock(user: string): Promise<void> {
    return this.#engine.run("setBlocked", user, false);
  }

  /** Moves the user's read mark for a tag forward on all devices. The mark of the conversation stays. */
  markTagRead(timeline: string, tag: string, seq: number): Promise<void> {
    return this.#engine.run("markTagRead", timeline, tag, seq);
  }

  /** Moves the user's read mark back to before a message, on all devices. */
  markUnread(timeline: string, seq: number): Promise<void> {
    return this.#engine.run("markUnread", timeline, seq);
  }

  /**
   * Changes the user's settings in a conversation on all devices. It fails if the device does not know the
   * conversation, or the user has left it. If the cluster does not take the update, the event "refused" follows.
   */
  async updateDialog(timeline: string, update: DialogUpdate): Promise<void> {
    checkUpdate(update);
    return this.#engine.run("updateDialog", timeline, { ...update, attributes: { ...update.attributes } });
  }

  /** Takes a conversation out of the badge and of notifications, or ends that. */
  mute(timeline: string, muted: boolean): Promise<void> {
    return this.#setAll(timeline, { muted });
  }

  /** Mutes a conversation until a time, in milliseconds since 1970. One that has passed ends the mute. */
  muteUntil(timeline: string, millis: number): Promise<void> {
    return this.#setAll(timeline, { muted: millis !== 0, mutedUntilMillis: millis });
  }

  /** Says which messages of a conversation notify. Each level but "everything" mutes it, until a time if given. */
  setNotificationLevel(timeline: string, level: NotificationLevel, untilMillis = 0): Promise<void> {
    const muted = level !== "everything";
    return this.#setAll(timeline, { muted, notificationLevel: level, mutedUntilMillis: untilMillis });
  }

  /** Puts a conversation before the others in the list, or ends that. */
  pin(timeline: string, pinned: boolean): Promise<void> {
    return this.#setAll(timeline, { pinned });
  }

  /** Sets or ends a reminder. Unlike markUnread, it moves no read mark. It ends when that rises. */
  setMarkedUnread(timeline: string, markedUnread: boolean): Promise<void> {
    return this.#setAll(timeline, { markedUnread });
  }

  /** Sets some of a timeline's dialogAttributes. An empty value removes its key. */
  setDialogAttributes(timeline: string, attributes: Record<string, string>): Promise<void> {
    return this.#setAll(timeline, { attributes });
  }

  /** An argument that was left out would otherwise change nothing, without a word. */
  async #setAll(timeline: string, update: DialogUpdate): Promise<void> {
    checkUpdate(update, Object.keys(update));
    return this.updateDialog(timeline, update);
  }

  /**
   * Takes the messages that a timeline has so far away from the user, on all devices. The messages that wait in the
   * outbox are still sent, and then cleared too, unless another message comes before them.
   */
  clear(timeline: string): Promise<void> {
    return this.#engine.run("clear", timeline);
  }

  /**
   * Is clear, and takes the timeline out of each device's list until its next message: "delete for me". A failed
   * operation keeps it in this device's list, until that is discarded.
   */
  hide(timeline: string): Promise<void> {
    return this.#engine.run("hide", timeline);
  }

  /**
   * Removes a timeline from the device, with its messages and its operations. The cluster is not told: a conversation
   * that the user still has comes back with the list or its next message.
   */
  forget(timeline: string): Promise<void> {
    return this.#engine.run("forget", timeline);
  }

  /** Removes the messages of a timeline from this device alone. It fails if the cluster may not give them again. */
  async evict(timeline: string): Promise<void> {
    checkTimeline(timeline);
    return this.#engine.run("evict", timeline);
  }

  /** Returns the bytes that the stored messages take, in all and by timeline. */
  usage(): Promise<Usage> {
    return this.#engine.run("usage");
  }

  /**
   * Replaces the users whose presence, and the timelines whose receipts, this tab wants as events of the kind "news".
   * It fails, and changes nothing, past the limits of `presence` and `receipts`.
   */
  async watch(presence: string[], receipts: string[]): Promise<void> {
    checkWatch(presence, receipts);
    return this.#engine.run("watch", [...presence], [...receipts]);
  }

  /**
   * Sends a request that is not stored, such as `{signal: …}` or `{list_cursors: …}`, and returns its answer, which
   * may be a problem. It fails with OFFLINE unless there is a connection, and that lasts. A malformed request fails
   * with INVALID_ARGUMENT.
   */
  async call(request: DeviceFrame): Promise<GatewayFrame> {
    checkCall(request);
    return this.#engine.run("call", request);
  }

  /** Searches what the user may read. It fails with OFFLINE, or with UNSUPPORTED at a gateway without --search. */
  async search(request: SearchRequest): Promise<SearchResponse> {
    checkCall({ search: request });
    return this.#engine.run("search", request);
  }

  /** Says whether the user is typing. Call it at each keystroke: it sends few signals, and none offline. */
  async setTyping(timeline: string, typing: boolean): Promise<void> {
    checkTimeline(timeline);
    check(typeof typing === "boolean", "typing", "must be true or false");
    const type = this.#typing.next(timeline, typing);
    if (!type) return;
    await this.signal(timeline, type).catch((error: DeviceError) => {
      this.#typing.reset(timeline);
      if (error.reason !== "OFFLINE") throw error;
    });
  }

  /**
   * Tells those who follow a timeline something that is not stored, such as that the user is typing. It may be lost,
   * and nothing tells of a refusal. It fails with OFFLINE unless there is a connection.
   */
  async signal(timeline: string, type: string, payload: string | Uint8Array = ""): Promise<void> {
    checkContent({ type, payload });
    const signal = { timelines: [timeline], sender: this.#user, type, payload: toBase64(payload) };
    checkSignal(timeline, type, signal.payload);
    await this.#engine.run("call", { signal }, true);
  }

  /**
   * With false, reports the marks that wait, and disconnects until further notice. With true, connects again at once.
   */
  setOnline(online: boolean): Promise<void> {
    return this.#engine.run("setOnline", online);
  }

  /**
   * Resolves when the device has all that the cluster had at the call, and the cluster has the outbox, the marks and
   * the settings. Operations with a reason do not count. It waits while the device connects, and fails with
   * DEADLINE_EXCEEDED, CANCELLED, OFFLINE, SUSPENDED, or the error of a status in which the device does not connect.
   */
  async sync(options: SyncOptions = {}): Promise<void> {
    checkSyncOptions(options);
    return sync(this.#engine, options);
  }

  /** Gives up the connection, all timers and all locks. Observers stay, and calls fail with SUSPENDED. */
  async suspend(): Promise<void> {
    return this.#engine.suspend!();
  }

  /** Reads the store anew, and goes on. If it fails, the device stays suspended. */
  async resume(): Promise<void> {
    return this.#engine.resume!();
  }

  /** Returns what the replica has counted since it last read the store. */
  stats(): Promise<Stats> {
    return this.#engine.run("stats");
  }

  /** Returns the stored messages of a timeline in order, without revision entries. It fetches nothing. */
  async messages(timeline: string, within?: Interval): Promise<Message[]> {
    if (within !== undefined) checkInterval(within);
    return this.#engine.run("messages", timeline, within);
  }

  /** Observes the connection. */
  status(observer: (status: Status) => void): Unsubscribe {
    return this.#engine.observe({ of: "status" }, observer);
  }

  /** Observes the operations that no timeline has yet. */
  outbox(observer: (operations: Operation[]) => void): Unsubscribe {
    return this.#engine.observe({ of: "outbox" }, observer);
  }

  /**
   * Observes the list of conversations: those that the user has or has left, and other timelines with messages or
   * operations. It leaves out the inbox, `pushes`, the settings, and hidden ones without a later message or a failed
   * operation. The pinned ones come before the others, each with the newest message first.
   */
  timelines(observer: (timelines: Timeline[]) => void): Unsubscribe {
    return this.#engine.observe({ of: "timelines" }, observer);
  }

  /** Observes the followed threads with unread replies, the latest first. It has up to 100 of each conversation. */
  threads(observer: (threads: Thread[]) => void): Unsubscribe {
    return this.timelines((all) =>
      observer(all.flatMap((t) => t.unreadThreads ?? []).sort((a, b) => b.activityMillis - a.activityMillis)));
  }

  /** Observes the blocked users in byte order, with what the cluster has yet to learn. */
  blocks(observer: (users: string[]) => void): Unsubscribe {
    return this.#engine.observe({ of: "blocks" }, observer);
  }

  /** Observes the sums over the user's dialogs, with what the cluster has yet to learn. It costs no request. */
  totals(observer: (totals: Totals) => void): Unsubscribe {
    return this.#engine.observe({ of: "timelines", totals: true }, (totals) => observer(totals as unknown as Totals));
  }

  /**
   * Observes up to `count` messages of a timeline that end at the SeqId `last`, or at the newest one if that is 0.
   * Silent messages among and after them come too, and do not count. It fetches what the device lacks.
   */
  window(timeline: string, last: number, count: number, observer: (window: Window) => void): Unsubscribe {
    checkSeq("last", last);
    checkSeq("count", count);
    return this.view(timeline, { last, count }, observer);
  }

  /** Is `window` for a thread, another tag, or the main line. */
  view(timeline: string, view: View, observer: (window: Window) => void): Unsubscribe {
    checkView(view);
    const query = { ...view, of: "window", timeline, last: view.last ?? 0 } as const;
    return this.#engine.observe(query, observer);
  }

  /**
   * Observes how many devices of each user are online. A user is absent while that is unknown. All views and tabs
   * together observe up to 1,024 users. An error goes to `onError`, or else is thrown.
   */
  presence(users: string[], observer: (online: Record<string, number>) => void, onError?: Refused): Unsubscribe {
    return unlessRefused(() => {
      checkWatch(users, []);
      return this.#engine.observe({ of: "presence", users: [...users] }, observer, onError);
    }, onError);
  }

  /** Observes the other users who are typing, in byte order. It includes `show`. */
  typing(timeline: string, observer: (users: string[]) => void, onError?: Refused): Unsubscribe {
    return this.#onScreen("typing", timeline, observer, onError);
  }

  /**
   * Observes the marks of each user, beginning with the present ones. Of a large conversation it has only the highest
   * marks, and `readBy` of a window has counts. It includes `show`.
   */
  receipts(timeline: string, observer: (marks: Record<string, Marks>) => void, onError?: Refused): Unsubscribe {
    // After a suspension or a takeover, the app keeps its marks until there are new ones.
    let calls = 0;
    const take = (marks?: Record<string, Marks>) => (calls++ === 0 || marks) && observer(marks ?? {});
    return this.#onScreen("receipts", timeline, take, onError);
  }

  /**
   * Gives a conversation the priority OnScreen until the last view in any tab ends that. They show up to 32 together.
   * An error goes to `onError`, or else is thrown.
   */
  show(timeline: string, onError?: Refused): Unsubscribe {
    return this.#onScreen("shown", timeline, () => {}, onError);
  }

  #onScreen<K extends "typing" | "receipts" | "shown">(
    of: K, timeline: string, observer: (result: Results[K]) => void, onError?: Refused,
  ): Unsubscribe {
    return unlessRefused(() => {
      checkWatch([], [timeline]);
      check(timeline !== this.inbox, "timeline", "must not be the inbox");
      return this.#engine.observe({ of, timeline }, observer, onError);
    }, onError);
  }

  /**
   * Calls `handle` with each entry that arrives in the timelines with a prefix, revision entries too. Each timeline has
   * one call at a time, in order, so a slow one holds up nothing else. The place is stored after each batch: after a
   * crash, up to 256 entries come again. After an exception the entry comes again a second later. Prefixes of consumers
   * must not overlap. Of many tabs, only the one that holds the store consumes. While a timeline with a higher
   * `tidemark.priority` has entries to handle, one that is not on the screen gets ten calls a second.
   */
  consume(prefix: string, handle: Handler): void {
    this.#engine.consume(prefix, handle);
  }

  /** Reports the marks that wait, disconnects, and waits for the last transaction. It leaves the store open. */
  close(): Promise<void> {
    return this.#engine.close();
  }

  /** Closes the device in all tabs, and wipes its store with what the outbox has not sent. */
  logout(): Promise<void> {
    return this.#engine.run("logout");
  }
}
