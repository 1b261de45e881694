import { seqOf, sizeOf } from "../../encoding.js";
import { awaitsAudience, conflict, participantsChanged, waits, writes } from "../../operation.js";
import { lacksDialogs, mayPass } from "../../problems.js";
import { reactionOf, tagsOf } from "../../tags.js";
import { Doubt, type Operation } from "../../timeline.js";
import type { DeviceFrame, GatewayFrame, Problem } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import type { Audiences } from "./audiences.js";
import type { Outbox } from "./outbox.js";

// A gateway takes 32 requests and 1 MiB of them. One operation may be larger than maxSendingBytes.
const maxSending = 8;
const maxSendingBytes = 128 << 10;

/** Sender sends the operations of the outbox, and takes their answers. */
export class Sender {
  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly audiences: Audiences,
  ) {}

  /** Sends the first operation that waits in each timeline, unless one of that timeline is under way. */
  sendOutbox(): void {
    const until = this.link.outboxPausedUntil;
    if (this.ledger.now < until) return this.ledger.wakeAt(until);
    const sending = this.outbox.operations.filter((op) => op.state === "sending");
    const blocked = new Set(sending.map((op) => op.timeline));
    for (const op of this.outbox.operations) {
      const t = this.ledger.timelines.get(op.timeline)!;
      const doubted = t.doubt !== Doubt.NoDoubt && !t.refused && !t.left;
      if (!waits(op) || doubted || blocked.has(t.id)) continue;
      if (op.kind === "leave" && !this.link.modern) {
        this.outbox.end(op, "UNSUPPORTED"); // an older gateway would end each connection
        continue;
      }
      if (!this.link.knowsTags && reactionOf(op)) {
        this.outbox.end(op, "UNSUPPORTED"); // an older cluster would never count it
        continue;
      }
      if (awaitsAudience(op)) {
        // Nobody would list them.
        if (t.left || t.refused || !this.link.modern) this.outbox.end(op, participantsChanged);
        else blocked.add(t.id);
        continue;
      }
      const bytes = sending.reduce((sum, other) => sum + sizeOf(other.payload), sizeOf(op.payload));
      if (sending.length >= maxSending || (sending.length > 0 && bytes > maxSendingBytes)) return;
      sending.push(op);
      blocked.add(t.id);
      op.attempts++;
      this.outbox.setState(op, "sending");
      this.#send(t, op);
    }
  }

  #send(t: Tracked, op: Operation): void {
    if (writes(op)) this.audiences.countWrites(t, 1);
    this.link.ask("outbox", this.#requestOf(op), (f) => {
      const forgotten = this.ledger.timelines.get(t.id) !== t;
      if (writes(op) && !forgotten) {
        this.audiences.countWrites(t, -1);
        this.ledger.pending.add(t);
        if (!f.problem) this.audiences.wrote(t, f.append);
      }
      this.#answered(op, f);
    });
  }

  #requestOf(op: Operation): DeviceFrame {
    if (op.kind === "leave") return { set_participants: { timeline: op.timeline, remove: [this.ledger.config.user] } };
    const about = { timeline: op.timeline, message_id: op.id, sender: this.ledger.reader };
    const content = { type: op.type, payload: op.payload, attributes: op.attributes };
    if (op.kind === "append") {
      return {
        append: { ...about, ...content, client_time: op.clientTime || undefined, fan_out: { recipients: true } },
      };
    }
    const change = op.kind === "edit" ? { content } : { redact: true };
    const condition = op.expectedRevision !== undefined && { expected_revision: String(op.expectedRevision) };
    return { revise: { ...about, seq_id: String(op.target), ...change, ...condition } };
  }

  #answered(op: Operation, { append, revise, set_participants, problem: p }: GatewayFrame): void {
    if (op.state !== "sending") return; // its echo came first
    const seq = seqOf(append ?? revise);
    const needsUpgrade = lacksDialogs(p) && tagsOf(op).length > 0; // that would hold up the outbox for too long
    if (set_participants) {
      this.ledger.setQuit(op.timeline, true);
      this.outbox.setState(op, "sent");
      this.outbox.remove(op);
    } else if (isDone(op, p)) {
      this.outbox.remove(op);
    } else if (seq > 0) {
      const t = this.ledger.change(op.timeline)!;
      op.seqId = seq;
      t.announced = Math.max(t.announced, seq);
      this.outbox.setState(op, "sent");
      this.outbox.forgetSent(t);
    } else if (mayPass(p) && !needsUpgrade) {
      // Of the failures that name a time, only this one may have changed something.
      op.maybe ||= p?.retry_after_millis === undefined || p.title === "OUTCOME_UNKNOWN";
      this.link.pauseOutbox(p);
      this.outbox.requeue(op);
    } else {
      // The cluster looks an id up before it finds either, so no earlier attempt was applied.
      op.maybe &&= p?.title !== "MESSAGE_ID_CONFLICT" && p?.title !== conflict;
      if (p?.detail) op.detail = p.detail;
      this.outbox.end(op, p?.title ?? "");
    }
  }
}

/** Reports whether a refusal of a repeated recall says that there is nothing left to recall. */
function isDone(op: Operation, p?: Problem): boolean {
  return !!op.restored && op.kind === "recall" && (p?.title === "REDACTED" || p?.title === "MESSAGE_NOT_FOUND");
}
