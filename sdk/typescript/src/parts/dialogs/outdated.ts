import { noMute, pruned } from "../../dialog.js";
import type { Changes, Dialog } from "../../timeline.js";
import { withdraw } from "../ledger/changes.js";
import type { Tracked } from "../ledger/tracked.js";

/**
 * Gives up the repeats that could undo what has happened between the stored dialog and a new one. It reports whether
 * the dialog may lack what they were meant for.
 */
export function dropOutdated(t: Tracked | undefined, d: Dialog, read: number): boolean {
  if (!t?.dialog?.exists) return false;
  const { rewound, read: meant } = t;
  let lacks = false;
  if (d.settingsVersion! > (t.dialog.settingsVersion ?? 0)) {
    const { unreadFrom, ...others } = t.attempted ?? {};
    lacks = withdraw(t, overtaken(t.dialog, d, others), d);
    t.attempted = pruned({ unreadFrom });
    // The mark ends the reminder that it meant by itself.
    if (t.read > t.readAcked && !t.freshRead) withdraw(t, { settings: { markedUnread: false } });
  }
  if (d.rewinds! > (t.dialog.rewinds ?? 0)) yieldToRewind(t, read);
  return lacks || (!!rewound && t.read > meant);
}

/**
 * Returns the attempted changes that a newer dialog has decided: the settings that have changed there, or all if
 * another device may have undone them. That takes two updates which no other changed setting explains.
 */
function overtaken(before: Dialog, now: Dialog, attempted: Changes): Changes {
  const { settings: u = {} } = attempted;
  const differs = (field: keyof Dialog): boolean => (before[field] || 0) !== (now[field] || 0);
  const same = (key: string): boolean => before.attributes?.[key] === now.attributes?.[key];
  const keys = Object.keys({ ...before.attributes, ...now.attributes }).filter((key) => !same(key));
  const settings = { ...u, attributes: pruned(u.attributes, same) };
  // It has what the update says of each setting that has changed. The end of a timed mute or of a reminder needs no
  // update, so it explains none.
  const said: unknown[] = keys.map((key) => u.attributes?.[key]);
  if (!(["muted", "mutedUntilMillis", "notificationLevel"] as const).some(differs)) Object.assign(settings, noMute);
  else if (now.muted || !before.mutedUntilMillis) said.push(u.muted);
  for (const field of ["pinned", "markedUnread"] as const) {
    if (!differs(field)) settings[field] = undefined;
    else if (field === "pinned" || now.markedUnread) said.push(u[field]);
  }
  const others = said.filter((value) => value === undefined).length;
  return now.settingsVersion! >= (before.settingsVersion ?? 0) + others + 2 ? attempted : { settings };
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
