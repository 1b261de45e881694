// Which lines the open conversation shows: its main line, or one thread.

import { reactionOf } from "@tidemark/device";
import type { Conversation } from "./conversation.js";
import { linesOf, pendingLine, type Line } from "./lines.js";

export function shownLines(c: Conversation): Line[] {
  const { user } = c.account;
  const main = linesOf(c.window, user);
  if (c.replies) {
    const { root, rootWindow, window } = c.replies;
    const first = [...main, ...linesOf(rootWindow, user)].find((line) => line.seq === root);
    return [...(first ? [first] : []), ...linesOf(window, user), ...refusedReactions(c)];
  }
  const place = (line: Line): number => line.seq || Number.MAX_SAFE_INTEGER;
  return [...main, ...strayReplies(c, main), ...refusedReactions(c)].sort((a, b) => place(a) - place(b));
}

/** Returns the first line of the main line that was unread when the conversation was opened, if the screen has it. */
export function firstUnread(c: Conversation, lines: Line[]): Line | undefined {
  if (c.replies || !c.reachesUnread) return undefined;
  return lines.find(({ seq, notice, sender }) => seq >= c.unreadFrom && !notice && sender !== c.account.user);
}

/**
 * A root may be far above, expired, or from before the user's join. The newest reply then stands for its thread in the
 * main line. A reply that is not yet sent, or was refused, stands there too: no count tells the user of it.
 */
function strayReplies({ window, withReplies, account }: Conversation, main: Line[]): Line[] {
  const replies = linesOf(window && withReplies, account.user).filter((line) => line.root);
  const ids = new Set(main.map((line) => line.id));
  const roots = new Set(main.filter((line) => !line.notice).map((line) => line.seq));
  const newest = new Map(replies.filter((line) => line.seq).map((line) => [line.root, line]));
  const stands = (line: Line): boolean => newest.get(line.root) === line && !roots.has(line.root);
  // The two windows do not change at the same moment, so both may have a reply that was just recalled.
  return replies.filter((line) => (!line.seq || stands(line)) && !ids.has(line.id));
}

function refusedReactions({ id, account }: Conversation): Line[] {
  return account.outbox.flatMap((op) => {
    const reaction = op.timeline === id && op.reason && reactionOf(op);
    if (!reaction) return [];
    return { ...pendingLine(op, account.user), text: `${reaction.removed ? "Take back" : "React"} ${reaction.key}` };
  });
}
