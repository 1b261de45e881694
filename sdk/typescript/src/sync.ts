import type { Engine, Status, Unsubscribe } from "./engine.js";
import { DeviceError, errorOf, offline } from "./errors.js";
import type { SyncOptions } from "./options.js";
import { defaultPause, mayPass } from "./problems.js";
import type { Cursor, DeviceFrame, GatewayFrame } from "./wire.js";

const defaultTimeout = 30_000;
/** The reason of an attempt that is repeated. */
const passing = "UNAVAILABLE";

/** Is `Device.sync`. It observes, so that it can give up, and so that the next tab that holds the store goes on. */
export function sync(engine: Engine, { timeoutMillis, signal }: SyncOptions): Promise<void> {
  const millis = timeoutMillis ?? defaultTimeout;
  const cleanUp: Unsubscribe[] = [];
  return new Promise<void>((resolve, reject) => {
    const cancel = () => reject(new DeviceError("CANCELLED", "the sync was aborted"));
    if (signal?.aborted) return cancel();
    let trouble = "";
    const late = () => reject(new DeviceError("DEADLINE_EXCEEDED", `the sync took over ${millis} ms${trouble}`));
    const timer = setTimeout(late, Math.min(millis, 2 ** 31 - 1));
    signal?.addEventListener("abort", cancel);
    cleanUp.push(() => clearTimeout(timer), () => signal?.removeEventListener("abort", cancel));
    cleanUp.push(engine.observe({ of: "status" }, ({ error }) => (trouble = error ? ": " + error.message : "")));
    const attempt = () => cleanUp.push(engine.observe({ of: "synced" }, resolve, failed));
    const failed = (error: DeviceError): void => {
      if (error.reason !== passing) return reject(error);
      trouble = ": " + error.message;
      const pause = setTimeout(attempt, defaultPause);
      cleanUp.push(() => clearTimeout(pause));
    };
    attempt();
  }).finally(() => cleanUp.forEach((step) => step()));
}

/**
 * Asks where followed timelines end, and returns that as news for the replica. Their last push may still be in flight,
 * and a gateway may take seconds to say that there is none. If the connection ends, the next one's subscriptions tell.
 */
export async function headsOf(
  reader: string, timelines: string[], call: (request: DeviceFrame) => Promise<GatewayFrame>,
): Promise<GatewayFrame[]> {
  if (timelines.length === 0) return [];
  const answer = await call({ list_cursors: { reader, timelines } }).catch((): GatewayFrame => ({}));
  if (answer.problem && mayPass(answer.problem)) throw new DeviceError(passing, errorOf(answer.problem).message);
  if (answer.problem && timelines.length > 1) {
    // One that is refused fails the whole request.
    const halves = [timelines.slice(0, timelines.length >> 1), timelines.slice(timelines.length >> 1)];
    return (await Promise.all(halves.map((half) => headsOf(reader, half, call)))).flat();
  }
  const { cursors = [], failed = [] } = answer.list_cursors ?? {};
  const empty: Cursor[] = failed.filter(({ error }) => error?.reason === "TIMELINE_NOT_FOUND");
  return [...cursors, ...empty].map((c) => ({ head: { timeline: c.timeline, seq_id: c.last_seq_id } }));
}

/** Waiter is a call of sync. It has begun once the replica was told to ask the cluster anew. */
export interface Waiter {
  begun?: boolean;
  /** Ends its wait for a connection. */
  connected?(): void;
  resolve(): void;
  reject(error: DeviceError): void;
}

/** Syncs has the calls of sync that wait. */
export class Syncs {
  readonly #waiters = new Set<Waiter>();

  add(waiter: Waiter): Unsubscribe {
    this.#waiters.add(waiter);
    return () => void this.#waiters.delete(waiter);
  }

  get waiting(): boolean {
    return this.#waiters.size > 0;
  }

  /** Ends those that have begun if the replica is done, and all if the status leaves no hope. */
  review({ phase, error }: Status, done: boolean): void {
    const hopeless = phase !== "online" && phase !== "connecting";
    for (const waiter of this.#waiters) {
      if (phase === "online") waiter.connected?.();
      if (!hopeless && !(done && waiter.begun)) continue;
      this.#waiters.delete(waiter);
      if (hopeless) waiter.reject(error ? new DeviceError(error.reason, error.message) : offline());
      else waiter.resolve();
    }
  }
}
