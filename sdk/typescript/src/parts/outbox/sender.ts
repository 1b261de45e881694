import { num, seqOf, sizeOf, utf8 } from "../../encoding.js";
import { awaitsAudience, conflict, diverged, participantsChanged, waits, writes } from "../../operation.js";
import { mayHaveApplied, mayPass } from "../../problems.js";
import { historyOf } from "../../store.js";
import { withTerms } from "../../terms.js";
import { Doubt, type Operation } from "../../timeline.js";
import type { AppendRequest, DeviceFrame, GatewayFrame, Message } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import { earlierAttempt } from "./amending.js";
import type { Audiences } from "./audiences.js";
import { isDone } from "./done.js";
import type { Outbox } from "./outbox.js";
import { expiryIn, fixExpiry, timerFields } from "./timers.js";

// A gateway takes 32 requests, or 64 in version 2, and 1 MiB of them. One operation may be larger than maxSendingBytes.
const maxSending = 8;
const maxSendingV2 = 16;
const maxSendingBytes = 128 << 10;
/** Bounds the content that goes with a hello. */
const maxHelloBytes = 8 << 10;

/** Sender sends the operations of the outbox, and takes their answers. */
export class Sender {
  /** The id of each operation's last request. */
  readonly #requests = new WeakMap<Operation, string>();
  #echoed?: Message;

  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly outbox: Outbox,
    private readonly audiences: Audiences,
  ) {}

  /** Sends the operations whose turn it is. */
  sendOutbox(): void {
    if (!this.ledger.isDue(this.link.outboxPausedUntil)) return;
    this.#sendReady((t) => t.doubt === Doubt.NoDoubt || t.refused || !!t.left);
  }

  /** Sends the first small appends before the history is confirmed. The link's fence protects them. */
  sendWithHello(): void {
    if (!historyOf(this.ledger.account)) return;
    let room = maxHelloBytes;
    this.#sendReady((t, op) => {
      const size = sizeOf(op.payload) + utf8(op.type + Object.entries(op.attributes).flat().join("")).length;
      if (op.kind !== "append" || op.restored || t.doubt !== Doubt.NoDoubt || size > room) return false;
      room -= size;
      return true;
    });
  }

  /** Returns the entry that the last answer has stood for, if any, once. */
  takeEchoed(): Message | undefined {
    const m = this.#echoed;
    this.#echoed = undefined;
    return m;
  }

  /** Sends the waiting operations of each timeline in order, up to the first that is not ready. */
  #sendReady(ready: (t: Tracked, op: Operation) => boolean): void {
    const sending = this.outbox.operations.filter((op) => op.state === "sending");
    const blocked = new Set<Tracked>();
    for (const op of this.outbox.operations) {
      const t = this.ledger.timelines.get(op.timeline)!;
      if (!waits(op) || blocked.has(t)) continue;
      const last = sending.filter((other) => other.timeline === t.id).at(-1);
      if (!this.#mayFollow(op, last) || !ready(t, op)) {
        blocked.add(t);
      } else if (awaitsAudience(op) && (t.left || t.refused)) {
        this.outbox.end(op, participantsChanged); // nobody would list them
      } else if (awaitsAudience(op) || (op.adrift && this.#awaitsTarget(op)) || this.#awaitsParticipation(op)) {
        blocked.add(t);
      } else if (op.adrift) {
        this.outbox.end(op, diverged);
      } else {
        if (!this.#hasRoom(sending, op)) return;
        sending.push(op);
        this.#send(t, op, last);
      }
    }
  }

  /** Reports whether an operation may be sent behind the last one of its timeline that is in flight. */
  #mayFollow(op: Operation, last?: Operation): boolean {
    return !last || (this.link.v2 && op.kind === "append" && last.kind === "append" && last.order < op.order);
  }

  /** Reports whether the device itself is about to bring an operation's target back. */
  #awaitsTarget(op: Operation): boolean {
    const target = this.outbox.operation(op.timeline, op.targetId);
    return !!target && !target.reason && (target.order < op.order || !waits(target));
  }

  /** A leave means one participation, and its request cannot say which. The inbox and the list tell if that lasts. */
  #awaitsParticipation(op: Operation): boolean {
    return op.kind === "leave" && (!this.link.hasWholeInbox() || this.link.awaitsSync());
  }

  #hasRoom(sending: Operation[], op: Operation): boolean {
    const bytes = sending.reduce((sum, other) => sum + sizeOf(other.payload), sizeOf(op.payload));
    if (sending.length > 0 && bytes > maxSendingBytes) return false;
    return sending.length < (this.link.v2 ? maxSendingV2 : maxSending);
  }

  /** Sends an operation. It must not overtake the append `after`. */
  #send(t: Tracked, op: Operation, after?: Operation): void {
    op.attempts++;
    this.outbox.setState(op, "sending");
    if (writes(op)) this.audiences.countWrites(t, 1);
    const [request, editId] = [this.#requestOf(op), op.editId];
    if (after) request.after = this.#requests.get(after);
    if (this.link.v2 && request.append) request.accept_echo = true;
    const id = this.link.ask("outbox", request, (f) => {
      if (f.echo && request.accept_echo) this.#echoed = entryOf(this.ledger.inbox, request.append!, f);
      const forgotten = this.ledger.timelines.get(t.id) !== t;
      if (writes(op) && !forgotten) {
        this.audiences.countWrites(t, -1);
        this.ledger.pending.add(t);
        if (!f.problem) this.audiences.wrote(t, f);
      }
      if (seqOf(f.append) > 0 && !forgotten) this.outbox.recallWithdrawn(t, op.id, seqOf(f.append));
      this.#answered(op, f, op.editId !== editId);
    });
    this.#requests.set(op, id);
  }

  #requestOf(op: Operation): DeviceFrame {
    if (op.kind === "leave") return { set_participants: { timeline: op.timeline, remove: [this.ledger.config.user] } };
    const about = { timeline: op.timeline, message_id: op.id, sender: op.sender ?? this.ledger.reader };
    const content = { type: op.type, payload: op.payload, attributes: op.attributes };
    if (op.kind === "append") {
      const time = op.clientTime && { client_time: op.clientTime };
      const timer = timerFields(op);
      return { append: { ...about, ...content, ...time, ...timer, fan_out: { recipients: true } } };
    }
    const change = op.kind === "edit" ? { content } : { redact: true };
    const condition = op.expectedRevision !== undefined && { expected_revision: String(op.expectedRevision) };
    return { revise: { ...about, seq_id: String(op.target), ...change, ...condition } };
  }

  /** Takes the answer to an operation. With `amended`, the request had an earlier content. */
  #answered(op: Operation, f: GatewayFrame, amended: boolean): void {
    const { append, revise, set_participants, problem: p } = f;
    if (op.state !== "sending") return; // its echo came first
    const earlier = earlierAttempt(op, p);
    const seq = earlier || seqOf(append ?? revise);
    if (set_participants) {
      this.ledger.setQuit(op.timeline, true);
      this.outbox.finish(op);
    } else if (isDone(this.ledger, op, p?.title)) {
      this.outbox.finish(op);
    } else if (op.kind === "append" && op.expiresAt && p?.title === "REDACTED") {
      this.outbox.remove(op); // its timer has ended
    } else if (seq > 0) {
      const t = this.ledger.change(op.timeline)!;
      op.seqId = seq;
      t.announced = Math.max(t.announced, seq);
      fixExpiry(op, expiryIn(f, op));
      this.outbox.setState(op, "sent");
      if (amended || earlier) this.outbox.editAfter(op);
      this.outbox.forgetSent(t);
    } else if (this.link.wasHeldBack(p)) {
      op.attempts--;
      this.link.recover(p);
      this.outbox.requeue(op);
    } else if (mayPass(p)) {
      op.maybe ||= !p || mayHaveApplied(p);
      if (op.kind === "leave") this.link.doubtOutcome(p);
      this.link.pauseOutbox(p);
      this.outbox.requeue(op);
    } else if (amended) {
      this.outbox.requeue(op);
    } else {
      if (p?.title === conflict) this.ledger.change(op.timeline); // for finishEdits
      // The cluster looks an id up before it finds either, so no earlier attempt was applied.
      op.maybe &&= p?.title !== "MESSAGE_ID_CONFLICT" && p?.title !== conflict;
      if (p?.detail) op.detail = p.detail;
      this.outbox.end(op, p?.title ?? "");
    }
  }
}

/** Builds the entry that the gateway has left out. The stream checks its digest as that of any other. */
function entryOf(inbox: string, request: AppendRequest, { append, echo = {} }: GatewayFrame): Message {
  const { fan_out, timer_seconds, expires_at, ...content } = request;
  const { seq_id, server_time, digest } = append ?? {};
  const m = withTerms({ ...content, seq_id, server_time, digest, silent: !!echo.silent }, echo);
  if (num(echo.inbox_seq_id) === 0) return m;
  return {
    ...m, timeline: inbox, seq_id: echo.inbox_seq_id, digest: echo.inbox_digest,
    server_time: echo.inbox_server_time ?? server_time, source: { timeline: m.timeline, seq_id, digest, gone: false },
  };
}
