import { Priority } from "../../timeline.js";
import type { Ledger } from "../ledger/ledger.js";
import { frozen, type Tracked } from "../ledger/tracked.js";

/** Reports whether maxBehind applies to a timeline. */
export const maySkip = (ledger: Ledger, t: Tracked): boolean =>
  !!ledger.config.maxBehind && (ledger.isConversation(t.id) || t.id === ledger.inbox);

/** Reports whether a timeline that ends at a SeqId is not caught up with, by maxBehind. */
export function isFarBehind(ledger: Ledger, t: Tracked, last: number): boolean {
  return maySkip(ledger, t) && !frozen(t) && last - t.complete > ledger.config.maxBehind!;
}

/**
 * Reports whether a subscription has to wait for the cursor. It would otherwise bring what is below the user's floor,
 * or all that a skip spares.
 */
export function mustProbe(ledger: Ledger, t: Tracked): boolean {
  if (t.priority === Priority.Background || t.subscribed || t.probed || ledger.isFeed(t.id)) return false;
  return t.complete === 0 || !!t.joinedMillis || maySkip(ledger, t);
}
