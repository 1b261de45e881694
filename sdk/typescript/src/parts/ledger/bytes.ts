import { seqOf } from "../../encoding.js";
import { difference, find, only, union, type Intervals } from "../../intervals.js";
import { messageKey, type Store } from "../../store.js";
import type { Timeline } from "../../timeline.js";
import type { Message } from "../../wire.js";
import type { Tracked } from "./tracked.js";

/** How many entries are in memory while they are weighed. */
const page = 1024;

/** Reports whether `bytes` is known. A stored timeline may lack that field. */
export const isWeighed = (t: Timeline): boolean => !!t.bytes || t.intervals.length === 0;

/** Returns the size of stored entries with their keys. */
export const bytesOfEntries = (entries: Message[]): number =>
  entries.reduce((sum, m) => sum + messageKey(m.timeline ?? "", 0).length + JSON.stringify(m).length, 0);

/** Returns the size that some entries had before this step. */
export async function weigh(store: Store, id: string, entries: Intervals): Promise<number> {
  let bytes = 0;
  for (const i of entries) {
    for (let first = i.first; first <= i.last; first += page) {
      const records = await store.scan(messageKey(id, first), messageKey(id, Math.min(i.last, first + page - 1)));
      for (const [key, value] of records) bytes += key.length + value.length;
    }
  }
  return bytes;
}

/** Brings `bytes` up to date. It reads only what the step replaces or drops. */
export async function reweigh(store: Store, t: Tracked, written: Message[]): Promise<void> {
  const before = t.saved?.intervals ?? [];
  if (t.intervals.length === 0) {
    t.bytes = undefined;
  } else if (t.bytes || before.length === 0) {
    const replaced = written.map(seqOf).filter((seq) => find(before, seq));
    const gone = replaced.map(only).reduce(union, difference(before, t.intervals));
    t.bytes = (t.bytes ?? 0) + bytesOfEntries(written) - (await weigh(store, t.id, gone));
  }
}
