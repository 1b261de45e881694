import { find, only, span, without, type Interval, type Intervals } from "../../intervals.js";
import { sameFilter } from "../../message.js";
import { refersTo, tagsOf, type Tagged } from "../../tags.js";
import type { Following } from "../../thread.js";
import { timerOf, type Filter, type Selection, type TagMark, type Timeline } from "../../timeline.js";

/** PageWish asks for as many messages as its interval has SeqIds: back from the last, or forward from the first. */
export type PageWish = Filter & Interval & { forward?: true };

/** Returns the SeqId at which a page begins. */
export const startOf = (p: PageWish): number => (p.forward ? p.first : p.last);

/** Counts names some counts of a timeline. replies stands for the part of summaries that read marks change. */
export interface Counts {
  summaries: Intervals;
  replies: Intervals;
  tags: Set<string>;
}

export const countsOf = (summaries: Intervals = [], tags?: string[]): Counts =>
  ({ summaries, replies: summaries, tags: new Set(tags) });

export const hasCounts = (c: Counts): boolean => c.summaries.length + c.tags.size > 0;

/** Viewing is what a timeline keeps in memory for its views. */
export interface Viewing {
  pages: PageWish[];
  /** The starts of the pages that the archive has failed to give. They wait until retryAt. */
  postponed: number[];
  retryAt: number;
  /** The SeqIds of the page in flight that no revision has overtaken. */
  unrevised: Intervals;
  /** The roots that have got a reply meanwhile. The page may leave them out as expired. */
  replied: Intervals;
  /** The counts that nothing has changed since the cluster gave them, and the same for the request in flight. */
  fresh: Counts;
  asking: Counts;
  /** Those that views lack. They are asked for at countAt or later. */
  wished: Counts;
  countAt: number;
  /** The SeqId of the user's last reaction, or of a reply that keeps a timed root. Older counts would undo it. */
  reacted: number;
  /** How far the counts of an open conversation have come, and the last reaction crossed in reliance on them. */
  toldTo: number;
  owedTo: number;
  /** The stored entries that views have passed over as reactions, or as expired. They need not be read again. */
  void: Intervals;
  /**
   * The marks that the cluster has answered. It stores none that passes no message, so an app that marks after each
   * change of a window would otherwise never come to rest.
   */
  sentMarks: Map<string, number>;
}

/** Viewed is a timeline with that. */
export interface Viewed extends Timeline {
  views: Viewing;
}

export const noViews = (): Viewing => ({
  pages: [], unrevised: [], fresh: countsOf(), asking: countsOf(), wished: countsOf(), countAt: 0, reacted: 0,
  sentMarks: new Map(), replied: [], void: [], postponed: [], retryAt: 0, toldTo: 0, owedTo: 0,
});

/**
 * Follows a part of the timeline that the device will never see. It keeps the gaps that quiet reactions have left up to
 * a SeqId: windows need them to get from one stored message to the next. With a timer, a gap may also be an expired
 * root that has replies by now.
 */
export function forgetViews(t: Viewed, keptTo = 0): void {
  const kept = selection(t, {});
  const gaps = without(kept.gaps, span(keptTo + 1));
  t.selections = t.quietReactions && !timerOf(t) && gaps.length > 0 ? [{ ...kept, gaps }] : undefined;
  t.views = noViews();
}

/** Follows reactions or replies to some messages. */
export function outdateSummaries({ views }: Viewed, of = span(1)): void {
  for (const c of [views.fresh, views.asking]) c.summaries = without(c.summaries, of);
}

export function selection(t: Viewed, f: Filter): Selection {
  const { tag = "", withoutReplies = false } = f;
  return t.selections?.find((s) => sameFilter(s, f)) ?? { tag, withoutReplies, gaps: [], fetchedMillis: 0 };
}

/** Returns the interval around a SeqId that views have shown to be neither unread nor the preview. */
export const gapAt = (t: Viewed, seq: number): Interval | undefined =>
  find(selection(t, {}).gaps, seq) ?? (t.threads && find(selection(t, { withoutReplies: true }).gaps, seq));

export function changeGaps(t: Viewed, gaps: (s: Selection) => Intervals): void {
  t.selections &&= t.selections.map((s) => ({ ...s, gaps: gaps(s) }));
}

/** Follows a message that has got or lost these tags. */
export function outdateTags({ views }: Viewed, m?: Tagged): void {
  for (const tag of tagsOf(m)) {
    for (const c of [views.fresh, views.asking]) {
      c.summaries = without(c.summaries, only(refersTo(m)));
      c.tags.delete(tag);
    }
  }
}

/** Follows a change of the floor, or one that may have moved the read mark of any tag. */
export function outdateMarks({ views }: Viewed): void {
  for (const c of [views.fresh, views.asking]) {
    c.replies = [];
    c.tags.clear();
  }
}

/** Follows a change that may concern any count. */
export function outdateAll({ views }: Viewed): void {
  views.fresh = countsOf();
  views.asking = countsOf();
}

export const unsentMark = (t: Viewed, tag: string) => t.unsentTags?.find((mark) => mark.tag === tag)?.read ?? 0;

/** Keeps some of the unsent marks. */
export function keepMarks(t: Viewed, keeps: (mark: TagMark) => boolean): void {
  t.unsentTags = t.unsentTags?.some(keeps) ? t.unsentTags.filter(keeps) : undefined;
}

/** Returns the SeqId up to which all replies are read, if threads are collapsed, or else 0. */
export const repliesRead = (t: Viewed): number => (t.threads ? Math.max(t.threads.read, t.unsentRead ?? 0) : 0);

/** Returns whether the user follows a thread, if the cluster has yet to learn that. */
export const unsentFollowing = (t: Viewed, root: number): boolean | undefined =>
  t.unsentFollows?.find((f) => f.root === root)?.following;

/** Keeps some of the unsent follows. */
export function keepFollows(t: Viewed, keeps: (f: Following) => boolean): void {
  t.unsentFollows = t.unsentFollows?.some(keeps) ? t.unsentFollows.filter(keeps) : undefined;
}
