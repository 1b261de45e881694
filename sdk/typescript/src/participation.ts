// The inbox tells of joins, changes and removals, in order with the messages. Where the device has missed a part of
// the inbox, it concludes them from the list of conversations.

import { relist, resync, setForgotten } from "./dialogs.js";
import { millisOf, num, seqOf } from "./encoding.js";
import { drain, raiseFloor, unpark } from "./incoming.js";
import { span } from "./intervals.js";
import { failedFor } from "./link.js";
import { remove } from "./outbox.js";
import { mayMissRecalls, takeLacks } from "./recalls.js";
import { unfollow } from "./requests.js";
import { setQuit } from "./restore.js";
import { jump } from "./skip.js";
import { noAccess, noRefusals, noViews, type State, type Tracked } from "./state.js";
import { previewKey, timelineKey } from "./store.js";
import { Doubt, type Role } from "./timeline.js";
import { noTally } from "./unread.js";
import { isTimeline } from "./validate.js";
import { vanished } from "./verify.js";
import type { Cursor, Message, Problem } from "./wire.js";

/**
 * Bounds the older messages that arrive in a conversation where somebody has written since the join, and whose inbox
 * entries have not told where that was.
 */
const maxJoinRace = 100;

/** Reports whether the cluster has written an entry to tell of a participation. A push has a source. */
export function isParticipation(r: State, m: Message): boolean {
  return m.type === "tidemark.participation" && m.timeline === r.inbox && !m.source && !m.sender;
}

/** Takes such an entry. */
export async function takeParticipation(r: State, m: Message): Promise<void> {
  const { timeline = "", event } = m.attributes ?? {};
  if (!isTimeline(timeline) || r.isFeed(timeline)) return;
  resync(r);
  const t = r.change(timeline);
  if (event === "joined" || event === "changed") {
    if (event === "joined") setQuit(r, timeline, false);
    await takeJoin(r, event, m, t);
  } else if (event === "removed") {
    if (!t?.left) r.emit({ kind: "left", timeline });
    if (!t) return;
    await depart(r, t);
    t.leftAt = seqOf(m);
    takeLacks(t, m.attributes);
  } else if (event === "deleted") {
    if (!t || (t.complete === 0 && !t.left)) r.emit({ kind: "deleted", timeline, from: 0 });
    if (!t) return;
    await vanished(r, t, t.announced);
    await depart(r, t);
  }
}

/** Takes an entry that says what the user is now. */
async function takeJoin(r: State, kind: "joined" | "changed", m: Message, t?: Tracked): Promise<void> {
  const { timeline = "", role, first_seq_id = "" } = m.attributes ?? {};
  const first = Math.max(1, /^\d{1,15}$/.test(first_seq_id) ? num(first_seq_id) : 0); // without one the cursor tells
  if (!t) {
    t = await r.create(timeline, first - 1);
    t.floor = first;
    t.joinedMillis = millisOf(m.server_time);
  }
  readmit(r, t);
  t.role = role as Role;
  t.listed = true;
  t.returned = false;
  r.emit({ kind, timeline, role: t.role, to: first });
  await raiseFloor(r, t, first); // only the cursor can lower it: the user may have cleared the history
}

/** Begins the stream of a joined conversation after a SeqId, so that its history does not arrive as news. */
export async function placeJoined(r: State, t: Tracked, after: number): Promise<void> {
  if (!t.joinedMillis) return;
  t.joinedMillis = undefined;
  await jump(r, t, after);
}

/** Returns a SeqId that is not after the join, and near it. */
export function joinedAfter(t: Tracked, c: Cursor): number {
  const last = num(c.last_seq_id);
  return millisOf(c.last_server_time) < t.joinedMillis! ? last : Math.max(0, last - maxJoinRace);
}

/** Ends the subscription, and forgets the refusals and the answers under way. */
function beginTurn(r: State, t: Tracked): void {
  unfollow(r, t);
  t.turn++;
  Object.assign(t, noAccess);
  t.overtaken = true;
}

