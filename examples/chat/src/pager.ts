import type { Unsubscribe, View, Window } from "@tidemark/device";
import type { Account } from "./account.js";

/** How many messages the screen has at first, and adds for each step. */
const pageSize = 50;

/** Pager observes one part of a conversation through some filters: its newest messages, or those around one. */
export class Pager {
  /** One for each filter, once the device has answered. The last one is on the screen. */
  windows: (Window | undefined)[] = [];
  #extent = { around: 0, count: 0, after: 0, optimistic: true };
  /** The filters whose windows lack something, or are still those of an earlier extent. */
  #waiting = new Set<Partial<View>>();
  #stops: Unsubscribe[] = [];

  constructor(readonly account: Account, readonly id: string, readonly filters: Partial<View>[]) {}

  get isOpen(): boolean {
    return this.#stops.length > 0;
  }

  /** It stays at a message, instead of following the newest one. */
  get anchored(): boolean {
    return this.#extent.around > 0;
  }

  get loading(): boolean {
    return this.#waiting.size > 0;
  }

  get hasNewer(): boolean {
    return !!this.windows.at(-1)?.newer;
  }

  /** Moves to a SeqId, or with 0 to the newest message. */
  open(around: number): void {
    if (this.isOpen && around === this.#extent.around) return;
    const after = around ? pageSize / 2 : 0;
    this.windows = this.filters.map(() => undefined);
    this.#observe({ around, count: pageSize - after, after });
  }

  older(): void {
    this.#observe({ count: this.#extent.count + pageSize });
  }

  newer(): void {
    this.#observe({ after: this.#extent.after + pageSize });
  }

  /** Follows the newest message again, if the window has reached it. */
  joinEnd(): void {
    if (!this.anchored || this.loading || this.hasNewer) return;
    this.#observe({ around: 0, count: Math.max(pageSize, this.windows.at(-1)!.messages.length), after: 0 });
  }

  close(): void {
    this.#stops.splice(0).forEach((stop) => stop());
    this.windows = [];
  }

  #observe(change: Partial<View>): void {
    const { device, changed } = this.account;
    Object.assign(this.#extent, change);
    this.#waiting = new Set(this.filters);
    this.#stops.forEach((stop) => stop());
    this.#stops = this.filters.map((filter, i) => device.view(this.id, { ...filter, ...this.#extent }, (window) => {
      this.windows[i] = window;
      if (window.loading) this.#waiting.add(filter);
      else this.#waiting.delete(filter);
      changed();
    }));
    changed();
  }
}
