// A timeline shows the cluster's settings with those on top that the device has yet to send.

import { resync } from "./dialogs.js";
import { compareText, toBase64 } from "./encoding.js";
import { fallBack, lacksDialogs } from "./fallback.js";
import { ask, mayPass, pauseOutbox } from "./link.js";
import { hasUnsentMarks } from "./marks.js";
import { askedOf, firstOf, type State, type Tracked } from "./state.js";
import type { Dialog, DialogUpdate, Operation } from "./timeline.js";
import { check, checkText } from "./validate.js";
import type * as wire from "./wire.js";

/** The last time that the cluster can store, in the year 2262. */
const maxMillis = 9_223_372_036_854;
/** Bounds the keys and values of a dialog. */
const maxAttributesBytes = 1024;
/** Bounds the updates of one request. */
const maxUpdates = 100;

type Dropped = (key: string, value: unknown) => boolean;

/** Returns a copy with the fields that are defined and not dropped, or nothing if there are none. */
export function pruned<T extends object>(fields?: T, dropped?: Dropped): T | undefined {
  const kept = Object.entries(fields ?? {}).filter(([key, value]) => value !== undefined && !dropped?.(key, value));
  return kept.length > 0 ? (Object.fromEntries(kept) as T) : undefined;
}

/** Returns the update that does what two others do. */
function combine(u: DialogUpdate | undefined, later: DialogUpdate): DialogUpdate | undefined {
  const mute = typeof later.muted === "boolean" ? later : u;
  return pruned({
    ...u, muted: mute?.muted, mutedUntilMillis: mute?.mutedUntilMillis || undefined,
    pinned: later.pinned ?? u?.pinned, markedUnread: later.markedUnread ?? u?.markedUnread,
    attributes: pruned({ ...u?.attributes, ...later.attributes }),
  });
}

