// The gateway's JSON has 64-bit numbers as strings, bytes as base64 and times in RFC 3339. It may leave out zeros.

import { need } from "./platform.js";

// They are made when they are needed, so that the package loads where they are missing, and can say so.
let encoder: TextEncoder | undefined;
let decoder: TextDecoder | undefined;

/** Returns the UTF-8 of a text. */
export const utf8 = (text: string): Uint8Array =>
  (encoder ??= new (need(globalThis.TextEncoder, "TextEncoder", "add a polyfill"))()).encode(text);

/** Returns the base64 of bytes, or of the UTF-8 of a text: the payload of a request for `call`. */
export function toBase64(content: string | Uint8Array): string {
  let binary = "";
  for (const byte of typeof content === "string" ? utf8(content) : content) binary += String.fromCharCode(byte);
  return btoa(binary);
}

/** Returns the bytes of base64. */
export function fromBase64(base64 = ""): Uint8Array {
  const binary = atob(base64);
  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}

/** Returns the number of bytes of padded base64. */
export function sizeOf(base64: string): number {
  return (base64.length / 4) * 3 - (base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0);
}

/** Returns the payload of a message, an operation or a signal. */
export const bytesOf = (of: { payload?: string }): Uint8Array => fromBase64(of.payload);

/** Returns the payload of a message, an operation or a signal as text. */
export const textOf = (of: { payload?: string }): string => {
  decoder ??= new (need(globalThis.TextDecoder, "TextDecoder", "add a polyfill"))();
  return decoder.decode(bytesOf(of));
};

/** Returns a 64-bit number of the gateway. It is exact up to 2^53. */
export const num = (text?: string): number => Number(text ?? 0);

/** Returns the SeqId of a message, or of whatever else has one, or 0. */
export const seqOf = (of?: { seq_id?: string }): number => num(of?.seq_id);

/** Returns the user of a sender or a reader: "alice" of "alice#phone". */
export const userOf = (name = ""): string => name.split("#", 1)[0] || name;

/** Returns the nanoseconds since 1970 of a time. A Date would round them. */
export function nanosOf(time: string): bigint {
  const [fraction = "", digits = ""] = /\.(\d+)/.exec(time) ?? [];
  return BigInt(Date.parse(time.replace(fraction, ""))) * 1_000_000n + BigInt(digits.padEnd(9, "0").slice(0, 9));
}

/** Returns the whole milliseconds since 1970 of a time, or 0. */
export const millisOf = (time?: string): number => (time ? Date.parse(time) : 0);

/** Compares texts by their UTF-8, as the cluster does. JavaScript's own order differs beyond U+D7FF. */
export function compareText(a: string, b: string): number {
  for (let i = 0, n = Math.min(a.length, b.length); i < n; i++) {
    if (a.charCodeAt(i) !== b.charCodeAt(i)) return a.codePointAt(i)! - b.codePointAt(i)!;
  }
  return a.length - b.length;
}
