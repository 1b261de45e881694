import { num } from "../../encoding.js";
import { defaultPause, mayHaveApplied, mayPass, notAttempted } from "../../problems.js";
import { historyOf } from "../../store.js";
import type { Changes } from "../../timeline.js";
import type { DeviceFrame, Dialog, DialogUpdate, GatewayFrame, Problem } from "../../wire.js";
import { maxRemembered, type Ledger } from "../ledger/ledger.js";
import { longAgo, suspect, type Tracked } from "../ledger/tracked.js";
import { Progress, reportDelays, shiftOf } from "./progress.js";

/** One request of each kind is in flight at a time, except opens and those of the outbox. */
export type RequestKind =
  | "subscribe" | "unsubscribe" | "count" | "verify" | "pull" | "ack stored" | "ack read" | "audience" | "outbox"
  | "select" | "open" | "confirm" | "blocks" | "identify" | "classify";

/** Bounds the cursors of one request. */
export const maxCursors = 400;

type Answered = (answer: GatewayFrame) => void | Promise<void>;

// connect copies the fields of a fresh link, and the compiler emits none that lacks a value.
/* eslint no-restricted-syntax: ["error", { selector: "PropertyDefinition[value=null]", message: "Give it a value." }]
*/

/** Link is the state of the present connection, or of the last one. It gives each answer to the part that asked. */
export class Link {
  up = false;
  /** The connection speaks version 2 of the protocol. */
  v2 = false;
  /** Any answer has come. */
  answered = false;
  progress = new Progress();
  /** The history that the gateway was last given. */
  private fencedBy = "";
  private lastId = 0;
  private readonly waiting = new Map<number, Answered>();
  readonly busy = new Set<RequestKind>();
  /** The history is known. Nothing else is asked before. */
  greeted = false;
  /** The inbox has caught up. Only the state is listed before. */
  live = false;
  /** The user's marks and settings are at least as new as the connection. */
  hasState = false;
  /** The dialogs whose joins the inbox has yet to bring, and undefined for each such removal. */
  readonly ahead = new Map<string, Dialog | undefined>();
  /** The list was asked for. */
  listed = false;
  /** Asks for another sync. */
  changed = false;
  /** A sync has ended since the outcome of a change was last left open. */
  compared = false;
  /** Its last page has come, even if the sync is repeated. */
  paged = false;
  /** The timelines whose `attempted` is in flight. */
  private attempting: string[] = [];
  /** A write was answered with the version of the participants, so their hash may be asked for. */
  hashes = false;
  /** The subscriptions that the device has given up. */
  unfollowed: string[] = [];
  /** When requests go on after a failure. */
  pausedUntil = longAgo;
  /** When the outbox goes on after a failure that concerns nothing else. */
  outboxPausedUntil = longAgo;
  /** Counts the changes of the user's grants. */
  grants = 0;
  /** It is set by the first failure that needs it. */
  private acceptsWithheld = false;
  /** That of the last sync, until the blocks were listed. */
  blocksVersion: number | undefined = undefined;
  /** It is set by spread, and outlasts connections. */
  #shift = 0;

  constructor(private readonly ledger: Ledger) {}

  /** Begins a connection, and forgets the last one. */
  connect(v2: boolean): void {
    Object.assign(this, new Link(this.ledger));
    this.up = true;
    this.v2 = v2;
    this.reportWithin(reportDelays.awaited); // an earlier connection may have left marks
  }

  /** Reports whether the device may do without the entries that it does not need. */
  catchesUp(): boolean {
    return this.up && this.v2;
  }

  /**
   * Reports whether marks, settings, follows, blocks and leaves wait. They have no id, so the cluster would apply a
   * repeat anew. A sync shows whether anything has come since.
   */
  awaitsSync(): boolean {
    return !this.compared;
  }

  /** Asks for another sync if such a change may have been applied in spite of a failure. */
  doubtOutcome(p?: Problem): void {
    if (!mayHaveApplied(p)) return;
    this.compared = this.paged = false;
    this.resync();
  }

  /** Stores what the next request of the kind "ack read" changes. The step has settled its timelines by then. */
  attempt(t: Tracked, changes: Changes): void {
    t.attempted = changes;
    this.attempting.push(t.id);
    this.ledger.save(t);
  }

