// The timer and the lifetime of a timeline. Both are attributes; see docs/reference/tags.md.

import { invalid } from "./failure.js";
import type * as pb from "./generated/timeline.js";

type Key = "tidemark.timer" | "tidemark.lifetime";

const maxSeconds = 100 * 365 * 86_400;

export function wholeSeconds(field: string, seconds: number, least: number): number {
  if (!Number.isInteger(seconds) || seconds < least || seconds > maxSeconds) {
    throw invalid(field, `must be a whole number from ${least} to ${maxSeconds}, or null`);
  }
  return seconds;
}

export function expiryChange(timeline: string, key: Key, seconds: number | null): Partial<pb.UpdateTimelineRequest> {
  if (seconds === null) return { timeline, remove: [key] };
  return { timeline, set: { [key]: String(wholeSeconds("seconds", seconds, 1)) } };
}

function secondsOf(timeline: pb.Timeline, key: Key): number | null {
  const text = timeline.attributes[key] ?? "";
  return /^[1-9]\d*$/.test(text) && Number(text) <= maxSeconds ? Number(text) : null;
}

/** Returns the seconds after which the timeline's new messages disappear, or null if they last. */
export function timerOf(timeline: pb.Timeline): number | null {
  return secondsOf(timeline, "tidemark.timer");
}

/** Returns the seconds for which the timeline retains any message, or null if it has no such limit. */
export function lifetimeOf(timeline: pb.Timeline): number | null {
  return secondsOf(timeline, "tidemark.lifetime");
}
