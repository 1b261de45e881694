import { seqOf, textOf, userOf, type Message, type Operation, type Window } from "@tidemark/device";

/** Line is a message as the user sees it, with what the outbox is about to do to it. */
export interface Line {
  /** The message id. It stays the same when the echo replaces the local message. */
  id: string;
  /** 0 until the timeline has the message. */
  seq: number;
  sender: string;
  text: string;
  time: Date;
  /** The SeqId that it replies to, or 0. */
  replyTo: number;
  edited?: boolean;
  recalled?: boolean;
  /** The last operation of the outbox that is about it. */
  pending?: Operation;
}

const recalled = { recalled: true, text: "Message recalled", replyTo: 0 };

/** Returns the line of a stored message. */
export function lineOf(m: Message): Line {
  return {
    id: m.message_id!, seq: seqOf(m), sender: userOf(m.sender), text: textOf(m),
    time: new Date(m.client_time ?? m.server_time!), replyTo: Number(m.attributes?.reply_to) || 0, edited: !!m.revision,
    ...(m.revision?.redacted && recalled),
  };
}

/** Returns the lines of a window: its messages by SeqId, and then those that the user has yet to send. */
export function linesOf(window: Window | undefined, user: string): Line[] {
  const lines = window?.messages.map(lineOf) ?? [];
  for (const pending of window?.pending ?? []) {
    if (pending.kind === "append") {
      const [time, replyTo] = [new Date(pending.clientTime), Number(pending.attributes.reply_to) || 0];
      lines.push({ id: pending.id, seq: 0, sender: user, text: textOf(pending), time, replyTo, pending });
      continue;
    }
    const change = pending.kind === "recall" ? recalled : { text: textOf(pending), edited: true };
    const target = lines.find((line) => line.seq === pending.target);
    if (target) Object.assign(target, { pending }, !pending.reason && change);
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
