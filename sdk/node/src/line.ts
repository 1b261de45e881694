// The order of calls under overload. sdk/README.md has the rules and their reasons.

import { OverloadedError } from "./errors.js";
import type { Failure } from "./failure.js";
import { type Signals, within } from "./nodes.js";

const firstWindow = 8;
const firstLimit = 128;
const leastLimit = 4;
const doublingMs = 3000;
const calmMs = 10_000;
const longestTurnMs = 1000;
const turnsNeeded = 3;

/** Sends its calls oldest first, and at most a window of them at a time. It exists while it has members. */
export class Line {
  members = 0;
  /** Sorted by ticket. Nobody passes a call that pauses after a refusal. */
  readonly waiting: Place[] = [];
  /** A round begins with a refusal. `sent` counts only the attempts of the current round. */
  round = 0;
  sent = 0;
  began = 0;
  window = firstWindow;
  limit = firstLimit;
  lastTurnMs = 0;

  constructor(
    readonly key: string,
    public refusal: Failure,
  ) {}

  serve(): void {
    const window = Math.min(this.window, this.limit * 2 ** (((performance.now() - this.began) / doublingMs) ** 2));
    while (this.waiting[0]?.wake && this.sent + 1 <= window) this.waiting.shift()!.beginTurn(this);
  }
}

let tickets = 0;

/** The state of one call in the lines of its client. */
export class Place {
  /** It is set while the call waits for its turn. */
  wake?: (ready: boolean) => void;
  /** The refusal of another call, if this one has had to wait. */
  refusal?: Failure;
  private readonly ticket = tickets++;
  private refusals = 0;
  private line?: Line;
  private queued = false;
  private turn?: { round: number; since: number; expires: NodeJS.Timeout };

  constructor(
    private readonly lines: Map<string, Line>,
    private readonly keyOf: (scope: "class" | "conversation") => string,
  ) {}

  /** Reports whether the next attempt may begin. Otherwise the call must end. */
  async awaitTurn(signals: Signals, deadline: number): Promise<boolean> {
    let line = this.line;
    if (!line) {
      line = this.lines.get(this.keyOf("conversation")) ?? this.lines.get(this.keyOf("class"));
      if (!line || (line.waiting.length === 0 && performance.now() - line.began > calmMs)) return true;
      this.join(line);
    }
    const turn = new Promise<boolean>((resolve) => (this.wake = resolve));
    this.queue(line);
    if (!this.wake) return true;
    this.refusal = line.refusal;
    const ready = await within(Math.ceil(deadline - performance.now()), signals, turn);
    if (ready && deadline - performance.now() > turnsNeeded * line.lastTurnMs) return true;
    this.endTurn();
    return false;
  }

  /** Follows a failed attempt. From the second refusal on, newer calls wait behind this one. */
  failed(failure: Failure): void {
    if (!(failure.error instanceof OverloadedError)) return this.leave();
    const key = this.keyOf(failure.error.metadata["scope"] === "conversation" ? "conversation" : "class");
    if (this.line?.key !== key) this.leave();
    if (++this.refusals === 1) return;
    const line = this.line ?? this.join(this.lines.get(key) ?? new Line(key, failure));
    // A node that refuses everything says nothing about its limit.
    if (this.turn?.round === line.round && line.window > firstWindow) line.limit = Math.max(line.sent >> 1, leastLimit);
    line.window = Math.min(line.window, Math.max(firstWindow / 2 ** (this.refusals - 2), 1));
    line.round++;
    line.sent = 0;
    line.began = performance.now();
    line.refusal = failure;
    this.queue(line);
  }

  leave(): void {
    const { line, turn } = this;
    if (!line) return;
    if (this.endTurn()) {
      line.window++;
      line.lastTurnMs = performance.now() - turn!.since;
    }
    if (this.queued) line.waiting.splice(line.waiting.indexOf(this), 1);
    if (--line.members === 0) this.lines.delete(line.key);
    this.line = this.wake = undefined;
    this.queued = false;
    line.serve();
  }

  beginTurn(line: Line): void {
    const expire = () => {
      if (this.endTurn()) line.window++;
      line.serve();
    };
    line.sent++;
    this.turn = { round: line.round, since: performance.now(), expires: setTimeout(expire, longestTurnMs) };
    this.wake?.(true);
    this.wake = undefined;
    this.queued = false;
  }

  /** Reports whether the call had a turn in the current round. */
  private endTurn(): boolean {
    const { line, turn } = this;
    clearTimeout(turn?.expires);
    this.turn = undefined;
    if (!line || turn?.round !== line.round) return false;
    line.sent--;
    return true;
  }

  private join(line: Line): Line {
    line.members++;
    this.lines.set(line.key, line);
    return (this.line = line);
  }

  private queue(line: Line): void {
    this.endTurn();
    const { waiting } = line;
    if (!this.queued) waiting.splice(waiting.findLastIndex((other) => other.ticket < this.ticket) + 1, 0, this);
    this.queued = true;
    line.serve();
  }
}
