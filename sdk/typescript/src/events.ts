import { authorization, inTime, stopStreams, type Line } from "./feed.js";
import { FrameFeed } from "./framefeed.js";
import { Patience } from "./liveness.js";
import { post } from "./post.js";
import { StreamConn } from "./streamconn.js";
import { inTurn, type Conn, type Dialer, type Listener } from "./transport.js";
import type { DeviceFrame, GatewayFrame, Hello } from "./wire.js";

/**
 * Returns a Dialer that listens by one stream of Server-Sent Events and sends by POST, for networks that let no
 * WebSocket through. Each request may come to any gateway, but version 2 of the protocol needs them at that of the
 * stream. Without version 2, the clock is measured to half a second, and only from the same origin.
 */
export function events(gateways: string | readonly string[]): Dialer {
  let scattered = false;
  const patience = new Patience();
  return inTurn(gateways, (gateway, listener) => {
    const now = () => new EventConn(gateway, listener, patience);
    if (!scattered) return new StreamConn(gateway, listener, patience, { now, next: () => (scattered = true) });
    scattered = false;
    return now();
  });
}

/** A stream is opened again after so long without even a comment, or after three heartbeats if that is longer. */
const maxSilence = 90_000;

/** EventConn plays the gateway's side of a WebSocket with version 1. */
class EventConn implements Conn {
  /** A ping is a call, which a gateway without a cluster fails after ten seconds. */
  readonly pongTime = 15_000;
  readonly clockStep = 1000;
  readonly #closed = new AbortController();
  readonly #line: Line;
  readonly #feed: FrameFeed;
  #queue = Promise.resolve();
  #reopenDue = false;
  #maxSilence = maxSilence;

  constructor(gateway: string, readonly listener: Listener, readonly patience: Patience) {
    this.#line = {
      gateway, closed: this.#closed.signal, hello: {}, watch: {}, following: new Map(), streams: new Set(),
      tell: (news) => listener.frame(news),
      fail: (error) => listener.closed(error),
      reopenSoon: () => this.#reopenSoon(),
    };
    this.#feed = new FrameFeed(this.#line);
  }

  send(request: DeviceFrame): void {
    // A refused renewal leaves the old token in force.
    const ends = (f: GatewayFrame) => f.problem?.status === 401 && !request.renew;
    const answer = (f: GatewayFrame) =>
      this.listener.frame(ends(f) ? { goodbye: f.problem } : { ...f, id: request.id });
    if (request.ping) this.#ping().then(answer, this.#line.fail);
    else this.#inTurn(async () => answer(await this.#do(request)), JSON.stringify(request).length);
  }

  close(): void {
    this.#closed.abort();
    stopStreams(this.#line);
  }

  #inTurn(work: () => Promise<unknown>, bytes = 0): void {
    this.#queue = this.#queue.then(async () => {
      if (this.#closed.signal.aborted) return;
      await inTime(this.patience, bytes, work()).catch(this.#line.fail);
    });
  }

  #reopenSoon(): void {
    if (this.#reopenDue) return;
    this.#reopenDue = true;
    this.#inTurn(() => {
      this.#reopenDue = false;
      return this.#feed.reopen();
    });
  }

  async #do(request: DeviceFrame): Promise<GatewayFrame> {
    const { hello, subscribe, unsubscribe, watch, renew } = request;
    if (hello) return this.#greet(hello);
    if (subscribe || unsubscribe || watch || renew) return this.#feed.change(request);
    return (await this.#feed.call(request)) ?? (await this.#post(request))[0];
  }

  async #greet(hello: Hello): Promise<GatewayFrame> {
    this.#line.hello = hello;
    const answer = await this.#feed.open();
    this.#maxSilence = Math.max(maxSilence, 3 * (answer.welcome?.heartbeat_millis ?? 0));
    return answer;
  }

  #post(request: DeviceFrame): ReturnType<typeof post> {
    return post(this.#line.gateway, request, authorization(this.#line.hello), this.#closed.signal);
  }

  async #ping(): Promise<GatewayFrame> {
    if ([...this.#line.streams].some((s) => Date.now() - s.heard > this.#maxSilence)) this.#reopenSoon();
    // This call needs the token and a leader.
    const reader = this.#line.hello.user;
    const [{ problem }, date] = await this.#post({ list_cursors: { reader, timelines: ["inbox/" + reader] } });
    if (problem?.status === 401) return { problem };
    const clock_millis = String(Date.parse(date ?? "") || 0);
    return { pong: { cluster_available: (problem?.status ?? 0) < 500, clock_millis } };
  }
}
