import { pruned, unsentRest } from "../../dialog.js";
import type { Following } from "../../thread.js";
import type { Changes } from "../../timeline.js";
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

/** Gives up unsent changes. */
export function withdraw(t: Tracked, c: Changes): void {
  t.unsent = unsentRest(t.unsent, c.settings ?? {});
  keepFollows(t, notIn(c));
  if (!c.unreadFrom || !t.rewound) return;
  t.rewound = undefined;
  t.stale = true;
}

/** Counts a confirmed change as the cluster does. The gateway tells a device nothing of its own ones. */
export function countOwn(t: Tracked, counter: "settingsVersion" | "rewinds"): void {
  t.dialog = { ...t.dialog, [counter]: (t.dialog?.[counter] ?? 0) + 1 };
}
