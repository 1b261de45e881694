import { reactionOf, tagsOf, threadOf, type Tagged } from "./tags.js";
import type { Filter, Timeline, Window } from "./timeline.js";
import type { Message } from "./wire.js";

/** Returns a copy of a message with the type, payload and attributes of another one. */
export function withContent(m: Message, { type = "", payload = "", attributes = {} }: Message): Message {
  const copy = { ...m, type, payload, attributes };
  delete copy.withheld;
  return copy;
}

/** Returns a message as it is stored. A gap depends on the way by which the message has come. */
export function withoutGap(m: Message): Message {
  if (!m.gap) return m;
  const copy = { ...m };
  delete copy.gap;
  return copy;
}

/** Reports whether an entry only tells of an edit or a redaction in its own timeline. */
export const isOwnRevision = (m: Message): boolean => !m.source && !!m.revises;

/** Reports whether an entry is a message that a window counts and a list shows. */
export const isAloud = (m: Message): boolean => !m.revises && !m.silent;

/** Reports whether a message is a reply in a collapsed thread. */
export const isCollapsed = (t: Timeline, m: Message): boolean => !!t.threads && threadOf(m) > 0;

export const sameFilter = (a: Filter, b: Filter): boolean =>
  (a.tag ?? "") === (b.tag ?? "") && !a.withoutReplies === !b.withoutReplies;

/** Reports whether a message or an operation belongs into a view. */
export const matches = (f: Filter, m: Tagged): boolean =>
  !reactionOf(m) && (!f.tag || tagsOf(m).includes(f.tag)) && !(f.withoutReplies && threadOf(m));

/** Reports whether a pending operation belongs into a view. */
export const isPendingIn = (f: Filter, op: Window["pending"][number]): boolean =>
  op.kind !== "append" || matches(f, op);
