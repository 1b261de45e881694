import { Device } from "./device.js";
import { Election } from "./election.js";
import { firstStatus } from "./engine.js";
import type { Commands, Handler, Query, Refused, Results, Status, Unsubscribe } from "./engine.js";
import { asDeviceError, closed, DeviceError, failureOf, offline, raise } from "./errors.js";
import { Holder, type Failure, type Note, type Request } from "./holder.js";
import { openForTerm, type Term } from "./indexeddb.js";
import { LifeCycle, type Waking } from "./lifecycle.js";
import type { SharedOptions } from "./options.js";
import { need, randomId } from "./platform.js";
import { checkSharedOptions } from "./shapes.js";
import { wipe } from "./store.js";
import { Wishes } from "./wishes.js";

/**
 * Opens a device that any number of tabs and Workers of one origin use together. One of them, elected by Web Locks,
 * holds the store and the connection. The others have the same calls, observers and events by way of it, and one takes
 * over when it closes, freezes or is silent for six seconds. A tab may miss events at that moment; its observers miss
 * nothing. It resolves when the holder has answered, and fails as `Device.open` does.
 */
export async function openShared(options: SharedOptions): Promise<Device> {
  need(globalThis.navigator?.locks, "navigator.locks", "use Device.open");
  need(globalThis.BroadcastChannel, "BroadcastChannel", "use Device.open");
  checkSharedOptions(options);
  const open = async (offline?: boolean) => {
    const tab = new Tab({ ...options, offline });
    await tab.opened;
    return tab;
  };
  const life = new LifeCycle(await open(options.offline), open);
  closeAtLogout(life, nameOf(options));
  return new Device(options.user, life);
}

const nameOf = ({ name, user, device }: SharedOptions): string => name ?? `tidemark/${user}#${device}`;

/** A suspended tab that missed the logout of another one would resume, and fill the wiped store again. */
function closeAtLogout(life: LifeCycle, name: string): void {
  let channel: BroadcastChannel | undefined;
  life.suspending = () => {
    channel ??= new BroadcastChannel(name);
    channel.onmessage = ({ data }) => data.is === "failed" && life.close();
  };
  life.observe({ of: "status" }, ({ suspended }) => {
    if (suspended) return;
    channel?.close();
    channel = undefined;
  });
}

// A tab asks for a sign of life after probeTicks without one, and takes the store after patienceTicks.
const tickMillis = 1000;
const probeTicks = 2;
const patienceTicks = 6;

interface Open {
  request: Request;
  /** An earlier holder may have done it. */
  repeated?: boolean;
  resolve(result: never): void;
  reject?(error: DeviceError): void;
}

class Tab implements Waking {
  /** Resolves when the holder has answered, and the status has the stored clock offset. */
  readonly opened: Promise<unknown>;
  readonly #id = randomId();
  readonly #name: string;
  readonly #channel: BroadcastChannel;
  readonly #ended = new AbortController();
  /** Settles when the tab has given up the store, or its claim to it. */
  readonly #released: Promise<unknown>;
  readonly #open = new Map<number, Open>();
  readonly #consumers = new Map<string, Handler>();
  readonly #election: Election;
  #lastId = 0;
  #holder?: string;
  /** That of this tab's latest term. */
  #ownHolder?: Holder;
  /** The ticks since a holder was heard. */
  #silence = 0;
  /** The status says that the holder is silent. */
  #doubted = false;
  #lastTick = Date.now();
  status = firstStatus;
  /** A holder keeps these only in memory, so each tab repeats them to the next one. */
  readonly #wishes = new Wishes();
  offline: boolean;

  constructor(readonly options: SharedOptions) {
    this.#name = nameOf(options);
    this.offline = !!options.offline;
    this.#channel = new BroadcastChannel(this.#name);
    const { signal } = this.#ended;
    this.#election = new Election(this.#name, !options.store, signal, (term) => this.#hold(term));
    // The tab holds a lock of its own while it lives, and speaks only then. That is how the holder learns of its end.
    this.#released = navigator.locks
      .request(`${this.#name}/${this.#id}`, () => {
        this.#channel.onmessage = ({ data }) => this.#hear(data);
        this.#say({ is: "who", from: this.#id });
        const ticks = setInterval(() => this.#tick(), tickMillis);
        return this.#election.run().finally(() => clearInterval(ticks));
      })
      .catch((error) => this.#end(asDeviceError(error, "STORE")));
    this.observe({ of: "status" }, (status) => (this.status = status));
    this.opened = this.run("stats").then(() => this.run("stats")); // the first answer may overtake the status
  }

  get clockOffset(): number {
    return this.status.clockOffset;
  }

  run<C extends keyof Commands>(command: C, ...args: Parameters<Commands[C]>): Promise<ReturnType<Commands[C]>> {
    if (command === "logout" && this.#ended.signal.aborted) return this.#wipeAlone() as never;
    if (command === "setOnline") this.offline = !args[0];
    return this.#run(command, args).then((result) => {
      this.#wishes.note(command, args);
      return result;
    });
  }

  #run(command: keyof Commands, args: unknown[]): Promise<never> {
    return new Promise((resolve, reject) => {
      this.#ended.signal.throwIfAborted();
      this.#ask({ request: { command, args: structuredClone(args) }, resolve, reject });
    });
  }

