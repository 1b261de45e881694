// The attributes of messages, as docs/reference/attributes.md defines them. Any sender can write anything into them.

import type { Line } from "./lines.js";

/** Returns the attributes of a reply to a message. */
export const replyTo = ({ id, seq }: Pick<Line, "id" | "seq">): Record<string, string> =>
  ({ reply_to: id, reply_seq_id: String(seq) });

const deviceId = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/** Returns the SeqId that a line quotes, or 0. A device's reply without reply_seq_id has it in reply_to. */
export function quotedSeq({ id, target, attributes: { reply_to, reply_seq_id } }: Line): number {
  if (target) return target;
  const text = reply_seq_id || (deviceId.test(id) && reply_to) || "";
  return reply_to && /^[1-9]\d{0,14}$/.test(text) ? Number(text) : 0;
}

/** Finds the message that a reply answers. The id decides, because a restore may give a SeqId to another message. */
export function originalOf(reply: Line, lines: Line[]): Line | undefined {
  const { reply_to, reply_seq_id } = reply.attributes;
  const seq = reply.target || (!reply_seq_id && quotedSeq(reply));
  return lines.find((line) => (seq ? line.seq === seq : line.id === reply_to));
}

/** Returns the name above a message. The sender comes first, because only the sender is checked. */
export function authorOf({ sender, attributes: { sender_name } }: Line): string {
  return sender_name && sender_name.toLowerCase() !== sender.toLowerCase() ? `${sender} (${sender_name})` : sender;
}

/** Returns a text for each attached file: its name, and its address on the web if it has one. */
export function filesOf({ attributes }: Line): string[] {
  const text = (value: unknown): string => (typeof value === "string" ? value : "");
  try {
    const files: Record<string, unknown>[] = JSON.parse(attributes.attachments ?? "[]");
    return files.map(({ title, name, url, path }) => {
      const label = text(title) || text(name) || text(path).split("/").at(-1) || "unnamed";
      const address = [url, path].map(text).find((place) => /^https?:/.test(place));
      return address ? `File: ${label} ${address}` : `File: ${label}`;
    });
  } catch {
    return [];
  }
}

/** Returns what stands for a message in a quote or a preview. */
export const summaryOf = (line: Line): string => line.text || (filesOf(line)[0] ?? "");
