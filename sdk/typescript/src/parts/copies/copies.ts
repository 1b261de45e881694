import { compareText, num } from "../../encoding.js";
import { diverged, inherited, waits } from "../../operation.js";
import { mayPass } from "../../problems.js";
import { formatHistory } from "../../store.js";
import { Doubt, type Operation } from "../../timeline.js";
import type { Blocks } from "../blocks/blocks.js";
import { abandon, unsentChanges } from "../ledger/changes.js";
import { remember, type Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import type { Outbox } from "../outbox/outbox.js";

/** Reports whether an operation may be sent without a retry. */
const goesByItself = (op: Operation): boolean => waits(op) || (!!op.adrift && op.reason === diverged);

/**
 * Copies finds out whether a store is a copy, as from a phone's backup. The original may have sent or undone what such
 * a store has yet to send.
 */
export class Copies {
  /** The store may be an old copy. The device must neither send nor acknowledge anything then. */
  unsure = false;
  /** The last SeqId of the inbox that this store can have acknowledged in its history. */
  #reached = 0;
  #history = "";

  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly blocks: Blocks,
    private readonly outbox: Outbox,
  ) {}

  /** Notes what the lower parts have read from the store. */
  load(): void {
    const { account, timelines } = this.ledger;
    let found = this.blocks.hasFound() || this.outbox.operations.some(goesByItself);
    for (const t of timelines.values()) {
      t.found = unsentChanges(t);
      found ||= !!t.found;
    }
    const inbox = timelines.get(this.ledger.inbox);
    // A new or wiped store has no place in the inbox yet, and after a restore its place is in another history.
    if (!inbox || inbox.fromNow || inbox.doubt === Doubt.Restored) return;
    this.unsure = found;
    this.#reached = Math.max(inbox.complete, account.inboxReached ?? 0);
    this.#history = account.history;
  }

  /** Gives a store of another device to this one. It returns the timeline of that device's pushes, if there is one. */
  adopt(): Tracked | undefined {
    const { account, config, reader: former } = this.ledger;
    const reader = `${config.user}#${config.device}`;
    if (former === reader) return undefined;
    this.#inherit();
    this.unsure = false;
    account.reader = reader;
    account.former = remember(account.former, former);
    this.ledger.storeAccount();
    return this.ledger.change("inbox/" + former.replace("#", "/"));
  }

  /**
   * Asks for the device's cursor in the inbox, if that is due. A device acknowledges only what it has stored, so a
   * cursor beyond this store is the work of a later one.
   */
  ask(): void {
    if (!this.unsure || this.link.busy.has("identify")) return;
    const request = { reader: this.ledger.reader, timelines: [this.ledger.inbox] };
    this.link.ask("identify", { list_cursors: request }, ({ list_cursors: page, problem }) => {
      if (!page && mayPass(problem)) return this.link.pause(problem);
      this.unsure = false;
      const delivered = num(page?.cursors?.[0]?.delivered_seq_id);
      if (delivered <= this.#reached || formatHistory(page?.history) !== this.#history) return;
      this.#inherit();
      this.ledger.reachInbox(delivered);
    });
  }

  #inherit(): void {
    for (const op of this.outbox.operations.filter((op) => this.outbox.found.has(op))) {
      op.sender ??= this.ledger.reader;
      if (op.state === "sent") {
        this.outbox.storeOperation(op);
        continue;
      }
      op.maybe = true;
      this.outbox.end(op, goesByItself(op) ? inherited : op.reason);
    }
    this.blocks.dropFound(inherited);
    for (const t of [...this.ledger.timelines.values()].sort((a, b) => compareText(a.id, b.id))) {
      if (t.found) abandon(this.ledger, t, t.found, inherited);
    }
  }
}
