import { pruned } from "../../dialog.js";
import { num } from "../../encoding.js";
import type { Dialog } from "../../wire.js";
import { withdraw } from "../ledger/changes.js";
import type { Tracked } from "../ledger/tracked.js";

/** Gives up the repeats that could undo what has happened between the stored dialog and a new one. */
export function dropOutdated(t: Tracked | undefined, d: Dialog): void {
  if (!t?.dialog?.exists) return;
  if (num(d.settings_version) > (t.dialog.settingsVersion ?? 0)) {
    const { unreadFrom, ...others } = t.attempted ?? {};
    withdraw(t, others);
    t.attempted = pruned({ unreadFrom });
    // The mark ends the reminder that it meant by itself.
    if (t.read > t.readAcked && !t.freshRead) withdraw(t, { settings: { markedUnread: false } });
  }
  if (num(d.rewinds) > (t.dialog.rewinds ?? 0)) yieldToRewind(t, num(d.read_seq_id));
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
