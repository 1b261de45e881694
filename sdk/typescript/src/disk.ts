import { asDeviceError, DeviceError } from "./errors.js";
import { accountKey, Memory, type Batch, type Store } from "./store.js";

// The pause before the next attempt to write doubles between these milliseconds.
const firstPause = 1000;
const maxPause = 30_000;

/**
 * Disk is the store as a Device's replica sees it. After a failed commit it keeps further ones in memory, until `retry`
 * drops them. Reading needs those: a replica deletes what has expired before it shows anything.
 */
export class Disk implements Store {
  /** The error of writes, while the device is read-only. */
  readOnly?: DeviceError;
  /** Records of the Device's own that go with the next commit. */
  readonly riders = new Map<string, string>();
  #puts = new Memory();
  #deletes: Batch["deletes"] = [];
  #pause = 0;
  #failedAt = 0;

  constructor(readonly store: Store) {}

  /** The milliseconds until a read-only device should try again. */
  get pause(): number {
    return this.#pause;
  }

  async scan(first: string, last: string): Promise<[string, string][]> {
    const stored = await this.store.scan(first, last);
    if (!this.readOnly) return stored;
    const kept = stored.filter(([key]) => !this.#deletes.some(([from, to]) => from <= key && key <= to));
    return [...new Map([...kept, ...(await this.#puts.scan(first, last))])].sort(([a], [b]) => (a < b ? -1 : 1));
  }

  async commit(batch: Batch): Promise<void> {
    this.riders.forEach((value, key) => batch.puts.set(key, value));
    this.riders.clear();
    if (!this.readOnly) return this.#write(batch);
    this.#deletes = this.#deletes.concat(batch.deletes);
    return this.#puts.commit(batch);
  }

  /** Fails unless the store takes a write, which changes nothing. */
  async probe(): Promise<void> {
    return this.#write({ deletes: [], puts: new Map(await this.store.scan(accountKey, accountKey)) });
  }

  /** Writes to the store again. The replica must then be opened anew. */
  retry(): void {
    this.readOnly = undefined;
    this.#puts = new Memory();
    this.#deletes = [];
  }

  async #write(batch: Batch): Promise<void> {
    try {
      await this.store.commit(batch);
    } catch (cause) {
      const error = asDeviceError(cause, "STORE");
      if (error.reason !== "STORE") throw error;
      this.readOnly = new DeviceError("READ_ONLY", "the local store cannot be written: " + error.message, { cause });
      this.#pause = Date.now() - this.#failedAt > 2 * maxPause ? firstPause : Math.min(2 * this.#pause, maxPause);
      this.#failedAt = Date.now();
      throw error;
    }
  }
}
