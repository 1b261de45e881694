import { reactionOf, seqOf, tagsOf, textOf, threadOf } from "@tidemark/device";
import type { Message, Operation, Summary, Window } from "@tidemark/device";
import { bot, nameOf, service } from "./names.js";

/** Line is a message as the user sees it, with what the outbox is about to do to it. */
export interface Line {
  /** The message id. It stays the same when the echo replaces the local message. */
  id: string;
  /** 0 until the timeline has the message. */
  seq: number;
  sender: string;
  text: string;
  time: Date;
  attributes: Record<string, string>;
  tags: string[];
  /** The SeqId of the message in whose thread it is, or 0. */
  root: number;
  /** Its reactions and the count of its replies, if it has any. */
  summary?: Summary;
  /** The backend has written it. That goes by the sender, because a user can choose any type. */
  notice?: boolean;
  edited?: boolean;
  /** Its text is being streamed, and is not what the cluster has stored. */
  streamed?: boolean;
  recalled?: boolean;
  /** The last operation of the outbox that is about it. */
  pending?: Operation;
  /** It stands for a failed edit or recall of the message with this SeqId. */
  target?: number;
}

const recalled = { recalled: true, text: "Message removed", attributes: {}, tags: [] };
/** A window has an expired message only if that is the root of a thread. */
const expired = { ...recalled, text: "This message has disappeared" };
/** What stands for a message in a group whose sender the user has blocked. */
export const blocked = { ...recalled, text: "Message of a blocked user" };

/** A recalled reaction has lost its tag, as after the erasure of its user, but it is still silent. */
const isReaction = (m: Message | Operation): boolean =>
  !!reactionOf(m) || ("revision" in m && !!m.revision?.redacted && !!m.silent);

/** Reports whether a message has a line. One of the type "about" has only a title and members. */
export const hasLine = (m: Message | Operation): boolean =>
  m.type !== "reaction" && m.type !== "about" && !isReaction(m);

/** Returns the line of a message. */
export function lineOf(m: Message): Line {
  return {
    id: m.message_id!, seq: seqOf(m), sender: nameOf(m.sender), text: textOf(m),
    time: new Date(m.client_time ?? m.server_time ?? Date.now()), attributes: m.attributes ?? {},
    edited: m.sender !== bot && !!(m.revision ?? m.attributes?.edited), tags: tagsOf(m), root: threadOf(m),
    notice: m.sender === service, ...(m.revision?.redacted && recalled), ...(m.revision?.expired && expired),
  };
}

/** Returns the line of a message that the user has yet to send. */
export function pendingLine(pending: Operation, user: string): Line {
  return {
    id: pending.id, seq: 0, sender: user, text: textOf(pending),
    time: new Date(pending.clientTime || pending.sinceMillis), attributes: pending.attributes, pending,
    tags: tagsOf(pending), root: threadOf(pending), edited: pending.kind === "edit",
    target: pending.reason === "DIVERGED" ? 0 : pending.target, // another message may have that SeqId now
    ...(pending.kind === "recall" && { ...recalled, text: "Remove the message" }),
  };
}

/** Returns the lines of a window: its messages by SeqId, and then those that the user has yet to send. */
export function linesOf(window: Window | undefined, user: string): Line[] {
  // A device that is online keeps a replaced history until it connects again.
  const start = Number(window?.timeline.attributes?.["tidemark.import.start"]) || 0;
  const messages = (window?.messages ?? []).filter((m) => seqOf(m) >= start);
  // A direct conversation has only what was said before the block.
  const covered = new Set(window?.timeline.direct ? [] : window?.blocked);
  const lines = messages.filter(hasLine).map((m): Line => {
    const line = lineOf(m);
    const text = window?.streamed?.[line.seq];
    return {
      ...line, summary: window?.summaries?.[line.seq], ...(text !== undefined && { text, streamed: true }),
      ...(covered.has(line.seq) && blocked),
    };
  });
  const bySeq = new Map(lines.map((line) => [line.seq, line]));
  for (const pending of window?.pending ?? []) {
    const appends = pending.kind === "append";
    const target = bySeq.get(pending.target);
    // The user decides on a failed edit, and must see its text for that, however far up the message is.
    if (appends ? hasLine(pending) : pending.reason) lines.push(pendingLine(pending, user));
    else if (target) target.pending = pending;
  }
  return lines;
}

const format = (options: Intl.DateTimeFormatOptions) => new Intl.DateTimeFormat(undefined, options).format;
const isToday = (time: Date) => time.toDateString() === new Date().toDateString();
const longDate = format({ dateStyle: "long" });
const shortDate = format({ dateStyle: "medium" });

/** Returns the hour and the minute. */
export const clockOf = format({ timeStyle: "short" });

/** Returns the heading of a day. */
export const dayOf = (time: Date): string => (isToday(time) ? "Today" : longDate(time));

/** Returns the time for today, and the date for any other day. */
export const momentOf = (time: Date): string => (isToday(time) ? clockOf(time) : shortDate(time));
