import { relist } from "./dialogs.js";
import { millisOf, num } from "./encoding.js";
import { learnVersion } from "./fallback.js";
import { raiseFloor, takeHistory } from "./incoming.js";
import { ask, pause } from "./link.js";
import { takeMarks } from "./marks.js";
import { joinedAfter, placeJoined, readmit, setMissed } from "./participation.js";
import { hasPreviews, takePreview, withPreviews } from "./preview.js";
import { hasContent, mayMissRecalls } from "./recalls.js";
import { leaveAgain } from "./restore.js";
import { isFarBehind } from "./skip.js";
import { askedOf, firstOf, frozen, suspect, type State, type Tracked } from "./state.js";
import { outdateMarks } from "./summaries.js";
import { Doubt } from "./timeline.js";
import { countStored } from "./unread.js";
import { mayBeUnknown } from "./unverified.js";
import type { Cursor, ListCursorsRequest, Problem } from "./wire.js";

/** Bounds the cursors of one request. */
export const maxCursors = 400;

/** Takes what the cluster says of the user in a timeline. had was its announced when the device asked. */
async function takeCursor(r: State, t: Tracked, c: Cursor, had = 0): Promise<void> {
  const last = num(c.last_seq_id);
  if (t.left) return;
  t.probed = true;
  if (last < had) suspect(t);
  if (r.account.missed && hasContent(t) && !r.isFeed(t.id)) mayMissRecalls(t, last);
  if (t.joinedMillis && r.hasWholeInbox()) await placeJoined(r, t, joinedAfter(t, c));
  if (frozen(t)) return;
  if (r.isFeed(t.id)) {
    await raiseFloor(r, t, num(c.first_seq_id));
    if (isFarBehind(r, t, last) || (r.listing.dialogs && r.link!.live)) t.announced = Math.max(t.announced, last);
    return;
  }
  t.announced = Math.max(t.announced, last);
  if (t.activityMillis === 0 || isFarBehind(r, t, last)) t.activityMillis = millisOf(c.last_server_time);
  await takePreview(r, t, c);
  if (!t.left) await takeCount(r, t, c);
}

async function takeCount(r: State, t: Tracked, c: Cursor): Promise<void> {
  const last = num(c.last_seq_id);
  const read = num(c.read_seq_id);
  const floor = Math.max(num(c.first_seq_id), num(c.floor_seq_id));
  if (!t.overtaken && t.readAcked >= t.read && read < t.read) t.read = t.readAcked = read; // rewound, or the user left
  // A participant may get more of the history.
  if (!t.overtaken && t.role && !t.cleared && floor > 0) t.floor = Math.min(t.floor, floor);
  // An answer that is older than what the device knows is asked for again.
  const behind = read < t.read || !!t.rewound || !!t.cleared;
  t.stale = t.overtaken || last < t.complete || (behind && !t.unackable);
  t.stale ||= t.unseen && r.listing.dialogs && hasPreviews(r);
  await takeMarks(r, t, read, floor);
  if (t.stale) return;
  t.unread = num(c.unread);
  t.unreadMentions = num(c.unread_mentions) || undefined;
  t.nextMention = num(c.next_mention_seq_id) || undefined;
  const stored = await countStored(r, t, last);
  if (firstOf(t) > t.floor) Object.assign(t, stored); // the cluster has yet to trim
  // An older cluster tells of a trim below what the device has by nothing but this.
  if (stored && stored.unread !== t.unread && !t.unackable) suspect(t);
  t.counted = last;
  t.uncounted = false;
}

/** Notes that the cluster is asked for the counts of timelines now, and returns their announced. */
function asking(timelines: Tracked[]): Map<string, number> {
  for (const t of timelines) t.overtaken = false;
  return new Map(timelines.map((t) => [t.id, t.announced]));
}

/** Precedes the request for the first page of a list. */
export function beginList(r: State): void {
  const l = r.link!;
  l.listed = true;
  l.pageToken = "";
  l.unlisted = asking([...r.timelines.values()]);
}

