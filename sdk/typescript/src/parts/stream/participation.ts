// The inbox tells of joins, changes and removals, in order with the messages. Where the device has missed a part of
// the inbox, it concludes them from the list of conversations.

import { pruned } from "../../dialog.js";
import { millisOf, num } from "../../encoding.js";
import { lifetimeAttribute, lifetimeOf, type Role } from "../../timeline.js";
import type { Cursor } from "../../wire.js";
import { mayMissRecalls, type Tracked } from "../ledger/tracked.js";

/**
 * Bounds the older messages that arrive in a conversation where somebody has written since the join, and whose inbox
 * entries have not told where that was.
 */
const maxJoinRace = 100;

/** Returns a SeqId that is not after the join, and near it. */
export function joinedAfter(t: Tracked, c: Cursor): number {
  const last = num(c.last_seq_id);
  return millisOf(c.last_server_time) < t.joinedMillis! ? last : Math.max(0, last - maxJoinRace);
}

/** Returns the role that the cluster names, if any. */
export function roleOf(named?: string): Role | undefined {
  const said = String(named ?? "").replace("PARTICIPANT_ROLE_", "").toLowerCase();
  return said && said !== "unspecified" ? (said as Role) : undefined;
}

/** Returns the number in an attribute of such an entry, or 0. */
export const numberIn = (text = ""): number => (/^\d{1,15}$/.test(text) ? num(text) : 0);

/** Takes what the inbox entry of a removal says of the recalls that the inbox lacks. */
export function takeLacks(t: Tracked, { missed_seq_id, recalls }: Record<string, string> = {}): void {
  mayMissRecalls(t, numberIn(missed_seq_id));
  if (recalls === "none") mayMissRecalls(t, t.complete + 1);
}

/** Takes the retention of a conversation whose attributes the user no longer gets. */
export function takeLifetime(t: Tracked, seconds = ""): void {
  const attributes = { ...t.attributes, [lifetimeAttribute]: seconds };
  t.attributes = pruned(attributes, (key) => key === lifetimeAttribute && !lifetimeOf({ attributes }));
}
