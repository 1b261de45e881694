import { refusalOf, textOf, userOf, type Message, type Status, type Timeline } from "@tidemark/device";

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const nameOf = (sender?: string): string => capitalized(userOf(sender).replace(/^user:/, ""));

export const titleOf = (t: Timeline): string => t.attributes?.title ?? capitalized(t.id.replace(/^conv\//, ""));

export const contentOf = (m: Message): string => (m.revision?.redacted ? "This message was deleted" : textOf(m));

export const timeOf = (date: Date): string => date.toLocaleTimeString([], { hour: "numeric", minute: "2-digit" });

export const isToday = (date: Date): boolean => date.toDateString() === new Date().toDateString();

export const dayOf = (date: Date): string =>
  isToday(date) ? "Today" : date.toLocaleDateString([], { year: "numeric", month: "short", day: "numeric" });

/** The messages of the device layer's errors are for developers. */
export const sentenceOf = ({ reason, message }: { reason?: string; message: string }): string =>
  reason ? refusalOf({ reason }).text : message;

/** Returns what the user should know of the connection, or nothing if all is well. */
export function noticeOf({ phase, readOnly, caughtUp, error }: Status): string | undefined {
  if (readOnly) return "Storage is full";
  if (phase === "online") return caughtUp ? undefined : "Updating…";
  if (error?.reason === "UNAUTHENTICATED") return "The token is wrong or has expired";
  if (phase === "connecting") return "Connecting…";
  return phase === "offline" ? "Waiting for network…" : error && sentenceOf(error);
}
