import { bytesOf, seqOf, textOf, toBase64, userOf } from "../encoding.js";
import type { Event, Window } from "../timeline.js";
import type { SignalRequest } from "../wire.js";

const maxStreams = 64;
const maxBytes = 256 << 10;

/** It has the user, so that nobody can disturb the stream of another one. */
const keyOf = (timeline: string, seq: number, sender?: string): string => `${timeline}\n${seq}\n${userOf(sender)}`;

/** Streams has the texts that are being streamed, also where no window looks: a gateway sends each byte once. */
export class Streams {
  /** The one that has grown last comes last. */
  readonly #texts = new Map<string, Uint8Array>();

  constructor(readonly changed: (timeline: string) => void) {}

  take(event: Event): void {
    switch (event.kind) {
      case "history_changed": return this.#texts.clear();
      case "diverged":
      case "deleted":
      case "left": return this.#forget(`${event.timeline}\n`);
      case "revised": return this.#forget(`${event.timeline}\n${seqOf(event.new)}\n`);
      case "news": if (event.frame.signal?.type === "tidemark.stream") this.#extend(event.frame.signal);
    }
  }

  /** Returns `Window.streamed`. Only a message's own sender overlays it, and only until its first revision. */
  over({ timeline, messages, blocked }: Window): Record<number, string> | undefined {
    let texts: Record<number, string> | undefined;
    for (const m of messages) {
      const text = this.#texts.get(keyOf(timeline.id, seqOf(m), m.sender));
      if (!text || m.revision || blocked?.includes(seqOf(m))) continue;
      texts ??= {};
      // The last character may be incomplete.
      texts[seqOf(m)] = textOf({ payload: toBase64(text) }).replace(/\uFFFD$/, "");
    }
    return texts;
  }

  #forget(prefix: string): void {
    for (const key of this.#texts.keys()) if (key.startsWith(prefix)) this.#texts.delete(key);
  }

  #extend(signal: SignalRequest): void {
    const payload = bytesOf(signal);
    const head = /^(\d+) (\d+) /.exec(String.fromCharCode(...payload.subarray(0, 32)));
    const timeline = signal.timelines?.[0];
    if (!head || !timeline) return;
    const key = keyOf(timeline, Number(head[1]), signal.sender);
    const text = this.#texts.get(key) ?? new Uint8Array();
    const piece = payload.subarray(head[0].length);
    const offset = Number(head[2]);
    const end = offset + piece.length;
    if (offset > text.length || end <= text.length || end > maxBytes) return;
    const longer = new Uint8Array(end);
    longer.set(piece, offset);
    longer.set(text);
    this.#texts.delete(key);
    this.#texts.set(key, longer);
    if (this.#texts.size > maxStreams) this.#texts.delete(this.#texts.keys().next().value!);
    this.changed(timeline);
  }
}
