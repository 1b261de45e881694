import { Device, type Options } from "./device.js";
import type { Commands, Engine, Handler, Query, Results, Status, Unsubscribe } from "./engine.js";
import { asDeviceError, closed, DeviceError } from "./errors.js";
import { openIndexedDB } from "./indexeddb.js";
import { Runtime } from "./runtime.js";
import { type Store, wipe } from "./store.js";
import type { Event } from "./timeline.js";

/** SharedOptions are the Options of a device that many tabs may open. */
export interface SharedOptions extends Omit<Options, "store"> {
  /** Names the lock, the channel and the IndexedDB; by default "tidemark/USER#DEVICE". */
  name?: string;
  /** Opens the store in the tab that is elected; by default `openIndexedDB`. The tab closes it too. */
  store?: (name: string) => Promise<Store>;
}

/**
 * Opens a device that any number of tabs and Workers of one origin use together. One of them, elected by Web Locks,
 * holds the store and the connection. The others have the same calls, observers and events by way of it, and one takes
 * over when it closes. A tab may miss events at that moment; its observers miss nothing. It resolves when the holder
 * has answered, and fails as `Device.open` does.
 */
export async function openShared(options: SharedOptions): Promise<Device> {
  const tab = new Tab(options);
  await tab.run("stats");
  return new Device(options.user, tab);
}

type Failure = NonNullable<Status["error"]>;

/** Request goes to the holder. A tab repeats those that are open to each new holder. */
type Request = { command: keyof Commands; args: unknown[] } | { query: Query };

/** Note is what tabs say to each other. One without `to` is for all. */
type Note = { from: string; to?: string } & (
  | { is: "who" | "holder" }
  | { is: "request"; id: number; request: Request }
  | { is: "unsubscribe"; id: number }
  | { is: "result"; id: number; result?: unknown; error?: Failure }
  | { is: "online"; online: boolean }
  | { is: "event"; event: Event }
  | { is: "failed"; error: Failure }
);

interface Open {
  request: Request;
  /** An earlier holder may have done it. */
  repeated?: boolean;
  resolve(result: never): void;
  reject?(error: DeviceError): void;
}

/** Guest is what the holder keeps for a tab, its own too. */
interface Guest {
  observations: Map<number, Unsubscribe>;
  watch: [presence: string[], receipts: string[]];
}

class Tab implements Engine {
  readonly #id = crypto.randomUUID();
  readonly #name: string;
  readonly #channel: BroadcastChannel;
  readonly #ended = new AbortController();
  /** Settles when the tab has given up the store, or its claim to it. */
  readonly #released: Promise<unknown>;
  readonly #open = new Map<number, Open>();
  readonly #consumers = new Map<string, Handler>();
  readonly #guests = new Map<string, Guest>();
  /** The other tabs that this one has told to end. */
  #dismissed: string[] = [];
  #lastId = 0;
  #holder?: string;
  #runtime?: Runtime;
  #status: Status = { phase: "connecting", clusterAvailable: false, clockOffset: 0, clockError: 0 };
  /** A holder keeps these only in memory, so each tab repeats them to the next one. */
  #watch?: Guest["watch"];
  #offline = false;

