import type { Handler } from "./engine.js";
import { span } from "./intervals.js";
import { defaultPause } from "./problems.js";
import type { Replica } from "./replica.js";
import { withoutSalt } from "./salt.js";
import { firstOf, newTimeline, type Output, type Timeline } from "./timeline.js";
import type { Message } from "./wire.js";

/** Bounds the entries that a consumer has in memory. */
const batchSize = 256;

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

  constructor(readonly access: Access) {}

  wake({ id, consumed, complete }: Timeline): void {
    for (const [prefix, handle] of this.handlers) {
      if (!id.startsWith(prefix) || consumed >= complete || this.#running.has(id)) continue;
      this.#running.add(id);
      this.#consumeBatch(id, handle).catch(() => this.#running.delete(id)); // the status has the error
    }
  }

  async #consumeBatch(id: string, handle: Handler): Promise<void> {
    const [from, to, entries] = await this.access.look(async (r) => {
      const t = r.timeline(id) ?? newTimeline(id); // it may be forgotten
      const to = Math.min(Math.max(t.consumed, firstOf(t) - 1) + batchSize, t.complete);
      return [t.consumed, to, await r.messages(id, span(t.consumed + 1, to))] as const;
    });
    for (const entry of entries) {
      while (!this.access.ended() && !(await succeeds(handle, entry))) {
        await new Promise((go) => setTimeout(go, defaultPause));
      }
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
