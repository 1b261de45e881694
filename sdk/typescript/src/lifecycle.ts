import { firstStatus } from "./engine.js";
import type { Commands, Engine, Handler, Query, Refused, Results, Status, Unsubscribe } from "./engine.js";
import { asDeviceError, closed, DeviceError, failureOf, raise } from "./errors.js";
import { wipe, type Releasable, type Store } from "./store.js";
import { Wishes } from "./wishes.js";

/** Waking is the Engine of the time between two suspensions. */
export interface Waking extends Engine {
  /** The app has said not to connect. */
  readonly offline: boolean;
  readonly status: Status;
}

interface Observation {
  query: Query;
  observer(result: never): void;
  refused?: Refused;
  detach?: Unsubscribe;
}

const suspended = () => new DeviceError("SUSPENDED", "the device is suspended");

/**
 * LifeCycle suspends a device by closing its engine, so no socket, timer or lock can be left. It resumes with a new
 * one, which gets the observers, consumers and wishes of the last.
 */
export class LifeCycle implements Engine {
  readonly #observations = new Set<Observation>();
  readonly #consumers = new Map<string, Handler>();
  readonly #wishes = new Wishes();
  #engine?: Waking;
  /** These hold while there is no engine. */
  #status = firstStatus;
  #offline = false;
  /** What setOnline has said meanwhile. */
  #wantsOnline?: boolean;
  #released = false;
  /** The app has called close or logout. The engine's status may take a second to say so. */
  #closing = false;
  /** Is called before the engine is closed for a suspension. */
  suspending?: () => void;
  /** Is there while the device suspends or resumes. Calls wait behind it, and so keep their order. */
  #changing?: Promise<unknown>;

  /** Tabs open and close their store themselves, and give none. */
  constructor(
    first: Waking, readonly open: (offline: boolean) => Promise<Waking>, readonly store?: Store & Partial<Releasable>,
  ) {
    this.#engine = first;
  }

  get clockOffset(): number {
    return (this.#engine ?? this.#status).clockOffset;
  }

  get #obstacle(): DeviceError {
    return this.#status.suspended ? suspended() : closed();
  }

  async run<C extends keyof Commands>(command: C, ...args: Parameters<Commands[C]>): Promise<ReturnType<Commands[C]>> {
    while (this.#changing) await this.#changing;
    if (command === "logout") {
      if (this.#released || !this.#engine) return this.#change(() => this.#logout()) as never;
      this.#closing = true;
    }
    if (this.#engine) {
      const result = await this.#engine.run(command, ...args);
      this.#wishes.note(command, args);
      return result;
    }
    if (command !== "setOnline" || !this.#status.suspended) throw this.#obstacle;
    this.#wantsOnline = !!args[0];
    return undefined as never;
  }

  observe<Q extends Query>(query: Q, observer: (result: Results[Q["of"]]) => void, refused?: Refused): Unsubscribe {
    const o: Observation = { query, observer, refused };
    let stopped = false;
    const begin = (otherwise?: Refused) => {
      this.#attach(o, otherwise);
      this.#observations.add(o);
    };
    if (!this.#changing) begin();
    else void this.#whenSettled(() => stopped || begin(raise));
    return () => {
      stopped = true;
      this.#observations.delete(o);
      o.detach?.();
    };
  }

  consume(prefix: string, handle: Handler): void {
    // A call from before a suspension may still run, and a timeline has one at a time.
    const running = new Map<string | undefined, Promise<unknown>>();
    const inOrder: Handler = async (entry) => {
      while (running.has(entry.timeline)) await running.get(entry.timeline);
      const done = Promise.resolve(handle(entry)).finally(() => running.delete(entry.timeline));
      running.set(entry.timeline, done.catch(() => {}));
      return done;
    };
    this.#consumers.set(prefix, inOrder);
    this.#engine?.consume(prefix, inOrder);
  }

  close(): Promise<void> {
    return this.#whenSettled(() => {
      this.#closing = true;
      return this.#engine ? this.#engine.close() : this.#end();
    });
  }

  suspend(): Promise<void> {
    return this.#change(async () => {
      await this.#refuseIfEnded(false);
      const engine = this.#engine;
      if (!engine) return;
      this.suspending?.();
      this.#engine = undefined; // the observers must not hear of the closing
      this.#status = engine.status;
      await engine.close();
      this.#offline = engine.offline;
      this.#wantsOnline = undefined;
      try {
        await this.#hold(false);
      } finally {
        this.#rest({ phase: "offline", error: undefined, suspended: true, caughtUp: false });
      }
    });
  }