  constructor(readonly options: SharedOptions) {
    this.#name = options.name ?? `tidemark/${options.user}#${options.device}`;
    this.#channel = new BroadcastChannel(this.#name);
    const { signal } = this.#ended;
    const ended = new Promise((resolve) => signal.addEventListener("abort", resolve));
    // The tab holds a lock of its own while it lives, and speaks only then. That is how the holder learns of its end.
    this.#released = navigator.locks
      .request(`${this.#name}/${this.#id}`, () => {
        this.#channel.onmessage = ({ data }) => this.#hear(data);
        this.#say({ is: "who", from: this.#id });
        return navigator.locks.request(this.#name, { signal }, () => this.#hold(ended));
      })
      .catch((error) => this.#end(asDeviceError(error, "STORE")));
    this.observe({ of: "status" }, (status) => (this.#status = status));
  }

  get clockOffset(): number {
    return this.#status.clockOffset;
  }

  run<C extends keyof Commands>(command: C, ...args: Parameters<Commands[C]>): Promise<ReturnType<Commands[C]>> {
    if (command === "logout" && this.#ended.signal.aborted) return this.#wipeAlone() as never;
    if (command === "watch") this.#watch = args as Guest["watch"];
    if (command === "setOnline") this.#offline = !args[0];
    return new Promise((resolve, reject) => {
      this.#ended.signal.throwIfAborted();
      this.#ask({ request: { command, args: structuredClone(args) }, resolve, reject });
    });
  }

  observe<Q extends Query>(query: Q, observer: (result: Results[Q["of"]]) => void): Unsubscribe {
    const id = this.#ask({ request: { query }, resolve: observer });
    if (this.#ended.signal.aborted) this.#tellEnd(id);
    return () => {
      this.#open.delete(id);
      if (this.#holder) this.#say({ is: "unsubscribe", from: this.#id, to: this.#holder, id });
    };
  }

  consume(prefix: string, handle: Handler): void {
    this.#consumers.set(prefix, handle);
    this.#runtime?.consume(prefix, handle);
  }

  async close(): Promise<void> {
    // The holder does what it was asked before, so the caller must learn of that. This request waits behind it.
    if (this.#holder) await this.run("markRead", "", 0).catch(() => {});
    this.#end(closed());
    await this.#released;
  }

  /** Logs out a tab that has ended, unless another one has the store. */
  async #wipeAlone(): Promise<void> {
    await this.#released;
    await navigator.locks.request(this.#name, { ifAvailable: true }, async (lock) => {
      if (!lock) throw closed();
      const store = await (this.options.store ?? openIndexedDB)(this.#name);
      await wipe(store).finally(() => store.close?.());
    });
  }

  #ask(open: Open): number {
    const id = ++this.#lastId;
    this.#open.set(id, open);
    if (this.#holder) this.#say({ is: "request", from: this.#id, to: this.#holder, id, request: open.request });
    return id;
  }

  #say(note: Note): void {
    if (this.#ended.signal.aborted) return;
    if (note.to !== this.#id) this.#channel.postMessage(note);
    queueMicrotask(() => this.#hear(note));
  }

  #hear(note: Note): void {
    if (this.#ended.signal.aborted || (note.to && note.to !== this.#id)) return;
    switch (note.is) {
      case "who":
        return this.#runtime && this.#say({ is: "holder", from: this.#id, to: note.from });
      case "holder":
        return this.#turnTo(note.from);
      case "request":
        return this.#serve(note.from, note.id, note.request);
      case "unsubscribe":
        this.#guests.get(note.from)?.observations.get(note.id)?.();
        return void this.#guests.get(note.from)?.observations.delete(note.id);
      case "result":
        return this.#settle(note.id, note.result, note.error);
      case "online":
        return void (this.#offline = !note.online);
      case "event":
        return this.options.onEvent?.(note.event);
      case "failed":
        return this.#end(new DeviceError(note.error.reason, note.error.message));
    }
  }

  #turnTo(holder: string): void {
    if (holder === this.#holder) return;
    const repeated = !!this.#holder;
    this.#holder = holder;
    for (const [id, open] of this.#open) {
      open.repeated = repeated;
      this.#say({ is: "request", from: this.#id, to: holder, id, request: open.request });
    }
    if (this.#offline) this.#ask({ request: { command: "setOnline", args: [false] }, resolve() {} });
    if (this.#watch) this.#ask({ request: { command: "watch", args: this.#watch }, resolve() {} });
  }

  #settle(id: number, result: unknown, error?: Failure): void {
    const open = this.#open.get(id);
    if (open && "command" in open.request) this.#open.delete(id);
    if (!error || (open?.repeated && error.reason === "MESSAGE_ID_CONFLICT")) open?.resolve(result as never);
    else open?.reject?.(new DeviceError(error.reason, error.message));
  }

  #end(error: DeviceError): void {
    if (this.#ended.signal.aborted) return;
    this.#ended.abort(error);
    this.#channel.close();
    for (const id of this.#open.keys()) this.#tellEnd(id);
  }

  #tellEnd(id: number): void {
    const { request, reject } = this.#open.get(id)!;
    const error = this.#ended.signal.reason;
    const status: Status = { ...this.#status, phase: "failed", error: failureOf(error) };
    if ("query" in request && request.query.of === "status") queueMicrotask(() => this.#settle(id, status));
    reject?.(error);
  }

  /** Runs the device for all tabs. An error of the store ends them all: the next one would only meet it again. */
  async #hold(ended: Promise<unknown>): Promise<void> {
    const from = this.#id;
    let store: Store | undefined;
    try {
      store = await (this.options.store ?? openIndexedDB)(this.#name);
      const onEvent = (event: Event) => this.#say({ is: "event", from, event });
      const runtime = (this.#runtime = await Runtime.open({ ...this.options, store, onEvent }));
      runtime.observe({ of: "status" }, ({ phase, error }) => {
        if (phase === "failed" && error!.reason !== "CLOSED") this.#endAll(error!);
      });
      this.#consumers.forEach((handle, prefix) => runtime.consume(prefix, handle));
      this.#say({ is: "holder", from });
    } catch (error) {
      this.#endAll(failureOf(error));
    }
    await ended;
    await this.#runtime?.close();
    store?.close?.();
    // The lock may be faster than the channel. A tab that got it now would connect, and fill a wiped store again.
    await Promise.all(this.#dismissed.map((id) => navigator.locks.request(`${this.#name}/${id}`, () => {})));
  }

  #endAll(error: Failure): void {
    if (this.#ended.signal.aborted) return;
    this.#dismissed = [...this.#guests.keys()].filter((id) => id !== this.#id);
    this.#say({ is: "failed", from: this.#id, error });
  }

  #serve(to: string, id: number, request: Request): void {
    const runtime: Engine = this.#runtime!;
    const guest = this.#guest(to);
    const from = this.#id;
    const answer = (result: unknown) => this.#say({ is: "result", from, to, id, result });
    if ("query" in request) return void guest.observations.set(id, runtime.observe(request.query, answer));
    const { command, args } = request;
    if (command === "watch") guest.watch = args as Guest["watch"];
    if (command === "setOnline") this.#say({ is: "online", from, online: !!args[0] });
    const done = command === "watch" ? this.#watchAll() : runtime.run(command, ...(args as []));
    void done
      .then(answer, (error) => this.#say({ is: "result", from, to, id, error: failureOf(error) }))
      .then(() => command === "logout" && this.#endAll(failureOf(closed())));
  }

  #guest(id: string): Guest {
    const known = this.#guests.get(id);
    if (known) return known;
    const guest: Guest = { observations: new Map(), watch: [[], []] };
    this.#guests.set(id, guest);
    const leave = () => {
      this.#guests.delete(id);
      guest.observations.forEach((unsubscribe) => unsubscribe());
      return this.#watchAll();
    };
    // It fails only if this tab ends first.
    navigator.locks.request(`${this.#name}/${id}`, { signal: this.#ended.signal }, leave).catch(() => {});
    return guest;
  }

  #watchAll(): Promise<void> {
    const union = (part: 0 | 1) => [...new Set([...this.#guests.values()].flatMap((guest) => guest.watch[part]))];
    return this.#runtime!.run("watch", union(0), union(1));
  }
}

function failureOf(thrown: unknown): Failure {
  const { reason, message } = asDeviceError(thrown, "STORE");
  return { reason, message };
}
