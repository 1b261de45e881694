import { seqOf } from "./encoding.js";
import type { View, Window } from "./engine.js";
import { back, covers, find, span, union, type Interval } from "./intervals.js";
import { isParticipation } from "./participation.js";
import { hasTags, matches, sameFilter, selection } from "./selections.js";
import { countsOf, firstOf, hasCounts, isAloud } from "./state.js";
import type { Counts, PageWish, State, Tracked } from "./state.js";
import { summarize } from "./summaries.js";
import { shownCount } from "./tagmarks.js";
import { rootOf } from "./tags.js";
import type { Filter } from "./timeline.js";
import type { Message } from "./wire.js";

/** How many stored entries without its tag a view reads before it asks the cluster's index instead. */
const maxPassed = 256;

/** Reports whether the app sees an entry as a message. */
export const isMessage = (r: State, m: Message): boolean => !m.revises && !isParticipation(r, m);

/** Reports whether a pending operation belongs into a view. */
export const isPendingIn = (f: Filter, op: Window["pending"][number]): boolean =>
  op.kind !== "append" || matches(f, op);

/** Returns what is stored of a view, and the input of a step that asks for what it lacks. */
export async function viewOf(r: State, t: Tracked, v: View): Promise<[Window, (() => void)?]> {
  const [window, page] = await windowOf(r, t, v);
  const lacking = await addCounts(r, t, v, window);
  if (!page && !hasCounts(lacking)) return [window];
  const wish = () => {
    const { wished } = t.views;
    if (page) r.change(t.id)!.views.pages.push(page);
    wished.summaries = lacking.summaries.reduce(union, wished.summaries);
    for (const tag of lacking.tags) wished.tags.add(tag);
    r.pending.add(t);
  };
  return [window, wish];
}

/** Returns a window without counts, and what has to be loaded for it if nobody has asked for that yet. */
export async function windowOf(r: State, t: Tracked, v: View): Promise<[Window, PageWish?]> {
  const patience = v.tag && hasTags(r) && !t.left && !t.refused && !r.isFeed(t.id) ? maxPassed : Infinity;
  const floor = Math.max(firstOf(t), rootOf(v.tag) + 1);
  const bounds = span(floor, Math.min(v.last || t.complete, t.complete));
  const { messages, next, lacks, passed, uncounted } = await readBack(r, t, v, bounds, Math.max(0, v.count), patience);
  const loading = lacks > 0 && next >= floor && !t.left;
  const more = Math.max(lacks, hasTags(r) ? uncounted : passed); // the cluster leaves out most of what was passed
  const first = loading ? Math.max(floor, next + 1 - more) : next + 1;
  const window = {
    timeline: t.saved!,
    messages,
    pending: r.outbox.filter((op) => op.timeline === t.id && isPendingIn(v, op)).map((op) => ({ ...op })),
    loading,
    older: first > floor && (!t.left || !!find(t.intervals, first - 1)),
  };
  const page = { ...v, first, last: next };
  const pauses = !!t.withheld.until && r.isFeed(t.id); // an inbox has a hole for each withheld entry
  return loading && !pauses && !isWanted(t, page) ? [window, page] : [window];
}

function isWanted(t: Tracked, page: PageWish): boolean {
  if (t.views.pages.some((p) => sameFilter(p, page) && p.first === page.first && p.last === page.last)) return true;
  return !find(t.intervals, page.last) && covers(t.wanted.reduce(union, t.intervals), page);
}

/** Gives a window its counts, and returns the outdated ones that no view has wished for yet. */
async function addCounts(r: State, t: Tracked, { tag, last }: View, w: Window): Promise<Counts> {
  if (r.isFeed(t.id) || t.complete === 0) return countsOf();
  const { fresh, wished } = t.views;
  const outdated = await summarize(r, t, w, !!tag);
  if (tag) {
    w.tagged = await shownCount(r, t, tag, selection(t, { tag }).count);
    if (!last && !w.loading && !w.older) w.tagged.count = w.messages.length; // it has them all, also offline
  }
  if (t.left) return countsOf();
  const tags = tag && !fresh.tags.has(tag) ? [tag] : [];
  w.counting = outdated.length + tags.length > 0;
  return countsOf(outdated.filter((i) => !covers(wished.summaries, i)), tags.filter((one) => !wished.tags.has(one)));
}

/** Finding is the result of readBack. */
interface Finding {
  messages: Message[];
  /** The SeqId at which it has stopped, and how many messages it has not found. */
  next: number;
  lacks: number;
  /** The other entries that it has read, and those of them that match the filter. */
  passed: number;
  uncounted: number;
}

/**
 * Returns the last count messages of an interval that match a filter. It stops at an entry that the device knows
 * nothing of, or when it has passed patience others. Each read goes at least as far again as the entries that did not
 * count, so a long run of edits takes few.
 */
export async function readBack(
  r: State, t: Tracked, f: Filter, bounds: Interval, count: number, patience: number,
): Promise<Finding> {
  const found: Finding = { messages: [], next: bounds.last, lacks: count, passed: 0, uncounted: 0 };
  const { gaps } = selection(t, f);
  const reactions = selection(t, {}).gaps;
  const read = new Map<number, Message>();
  for (let run = 1; found.next >= bounds.first; run++) {
    const { next } = found;
    const gap = find(gaps, next) ?? find(reactions, next);
    if (gap) {
      found.next = gap.first - 1;
      run = 0;
      continue;
    }
    if (found.lacks === 0 || !find(t.intervals, next)) break;
    if (!read.has(next)) {
      // The next gap of a tag may be near, and full of stored messages.
      const n = f.tag ? run : Math.max(found.lacks, found.passed);
      for (const m of await r.read(t, span(back(t.intervals, next, n), next))) read.set(seqOf(m), m);
    }
    const m = read.get(next)!;
    const matched = matches(f, m);
    if (!matched && found.passed >= patience) break;
    if (matched && isMessage(r, m)) found.messages.push(m);
    found.next--;
    if (matched && (isAloud(m) || f.tag)) {
      found.lacks--;
    } else {
      found.passed++;
      if (matched) found.uncounted++;
    }
  }
  found.messages.reverse();
  return found;
}
