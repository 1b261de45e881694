import { Connection } from "./connection.js";
import type { Commands, Engine, Handler, Query, Results, Unsubscribe } from "./engine.js";
import { asDeviceError, closed, type DeviceError } from "./errors.js";
import { span } from "./intervals.js";
import type { Options } from "./options.js";
import { Outgoing } from "./outgoing.js";
import { checkPlatform } from "./platform.js";
import { defaultPause } from "./problems.js";
import { Replica } from "./replica.js";
import { eventForApp, withoutSalt } from "./salt.js";
import type { Session } from "./session.js";
import { wipe } from "./store.js";
import { firstOf, newTimeline, type Output, type Timeline } from "./timeline.js";
import { totalsOf } from "./views.js";
import type { DeviceFrame, GatewayFrame, Message } from "./wire.js";

/** Bounds the frames of one transaction. */
const maxBatchFrames = 256;
/** Bounds the entries that a consumer has in memory. */
const consumerBatch = 256;

/** Bounds the milliseconds that a device which disconnects waits for the confirmation of its marks. */
const reportTime = 1000;

type Step = (replica: Replica, now: number) => Promise<Output>;

type Implementations = {
  [C in keyof Commands]: (...args: Parameters<Commands[C]>) => Promise<ReturnType<Commands[C]>>;
};

interface Observation {
  query: Query;
  observer(result: never): void;
  /** Its query waits for its turn, and will see all changes until then. */
  due: boolean;
}

/** Runtime is the Engine that holds the replica. It runs all steps and queries one after the other. */
export class Runtime implements Engine {
  readonly #replica: Replica;
  readonly #connection: Connection;
  readonly #observations = new Set<Observation>();
  readonly #consumers = new Map<string, Handler>();
  /** The timelines whose consumer runs. */
  readonly #consuming = new Set<string>();
  #queue: Promise<unknown> = Promise.resolve();
  #failed?: DeviceError;
  /** The session that the replica was last told of. The connection may be further. */
  #session?: Session;
  /** Frames whose step has not begun. What comes during a transaction goes into the next one. */
  #inbound?: GatewayFrame[];
  #timer?: ReturnType<typeof setTimeout>;
  readonly #outgoing = new Outgoing();
  /** Is there while the device waits for its last report. Commands wait behind it, and so keep their order. */
  #leaving?: Promise<void>;
  /** Ends that wait. */
  #reported?: () => void;
  /** The app has called close, so no observer or consumer gets anything more. */
  #closing = false;
  #lastNow = 0;
  #setBack = 0;

  static async open(options: Options): Promise<Runtime> {
    await checkPlatform();
    const replica = await Replica.open(options.store, options).catch((e) => Promise.reject(asDeviceError(e, "STORE")));
    return new Runtime(options, replica);
  }

