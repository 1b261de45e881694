// Browsers and Node have all that this package needs. React Native, and a page outside a secure context, lack some.

import { DeviceError } from "./errors.js";

/** Cryptography stands in for Web Crypto. What it leaves out is taken from the platform. */
export interface Cryptography {
  /** Returns so many bytes that nobody can guess. */
  randomBytes?(count: number): Uint8Array;
  /** Returns the 32 bytes of the SHA-256. */
  sha256?(bytes: Uint8Array): Uint8Array | ArrayBuffer | Promise<Uint8Array | ArrayBuffer>;
}

let given: Cryptography = {};

/** Has all devices of this page or process use other functions than those of Web Crypto. Call it before opening one. */
export function setCryptography(functions: Cryptography): void {
  given = functions;
}

/** Returns a part of the platform, or throws an error that says what to do without it. */
export function need<T>(part: T | undefined, name: string, advice: string): T {
  if (part) return part;
  const insecure = globalThis.isSecureContext === false ? "This page is not in a secure context (https). " : "";
  throw new DeviceError("UNSUPPORTED", `${insecure}There is no ${name} here: ${advice}`);
}

function checked(result: Uint8Array | ArrayBuffer, size: number, name: string): Uint8Array {
  if (result?.byteLength === size) return new Uint8Array(result);
  throw new DeviceError("INVALID_ARGUMENT", `${name} of setCryptography must return ${size} bytes`);
}

/** Returns bytes that nobody can guess. */
export function randomBytes(count: number): Uint8Array {
  if (given.randomBytes) return checked(given.randomBytes(count), count, "randomBytes");
  need(globalThis.crypto?.getRandomValues, "crypto.getRandomValues", "pass randomBytes to setCryptography");
  return crypto.getRandomValues(new Uint8Array(count));
}

/** Returns a UUID of version 4. */
export function randomId(): string {
  const bytes = randomBytes(16);
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return hex.replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

interface NodeProcess {
  getBuiltinModule?(name: "node:crypto"): { hash(algorithm: string, data: Uint8Array, output: "buffer"): Uint8Array };
}

/** Returns the SHA-256 of bytes. */
export async function sha256(bytes: Uint8Array): Promise<Uint8Array> {
  if (given.sha256) return checked(await given.sha256(bytes), 32, "sha256");
  // Node's crypto.subtle passes each hash to a thread, which costs far more than the hash.
  const node = (globalThis as { process?: NodeProcess }).process?.getBuiltinModule?.("node:crypto");
  if (node?.hash) return node.hash("sha256", bytes, "buffer");
  const subtle = need(globalThis.crypto?.subtle, "crypto.subtle", "pass sha256 to setCryptography");
  return new Uint8Array(await subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>));
}

/** Fails unless the platform has what each device needs. Later, a missing hash would pass for a damaged message. */
export async function checkPlatform(): Promise<void> {
  for (const name of ["TextEncoder", "atob", "btoa"] as const) need(globalThis[name], name, "add a polyfill");
  randomBytes(1);
  await sha256(new Uint8Array(1));
}
