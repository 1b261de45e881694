// A redaction keeps the hash of a message, by which a reader could confirm a guess of a short text. A Device therefore
// adds a salt to each append and edit, as an attribute, and removes it from all that it gives to the app. To a Replica
// it is an attribute like any other, so it is stored with the operation and sent each time.

import type { Event } from "./timeline.js";

export const saltAttribute = "tidemark.salt";
/** Any other value under the key is an app's own. */
const saltForm = /^[A-Za-z0-9_-]{22}$/;

/** Returns a message or an operation with the attributes that an app has given. It does not change its argument. */
export function withoutSalt<T extends { attributes?: Record<string, string> }>(of: T): T {
  if (!saltForm.test(of.attributes?.[saltAttribute] ?? "")) return of;
  const attributes = { ...of.attributes };
  delete attributes[saltAttribute];
  return { ...of, attributes };
}

/** Returns an event without salts. */
export function eventForApp(e: Event): Event {
  if (e.kind === "arrived") return { ...e, new: withoutSalt(e.new) };
  if (e.kind === "revised") return { ...e, old: withoutSalt(e.old), new: withoutSalt(e.new) };
  return "operation" in e ? { ...e, operation: withoutSalt(e.operation) } : e;
}
