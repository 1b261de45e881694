// The device counts what is unread as docs/concepts/unread-counts.md defines it. A new message adds one. Anything else
// has it count its store again, or ask the cluster if the store lacks some of what is unread. The inbox has no count.
// With collapsed threads, all this is about the main line.

import { pruned } from "../../dialog.js";
import { seqOf, userOf } from "../../encoding.js";
import { find, span } from "../../intervals.js";
import { isAloud, isCollapsed } from "../../message.js";
import { mentions, threadOf } from "../../tags.js";
import type { Tally } from "../../thread.js";
import { firstOf } from "../../timeline.js";
import type { Message } from "../../wire.js";
import type { Ledger } from "./ledger.js";
import type { Tracked } from "./tracked.js";
import { gapAt } from "./viewing.js";

/** Reports whether a message is unread until a mark passes it. */
export function counts(ledger: Ledger, m: Message): boolean {
  return isAloud(m) && !m.revision?.redacted && !m.source?.gone && userOf(m.sender) !== ledger.config.user;
}

/** Reports whether a message mentions the user, and its sender is not blocked. */
export function countsAsMention(ledger: Ledger, m: Message): boolean {
  return mentions(m, ledger.config.user) && !ledger.blocked.has(userOf(m.sender));
}

export const noTally: Readonly<Tally> = { unread: 0, unreadMentions: undefined, nextMention: undefined };

/** The share of collapsed threads without an unread reply. */
export const noReplies = { unread: 0, unreadMentions: 0, latest: [], partial: false };

/** Replaces what the device counts itself. */
export function setTally(t: Tracked, tally: Tally): void {
  if (t.mainLine) t.mainLine = pruned(tally);
  else Object.assign(t, tally);
}

function add(ledger: Ledger, t: Tracked, to: Tally, m: Message, read = t.read): void {
  if (seqOf(m) <= read || !counts(ledger, m) || isCollapsed(t, m)) return;
  to.unread++;
  if (!countsAsMention(ledger, m)) return;
  to.unreadMentions = (to.unreadMentions ?? 0) + 1;
  to.nextMention ||= seqOf(m);
}

/** Reports whether an entry revises a message that was an unread mention, or is one now. */
function mayChangeMentions(ledger: Ledger, t: Tracked, { revises, attributes }: Message): boolean {
  return seqOf(revises) > t.read && (!!t.unreadMentions || mentions({ attributes }, ledger.config.user));
}

/** Counts the entry at complete. */
export function count(ledger: Ledger, t: Tracked, m: Message): void {
  const seq = seqOf(m);
  if (seq === t.counted && t.stale) t.uncounted = true; // the store can now replace an estimate
  if (seq <= t.counted || ledger.isFeed(t.id)) return;
  if (seq !== t.counted + 1 || m.revises?.redacted || mayChangeMentions(ledger, t, m)) {
    t.uncounted = true;
    return;
  }
  t.mainLine &&= { ...t.mainLine };
  add(ledger, t, t.mainLine ?? t, m);
  t.counted = seq;
}

/**
 * Takes the cluster's count of the SeqIds from first to last, which has other marks than the device. It corrects the
 * count by the stored messages between the marks. If the store lacks those, the present count stays until the cluster
 * answers again. Either way, a backlog does not raise the count message by message.
 */
export async function estimate(ledger: Ledger, t: Tracked, c: Tally, first: number, last: number): Promise<void> {
  if (last <= Math.max(t.counted, t.complete)) return;
  t.counted = last;
  const own = Math.max(t.read + 1, firstOf(t));
  const between = span(Math.min(first, own), Math.max(first, own) - 1);
  if (!knows(t, between.first, between.last)) return;
  const [part, sign] = [{ ...noTally }, own < first ? 1 : -1];
  for (const m of await ledger.read(t, between)) add(ledger, t, part, m, 0);
  const unread = Math.max(0, c.unread + sign * part.unread);
  const unreadMentions = Math.max(0, (c.unreadMentions ?? 0) + sign * (part.unreadMentions ?? 0)) || undefined;
  const next = (own < first && part.nextMention) || (c.nextMention ?? 0);
  const nextMention = next < own ? ((t.mainLine ?? t).nextMention ?? 0) : next;
  setTally(t, { unread, unreadMentions, nextMention: unreadMentions && nextMention });
}

