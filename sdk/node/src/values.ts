// Checks of the values that callers pass.

import { types } from "node:util";
import { invalid } from "./failure.js";

/** A SeqId, a version or a revision. Results have a bigint, because they may exceed 53 bits. */
export type Count = bigint | number;

/** An argument T in which each Count may also be a decimal string, as in JSON. Every T is one. */
export type Loose<T> = T | WithStrings<T>;

type WithStrings<T> = T extends bigint
  ? string
  : T extends Date | Uint8Array | AbortSignal
    ? T
    : T extends object
      ? { [K in keyof T]: T[K] | WithStrings<T[K]> }
      : T;

export function toCount(field: string, value: Count | string): bigint;
export function toCount(field: string, value: Count | string | undefined): bigint | undefined;
export function toCount(field: string, value: Count | string | undefined): bigint | undefined {
  if (value === undefined) return undefined;
  const isDecimal = typeof value === "string" && /^\d{1,20}$/.test(value);
  const whole = isDecimal || typeof value === "bigint" || Number.isSafeInteger(value);
  if (!whole || BigInt(value) < 0n || BigInt(value) >= 2n ** 64n) {
    const shown = typeof value === "string" ? JSON.stringify(value) : value;
    throw invalid(field, `must be a whole number that is not negative, not ${shown}`);
  }
  return BigInt(value);
}

/** The longest delay that a timer of Node.js takes. */
const maxTimer = 2 ** 31 - 1;

export function positive(field: string, value: number): number {
  if (!(value > 0 && value <= maxTimer)) throw invalid(field, `must be above 0 and at most ${maxTimer}, not ${value}`);
  return value;
}

/** Encodes a text as UTF-8. Buffer.from alone would silently replace half of a surrogate pair. */
export function utf8(field: string, text: string): Buffer {
  if (typeof text !== "string" || !text.isWellFormed()) throw invalid(field, "must be a string of valid Unicode");
  return Buffer.from(text);
}

/** Returns a copy, so that each attempt sends the same bytes even if the caller reuses its own. */
export function toPayload(payload: Uint8Array | string): Buffer {
  if (types.isUint8Array(payload)) return Buffer.from(payload);
  if (typeof payload !== "string") throw invalid("payload", "must be a string or a Uint8Array");
  return utf8("payload", payload);
}
