import { Connection } from "./connection.js";
import { Consumers } from "./consumers.js";
import type { Commands, Handler, Query, Refused, Results, Status, Unsubscribe } from "./engine.js";
import { asDeviceError, closed, raise, unlessRefused, type DeviceError } from "./errors.js";
import type { Waking } from "./lifecycle.js";
import { isLive, Live } from "./live/live.js";
import { Screen } from "./live/screen.js";
import { Observers } from "./observers.js";
import type { Options } from "./options.js";
import { Outgoing } from "./outgoing.js";
import { checkPlatform } from "./platform.js";
import type { Replica } from "./replica.js";
import { eventForApp, withoutSalt } from "./salt.js";
import type { Clock, Session } from "./session.js";
import { wipe } from "./store.js";
import { headsOf, Syncs, type Waiter } from "./sync.js";
import { Priority, type Event, type Output } from "./timeline.js";
import { Turns } from "./turns.js";
import type { DeviceFrame, GatewayFrame } from "./wire.js";

/** Bounds the frames of one transaction. */
const maxBatchFrames = 256;

/** Bounds the milliseconds that a device which disconnects waits for the confirmation of its marks. */
const reportTime = 1000;

type Step = (replica: Replica, now: number) => Promise<Output>;

type Implementations = {
  [C in keyof Commands]: (...args: Parameters<Commands[C]>) => Promise<ReturnType<Commands[C]>>;
};

/** Runtime is the Engine that holds the replica. It joins the replica, the connection and what the app observes. */
export class Runtime implements Waking {
  readonly #turns: Turns;
  readonly #connection: Connection;
  readonly #observers: Observers;
  readonly #consumers: Consumers;
  readonly #live: Live;
  readonly #screen: Screen;
  readonly #syncs = new Syncs();
  /** The replica's share of the status. */
  #standing = { listLoaded: false, caughtUp: false, readOnly: false, clockOffset: 0, clockError: 0 };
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
    const turns = await Turns.open(options).catch((error) => Promise.reject(asDeviceError(error, "STORE")));
    const runtime = new Runtime(options, turns);
    await turns.take(() => runtime.#begin()).catch((error) => turns.fail(asDeviceError(error, "STORE")));
    if (turns.failed) throw turns.failed;
    return runtime;
  }

