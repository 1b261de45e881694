import { bytesOf, seqOf, textOf, toBase64, userOf } from "../encoding.js";
import type { Event, Window } from "../timeline.js";
import type { SignalRequest } from "../wire.js";

const maxStreams = 64;
const maxBytes = 256 << 10;
/** A text shows for so many milliseconds after its last piece. */
const life = 8000;

interface Stream {
  text: Uint8Array;
  /** It runs while the text shows. */
  timer?: ReturnType<typeof setTimeout>;
}

/** It has the user, so that nobody can disturb the stream of another one. */
const keyOf = (timeline: string, seq: number, sender?: string): string => `${timeline}\n${seq}\n${userOf(sender)}`;

/**
 * Streams has the texts that are being streamed, also where no window looks: a gateway sends each byte once. For the
 * same reason it keeps a text that has ended, which shows again if its writer goes on.
 */
export class Streams {
  /** The one that has grown last comes last. */
  readonly #texts = new Map<string, Stream>();

  constructor(readonly changed: (timeline: string) => void) {}

  take(event: Event): void {
    switch (event.kind) {
      case "history_changed": return this.forget("");
      case "diverged":
      case "deleted":
      case "left": return this.forget(`${event.timeline}\n`);
      case "revised": return this.forget(`${event.timeline}\n${seqOf(event.new)}\n`);
      case "news": if (event.frame.signal?.type === "tidemark.stream") this.#extend(event.frame.signal);
    }
  }

  /** Returns `Window.streamed`. Only a message's own sender overlays it, and only until its first revision. */
  over({ timeline, messages, blocked }: Window): Record<number, string> | undefined {
    let texts: Record<number, string> | undefined;
    for (const m of messages) {
      const stream = this.#texts.get(keyOf(timeline.id, seqOf(m), m.sender));
      if (!stream?.timer || m.revision || blocked?.includes(seqOf(m))) continue;
      texts ??= {};
      // The last character may be incomplete.
      texts[seqOf(m)] = textOf({ payload: toBase64(stream.text) }).replace(/\uFFFD$/, "");
    }
    return texts;
  }

  /** Forgets the texts whose keys have a prefix. */
  forget(prefix: string): void {
    for (const key of this.#texts.keys()) if (key.startsWith(prefix)) this.#drop(key);
  }

  #drop(key: string): void {
    clearTimeout(this.#texts.get(key)?.timer);
    this.#texts.delete(key);
    this.changed(key.split("\n")[0]!);
  }

  #extend(signal: SignalRequest): void {
    const payload = bytesOf(signal);
    const head = /^(\d+) (\d+) /.exec(String.fromCharCode(...payload.subarray(0, 32)));
    const timeline = signal.timelines?.[0];
    if (!head || !timeline) return;
    const key = keyOf(timeline, Number(head[1]), signal.sender);
    const known = this.#texts.get(key);
    const piece = payload.subarray(head[0].length);
    const offset = Number(head[2]);
    const end = offset + piece.length;
    // A piece at the start of a text that has ended begins it anew.
    const before = known && (known.timer || offset > 0) ? known.text : new Uint8Array();
    if (offset > before.length || end === 0 || end > maxBytes) return;
    const stream: Stream = { text: new Uint8Array(Math.max(end, before.length)) };
    stream.text.set(piece, offset);
    stream.text.set(before);
    stream.timer = setTimeout(() => {
      stream.timer = undefined;
      this.changed(timeline);
    }, life);
    clearTimeout(known?.timer);
    this.#texts.delete(key);
    this.#texts.set(key, stream);
    this.changed(timeline);
    if (this.#texts.size > maxStreams) this.#drop(this.#texts.keys().next().value!);
  }
}
