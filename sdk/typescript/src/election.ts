import type { Term } from "./indexeddb.js";
import { randomId } from "./platform.js";

/** Resolves when a signal is aborted. */
export function abortOf(signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve) => (signal.aborted ? resolve(0) : signal.addEventListener("abort", resolve)));
}

/**
 * Election is one tab's claim to the store. It uses three kinds of Web Locks:
 * - The name itself elects the holder.
 * - A holder has the lock of its term until it has closed the store. The next holder fences all such terms out.
 * - The tabs whose stores heed fences share one. The first lock may be taken from those tabs only: a tab with a store
 *   of the app's own would go on writing when it wakes.
 */
export class Election {
  /** Covers one wait for the lock with the term that follows, or one sleep. */
  #turn = new AbortController();
  #asleep = false;
  #steals = false;
  /** Settles when all terms of this tab have closed the store. */
  #terms: Promise<unknown> = Promise.resolve();
  readonly #fencedLock: string;
  readonly #termPrefix: string;

  /** `hold` must return soon after its term is over. */
  constructor(
    readonly name: string,
    readonly fenced: boolean,
    readonly ended: AbortSignal,
    readonly hold: (term: Term) => Promise<void>,
  ) {
    this.#fencedLock = name + "\nfenced";
    this.#termPrefix = name + "\nterm ";
    const options = { signal: ended };
    ended.addEventListener("abort", () => this.#turn.abort());
    globalThis.document?.addEventListener("freeze", () => this.#setAsleep(true), options);
    globalThis.document?.addEventListener("resume", () => this.#setAsleep(false), options);
    globalThis.addEventListener?.("pagehide", (event) => event.persisted && this.#setAsleep(true), options);
    globalThis.addEventListener?.("pageshow", () => this.#setAsleep(false), options);
  }

  /** Stands for election until the tab ends. Resolves when it has given up the store, or its claim to it. */
  run(): Promise<unknown> {
    const stand = () => this.#stand().finally(() => this.#terms);
    return this.fenced ? navigator.locks.request(this.#fencedLock, { mode: "shared" }, stand) : stand();
  }

  /** Takes the lock from the tab that has it, if that is safe and still wanted. */
  async takeOver(wanted: () => boolean): Promise<void> {
    const { held = [] } = await navigator.locks.query();
    const holder = held.find((lock) => lock.name === this.name)?.clientId;
    const safe = this.fenced && held.some((lock) => lock.name === this.#fencedLock && lock.clientId === holder);
    if (!safe || this.#asleep || !wanted()) return;
    this.#steals = true;
    this.#turn.abort();
  }

  /** A tab that is about to stand still gives up its claim too: it would be elected, and do nothing. */
  #setAsleep(asleep: boolean): void {
    if (asleep === this.#asleep) return;
    this.#asleep = asleep;
    this.#turn.abort();
  }

  async #stand(): Promise<void> {
    while (!this.ended.aborted) {
      const turn = (this.#turn = new AbortController());
      const options = this.#steals ? { steal: true } : { signal: turn.signal };
      this.#steals = false;
      try {
        if (this.#asleep) await abortOf(turn.signal);
        else await navigator.locks.request(this.name, options, () => this.#rule(turn));
      } catch (error) {
        if ((error as Error).name !== "AbortError") throw error; // the claim was given up, or the lock taken
      } finally {
        turn.abort();
      }
    }
  }

  async #rule(turn: AbortController): Promise<void> {
    if (turn.signal.aborted) return;
    const id = randomId();
    const done = navigator.locks.request(this.#termPrefix + id, async () => {
      const { held = [] } = await navigator.locks.query();
      const terms = held.filter((lock) => lock.name!.startsWith(this.#termPrefix));
      const rivals = terms.map((lock) => lock.name!.slice(this.#termPrefix.length)).filter((other) => other !== id);
      if (!turn.signal.aborted) await this.hold({ id, rivals, over: turn.signal, end: () => turn.abort() });
    });
    this.#terms = Promise.allSettled([this.#terms, done]);
    await Promise.race([abortOf(turn.signal), done]);
    // A frozen page does not hear that its last transaction is done. IndexedDB has it before those of the next holder.
    if (!(this.fenced && this.#asleep)) await done;
  }
}
