import { high, low, normal, rankOf } from "../../rank.js";
import { Priority } from "../../timeline.js";
import type { Tracked } from "../ledger/tracked.js";

/**
 * Reports whether a timeline gets no subscription now, because that would push a low rank ahead of others. The list
 * tells of a channel's posts. Any other timeline is subscribed to when pulls have brought it up to date.
 */
export const isPulledOnly = (t: Tracked): boolean =>
  rankOf(t) === low && t.priority !== Priority.OnScreen &&
  ((!!t.channel && t.listed) || (!t.subscribed && t.announced > t.complete));

/** Groups timelines, the highest rank first. It keeps their order, and no group is empty. */
export const byRank = (timelines: Tracked[]): Tracked[][] =>
  [high, normal, low].map((rank) => timelines.filter((t) => rankOf(t) === rank)).filter((group) => group.length > 0);
