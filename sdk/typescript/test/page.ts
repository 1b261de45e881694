import "fake-indexeddb/auto";
import { join } from "node:path";
import { build } from "esbuild";
import type * as Package from "@tidemark/device";
import { Locks } from "./locks.js";
import { root } from "./support.js";

const entryPoints = [join(root, "dist/index.js")];
const { outputFiles } = await build({ entryPoints, bundle: true, format: "iife", globalName: "made", write: false });

/** A script that loads the package anew, and has it as its value. */
export const bundle = outputFiles[0]!.text + "; made";

/** Origin is what its pages share. */
export class Origin {
  readonly locks = new Locks();
  readonly channels = new Set<{ hear(data: unknown): void }>();
}

/** Page has its own copy of the package. Its messages, locks and intervals can be made to stand still. */
export class Page {
  readonly package: typeof Package;
  readonly #window = new EventTarget();
  readonly #document = new EventTarget();
  readonly #intervals = new Set<() => void>();
  /** The tasks that wait while the page stands still. */
  #tasks?: Record<"messages" | "locks" | "posts", (() => void)[]>;

  constructor(origin: Origin) {
    const hear = (run: () => void) => this.#task("messages", run);
    const post = (run: () => void) => (this.#tasks ? this.#tasks.posts.push(run) : run());
    class Channel {
      onmessage?: (event: { data: unknown }) => void;
      constructor() {
        origin.channels.add(this);
      }
      hear(data: unknown) {
        hear(() => this.onmessage?.({ data }));
      }
      postMessage(data: unknown) {
        const copy = structuredClone(data);
        post(() => origin.channels.forEach((other) => other !== this && other.hear(copy)));
      }
      close() {
        origin.channels.delete(this);
      }
    }
    const globals = {
      navigator: { locks: origin.locks.of(crypto.randomUUID(), (run) => this.#task("locks", run)) },
      BroadcastChannel: Channel, document: this.#document,
      addEventListener: this.#window.addEventListener.bind(this.#window),
      setInterval: (tick: () => void) => this.#intervals.add(tick) && tick,
      clearInterval: (tick: () => void) => this.#intervals.delete(tick),
      crypto, indexedDB, TextEncoder, TextDecoder, atob, btoa,
    };
    const load = new Function("bundle", "globalThis", ...Object.keys(globals), "return eval(bundle)");
    this.package = load(bundle, globals, ...Object.values(globals));
  }

  #task(source: "messages" | "locks", run: () => void): void {
    setImmediate(() => (this.#tasks ? this.#tasks[source].push(run) : run()));
  }

  /** Lets seconds pass for the page. Each has time for a question to another page, and for its answer. */
  async pass(seconds: number): Promise<void> {
    for (let n = 0; n < seconds; n++) {
      this.#intervals.forEach((tick) => tick());
      for (let hop = 0; hop < 4; hop++) await new Promise(setImmediate);
    }
  }

  /** Has the page stand still, with or without an event before. */
  stop(notice?: "freeze" | "pagehide"): void {
    if (notice === "freeze") this.#document.dispatchEvent(new Event(notice));
    if (notice === "pagehide") this.#window.dispatchEvent(Object.assign(new Event(notice), { persisted: true }));
    this.#tasks = { messages: [], locks: [], posts: [] };
  }

  /** Runs the messages that wait, but nothing of the locks: a browser promises no order. Answers leave on waking. */
  readMessages(): void {
    for (const run of this.#tasks!.messages.splice(0)) run();
  }

  /** Drops the messages that wait, as a browser does for a page in its back/forward cache or in its debugger. */
  dropMessages(): void {
    this.#tasks!.messages = [];
  }

  wake(notice?: "resume" | "pageshow"): void {
    const { messages = [], locks = [], posts = [] } = this.#tasks ?? {};
    this.#tasks = undefined;
    if (notice) (notice === "resume" ? this.#document : this.#window).dispatchEvent(new Event(notice));
    for (const run of [...posts, ...messages, ...locks]) run();
  }
}
