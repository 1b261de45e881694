import { nanosOf, userOf } from "./encoding.js";
import { appendsAloud, hasFailed, isCleared } from "./operation.js";
import { withPendingNewest } from "./pending.js";
import { hasDialogs, type Operation, type Timeline } from "./timeline.js";
import type { Message } from "./wire.js";

/**
 * Returns messages in the order in which their senders wrote them. Senders keep the places that the cluster has given
 * them, and each fills its own by client time. A message that was sent again after a later one therefore stands before
 * it. Messages without a client time stay where they are.
 */
export function interleave(messages: readonly Message[]): Message[] {
  const bySender = new Map<string | undefined, [bigint, Message][]>();
  for (const m of messages) {
    if (!bySender.has(m.sender)) bySender.set(m.sender, []);
    if (m.client_time) bySender.get(m.sender)!.push([nanosOf(m.client_time), m]);
  }
  for (const own of bySender.values()) own.sort(([a], [b]) => Number(a - b)).reverse();
  return messages.map((m) => (m.client_time ? bySender.get(m.sender)!.pop()![1] : m));
}

/** Returns the timelines that belong into the list of a user#device, with what the outbox does to them. */
export function rowsOf(timelines: Timeline[], outbox: Operation[], reader: string): Timeline[] {
  const pending = new Map<string, Operation[]>(outbox.map((op) => [op.timeline, []]));
  for (const op of outbox) pending.get(op.timeline)!.push(op);
  return timelines.flatMap((t) => {
    const operations = pending.get(t.id)?.filter((op) => !isCleared(t, op)) ?? [];
    const belongs = t.listed || t.left || t.role || t.announced > 0 || operations.length > 0;
    const hidden = t.hidden && !operations.some((op) => appendsAloud(op) || hasFailed(op));
    if (!belongs || hidden || t.id === "settings/" + userOf(reader)) return [];
    const failed = operations.filter(hasFailed).length;
    return withPendingNewest(failed > 0 ? { ...t, failed } : t, operations, reader);
  });
}

/** Leaves out the reminder of a hidden conversation: no list would show the user why it counts. */
const isUnread = (t: Timeline) => t.unread > 0 || (t.markedUnread && !t.hidden);

/** Totals are sums over the user's dialogs. */
export interface Totals {
  /** All unread messages, and those in dialogs that are not muted. */
  unread: number;
  badge: number;
  /** The dialogs that have unread messages or are marked as unread, and those of them that are not muted. */
  unreadDialogs: number;
  badgeDialogs: number;
  /** The unread messages that mention the user, and those of them that badge leaves out. Each is absent if it is 0. */
  mentions?: number;
  mutedMentions?: number;
}

/** Sums timelines as the cluster does: only those count in which the user has a dialog. */
export function totalsOf(timelines: readonly Timeline[]): Totals {
  const unread = timelines.filter((t) => t.listed && isUnread(t) && hasDialogs(t.id));
  const loud = unread.filter((t) => !t.muted);
  const sum = (all: Timeline[]) => all.reduce((count, t) => count + t.unread, 0);
  const totals: Totals = {
    unread: sum(unread), badge: sum(loud), unreadDialogs: unread.length, badgeDialogs: loud.length,
  };
  for (const { unreadMentions, muted } of unread) {
    if (!unreadMentions) continue;
    totals.mentions = (totals.mentions ?? 0) + unreadMentions;
    if (muted) totals.mutedMentions = (totals.mutedMentions ?? 0) + unreadMentions;
  }
  return totals;
}

/** Folder is a node of a tree of unread counts. */
export interface Folder {
  /** Its own conversations. */
  timelines?: readonly string[];
  /** Makes it a virtual node, which has all that match. */
  match?: (timeline: Timeline) => boolean;
  children?: readonly Folder[];
  /** All in it give a red dot, but no number, as a muted conversation does. */
  muted?: boolean;
}

/** Badge is what a folder shows. */
export interface Badge {
  unread: number;
  /** Anything in it is unread or marked as unread, muted or not. */
  dot: boolean;
}

/** Sums a folder and all below it. A conversation counts once, in however many of them it is. */
export function badge(folder: Folder, timelines: readonly Timeline[]): Badge {
  const unread = timelines.filter(isUnread);
  return {
    unread: unread.reduce((sum, t) => (has(folder, t, true) ? sum + t.unread : sum), 0),
    dot: unread.some((t) => has(folder, t, false)),
  };
}

function has(folder: Folder, t: Timeline, loud: boolean): boolean {
  if (loud && (folder.muted || t.muted)) return false;
  return !!(folder.timelines?.includes(t.id) || folder.match?.(t) || folder.children?.some((c) => has(c, t, loud)));
}
