// Runs in Hermes, and gives it the globals that React Native with Expo has. engine.ts is the other end.

import { AbortController } from "abort-controller";
import { decode, encode } from "base-64";

declare function print(line: string): void;

const waiting = new Map<number, { resolve(value: unknown): void; reject(error: Error): void }>();
const jobs: (() => void)[] = [];
const timers = new Set<number>();
let lastId = 0;

/** Calls a function in Node. */
export function host<T>(name: string, ...args: unknown[]): Promise<T> {
  return new Promise((resolve, reject) => {
    waiting.set(++lastId, { resolve, reject });
    print("@call " + JSON.stringify({ id: lastId, name, args }));
  });
}

/** Takes an answer, and runs all that it makes ready. The prompt has no event loop. */
function answer(json: string): void {
  const { id, value, error } = JSON.parse(json);
  if (error) waiting.get(id)?.reject(new Error(error));
  else waiting.get(id)?.resolve(value);
  waiting.delete(id);
  while (jobs.length > 0) jobs.shift()!();
}

const uncaught = (error: Error): Promise<void> => host("fail", `${error}\n${error.stack}`);

function setTimeout(run: () => void, millis = 0): number {
  const id = ++lastId;
  timers.add(id);
  host("sleep", millis).then(() => timers.delete(id) && run()).catch(uncaught);
  return id;
}

interface SocketEvent {
  type: string;
  data?: string;
  protocol: string;
}

class WebSocket {
  protocol = "";
  readonly #id = ++lastId;
  readonly #listeners = new Map<string, (event: SocketEvent) => void>();

  constructor(url: string, protocols: string[]) {
    host("dial", this.#id, url, protocols).then(() => this.#listen()).catch(uncaught);
  }

  addEventListener = (type: string, listener: () => void): void => void this.#listeners.set(type, listener);
  send = (text: string): void => void host("send", this.#id, text);
  close = (): void => void host("hangUp", this.#id);

  async #listen(): Promise<void> {
    for (let event: SocketEvent | undefined; event?.type !== "close"; ) {
      event = await host<SocketEvent>("nextEvent", this.#id);
      this.protocol = event.protocol;
      this.#listeners.get(event.type)?.(event);
    }
  }
}

Object.assign(globalThis, {
  answer, setTimeout, WebSocket, AbortController, atob: decode, btoa: encode, window: globalThis,
  console: { warn: uncaught, error: uncaught },
  performance: { now: Date.now },
  clearTimeout: (id: number) => timers.delete(id),
  setImmediate: (job: () => void) => jobs.push(job),
  queueMicrotask: (job: () => void) => void Promise.resolve().then(job).catch(uncaught),
});

// React Native's Hermes has this method. The last release of the command line is older.
Object.defineProperty(Array.prototype, "at", {
  value(this: unknown[], index: number): unknown {
    return this[index < 0 ? this.length + index : index];
  },
});
