import { num } from "./encoding.js";
import { asDeviceError, DeviceError, offline } from "./errors.js";
import { Liveness, pongTime, type Patience } from "./liveness.js";
import type { Options } from "./options.js";
import { defaultPause, mayPass, notAttempted } from "./problems.js";
import { Redial, upgrades, type Conn } from "./transport.js";
import type { DeviceFrame, GatewayFrame, Pong, Problem, Watch, Welcome } from "./wire.js";

/** Goodbye is the error of a connection that the gateway has ended. */
export class Goodbye extends DeviceError {
  constructor(readonly problem: Problem) {
    super(problem.title ?? "", `${problem.title}: ${problem.detail}`);
  }
}

/** Clock is the gateway's clock minus the device's, and how wrong that may be, in milliseconds. */
export interface Clock {
  clockOffset: number;
  clockError: number;
}

/** Owner hears what becomes of a session. Nothing follows `ended`. */
export interface Owner {
  /** The gateway speaks version 2. This precedes `welcomed`, and resolves when the first requests were sent. */
  upgraded(): Promise<void>;
  welcomed(): void;
  /** The frame is news, or answers the replica. */
  frame(frame: GatewayFrame): void;
  pong(clusterAvailable: boolean, clock?: Clock): void;
  /** The gateway has taken a watch, or refused it for good. */
  watched(wish: Watch, problem?: Problem): void;
  ended(error: DeviceError): void;
}

/** Other frames spare the pings of version 2 for so long. Only a pong tells the clock. */
const clockLife = 300_000;
/** Bounds the requests of the app under way. */
const maxCalls = 8;
/** Bounds the pings that are remembered. A gateway leaves pongs out while much waits for the device. */
const maxPings = 8;
/** Begins the ids of the requests that are not the replica's. */
const ownIds = 2 ** 40;

/** Session is one connection. It greets, pings, renews the token and carries the app's own requests. */
export class Session {
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();
  readonly #waiting = new Map<number, (answer: GatewayFrame) => void>();
  /** The first maxCalls of these are under way. */
  readonly #calls: { request: DeviceFrame; resolve(f: GatewayFrame): void; reject(why: DeviceError): void }[] = [];
  /** The appends that have gone with the hello, until the welcome. */
  #early: DeviceFrame[] = [];
  #conn?: Conn;
  #over = false;
  #lastId = ownIds;
  readonly #liveness: Liveness;
  /** The ids of the latest pings. */
  readonly #pings: number[] = [];
  /** When a frame has last come, and when one has last left. */
  #heardAt = 0;
  #sentAt = 0;
  /** When a pong has said that the cluster is available, unless a request has failed since. */
  #availableAt = 0;
  #clock?: Clock;
  /** The watch that the gateway has yet to confirm. */
  #wish?: Watch;
  /** The answer to the hello, once it has come. */
  welcome: Welcome = {};
  welcomed = false;
  /** The session speaks version 2. */
  upgraded = false;

