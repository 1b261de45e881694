import { pack, unpack } from "./envelopes.js";
import { hasProblem, inTime, postFrames, readEvents, refusalOf } from "./feed.js";
import type { Patience } from "./liveness.js";
import { defaultPause, mayPass, notAttempted } from "./problems.js";
import { Redial, upgrades, type Conn, type Listener } from "./transport.js";
import type { DeviceFrame, GatewayFrame, Hello } from "./wire.js";

/** A browser finishes requests after their page has closed, if they have 64 KiB together. */
const maxKeptAlive = 8192;

/** Downgrade leads a StreamConn to version 1. */
export interface Downgrade {
  /** Returns the connection that takes its place before the welcome. */
  now(): Conn;
  /** Has the next connection use version 1, whose calls any gateway serves. */
  next(): void;
}

/**
 * StreamConn is a session of version 2 on one stream of Server-Sent Events, to which all frames are posted in order.
 * The hello goes alone: with the outbox, each attempt without a network would leave the outcome of messages unknown.
 */
export class StreamConn implements Conn {
  readonly #stop = new AbortController();
  readonly #queue: DeviceFrame[] = [];
  #hello: Hello = {};
  /** Where frames are posted, once the gateway has named the stream. */
  #url = "";
  #posting = false;
  /** A POST needs the token that the session has, so none leaves while a renewal is unanswered. */
  #renewal?: DeviceFrame;
  #version1?: Conn;

  constructor(
    readonly gateway: string, readonly listener: Listener, readonly patience: Patience, readonly downgrade: Downgrade,
  ) {}

  get pongTime(): number | undefined {
    return this.#version1?.pongTime;
  }

  get clockStep(): number | undefined {
    return this.#version1?.clockStep;
  }

  send(frame: DeviceFrame): void {
    if (this.#version1) return this.#version1.send(frame);
    if (frame.hello) return void this.#listen(frame).catch((error) => this.listener.closed(error));
    this.#queue.push(frame);
    this.#postSoon();
  }

  close(): void {
    this.#stop.abort();
    this.#version1?.close();
  }

  async #listen(first: DeviceFrame): Promise<void> {
    this.#hello = first.hello!;
    const upgrade = upgrades.get(this.#hello);
    const response = upgrade && (await this.#open(first));
    if (this.#stop.signal.aborted) return;
    if (!response) {
      this.#version1 = this.downgrade.now();
      return this.#version1.send(first);
    }
    if (!response.ok) return this.listener.frame({ goodbye: await refusalOf(response) });
    let taken = Promise.resolve();
    const take = (name: string, data: GatewayFrame) => {
      if (name === "stream") this.#url = `${this.gateway}/v1/frames?stream=${data.id}`;
      if (name !== "frame") return;
      const frames = unpack(data);
      // The welcome waits for the first requests, which have to precede those of the app.
      if (frames.some((f) => f.welcome && f.id === first.id)) taken = taken.then(upgrade);
      taken = taken.then(() => frames.forEach((f) => this.#take(f))).catch((error) => this.listener.closed(error));
    };
    const tell = (news: GatewayFrame) => take("frame", news);
    await readEvents(response, { stop: this.#stop, heard: 0, tell }, take).finally(() => taken);
  }

  /** Returns nothing if the gateway or a proxy may lack the route. A browser may see only a failed preflight. */
  async #open(hello: DeviceFrame): Promise<Response | undefined> {
    const url = this.gateway + "/v1/session/events?credit";
    const init = { signal: this.#stop.signal };
    const response = await postFrames(url, this.#hello, JSON.stringify(hello), init).catch(() => undefined);
    if (!response || response.ok || (hasProblem(response) && ![404, 405].includes(response.status))) return response;
    await response.arrayBuffer(); // or the connection would stay taken
    return undefined;
  }

  #take(frame: GatewayFrame): void {
    if (frame.checkpoint) return this.send({ checkpoint: frame.checkpoint });
    if (frame.goodbye?.title === "RENEWAL") return this.listener.closed(new Redial());
    if (this.#renewal && frame.id === this.#renewal.id) {
      if (frame.welcome) this.#hello = { ...this.#hello, token: this.#renewal.renew };
      this.#renewal = undefined;
      this.#postSoon();
    }
    this.listener.frame(frame);
  }

  /** Posts what waits, as soon as the present step has sent all its frames. */
  #postSoon(): void {
    if (this.#posting) return;
    this.#posting = true;
    const postAll = async () => {
      while (this.#queue.length > 0 && !this.#renewal && !this.#stop.signal.aborted) await this.#post();
      this.#posting = false;
    };
    Promise.resolve().then(postAll).catch((error) => this.listener.closed(error));
  }

  async #post(): Promise<void> {
    const frames = [...this.#queue];
    const body = pack(this.#queue);
    frames.length -= this.#queue.length;
    this.#renewal = frames.find((frame) => frame.renew);
    const init = { signal: this.#stop.signal, keepalive: !!frames[0]!.report && body.length <= maxKeptAlive };
    const response = await inTime(this.patience, body.length, postFrames(this.#url, this.#hello, body, init));
    if (response.ok) return;
    const problem = await refusalOf(response);
    // None of these has reached the session. The pause keeps the device from sending them again on this connection.
    const unsent = { title: notAttempted, status: 409, retry_after_millis: defaultPause };
    for (const { id, append, accept_echo } of [...frames, ...this.#queue]) {
      if (append && accept_echo) this.listener.frame({ id, problem: unsent });
    }
    if (mayPass(problem)) return this.listener.frame({ goodbye: problem });
    this.downgrade.next(); // a load balancer has brought them to another gateway
    throw new Redial();
  }
}
