// Each run of reactions that the device lacks splits the intervals of a timeline, and each message writes its record.
// So a long list of intervals keeps only its end there. The rest is on shelves: records that seldom change.

import type { Intervals } from "../../intervals.js";
import { scanRecords, shelfKey, type Batch, type Store } from "../../store.js";
import type { Timeline } from "../../timeline.js";

const maxUnshelved = 160;
/** A shelf has the intervals of one list that begin within so many SeqIds. */
const shelfSpan = 1024;

interface Shelf {
  list: string;
  intervals: Intervals;
}

/** TimelineRecord is a timeline in the store. Without shelved it has all its intervals, and no shelves. */
export type TimelineRecord = Timeline & { shelved?: boolean };

const numberOf = (list: Intervals, at: number): number => Math.floor(list[at]!.first / shelfSpan);
const keyOf = (id: string, s: Shelf): string => shelfKey(id, numberOf(s.intervals, 0)) + s.list;
const rangeOf = (id: string): [string, string] => [shelfKey(id, 0), shelfKey(id, Number.MAX_SAFE_INTEGER)];

const same = (a: Intervals, b: Intervals = []): boolean =>
  a.length === b.length && a.every((i, at) => i.first === b[at]!.first && i.last === b[at]!.last);

/** Replaces each list that may grow long. */
function changeLists(t: Timeline, change: (name: string, list: Intervals) => Intervals): void {
  t.intervals = change("stored", t.intervals);
  t.unsummed &&= change("unsummed", t.unsummed);
  t.selections &&= t.selections.map((s) =>
    (s.tag ? s : { ...s, gaps: change(s.withoutReplies ? "main" : "gaps", s.gaps) }));
}

/** Shelves knows those that the store has. */
export class Shelves {
  /** By timeline and key. */
  readonly #stored = new Map<string, Map<string, Shelf>>();

  /** Completes the lists of a record that is shelved. */
  async read(store: Store, t: TimelineRecord): Promise<void> {
    const all = await scanRecords<Shelf>(store, ...rangeOf(t.id));
    this.#stored.set(t.id, new Map(all.map((s) => [keyOf(t.id, s), s])));
    changeLists(t, (name, end) => all.flatMap((s) => (s.list === name ? s.intervals : [])).concat(end));
    delete t.shelved;
  }

  /** Writes the shelves of a timeline that have changed, and returns its record. */
  write(batch: Batch, t: Timeline): TimelineRecord {
    const record: TimelineRecord = { ...t, newest: undefined };
    const shelves = new Map<string, Shelf>();
    changeLists(record, (name, list) => {
      let begin = 0;
      for (let i = 1; i < list.length && list.length > maxUnshelved; i++) {
        if (numberOf(list, i) === numberOf(list, begin)) continue;
        const shelf = { list: name, intervals: list.slice(begin, i) };
        shelves.set(keyOf(t.id, shelf), shelf);
        begin = i;
      }
      return list.slice(begin);
    });
    const had = this.#stored.get(t.id);
    for (const key of had?.keys() ?? []) if (!shelves.has(key)) batch.deletes.push([key, key]);
    this.#stored.delete(t.id);
    if (shelves.size === 0) return record;
    if (!had) batch.deletes.push(rangeOf(t.id)); // there may be void ones
    for (const [key, s] of shelves) {
      if (!same(s.intervals, had?.get(key)?.intervals)) batch.puts.set(key, JSON.stringify(s));
    }
    this.#stored.set(t.id, shelves);
    return { ...record, shelved: true };
  }

  forget(batch: Batch, id: string): void {
    if (this.#stored.delete(id)) batch.deletes.push(rangeOf(id));
  }
}
