import { seqOf } from "./encoding.js";
import { offline } from "./errors.js";
import { post } from "./post.js";
import { inTurn, type Conn, type Dialer, type Listener } from "./session.js";
import type { DeviceFrame, Follow, GatewayFrame, Hello, Problem, Watch } from "./wire.js";

/**
 * Returns a Dialer that listens by Server-Sent Events and sends by POST, for networks that let no WebSocket through.
 * Each change of what is followed or watched opens the streams again, one for each 32 timelines. When the token ends,
 * the device connects again with a new one. The clock is measured to half a second, and only from the same origin.
 */
export function events(gateways: string | readonly string[]): Dialer {
  return inTurn(gateways, (gateway, listener) => new EventConn(gateway, listener));
}

/** Bounds the timelines of one stream. */
const maxTimelines = 32;
const heartbeatMillis = 25_000;
/** A stream is opened again after so long without even a comment. */
const maxSilence = 90_000;
/** Bounds one request. Pongs would hide that it hangs. */
const requestTime = 30_000;
/** The gateway says this for "never", because an EventSource always comes again. */
const noRetry = 3_600_000;

/** Stream is one response with events. */
interface Stream {
  stop: AbortController;
  heard: number;
}

/** EventConn plays the gateway's side of a WebSocket. */
class EventConn implements Conn {
  /** A ping is a call, which a gateway without a cluster fails after ten seconds. */
  readonly pongTime = 15_000;
  readonly clockStep = 1000;
  readonly #closed = new AbortController();
  /** They move with what comes, so they always say where a new stream has to begin. */
  readonly #following = new Map<string, Follow>();
  #streams: Stream[] = [];
  #hello: Hello = {};
  #watch: Watch = {};
  #queue = Promise.resolve();

  constructor(readonly gateway: string, readonly listener: Listener) {}

  send(request: DeviceFrame): void {
    const answer = (f: GatewayFrame) =>
      this.listener.frame(f.problem?.status === 401 ? { goodbye: f.problem } : { ...f, id: request.id });
    if (request.ping) this.#ping().then(answer, (error) => this.listener.closed(error));
    else this.#inTurn(async () => answer(await this.#do(request)));
  }

  close(): void {
    this.#closed.abort();
    this.#stopStreams();
  }

