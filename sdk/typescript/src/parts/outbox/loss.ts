import { shortHash } from "../../digest.js";
import { millisOf, num, seqOf, userOf } from "../../encoding.js";
import { find } from "../../intervals.js";
import { diverged, inherited, type Prepared } from "../../operation.js";
import { reactionOf, refersTo } from "../../tags.js";
import type { Operation } from "../../timeline.js";
import type { Message } from "../../wire.js";
import { remember, type Ledger } from "../ledger/ledger.js";
import { endOf, type Tracked } from "../ledger/tracked.js";
import { hasAudience } from "./audiences.js";
import type { Outbox } from "./outbox.js";
import { fixExpiry, keepTimer } from "./timers.js";

const isUsers = (ledger: Ledger, m?: Message) => userOf(m?.sender) === ledger.config.user;

/** Loss is the part of a timeline that the cluster does not have. */
export class Loss {
  readonly recalls: Prepared[] = [];
  writes: Prepared[] = [];
  /** The stored revision entries after equal, and the revision that each of their targets had before them. */
  readonly #entries = new Map<number, Message>();
  readonly #bases = new Map<number, number>();

  /** The entries up to equal are the cluster's. Those before first are trimmed there. */
  constructor(
    private readonly ledger: Ledger, private readonly outbox: Outbox,
    readonly t: Tracked, readonly equal: number, readonly first: number,
  ) {}

  async takeEntry(entry: Message): Promise<void> {
    const { t } = this;
    const target = seqOf(entry.revises);
    this.#entries.set(seqOf(entry), entry);
    if (!this.#bases.has(target)) this.#bases.set(target, num(entry.revises!.revision) - 1);
    if (!entry.revises!.redacted || !isUsers(this.ledger, entry) || target < this.first || find(t.intervals, target)) {
      return;
    }
    // After equal, nothing shows which message the cluster has there.
    this.recalls.push({ ...(await recallOf(this.ledger, t, target)), reason: target > this.equal ? diverged : "" });
  }

  async takeMessage(m: Message): Promise<void> {
    const { t, equal } = this;
    const seq = seqOf(m);
    const entry = this.#entries.get(seqOf(m.revision));
    const reaction = isUsers(this.ledger, m) && reactionOf(m);
    if (reaction) {
      // The last one decides, from whichever device.
      this.writes = this.writes.filter((w) => refersTo(w) !== reaction.target || reactionOf(w)?.key !== reaction.key);
    }
    if (seq <= equal && seqOf(m.revision) <= equal) return;
    if (m.revision?.expired) return; // the cluster repeats that by itself
    if (m.revision?.redacted) {
      if (!isUsers(this.ledger, m) && !isUsers(this.ledger, entry)) return; // the user had no part in it
      if (seq <= equal) this.recalls.push(await recallOf(this.ledger, t, seq));
      else this.#recallLost(m);
      return;
    }
    // The cluster had acknowledged it. It gets the newest content.
    const { type, payload, attributes } = m;
    const expiresMillis = endOf(t, millisOf(m.server_time));
    const write: Prepared = {
      kind: "append", id: m.message_id!, timeline: t.id, type, payload, attributes, maybe: true,
      restored: hasAudience(t), expiresMillis,
    };
    fixExpiry(write, m.expires_at);
    const { sender = "", message_id: id } = (seq > equal ? m : entry) ?? {};
    if (sender !== this.ledger.reader) {
      if (!this.ledger.account.former?.includes(sender)) return;
      // The original may have recalled it, and would not do so again.
      write.sender = sender;
      write.reason = inherited;
    }
    if (seq > equal) {
      keepTimer(t, write, m);
      this.writes.push({ ...write, clientTime: m.client_time });
    } else {
      const expectedRevision = this.ledger.config.overwritingEdits ? undefined : (this.#bases.get(seq) ?? 0);
      this.writes.push({ ...write, kind: "edit", id: id!, target: seq, expectedRevision });
    }
  }

  /** Keeps a lost message from coming back. Its sender's device may not know of the recall. */
  #recallLost(m: Message): void {
    this.writes = this.writes.filter((op) => op.id !== m.message_id);
    if (m.sender !== this.ledger.reader) this.t.recalled = remember(this.t.recalled, m.message_id!);
  }

  /** Takes an edit or a recall of the outbox. It is newer than all that is stored of its target. */
  async adapt(op: Operation): Promise<void> {
    const { equal } = this;
    const m = await this.ledger.get(this.t, op.target);
    if (!m || op.reason === diverged || op.reason === inherited) return;
    if (op.target > equal && op.kind === "recall") {
      this.#recallLost(m);
      return this.outbox.remove(op);
    }
    if (op.reason) return;
    const lost = this.writes.find((w) => w.target === op.target || (w.kind === "append" && w.id === m.message_id));
    const base = this.#bases.get(op.target);
    if (op.target > equal && lost && lost.reason !== inherited) {
      Object.assign(lost, { type: op.type, payload: op.payload, attributes: op.attributes });
      this.outbox.remove(op);
    } else if (op.target <= equal && base !== undefined) {
      this.writes = this.writes.filter((other) => other !== lost);
      if (op.expectedRevision === undefined) return;
      op.expectedRevision = base + Math.max(0, op.expectedRevision - num(m.revision?.revision));
      this.outbox.storeOperation(op);
    }
  }
}

/** Returns a recall that repeats a lost redaction. Each device and history has its own id for it. */
export async function recallOf(ledger: Ledger, t: Tracked, seq: number): Promise<Prepared> {
  const id = await shortHash(`${ledger.reader} ${ledger.account.history} ${seq}\n`);
  return { kind: "recall", id, timeline: t.id, target: seq, restored: true };
}
