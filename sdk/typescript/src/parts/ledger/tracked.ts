import { combine } from "../../dialog.js";
import { span, union, without, type Interval, type Intervals } from "../../intervals.js";
import { Doubt, firstOf, lifetimeOf, newTimeline, type Changes, type Timeline } from "../../timeline.js";
import { noViews, type Viewed } from "./viewing.js";

/** Tracked is a Timeline with what is not stored. */
export interface Tracked extends Viewed, Access {
  /** What the store has. It is replaced and never changed, so the app can have it. */
  saved?: Timeline;
  /** History that the app has asked for. */
  wanted: Intervals;
  /** Unread has to be counted again in this step. */
  uncounted: boolean;
  /** The cluster's read mark or the floor has risen since the cluster was last asked for the count. */
  overtaken: boolean;
  /** The floor of a dialog that came during a doubt. It would remove what the verify has to compare. */
  nextFloor?: number;
  /** The next count is asked for with a preview. previewed is the last SeqId at the last one. */
  unseen: boolean;
  previewed: number;
  /** When the cluster will have expired a message that may have been the preview, by its clock. */
  previewAt?: number;
  /** The unsent changes that the store was opened with. */
  found?: Changes;
  /** The user has read on since the store was opened, and since the mark was last due to be sent. */
  freshRead?: boolean;
  /** Counts the changes that make the answers under way worthless. */
  turn: number;
  /** A restore may have undone the user's removal, and the app has not been told. */
  returned: boolean;
  /** When the next entry expires. The inbox has no copy of an entry before the SeqId copiesFrom. */
  expiryDue: number;
  copiesFrom: number;
  withheld: Withholding;
  /** Counts the entries of the hole that the inbox has had. They have counted against its allowance already. */
  brought: number;
  /** Entries above complete whose reactions, or the counts of those, have come too early. */
  untold: Intervals;
  /** Where the inbox ended before a new device had any message of a conversation. */
  beforeContent?: number;
}

/** Access holds for one connection and one participation. */
interface Access {
  /** refused stops all requests, and the next three only their own. */
  subscribed: boolean;
  refused: boolean;
  unfollowable: boolean;
  unackable: boolean;
  unsettable?: boolean;
  /** A refused subscription was tried again. */
  resubscribed: boolean;
  /** The user's cursor was asked for. */
  probed: boolean;
  /** The conversation has left the list, and the inbox has not said why. */
  unaccounted: boolean;
  /** This connection has made or seen a rewind of the read mark. A receipt may be older than that. */
  movedBack: boolean;
  /** The unsent rewind is known to be below the cluster's mark, and so counts in Dialog.rewinds. */
  lowers: boolean;
  /** A subscription has told where the timeline ends. */
  heard: boolean;
  /** These describe the last subscription. An unwatched one is in the background, and only an open one gets counts. */
  withoutReactions: boolean;
  unwatched: boolean;
  getsCounts: boolean;
  /** It is absent unless the timeline is too far behind. */
  allowance?: Allowance;
}

/** Allowance says how many messages up to the SeqId last a timeline takes. If there are more, it skips them. */
interface Allowance {
  last: number;
  messages: number;
  /** A subscription may still bring some of them. */
  streamed: boolean;
  /** The server time of the newest message whose revisions the device needs. */
  newestMillis: number;
}

/** Refusals hold until the user's grants or role change, at the longest. */
export const noRefusals = {
  refused: false, unfollowable: false, unackable: false, unsettable: false, resubscribed: false,
};

/** The Access with which a connection and a participation begin. */
export const noAccess: Readonly<Access> = {
  ...noRefusals, subscribed: false, probed: false, unaccounted: false, movedBack: false, lowers: false,
  heard: false, withoutReactions: false, unwatched: false, getsCounts: false, allowance: undefined,
};

/** Returns what reports, for the timelines of a request, whether the answer about one still counts. */
export function askedOf(timelines: Tracked[]): (id?: string) => boolean {
  const asked = new Map(timelines.map((t) => [t.id, { t, turn: t.turn }]));
  return (id = "") => asked.has(id) && asked.get(id)!.turn === asked.get(id)!.t.turn;
}

/** The timeline of the pushes to everybody. */
export const broadcast = "broadcast";

/** A time before all others. */
export const longAgo = -Infinity;

