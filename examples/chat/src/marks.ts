// Moves the user's read marks by what is on the screen.

import { seqOf, threadOf, userOf } from "@tidemark/device";
import type { Conversation } from "./conversation.js";

/**
 * The mark of the conversation stops before a mention that the user has not seen. That mention then stays in the list
 * of each device, and the user can jump to it. `atEnd` says that the newest line is in view.
 */
export function markRead(c: Conversation, atEnd: boolean, inView: (seq: number) => boolean): void {
  const { device } = c.account;
  const timeline = c.window?.timeline;
  if (!timeline || timeline.left || document.hidden) return;
  if (atEnd) c.replies?.markRead();
  if (c.replies && timeline.collapsedThreads) return;
  const { id, read, complete } = timeline;
  const { unreadMentions, nextMention = 0 } = timeline.mainLine ?? timeline;
  let seen = 0;
  if (atEnd) seen = c.replies ? seenInThread(c, read) : complete;
  if (unreadMentions) seen = inView(nextMention) ? nextMention : Math.min(seen, nextMention - 1);
  // A stale count may lack a mention, and the cluster is about to tell.
  const counting = timeline.stale && c.account.status?.phase === "online";
  if (seen > read && !counting) void device.markMainRead(id, seen);
}

/** Without collapsed threads, the conversation's mark passes replies while nothing else is unread before them. */
function seenInThread({ withReplies, replies, account }: Conversation, read: number): number {
  const first = withReplies?.messages[0];
  if (!first || withReplies.loading || (withReplies.older && seqOf(first) > read + 1)) return 0;
  const other = withReplies.messages.find((m) =>
    seqOf(m) > read && !m.silent && userOf(m.sender) !== account.principal && threadOf(m) !== replies?.root);
  if (other) return seqOf(other) - 1;
  return withReplies.newer ? seqOf(withReplies.messages.at(-1)) : withReplies.timeline.complete;
}
