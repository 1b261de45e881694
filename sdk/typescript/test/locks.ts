// Web Locks for several pages in one thread, each of which a test can freeze. Those of Node have one client for each
// thread. These follow https://w3c.github.io/web-locks/ as far as the package uses them.

import { setMaxListeners } from "node:events";

interface Claim {
  name: string;
  clientId: string;
  mode: LockMode;
  grant(): void;
  lose(): void;
}

type Callback = (lock: object | null) => unknown;

/** Locks are those of one origin. */
export class Locks {
  #held: Claim[] = [];
  #pending: Claim[] = [];

  /** Returns navigator.locks for one page. `task` runs something on its event loop. */
  of(clientId: string, task: (run: () => void) => void) {
    return {
      request: (name: string, ...args: [Callback] | [LockOptions, Callback]) => {
        const [options, callback] = args.length === 2 ? args : [{}, args[0]];
        return this.#request(name, clientId, options, callback, task);
      },
      query: () => {
        const held = this.#held.map(({ name, clientId, mode }) => ({ name, clientId, mode }));
        return new Promise((resolve) => task(() => resolve({ held })));
      },
    };
  }

  #request(name: string, clientId: string, options: LockOptions, callback: Callback, task: (run: () => void) => void) {
    const { signal, steal, ifAvailable, mode = "exclusive" } = options;
    return new Promise((resolve, reject) => {
      if (signal && (steal || ifAvailable)) throw new DOMException("", "NotSupportedError");
      signal?.throwIfAborted();
      const withdraw = () => {
        this.#drop(claim);
        reject(signal!.reason);
      };
      const run = () => {
        if (signal?.aborted) return;
        signal?.removeEventListener("abort", withdraw);
        void Promise.resolve({ name }).then(callback).finally(() => this.#drop(claim)).then(resolve, reject);
      };
      const lose = () => task(() => reject(new DOMException("the lock was stolen", "AbortError")));
      const claim: Claim = { name, clientId, mode, grant: () => task(run), lose };
      const holders = this.#held.filter((other) => other.name === name);
      if (ifAvailable && holders.length > 0) return task(() => resolve(Promise.resolve(null).then(callback)));
      if (signal) setMaxListeners(100, signal);
      signal?.addEventListener("abort", withdraw);
      if (steal) this.#pending.unshift(claim);
      else this.#pending.push(claim);
      if (steal) holders.forEach((holder) => holder.lose());
      this.#drop(...(steal ? holders : []));
    });
  }

  /** Forgets some claims, and grants what can be granted. */
  #drop(...claims: Claim[]): void {
    this.#held = this.#held.filter((claim) => !claims.includes(claim));
    const waiting = this.#pending.filter((claim) => !claims.includes(claim));
    this.#pending = [];
    for (const claim of waiting) {
      const excludes = (other: Claim) => other.name === claim.name && [other.mode, claim.mode].includes("exclusive");
      const blocked = this.#held.some(excludes) || this.#pending.some((other) => other.name === claim.name);
      (blocked ? this.#pending : this.#held).push(claim);
      if (!blocked) claim.grant();
    }
  }
}
