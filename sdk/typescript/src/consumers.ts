import type { Handler } from "./engine.js";
import { span } from "./intervals.js";
import { defaultPause } from "./problems.js";
import { high, low, normal, rankOf } from "./rank.js";
import type { Replica } from "./replica.js";
import { withoutSalt } from "./salt.js";
import { firstOf, newTimeline, Priority, type Output, type Timeline } from "./timeline.js";
import type { Message } from "./wire.js";

/** Bounds the entries that a consumer has in memory. */
const batchSize = 256;
/** These milliseconds precede each entry of a timeline while one of a higher rank has entries to handle. */
const yieldTime = 100;

const pause = (millis: number) => new Promise((go) => setTimeout(go, millis));

/** Access leads to the replica, in turn. */
export interface Access {
  look<T>(query: (replica: Replica) => Promise<T>): Promise<T>;
  write(step: (replica: Replica, now: number) => Promise<Output>): Promise<void>;
  ended(): boolean;
}

/** Consumers gives the entries of timelines to the app's handlers, and stores how far each has come. */
export class Consumers {
  readonly handlers = new Map<string, Handler>();
  /** The timelines whose consumer runs. */
  readonly #running = new Set<string>();
  /** For each rank, the timelines that have entries to handle, with their priorities. */
  readonly #behind = [low, normal, high].map(() => new Map<string, Priority>());

  constructor(readonly access: Access) {}

  /** Takes a timeline that may have changed. It is undefined if the device has forgotten it. */
  wake(id: string, t?: Timeline): void {
    for (const peers of this.#behind) peers.delete(id);
    for (const [prefix, handle] of this.handlers) {
      if (!t || !id.startsWith(prefix) || t.consumed >= t.complete) continue;
      this.#behind[rankOf(t)]!.set(id, t.priority);
      if (this.#running.has(id)) continue;
      this.#running.add(id);
      this.#consumeBatch(id, handle).catch(() => this.#running.delete(id)); // the status has the error
    }
  }

  #mustYield(id: string): boolean {
    const rank = this.#behind.findIndex((peers) => peers.has(id) && peers.get(id) !== Priority.OnScreen);
    return rank >= 0 && !this.access.ended() && this.#behind.slice(rank + 1).some((higher) => higher.size > 0);
  }

  async #consumeBatch(id: string, handle: Handler): Promise<void> {
    const [from, to, entries] = await this.access.look(async (r) => {
      const t = r.timeline(id) ?? newTimeline(id); // it may be forgotten
      const to = Math.min(Math.max(t.consumed, firstOf(t) - 1) + batchSize, t.complete);
      return [t.consumed, to, await r.messages(id, span(t.consumed + 1, to))] as const;
    });
    for (const entry of entries) {
      if (this.#mustYield(id)) await pause(yieldTime);
      while (!this.access.ended() && !(await succeeds(handle, entry))) await pause(defaultPause);
    }
    // This step changes the timeline, which begins the next batch.
    await this.access.write((r, now) => {
      this.#running.delete(id);
      return r.markConsumed(now, id, from, to);
    });
  }
}

async function succeeds(handle: Handler, entry: Message): Promise<boolean> {
  try {
    await handle(withoutSalt(entry));
    return true;
  } catch {
    return false;
  }
}
