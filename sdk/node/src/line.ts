// The order of calls under overload. sdk/README.md has the rules and their reasons.

import { OverloadedError } from "./errors.js";
import type { Failure } from "./failure.js";
import { type Signals, within } from "./nodes.js";

const firstWindow = 32;
const growth = 0.125;
const mostRefusals = 6;
const pausesNeeded = 8;
/** The share of an urgent call. No window is as large. */
const alone = 2 ** 30;
const calmMs = 10_000;
const longestTurnMs = 1000;
const turnsNeeded = 3;

/** Sends its calls oldest first, and at most a window of them at a time. It exists while it has members. */
export class Line {
  members = 0;
  /** Sorted by ticket. An urgent call is here also while it pauses, so that nobody passes it. */
  readonly waiting: Place[] = [];
  /** The sum of the members' shares. */
  sent = 0;
  refused = 0;
  window = firstWindow;
  lastTurnMs = 0;

  constructor(
    readonly key: string,
    public refusal: Failure,
  ) {}

  grow(): void {
    if (this.waiting.length > 0) this.window += growth + 2 / this.window;
  }

  serve(): void {
    while (this.waiting[0]?.wake && this.sent + 1 <= this.window) this.waiting.shift()!.beginTurn(this);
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
  private urgent = false;
  private line?: Line;
  private queued = false;
  private turn?: { share: number; since: number; expires: NodeJS.Timeout };

  constructor(
    private readonly lines: Map<string, Line>,
    private readonly keyOf: (scope: "class" | "conversation") => string,
  ) {}

  /** Reports whether the next attempt may begin. Otherwise the call must end. */
  async awaitTurn(signals: Signals, deadline: number): Promise<boolean> {
    let line = this.line;
    if (!line) {
      line = this.lines.get(this.keyOf("conversation")) ?? this.lines.get(this.keyOf("class"));
      if (!line || (line.waiting.length === 0 && performance.now() - line.refused > calmMs)) return true;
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

  /** Follows a failed attempt. A refused call keeps its turn while it pauses. */
  failed(failure: Failure, deadline: number): void {
    if (!(failure.error instanceof OverloadedError)) return this.leave();
    const key = this.keyOf(failure.error.metadata["scope"] === "conversation" ? "conversation" : "class");
    if (this.line?.key !== key) this.leave();
    if (++this.refusals === 1 && !this.line) return;
    const line = this.line ?? this.join(this.lines.get(key) ?? new Line(key, failure));
    if (this.turn) line.window = Math.max(line.window - 1, 1);
    line.refused = performance.now();
    line.refusal = failure;
    const short = this.refusals > 1 && deadline - line.refused < pausesNeeded * failure.error.retryAfterMs;
    this.urgent ||= short || this.refusals >= mostRefusals;
    if (this.urgent) this.queue(line);
  }

  leave(): void {
    const { line, turn } = this;
    if (!line) return;
    if (this.endTurn()) {
      line.grow();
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
      if (this.endTurn()) line.grow();
      line.serve();
    };
    const share = this.urgent ? alone : 1;
    line.sent += share;
    this.turn = { share, since: performance.now(), expires: setTimeout(expire, longestTurnMs) };
    this.wake?.(true);
    this.wake = undefined;
    this.queued = false;
  }

  /** Reports whether the call had a turn. */
  private endTurn(): boolean {
    const { line, turn } = this;
    clearTimeout(turn?.expires);
    this.turn = undefined;
    if (!line || !turn) return false;
    line.sent -= turn.share;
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
