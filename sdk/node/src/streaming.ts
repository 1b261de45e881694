// Shows a text on open screens while it is written. docs/build/streaming.md has the format of the signals.

import { setTimeout as sleep } from "node:timers/promises";
import type { Appended, Draft } from "./append.js";
import type { Client } from "./client.js";
import { invalid } from "./failure.js";

const maxBytes = 256 << 10;
const pieceBytes = 16_000;
const tickMs = 100;
/** The whole text leaves this often, for those who come late. Gateways pass it only to them. */
const repeatMs = 1000;

/**
 * Appends a draft as a placeholder, shows the pieces in its place as they come, and stores their text by one edit. If
 * `pieces` throws or passes 256 KiB, it stores the text so far and throws too. It never replaces another revision.
 */
export async function streamText(
  client: Client, draft: Draft, pieces: AsyncIterable<string> | Iterable<string>,
): Promise<Appended> {
  const placed = await client.append(draft);
  const { timeline, sender, type, attributes, tags } = draft;
  let text = "";
  const end = new AbortController();
  const showing = show(client, draft, placed, () => text, end.signal);
  try {
    for await (const piece of pieces) {
      if (typeof piece !== "string") throw invalid("pieces", "must be strings");
      if (Buffer.byteLength(text + piece) > maxBytes) throw invalid("pieces", `must have at most ${maxBytes} bytes`);
      text += piece;
    }
  } finally {
    end.abort();
    await showing;
    const content = { type, attributes, tags, payload: Buffer.from(text) };
    if (text) await client.edit({ timeline, sender, seqId: placed.seqId, expectedRevision: 0, ...content });
  }
  return placed;
}

async function show(
  client: Client, { timeline, sender }: Draft, { seqId }: Appended, written: () => string, signal: AbortSignal,
): Promise<void> {
  let sent = 0;
  let repeatedAt = performance.now();
  while (!signal.aborted) {
    try {
      await sleep(tickMs, undefined, { signal });
      if (performance.now() >= repeatedAt + repeatMs) {
        repeatedAt = performance.now();
        sent = 0;
      }
      // Half of a surrogate pair would become other bytes than the whole character has.
      const text = Buffer.from(written().replace(/[\uD800-\uDBFF]$/, ""));
      while (sent < text.length) {
        const piece = text.subarray(sent, sent + pieceBytes);
        const payload = Buffer.concat([Buffer.from(`${seqId} ${sent} `), piece]);
        await client.call("signal", { timelines: [timeline], sender, type: "tidemark.stream", payload }, { signal });
        sent += piece.length;
      }
    } catch {
      // The next tick or the edit makes up for a signal that has failed.
    }
  }
}
