import { toBase64, utf8 } from "../../encoding.js";
import { randomBytes, sha256 } from "../../platform.js";
import { saltAttribute } from "../../salt.js";
import type { ConditionalDraft } from "../../timeline.js";
import type { Ledger } from "../ledger/ledger.js";

const saltBytes = 16;
const maxAttributesBytes = 4 << 10;

const toText = (bytes: Uint8Array) => toBase64(bytes).replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "");

/**
 * Returns a draft with its salt, within a step. Attributes that leave no room for a salt stay as they are, and so do
 * those that have the key already.
 *
 * The salt is a hash of the account's random key, the timeline and the id. An app that submits an operation again under
 * its id therefore sends the same content, also when the outbox no longer has the first one.
 */
export async function addSalt(ledger: Ledger, draft: ConditionalDraft): Promise<ConditionalDraft> {
  if (draft.kind === "recall" || draft.attributes?.[saltAttribute] !== undefined) return draft;
  if (!ledger.account.saltKey) {
    ledger.account.saltKey = toText(randomBytes(saltBytes));
    ledger.storeAccount();
  }
  const hash = await sha256(utf8(`${ledger.account.saltKey}\n${draft.timeline}\n${draft.id}`));
  const attributes = { ...draft.attributes, [saltAttribute]: toText(hash.subarray(0, saltBytes)) };
  const size = utf8(Object.entries(attributes).flat().join("")).length;
  return size > maxAttributesBytes ? draft : { ...draft, attributes };
}