  private constructor(readonly options: Options, turns: Turns) {
    this.#turns = turns;
    turns.keeper = { reopened: () => this.#begin(), failed: (error) => this.#end(error) };
    this.#screen = new Screen(turns.disk, (id, priority) => this.#do((r, now) => r.follow(now, id, priority)));
    this.#consumers = new Consumers({
      look: (query) => this.#look(query), write: (step) => this.#write(step), ended: () => !!turns.failed,
    });
    this.#observers = new Observers({
      reader: `${options.user}#${options.device}`,
      status: () => this.status,
      look: (query) => this.#look(query),
      view: async (timeline, view) => {
        const [window, output] = await this.#replica.view(this.#now(), timeline, view);
        if (output) this.#passOn(output);
        return this.#live.overlaid(window);
      },
    });
    this.#live = new Live(options.user, {
      watch: (wish) => this.#connection.watch(wish),
      call: (request) => this.#call(request),
      shownChanged: () => this.#reviewScreen(),
      overlayChanged: (id) => this.#observers.notify((query) => query.of === "window" && query.timeline === id),
    });
    this.#connection = new Connection(options, {
      connected: (session) => this.#connected(session),
      frame: (frame) => this.#receive(frame),
      watched: (wish, problem) =>
        problem ? this.#emit({ kind: "refused", timeline: "", reason: problem.title! }) : this.#live.watching(wish),
      measured: (clock) => this.#setClock(clock),
      disconnected: () => this.#disconnected(),
      statusChanged: () => this.#statusChanged(),
      suspending: () => this.#start((r, now) => r.flush(now, true)),
    });
  }

  get #replica(): Replica {
    return this.#turns.replica;
  }

  get status(): Status {
    const { status } = this.#connection;
    return { ...status, ...this.#standing, caughtUp: this.#standing.caughtUp && status.phase === "online" };
  }

  get clockOffset(): number {
    return this.#replica.clockOffset;
  }

  get offline(): boolean {
    return !this.#connection.wanted;
  }

  readonly #commands: Implementations = {
    submit: (draft) => this.#write((r, now) => r.submit(now, draft, { salted: true })),
    submitTimed: (draft) => this.#commands.submit(draft),
    submitMerging: (draft) => this.#commands.submit(draft),
    retry: (timeline, id) => this.#write((r, now) => r.retry(now, timeline, id)),
    discard: (timeline, id) => this.#write((r, now) => r.discard(now, timeline, id)),
    follow: (timeline, priority, tab = "") =>
      this.#writing(() => this.#screen.apply([this.#screen.priorities.follow(tab, timeline, priority)])),
    followAgain: async (timeline, priority, tab) =>
      this.#replica.timeline(timeline) && this.#commands.follow(timeline, priority, tab),
    load: (timeline, wanted) => this.#write((r, now) => r.load(now, timeline, wanted)),
    markRead: (timeline, seq) => this.#write((r, now) => r.markRead(now, timeline, seq)),
    markMainRead: (timeline, seq) => this.#write((r, now) => r.markMainRead(now, timeline, seq)),
    setFollowing: (timeline, root, following) =>
      this.#write((r, now) => r.setFollowing(now, timeline, root, following)),
    setBlocked: (user, blocked) => this.#write((r, now) => r.setBlocked(now, user, blocked)),
    markUnread: (timeline, seq) => this.#write((r, now) => r.markUnread(now, timeline, seq)),
    markTagRead: (timeline, tag, seq) => this.#write((r, now) => r.markTagRead(now, timeline, tag, seq)),
    clear: (timeline) => this.#write((r, now) => r.clear(now, timeline)),
    hide: (timeline) => this.#write((r, now) => r.hide(now, timeline)),
    updateDialog: (timeline, update) => this.#write((r, now) => r.updateDialog(now, timeline, update)),
    forget: (timeline) => {
      void this.#sendMarks();
      return this.#write((r, now) => {
        this.#screen.priorities.forget(timeline);
        return r.forget(now, timeline);
      });
    },
    evict: (timeline) =>
      this.#turns.take(() => {
        const evict = (r: Replica) => {
          for (const prefix of this.#consumers.handlers.keys()) r.keepUnconsumed(prefix);
          return r.evict(this.#now(), timeline);
        };
        return this.#turns.disk.readOnly ? this.#turns.force(evict) : this.#do(evict);
      }),
    usage: () => this.#look((r) => r.usage()),
    watch: async (users, receipts, tab = "") => {
      const known = this.#live.watch(tab, [users, receipts]);
      for (const presence of known) this.#emit({ kind: "news", frame: { presence } });
    },
    search: (request) => this.#connection.search(request),
    call: (request, unanswered) => (unanswered && this.#upgraded ? this.#signal(request) : this.#call(request)),
    setOnline: async (online) => {
      if (!online) return this.#afterReport(() => this.#connection.setOnline(false));
      this.#connection.setOnline(true);
      if (this.#turns.disk.readOnly) await this.#turns.recover();
    },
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

  observe<Q extends Query>(query: Q, observer: (result: Results[Q["of"]]) => void, refused?: Refused): Unsubscribe {
    if (isLive(query)) return unlessRefused(() => this.#live.observe(query, observer), refused);
    if (query.of !== "synced") return this.#observers.add(query, observer);
    const waiter = { resolve: observer as () => void, reject: refused ?? raise };
    this.#sync(waiter).catch(waiter.reject);
    return this.#syncs.add(waiter);
  }

  consume(prefix: string, handle: Handler): void {
    this.#consumers.handlers.set(prefix, handle);
    this.#replica.keepUnconsumed(prefix);
    this.#later(async () => this.#wakeConsumers(this.#replica.timelines().map((t) => t.id)));
  }

  /** Drops the wishes of a tab that has ended. */
  leave(tab: string): void {
    this.#live.watch(tab, [[], []]);
    this.#later(() => this.#screen.apply(this.#screen.priorities.leave(tab)));
  }

  /** `end` stands in for the closing itself, for a caller that calls abandon next. */
  close(end = () => this.#close()): Promise<void> {
    if (this.#leaving) return this.#leaving.then(() => this.close(end));
    this.#later(async () => (this.#closing = true));
    return this.#afterReport(end);
  }

  /** Closes, and disconnects before the last step is done. It waits for nothing from the network. */
  abandon(): Promise<void> {
    const done = this.#close();
    this.#connection.setOnline(false);
    return done;
  }

  #close(): Promise<void> {
    return this.#turns.take(async () => this.#turns.fail(closed())).catch(inStatus);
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
    return this.#turns.take(async () => {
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

  /** Goes on with a replica that has just read the store. */
  async #begin(): Promise<void> {
    await this.#screen.load();
    const { readOnly } = this.#turns.disk;
    const { listLoaded } = this.#replica.progress();
    this.#connection.begin(readOnly);
    this.#stand({ listLoaded, readOnly: !!readOnly, clockOffset: this.clockOffset });
    this.#consumers.handlers.forEach((handle, prefix) => this.consume(prefix, handle));
    this.#observers.notify(() => true);
    // The first step may evict, so the app can name its consumers before.
    this.#wakeAt(0);
  }

  #end(error: DeviceError): void {
    this.#wakeAt(undefined);
    this.#live.end();
    this.#connection.fail(error);
  }

  #connected(session: Session): Promise<void> {
    this.#live.connected(session.upgraded);
    return this.#step((r, now) => {
      this.#session = session;
      return session.upgraded ? r.hello(now) : r.connected(now);
    }).then(() => this.#outgoing.flush(), inStatus);
  }

  #disconnected(): void {
    this.#inbound = undefined;
    this.#reported?.();
    this.#live.disconnected();
    this.#stand({ caughtUp: false });
    this.#start((r, now) => r.disconnected(now));
  }

  #statusChanged(): void {
    this.#observers.notify((query) => query.of === "status");
    this.#syncs.review(this.#connection.status, false);
  }

  #stand(change: Partial<Status>): void {
    const before = JSON.stringify(this.#standing);
    if (JSON.stringify(Object.assign(this.#standing, change)) !== before) this.#statusChanged();
  }

  /** The replica does not store a small change of the offset, which then adds to the error. */
  #setClock(measured: Clock): void {
    this.#later(async () => {
      await this.#do((r, now) => r.setClockOffset(now, measured.clockOffset));
      const { clockOffset } = this;
      this.#stand({ clockOffset, clockError: measured.clockError + Math.abs(measured.clockOffset - clockOffset) });
    });
  }

  /** Its requests also find out whether the connection is dead. */
  async #sync(waiter: Waiter): Promise<void> {
    this.#connection.hurry();
    await this.#write((r, now) => r.receive(now, { dialogs_changed: {} }));
    const connecting = this.#connection.status.phase !== "online";
    if (connecting) await new Promise<void>((resolve) => (waiter.connected = resolve));
    const followed = this.#replica.timelines().filter((t) => t.priority > Priority.Background && !t.fromNow && !t.left);
    // A new connection brings the inbox and the list by itself.
    const ids = followed.filter((t) => !connecting || (!t.listed && t.id !== this.#replica.inbox)).map((t) => t.id);
    const heads = await headsOf(this.options.user, ids, (request) => this.#connection.call(request));
    await this.#write((r, now) => {
      waiter.begun = true;
      return r.receive(now, ...heads);
    });
  }

  /** It runs after the queries of a step, so the app has the list when the status says so. */
  async #reviewProgress(mayFlush: boolean): Promise<void> {
    // The progress costs a look at every timeline.
    if (this.#standing.listLoaded && this.#standing.caughtUp && this.#session?.alive && !this.#syncs.waiting) return;
    const { listLoaded, caughtUp, sent } = this.#replica.progress();
    if (listLoaded && !this.#standing.listLoaded) this.#reviewScreen();
    this.#stand({ listLoaded, caughtUp: !!this.#session?.alive && (caughtUp || this.#standing.caughtUp) });
    this.#syncs.review(this.#connection.status, caughtUp && sent);
    if (!mayFlush || !caughtUp || !this.#syncs.waiting || this.#replica.awaitsConfirmation()) return;
    this.#passOn(await this.#replica.flush(this.#now(), true), false);
  }

  #reviewScreen(): void {
    const priorityOf = (id: string) => this.#replica.timeline(id)?.priority;
    const shown = () => new Set(this.#live.shown.all); // views come and go while the changes are stored
    this.#later(() =>
      this.#screen.apply(this.#screen.priorities.review(shown(), priorityOf, this.#standing.listLoaded)));
  }

  /** Runs a query without what has expired. The timer for that may be late. */
  async #look<T>(query: (replica: Replica) => Promise<T>): Promise<T> {
    const attempt = () =>
      this.#turns.take(async () => {
        if (this.#closing) throw closed();
        if (this.#replica.mayHaveExpired(this.#now())) await this.#do((r, now) => r.tick(now));
        return query(this.#replica);
      });
    // The query's own step may be the first that finds the disk full.
    return attempt().catch((error) => (this.#turns.disk.readOnly ? attempt() : Promise.reject(error)));
  }

  /** Returns the wall clock, but never goes back: a timer would then wait as long as the clock was set back. */
  #now(): number {
    this.#setBack = Math.max(this.#setBack, this.#lastNow - Date.now());
    this.#replica.clockWasSetBack(this.#setBack);
    return (this.#lastNow = Date.now() + this.#setBack);
  }

  /** Runs a step for a caller that has the turn. */
  async #do(step: Step): Promise<void> {
    this.#passOn(await step(this.#replica, this.#now()));
  }

  #step(step: Step): Promise<void> {
    return this.#turns.take(() => this.#do(step));
  }

  /** Runs a step that must be durable. */
  #write(step: Step): Promise<void> {
    return this.#writing(() => this.#do(step));
  }

  #writing(work: () => Promise<void>): Promise<void> {
    const { disk } = this.#turns;
    return this.#turns.take(() => (disk.readOnly ? Promise.reject(disk.readOnly) : work()));
  }

  #later(work: () => Promise<unknown>): void {
    this.#turns.take(work).catch(inStatus);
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
    this.#live.received(frame);
    if (this.#inbound && this.#inbound.length < maxBatchFrames) return void this.#inbound.push(frame);
    const batch = (this.#inbound = [frame]);
    this.#start((r, now) => {
      if (this.#inbound === batch) this.#inbound = undefined;
      return r.receive(now, ...batch);
    });
  }

  #passOn(output: Output, mayFlush = true): void {
    const { frames, events, changed, wake } = output;
    this.#wakeAt(wake);
    if (this.#session?.alive) for (const frame of frames) this.#live.sent(frame);
    this.#outgoing.send(this.#session!, frames, this.#turns.queued);
    if (!this.#replica.awaitsConfirmation()) this.#reported?.();
    this.#observers.take(output);
    for (const event of events) this.#emit(event);
    this.#wakeConsumers(changed);
    if (this.#live.shown.all.size + this.#screen.priorities.beneath.size > 0) this.#reviewScreen();
    // The progress looks at all timelines, so a device that has caught up does not ask for it.
    const catchingUp = this.#session?.alive && !this.#standing.caughtUp;
    if (catchingUp || this.#syncs.waiting) this.#later(() => this.#reviewProgress(mayFlush));
  }

  #wakeAt(time: number | undefined): void {
    clearTimeout(this.#timer);
    if (time === undefined) return;
    const millis = Math.min(Math.max(0, time - this.#now()), 2 ** 31 - 1);
    this.#timer = setTimeout(() => this.#start((r, now) => r.tick(now)), millis);
  }

  /** A read-only device has stored nothing of its steps, and will do them again. */
  #emit(event: Event): void {
    if (this.#turns.disk.readOnly) return;
    this.#live.take(event);
    // Each call of the app has a microtask of its own, so an exception is reported and harms nothing.
    const { onEvent } = this.options;
    if (onEvent) queueMicrotask(() => onEvent(eventForApp(event)));
  }

  #wakeConsumers(ids: string[]): void {
    if (this.#turns.disk.readOnly) return;
    for (const id of ids) this.#consumers.wake(id, this.#replica.timeline(id));
  }
}

/** Ignores an error that the status has. */
function inStatus(): void {}
