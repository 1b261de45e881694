import { firstStatus, type Phase, type Status } from "./engine.js";
import { DeviceError, errorOf, offline, SignedOut } from "./errors.js";
import { Patience } from "./liveness.js";
import type { Options } from "./options.js";
import { mayPass } from "./problems.js";
import { Goodbye, Session, type Clock } from "./session.js";
import { Redial } from "./transport.js";
import type { DeviceFrame, GatewayFrame, Problem, SearchRequest, SearchResponse, Watch } from "./wire.js";

// Pauses between connections are random, up to a bound that doubles from firstBackoff to maxBackoff.
const firstBackoff = 1000;
const maxBackoff = 30_000;

/** Subscriber hears of the sessions that were upgraded or welcomed, one after the other. */
export interface Subscriber {
  /** Resolves when the first requests were sent. */
  connected(session: Session): Promise<void>;
  frame(frame: GatewayFrame): void;
  watched(wish: Watch, problem?: Problem): void;
  measured(clock: Clock): void;
  disconnected(): void;
  statusChanged(): void;
  /** The page may stand still or close at any moment. */
  suspending(): void;
}

/** Connection has one session after the other, as long as the app, the browser and the gateway allow. */
export class Connection {
  /** It is replaced and never changed. */
  status = firstStatus;
  #session?: Session;
  #later?: ReturnType<typeof setTimeout>;
  #failures = 0;
  /** That of the present session. */
  #watch?: Watch;
  readonly #patience = new Patience();
  /** Why the device cannot take what a connection would bring. */
  #hindrance?: DeviceError;
  /** The app has not said setOnline(false). The browser's word does not override that. */
  wanted: boolean;
  /** A session has ended without an answer to its hello, which may yet replace a later one. */
  #strayHello = false;
  readonly #listening = new AbortController();

  constructor(readonly options: Options, readonly subscriber: Subscriber) {
    // navigator.onLine is not asked: it is false on a machine that has only loopback, where a gateway may well run.
    const { signal } = this.#listening;
    globalThis.addEventListener?.("online", () => this.#networkChanged(true), { signal });
    globalThis.addEventListener?.("offline", () => this.#networkChanged(false), { signal });
    const visibilityChanged = () => (document.hidden ? subscriber.suspending() : this.#wake());
    globalThis.document?.addEventListener("visibilitychange", visibilityChanged, { signal });
    // These precede the listeners by which a tab gives up the store.
    const first = { signal, capture: true };
    globalThis.document?.addEventListener("freeze", () => subscriber.suspending(), first);
    globalThis.addEventListener?.("pagehide", () => subscriber.suspending(), first);
    this.wanted = !options.offline;
  }

  /** Connects if that is wanted, or stays offline for as long as there is a hindrance. */
  begin(hindrance?: DeviceError): void {
    this.#hindrance = hindrance;
    if (this.status.phase !== "stopped") this.setOnline(this.wanted);
  }

  setOnline(online: boolean): void {
    this.wanted = online;
    this.#restart(online ? "connecting" : "offline");
  }

  /** Ends the connection for good. */
  fail(error: DeviceError): void {
    this.#listening.abort();
    this.#restart("failed", error);
  }

  watch(wish: Watch): void {
    this.#watch = wish;
    if (this.status.phase === "online") this.#session!.watch(wish);
  }

  async call(request: DeviceFrame): Promise<GatewayFrame> {
    if (this.status.phase !== "online") throw offline();
    if (request.search && this.#session!.welcomed && !this.#session!.welcome.searches) {
      throw new DeviceError("UNSUPPORTED", "the gateway does not search: start it with --search");
    }
    return this.#session!.call(request).catch((e) => (e instanceof Redial ? this.call(request) : Promise.reject(e)));
  }

  async search(request: SearchRequest): Promise<SearchResponse> {
    const { search, problem } = await this.call({ search: request });
    if (!search) throw errorOf(problem);
    return search;
  }

  /** Ends the pause between two attempts. */
  hurry(): void {
    if (this.status.phase === "connecting" && !this.#session) this.#restart("connecting");
  }

  #networkChanged(online: boolean): void {
    if (this.wanted && this.status.phase !== "stopped") this.#restart(online ? "connecting" : "offline");
  }

  /** The user looks at the page again, and should not wait for a pause or a dead connection. */
  #wake(): void {
    if (this.status.phase === "online") this.#session!.probe();
    else this.hurry();
  }

  #restart(phase: Phase, error?: DeviceError): void {
    if (this.status.phase === "failed") return;
    this.#session?.end(offline());
    clearTimeout(this.#later);
    this.#failures = 0;
    if (this.#hindrance && phase !== "failed") return this.#setPhase("offline", this.#hindrance);
    this.#setPhase(phase, error);
    if (phase === "connecting") this.#connect();
  }

  #setPhase(phase: Phase, error?: DeviceError): void {
    this.#update({ phase, error: error && { reason: error.reason, message: error.message } });
  }

  #update(change: Partial<Status>): void {
    this.status = { ...this.status, ...change };
    this.subscriber.statusChanged();
  }

  #connect(): void {
    const began = Date.now();
    // A session asks again after any other failure to renew its token.
    const token = async () => {
      try {
        return await this.options.token!();
      } catch (error) {
        if (error instanceof SignedOut) queueMicrotask(() => session.end(error));
        throw error;
      }
    };
    const session: Session = new Session({ ...this.options, token: this.options.token && token }, {
      upgraded: () => this.subscriber.connected(session),
      welcomed: () => {
        this.#update({ phase: "online", error: undefined, clusterAvailable: true, receiptsOnScreen: session.upgraded });
        if (!session.upgraded) void this.subscriber.connected(session);
        if (this.#watch) session.watch(this.#watch);
      },
      frame: (frame) => this.subscriber.frame(frame),
      watched: (wish, problem) => this.subscriber.watched(wish, problem),
      pong: (clusterAvailable, clock) => {
        this.#update({ clusterAvailable });
        if (clock) this.subscriber.measured(clock);
      },
      ended: (error) => {
        this.#session = this.#watch = undefined;
        if (session.welcomed || session.upgraded) this.subscriber.disconnected();
        if (error instanceof Redial && session.welcomed) return this.#connect();
        if (!session.welcomed) this.#strayHello ||= session.dialled && !(error instanceof Goodbye);
        if (Date.now() - began > maxBackoff) this.#failures = 0;
        this.#comeAgain(error);
      },
    }, this.#patience);
    this.#session = session;
  }

  #comeAgain(error: DeviceError): void {
    if (error instanceof SignedOut) return this.#setPhase("stopped", error);
    const bye = error instanceof Goodbye ? error.problem : undefined;
    if (bye?.title === "REPLACED" && this.#strayHello) this.#strayHello = false;
    else if (!mayPass(bye) || (bye?.status === 401 && !this.options.token)) return this.#setPhase("stopped", error);
    const backoff = Math.random() * Math.min(firstBackoff * 2 ** this.#failures++, maxBackoff);
    this.#setPhase("connecting", error);
    this.#later = setTimeout(() => this.#connect(), bye?.retry_after_millis ?? backoff);
  }
}
