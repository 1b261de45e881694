// A redaction keeps the hash of a message, by which a reader could confirm a guess of a short text. A Device therefore
// adds a salt to each append and edit, as an attribute, and removes it from all that it gives to the app. To a Replica
// it is an attribute like any other, so it is stored with the operation and sent each time.

import { toBase64, utf8 } from "./encoding.js";
import { randomBytes, sha256 } from "./platform.js";
import type { State } from "./state.js";
import type { ConditionalDraft, Event } from "./timeline.js";

const saltAttribute = "tidemark.salt";
const saltBytes = 16;
/** Any other value under the key is an app's own. */
const saltForm = /^[A-Za-z0-9_-]{22}$/;
const maxAttributesBytes = 4 << 10;

const toText = (bytes: Uint8Array) => toBase64(bytes).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");

/**
 * Returns a draft with its salt, within a step. Attributes that leave no room for a salt stay as they are, and so do
 * those that have the key already.
 *
 * The salt is a hash of the account's random key, the timeline and the id. An app that submits an operation again under
 * its id therefore sends the same content, also when the outbox no longer has the first one.
 */
export async function addSalt(r: State, draft: ConditionalDraft): Promise<ConditionalDraft> {
  if (draft.kind === "recall" || draft.attributes?.[saltAttribute] !== undefined) return draft;
  if (!r.account.saltKey) {
    r.account.saltKey = toText(randomBytes(saltBytes));
    r.storeAccount();
  }
  const hash = await sha256(utf8(`${r.account.saltKey}\n${draft.timeline}\n${draft.id}`));
  const attributes = { ...draft.attributes, [saltAttribute]: toText(hash.subarray(0, saltBytes)) };
  const size = utf8(Object.entries(attributes).flat().join("")).length;
  return size > maxAttributesBytes ? draft : { ...draft, attributes };
}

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
