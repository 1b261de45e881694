// The list comes by sync_dialogs, which tells of each change once. So Timeline.dialog takes every answer, and a
// timeline that cannot take its marks and its preview stays stale in the store until a count has brought them.

import { askCursors, beginList, endList, takeListed, takeUnlisted } from "./cursors.js";
import { compareText, millisOf, num } from "./encoding.js";
import { fallBack, lacksDialogs, listWithoutDialogs } from "./fallback.js";
import { takeHistory } from "./incoming.js";
import { ask, endRefusals, mayPass, pause } from "./link.js";
import { readmit, roleOf } from "./participation.js";
import { withPreviews } from "./preview.js";
import { maxRemembered } from "./restore.js";
import { pruned } from "./settings.js";
import { maySkip } from "./skip.js";
import { frozen, type State } from "./state.js";
import { Doubt, Priority } from "./timeline.js";
import type { Dialog, DialogsChanged, SyncDialogsResponse } from "./wire.js";

/** The least milliseconds between two syncs. It lets changes come together. */
const syncGap = 200;
/** Bounds the first answer of a connection, because that may be of no use. */
const greetingBytes = 32 << 10;
/** That answer is taken before the inbox has caught up if it announces at most so many entries. */
const fewEntries = 64;
/** How many milliseconds connections go without the inbox's cursor. Nothing else tells of a trim of its old entries. */
const inboxLife = 24 * 3_600_000;

/** Decides how a new connection gets the list. */
export function beginListing(r: State, dialogs: boolean): void {
  let incomplete = !!r.account.forgotten?.length;
  for (const t of r.timelines.values()) {
    incomplete ||= t.listed && !t.dialog?.exists; // an older version may have written the store since
    t.unseen ||= t.stale && dialogs;
  }
  if (incomplete || !dialogs) relist(r);
  const resumes = !!r.account.token && Math.abs(r.now - (r.account.inboxMillis ?? 0)) < inboxLife;
  r.listing = { dialogs, resumes, inboxFrom: r.timelines.get(r.inbox)!.complete };
}

/** Has the whole list read again. A sync in flight no longer counts. */
export function relist(r: State): void {
  setToken(r);
  if (r.link) r.link.listed = false;
}

/** Asks for what has changed in the dialogs. */
export function resync(r: State): void {
  r.listing.changed = true;
}

function setToken(r: State, token?: string): void {
  if (r.account.token === token) return;
  r.account.token = token;
  r.storeAccount();
}

/** Notes whether the token covers a dialog that the device has dropped. */
export function setForgotten(r: State, id: string, forgotten: boolean): void {
  const all = r.account.forgotten ?? [];
  if (forgotten === all.includes(id)) return;
  if (!forgotten) r.account.forgotten = all.filter((other) => other !== id);
  else if (all.length < maxRemembered) r.account.forgotten = [...all, id];
  else relist(r);
  r.storeAccount();
}

/** Sends the request whose answer tells the history. */
export function greet(r: State): void {
  if (r.listing.resumes && r.account.token) return syncDialogs(r, greetingBytes);
  r.link!.greeted = r.listing.resumes = false;
  r.listing.inboxAsked = true;
  askCursors(r, [r.timelines.get(r.inbox)!]);
}

/** Reports whether the device asks where the inbox ends before it catches up with so many entries. */
const isMany = (r: State, entries: number) => entries > Math.min(fewEntries, r.config.maxBehind || fewEntries);

/** Reports whether the inbox may be far behind by pushes, of which no dialog tells. */
export function mayBeFlooded(r: State): boolean {
  const { dialogs, inboxFrom = 0 } = r.listing;
  const inbox = r.timelines.get(r.inbox)!;
  return dialogs && !r.link!.live && !inbox.probed && maySkip(r, inbox) && isMany(r, inbox.complete - inboxFrom);
}

/** Asks for the next part of the list, if one is due. */
export function list(r: State): void {
  const { dialogs, changed, inboxAsked, syncAt = 0 } = r.listing;
  const ended = r.link!.listed && !r.link!.pageToken;
  if (!dialogs) return listWithoutDialogs(r);
  if ((ended && !changed) || !r.hasWholeInbox()) return;
  if (!r.account.token && !inboxAsked) greet(r);
  else if (ended && r.now < syncAt) r.wakeAt(syncAt);
  else syncDialogs(r, withPreviews.max_bytes);
}

function syncDialogs(r: State, max_bytes: number): void {
  const l = r.link!;
  const first = !l.listed || !l.pageToken;
  if (first) {
    beginList(r);
    r.listing.changed = false;
    r.listing.syncAt = r.now + syncGap;
  }
  const request = { user: r.config.user, sync_token: l.pageToken || r.account.token, with_previews: true, max_bytes };
  ask(r, "count", { sync_dialogs: request }, ({ sync_dialogs: page, problem }) => {
    if (!r.listing.dialogs) return;
    if (page) return takeSync(r, page, first);
    if (lacksDialogs(problem) || !mayPass(problem)) return fallBack(r);
    l.listed &&= !first;
    return pause(r, problem);
  });
}

