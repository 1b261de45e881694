import { num } from "../../encoding.js";
import type { SyncPosition, SyncResponse } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { askedOf, frozen, suspect, type Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import type { Holes } from "../stream/holes.js";
import type { Resets } from "../stream/resets.js";
import type { Stream } from "../stream/stream.js";

// These bound the items of one request.
const maxPulled = 256;
export const pullMessages = 1000;

const syncPriorities = ["SYNC_PRIORITY_LOW", "SYNC_PRIORITY_NORMAL", "SYNC_PRIORITY_HIGH"] as const;

/** Pulls brings the stream the entries that it lacks. */
export class Pulls {
  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly holes: Holes,
    private readonly resets: Resets,
    private readonly stream: Stream,
  ) {}

  /** Asks for what all timelines miss, as soon as one of them has waited long enough. */
  pull(timelines: Tracked[]): void {
    const earliest = timelines.reduce((at, t) => Math.min(at, this.holes.pullAt(t)), Infinity);
    if (this.ledger.now < earliest) return this.ledger.wakeAt(earliest);
    const asked = timelines.slice(0, maxPulled);
    const have = asked.map((t): SyncPosition => {
      const only = this.holes.missing(t);
      this.holes.forgetRevised(t);
      return {
        timeline: t.id, after_seq_id: String(only[0]!.first - 1), priority: syncPriorities[t.priority],
        only: only.map((i) => ({ first: String(i.first), last: String(i.last) })),
      };
    });
    this.ledger.stats.pulls++;
    const isCurrent = askedOf(asked);
    const request = { reader: this.ledger.config.user, limit: pullMessages, have };
    this.link.ask("pull", { sync: request }, async ({ sync, problem }) => {
      if (sync) return this.#merge(asked, isCurrent, sync);
      const t = asked.find(({ id }) => id === problem?.metadata?.timeline);
      if (!t) return this.link.pause(problem);
      if (!isCurrent(t.id)) return;
      if (problem?.title === "PERMISSION_DENIED" && (await this.stream.concludeRemoval(this.ledger.change(t.id)!))) {
        return;
      }
      t.refused = this.link.failedFor(this.ledger.change(t.id)!, problem);
    });
  }

  async #merge(
    asked: Tracked[], isCurrent: (id: string) => boolean, answer: SyncResponse,
  ): Promise<void> {
    this.resets.takeHistory(answer.history);
    const parts = new Map(answer.timelines?.map((part) => [part.timeline?.timeline, part]));
    for (const t of asked) {
      if (!isCurrent(t.id)) continue;
      const part = parts.get(t.id);
      const floor = this.ledger.change(t.id)!.floor;
      if (frozen(t)) continue;
      await this.stream.raiseFloor(t, Math.max(num(part?.timeline?.first_seq_id), num(part?.cursor?.floor_seq_id)));
      const messages = part?.messages ?? [];
      await this.stream.fill(t, messages, part?.previous_digest);
      for (const message of messages) await this.stream.take(t, { message });
      // The cluster does not have what was announced.
      if (messages.length === 0 && t.floor === floor && !(part ?? answer).has_more) suspect(t);
    }
  }
}
