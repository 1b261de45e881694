// A timeline shows the cluster's settings with those on top that the device has yet to send.

import {
  alters, applied, combine, noMute, pruned, sameMute, unsentRest, wireLevels, type Setting,
} from "../../dialog.js";
import { compareText, seqOf } from "../../encoding.js";
import { mayPass } from "../../problems.js";
import { firstOf, type Dialog, type DialogUpdate } from "../../timeline.js";
import { check, checkText } from "../../validate.js";
import type { Dialogs } from "../dialogs/dialogs.js";
import type { Ledger } from "../ledger/ledger.js";
import { askedOf, hasUnsentMarks, type Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import type { Outbox } from "../outbox/outbox.js";
import type * as wire from "../../wire.js";

/** The last time that the cluster can store, in the year 2262. */
const maxMillis = 9_223_372_036_854;
/** Bounds the keys and values of a dialog. */
const maxAttributesBytes = 1024;
/** Bounds the updates of one request. */
const maxUpdates = 100;

/** Settings shows and sends the user's settings in each conversation. */
export class Settings {
  /** When a mute may change without a change of its timeline. */
  #mutesDue = 0;
  /** The device is connected, and has synced its dialogs. */
  #hearsOfMutes = false;

  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly dialogs: Dialogs,
  ) {}

  /** Has all mutes reviewed. */
  outdate(): void {
    this.#mutesDue = 0;
  }

  /** Asks for a tick when a mute may change. */
  wake(): void {
    if (this.#mutesDue < Infinity) this.ledger.wakeAt(Math.max(this.#mutesDue, this.ledger.now));
  }

  /** Returns all that a timeline has yet to send after an update. It throws unless that is valid. */
  unsentAfter(id: string, u: DialogUpdate): DialogUpdate | undefined {
    const t = this.ledger.timelines.get(id);
    const until = u.mutedUntilMillis ?? 0;
    check(!!t && !t.left && this.ledger.mayHaveDialog(id), "timeline", "must be a conversation that the user has");
    check(until === 0 || !!u.muted, "mutedUntilMillis", "goes only with muted set to true");
    const fits = !u.notificationLevel || u.muted === (u.notificationLevel !== "everything");
    check(fits, "notificationLevel", "goes only with muted set to true, or to false for everything");
    const storable = Number.isInteger(until) && until >= 0 && until <= maxMillis;
    check(storable, "mutedUntilMillis", "must be a whole number, and between 1970 and 2262");
    const unsent = combine(t!.unsent, u);
    if (!pruned(u.attributes)) return unsent;
    check(u.attributes![""] === undefined, "attributes", "must not have an empty key");
    const kept = Object.entries(applied(t!.dialog, unsent).attributes ?? {}).flat();
    for (const texts of [kept, updateOf(id, unsent!).remove_attributes!]) {
      for (const text of [...texts, texts.join("")]) checkText("attributes", text, maxAttributesBytes);
    }
    return unsent;
  }

  /** Lets a new setting replace an earlier mute that has yet to be sent. */
  replaceMute(setting: Setting): void {
    const t = this.ledger.mutedBy(setting);
    if (t) this.ledger.change(t.id)!.unsent = pruned({ ...t.unsent, ...noMute });
  }

  /** Returns the settings that the user sees now, without those that are zero, and notes when their mute ends. */
  #shownDialog(t: Tracked): Dialog {
    if (t.left) return {};
    const d = pruned(applied(applied(t.dialog, this.outbox.queuedMute(t)), t.unsent), (_, value) => !value) ?? {};
    if (d.muted) d.notificationLevel ??= "mentions";
    if (!d.mutedUntilMillis || (d.timed && this.#hearsOfMutes)) return d; // the device's clock may be wrong
    if (d.mutedUntilMillis > this.ledger.now) this.#mutesDue = Math.min(this.#mutesDue, d.mutedUntilMillis);
    else Object.assign(d, noMute);
    return d;
  }

  /** Has the step settle the timelines whose mutes the clock, the outbox or the connection has changed. */
  reviewMutes(): void {
    const hears = this.link.up && this.dialogs.synced;
    if (this.ledger.now < this.#mutesDue && hears === this.#hearsOfMutes) return;
    this.#hearsOfMutes = hears;
    this.#mutesDue = Infinity;
    for (const t of this.ledger.timelines.values()) {
      if (!sameMute(this.#shownDialog(t), t)) this.ledger.change(t.id);
    }
  }

  /** Sets the fields that the app shows. */
  settleDialog(t: Tracked): void {
    const { muted, mutedUntilMillis, notificationLevel, pinned, markedUnread, attributes, direct, hiddenBefore = 0 } =
      this.#shownDialog(t);
    Object.assign(t, { muted, mutedUntilMillis, notificationLevel, pinned, markedUnread, direct });
    const shown = pruned(attributes);
    if (JSON.stringify(shown) !== JSON.stringify(t.dialogAttributes)) t.dialogAttributes = shown;
    t.listed ||= this.ledger.isSynced(t) && !t.left;
    const hiddenAt = Math.max(t.hiddenAt ?? 0, hiddenBefore);
    // A store without terms does not say whether a trim has taken a message away.
    const lasts = hiddenAt > (t.revived ?? 0) && (hiddenAt >= firstOf(t) || this.ledger.account.terms);
    // The list may tell of a cleared message before that arrives.
    const awaited = hiddenAt >= t.floor && !!t.clearedIds?.includes(t.newest?.message_id ?? "");
    t.hidden = (t.unread === 0 && (awaited || (lasts && seqOf(t.newest) <= (t.hiddenTo ?? 0)))) || undefined;
  }

  /**
   * Holds settings back behind what the user did earlier and would undo them: a mark ends a reminder. A hide can end
   * one too. It raises the cluster's floor even if the conversation shows nothing.
   */
  mayUpdate(t: Tracked): boolean {
    const waits = hasUnsentMarks(t) || (!!t.hiding && !t.unackable);
    return !this.link.awaitsSync() && !t.unsettable && !waits && !this.outbox.queuedMute(t);
  }

  /** Sends what the user has changed. */
  updateDialogs(timelines: Tracked[]): void {
    const sent = timelines.slice(0, maxUpdates).map((t) => [t, t.unsent!] as const);
    for (const [t, settings] of sent) this.link.attempt(t, { settings });
    const isCurrent = askedOf(timelines);
    const request = {
      user: this.ledger.config.user, partial_success: true, updates: sent.map(([t, u]) => updateOf(t.id, u)),
    };
    this.link.ask("ack read", { update_dialogs: request }, ({ update_dialogs: answer, problem }) => {
      if (!answer && mayPass(problem)) return this.link.pauseOutbox(problem);
      for (const [t, u] of sent) {
        const reason = problem?.title ?? answer?.failed?.find((item) => item.timeline === t.id)?.error?.reason;
        if (this.ledger.change(t.id) !== t || (reason && !isCurrent(t.id))) continue;
        this.#updated(t, u, reason);
      }
    });
  }

  /**
   * Counts a confirmed update as the cluster does: the gateway tells a device nothing of its own ones. The cluster ends
   * mutes and reminders by itself, so with those the update may have changed nothing, and a sync has to tell. One too
   * many would hide a later change of another device.
   */
  #countOwn(t: Tracked, sent: DialogUpdate): void {
    const { markedUnread, mutedUntilMillis, settingsVersion = 0 } = t.dialog ?? {};
    if (markedUnread || mutedUntilMillis || sent.mutedUntilMillis) this.link.resync();
    else t.dialog = { ...t.dialog, settingsVersion: settingsVersion + 1 };
  }

  /** Takes the answer to an update. It has no reason if the cluster has applied it. */
  #updated(t: Tracked, sent: DialogUpdate, reason?: string): void {
    if (!reason && alters(t.dialog, sent)) this.#countOwn(t, sent);
    if (reason) this.ledger.emit({ kind: "refused", timeline: t.id, reason });
    else t.dialog = applied(t.dialog, sent);
    if (!reason && sent.mutedUntilMillis) {
      this.link.resync(); // the time may have passed by the cluster's clock
      // No sync would tell that nothing has changed.
      if (sent.mutedUntilMillis <= this.ledger.now) t.dialog = applied(t.dialog, { muted: false });
    }
    if (reason === "PERMISSION_DENIED") {
      t.unsettable = true;
      return;
    }
    // Another device may have used up the room for attributes, so the rest is tried alone.
    t.unsent = unsentRest(t.unsent, reason && sent.attributes ? { attributes: sent.attributes } : sent);
  }
}

function updateOf(timeline: string, u: DialogUpdate): wire.DialogUpdate {
  const level = u.notificationLevel && wireLevels[u.notificationLevel];
  return {
    ...(level ? { notification_level: level } : { muted: u.muted }),
    timeline, pinned: u.pinned, marked_unread: u.markedUnread,
    muted_until: u.mutedUntilMillis ? new Date(u.mutedUntilMillis).toISOString() : undefined,
    set_attributes: applied({}, u).attributes,
    remove_attributes: Object.keys(u.attributes ?? {}).filter((key) => !u.attributes![key]).sort(compareText),
  };
}
