import { alters, applied, pruned } from "../../dialog.js";
import type { Dialog, DialogUpdate } from "../../timeline.js";
import { withdraw } from "../ledger/changes.js";
import type { Tracked } from "../ledger/tracked.js";

/**
 * Gives up the repeats that could undo what has happened between the stored dialog and a new one. It reports whether
 * the dialog lacks what they were meant for.
 */
export function dropOutdated(t: Tracked | undefined, d: Dialog, read: number): boolean {
  if (!t?.dialog?.exists) return false;
  const { unsent = {}, rewound, read: meant } = t;
  let lacks = false;
  if (d.settingsVersion! > (t.dialog.settingsVersion ?? 0)) {
    const { unreadFrom, ...others } = t.attempted ?? {};
    if (!isUnrelated(t.dialog, d, others.settings)) withdraw(t, others);
    lacks = alters(applied(d, t.unsent), unsent);
    t.attempted = pruned({ unreadFrom });
    // The mark ends the reminder that it meant by itself.
    if (t.read > t.readAcked && !t.freshRead) withdraw(t, { settings: { markedUnread: false } });
  }
  if (d.rewinds! > (t.dialog.rewinds ?? 0)) yieldToRewind(t, read);
  return lacks || (!!rewound && t.read > meant);
}

/** Reports whether a dialog has had a single update, and that of other settings than u has. */
function isUnrelated(before: Dialog, now: Dialog, u: DialogUpdate = {}): boolean {
  const differs = (field: keyof Dialog): boolean => (before[field] || 0) !== (now[field] || 0);
  const keys = Object.keys({ ...before.attributes, ...now.attributes });
  // It has what u says of each setting that has changed.
  const said: unknown[] = keys.filter((key) => before.attributes?.[key] !== now.attributes?.[key])
    .map((key) => u.attributes?.[key]);
  if (differs("muted") || differs("mutedUntilMillis") || differs("notificationLevel")) said.push(u.muted);
  if (differs("pinned")) said.push(u.pinned);
  if (differs("markedUnread")) said.push(u.markedUnread);
  const single = now.settingsVersion === (before.settingsVersion ?? 0) + 1;
  return single && said.length > 0 && said.every((value) => value === undefined);
}

/** Takes the cluster's read mark, unless the user has moved the device's since that was last sent. */
function yieldToRewind(t: Tracked, read: number): void {
  const { unreadFrom = 0, ...others } = t.attempted ?? {};
  if (t.rewound ? unreadFrom === 0 : t.freshRead) return;
  if (!t.rewound || t.read < unreadFrom) {
    t.read = read;
    t.unsentRead = undefined;
  }
  t.readAcked = Math.min(read, t.read);
  t.rewound = undefined;
  t.attempted = pruned(others);
  t.uncounted = true;
}