  private constructor(readonly options: Options, replica: Replica) {
    this.#replica = replica;
    this.#connection = new Connection(options, {
      connected: (session) =>
        this.#step((r, now) => {
          this.#session = session;
          return session.upgraded ? r.hello(now) : r.welcomed(now, session.welcome);
        }).then(() => this.#outgoing.flush(), inStatus),
      frame: (frame) => this.#receive(frame),
      disconnected: () => {
        this.#inbound = undefined;
        this.#reported?.();
        this.#start((r, now) => r.disconnected(now));
      },
      statusChanged: () => this.#statusChanged(),
      suspending: () => this.#start((r, now) => r.flush(now, true)),
    });
    this.#start((r, now) => r.tick(now));
  }

  get clockOffset(): number {
    return this.#connection.status.clockOffset;
  }

  readonly #commands: Implementations = {
    submit: (draft) => this.#step((r, now) => r.submit(now, draft, { salted: true })),
    submitTimed: (draft) => this.#commands.submit(draft),
    retry: (timeline, id) => this.#step((r, now) => r.retry(now, timeline, id)),
    discard: (timeline, id) => this.#step((r, now) => r.discard(now, timeline, id)),
    follow: (timeline, priority) => this.#step((r, now) => r.follow(now, timeline, priority)),
    load: (timeline, wanted) => this.#step((r, now) => r.load(now, timeline, wanted)),
    markRead: (timeline, seq) => this.#step((r, now) => r.markRead(now, timeline, seq)),
    markMainRead: (timeline, seq) => this.#step((r, now) => r.markMainRead(now, timeline, seq)),
    setFollowing: (timeline, root, following) => this.#step((r, now) => r.setFollowing(now, timeline, root, following)),
    setBlocked: (user, blocked) => this.#step((r, now) => r.setBlocked(now, user, blocked)),
    markUnread: (timeline, seq) => this.#step((r, now) => r.markUnread(now, timeline, seq)),
    markTagRead: (timeline, tag, seq) => this.#step((r, now) => r.markTagRead(now, timeline, tag, seq)),
    clear: (timeline) => this.#step((r, now) => r.clear(now, timeline)),
    hide: (timeline) => this.#step((r, now) => r.hide(now, timeline)),
    updateDialog: (timeline, update) => this.#step((r, now) => r.updateDialog(now, timeline, update)),
    forget: (timeline) => {
      void this.#sendMarks();
      return this.#step((r, now) => r.forget(now, timeline));
    },
    watch: async (presence, receipts) => this.#connection.watch({ presence, receipts }),
    call: (request, unanswered) => (unanswered && this.#upgraded ? this.#signal(request) : this.#call(request)),
    setOnline: async (online) =>
      online ? this.#connection.setOnline(true) : this.#afterReport(() => this.#connection.setOnline(false)),
    stats: async () => this.#replica.stats(),
    messages: (timeline, within) =>
      this.#look(() => this.#replica.messages(timeline, within))
        .then((entries) => entries.filter((m) => this.#replica.isMessage(m)).map(withoutSalt)),
    logout: () => this.close().then(() => wipe(this.options.store)),
  };

  run<C extends keyof Commands>(command: C, ...args: Parameters<Commands[C]>): Promise<ReturnType<Commands[C]>> {
    if (this.#leaving) return this.#leaving.then(() => this.run(command, ...args));
    return this.#commands[command](...args);
  }

  observe<Q extends Query>(query: Q, observer: (result: Results[Q["of"]]) => void): Unsubscribe {
    const observation = { query, observer, due: false };
    this.#observations.add(observation);
    this.#refresh(observation);
    return () => void this.#observations.delete(observation);
  }

  consume(prefix: string, handle: Handler): void {
    this.#consumers.set(prefix, handle);
    this.#inTurn(async () => this.#replica.timelines().forEach((t) => this.#wakeConsumer(t.id))).catch(inStatus);
  }

  /** `end` stands in for the closing itself, for a caller that calls abandon next. */
  close(end = () => this.#close()): Promise<void> {
    if (this.#leaving) return this.#leaving.then(() => this.close(end));
    this.#inTurn(async () => (this.#closing = true)).catch(inStatus);
    return this.#afterReport(end);
  }

  /** Closes, and disconnects before the last step is done. It waits for nothing from the network. */
  abandon(): Promise<void> {
    const done = this.#close();
    this.#connection.setOnline(false);
    return done;
  }

  #close(): Promise<void> {
    return this.#inTurn(async () => this.#fail(closed())).catch(inStatus);
  }

  /**
   * Reports the marks that wait, and calls leave when they are confirmed, or after a short time. An unconfirmed read
   * mark is repeated by the next connection, and could then undo the markUnread of another device.
   */
  async #afterReport(leave: () => void | Promise<void>): Promise<void> {
    if (!this.#upgraded) return leave();
    const reported = new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, reportTime);
      this.#start((r, now) => {
        this.#reported = () => {
          clearTimeout(timer);
          resolve();
        };
        return r.flush(now, true);
      });
    });
    this.#leaving = reported.then(leave).finally(() => (this.#leaving = this.#reported = undefined));
    return this.#leaving;
  }

  get #upgraded(): boolean {
    const { phase, receiptsOnScreen } = this.#connection.status;
    return phase === "online" && !!receiptsOnScreen;
  }

  /** Sends a signal that gets no answer. The marks that wait go with it. */
  #signal(request: DeviceFrame): Promise<GatewayFrame> {
    return this.#inTurn(async () => {
      const output = await this.#replica.flush(this.#now(), false);
      if (this.#session?.upgraded) output.frames.push(request);
      this.#passOn(output);
      return {};
    });
  }

  /** Sends the marks that wait for a frame. */
  #sendMarks(): Promise<void> {
    return this.#step((r, now) => r.flush(now, false)).then(() => this.#outgoing.flush(), inStatus);
  }

  async #call(request: DeviceFrame): Promise<GatewayFrame> {
    if (this.#upgraded) await this.#sendMarks(); // the request may depend on them
    return this.#connection.call(request).finally(() => this.#called(request));
  }

  #statusChanged(): void {
    this.#notify((query) => query.of === "status");
    if (!this.#session) return; // nothing was measured, and the connection may still be in its constructor
    const { clockOffset, clockError } = this.#connection.status;
    if (clockError > 0) this.#start((r, now) => r.setClockOffset(now, clockOffset));
  }

  /** Runs a query without what has expired. The timer for that may be late. */
  #look<T>(query: () => Promise<T>): Promise<T> {
    return this.#inTurn(async () => {
      if (this.#closing) throw closed();
      if (this.#replica.mayHaveExpired(this.#now())) this.#passOn(await this.#replica.tick(this.#now()));
      return query();
    });
  }

  #fail(error: DeviceError): void {
    this.#failed ??= error;
    clearTimeout(this.#timer);
    this.#connection.fail(error);
  }

  /** Returns the wall clock, but never goes back: a timer would then wait as long as the clock was set back. */
  #now(): number {
    this.#setBack = Math.max(this.#setBack, this.#lastNow - Date.now());
    this.#replica.clockWasSetBack(this.#setBack);
    return (this.#lastNow = Date.now() + this.#setBack);
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(() => (this.#failed ? Promise.reject(this.#failed) : work()));
    this.#queue = result.catch(() => this.#replica.failed && this.#fail(this.#replica.failed));
    return result;
  }

  #step(step: Step): Promise<void> {
    return this.#inTurn(async () => this.#passOn(await step(this.#replica, this.#now())));
  }

  /** Runs a step that nobody waits for. */
  #start(step: Step): void {
    this.#step(step).catch(inStatus);
  }

  /** The gateway takes the answers to these for all that the session needs to know, but the replica gets none. */
  #called({ update_dialogs, sync_dialogs, update_blocks, ack }: DeviceFrame): void {
    if (!update_dialogs && !sync_dialogs && !update_blocks && ack?.reader !== this.options.user) return;
    this.#start((r, now) => r.receive(now, { dialogs_changed: {} }));
  }

  #receive(frame: GatewayFrame): void {
    // To the app, the connection has ended. The next one brings the rest again.
    if (this.#leaving && !(frame.confirmed ?? frame.report_failed ?? frame.done)) return;
    if (this.#inbound && this.#inbound.length < maxBatchFrames) return void this.#inbound.push(frame);
    const batch = (this.#inbound = [frame]);
    this.#start((r, now) => {
      if (this.#inbound === batch) this.#inbound = undefined;
      return r.receive(now, ...batch);
    });
  }

  #passOn({ frames, events, changed, blocksChanged, wake }: Output): void {
    clearTimeout(this.#timer);
    if (wake !== undefined) {
      const millis = Math.min(Math.max(0, wake - this.#now()), 2 ** 31 - 1);
      this.#timer = setTimeout(() => this.#start((r, now) => r.tick(now)), millis);
    }
    this.#outgoing.send(this.#session!, frames, this.#queue);
    if (!this.#replica.awaitsConfirmation()) this.#reported?.();
    const operated = new Set(events.flatMap((e) => ("operation" in e ? [e.timeline] : [])));
    this.#notify((query) => {
      if (blocksChanged && (query.of === "window" || query.of === "blocks")) return true;
      if (query.of === "window") return changed.includes(query.timeline) || operated.has(query.timeline);
      return query.of === "outbox" ? operated.size > 0 : query.of === "timelines" && changed.length > 0;
    });
    // Each call of the app has a microtask of its own, so an exception is reported and harms nothing.
    const { onEvent } = this.options;
    if (onEvent) for (const event of events) queueMicrotask(() => onEvent(eventForApp(event)));
    for (const id of changed) this.#wakeConsumer(id);
  }

  #notify(concerns: (query: Query) => boolean): void {
    for (const observation of this.#observations) if (concerns(observation.query)) this.#refresh(observation);
  }

  #refresh(o: Observation): void {
    if (o.due) return;
    o.due = true;
    const tell = (result: () => unknown) =>
      queueMicrotask(() => this.#observations.has(o) && o.observer(result() as never));
    // The status does not wait for the store, and is told after a failure too.
    if (o.query.of === "status") return tell(() => ((o.due = false), this.#connection.status));
    this.#look(async () => {
      o.due = false;
      const result = this.#observations.has(o) && (await this.#evaluate(o.query));
      tell(() => result);
    }).catch(inStatus);
  }

  async #evaluate(query: Query): Promise<unknown> {
    const r = this.#replica;
    if (query.of === "outbox") return r.outbox().map(withoutSalt);
    if (query.of === "blocks") return r.blocks();
    if ("totals" in query) return totalsOf(r.timelines());
    if (query.of !== "window") return r.timelines().filter((t) => !t.hidden && !r.isFeed(t.id)).map(timelineForApp);
    const [window, output] = await r.view(this.#now(), query.timeline, query);
    if (output) this.#passOn(output);
    const { timeline, messages, pending } = window;
    return {
      ...window, timeline: timelineForApp(timeline), messages: messages.map(withoutSalt),
      pending: pending.map(withoutSalt),
    };
  }

  #wakeConsumer(id: string): void {
    for (const [prefix, handle] of this.#consumers) {
      const t = this.#replica.timeline(id);
      if (!t || !id.startsWith(prefix) || t.consumed >= t.complete || this.#consuming.has(id)) continue;
      this.#consuming.add(id);
      this.#consumeBatch(id, handle).catch(inStatus);
    }
  }

  async #consumeBatch(id: string, handle: Handler): Promise<void> {
    const [from, to, entries] = await this.#look(async () => {
      const t = this.#replica.timeline(id) ?? newTimeline(id); // it may be forgotten
      const to = Math.min(Math.max(t.consumed, firstOf(t) - 1) + consumerBatch, t.complete);
      return [t.consumed, to, await this.#replica.messages(id, span(t.consumed + 1, to))] as const;
    });
    for (const entry of entries) {
      while (!this.#failed && !(await succeeds(handle, entry))) await new Promise((go) => setTimeout(go, defaultPause));
    }
    // This step changes the timeline, which begins the next batch.
    await this.#step((r, now) => {
      this.#consuming.delete(id);
      return r.markConsumed(now, id, from, to);
    });
  }
}

function timelineForApp(t: Timeline): Timeline {
  const newest = t.newest && withoutSalt(t.newest);
  return newest === t.newest ? t : { ...t, newest };
}

/** Ignores an error that the status has. */
function inStatus(): void {}

async function succeeds(handle: Handler, entry: Message): Promise<boolean> {
  try {
    await handle(withoutSalt(entry));
    return true;
  } catch {
    return false;
  }
}
