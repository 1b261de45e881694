import { authorization, newStream, noteFollows, noteNews, readEvents, refusalOf, stopStreams } from "./feed.js";
import type { Feed, Line, Stream } from "./feed.js";
import type { DeviceFrame, Follow, GatewayFrame, Problem } from "./wire.js";

/** Bounds the timelines of one stream. */
const maxTimelines = 32;
/** A browser has six connections to a host without HTTP/2, and calls need one. */
const safeStreams = 5;
/** The gateway says this for "never", because an EventSource always comes again. */
const noRetry = 3_600_000;

/**
 * AddressFeed listens to a gateway that has no frame streams. What it follows and watches is in the addresses of its
 * streams, so each change opens them again.
 */
export class AddressFeed implements Feed {
  /** Whether calls get through beside more than safeStreams, once that was tried. */
  #roomy?: boolean;

  constructor(readonly line: Line, readonly callGetsThrough: () => Promise<boolean>) {}

  async change(request: DeviceFrame): Promise<GatewayFrame> {
    stopStreams(this.line);
    noteFollows(this.line, request);
    this.line.watch = request.watch ?? this.line.watch;
    await this.reopen();
    return { done: {} };
  }

  async reopen(): Promise<void> {
    const { following } = this.line;
    stopStreams(this.line);
    // A stream begins either all timelines at their newest message or none, so a short one finds out where that is.
    for (const follow of [...following.values()].filter((f) => f.newest)) {
      const { ended } = await this.#open([follow], false);
      await ended;
    }
    const all = [...following.values()].filter((f) => !f.newest);
    for (let at = 0; at < all.length; at += maxTimelines) {
      const risky = at === safeStreams * maxTimelines;
      if (risky && this.#roomy === false) return this.#giveUp(all.slice(at));
      await this.#open(all.slice(at, at + maxTimelines), at === 0);
      if (risky && !(this.#roomy ??= await this.callGetsThrough())) return this.reopen();
    }
  }

  /** Their messages still come by the inbox. */
  #giveUp(follows: Follow[]): void {
    const detail = `without HTTP/2, this gateway serves ${safeStreams * maxTimelines} subscriptions`;
    for (const { timeline = "" } of follows) {
      this.#tell({ ended: { title: "PERMISSION_DENIED", status: 403, detail, metadata: { timeline } } });
    }
  }

  /** Returns when the gateway has answered. Only the main stream names the device: a second one would replace it. */
  async #open(follows: Follow[], main: boolean): Promise<{ ended: Promise<void> }> {
    const { hello, watch, gateway, fail } = this.line;
    const { user = "", device = "", app_version = "" } = hello;
    const query = new URLSearchParams({ user, app_version, ...(main && { device }) });
    const headers: Record<string, string> = { ...authorization(hello), Accept: "text/event-stream" };
    for (const follow of follows) query.append("timeline", follow.timeline!);
    if (follows[0]!.newest) query.set("newest", "true");
    else headers["Last-Event-ID"] = follows.map(eventId).join();
    for (const name of main ? (["presence", "receipts"] as const) : []) {
      for (const watched of watch[name] ?? []) query.append(name, watched);
    }
    const stream = newStream(this.line);
    const { signal } = stream.stop;
    const response = await fetch(`${gateway}/v1/events?${query}`, { headers, credentials: "include", signal });
    const watches = query.has("presence") || query.has("receipts");
    const ended = this.#read(response, stream, watches).catch((error) => void (signal.aborted || fail(error)));
    return { ended };
  }

  async #read(response: Response, stream: Stream, watches: boolean): Promise<void> {
    if (response.ok) return readEvents(response, stream, (name, data) => this.#take(name, data, stream, watches));
    const tooLong = response.status === 414 || response.status === 431;
    this.#refused(tooLong && watches ? { status: 400 } : await refusalOf(response), stream, watches);
  }

  #take(name: string, data: { timeline?: string }, stream: Stream, watches: boolean): void {
    if (name === "problem") return this.#refused(data as Problem, stream, watches);
    if (name === "caught_up" && this.line.following.get(data.timeline!)?.newest) stream.stop.abort();
    this.#tell(name === "message" ? { messages: { messages: [data] } } : { [name === "notice" ? "head" : name]: data });
  }

  #tell(news: GatewayFrame): void {
    noteNews(this.line, news);
    this.line.tell(news);
  }

  /** A stream ends with any of its subscriptions. The others go on in a new one. */
  #refused(problem: Problem, stream: Stream, watches: boolean): void {
    const { line } = this;
    stream.stop.abort();
    if (problem.retry_after_millis === noRetry) delete problem.retry_after_millis;
    if (problem.status !== 401 && line.following.has(problem.metadata?.timeline ?? "")) {
      this.#tell({ ended: problem });
    } else if (problem.status === 400 && watches) {
      line.watch = {}; // a WebSocket would refuse only that
    } else if (problem.title !== "RENEWAL") {
      return line.tell({ goodbye: problem });
    }
    line.reopenSoon();
  }
}

/** Returns SEQ or SEQ.DIGEST, with the digest in the base64 of URLs. */
function eventId({ after_seq_id = "0", digest }: Follow): string {
  return after_seq_id + (digest ? "." + digest.replace(/=/g, "").replace(/\+/g, "-").replace(/\//g, "_") : "");
}
