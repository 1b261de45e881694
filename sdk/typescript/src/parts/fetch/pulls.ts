import { num, seqOf } from "../../encoding.js";
import { span, without } from "../../intervals.js";
import { isAloud } from "../../message.js";
import { rankOf } from "../../rank.js";
import { Priority } from "../../timeline.js";
import type { SyncPosition, SyncResponse, SyncTimeline } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { askedOf, frozen, lastStored, suspect, type Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import type { CatchUps } from "../stream/catchups.js";
import type { Holes } from "../stream/holes.js";
import type { Resets } from "../stream/resets.js";
import type { Stream } from "../stream/stream.js";
import type { Allowances } from "./allowances.js";
import { byRank } from "./ranks.js";

// These bound the items of one request.
const maxPulled = 256;
export const pullMessages = 1000;

/** Of the pulls for which several ranks wait, one in so many is for a lower one. */
const lowerShare = 8;

const syncPriorities = ["SYNC_PRIORITY_LOW", "SYNC_PRIORITY_NORMAL", "SYNC_PRIORITY_HIGH"] as const;

/** Pulled is a timeline in a pull, which begins after a SeqId. stored was its last stored entry. */
interface Pulled {
  t: Tracked;
  after: number;
  stored: number;
}

/** Pulls brings the stream the entries that it lacks. */
export class Pulls {
  /** Counts the pulls for which timelines of several ranks have waited. */
  #contests = 0;

  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly holes: Holes,
    private readonly resets: Resets,
    private readonly stream: Stream,
    private readonly catchUps: CatchUps,
    private readonly allowances: Allowances,
  ) {}

  /** Asks for what the timelines miss whose turn it is, as soon as any timeline has waited long enough. */
  async pull(timelines: Tracked[]): Promise<void> {
    const earliest = timelines.reduce((at, t) => Math.min(at, this.holes.pullAt(t)), Infinity);
    if (this.ledger.now < earliest) return this.ledger.wakeAt(earliest);
    const asked = this.#inTurn(timelines).slice(0, maxPulled);
    const have: SyncPosition[] = [];
    for (const t of asked) have.push(await this.#positionOf(t));
    const pulled = asked.map((t, i): Pulled => ({ t, after: num(have[i]!.after_seq_id), stored: lastStored(t) }));
    this.ledger.stats.pulls++;
    const isCurrent = askedOf(asked);
    const request = { reader: this.ledger.config.user, limit: pullMessages, have };
    this.link.ask("pull", { sync: request }, async ({ sync, problem }) => {
      if (sync) return this.#merge(pulled, isCurrent, sync);
      const t = asked.find(({ id }) => id === problem?.metadata?.timeline);
      if (!t) return this.link.pause(problem);
      if (!isCurrent(t.id)) return;
      if (problem?.title === "PERMISSION_DENIED" && (await this.stream.concludeRemoval(this.ledger.change(t.id)!))) {
        return;
      }
      t.refused = this.link.failedFor(this.ledger.change(t.id)!, problem);
    });
  }

  /** Returns the timelines of the next pull: those for which the user waits, and those of one rank. */
  #inTurn(timelines: Tracked[]): Tracked[] {
    const isAwaited = (t: Tracked) => t.priority === Priority.OnScreen || t.wanted.length > 0;
    const groups = byRank(timelines.filter((t) => !isAwaited(t)));
    if (groups.length < 2) return timelines;
    const n = ++this.#contests;
    const turn = groups.at(n % lowerShare ? 0 : n % lowerShare ** 2 ? 1 : -1)!;
    return timelines.filter((t) => isAwaited(t) || rankOf(t) === rankOf(turn[0]!));
  }

  async #positionOf(t: Tracked): Promise<SyncPosition> {
    let only = this.holes.missing(t);
    this.holes.beginPull(t);
    // One position cannot ask for both, and the app waits for the history.
    if (t.allowance || (t.quietReactions && this.link.catchesUp())) only = without(only, span(t.complete + 1));
    const after = only[0] ? only[0].first - 1 : t.complete;
    const position = { timeline: t.id, after_seq_id: String(after), priority: syncPriorities[t.priority] };
    if (!only[0]) return { ...position, catch_up: await this.allowances.catchUpOf(t) };
    return { ...position, only: only.map((i) => ({ first: String(i.first), last: String(i.last) })) };
  }

  async #takeCatchUp({ t, after, stored }: Pulled, { messages = [], caught_up = {} }: SyncTimeline): Promise<void> {
    if (t.complete < after) return; // it was rewound meanwhile
    if (caught_up.skipped && seqOf(caught_up) > t.complete && t.id !== this.ledger.inbox) {
      this.ledger.drop(t, span(stored + 1)); // the answer may lack the revisions of what has come since the request
    }
    await this.catchUps.take(t, messages, caught_up);
    const a = t.allowance;
    const taken = messages.filter((m) => isAloud(m) && seqOf(m) <= t.complete).length;
    // An allowance of 0 skips even if only reactions are left.
    if (a?.messages) a.messages = caught_up.skipped ? 0 : Math.max(1, a.messages - taken);
  }

  async #merge(asked: Pulled[], isCurrent: (id: string) => boolean, answer: SyncResponse): Promise<void> {
    this.resets.takeHistory(answer.history);
    const parts = new Map(answer.timelines?.map((part) => [part.timeline?.timeline, part]));
    for (const pulled of asked) {
      const { t } = pulled;
      if (!isCurrent(t.id)) continue;
      const part = parts.get(t.id);
      const floor = this.ledger.change(t.id)!.floor;
      if (frozen(t)) continue;
      await this.stream.raiseFloor(t, Math.max(num(part?.timeline?.first_seq_id), num(part?.cursor?.floor_seq_id)));
      if (seqOf(part?.caught_up) > pulled.after) {
        await this.#takeCatchUp(pulled, part!);
        continue;
      }
      const messages = part?.messages ?? [];
      await this.stream.fill(t, messages, part?.previous_digest);
      for (const message of messages) await this.stream.take(t, { message });
      // The cluster does not have what was announced.
      if (messages.length === 0 && t.floor === floor && !(part ?? answer).has_more) suspect(t);
    }
    for (const { t } of asked) this.holes.endPull(t);
  }
}
