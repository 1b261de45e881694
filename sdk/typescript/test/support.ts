import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Dialer, Unsubscribe } from "@tidemark/device";
import type { Script } from "./script.js";

/** The folder of the package. */
export const root = fileURLToPath(new URL("..", import.meta.url));

/** Reads the conformance scripts. */
export function scripts(): Script[] {
  const folder = join(root, "../../testdata/device");
  const files = readdirSync(folder).filter((name) => name.endsWith(".json"));
  return files.map((name) => JSON.parse(readFileSync(join(folder, name), "utf8")));
}

// Tests may replace the global ones.
const { setTimeout, clearTimeout } = globalThis;

/** Far more than the 15 seconds that the confirmation of an idle device's marks may take. */
const patience = 60_000;

/** Returns the first observed value that meets a condition. It fails with the last one after a long time. */
export function until<T>(observe: (cb: (value: T) => void) => Unsubscribe, met: (value: T) => unknown): Promise<T> {
  return new Promise((resolve, reject) => {
    let last: T;
    const timer = setTimeout(() => reject(new Error(`never ${met}; last: ${JSON.stringify(last)}`)), patience);
    const unsubscribe = observe((value) => {
      if (!met((last = value))) return;
      clearTimeout(timer);
      unsubscribe();
      resolve(value);
    });
  });
}

/** Log collects values, for `until`. */
export class Log<T> {
  readonly all: T[] = [];
  readonly #observers = new Set<(all: T[]) => void>();

  readonly add = (value: T): void => {
    this.all.push(value);
    this.#observers.forEach((observer) => observer(this.all));
  };

  /** Waits for a value that meets a condition, or returns the first one that has. */
  async find(met: (value: T) => unknown): Promise<T> {
    const observe = (observer: (all: T[]) => void) => {
      this.#observers.add(observer);
      queueMicrotask(() => observer(this.all));
      return () => void this.#observers.delete(observer);
    };
    return (await until(observe, (all) => all.some(met))).find(met)!;
  }
}

/** A gateway that never answers. */
export const nowhere: Dialer = () => ({ send() {}, close() {} });

/** Returns a transport that speaks version 1 with any gateway: no session knows the copy of its hello. */
export const version1 = (dial: Dialer): Dialer => (listener) => {
  const conn = dial(listener);
  const send = conn.send.bind(conn);
  conn.send = (frame) => send(structuredClone(frame));
  return conn;
};
