// Where the gateway or the cluster has no dialogs, each connection puts the list together from the user's cursors,
// those of the hidden reader, and the messages of the settings. Updates of dialogs wait.

import { beginList, cursorsFailed, endList, maxCursors, takeListed, takeUnlisted } from "./cursors.js";
import { relist } from "./dialogs.js";
import { num } from "./encoding.js";
import { takeHistory } from "./incoming.js";
import { span } from "./intervals.js";
import { ask, mayPass, pause } from "./link.js";
import { hiddenReader, takeHidden } from "./marks.js";
import { hasPreviews, withPreviews } from "./preview.js";
import { applied, mutedBy, muteOf } from "./settings.js";
import type { State, Tracked } from "./state.js";
import type { ListCursorsResponse, Message, Problem } from "./wire.js";

/** After so many milliseconds a device asks again whether the cluster has got dialogs. */
export const dialogsRetry = 60_000;

/** Reports whether a request has failed because the cluster has no dialogs. */
export const lacksDialogs = (p?: Problem): boolean => p?.title === "UPGRADE_INCOMPLETE" || p?.status === 501;

/** Goes on without dialogs for now. */
export function fallBack(r: State): void {
  relist(r);
  r.link!.pageToken = "";
  r.listing = { dialogs: false, retryAt: r.now + dialogsRetry };
}

/** Asks for the next part of the list, or tries dialogs again, if either is due. */
export function listWithoutDialogs(r: State): void {
  const { retryAt } = r.listing;
  if (!r.link!.listed || r.link!.pageToken) return listCursors(r);
  if (!retryAt) return;
  if (r.now < retryAt) return r.wakeAt(retryAt);
  r.listing.retryAt = r.now + dialogsRetry;
  ask(r, "count", { sync_dialogs: { user: r.config.user, max_bytes: 1 } }, (f) => {
    if (!f.sync_dialogs) return;
    relist(r);
    r.listing = { dialogs: true };
  });
}

/** Follows a sign that the list has changed. With dialogs, the gateway says so itself. */
export function doubtCursors(r: State): void {
  r.link!.listed &&= r.listing.dialogs;
}

/** Asks for one page of the user's conversations. */
function listCursors(r: State): void {
  const l = r.link!;
  if (!l.pageToken) beginList(r);
  const previews = hasPreviews(r) && withPreviews;
  const request = { reader: r.config.user, page_size: maxCursors, page_token: l.pageToken, ...previews };
  l.pageToken = "";
  ask(r, "count", { list_cursors: request }, async ({ list_cursors: page, problem }) => {
    if (!page) {
      l.listed = false;
      return cursorsFailed(r, request, problem);
    }
    takeHistory(r, page.history);
    learnVersion(r, page);
    for (const c of page.cursors ?? []) await takeListed(r, c);
    l.pageToken = page.next_page_token ?? "";
    if (!l.pageToken) await endCursors(r);
  });
}

async function endCursors(r: State): Promise<void> {
  for (const id of r.link!.unlisted.keys()) {
    const t = r.change(id);
    if (t) takeUnlisted(r, t, true);
  }
  const settings = r.timelines.get(r.settings);
  if (settings?.priority) takeMutes(r, await r.read(settings, span(1))); // they may precede their conversations
  await endList(r);
}

/** Takes the newest setting among some messages for each conversation. */
export function takeMutes(r: State, messages: Message[]): void {
  if (r.listing.dialogs) return;
  for (const [t, m] of new Map(messages.map((m) => [mutedBy(r, m), m]))) {
    // A setting does not say when its mute ends.
    if (t && muteOf(m).muted !== !!t.dialog?.muted) r.change(t.id)!.dialog = applied(t.dialog, muteOf(m));
  }
}

/**
 * Reports whether another device may have hidden the timeline. Only an empty one can be. Without previews, only one
 * with no entry at all is known to be empty.
 */
export function mayBeHidden(t: Tracked, previews: boolean): boolean {
  if (!previews && t.announced >= t.floor) return false;
  const empty = !t.newest && t.unread === 0 && (t.floor > 1 || t.complete === 0);
  return t.listed && !t.hiddenAsked && (t.hiddenAt ?? 0) < t.floor && empty;
}

/** Asks whether they are hidden. */
export function askHidden(r: State, timelines: Tracked[]): void {
  const list_cursors = { reader: hiddenReader(r), timelines: timelines.map((t) => t.id) };
  ask(r, "count", { list_cursors }, ({ list_cursors: page, problem }) => {
    if (!page && mayPass(problem)) return pause(r, problem);
    for (const t of timelines) t.hiddenAsked = true;
    for (const c of page?.cursors ?? []) takeHidden(r, c);
  });
}

/** Looks for a field that came with previews and participants. */
export function learnVersion(r: State, page: ListCursorsResponse): void {
  if (r.gateway.modern || num(page.cursors?.[0]?.first_seq_id) === 0) return;
  r.gateway.modern = true;
  r.link!.listed = false; // what was listed so far has no previews
}
