import type { Disk } from "../disk.js";
import { scanRecords } from "../store.js";
import type { Priority } from "../timeline.js";
import { Priorities, type Change } from "./priorities.js";

/** Has `Priorities.beneath`. Without it, what was shown when the app was killed would stay on the screen for good. */
const screenKey = "v";

/** Screen gives the merged priorities to the replica, and stores to which ones the shown timelines return. */
export class Screen {
  readonly priorities = new Priorities();
  #stored = "{}";

  /** `follow` is a step of the replica. The caller of each method has the turn. */
  constructor(readonly disk: Disk, readonly follow: (...change: Change) => Promise<void>) {}

  async load(): Promise<void> {
    const [record = {}] = await scanRecords<Record<string, Priority>>(this.disk, screenKey, screenKey);
    this.#stored = JSON.stringify(record);
    this.priorities.beneath = new Map(Object.entries(record));
  }

  async apply(changes: Iterable<Change>): Promise<void> {
    for (const change of changes) {
      this.#store();
      await this.follow(...change);
    }
    this.#store();
    if (this.disk.riders.size > 0) await this.disk.commit({ deletes: [], puts: new Map() });
  }

  #store(): void {
    const record = JSON.stringify(Object.fromEntries(this.priorities.beneath));
    if (record !== this.#stored) this.disk.riders.set(screenKey, record);
    this.#stored = record;
  }
}
