import { Priority } from "../../timeline.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import { isPulledOnly } from "./ranks.js";

const maxChannels = 16;
/** How many milliseconds newer a post must be to take over a subscription, so that busy channels do not take turns. */
const channelLead = 600_000;

const rank = (t: Tracked): number => t.activityMillis + (t.subscribed ? channelLead : 0);

/**
 * Channels has the most active ones, which the device subscribes to in the background. The inbox does not bring their
 * posts. A post in another one costs a sync of the dialogs and a pull.
 */
export class Channels {
  #chosen: Tracked[] = [];

  constructor(private readonly ledger: Ledger, private readonly link: Link) {}

  /** Begins a connection. */
  reset(): void {
    this.#chosen = [];
  }

  has(t: Tracked): boolean {
    return this.#chosen.includes(t);
  }

  /** Lets some timelines compete for the subscriptions. */
  choose(timelines: Tracked[]): void {
    this.#chosen = this.#chosen.filter((t) => this.#mayChoose(t));
    for (const t of timelines) {
      if (!this.#mayChoose(t) || this.has(t)) continue;
      this.#chosen.push(t);
      if (this.#chosen.length <= maxChannels) continue;
      const last = this.#chosen.sort((a, b) => rank(b) - rank(a)).pop()!;
      if (last.unwatched) this.link.unfollow(last);
    }
  }

  #mayChoose(t: Tracked): boolean {
    return !!t.channel && t.listed && t.priority === Priority.Background && !t.refused && !t.unfollowable &&
      !isPulledOnly(t) && this.link.catchesUp() && this.ledger.timelines.get(t.id) === t;
  }
}