  constructor(readonly options: Options, readonly owner: Owner, patience: Patience) {
    this.#liveness = new Liveness(patience, {
      probe: () => this.probe(),
      pongTime: () => this.#conn?.pongTime,
      silent: () => this.end(offline("the gateway is silent")),
    });
    this.#greet().catch((error) => this.end(error));
  }

  async #greet(): Promise<void> {
    const { user, device, appVersion, dial } = this.options;
    const token = await this.options.token?.();
    if (this.#over) return;
    this.#conn = dial({ frame: (f) => this.#take(f), closed: (error) => this.end(error) });
    const hello = { user, device, token, app_version: appVersion };
    upgrades.set(hello, async () => {
      this.upgraded = true;
      if (!this.#over) await this.owner.upgraded();
    });
    this.#ask({ hello }, (f) => {
      if (!f.welcome) return this.end(offline("the gateway has sent no welcome"));
      this.welcome = f.welcome;
      this.welcomed = true;
      this.#early = [];
      for (let place = 0; place < maxCalls; place++) this.#begin(place);
      this.owner.welcomed();
      this.#ping(Math.max(f.welcome.heartbeat_millis ?? 0, 100));
      this.#renew(f.welcome);
    });
  }

  /** Reports whether a hello may have left. */
  get dialled(): boolean {
    return !!this.#conn;
  }

  get alive(): boolean {
    return !this.#over;
  }

  /** Ends the session, unless it has ended. */
  end(why: unknown): void {
    if (this.#over) return;
    this.#over = true;
    this.#timers.forEach((timer) => clearTimeout(timer));
    this.#liveness.stop();
    this.#conn?.close();
    for (const call of this.#calls.splice(0)) call.reject(why instanceof Redial ? why : offline());
    this.owner.ended(asDeviceError(why, "OFFLINE"));
  }

  /** Sends a frame, unless the session has ended. */
  send(frame: DeviceFrame): void {
    if (this.#over) return;
    this.#sentAt = Date.now();
    if (frame.append && !this.welcomed) this.#early.push(frame);
    this.#liveness.sent(frame);
    this.#conn!.send(frame);
  }

  /** Sends a request of the app, and returns its answer. */
  call(request: DeviceFrame): Promise<GatewayFrame> {
    return new Promise((resolve, reject) => {
      if (this.#over) throw offline();
      const place = this.#calls.push({ request, resolve, reject }) - 1;
      if (place < maxCalls && this.welcomed) this.#begin(place);
    });
  }

  #begin(place: number): void {
    const call = this.#calls[place];
    if (!call) return;
    this.#ask(call.request, (f) => {
      this.#calls.splice(this.#calls.indexOf(call), 1);
      this.#begin(maxCalls - 1);
      call.resolve(f);
    });
  }

  /** Sends the newest wish, and again after a failure that may pass. */
  watch(wish: Watch): void {
    if (!this.welcomed) return; // the owner repeats it
    const underWay = this.#wish;
    this.#wish = wish;
    if (!underWay) this.#sendWish();
  }

  #sendWish(): void {
    const watch = this.#wish;
    this.#ask({ watch: { ...watch, merge_receipts: this.welcome.merges_receipts || undefined } }, ({ problem }) => {
      if (problem && mayPass(problem)) return this.#after(defaultPause, () => this.#sendWish());
      this.owner.watched(watch!, problem);
      if (this.#wish !== watch) this.#sendWish();
      else this.#wish = undefined;
    });
  }

  /** Asks whether the connection still works, and ends the session if nothing comes. */
  probe(): void {
    if (!this.welcomed) return;
    const sent = Date.now();
    this.#pings.push(this.#ask({ ping: {} }, ({ pong = {} }) => this.#measure(sent, pong)));
    if (this.#pings.length > maxPings) this.#waiting.delete(this.#pings.shift()!);
  }

  #take(f: GatewayFrame): void {
    if (this.#over) return;
    this.#liveness.heard(f);
    this.#heardAt = Date.now();
    if (f.coming_bytes) return;
    if (((f.problem ?? f.report_failed?.problem)?.status ?? 0) >= 500) this.#availableAt = 0;
    if (f.goodbye) {
      // Their outcome is not unknown: a gateway attempts none before its welcome.
      for (const { id } of this.#early) this.owner.frame({ id, problem: { title: notAttempted } });
      return this.#takeGoodbye(f.goodbye);
    }
    const id = num(f.id);
    if (id < ownIds) return this.owner.frame(f);
    const answered = this.#waiting.get(id);
    this.#waiting.delete(id);
    answered?.(f);
  }

  #ask(request: DeviceFrame, answered: (answer: GatewayFrame) => void): number {
    const id = ++this.#lastId;
    this.#waiting.set(id, answered);
    this.send({ ...request, id: String(id) });
    return id;
  }

  #after(millis: number, then: () => void): void {
    if (this.#over) return;
    const timer = setTimeout(() => this.#timers.delete(timer) && then(), Math.min(millis, 2 ** 31 - 1));
    this.#timers.add(timer);
  }

  /** A gateway ends the session at a call that it cannot parse. That fails the calls in flight, not the device. */
  #takeGoodbye(problem: Problem): void {
    const blamed = this.welcomed && problem.title === "INVALID_ARGUMENT" ? this.#calls.splice(0, maxCalls) : [];
    for (const call of blamed) call.reject(new Goodbye(problem));
    this.end(new Goodbye(blamed.length > 0 ? { ...problem, retry_after_millis: 0 } : problem));
  }

  /** Timers stand still while a device sleeps, and its wall clock does not. The connection is then likely dead. */
  #ping(interval: number): void {
    const now = Date.now();
    const quiet = now - Math.min(this.#heardAt, this.#sentAt);
    const spared = this.upgraded && now - this.#availableAt < clockLife && quiet >= 0 && quiet < interval;
    const due = now + interval - (spared ? quiet : 0);
    if (!spared) this.probe();
    this.#after(due - now, () => {
      if (Date.now() > due + interval + pongTime) this.end(offline("the device has slept"));
      else this.#ping(interval);
    });
  }

  /**
   * Measures the clock as NTP does: the gateway has read its own at some moment of the round trip. The first
   * measurement of a connection counts, and then each that is as good or that contradicts.
   */
  #measure(sent: number, pong: Pong): void {
    const half = Math.abs(Date.now() - sent) / 2;
    this.#liveness.measured(2 * half);
    const step = this.#conn!.clockStep ?? 1;
    const clockOffset = Math.round(num(pong.clock_millis) + step / 2 - sent - half);
    const clockError = Math.ceil(half + step / 2) + 1;
    const old = this.#clock;
    const contradicts = old && Math.abs(clockOffset - old.clockOffset) > clockError + old.clockError;
    if (num(pong.clock_millis) && (!old || clockError <= old.clockError || contradicts)) {
      this.#clock = { clockOffset, clockError };
    }
    this.#availableAt = pong.cluster_available ? Date.now() : 0;
    this.owner.pong(!!pong.cluster_available, this.#clock);
  }

  /** Replaces the token each time that half of what is left of it has passed. */
  #renew({ expires_in_millis: left }: Welcome): void {
    const { token } = this.options;
    if (left === undefined || !token) return;
    const half = num(left) / 2;
    const again = (f?: GatewayFrame) => this.#renew(f?.welcome ?? { expires_in_millis: String(half) });
    const renew = async () => this.#ask({ renew: await token() }, again);
    this.#after(Math.max(half, 100), () => renew().catch(() => again()));
  }
}
