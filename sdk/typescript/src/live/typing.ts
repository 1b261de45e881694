import { compareText } from "../encoding.js";

/** The types of the signals. The stop has its own, because some apps take each "typing" for a start. */
export const typingSignal = "typing";
export const stopSignal = "typing.stop";

/** A device signals this often while its user types, in milliseconds. The others show it for twice as long. */
const signalInterval = 2000;
const shownTime = 2 * signalInterval;

/** Typists knows who is typing where. */
export class Typists {
  readonly #timers = new Map<string, Map<string, ReturnType<typeof setTimeout>>>();

  constructor(readonly changed: (timeline: string) => void) {}

  of(timeline: string): string[] {
    return [...(this.#timers.get(timeline)?.keys() ?? [])].sort(compareText);
  }

  start(timeline: string, user: string): void {
    const users = this.#timers.get(timeline) ?? new Map();
    if (!users.has(user)) this.changed(timeline);
    clearTimeout(users.get(user));
    users.set(user, setTimeout(() => this.stop(timeline, user), shownTime));
    this.#timers.set(timeline, users);
  }

  stop(timeline: string, user: string): void {
    const users = this.#timers.get(timeline);
    if (!users?.has(user)) return;
    clearTimeout(users.get(user));
    users.delete(user);
    if (users.size === 0) this.#timers.delete(timeline);
    this.changed(timeline);
  }

  clear(): void {
    for (const [timeline, users] of this.#timers) for (const user of users.keys()) this.stop(timeline, user);
  }
}

/** Throttle decides which of the user's keystrokes need a signal. */
export class Throttle {
  readonly #signalledAt = new Map<string, number>();

  /** Returns the type of the signal to send, if any. */
  next(timeline: string, typing: boolean): string | undefined {
    const now = Date.now();
    for (const [id, at] of this.#signalledAt) if (now < at || now >= at + shownTime) this.reset(id);
    if (!typing) return this.#signalledAt.delete(timeline) ? stopSignal : undefined;
    if (now < (this.#signalledAt.get(timeline) ?? -Infinity) + signalInterval) return undefined;
    this.#signalledAt.set(timeline, now);
    return typingSignal;
  }

  /** Notes that the others no longer show the user as typing. */
  reset(timeline: string): void {
    this.#signalledAt.delete(timeline);
  }
}