  #endAttempt(p?: Problem): void {
    this.doubtOutcome(p);
    for (const id of this.attempting.splice(0)) {
      const t = this.ledger.change(id);
      if (t && !mayHaveApplied(p)) t.attempted = undefined;
    }
  }

  /** Takes the answer to a request. */
  async takeAnswer(f: GatewayFrame): Promise<void> {
    const answered = this.waiting.get(num(f.id));
    this.waiting.delete(num(f.id));
    this.answered ||= !!answered;
    await answered?.(f);
  }

  hasWholeInbox(): boolean {
    const inbox = this.ledger.timelines.get(this.ledger.inbox)!;
    return this.live && (inbox.announced <= inbox.complete || inbox.refused);
  }

  /** Sends a request, and returns its id. */
  ask(kind: RequestKind, request: DeviceFrame, answered: Answered): string {
    const { grants } = this;
    this.busy.add(kind);
    this.waiting.set(++this.lastId, async (f) => {
      this.busy.delete(kind);
      if (kind === "ack read") this.#endAttempt(f.problem);
      await answered(f);
      if (this.grants !== grants) this.ledger.endRefusals(); // a refusal may be older than the change
    });
    const accepts = this.acceptsWithheld && (request.sync ?? request.read) && { accept_withheld: true };
    this.ledger.out.frames.push({ id: String(this.lastId), ...request, ...accepts });
    return String(this.lastId);
  }

  /**
   * Sends an update of one dialog, and calls `answered` unless it has to be repeated. There is no reason if the cluster
   * has applied it.
   */
  updateDialog(t: Tracked, update: DialogUpdate, answered: (reason?: string) => void | Promise<void>): void {
    const { turn, id: timeline } = t;
    const request = { user: this.ledger.config.user, partial_success: true, updates: [{ timeline, ...update }] };
    this.ask("ack read", { update_dialogs: request }, async ({ update_dialogs: answer, problem: p }) => {
      const reason = p?.title ?? answer?.failed?.[0]?.error?.reason;
      if (!answer && mayPass(p)) {
        this.pauseOutbox(p);
      } else if (t.turn === turn) {
        this.ledger.change(timeline);
        if (reason) this.ledger.emit({ kind: "refused", timeline, reason });
        else if (t.threads && !t.left) this.resync(); // the gateway tells a device nothing of its own updates
        await answered(reason);
      }
    });
  }

  /**
   * Gives the step's first frame the store's history, if the gateway does not have it yet. The cluster then applies no
   * append or report in another one.
   */
  fence(): void {
    const { account, out: { frames: [first] } } = this.ledger;
    if (!this.v2 || !first || this.fencedBy === account.history) return;
    this.fencedBy = account.history;
    const history = historyOf(account);
    if (history) first.history = history;
  }

  /** Has the next report leave after some milliseconds, or earlier. */
  reportWithin(delay: number): void {
    this.progress.reportAt = Math.min(this.progress.reportAt, this.ledger.now + delay);
  }

  /** Is reportWithin for the long delays, which many devices begin at the same time. */
  reportAround(delay: number): void {
    this.reportWithin(delay + this.#shift);
  }

  /** Shifts the long delays, so that the readers of one post do not report at once. */
  spread(): void {
    this.#shift = shiftOf(this.ledger.reader);
  }

  /** Reports whether a request has failed by no fault of its own, and was certainly not applied. */
  wasHeldBack(p?: Problem): boolean {
    return this.v2 && (p?.title === notAttempted || p?.title === "HISTORY_CHANGED");
  }

  /** Is pause, and also has the history asked for if that has changed. */
  recover(p?: Problem): void {
    this.greeted &&= p?.title !== "HISTORY_CHANGED";
    this.pause(p);
  }

  /** Holds all requests back after a failure, unless it is cured by accepting withheld messages. */
  pause(p?: Problem): void {
    if (p?.title === notAttempted && p.retry_after_millis === undefined) return; // the earlier failure decides
    if (p?.title === "WITHHELD" && !this.acceptsWithheld) {
      this.acceptsWithheld = true;
      return;
    }
    this.pausedUntil = Math.max(this.pausedUntil, this.ledger.now + (p?.retry_after_millis || defaultPause));
  }

  /** Is pause for the failure of an operation. A device that may not write for now can still read. */
  pauseOutbox(p?: Problem): void {
    if (p?.title !== "RATE_LIMITED" && p?.title !== "CHECK_UNAVAILABLE") return this.pause(p);
    const until = this.ledger.now + (p.retry_after_millis || defaultPause);
    this.outboxPausedUntil = Math.max(this.outboxPausedUntil, until);
  }

  /** Handles the failure of a request about one timeline, and reports whether it would only fail again. */
  failedFor(t: Tracked, p?: Problem): boolean {
    if (p?.title === "DIVERGED") {
      suspect(t);
    } else if (p?.title === "HISTORY_CHANGED" || mayPass(p)) {
      this.recover(p);
    } else {
      this.ledger.emit({ kind: "refused", timeline: t.id, reason: p?.title ?? "" });
      return true;
    }
    return false;
  }

  /** Has the whole list read again. A sync in flight no longer counts. */
  relist(): void {
    this.ledger.setToken();
    this.listed = false;
  }

  /** Asks for what has changed in the dialogs. */
  resync(): void {
    this.changed = true;
  }

  /** Notes whether a part of the inbox was missed that the list has not made up for. */
  setMissed(missed: boolean): void {
    if (missed) this.relist();
    if (!!this.ledger.account.missed === missed) return;
    this.ledger.account.missed = missed;
    this.ledger.storeAccount();
  }

  /** Notes whether the token covers a dialog that the device has dropped. */
  setForgotten(id: string, forgotten: boolean): void {
    const all = this.ledger.account.forgotten ?? [];
    if (forgotten === all.includes(id)) return;
    if (!forgotten) this.ledger.account.forgotten = all.filter((other) => other !== id);
    else if (all.length < maxRemembered) this.ledger.account.forgotten = [...all, id];
    else this.relist();
    this.ledger.storeAccount();
  }

  /** Gives up a subscription. The timeline gets a new one if it needs one. */
  unfollow(t: Tracked): void {
    if (t.subscribed && this.up) this.unfollowed.push(t.id);
    t.subscribed = false;
  }
}
