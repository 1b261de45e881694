import type { DeviceFrame, GatewayFrame } from "../wire.js";
import { Receipts } from "./receipts.js";

/**
 * Readers keeps the Receipts of the timelines that are observed or open. It learns from the replica's requests which
 * are open: those bring their marks by themselves, so an observer of them costs no request.
 */
export class Readers {
  readonly #all = new Map<string, Receipts>();
  /** The timelines of the unanswered opens, by the ids of those. */
  readonly #opening = new Map<string | undefined, string>();
  /** What the replica follows by a plain subscription, which brings no receipts. */
  readonly #subscribed = new Set<string>();
  /** The connection can open conversations. */
  #opens = false;

  constructor(readonly changed: (timeline: string) => void) {}

  find(timeline = ""): Receipts | undefined {
    return this.#all.get(timeline);
  }

  of(timeline: string): Receipts {
    if (!this.#all.has(timeline)) this.#all.set(timeline, new Receipts(timeline, () => this.changed(timeline)));
    return this.#all.get(timeline)!;
  }

  /** Returns those of the conversation that an unanswered request opens. */
  opening(id?: string): Receipts | undefined {
    return this.find(this.#opening.get(id));
  }

  needsWatch(timeline: string): boolean {
    return !this.#opens || this.#subscribed.has(timeline);
  }

  /** Begins or ends a connection. */
  reset(opens: boolean): void {
    this.#opens = opens;
    this.#opening.clear();
    this.#subscribed.clear();
    for (const receipts of this.#all.values()) receipts.restart(false);
  }

  /** Clears the marks of one timeline, or of all. */
  clear(only?: string): void {
    for (const [timeline, receipts] of this.#all) if (!only || timeline === only) receipts.clear();
  }

  /** Forgets the timelines whose receipts no longer come. */
  keep(observed: string[]): void {
    for (const [timeline, receipts] of this.#all) {
      if (receipts.open || observed.includes(timeline)) continue;
      receipts.restart(false);
      this.#all.delete(timeline);
    }
  }

  /** Takes a request of the replica, and reports whether it matters. */
  sent({ id, open, subscribe, unsubscribe }: DeviceFrame): boolean {
    for (const timeline of open?.close ?? []) this.#close(timeline);
    if (unsubscribe) this.#close(unsubscribe);
    for (const { timeline = "", background } of subscribe?.timelines ?? []) {
      this.#close(timeline);
      if (!background) this.#subscribed.add(timeline); // the screen replaces one in the background
    }
    if (open) {
      const timeline = open.follow!.timeline!;
      this.#subscribed.delete(timeline);
      this.#opening.set(id, timeline);
      this.of(timeline).restart(true);
    }
    return !!(open ?? subscribe ?? unsubscribe);
  }

  /** Takes a frame for the replica, and reports whether it matters. */
  received({ id, opened, ended }: GatewayFrame): boolean {
    const timeline = this.#opening.get(id) ?? ended?.metadata?.timeline;
    if (!timeline) return false;
    this.#opening.delete(id);
    if (!opened) this.#close(timeline);
    else if (opened.next_page_token && this.find(timeline)?.open) this.of(timeline).nextPage = opened.next_page_token;
    return true;
  }

  #close(timeline: string): void {
    this.#subscribed.delete(timeline);
    if (this.find(timeline)?.open) this.of(timeline).restart(false);
  }
}
