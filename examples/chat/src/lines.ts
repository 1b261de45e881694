import { seqOf, textOf, type Message, type Operation, type Window } from "@tidemark/device";
import { nameOf, service } from "./names.js";
import { react, type Reactions } from "./reactions.js";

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
  reactions: Reactions;
  /** The backend has written it. That goes by the sender, because a user can choose any type. */
  notice?: boolean;
  edited?: boolean;
  recalled?: boolean;
  /** The last operation of the outbox that is about it. */
  pending?: Operation;
}

const recalled = { recalled: true, text: "Message removed", attributes: {} };

/** Reports whether a message has a line. In conversations of earlier releases, "about" has the title. */
export const hasLine = ({ type }: Message | Operation): boolean => type !== "reaction" && type !== "about";

/** Reports whether the device has kept an operation back after a restore. */
export const awaitsUser = ({ reason }: Operation): boolean =>
  reason === "PARTICIPANTS_CHANGED" || reason === "DIVERGED";

/** Returns the line of a stored message. */
export function lineOf(m: Message): Line {
  return {
    id: m.message_id!, seq: seqOf(m), sender: nameOf(m.sender), text: textOf(m), reactions: new Map(),
    time: new Date(m.client_time ?? m.server_time!), attributes: m.attributes ?? {},
    edited: !!(m.revision ?? m.attributes?.edited),
    notice: m.sender === service, ...(m.revision?.redacted && recalled),
  };
}

/** Returns the line of a message that the user has yet to send. */
export function pendingLine(pending: Operation, user: string): Line {
  return {
    id: pending.id, seq: 0, sender: user, text: textOf(pending), reactions: new Map(),
    time: new Date(pending.clientTime || pending.sinceMillis), attributes: pending.attributes, pending,
  };
}

/** Returns the lines of a window: its messages by SeqId, and then those that the user has yet to send. */
export function linesOf(window: Window | undefined, user: string): Line[] {
  // A device that is online keeps a replaced history until it connects again.
  const start = Number(window?.timeline.attributes?.["tidemark.import.start"]) || 0;
  const messages = (window?.messages ?? []).filter((m) => seqOf(m) >= start);
  const lines = messages.filter(hasLine).map(lineOf);
  const bySeq = new Map(lines.map((line) => [line.seq, line]));
  const takeReaction = (sender: string, m: Message | Operation) => {
    const target = m.type === "reaction" && bySeq.get(Number(m.attributes?.target));
    if (target) react(target.reactions, sender, m);
  };
  messages.forEach((m) => takeReaction(nameOf(m.sender), m));
  for (const pending of window?.pending ?? []) {
    if (pending.kind === "append") {
      if (hasLine(pending)) lines.push(pendingLine(pending, user));
      else if (!pending.reason) takeReaction(user, pending);
      else Object.assign(bySeq.get(Number(pending.attributes.target)) ?? {}, { pending });
      continue;
    }
    const change = pending.kind === "recall" ? recalled : { text: textOf(pending), edited: true };
    const target = bySeq.get(pending.target);
    // The user decides on what a restore has left in the outbox, and must see its text for that.
    if (awaitsUser(pending)) lines.push({ ...pendingLine(pending, user), ...change });
    else if (target) Object.assign(target, { pending }, !pending.reason && change);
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
