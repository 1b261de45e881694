import { compareText } from "../../encoding.js";
import type { Ledger } from "../ledger/ledger.js";

/** Roll has the timelines that the device knew when it asked for the list. Keeping it costs only what has changed. */
export class Roll {
  /** Their announced at that time. */
  readonly #announced = new Map<string, number>();
  /** Those that a page has had since, and those that had changed since the last sync's end. */
  readonly shown = new Set<string>();
  readonly #changed = new Set<string>();

  /** Precedes the request for the first page. */
  begin({ timelines, changedSinceList }: Ledger): void {
    for (const id of this.#announced.size > 0 ? changedSinceList : timelines.keys()) {
      const t = timelines.get(id);
      this.#announced.delete(id);
      if (!t) continue;
      this.#announced.set(id, t.announced);
      this.#changed.add(id);
      t.overtaken = false;
    }
    this.shown.clear();
    changedSinceList.clear();
  }

  /** Takes a timeline off the roll, and returns its announced if it was there. */
  show(id: string): number | undefined {
    if (this.shown.has(id)) return undefined;
    this.shown.add(id);
    return this.#announced.get(id);
  }

  /** Returns the sorted ids of the timelines that no page has shown: all, or only the changed ones. */
  end({ changedSinceList }: Ledger, all: boolean): string[] {
    const ids = all ? this.#announced.keys() : new Set([...this.#changed, ...changedSinceList]);
    this.#changed.clear();
    return [...ids].filter((id) => this.#announced.has(id) && !this.shown.has(id)).sort(compareText);
  }
}