  #inTurn(work: () => Promise<void>): void {
    this.#queue = this.#queue.then(async () => {
      if (this.#closed.signal.aborted) return;
      const timer = setTimeout(() => this.listener.closed(offline("the gateway is silent")), requestTime);
      await work().catch((error) => this.listener.closed(error));
      clearTimeout(timer);
    });
  }

  async #do(request: DeviceFrame): Promise<GatewayFrame> {
    const { hello, subscribe, unsubscribe, watch } = request;
    if (hello) {
      this.#hello = hello;
      const answer = await this.#ping();
      return answer.pong ? { welcome: { user: hello.user, heartbeat_millis: heartbeatMillis } } : answer;
    }
    if (!subscribe && !unsubscribe && !watch) return (await this.#post(request))[0];
    this.#stopStreams();
    for (const follow of subscribe?.timelines ?? []) this.#following.set(follow.timeline!, follow);
    if (unsubscribe) this.#following.delete(unsubscribe);
    this.#watch = watch ?? this.#watch;
    await this.#reopen();
    return { done: {} };
  }

  #headers(): Record<string, string> {
    return this.#hello.token ? { Authorization: "Bearer " + this.#hello.token } : {};
  }

  #post(request: DeviceFrame): ReturnType<typeof post> {
    return post(this.gateway, request, this.#headers(), this.#closed.signal);
  }

  /** Reads one cursor, which needs the token and a leader. */
  async #ping(): Promise<GatewayFrame> {
    if (this.#streams.some((s) => Date.now() - s.heard > maxSilence)) this.#inTurn(() => this.#reopen());
    const reader = this.#hello.user;
    const [{ problem }, date] = await this.#post({ list_cursors: { reader, timelines: ["inbox/" + reader] } });
    if (problem?.status === 401) return { problem };
    const clock_millis = String(Date.parse(date ?? "") || 0);
    return { pong: { cluster_available: (problem?.status ?? 0) < 500, clock_millis } };
  }

  #stopStreams(): void {
    for (const stream of this.#streams.splice(0)) stream.stop.abort();
  }

  async #reopen(): Promise<void> {
    this.#stopStreams();
    // A stream begins either all timelines at their newest message or none, so a short one finds out where that is.
    for (const follow of [...this.#following.values()].filter((f) => f.newest)) {
      const { ended } = await this.#open([follow], false);
      await ended;
    }
    const all = [...this.#following.values()].filter((f) => !f.newest);
    for (let at = 0; at < all.length; at += maxTimelines) await this.#open(all.slice(at, at + maxTimelines), at === 0);
  }

  /** Returns when the gateway has answered. Only the main stream names the device: a second one would replace it. */
  async #open(follows: Follow[], main: boolean): Promise<{ ended: Promise<void> }> {
    this.#closed.signal.throwIfAborted();
    const { user = "", device = "", app_version = "" } = this.#hello;
    const query = new URLSearchParams({ user, app_version, ...(main && { device }) });
    const headers: Record<string, string> = { ...this.#headers(), Accept: "text/event-stream" };
    for (const follow of follows) query.append("timeline", follow.timeline!);
    if (follows[0]!.newest) query.set("newest", "true");
    else headers["Last-Event-ID"] = follows.map(eventId).join();
    for (const name of main ? (["presence", "receipts"] as const) : []) {
      for (const watched of this.#watch[name] ?? []) query.append(name, watched);
    }
    const stream = { stop: new AbortController(), heard: Date.now() };
    const { signal } = stream.stop;
    this.#streams.push(stream);
    const response = await fetch(`${this.gateway}/v1/events?${query}`, { headers, credentials: "include", signal });
    const ended = this.#read(response, stream)
      .catch((error) => void (signal.aborted || this.listener.closed(error)))
      .finally(() => (stream.heard = Infinity));
    return { ended };
  }

  async #read(response: Response, stream: Stream): Promise<void> {
    if (!response.ok) return this.#refused(await response.json());
    const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = ""; ; ) {
      const { done, value } = await reader.read();
      if (done) throw offline("the event stream has ended");
      stream.heard = Date.now();
      const blocks = (rest + value).split("\n\n");
      rest = blocks.pop()!;
      for (const block of blocks) {
        // Not ".", which would stop at a U+2028 in the JSON.
        const [, name, data] = /(?:^|\n)event: (\w+)\ndata: ([^\n]*)/.exec(block) ?? [];
        if (stream.stop.signal.aborted) return;
        if (name === "problem") return this.#refused(JSON.parse(data!));
        if (name) this.#take(name, JSON.parse(data!), stream);
      }
    }
  }

  #take(name: string, data: { timeline?: string; seq_id?: string; digest?: string }, stream: Stream): void {
    const timeline = data.timeline!;
    const follow = this.#following.get(timeline);
    const found = follow?.newest && name === "caught_up";
    if (follow && (found || name === "message" || name === "notice" || name === "trimmed")) {
      const after = seqOf(data) - (name === "trimmed" ? 1 : 0);
      this.#following.set(timeline, { timeline, after_seq_id: String(after), digest: data.digest });
    }
    if (found) stream.stop.abort();
    const field = name === "notice" ? "head" : name;
    this.listener.frame(name === "message" ? { messages: { messages: [data] } } : { [field]: data });
  }

  /** A stream ends with any of its subscriptions. The others go on in a new one. */
  #refused(problem: Problem): void {
    if (problem.retry_after_millis === noRetry) delete problem.retry_after_millis;
    if (problem.status !== 401 && this.#following.delete(problem.metadata?.timeline ?? "")) {
      this.listener.frame({ ended: problem });
    } else if (problem.status === 400 && (this.#watch.presence?.length || this.#watch.receipts?.length)) {
      this.#watch = {}; // a WebSocket would refuse only that
    } else if (problem.title !== "RENEWAL") {
      return this.listener.frame({ goodbye: problem });
    }
    this.#inTurn(() => this.#reopen());
  }
}

/** Returns SEQ or SEQ.DIGEST, with the digest in the base64 of URLs. */
function eventId({ after_seq_id = "0", digest }: Follow): string {
  return after_seq_id + (digest ? "." + digest.replace(/=/g, "").replace(/\+/g, "-").replace(/\//g, "_") : "");
}
