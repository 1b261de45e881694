import type { Parts } from "./assemble.js";
import type { Progress } from "./config.js";
import { hasUnsentMarks, type Tracked } from "./parts/ledger/tracked.js";
import { Doubt, Priority } from "./timeline.js";

/** Returns what is done. */
export function progressOf(p: Parts): Progress {
  const all = [...p.ledger.timelines.values()].filter((t) => !t.left && !t.refused);
  const queued = p.outbox.operations.some((op) => !op.reason && op.state !== "sent" && !op.adrift);
  const clears = (t: Tracked): boolean => !t.refused && !t.unackable && !!t.left && p.marks.clearsByUpdate(t);
  const clearing = [...p.ledger.timelines.values()].some(clears);
  return {
    listLoaded: !!(p.ledger.account.listed || p.ledger.account.token),
    caughtUp: p.link.up && p.link.hasWholeInbox() && p.dialogs.isCurrent() && !all.some(isBehind),
    sent: !queued && !clearing && !p.blocks.hasUnsent() && !all.some(hasUnsent),
  };
}

function isBehind(t: Tracked): boolean {
  // Only its subscription tells where a timeline without a dialog ends.
  const unheard = t.priority > Priority.Background && !t.listed && !t.unfollowable && !t.heard;
  return unheard || t.doubt !== Doubt.NoDoubt || !!t.joinedMillis || (t.announced > t.complete && !t.fromNow);
}

function hasUnsent(t: Tracked): boolean {
  const settings = t.unsent ?? t.unsentTags ?? t.unsentFollows;
  return hasUnsentMarks(t) || (!!t.hiding && !t.unackable) || (!!settings && !t.unsettable);
}
