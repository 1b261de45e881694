import { Priority } from "../../timeline.js";
import type { Follow, GatewayFrame, Opened, Problem } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { frozen, type Tracked } from "../ledger/tracked.js";
import { outdateSummaries } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";
import type { Channels } from "./channels.js";
import { isPulledOnly } from "./ranks.js";

/** Bounds the items of one request. */
const maxSubscribes = 256;
/** A gateway's bound on open conversations, and on those that one request closes. */
const maxOpen = 32;
/** Bounds the unanswered opens. */
const maxOpening = 8;
/** In milliseconds. It lets the user open the next conversation, whose request then closes the last one. */
const closeDelay = 1000;

/** Subscriptions has the gateway push the timelines that the device follows. */
export class Subscriptions {
  /** The conversations that the gateway may hold open, and the number of unanswered requests for that. */
  readonly #open = new Set<string>();
  #opening = 0;
  /** When needless subscriptions stop waiting for an open. */
  #closeAt?: number;

  constructor(private readonly ledger: Ledger, private readonly link: Link, private readonly channels: Channels) {}

  /** Begins a connection. */
  reset(): void {
    this.#open.clear();
    this.#opening = 0;
    this.#closeAt = undefined;
  }

  /**
   * Reports whether a timeline is followed by an open. That leaves out what the inbox brings, so it suits only the
   * timelines whose messages are taken from there.
   */
  opens({ id, priority }: Tracked): boolean {
    const suits = priority === Priority.OnScreen && this.ledger.isConversation(id) && !this.ledger.isFeed(id);
    return this.link.v2 && suits && (this.#open.has(id) || this.#open.size < maxOpen);
  }

  /** Reports whether a timeline needs a subscription, or one of another kind. */
  lacks(t: Tracked): boolean {
    const unwatched = t.priority === Priority.Background;
    if (t.unfollowable || t.allowance || (unwatched && !this.channels.has(t)) || isPulledOnly(t)) return false;
    // A pull brings what a channel has missed, within the budget.
    if (!t.subscribed) return !unwatched || (!this.link.awaitsSync() && !frozen(t) && t.announced <= t.complete);
    return this.#open.has(t.id) !== this.opens(t) || t.unwatched !== unwatched ||
      t.withoutReactions !== this.#leavesOutReactions(t);
  }

  /** Reports whether a subscription does. On the screen that needs the counts of an open one. */
  #leavesOutReactions(t: Tracked): boolean {
    return !!t.quietReactions && this.link.catchesUp() && (t.priority !== Priority.OnScreen || this.opens(t));
  }

  /** Notes the kind of a new subscription, and returns its request. */
  #follow(t: Tracked): Follow {
    if (t.views.owedTo > t.views.toldTo) outdateSummaries(t); // the last one has ended before it told them
    t.views.owedTo = 0;
    t.withoutReactions = this.#leavesOutReactions(t);
    t.unwatched = t.priority === Priority.Background;
    t.getsCounts = t.withoutReactions && this.#open.has(t.id);
    const after = t.fromNow ? 0 : t.complete; // a trim moves complete before it is learnt
    return {
      timeline: t.id, after_seq_id: String(after), newest: t.fromNow, digest: after ? t.digest : "",
      ...(t.withoutReactions && { without_reactions: true }), ...(t.unwatched && { background: true }),
    };
  }

  subscribe(all: Tracked[]): void {
    const asked = all.slice(0, maxSubscribes);
    for (const t of asked) {
      t.subscribed = true;
      this.#open.delete(t.id);
    }
    this.link.ask("subscribe", { subscribe: { timelines: asked.map((t) => this.#follow(t)) } }, (f) => {
      if (!f.done) this.#failed(asked, f.problem);
    });
  }

  /** Opens conversations, and closes the needless ones with them. It reports whether it has sent anything. */
  open(timelines: Tracked[] = [], needless: Tracked[] = []): boolean {
    if (timelines.length === 0 || this.#opening >= maxOpening) return false;
    for (const t of needless) this.link.unfollow(t);
    for (const t of timelines) if (this.#opening < maxOpening && this.opens(t)) this.#askOpen(t);
    return true;
  }

  #askOpen(t: Tracked): void {
    t.subscribed = true;
    this.#keepReplaced();
    const close = this.link.unfollowed.splice(0, maxOpen);
    for (const id of close) this.#open.delete(id);
    this.#open.add(t.id);
    this.#opening++;
    this.#closeAt = undefined;
    this.link.ask("open", { open: { follow: this.#follow(t), close } }, ({ opened, problem }) => {
      this.#opening--;
      if (opened && t.getsCounts) this.ledger.change(t.id); // windows ask for the counts that are outdated
      if (opened) return this.#showMarks(t.id, opened);
      this.#open.delete(t.id);
      this.link.unfollowed.push(...close);
      this.#failed([t], problem);
    });
  }

  /** Gives the app the cursors of an opened conversation as receipts. */
  #showMarks(timeline: string, { marks = [], next_page_token, receipt_counts }: Opened): void {
    const tell = (frame: GatewayFrame) => this.ledger.emit({ kind: "news", frame });
    for (const mark of marks) if (mark.reader !== this.ledger.hiddenReader()) tell({ receipt: { ...mark, timeline } });
    if (receipt_counts) tell({ receipt_counts: { ...receipt_counts, timeline } });
    if (next_page_token) tell({ opened: { next_page_token } });
  }

  /** Ends one subscription: one that was given up and not replaced, or else a needless one. */
  unsubscribe(needless?: Tracked): void {
    this.#keepReplaced();
    if (this.link.unfollowed.length === 0 && !needless) {
      this.#closeAt = undefined;
      return;
    }
    this.#closeAt ??= this.ledger.now + closeDelay;
    if (this.link.v2 && !this.ledger.isDue(this.#closeAt)) return;
    if (this.link.unfollowed.length === 0) this.link.unfollow(needless!);
    const id = this.link.unfollowed.shift()!;
    this.#open.delete(id);
    this.link.ask("unsubscribe", { unsubscribe: id }, () => {});
  }

  /** Takes the end of a subscription. */
  ended(t: Tracked, p: Problem): void {
    t.subscribed = false;
    this.#open.delete(t.id);
    // The gateway may have left out the notice of a post that the subscription was to bring.
    if (t.channel) this.link.resync();
    if (t.left) return;
    if (t.role && !t.resubscribed && p.title === "PERMISSION_DENIED") {
      // A change of the participation ends a subscription too, and its inbox entry may have come first.
      t.resubscribed = true;
      return;
    }
    t.unfollowable = this.link.failedFor(t, p);
    this.link.live ||= t.unfollowable && t.id === this.ledger.inbox;
  }

  /** Spares the subscriptions that were given up, and then made again. */
  #keepReplaced(): void {
    this.link.unfollowed = this.link.unfollowed.filter((id) => !this.ledger.timelines.get(id)?.subscribed);
  }

  /** Has timelines subscribed to again after a pause. */
  #failed(timelines: Tracked[], p?: Problem): void {
    this.link.pause(p);
    for (const t of timelines) {
      t.subscribed = false;
      this.ledger.change(t.id);
    }
  }
}