/** Takes an entry of the list. */
export async function takeListed(r: State, c: Cursor): Promise<void> {
  const id = c.timeline ?? "";
  const had = r.link!.unlisted.get(id);
  r.link!.unlisted.delete(id);
  let t = r.change(id);
  if (!t && had !== undefined) return; // it was forgotten meanwhile
  t ??= await r.create(id, num(c.last_seq_id));
  if (t.left) {
    if (t.overtaken) return; // the answer is older than the removal
    t.returned ||= !t.leftAt; // the device had concluded the removal, so no join may follow
    readmit(r, t);
    t.overtaken = false;
  }
  t.listed = true;
  outdateMarks(t);
  await takeCursor(r, t, c, had);
}

/**
 * Asks about a timeline that is not in the list. It may have been deleted, or the user removed. With mayBeRemoved, a
 * participant who is then refused counts as removed.
 */
export function takeUnlisted(r: State, t: Tracked, mayBeRemoved: boolean): void {
  if (mayBeUnknown(t) || (r.account.missed && (t.left || t.role || r.isConversation(t.id)))) {
    mayMissRecalls(t, t.complete + 1);
  }
  if (t.left || r.isFeed(t.id)) {
    t.listed = false;
    return;
  }
  t.stale = true;
  if (t.role && t.overtaken) {
    // The answer may be older than the join.
    if (r.listing.dialogs) relist(r);
    return;
  }
  t.listed = false;
  // What was missed or lost may have told of a join too.
  let unsure = r.account.missed || t.doubt === Doubt.Restored;
  // A removal before the inbox's first subscription leaves no role, and an echo would be awaited for ever.
  unsure ||= mayBeRemoved && t.refused && r.outbox.some((op) => op.timeline === t.id && op.state === "sent");
  if ((t.role && (mayBeRemoved || unsure)) || (unsure && r.isConversation(t.id) && t.announced > 0)) {
    t.unaccounted = true;
    t.unseen = true;
    t.refused = false;
  }
}

/** Follows the last page of a list. */
export async function endList(r: State): Promise<void> {
  if (!r.link!.listed) return; // the list is read again
  await leaveAgain(r);
  setMissed(r, false);
}

/** Asks for fewer previews if they did not fit, and for none if a node does not know them. */
export function cursorsFailed(r: State, request: ListCursorsRequest, p?: Problem): void {
  if (!request.with_previews || p?.title !== "INVALID_ARGUMENT") return pause(r, p);
  r.gateway.previews = Math.floor(((request.timelines?.length ?? 0) + 2) / 4);
}

/** Asks for the counts that are stale. The first answer of a connection also tells the history. */
export function askCursors(r: State, all: Tracked[]): void {
  const l = r.link!;
  let stale = all.slice(0, maxCursors);
  const sorts = l.greeted && hasPreviews(r);
  const previews = sorts && stale[0]!.unseen;
  if (sorts) stale = stale.filter((t) => t.unseen === previews); // the others come with the next request
  if (previews) stale = stale.slice(0, r.gateway.previews);
  const had = asking(stale);
  const isCurrent = askedOf(stale);
  const request = { reader: r.config.user, timelines: [...had.keys()], ...(previews && withPreviews) };
  ask(r, "count", { list_cursors: request }, async ({ list_cursors: page, problem }) => {
    if (!page) return cursorsFailed(r, request, problem);
    takeHistory(r, page.history);
    learnVersion(r, page);
    l.greeted = true;
    for (const c of page.cursors ?? []) {
      if (isCurrent(c.timeline)) await takeCursor(r, r.change(c.timeline)!, c, had.get(c.timeline!));
    }
    for (const { timeline } of page.failed ?? []) {
      if (isCurrent(timeline)) await takeNoCursor(r, r.change(timeline)!, had.get(timeline!)!);
    }
  });
}

/** Takes the answer that a timeline does not exist, or that the user may not read it. */
async function takeNoCursor(r: State, t: Tracked, had: number): Promise<void> {
  t.probed = true;
  await placeJoined(r, t, 0);
  if (had > 0 || t.unaccounted) suspect(t);
  else t.stale = false;
}