  resume(): Promise<void> {
    return this.#change(async () => {
      await this.#refuseIfEnded(true);
      if (this.#engine) return;
      await this.#hold(true);
      const online = this.#wantsOnline;
      const engine = await this.open(online === undefined ? this.#offline : !online).catch(async (error) => {
        await this.#hold(false);
        throw error;
      });
      this.#engine = engine;
      // A tab that joins an open device has left that as it was. The status has any error.
      if (online === engine.offline) engine.run("setOnline", online).catch(() => {});
      this.#wishes.repeat(engine);
      this.#consumers.forEach((handle, prefix) => engine.consume(prefix, handle));
      for (const o of this.#observations) this.#attach(o, raise);
    });
  }

  /** Throws if the device has ended. The lock of a damaged store still follows the app, which iOS would else kill. */
  async #refuseIfEnded(hold: boolean): Promise<void> {
    const { phase, error } = this.#engine?.status ?? this.#status;
    if (this.#closing) throw closed();
    if (phase !== "failed") return;
    await this.#hold(hold);
    throw new DeviceError(error!.reason, error!.message);
  }

  async #hold(hold: boolean): Promise<void> {
    if (hold !== this.#released) return;
    this.#released = true; // also if either call fails
    await (hold ? this.store?.reacquire?.() : this.store?.release?.());
    this.#released = !hold;
  }

  async #logout(): Promise<void> {
    await this.#hold(true);
    if (this.#engine) return this.#engine.run("logout");
    await (this.store ? wipe(this.store) : (await this.open(true)).run("logout"));
    this.#end();
  }

  #end(): void {
    this.#closing = true;
    this.#rest({ phase: "failed", error: failureOf(closed()), suspended: false });
  }

  #rest(change: Partial<Status>): void {
    this.#status = { ...this.#status, ...change };
    for (const o of this.#observations) this.#attach(o);
  }

  #attach(o: Observation, otherwise?: Refused): void {
    const engine = this.#engine;
    const { query, refused = otherwise } = o;
    const tell = (result: unknown) => {
      if (this.#engine === engine && this.#observations.has(o)) o.observer(result as never);
    };
    const refuse = (error: DeviceError) => {
      if (this.#engine !== engine) return;
      queueMicrotask(() => this.#observations.delete(o) && refused!(error));
    };
    o.detach = engine?.observe(query, tell, refused && refuse);
    if (engine) return;
    if (query.of === "synced") return refuse(this.#obstacle);
    if (query.of === "status") queueMicrotask(() => tell(this.#status));
    if (!this.#status.suspended) return;
    if (query.of === "presence") queueMicrotask(() => tell({}));
    if (query.of === "typing") queueMicrotask(() => tell([]));
  }

  async #whenSettled<T>(work: () => T | Promise<T>): Promise<T> {
    while (this.#changing) await this.#changing;
    return work();
  }

  #change(work: () => Promise<void>): Promise<void> {
    return this.#whenSettled(() => {
      const done = work().catch((error) => Promise.reject(asDeviceError(error, "STORE")));
      const settled = () => (this.#changing = undefined);
      this.#changing = done.then(settled, settled);
      return done;
    });
  }
}
