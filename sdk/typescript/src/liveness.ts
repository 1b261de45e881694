import { num } from "./encoding.js";
import type { DeviceFrame, GatewayFrame } from "./wire.js";

/** In milliseconds: the silence after a request that causes a ping, and then the one that ends the connection. */
const quietTime = 3000;
const suspectTime = 5000;
/** How long any frame may take to follow a ping that nothing has prompted. */
export const pongTime = 10_000;
/** Bounds the wait for a welcome. A gateway in a stampede may leave a device in its queue that long. */
const welcomeTime = 30_000;
/** The rate that a link is assumed to have, 32 kbit/s. Slower ones get by with more patience. */
const bytesPerMilli = 4;
/** The times above cover this many bytes. A gateway announces only larger frames. */
const smallBytes = 8192;
const maxFactor = 32;
/** A hello in a tunnel is lost, and not slow. Its wait must stay short. */
const maxWelcomeFactor = 4;
/** The patience halves after so many milliseconds in which it was not needed. */
const goodTime = 60_000;

/** Patience stretches the deadlines of one connection after the other, until the link can meet them. */
export class Patience {
  factor = 1;
  #neededAt = 0;

  /** Returns a deadline in milliseconds, given the bytes in flight. */
  allows(millis: number, bytes = 0): number {
    return this.factor * (millis + (bytes > smallBytes ? bytes / bytesPerMilli : 0));
  }

  /** Notes that a deadline has ended a connection. */
  ranOut(): void {
    this.factor = Math.min(2 * this.factor, maxFactor);
    this.#neededAt = Date.now();
  }

  /** Notes how many milliseconds something has taken that came in time. */
  waited(millis: number): void {
    const good = millis < quietTime;
    if (good && Math.abs(Date.now() - this.#neededAt) < goodTime) return;
    if (good) this.factor = Math.max(this.factor / 2, 1);
    this.#neededAt = Date.now();
  }
}

/** Watched is the connection that a Liveness judges. */
export interface Watched {
  /** Sends a ping. */
  probe(): void;
  /** Returns the least time for a pong, if the transport has one. */
  pongTime(): number | undefined;
  silent(): void;
}

/** Liveness tells a dead connection from a slow one by its traffic. It has a timer only while a frame is owed. */
export class Liveness {
  /** The sizes of the unanswered requests, by their ids. */
  readonly #unanswered = new Map<number, number>();
  /** The bytes of the frames without an answer since the last request. The next one waits behind them. */
  #loose = 0;
  #coming = 0;
  #roundTrip?: number;
  #welcomed = false;
  #state: "idle" | "waiting" | "suspicious" | "pinged" = "waiting";
  #since = Date.now();
  #timer?: ReturnType<typeof setTimeout>;

  constructor(readonly patience: Patience, readonly watched: Watched) {
    this.#wait();
  }

  sent(frame: DeviceFrame): void {
    if (frame.ping) return this.#pinged();
    this.#loose += JSON.stringify(frame).length;
    if (!num(frame.id)) return;
    this.#unanswered.set(num(frame.id), this.#loose);
    this.#loose = 0;
    if (this.#state === "idle") this.#wait();
  }

  heard(frame: GatewayFrame): void {
    if (this.#state !== "idle") this.patience.waited(Date.now() - this.#since);
    this.#unanswered.delete(num(frame.id));
    this.#coming = frame.coming_bytes ?? 0;
    this.#welcomed ||= !!frame.welcome;
    if (frame.pong) this.#loose = 0;
    if (this.#unanswered.size > 0 || this.#coming > 0) this.#wait();
    else this.stop();
  }

  /** Takes the time of a ping. The shortest one counts: others may have waited behind large frames. */
  measured(roundTrip: number): void {
    this.#roundTrip = Math.min(this.#roundTrip ?? quietTime, roundTrip);
  }

  stop(): void {
    this.#state = "idle";
    clearTimeout(this.#timer);
  }

  #wait(): void {
    this.#state = "waiting";
    this.#since = Date.now();
    if (this.#welcomed) return this.#after(quietTime + 2 * (this.#roundTrip ?? 0), () => this.#suspect());
    // What goes with the hello is not known yet.
    this.#after(welcomeTime * Math.min(this.patience.factor, maxWelcomeFactor), () => this.#giveUpAfter(0));
  }

  #suspect(): void {
    this.#state = "suspicious";
    this.watched.probe();
  }

  #pinged(): void {
    if (this.#state === "pinged") return;
    if (this.#state === "idle") this.#since = Date.now();
    const usual = this.#state === "suspicious" ? suspectTime + 2 * (this.#roundTrip ?? 0) : pongTime;
    this.#state = "pinged";
    this.#giveUpAfter(this.watched.pongTime() ?? usual);
  }

  #giveUpAfter(millis: number): void {
    const bytes = [...this.#unanswered.values()].reduce((sum, size) => sum + size, this.#loose + this.#coming);
    const allowed = this.patience.allows(millis, bytes);
    const due = Date.now() + allowed;
    const giveUp = () => {
      this.patience.ranOut();
      this.watched.silent();
    };
    if (allowed === 0) return giveUp();
    // After a stall of this process, timers run before the frames that have arrived meanwhile.
    this.#after(allowed, () => (Date.now() > due + 1000 ? this.#after(1000, giveUp) : giveUp()));
  }

  #after(millis: number, then: () => void): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(then, millis);
  }
}