/** Takes a message out of the counts. Unlike recount, it needs none of the other unread messages. */
export function discount(ledger: Ledger, t: Tracked, m: Message): void {
  if (isCollapsed(t, m)) return discountReply(ledger, t, m);
  if (seqOf(m) > t.counted) return;
  const [had, one] = [t.mainLine ?? t, { ...noTally }];
  add(ledger, t, one, m);
  const unread = Math.max(0, had.unread - one.unread);
  const unreadMentions = Math.max(0, (had.unreadMentions ?? 0) - (one.unreadMentions ?? 0)) || undefined;
  setTally(t, { unread, unreadMentions, nextMention: unreadMentions && had.nextMention });
}

function discountReply(ledger: Ledger, t: Tracked, m: Message): void {
  const threads = t.threads!;
  const th = threads.latest.find(({ root }) => root === threadOf(m));
  if (!th?.unread || seqOf(m) < th.firstUnread || seqOf(m) > th.last || !counts(ledger, m)) return;
  const mention = Math.min(th.unreadMentions, Number(countsAsMention(ledger, m)));
  const less = <T extends { unread: number; unreadMentions: number }>(c: T): T =>
    ({ ...c, unread: Math.max(0, c.unread - 1), unreadMentions: Math.max(0, c.unreadMentions - mention) });
  t.threads = { ...less(threads), latest: threads.latest.map((other) => (other === th ? less(th) : other)) };
  if (threads.nextMention === seqOf(m)) t.threads.nextMention = 0;
}

/** Reports whether the store has all messages among some SeqIds. */
export function knows(t: Tracked, first: number, last: number): boolean {
  for (let next = first; next <= last; ) {
    const known = find(t.intervals, next) ?? gapAt(t, next);
    if (!known) return false;
    next = known.last + 1;
  }
  return true;
}

/**
 * Counts from the store, if that has all that may be unread up to a SeqId. unsure says that the count has replies.
 * They count for nobody if threads were collapsed when they were written.
 */
export async function countStored(ledger: Ledger, t: Tracked, upTo: number): Promise<[Tally?, unsure?: boolean]> {
  const first = Math.max(t.read + 1, firstOf(t));
  // Views leave out the reactions after the newest message.
  const last = t.selections && t.newest && upTo === t.complete ? Math.min(upTo, seqOf(t.newest)) : upTo;
  if (!knows(t, first, last)) return [];
  const tally = { ...noTally };
  let unsure = false;
  for (const m of await ledger.read(t, span(first, last))) {
    const before = tally.unread;
    add(ledger, t, tally, m);
    unsure ||= !!ledger.account.terms && tally.unread > before && threadOf(m) > 0;
  }
  return [tally, unsure];
}

/** Counts again, if the step has made that necessary. */
export async function recount(ledger: Ledger, t: Tracked): Promise<void> {
  if (!t.uncounted || ledger.isFeed(t.id)) return;
  const upTo = Math.max(t.complete, t.counted);
  const [tally, unsure] = await countStored(ledger, t, upTo);
  if (!tally) {
    t.stale = true;
  } else {
    if (t.threads?.unreadMentions && tally.nextMention !== t.mainLine?.nextMention) {
      t.threads = { ...t.threads, nextMention: 0 };
      t.stale = true; // only the cluster knows the mentions in replies
    }
    // A rise that no new entry and no rewind explains comes from replies that count for nobody.
    if (!unsure || t.rewound || tally.unread <= (t.mainLine ?? t).unread + upTo - t.counted) setTally(t, tally);
    t.stale ||= !!unsure;
    t.counted = upTo;
  }
  t.uncounted = false;
}
