import { randomBytes } from "node:crypto";
import * as is from "./checks.js";

/**
 * Returns the attributes with a new random `tidemark.salt`. Once such a message is redacted, nobody can confirm a guess
 * of its content from the hashes that remain. The salt is part of the content, so a retry needs the same one.
 */
export function salted(attributes: Readonly<Record<string, string>> = {}): Record<string, string> {
  is.recordOf(is.text)("attributes", attributes);
  return { ...attributes, "tidemark.salt": randomBytes(16).toString("base64url") };
}