/** Returns what is left of an update after another one was sent. */
function without(u: DialogUpdate | undefined, sent: DialogUpdate): DialogUpdate | undefined {
  const rest = { ...u, attributes: pruned(u?.attributes, (key, value) => sent.attributes?.[key] === value) };
  if (rest.muted === sent.muted && rest.mutedUntilMillis === sent.mutedUntilMillis) {
    rest.muted = rest.mutedUntilMillis = undefined;
  }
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

/** Returns all that a timeline has yet to send after an update. It throws unless that is valid. */
export function unsentAfter(r: State, id: string, u: DialogUpdate): DialogUpdate | undefined {
  const t = r.timelines.get(id);
  const until = u.mutedUntilMillis ?? 0;
  check(!!t && !t.left && r.mayHaveDialog(id), "timeline", "must be a conversation that the user has");
  check(until === 0 || !!u.muted, "mutedUntilMillis", "goes only with muted set to true");
  const storable = Number.isInteger(until) && until >= 0 && until <= maxMillis;
  check(storable, "mutedUntilMillis", "must be a whole number, and between 1970 and 2262");
  const unsent = combine(t!.unsent, u);
  if (!pruned(u.attributes)) return unsent;
  check(u.attributes![""] === undefined, "attributes", "must not have an empty key");
  const kept = Object.entries(applied(t!.dialog, unsent).attributes ?? {}).flat();
  for (const texts of [kept, requestOf(id, unsent!).remove_attributes!]) {
    for (const text of [...texts, texts.join("")]) checkText("attributes", text, maxAttributesBytes);
  }
  return unsent;
}

/** Follows a rise of the read mark or the floor. */
export function endReminder(t: Tracked): void {
  if (t.markedUnread) t.unsent = combine(t.unsent, { markedUnread: false });
}

/** Setting is a message or an operation. */
type Setting = Partial<Pick<Operation, "kind" | "timeline" | "type" | "payload">>;

/** Returns the timeline that a message mutes or unmutes, if any. */
export function mutedBy(r: State, { kind = "append", timeline, type }: Setting): Tracked | undefined {
  if (kind !== "append" || timeline !== r.settings || !type?.startsWith("mute/")) return undefined;
  return r.timelines.get(type.slice("mute/".length));
}

/** Returns what such a message does. */
export const muteOf = ({ payload }: Setting): DialogUpdate => ({ muted: payload === toBase64("true") });

/** Lets a new setting replace an earlier mute that has yet to be sent. */
export function replaceMute(r: State, setting: Setting): void {
  const t = mutedBy(r, setting);
  if (t) r.change(t.id)!.unsent = pruned({ ...t.unsent, muted: undefined, mutedUntilMillis: undefined });
}

/** Returns what the settings in the outbox will do to a timeline. */
function queuedMute(r: State, t: Tracked): DialogUpdate | undefined {
  return r.outbox.filter((op) => !op.reason && op.state !== "sent" && mutedBy(r, op) === t).map(muteOf).at(-1);
}

/** Follows a new state of an operation, which may be a setting that mutes. */
export function noteMute(r: State, op: Operation): void {
  const t = mutedBy(r, op);
  if (!t || op.state === "sending") return;
  r.mutesDue = 0;
  // An earlier attempt may be older than what the last sync has brought.
  if (op.state === "sent" && (!r.account.token || (t.dialog?.exists && !op.maybe))) {
    r.change(t.id)!.dialog = applied(t.dialog, muteOf(op));
  }
}

/** Returns the settings that the user sees now, without those that are zero, and notes when their mute ends. */
function shownDialog(r: State, t: Tracked): Dialog {
  if (t.left) return {};
  const d = pruned(applied(applied(t.dialog, queuedMute(r, t)), t.unsent), (_, value) => !value) ?? {};
  if (!d.mutedUntilMillis || (d.timed && r.hearsOfMutes)) return d; // the device's clock may be wrong
  if (d.mutedUntilMillis > r.now) r.mutesDue = Math.min(r.mutesDue, d.mutedUntilMillis);
  else d.muted = d.mutedUntilMillis = undefined;
  return d;
}

/** Has the step settle the timelines whose mutes the clock, the outbox or the connection has changed. */
export function reviewMutes(r: State): void {
  const hears = !!(r.link && r.listing.synced);
  if (r.now < r.mutesDue && hears === r.hearsOfMutes) return;
  r.hearsOfMutes = hears;
  r.mutesDue = Infinity;
  for (const t of r.timelines.values()) {
    const d = shownDialog(r, t);
    if (d.muted !== t.muted || d.mutedUntilMillis !== t.mutedUntilMillis) r.change(t.id);
  }
}

/** Sets the fields that the app shows. */
export function settleDialog(r: State, t: Tracked): void {
  const { muted, mutedUntilMillis, pinned, markedUnread, attributes, hiddenBefore = 0 } = shownDialog(r, t);
  Object.assign(t, { muted, mutedUntilMillis, pinned, markedUnread });
  const shown = pruned(attributes);
  if (JSON.stringify(shown) !== JSON.stringify(t.dialogAttributes)) t.dialogAttributes = shown;
  t.listed ||= r.isSynced(t) && !t.left;
  t.hidden = (Math.max(t.hiddenAt ?? 0, hiddenBefore) >= firstOf(t) && !t.newest && t.unread === 0) || undefined;
}

function requestOf(timeline: string, u: DialogUpdate): wire.DialogUpdate {
  return {
    timeline, muted: u.muted, pinned: u.pinned, marked_unread: u.markedUnread,
    muted_until: u.mutedUntilMillis ? new Date(u.mutedUntilMillis).toISOString() : undefined,
    set_attributes: applied({}, u).attributes,
    remove_attributes: Object.keys(u.attributes ?? {}).filter((key) => !u.attributes![key]).sort(compareText),
  };
}

/** Holds settings back behind what the user did earlier and would undo them: a mark ends a reminder. */
export function mayUpdate(r: State, t: Tracked): boolean {
  return r.listing.dialogs && !t.unsettable && !hasUnsentMarks(t) && !queuedMute(r, t);
}

/** Sends what the user has changed. */
export function updateDialogs(r: State, timelines: Tracked[]): void {
  const sent = timelines.slice(0, maxUpdates).map((t) => [t, t.unsent!] as const);
  const isCurrent = askedOf(timelines);
  const request = { user: r.config.user, partial_success: true, updates: sent.map(([t, u]) => requestOf(t.id, u)) };
  ask(r, "ack read", { update_dialogs: request }, ({ update_dialogs: answer, problem }) => {
    if (lacksDialogs(problem)) return fallBack(r);
    if (!answer && mayPass(problem)) return pauseOutbox(r, problem);
    for (const [t, u] of sent) {
      const reason = problem?.title ?? answer?.failed?.find((item) => item.timeline === t.id)?.error?.reason;
      if (r.change(t.id) === t && (!reason || isCurrent(t.id))) updated(r, t, u, reason);
    }
  });
}

/** Takes the answer to an update. It has no reason if the cluster has applied it. */
function updated(r: State, t: Tracked, sent: DialogUpdate, reason?: string): void {
  if (reason) r.emit({ kind: "refused", timeline: t.id, reason });
  else t.dialog = applied(t.dialog, sent);
  if (!reason && sent.mutedUntilMillis) resync(r); // the time may have passed by the cluster's clock
  if (reason === "PERMISSION_DENIED") {
    t.unsettable = true;
    return;
  }
  // Another device may have used up the room for attributes, so the rest is tried alone.
  t.unsent = without(t.unsent, reason && sent.attributes ? { attributes: sent.attributes } : sent);
}
