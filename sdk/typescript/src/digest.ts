// docs/reference/format.md defines these hashes. All of them are in base64 here.

import { compareText, fromBase64, nanosOf, toBase64, utf8 } from "./encoding.js";
import { sha256 } from "./platform.js";
import type { Message } from "./wire.js";

/** Input collects what is hashed. */
class Input {
  readonly #bytes: number[];

  /** The label is ASCII. */
  constructor(label: string) {
    this.#bytes = Array.from(label, (letter) => letter.charCodeAt(0));
  }

  raw(bytes: Iterable<number>): this {
    for (const byte of bytes) this.#bytes.push(byte);
    return this;
  }

  /** Adds exactly `size` bytes. */
  fixed(base64: string | undefined, size: number): this {
    const binary = atob(base64 ?? "");
    for (let i = 0; i < size; i++) this.#bytes.push(binary.charCodeAt(i) || 0);
    return this;
  }

  u32(n: number): this {
    this.#bytes.push(n >>> 24, n >>> 16, n >>> 8, n); // Uint8Array keeps the low byte of each
    return this;
  }

  u64(text: string | bigint = 0n): this {
    const n = BigInt(text);
    return this.u32(Number(BigInt.asUintN(32, n >> 32n))).u32(Number(BigInt.asUintN(32, n)));
  }

  text(text = ""): this {
    const bytes = utf8(text);
    return this.u32(bytes.length).raw(bytes);
  }

  async hash(size: number): Promise<string> {
    return toBase64((await sha256(new Uint8Array(this.#bytes))).subarray(0, size));
  }
}

/** Returns the digest before the first entry of a timeline. */
export const initialDigest = (id: string): Promise<string> =>
  new Input("tidemark timeline 1\n").raw(utf8(id)).hash(16);

/** Returns a hash of a text that is short enough for an id. */
export const shortHash = (text: string): Promise<string> => new Input("").raw(utf8(text)).hash(18);

/** Returns the content hash of what was appended, whatever became of it. */
export async function contentHash(m: Message): Promise<string> {
  if (m.revision) return m.revision.original_content_hash ?? "";
  if (m.withheld) return m.withheld.content_hash ?? "";
  const attributes = Object.entries(m.attributes ?? {}).sort(([a], [b]) => compareText(a, b));
  const input = new Input("tidemark content 1\n").text(m.sender).text(m.type).u32(attributes.length);
  for (const [key, value] of attributes) input.text(key).text(value);
  if (m.client_time) input.raw([1]).u64(nanosOf(m.client_time));
  else input.raw([0]);
  return input.raw(await sha256(fromBase64(m.payload))).hash(32);
}

/** Returns the digest that an entry must have after another one. */
export async function chainDigest(previous: string, m: Message): Promise<string> {
  const { source, revises } = m;
  if (!source && revises?.compacted) return m.digest ?? "";
  const input = new Input(`tidemark ${source ? "reference" : revises ? "revision" : "message"} 1\n`);
  input.fixed(previous, 16).u64(m.seq_id).u64(m.server_time ? nanosOf(m.server_time) : 1n << 63n).text(m.message_id);
  if (source) input.text(source.timeline).u64(source.seq_id).fixed(source.digest, 16);
  else if (revises) input.text(m.sender).u64(revises.seq_id).u64(revises.revision).fixed(revises.content_hash, 32);
  else input.fixed(await contentHash(m), 32).raw([0]);
  return input.hash(16);
}

/** Reports whether an entry has the digest that it must have after another one. One that is malformed has not. */
export async function follows(previous: string, m: Message): Promise<boolean> {
  const computed = await chainDigest(previous, m).catch(() => "");
  return !!computed && computed === m.digest;
}
