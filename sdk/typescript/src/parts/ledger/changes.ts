import { alters, applied, pruned, unsentRest } from "../../dialog.js";
import type { Following } from "../../thread.js";
import type { Changes, Dialog } from "../../timeline.js";
import type { Ledger } from "./ledger.js";
import type { Tracked } from "./tracked.js";
import { keepFollows } from "./viewing.js";

const notIn = ({ follows }: Changes) => (f: Following): boolean =>
  !follows?.some(({ root, following }) => root === f.root && following === f.following);

/** Returns what the cluster has yet to learn, as far as that could undo a later change. */
export const unsentChanges = (t: Tracked): Changes | undefined =>
  pruned({ settings: t.unsent, follows: t.unsentFollows, unreadFrom: t.rewound ? t.read + 1 : undefined });

/** Notes what the user asks for now. That is neither a repeat nor inherited, even if it equals one. */
export function renew(t: Tracked, now: Changes): void {
  for (const field of ["attempted", "found"] as const) {
    const { settings, follows = [], unreadFrom } = t[field] ?? {};
    const others = follows.filter(notIn(now));
    t[field] = pruned({
      settings: unsentRest(settings, now.settings ?? {}), follows: others.length > 0 ? others : undefined,
      unreadFrom: now.unreadFrom ? undefined : unreadFrom,
    });
  }
}

/** Gives up unsent changes. It reports whether a dialog may lack what they were meant for. */
export function withdraw(t: Tracked, c: Changes, d?: Dialog): boolean {
  const { unsent = {}, unsentFollows } = t;
  t.unsent = unsentRest(unsent, c.settings ?? {});
  keepFollows(t, notIn(c));
  if (!c.unreadFrom || !t.rewound) {
    return alters(applied(d, t.unsent), unsent) || t.unsentFollows?.length !== unsentFollows?.length;
  }
  t.rewound = undefined;
  t.stale = true;
  return true;
}

/** Withdraws unsent changes, and tells the app if the user sees a difference. */
export function abandon(ledger: Ledger, t: Tracked, c: Changes, reason: string): void {
  // Without a dialog there is nothing to compare. A read mark ends a reminder by itself.
  const unknown = !t.dialog?.exists && !!unsentRest(c.settings, { markedUnread: false });
  if (withdraw(ledger.change(t.id)!, c, t.dialog) || unknown) refuse(ledger, t.id, reason);
}

/** Tells the app that something which it has asked for is not done. */
export function refuse(ledger: Ledger, timeline: string, reason: string): void {
  ledger.emit({ kind: "refused", timeline, reason });
}