/** Returns a timeline with nothing but what is stored. */
export function track(t: Timeline, saved?: Timeline): Tracked {
  return Object.assign(newTimeline(t.id), t, {
    saved, wanted: [], uncounted: false, overtaken: false, unseen: false, previewed: 0, turn: 0, returned: false,
    ...noAccess, expiryDue: 0, copiesFrom: 0, withheld: { last: 0, millis: 0 }, views: noViews(),
    brought: 0, untold: [],
  });
}

/** Reports whether messages have to wait. */
export const frozen = (t: Timeline): boolean => t.doubt !== Doubt.NoDoubt || t.fromNow || !!t.joinedMillis;

/** Has a timeline compared with the cluster's. */
export function suspect(t: Timeline): void {
  t.doubt ||= Doubt.Suspected;
}

/**
 * Withholding is what a timeline keeps in memory of withheld entries. The cluster withholds the content of an expired
 * message while its removal is late. Such an entry extends the chain of digests, and is never stored or shown. The
 * device treats it as expired whatever its own clock says, but only for a while: the content may return, and windows
 * then fetch it. A message with a timer says nothing about those before it, and is stored as a blank.
 */
interface Withholding {
  /** The last message that this step has found withheld, or 0. millis is its server time, or a later one. */
  last: number;
  millis: number;
  /** The end of the pause by the cluster's clock. */
  until?: number;
}

/** Asks for older entries. */
export function want(t: Tracked, { first, last }: Interval): void {
  t.wanted = union(t.wanted, span(Math.max(first, firstOf(t)), Math.min(last, t.complete)));
}

/** Returns what the app has asked for, and the store lacks. */
export function history(t: Tracked): Intervals {
  if (t.wanted.length > 0) t.wanted = t.intervals.reduce(without, t.wanted);
  return t.wanted;
}

/** Reports whether the device has a message or a preview of a timeline. */
export const hasContent = (t: Tracked): boolean => t.intervals.length > 0 || !!t.newest;

/** Notes that the entries up to a SeqId may have recalls that the inbox does not bring. */
export function mayMissRecalls(t: Tracked, upTo: number): void {
  if (upTo > t.complete) t.unreached = Math.max(t.unreached ?? 0, upTo);
}

/** Follows a loss of messages that may have revised the preview. */
export function dropPreview(t: Tracked): void {
  t.newest = undefined;
  t.unseen = true;
  t.stale = true;
}

/** Returns when an entry with a server time expires, if ever. */
export const endOf = (t: Tracked, millis = 0): number | undefined =>
  (lifetimeOf(t) ? millis + lifetimeOf(t) : undefined);

/** Follows a rise of the read mark or the floor. */
export function endReminder(t: Tracked): void {
  if (t.markedUnread) t.unsent = combine(t.unsent, { markedUnread: false });
}

/** Reports whether the cluster's count is not the user's yet. */
export const hasUnsentMarks = (t: Tracked): boolean =>
  !t.unackable && (t.read > t.readAcked || !!t.unsentRead || !!t.rewound || !!t.cleared);

/** Has the read mark cover only the main line from now on. What is unsent of it still covers everything. */
export function separateMarks(t: Tracked): void {
  if (!t.mainOnly && t.read > t.readAcked) t.unsentRead = t.read;
  t.mainOnly = true;
}

/** Keeps the replies up to a SeqId out of the counts until the cluster has counted again. */
export function confirmThreadMark(t: Tracked, root: number, read: number): void {
  t.threads &&= {
    ...t.threads,
    latest: t.threads.latest.map((th) => (th.root === root && read > (th.read ?? 0) ? { ...th, read } : th)),
  };
}

/** Returns the SeqId of the last stored entry, or 0. */
export const lastStored = (t: Timeline): number => t.intervals.at(-1)?.last ?? 0;

/** Returns complete, or the end of a page that a window has fetched ahead of the stream. */
export const reachOf = (t: Timeline): number => Math.max(t.complete, lastStored(t));

/** Takes reactions that the stream passes. */
export function noteQuiet(t: Timeline, run: Interval): void {
  if (t.quietReactions) t.quietRun = t.quietRun?.last === run.first - 1 ? span(t.quietRun.first, run.last) : run;
}

/** Reports whether a mark would rise, and pass nothing but quiet reactions. */
export const passesOnlyReactions = ({ quietRun }: Timeline, from: number, to: number): boolean =>
  !!quietRun && from < to && quietRun.first <= from + 1 && to <= quietRun.last;
