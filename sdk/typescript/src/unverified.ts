// After a restore, a device cannot compare the messages that its user may no longer read. It judges them by the inbox:
// the restored cluster has what happened before the last inbox entry that it has kept.

import { participantsChanged } from "./audience.js";
import { relist } from "./dialogs.js";
import { millisOf, seqOf } from "./encoding.js";
import { span } from "./intervals.js";
import { lostOperations, repeat } from "./restore.js";
import type { State, Tracked } from "./state.js";
import { Doubt } from "./timeline.js";

/**
 * Takes the first answer about the inbox after a restore. The cluster has the entries up to equal for certain, and
 * those up to kept as far as a trim lets the device tell. lost says that it lacks later ones.
 */
export async function doubtByInbox(
  r: State, inbox: Tracked, equal: number, kept: number, lost: boolean,
): Promise<void> {
  const after = millisOf((await r.get(inbox, kept))?.server_time) || +lost;
  for (const t of r.timelines.values()) {
    const leftAt = (t.left && t.leftAt) || Infinity;
    if (t.doubt !== Doubt.Restored || r.isFeed(t.id) || leftAt <= equal) continue;
    r.change(t.id)!.leftAt = undefined;
    if (after && leftAt > kept) t.lostAfterMillis = Math.min(after, t.lostAfterMillis ?? after);
  }
  relist(r); // the list shows which removals the restore has undone
}

/**
 * Reports whether a restored cluster may not know that the user has read a conversation which it has left. No recall
 * would then reach the device.
 */
export const mayBeUnknown = (t: Tracked) => t.left && t.doubt === Doubt.Restored && !t.leftAt;

/**
 * Precedes the dropping of the entries below a floor. If the cluster may have lost one of them, the outbox gets what
 * the device has written since, and the user decides.
 */
export async function keepUnverified(r: State, t: Tracked, floor: number): Promise<void> {
  if (!t.lostAfterMillis) return;
  const m = (await r.read(t, span(1, floor - 1))).find((m) => millisOf(m.server_time) > t.lostAfterMillis!);
  if (!m) return;
  t.lostAfterMillis = undefined;
  const lost = await lostOperations(r, t, seqOf(m) - 1, 1);
  repeat(r, t, lost.filter((op) => op.kind !== "recall"), participantsChanged);
}
