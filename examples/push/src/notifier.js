// Sends each event to each subscription of its user.

import { hasNotice, noticeOf } from "./notice.js";

/** @import { HookEvent } from "./notice.js" */
/** @import { Records, Subscription } from "./records.js" */
/** @import { Send } from "./webpush.js" */

/** The hook server repeats a request that fails, and sends nothing newer meanwhile. One browser must not cause that. */
const maxAttempts = 5;
/** A repeated request has some hundred events, so this many notices are enough to recognize it. */
const remembered = 100_000;
/** How many users are served at a time. */
const workers = 32;

export class Notifier {
  #records;
  #send;
  /** @type {Map<string, number>} How many attempts each recent notice has left. */
  #left = new Map();
  /** A request that was repeated after a timeout waits for the first one, and cannot overtake its notices. */
  #turn = Promise.resolve();

  /**
   * @param {Records} records
   * @param {Send} send
   */
  constructor(records, send) {
    this.#records = records;
    this.#send = send;
  }

  /**
   * Takes the events of one request. Those of a user go in order, because the last badge counts.
   * It throws if the request has to be repeated.
   * @param {HookEvent[]} events
   * @returns {Promise<void>}
   */
  take(events) {
    const next = () => this.#take(events);
    return (this.#turn = this.#turn.then(next, next));
  }

  /**
   * @param {HookEvent[]} events
   * @returns {Promise<void>}
   */
  async #take(events) {
    /** @type {Map<string, HookEvent[]>} */
    const byUser = new Map();
    for (const event of events) {
      if (event.type === "gap") console.error("the hook server has missed events:", JSON.stringify(event));
      if (!hasNotice(event)) continue;
      byUser.set(event.user, [...(byUser.get(event.user) ?? []), event]);
    }
    await forEach([...byUser.values()], async (ofOne) => {
      await forEach(await this.#records.subscriptions(ofOne[0].user), async (to) => {
        for (const event of ofOne) {
          if (!event.device || event.device === to.device) await this.#notify(event, to);
        }
      });
    });
  }

  /**
   * @param {HookEvent} event
   * @param {Subscription} to
   * @returns {Promise<void>}
   */
  async #notify(event, to) {
    const key = `${event.id} ${event.seq_id} ${to.device}`;
    const left = this.#left.get(key) ?? maxAttempts;
    if (left === 0) return;
    this.#left.set(key, left - 1);
    if (this.#left.size > remembered) this.#left.delete(this.#left.keys().next().value ?? "");
    const whose = `${event.user}#${to.device}`;
    try {
      if ((await this.#send(to, noticeOf(event, to.device))) === "gone") {
        await this.#records.remove(event.user, to.device);
        console.error(`removed the subscription of ${whose}: it has ended, or its host is not in --push-hosts`);
      }
      this.#left.set(key, 0);
    } catch (error) {
      if (left > 1) throw error;
      console.error(`gave up on a notice for ${whose}: ${error}`);
    }
  }
}

/**
 * Does something for all items, some at a time. A failure stops no other item, and is thrown at the end.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => Promise<void>} action
 * @returns {Promise<void>}
 */
async function forEach(items, action) {
  const next = items.values();
  /** @type {unknown[]} */
  const failures = [];
  await Promise.all(items.slice(0, workers).map(async () => {
    for (const item of next) await action(item).catch((error) => failures.push(error));
  }));
  if (failures.length > 0) throw failures[0];
}