async function takeSync(r: State, page: SyncDialogsResponse, first: boolean): Promise<void> {
  const l = r.link!;
  r.gateway.modern = true;
  r.listing.resumes = false;
  takeHistory(r, page.history);
  if (page.from_start && r.account.token) {
    setToken(r);
    endRefusals(r); // the grants may be the reason
  }
  if (!l.listed) return;
  if (page.from_start && !first) return relist(r);
  if (!r.listing.inboxAsked && isAheadOfInbox(r, page)) {
    l.greeted = l.listed = false;
    return;
  }
  l.greeted = true;
  await takeChanges(r, page);
}

/**
 * Reports whether an answer has what the inbox must tell first. Otherwise the messages after a join would not arrive,
 * nor those before a removal.
 */
function isAheadOfInbox(r: State, page: SyncDialogsResponse): boolean {
  let behind = 0;
  for (const d of page.dialogs ?? []) {
    const t = r.timelines.get(d.timeline ?? "");
    if (!t || t.left || t.role !== roleOf(d.role)) return true;
    behind += Math.max(0, num(d.last_seq_id) - t.complete);
  }
  const stays = (id: string) => r.timelines.has(id) && !r.timelines.get(id)!.left;
  return page.from_start || page.has_more || page.removed?.some(stays) || (!r.link!.live && isMany(r, behind));
}

/** Stores only the token of the last page: what a whole list lacks is known only then. */
async function takeChanges(r: State, page: SyncDialogsResponse): Promise<void> {
  if (page.from_start) {
    r.account.forgotten = undefined;
    r.storeAccount();
  }
  for (const id of page.removed ?? []) {
    setForgotten(r, id, false);
    const t = r.change(id);
    if (!t) continue;
    t.dialog = undefined;
    takeUnlisted(r, t, true);
  }
  for (const d of page.dialogs ?? []) await takeDialog(r, d);
  if (page.has_more) r.link!.pageToken = page.sync_token ?? "";
  else if (r.link!.listed) await endSync(r, page.sync_token);
}

async function takeDialog(r: State, d: Dialog): Promise<void> {
  await takeListed(r, { ...d, last_server_time: d.active_at, preview: { ...d.preview, role: d.role } });
  const t = r.change(d.timeline);
  setForgotten(r, d.timeline ?? "", !t);
  if (!t) return;
  t.dialog = pruned({
    exists: true, muted: d.muted, mutedUntilMillis: millisOf(d.muted_until), pinned: d.pinned,
    markedUnread: d.marked_unread, attributes: d.attributes, hiddenBefore: num(d.hidden_before_seq_id),
    timed: !!d.muted_until || undefined,
  })!;
  if (!t.hiding && t.doubt !== Doubt.Restored) t.hiddenAt = t.dialog.hiddenBefore || undefined;
  if (num(d.last_seq_id) >= t.complete) t.activityMillis = millisOf(d.active_at);
  if (frozen(t)) t.stale = t.unseen = true;
}

/** Draws the conclusions about the timelines that no page has shown. */
async function endSync(r: State, token?: string): Promise<void> {
  const l = r.link!;
  const { synced, inboxAsked } = r.listing;
  for (const id of [...l.unlisted.keys()].sort(compareText)) {
    const t = r.timelines.get(id);
    if (!t) continue;
    if (r.isSynced(t) && t.left && !t.overtaken) {
      readmit(r, r.change(id)!); // it has got a new dialog since the removal
    } else if (r.isSynced(t) || (id === r.settings && t.priority > Priority.Background && !t.stale && !inboxAsked)) {
      t.probed = true;
    } else if (!r.account.token || !synced) {
      r.change(id)!.dialog = undefined;
      // A connected device hears of a removal. What leaves the list otherwise has lost its grant.
      takeUnlisted(r, t, !synced);
    }
    if (!l.listed) return;
  }
  if (inboxAsked) {
    r.account.inboxMillis = r.now;
    r.storeAccount();
  }
  l.pageToken = "";
  r.listing.synced = true;
  r.listing.inboxAsked = false;
  await endList(r);
  setToken(r, token);
}

/** Takes the gateway's word that dialogs, or the user's grants, have changed. */
export function takeDialogsChanged(r: State, { access }: DialogsChanged): void {
  resync(r);
  r.listing.retryAt &&= r.now;
  if (!access) return;
  r.link!.grants++;
  endRefusals(r);
}
