/** Interval is the SeqIds from first to last, both included. It is empty if last is less than first. */
export interface Interval {
  readonly first: number;
  readonly last: number;
}

/** Intervals are in rising order. None is empty, and no two touch. Functions return new ones. */
export type Intervals = readonly Interval[];

/** Returns an interval. By default it has no end. */
export const span = (first: number, last = Number.MAX_SAFE_INTEGER): Interval => ({ first, last });

/** Returns the interval of one SeqId. */
export const only = (seq: number): Interval => span(seq, seq);

/** Returns the interval that has a SeqId. */
export function find(s: Intervals, seq: number): Interval | undefined {
  for (let low = 0, high = s.length; low < high; ) {
    const middle = (low + high) >>> 1;
    const i = s[middle]!;
    if (i.last < seq) low = middle + 1;
    else if (i.first > seq) high = middle;
    else return i;
  }
  return undefined;
}

/** Reports whether all of an interval is there. */
export function covers(s: Intervals, wanted: Interval): boolean {
  return wanted.last < wanted.first || (find(s, wanted.first)?.last ?? -1) >= wanted.last;
}

/** Returns the union. */
export function union(s: Intervals, added: Interval): Intervals {
  if (added.last < added.first) return s;
  const before: Interval[] = [];
  const after: Interval[] = [];
  for (const i of s) {
    if (i.last + 1 < added.first) before.push(i);
    else if (i.first > added.last + 1) after.push(i);
    else added = span(Math.min(i.first, added.first), Math.max(i.last, added.last));
  }
  return [...before, added, ...after];
}

/** Returns the difference. */
export function without(s: Intervals, removed: Interval): Intervals {
  if (removed.last < removed.first) return s;
  const rest: Interval[] = [];
  for (const i of s) {
    if (i.first < removed.first) rest.push(span(i.first, Math.min(i.last, removed.first - 1)));
    if (i.last > removed.last) rest.push(span(Math.max(i.first, removed.last + 1), i.last));
  }
  return rest;
}

/** Returns the SeqIds that are only in the first. */
export function difference(s: Intervals, removed: Intervals): Intervals {
  const rest: Interval[] = [];
  let at = 0;
  for (const i of s) {
    let { first } = i;
    for (let gone; (gone = removed[at]) && gone.first <= i.last; at++) {
      if (gone.first > first) rest.push(span(first, gone.first - 1));
      first = Math.max(first, gone.last + 1);
      if (first > i.last) break; // it may reach into the next one
    }
    if (first <= i.last) rest.push(span(first, i.last));
  }
  return rest;
}

/** Returns the intersection. */
export function within(s: Intervals, bounds: Interval): Intervals {
  return s
    .map((i) => span(Math.max(i.first, bounds.first), Math.min(i.last, bounds.last)))
    .filter((i) => i.first <= i.last);
}

/** Returns the first of the last n SeqIds up to last, or 1 if there are fewer. */
export function back(s: Intervals, last: number, n: number): number {
  for (const i of [...within(s, span(1, last))].reverse()) {
    if (i.last + 1 - i.first >= n) return i.last + 1 - n;
    n -= i.last + 1 - i.first;
  }
  return 1;
}
