import { num } from "../../encoding.js";
import { Doubt } from "../../timeline.js";
import type { AckItem, DeviceFrame, Mark, ReportFailed } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import { hasUnsentMarks, type Tracked } from "../ledger/tracked.js";
import type { Link } from "../link/link.js";
import { Progress, reportDelays } from "../link/progress.js";
import { maxAcks, type Marks, type SentMark } from "./marks.js";

// A report leaves at once after maxUnreported entries, but none does while maxUnconfirmed are in flight.
const maxUnreported = 64;
const maxUnconfirmed = 32;
/** How many milliseconds a confirmation may wait for another frame before the device asks for it. */
const confirmationWait = 10_000;

interface Unconfirmed {
  number: number;
  /** When the device asks for its confirmation. */
  askAt: number;
  marks: Map<Tracked, SentMark>;
  failed?: ReportFailed;
}

/**
 * Reports takes the place of the acks that only raise marks, in version 2. delivered and readAcked rise with the
 * confirmation, so the next connection repeats what a lost one has left unconfirmed.
 */
export class Reports {
  #number = 0;
  #unconfirmed: Unconfirmed[] = [];
  /** The app waits for the confirmation of all marks. */
  #flushing = false;

  constructor(private readonly ledger: Ledger, private readonly link: Link, private readonly marks: Marks) {}

  /** Begins a connection. */
  reset(): void {
    this.#number = 0;
    this.#unconfirmed = [];
    this.#flushing = false;
  }

  /** Reports whether the user has marks in a timeline that a report can carry. */
  carriesRead(t: Tracked): boolean {
    if (this.marks.holdsRead(t)) return false;
    return this.link.v2 && t.doubt === Doubt.NoDoubt && hasUnsentMarks(t) && !t.rewound && !t.cleared;
  }

  /** Has the marks that wait leave in this step. With confirm, the gateway is asked for their confirmation. */
  flush(confirm: boolean): void {
    this.link.reportWithin(0);
    this.#flushing ||= confirm;
  }

  /** Reports whether the device has asked for a confirmation that has yet to come. */
  awaitsConfirmation(): boolean {
    return this.link.up && this.#unconfirmed.length > 0 && (this.#flushing || this.link.busy.has("confirm"));
  }

  /** Ends a step. It puts a report before the step's frames, or sends one alone if that is due. */
  report(timelines: Tracked[] = []): void {
    const { now, out: { frames } } = this.ledger;
    const marks = timelines.flatMap((t) => this.#newMark(t) ?? []);
    const overdue = now >= (this.#unconfirmed[0]?.askAt ?? Infinity);
    const urgent = this.#flushing || overdue || timelines.some((t) => this.#holdsUp(t));
    this.link.reportAround(reportDelays.idle);
    const goes = marks.length > 0 && this.#isDue(urgent || frames.length > 0);
    const frame = goes ? this.#issue(marks.slice(0, maxAcks)) : {};
    if (goes || marks.length === 0) this.link.progress = new Progress();
    const leftOver = goes && marks.length > maxAcks;
    if (leftOver) this.link.reportWithin(0); // the step of the confirmation sends the rest
    const asks = this.#asksConfirmation(urgent || leftOver);
    if (asks && frames.length === 0) return this.#askConfirmation(frame);
    if (goes) frames.unshift(frame);
    if (asks) this.#askConfirmation({});
  }

  #isDue(atOnce: boolean): boolean {
    const { unreported, reportAt } = this.link.progress;
    if (this.#unconfirmed.length >= maxUnconfirmed) return false;
    return atOnce || unreported >= maxUnreported || this.ledger.isDue(reportAt);
  }

  /** Reports whether a count, a setting or a sync waits for the confirmation of a timeline's read mark. */
  #holdsUp(t: Tracked): boolean {
    const changesDialog = this.ledger.mayHaveDialog(t.id) && (!t.dialog?.exists || !!t.dialog.markedUnread);
    return this.carriesRead(t) && (t.stale || !!t.unsent || changesDialog || !!(t.unsentRead && t.threads?.unread));
  }

  /** Returns what no report in flight has of a timeline. */
  #newMark(t: Tracked): SentMark | undefined {
    const sent = this.#unconfirmed.flatMap((r) => r.marks.get(t) ?? []).filter((mark) => mark.turn === t.turn);
    const isNew = (field: keyof AckItem, seq: number) => sent.every((mark) => num(mark.item[field]) < seq);
    const item: AckItem = {};
    if (this.marks.owesStored(t) && isNew("delivered_seq_id", t.complete)) item.delivered_seq_id = String(t.complete);
    const read = this.carriesRead(t) ? this.marks.readMarks(t) : {};
    for (const field of ["read_seq_id", "main_read_seq_id"] as const) {
      if (read[field] && isNew(field, num(read[field]))) item[field] = read[field];
    }
    return Object.keys(item).length > 0 ? { t, turn: t.turn, item } : undefined;
  }

  /** Notes a report as in flight, and returns its frame. */
  #issue(sent: SentMark[]): DeviceFrame {
    const number = ++this.#number;
    const askAt = this.ledger.now + confirmationWait;
    this.#unconfirmed.push({ number, askAt, marks: new Map(sent.map((mark) => [mark.t, mark])) });
    const marks = sent.map(({ t, item: { delivered_seq_id, ...read } }): Mark =>
      ({ timeline: t.id, stored_seq_id: delivered_seq_id, ...read }));
    return { report: { number: String(number), marks } };
  }

  /** Decides whether this step asks for a confirmation. */
  #asksConfirmation(urgent: boolean): boolean {
    if (this.link.busy.has("confirm")) return false;
    this.#flushing = false;
    const [oldest] = this.#unconfirmed;
    return !!oldest && (urgent || this.#unconfirmed.length >= maxUnconfirmed || this.ledger.isDue(oldest.askAt));
  }

  #askConfirmation(frame: DeviceFrame): void {
    this.link.ask("confirm", frame, (f) => {
      if (!f.done) this.link.pause(f.problem);
    });
  }

  /** Takes the news that a report has failed, whole or in part. */
  takeFailure(failed: ReportFailed): void {
    const report = this.#unconfirmed.find((r) => r.number === num(failed.number));
    if (!report) return;
    report.failed = failed;
    if (!failed.problem) return;
    this.#unconfirmed = this.#unconfirmed.filter((r) => r !== report);
    this.link.reportWithin(0);
    this.link.doubtOutcome(failed.problem);
    this.link.recover(failed.problem);
  }

  /** Takes the news that the reports up to a number are durable. */
  takeConfirmation(number: number): void {
    while (this.#unconfirmed[0] && this.#unconfirmed[0].number <= number) {
      const { marks, failed } = this.#unconfirmed.shift()!;
      for (const mark of marks.values()) {
        if (mark.item.delivered_seq_id) this.marks.answered("ack stored", mark, failed?.stored);
        if (mark.item.read_seq_id ?? mark.item.main_read_seq_id) this.marks.answered("ack read", mark, failed?.read);
      }
    }
  }
}
