import { abortOf } from "./election.js";
import type { Commands, Engine, Handler, Query, Status, Unsubscribe } from "./engine.js";
import { closed, failureOf } from "./errors.js";
import type { Term } from "./indexeddb.js";
import type { Options } from "./options.js";
import { Runtime } from "./runtime.js";
import type { Store } from "./store.js";
import type { Event } from "./timeline.js";

export type Failure = NonNullable<Status["error"]>;

/** Request goes to the holder. A tab repeats those that are open to each new holder. */
export type Request = { command: keyof Commands; args: unknown[] } | { query: Query };

/**
 * Note is what tabs and holders say to each other. One without `to` is for all. A holder goes by the id of its term,
 * and says "opening" until it can serve. Tabs with other versions of this package hear notes too, and ignore the kinds
 * that they do not know.
 */
export type Note = { from: string; to?: string } & (
  | { is: "who" | "resigned" }
  /** `live` is always true. A tab of release 0.6 sends no live queries to a holder without it. */
  | { is: "opening" | "holder"; live?: boolean; offline?: boolean }
  | { is: "request"; id: number; request: Request }
  | { is: "unsubscribe"; id: number }
  | { is: "result"; id: number; result?: unknown; error?: Failure }
  | { is: "online"; online: boolean }
  | { is: "event"; event: Event }
  | { is: "failed"; error: Failure }
);

/** Guest is what the holder keeps for a tab, its own too. */
interface Guest {
  observations: Map<number, Unsubscribe>;
}

/** Host is the tab of a holder. */
export interface Host {
  id: string;
  name: string;
  options: Omit<Options, "store">;
  consumers: Map<string, Handler>;
  openStore(): Promise<Store>;
  say(note: Note): void;
}

/** Bounds the wait for the tabs that were told to end. A frozen one never does. */
const dismissalTime = 5000;

/** Holder runs the device for all tabs, for one term. It says nothing after that. */
export class Holder {
  readonly #guests = new Map<string, Guest>();
  /** The other tabs that this one has told to end. */
  #dismissed: string[] = [];
  #runtime?: Runtime;
  /** Settles when the statuses so far were passed on. */
  #statuses: Promise<unknown> = Promise.resolve();

  constructor(readonly host: Host, readonly term: Term) {}

  /** Returns after the term. A store that cannot be read ends all tabs: the next one would fare no better. */
  async run(): Promise<void> {
    const { id: from, over } = this.term;
    let store: Store | undefined;
    this.#announce();
    try {
      store = await this.host.openStore();
      const onEvent = (event: Event) => this.#say({ is: "event", from, event });
      const runtime = (this.#runtime = await Runtime.open({ ...this.host.options, store, onEvent }));
      runtime.observe({ of: "status" }, ({ phase, error }) => {
        if (phase === "failed" && error!.reason !== "CLOSED") this.#endAll(error!);
      });
      this.host.consumers.forEach((handle, prefix) => runtime.consume(prefix, handle));
      this.#announce();
    } catch (error) {
      this.#endAll(failureOf(error));
    }
    await abortOf(over);
    this.host.say({ is: "resigned", from });
    // It disconnects before its last step is done. To connect again would replace the session of the next holder.
    await this.#runtime?.abandon();
    store?.close?.();
    // The lock may be faster than the channel. A tab that got it now would connect, and fill a wiped store again.
    const patience = new AbortController();
    const timer = setTimeout(() => patience.abort(), dismissalTime);
    await Promise.allSettled(this.#dismissed.map((id) => this.#afterEndOf(id, patience.signal, () => {})));
    clearTimeout(timer);
  }

  /** Reports the marks that wait, and calls `end` before it serves anything else. That has to end the term. */
  async close(end: () => void): Promise<void> {
    if (this.#runtime) await this.#runtime.close(async () => end());
    else end();
  }

  consume(prefix: string, handle: Handler): void {
    this.#runtime?.consume(prefix, handle);
  }

  hear(note: Note): void {
    if (this.term.over.aborted || (note.to && note.to !== this.term.id)) return;
    switch (note.is) {
      case "who":
        return this.#announce(note.from);
      case "resigned":
        // A holder that wakes may answer old questions before it learns that it is none, and so mislead the tabs.
        return this.#announce();
      case "request":
        return this.#serve(note.from, note.id, note.request);
      case "unsubscribe":
        this.#guests.get(note.from)?.observations.get(note.id)?.();
        return void this.#guests.get(note.from)?.observations.delete(note.id);
    }
  }

  #say(note: Note): void {
    if (!this.term.over.aborted) this.host.say(note);
  }

  #announce(to?: string): void {
    const runtime = this.#runtime;
    this.#say({ is: runtime ? "holder" : "opening", from: this.term.id, to, live: true, offline: runtime?.offline });
  }

  #endAll(error: Failure): void {
    if (this.term.over.aborted) return;
    this.#dismissed = [...this.#guests.keys()].filter((id) => id !== this.host.id);
    this.#say({ is: "failed", from: this.term.id, error });
  }

  #serve(to: string, id: number, request: Request): void {
    const runtime: Engine = this.#runtime!;
    const guest = this.#guest(to);
    const from = this.term.id;
    const answer = (result: unknown) => this.#say({ is: "result", from, to, id, result });
    const refuse = (error: unknown) => this.#say({ is: "result", from, to, id, error: failureOf(error) });
    if ("query" in request) {
      const pass = (result: unknown) => this.#passStatus(result as Status, answer);
      const observer = request.query.of === "status" ? pass : answer;
      return void guest.observations.set(id, runtime.observe(request.query, observer, refuse));
    }
    const { command, args } = request;
    if (command === "setOnline") this.#say({ is: "online", from, online: !!args[0] });
    const isWish = command === "watch" || command === "follow" || command === "followAgain";
    void runtime
      .run(command, ...((isWish ? [...args, to] : args) as []))
      .then(answer, refuse)
      .then(() => command === "logout" && this.#endAll(failureOf(closed())));
  }

  /**
   * A holder that wakes may first hear that the next one has replaced its session. That is nothing to tell the app, so
   * it looks at the store, which ends the term if it was fenced out.
   */
  #passStatus(status: Status, answer: (status: Status) => void): void {
    const look = async () => {
      if (status.phase === "stopped") await this.#runtime!.options.store.scan("", "").catch(() => {});
    };
    this.#statuses = this.#statuses.then(look).then(() => answer(status));
  }

  #guest(id: string): Guest {
    const known = this.#guests.get(id);
    if (known) return known;
    const guest: Guest = { observations: new Map() };
    this.#guests.set(id, guest);
    const leave = () => {
      this.#guests.delete(id);
      guest.observations.forEach((unsubscribe) => unsubscribe());
      this.#runtime!.leave(id);
    };
    // It fails only if the term ends first.
    this.#afterEndOf(id, this.term.over, leave).catch(() => {});
    return guest;
  }

  /** A tab holds a lock of its own while it lives. */
  #afterEndOf(tab: string, signal: AbortSignal, then: () => unknown): Promise<unknown> {
    return navigator.locks.request(`${this.host.name}/${tab}`, { signal }, then);
  }
}
