import type { Window } from "./engine.js";
import { covers, find, span, union, type Interval } from "./intervals.js";
import { isParticipation } from "./participation.js";
import { isAloud, type State, type Tracked } from "./state.js";
import type { Message } from "./wire.js";

/** Reports whether the app sees an entry as a message. */
export const isMessage = (r: State, m: Message): boolean => !m.revises && !isParticipation(r, m);

/** Returns what is stored of a window, and what has to be loaded for it if nobody has asked for that yet. */
export async function windowOf(r: State, t: Tracked, last: number, count: number): Promise<[Window, Interval?]> {
  last = Math.min(last || t.complete, t.complete);
  const [entries, lacks] = await readBack(r, t, last, Math.max(0, count));
  const stored = last + 1 - entries.length;
  const loading = lacks > 0 && stored > t.floor && !t.left;
  const uncounted = entries.length - (count - lacks);
  const first = loading ? Math.max(t.floor, stored - Math.max(lacks, uncounted)) : stored;
  const window = {
    timeline: t.saved!,
    messages: entries.filter((m) => isMessage(r, m)),
    pending: r.outbox.filter((op) => op.timeline === t.id).map((op) => ({ ...op })),
    loading,
    older: first > t.floor && (!t.left || !!find(t.intervals, first - 1)),
  };
  const wanted = span(first, stored - 1);
  return covers(t.intervals.reduce(union, t.wanted), wanted) ? [window] : [window, wanted];
}

/**
 * Returns the stored entries that end at last and have count messages, and how many of those they lack. Each read
 * goes at least as far again as the entries that did not count, so a long run of edits takes few.
 */
async function readBack(r: State, t: Tracked, last: number, count: number): Promise<[Message[], lacks: number]> {
  const lowest = find(t.intervals, last)?.first ?? Infinity;
  let entries: Message[] = [];
  let found = 0;
  while (found < count && last >= lowest) {
    const n = Math.min(Math.max(count - found, entries.length - found), last + 1 - lowest);
    const older = await r.read(t, span(last + 1 - n, last));
    let from = older.length;
    while (from > 0 && found < count) if (isAloud(older[--from]!)) found++;
    entries = older.slice(from).concat(entries);
    last -= n;
  }
  return [entries, count - found];
}