/** Forgets what the cluster has refused, and has the timeline counted and followed again. */
export function readmit(r: State, t: Tracked): void {
  beginTurn(r, t);
  if (t.left && t.doubt === Doubt.Restored) {
    t.returned = true;
    t.audience = { ...t.audience, exists: true }; // the role comes later
  }
  if (t.dropped) t.floor = 1; // the cursor tells the floor
  t.dropped = undefined;
  t.left = undefined;
  t.views = noViews();
  t.stale = true;
  t.unseen = true;
}

/** Ends all requests about a conversation. Its messages stay, as far as dropUnreached leaves them. */
export async function depart(r: State, t: Tracked): Promise<void> {
  if (t.doubt === Doubt.Suspected) t.doubt = Doubt.NoDoubt; // nobody would answer a verify
  t.joinedMillis = undefined;
  await drain(r, t);
  beginTurn(r, t);
  t.left = true;
  t.leftAt = undefined;
  t.listed = false;
  t.role = undefined;
  t.rewound = undefined;
  t.cleared = undefined;
  t.hiding = undefined;
  t.clearedTo = undefined;
  t.unsent = undefined;
  t.audience = undefined; // the user's own removal has changed them
  if (r.account.missed || t.doubt === Doubt.Restored) mayMissRecalls(t, t.complete + 1);
}

/** Gives up what only the cluster could bring. */
export function settleLeft(r: State, t: Tracked): void {
  unpark(r, t);
  t.announced = t.complete;
  t.wanted = [];
  Object.assign(t, noTally);
  t.stale = false;
  for (const op of r.outbox) if (op.timeline === t.id && op.state === "sent") remove(r, op);
}

/** Returns the role that the cluster names, if any. */
export function roleOf(named?: string): Role | undefined {
  const said = String(named ?? "").replace("PARTICIPANT_ROLE_", "").toLowerCase();
  return said && said !== "unspecified" ? (said as Role) : undefined;
}

/** Takes the role of a preview. */
export async function takeRole(r: State, t: Tracked, c: Cursor): Promise<void> {
  const role = roleOf(c.preview?.role);
  if (role === t.role) return;
  if (!role) return void (await concludeRemoval(r, t));
  Object.assign(t, noRefusals);
  const kind = t.role ? "changed" : "joined";
  t.role = role;
  if (r.account.missed || t.returned) r.emit({ kind, timeline: t.id, role, to: num(c.first_seq_id) });
  t.returned = false;
}

/**
 * Follows an answer that the user is no participant, and reports whether that was news: the inbox tells of a removal
 * by itself, unless the conversation had left the list when the inbox had caught up.
 */
export async function concludeRemoval(r: State, t: Tracked): Promise<boolean> {
  if (!t.unaccounted) return false;
  r.emit({ kind: "left", timeline: t.id });
  const { rewound, cleared, hiding, unsent } = t;
  await depart(r, t);
  Object.assign(t, { rewound, cleared, hiding, unsent }); // the user may only have lost a grant for a while
  return true;
}

/** Notes whether a part of the inbox was missed that the list has not made up for. */
export function setMissed(r: State, missed: boolean): void {
  if (missed) relist(r);
  if (!!r.account.missed === missed) return;
  r.account.missed = missed;
  r.storeAccount();
}

/** Takes the end of a subscription. */
export function ended(r: State, t: Tracked, p: Problem): void {
  t.subscribed = false;
  if (t.left) return;
  if (t.role && !t.resubscribed && p.title === "PERMISSION_DENIED") {
    // A change of the participation ends a subscription too, and its inbox entry may have come first.
    t.resubscribed = true;
    return;
  }
  t.unfollowable = failedFor(r, t, p);
  r.link!.live ||= t.unfollowable && t.id === r.inbox;
}

/** Removes a timeline from the device, with its messages and its operations. */
export function forget(r: State, t: Tracked): void {
  for (const op of r.outbox) {
    if (op.timeline !== t.id) continue;
    if (op.state === "sending") op.state = "unknown"; // its answer is then ignored
    remove(r, op);
  }
  r.drop(t, span(1));
  unpark(r, t);
  unfollow(r, t);
  t.turn++;
  setForgotten(r, t.id, !!t.dialog?.exists);
  r.deleteKey(timelineKey(t.id));
  r.deleteKey(previewKey(t.id));
  r.timelines.delete(t.id);
  r.pending.delete(t);
}