  observe<Q extends Query>(query: Q, observer: (result: Results[Q["of"]]) => void, refused?: Refused): Unsubscribe {
    const id = this.#ask({ request: { query }, resolve: observer, reject: refused ?? raise });
    if (this.#ended.signal.aborted) this.#tellEnd(id);
    else if (this.#doubted && query.of === "status") queueMicrotask(() => this.#settle(id, this.status));
    return () => {
      this.#open.delete(id);
      if (this.#holder) this.#say({ is: "unsubscribe", from: this.#id, to: this.#holder, id });
    };
  }

  consume(prefix: string, handle: Handler): void {
    this.#consumers.set(prefix, handle);
    this.#ownHolder?.consume(prefix, handle);
  }

  async close(): Promise<void> {
    // The holder does what it was asked before, so the caller must learn of that. This request waits behind it.
    if (this.#holder) await this.run("markRead", "", 0).catch(() => {});
    const end = () => this.#end(closed());
    if (this.#ownHolder) await this.#ownHolder.close(end);
    else end();
    await this.#released;
  }

  /** Logs out a tab that has ended, unless another one has the store. */
  async #wipeAlone(): Promise<void> {
    await this.#released;
    await navigator.locks.request(this.#name, { ifAvailable: true }, async (lock) => {
      if (!lock) throw closed();
      const store = await (this.options.store ?? openForTerm)(this.#name);
      await wipe(store).finally(() => store.close?.());
    });
  }

  #ask(open: Open): number {
    const id = ++this.#lastId;
    this.#open.set(id, open);
    if (this.#holder) this.#send(id, open);
    return id;
  }

  #send(id: number, { request }: Open): void {
    this.#say({ is: "request", from: this.#id, to: this.#holder, id, request });
  }

  #say(note: Note): void {
    if (this.#ended.signal.aborted) return;
    if (!note.to || (note.to !== this.#id && note.to !== this.#ownHolder?.term.id)) this.#channel.postMessage(note);
    queueMicrotask(() => this.#hear(note));
  }

  #hear(note: Note): void {
    if (this.#ended.signal.aborted) return;
    this.#ownHolder?.hear(note);
    if (note.to && note.to !== this.#id) return;
    if (note.is === "opening" || note.is === "holder" || note.is === "result") this.#heardFrom(note.from);
    switch (note.is) {
      case "holder":
        if (!this.#holder) this.offline = !!note.offline;
        return this.#turnTo(note.from);
      case "result":
        // What a former holder has seen is out of date, and the present one was asked again.
        return note.from === this.#holder ? this.#settle(note.id, note.result, note.error) : undefined;
      case "online":
        return void (this.offline = !note.online);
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
    this.#doubted = false;
    const open = [...this.#open];
    this.#wishes.repeat(this); // an open request may replace one of these
    this.#askAgain(holder, repeated, open);
    if (this.offline) this.#ask({ request: { command: "setOnline", args: [false] }, resolve() {} });
  }

  /** Repeats what is open. Notes to a tab that stands still may be dropped, so the same holder may need that too. */
  #askAgain(to: string, repeated = true, all = [...this.#open]): void {
    for (const [id, open] of all) {
      open.repeated = repeated;
      if (repeated && "query" in open.request) this.#say({ is: "unsubscribe", from: this.#id, to, id });
      this.#send(id, open);
    }
  }

  #settle(id: number, result: unknown, error?: Failure): void {
    const open = this.#open.get(id);
    if (open && (error || "command" in open.request)) this.#open.delete(id);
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
    const status: Status = { ...this.status, phase: "failed", caughtUp: false, error: failureOf(error) };
    if ("query" in request && request.query.of === "status") queueMicrotask(() => this.#settle(id, status));
    if ("command" in request || request.query.of === "synced") reject?.(error);
  }

  async #hold(term: Term): Promise<void> {
    const options = { ...this.options, offline: this.offline };
    const name = this.#name;
    const openStore = () => options.store?.(name) ?? openForTerm(name, term);
    const host = { id: this.#id, name, options, consumers: this.#consumers, openStore, say: this.#say.bind(this) };
    this.#ownHolder = new Holder(host, term);
    await this.#ownHolder.run();
  }

  /** Counts ticks, and not time: a tab that has stood still itself has yet to read what was said meanwhile. */
  #tick(): void {
    if (this.#ended.signal.aborted) return;
    const stoodStill = Date.now() - this.#lastTick > patienceTicks * tickMillis;
    this.#lastTick = Date.now();
    if (stoodStill && this.#holder && this.#holder !== this.#ownHolder?.term.id) this.#askAgain(this.#holder);
    if (++this.#silence % probeTicks === 0) this.#say({ is: "who", from: this.#id });
    if (this.#silence < patienceTicks) return;
    if (!this.#doubted) {
      this.#doubted = true;
      const error = failureOf(offline("the tab that holds the store does not answer"));
      this.#tellStatus({ ...this.status, phase: "connecting", caughtUp: false, error });
    }
    this.#election.takeOver(() => this.#silence >= patienceTicks).catch(() => {}); // the next tick tries again
  }

  #heardFrom(holder: string): void {
    this.#silence = 0;
    if (holder !== this.#holder || !this.#doubted) return;
    this.#doubted = false;
    this.#askAgain(holder);
  }

  #tellStatus(status: Status): void {
    for (const [id, { request }] of this.#open) {
      if ("query" in request && request.query.of === "status") queueMicrotask(() => this.#settle(id, status));
    }
  }
}
