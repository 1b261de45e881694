import { toBase64 } from "./encoding.js";
import type { Dialog, DialogUpdate, NotificationLevel, Operation } from "./timeline.js";
import type * as wire from "./wire.js";

type Dropped = (key: string, value: unknown) => boolean;

/** Returns a copy with the fields that are defined and not dropped, or nothing if there are none. */
export function pruned<T extends object>(fields?: T, dropped?: Dropped): T | undefined {
  const kept = Object.entries(fields ?? {}).filter(([key, value]) => value !== undefined && !dropped?.(key, value));
  return kept.length > 0 ? (Object.fromEntries(kept) as T) : undefined;
}

/** The names in frames of the levels that say more than muted does. Only these are stored. */
export const wireLevels: Partial<Record<NotificationLevel, wire.NotificationLevel>> = {
  "named-mentions": "NOTIFICATION_LEVEL_NAMED_MENTIONS", nothing: "NOTIFICATION_LEVEL_NOTHING",
};

/** The fields that belong to a mute, without values. */
export const noMute = { muted: undefined, mutedUntilMillis: undefined, notificationLevel: undefined };

export const sameMute = (a: DialogUpdate, b: DialogUpdate): boolean =>
  a.muted === b.muted && a.mutedUntilMillis === b.mutedUntilMillis && a.notificationLevel === b.notificationLevel;

/** Returns the update that does what two others do. */
export function combine(u: DialogUpdate | undefined, later: DialogUpdate): DialogUpdate | undefined {
  const mute = typeof later.muted === "boolean" ? later : u;
  return pruned({
    ...u, muted: mute?.muted, mutedUntilMillis: mute?.mutedUntilMillis || undefined,
    notificationLevel: mute?.notificationLevel && wireLevels[mute.notificationLevel] && mute.notificationLevel,
    pinned: later.pinned ?? u?.pinned, markedUnread: later.markedUnread ?? u?.markedUnread,
    attributes: pruned({ ...u?.attributes, ...later.attributes }),
  });
}

/** Returns what is left of an update after another one was sent. */
export function unsentRest(u: DialogUpdate | undefined, sent: DialogUpdate): DialogUpdate | undefined {
  const rest = { ...u, attributes: pruned(u?.attributes, (key, value) => sent.attributes?.[key] === value) };
  if (sameMute(rest, sent)) Object.assign(rest, noMute);
  if (rest.pinned === sent.pinned) rest.pinned = undefined;
  if (rest.markedUnread === sent.markedUnread) rest.markedUnread = undefined;
  return pruned(rest);
}

/** Returns a dialog after an update. */
export function applied(d: Dialog = {}, u?: DialogUpdate): Dialog {
  if (!u) return d;
  const both = combine(d, u);
  const timed = u.muted === undefined ? d.timed : undefined;
  return pruned({ ...both, timed, attributes: pruned(both?.attributes, (key) => u.attributes?.[key] === "") }) ?? {};
}

/** Reports whether an update changes a dialog. */
export function alters(d: Dialog = {}, u: DialogUpdate): boolean {
  const after = applied(d, u);
  const fields = ["muted", "mutedUntilMillis", "notificationLevel", "pinned", "markedUnread"] as const;
  return fields.some((field) => (d[field] || 0) !== (after[field] || 0)) ||
    Object.keys(u.attributes ?? {}).some((key) => d.attributes?.[key] !== after.attributes?.[key]);
}

/** Setting is a message or an operation. */
export type Setting = Partial<Pick<Operation, "kind" | "timeline" | "type" | "payload">>;

/** Returns what such a message does. */
export const muteOf = ({ payload }: Setting): DialogUpdate => ({ muted: payload === toBase64("true") });
