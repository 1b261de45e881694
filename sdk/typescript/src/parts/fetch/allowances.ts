import { millisOf } from "../../encoding.js";
import { Priority } from "../../timeline.js";
import type { CatchUp } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { frozen, history, lastStored, type Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import { maySkip } from "../stream/behind.js";
import { byRank } from "./ranks.js";

const behind = (t: Tracked): number => t.announced - t.complete;

/**
 * Allowances bounds a return. SeqIds do not tell how many messages a device has missed. Beyond maxBehind of them each
 * timeline gets an allowance, and the cluster counts and decides.
 */
export class Allowances {
  constructor(private readonly ledger: Ledger, private readonly link: Link) {}

  /**
   * Reports whether a timeline is not pulled yet: the inbox may still bring what the list has announced, or the list
   * must first tell what all others miss.
   */
  awaitsList(t: Tracked): boolean {
    const shares = this.link.catchesUp() && maySkip(this.ledger, t) && this.link.awaitsSync();
    const alone = t.channel && !maySkip(this.ledger, t); // neither the inbox nor a budget concerns it
    return t.priority === Priority.Background && (shares || (!alone && !this.link.hasWholeInbox())) &&
      history(t).length === 0;
  }

  /** Gives an allowance to the timelines that are too far behind. Those in the background share one budget. */
  allot(timelines: Tracked[]): void {
    const { maxBehind = 0 } = this.ledger.config;
    const sharing: Tracked[] = [];
    for (const t of timelines) {
      const may = this.link.catchesUp() && maySkip(this.ledger, t) && !frozen(t) && !t.refused && behind(t) > 0;
      if (!may || (t.allowance && t.allowance.last <= t.complete)) t.allowance = undefined;
      if (!may || t.allowance || this.awaitsList(t)) continue;
      if (t.priority === Priority.Background) sharing.push(t);
      else if (behind(t) > maxBehind) this.#allow(t, maxBehind);
    }
    if (sharing.reduce((sum, t) => sum + behind(t), 0) <= maxBehind) return;
    // What a quiet conversation does not need of its share goes to the busier ones, and then to the next rank.
    let budget = maxBehind;
    for (const peers of byRank(sharing.sort((a, b) => behind(a) - behind(b)))) {
      for (const [i, t] of peers.entries()) {
        const share = Math.min(behind(t), Math.floor(budget / (peers.length - i)));
        budget -= share;
        this.#allow(t, Math.min(Math.max(1, share + t.brought), maxBehind));
      }
    }
  }

  #allow(t: Tracked, messages: number): void {
    t.allowance = { last: t.announced, messages, streamed: t.subscribed || this.link.live, newestMillis: 0 };
    if (!t.withoutReactions && behind(t) > messages) this.link.unfollow(t); // it would bring all that is left out
  }

  /** Returns the request for a timeline's hole. */
  async catchUpOf(t: Tracked): Promise<CatchUp> {
    const a = t.allowance;
    if (!a) return { last_seq_id: String(t.announced) };
    const request = { last_seq_id: String(a.last), skip_above: String(a.messages) };
    if (t.id !== this.ledger.inbox) {
      a.newestMillis = await this.#newestMillis(t);
    } else if (a.streamed) {
      return request; // messages of any age may be in flight
    } else if (a.newestMillis === 0) {
      for (const other of this.ledger.timelines.values()) {
        a.newestMillis = Math.max(a.newestMillis, await this.#newestMillis(other), millisOf(other.newest?.server_time));
      }
    }
    // Server times have nanoseconds.
    return { ...request, newest_stored: new Date(a.newestMillis + 1).toISOString() };
  }

  /** Returns the server time of the last stored entry, or 0. */
  async #newestMillis(t: Tracked): Promise<number> {
    return millisOf((await this.ledger.get(t, lastStored(t)))?.server_time);
  }
}
