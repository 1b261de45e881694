import type { Unsubscribe, Window } from "@tidemark/device";
import type { Account } from "./account.js";
import { linesOf, type Line } from "./lines.js";

/** More than fit on a screen. */
const maxQuotes = 32;

/** Quotes observes the originals of replies that the conversation's window lacks, so an edit or a recall shows. */
export class Quotes {
  /** By SeqId, the last one that was in view at the end. */
  readonly #observed = new Map<number, { window?: Window; stop?: Unsubscribe }>();

  constructor(readonly account: Account, readonly id: string) {}

  get lines(): Line[] {
    return [...this.#observed.values()].flatMap(({ window }) => linesOf(window, this.account.user));
  }

  /** Takes the SeqIds that the replies in view quote. */
  show(seqs: number[]): void {
    for (const around of seqs.slice(0, maxQuotes)) {
      const quote = this.#observed.get(around) ?? {};
      this.#observed.delete(around);
      this.#observed.set(around, quote);
      quote.stop ??= this.account.device.view(this.id, { around, count: 1, optimistic: true }, (window) => {
        quote.window = window;
        this.account.changed();
      });
    }
    this.#keep(maxQuotes);
  }

  close(): void {
    this.#keep(0);
  }

  #keep(count: number): void {
    for (const [seq, { stop }] of this.#observed) {
      if (this.#observed.size <= count) return;
      stop?.();
      this.#observed.delete(seq);
    }
  }
}
