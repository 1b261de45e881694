import { num } from "./encoding.js";
import { fill, raiseFloor, take, takeHistory } from "./incoming.js";
import { span, union, without, type Interval, type Intervals } from "./intervals.js";
import { ask, failedFor, pause } from "./link.js";
import { concludeRemoval } from "./participation.js";
import { askedOf, firstOf, frozen, longAgo, suspect, type State, type Tracked } from "./state.js";
import { Priority } from "./timeline.js";
import type { SyncPosition, SyncResponse } from "./wire.js";

// A hole is pulled when nothing was parked for a quiet time, or when it has reached an age. Packets that are merely
// out of order keep coming, and close it.
const onScreen = { quiet: 100, age: 1000 };
const inBackground = { quiet: 500, age: 5000 };

// These bound the items of one request.
const maxPulled = 256;
const maxIntervals = 64;
export const pullMessages = 1000;

const syncPriorities = ["SYNC_PRIORITY_LOW", "SYNC_PRIORITY_NORMAL", "SYNC_PRIORITY_HIGH"] as const;

/** Asks for older entries. */
export function want(t: Tracked, { first, last }: Interval): void {
  t.wanted = union(t.wanted, span(Math.max(first, firstOf(t)), Math.min(last, t.complete)));
}

/** Returns what the app has asked for, and the store lacks. */
export function history(t: Tracked): Intervals {
  if (t.wanted.length > 0) t.wanted = t.intervals.reduce(without, t.wanted);
  return t.wanted;
}

/** Returns the first intervals that are neither stored nor parked. */
function missing(t: Tracked): Intervals {
  let all = history(t);
  let next = t.complete + 1;
  for (const [seq, { derived }] of [...t.parked].sort(([a], [b]) => a - b)) {
    if (derived) continue;
    all = union(all, span(next, seq - 1));
    next = seq + 1;
  }
  return union(all, span(next, t.announced)).slice(0, maxIntervals);
}

/** Returns when the timeline has waited long enough. */
function pullAt(t: Tracked): number {
  const { quiet, age } = t.priority === Priority.OnScreen ? onScreen : inBackground;
  return t.wanted.length > 0 ? longAgo : Math.min(t.lastPush + quiet, t.holeSince + age);
}

/** Asks for what all timelines miss, as soon as one of them has waited long enough. */
export function pull(r: State, timelines: Tracked[]): void {
  const earliest = timelines.reduce((at, t) => Math.min(at, pullAt(t)), Infinity);
  if (r.now < earliest) return r.wakeAt(earliest);
  const asked = timelines.slice(0, maxPulled);
  const have = asked.map((t): SyncPosition => {
    const only = missing(t);
    t.revised = undefined;
    return {
      timeline: t.id, after_seq_id: String(only[0]!.first - 1), priority: syncPriorities[t.priority],
      only: only.map((i) => ({ first: String(i.first), last: String(i.last) })),
    };
  });
  r.stats.pulls++;
  const isCurrent = askedOf(asked);
  ask(r, "pull", { sync: { reader: r.config.user, limit: pullMessages, have } }, async ({ sync, problem }) => {
    if (sync) return merge(r, asked, isCurrent, sync);
    const t = asked.find(({ id }) => id === problem?.metadata?.timeline);
    if (!t) return pause(r, problem);
    if (!isCurrent(t.id)) return;
    if (problem?.title === "PERMISSION_DENIED" && (await concludeRemoval(r, r.change(t.id)!))) return;
    t.refused = failedFor(r, r.change(t.id)!, problem);
  });
}

async function merge(
  r: State, asked: Tracked[], isCurrent: (id: string) => boolean, answer: SyncResponse,
): Promise<void> {
  takeHistory(r, answer.history);
  const parts = new Map(answer.timelines?.map((part) => [part.timeline?.timeline, part]));
  for (const t of asked) {
    if (!isCurrent(t.id)) continue;
    const part = parts.get(t.id);
    const floor = r.change(t.id)!.floor;
    if (frozen(t)) continue;
    await raiseFloor(r, t, Math.max(num(part?.timeline?.first_seq_id), num(part?.cursor?.floor_seq_id)));
    const messages = part?.messages ?? [];
    await fill(r, t, messages, part?.previous_digest);
    for (const message of messages) await take(r, t, { message });
    // The cluster does not have what was announced.
    if (messages.length === 0 && t.floor === floor && !(part ?? answer).has_more) suspect(t);
  }
}
