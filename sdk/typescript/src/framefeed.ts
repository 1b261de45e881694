import { offline } from "./errors.js";
import {
  newStream, noteFollows, noteNews, postFrames, readEvents, refusalOf, stopStreams, type Line, type Stream,
} from "./feed.js";
import type { DeviceFrame, GatewayFrame } from "./wire.js";

/** Bounds the timelines of one frame. */
const maxSubscribes = 256;

/** Is the answer to a request whose stream was stopped first. */
const unanswered: GatewayFrame = {};

/**
 * FrameFeed is one stream with the frames of a WebSocket: see docs/reference/gateway.md. Changes are posted to it. If a
 * load balancer brings one to another gateway, a new stream begins with all that the old one had.
 */
export class FrameFeed {
  readonly #waiting = new Map<string, (answer: GatewayFrame) => void>();
  #lastId = 0;
  /** The gateway's name for the stream, while that is open. */
  #id?: string;
  /** The device has synced its dialogs, so each stream has to tell of their changes. */
  #syncs = false;

  constructor(readonly line: Line) {}

  /**
   * Opens a stream, with one more request if that is given. Returns the answer to that, or else to the hello. It may be
   * a goodbye.
   */
  async open(request?: DeviceFrame): Promise<GatewayFrame> {
    const { line } = this;
    stopStreams(line);
    const stream = newStream(line);
    const { signal } = stream.stop;
    signal.addEventListener("abort", () => this.#forgetStream());
    const frames: DeviceFrame[] = [{ hello: line.hello }];
    for (const all = [...line.following.values()]; all.length > 0; ) {
      frames.push({ subscribe: { timelines: all.splice(0, maxSubscribes) } });
    }
    if (Object.keys(line.watch).length > 0) frames.push({ watch: line.watch });
    const [response, answered] = await this.#post("/v1/events", frames.concat(request ?? []), signal);
    if (!response.ok) return { goodbye: await refusalOf(response) };
    const take = (name: string, data: GatewayFrame) => {
      if (name === "stream") this.#id = data.id;
      else if (name === "frame") this.#take(data, stream);
    };
    readEvents(response, stream, take).catch(line.fail);
    const answers = await answered;
    const answer = answers.at(request ? -1 : 0)!;
    const problem = answers.find((f) => f.problem)?.problem;
    if (problem) throw offline(`the stream could not be resumed: ${problem.title}: ${problem.detail}`);
    // The new session tells of changes only after a sync, and one may have been lost between the streams.
    if (this.#syncs && !request?.sync_dialogs) line.tell({ dialogs_changed: {} });
    return answer;
  }

  async reopen(request?: DeviceFrame): Promise<GatewayFrame> {
    const answer = await this.open(request);
    if (answer.goodbye) this.line.tell(answer);
    return answer;
  }

  /** Does a subscribe, an unsubscribe, a watch or a renew, and returns the answer. */
  async change(request: DeviceFrame): Promise<GatewayFrame> {
    const { line } = this;
    noteFollows(line, request);
    let answer = await this.#ask(request);
    if (request.renew && !answer.problem) line.hello = { ...line.hello, token: request.renew };
    if (answer === unanswered) {
      // The hello has the new token, and the subscriptions were noted. A watch may be refused, so it is asked for.
      answer = await this.reopen(request.watch && request);
      if (answer.welcome && !request.renew) answer = { done: {} };
    }
    if (answer.done) line.watch = request.watch ?? line.watch;
    // The device asks for these again. Until then they must not spoil the next stream.
    if (answer.problem) request.subscribe?.timelines?.forEach((follow) => line.following.delete(follow.timeline!));
    return answer;
  }

  /** A session hears of changed dialogs once after each sync of its own, and not of those that it has made itself. */
  async call(request: DeviceFrame): Promise<GatewayFrame | undefined> {
    const { sync_dialogs: sync, update_dialogs: update, ack } = request;
    this.#syncs ||= !!sync;
    if (!this.#syncs || !(sync || update || (ack && ack.reader === this.line.hello.user))) return undefined;
    const answer = await this.#ask(request);
    if (answer !== unanswered) return answer;
    return sync && this.reopen(request);
  }

  /** Returns the answer of the open stream, unless that cannot be reached. */
  async #ask(request: DeviceFrame): Promise<GatewayFrame> {
    if (!this.#id) return unanswered;
    const [response, answers] = await this.#post("/v1/frames?stream=" + this.#id, [request], this.line.closed);
    await response.arrayBuffer(); // or the connection would stay taken
    return response.ok ? (await answers)[0]! : unanswered;
  }

  async #post(path: string, frames: DeviceFrame[], signal: AbortSignal): Promise<[Response, Promise<GatewayFrame[]>]> {
    const numbered = frames.map((frame) => ({ ...frame, id: String(++this.#lastId) }));
    const answers = numbered.map(({ id }) => new Promise<GatewayFrame>((resolve) => this.#waiting.set(id, resolve)));
    const body = numbered.map((frame) => JSON.stringify(frame)).join("\n");
    const response = await postFrames(this.line.gateway + path, this.line.hello, body, { signal });
    return [response, Promise.all(answers)];
  }

  #take(frame: GatewayFrame, stream: Stream): void {
    const answered = this.#waiting.get(frame.id ?? "");
    if (answered) {
      this.#waiting.delete(frame.id!);
      answered(frame);
    } else if (frame.goodbye?.title === "RENEWAL") {
      stream.stop.abort();
      this.line.reopenSoon();
    } else {
      noteNews(this.line, frame);
      this.line.tell(frame);
    }
  }

  #forgetStream(): void {
    this.#id = undefined;
    this.#waiting.forEach((answered) => answered(unanswered));
    this.#waiting.clear();
  }
}
