import type { Ledger } from "../ledger/ledger.js";
import type { Link } from "../link/link.js";

/**
 * Begins a connection. It has the whole list read again if the store has it in one of three formats: with listed
 * timelines that lack Timeline.dialog, without Account.mentions, or without Account.terms. In the last one, the stored
 * messages also lack their expiries and threads.
 */
export function upgradeList(ledger: Ledger, link: Link): void {
  const { account } = ledger;
  for (const t of ledger.timelines.values()) {
    if (t.listed && !t.dialog?.exists) link.relist();
    if (account.terms || t.intervals.length === 0 || t.timerSeconds !== undefined || ledger.isFeed(t.id)) continue;
    ledger.change(t.id)!.termless = t.complete;
    t.unsummed = t.intervals;
    t.views.void = [];
  }
  if (account.mentions && account.terms) return;
  account.mentions = account.terms = true;
  ledger.storeAccount();
  link.relist();
}
