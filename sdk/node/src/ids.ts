// Message ids, and the client time that goes with them. docs/reference/clients.md has the layout, which the SDKs share.
//
// A node recognizes the retry of an archived message only by its client time. That time is part of the content, so a
// retry with another one, or without it, is a conflict. The SDK therefore reads it from the id, which is all that a
// retry has. A mark tells its own ids from other UUIDs, whose first attempt may have had no client time.

import { randomUUID } from "node:crypto";

const mark = "7d1e-a3";
const marked = new RegExp(`^(0[0-7][0-9a-f]{6})-([0-9a-f]{4})-${mark}[0-9a-f]{2}-[0-9a-f]{12}$`);

/** Returns a UUIDv7 (RFC 9562). An append with this id has its time as the client time, unless it has another. */
export function newMessageId(): string {
  const time = Date.now().toString(16).padStart(12, "0");
  return `${time.slice(0, 8)}-${time.slice(8)}-${mark}${randomUUID().slice(21)}`;
}

/** Returns the time in an id of newMessageId, or undefined for any other id. */
export function clientTimeOf(messageId: string): Date | undefined {
  const parts = marked.exec(messageId);
  return parts ? new Date(parseInt(`${parts[1]}${parts[2]}`, 16)) : undefined;
}
