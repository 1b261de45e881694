// Sends all appends of a client over one AppendStream at a time.
//
// A stream takes appends from the front of the queue. When it ends, its unanswered appends return to the front in their
// order. A node applies a stream in order and recognizes a message by its id, so a timeline gets each message once, in
// the order of the calls.

import { setTimeout as sleep } from "node:timers/promises";
import type { ClientDuplexStream, Metadata } from "@grpc/grpc-js";
import { type Appended, sizeOf, toRequest } from "./append.js";
import { ClosedError, InvalidArgumentError, OverloadedError, UnavailableError } from "./errors.js";
import { Failure, fromItem, fromRpc, silence, timedOut, unknownOutcome } from "./failure.js";
import * as pb from "./generated/timeline.js";
import { withJson } from "./json.js";
import { Backoff, type Node, type Nodes, onAbort } from "./nodes.js";
import type { Session } from "./session.js";

const framesKey = "tidemark-frames";
const frameBytes = 64 << 10;
const frameAppends = 512;
// One timer checks all deadlines and signals at this interval, which is cheaper than a timer for each append.
const tickMs = 50;
// An open stream keeps the process running, so one without appends is ended after this many ticks.
const maxIdleTicks = 5;
// How long a node may take to end its side of such a stream.
const lingerMs = 1000;

/** An append without an outcome. */
export class Pending {
  /** How many streams may have carried the append to a node that applies it. */
  carried = 0;
  done = false;

  constructor(
    readonly append: pb.FramedAppend,
    readonly deadline: number,
    readonly signal: AbortSignal | undefined,
    private readonly resolve: (result: Appended) => void,
    private readonly reject: (error: unknown) => void,
  ) {}

  succeed(outcome: pb.AppendOutcome, position: Buffer): void {
    const { seqId, duplicate, digest, inboxes } = outcome;
    const timeline = this.append.timeline.toString();
    const messageId = this.append.messageId.toString();
    const serverTime = new Date(Number(outcome.serverTime / 1_000_000n));
    this.done = true;
    this.resolve(withJson({ timeline, messageId, seqId, duplicate, digest, position, inboxes, serverTime }));
  }

  /** Ends the append with the error, or as unknown if it may have been applied. */
  fail(error: unknown): void {
    const what = `the append to ${JSON.stringify(this.append.timeline.toString())}`;
    this.done = true;
    this.reject(this.carried > 0 ? unknownOutcome(what, toRequest(this.append), error) : error);
  }
}

/** The state of one AppendStream. */
class Stream {
  call?: ClientDuplexStream<pb.AppendStreamRequest, pb.AppendStreamResponse>;
  nextTag = 1;
  answered = 0;
  hasHeader = false;
  framed = false;
  /** A request is being collected or written. */
  busy = false;
  silentTicks = 0;
  stalled = false;
  idleTicks = 0;
  /** Has `serve` end the stream, which must have no appends. */
  retire = () => {};
}

export class Pipeline {
  private unsent = new Set<Pending>();
  /** The appends on the current stream by their tags, even if their callers have given up. */
  private readonly owed = new Map<number, Pending>();
  /** How many may be owed. An overload halves it, and each answer adds one. */
  private allowance: number;
  private stream = new Stream();
  private running = false;
  private closing = false;
  private timer?: NodeJS.Timeout;
  private last?: Failure;

  constructor(
    private readonly nodes: Nodes,
    private readonly session: Session,
    private readonly maxInFlight: number,
    private readonly stallTimeoutMs: number,
  ) {
    this.allowance = maxInFlight;
  }

  submit(pending: Pending): void {
    if (this.closing) throw new ClosedError("the client is closed");
    this.unsent.add(pending);
    this.stream.idleTicks = 0;
    this.timer ??= setInterval(() => this.tick(), tickMs);
    if (this.running) this.sendSoon(this.stream);
    else void this.run();
  }

  /** Waits until each append has its outcome or its time is over. */
  async close(): Promise<void> {
    this.closing = true;
    while (this.all().some((pending) => !pending.done)) await sleep(tickMs / 5);
    clearInterval(this.timer);
  }

  private all(): Pending[] {
    return [...this.owed.values(), ...this.unsent];
  }

  private tick(): void {
    const now = performance.now();
    for (const pending of this.all()) {
      if (pending.done || (pending.deadline > now && !pending.signal?.aborted)) continue;
      pending.fail(pending.signal?.aborted ? pending.signal.reason : timedOut("the append", this.last));
      this.unsent.delete(pending);
    }
    // Ticks are counted, not seconds: a blocked event loop is not the fault of the node.
    this.stream.silentTicks = this.owed.size > 0 ? this.stream.silentTicks + 1 : 0;
    if (this.stream.silentTicks * tickMs > this.stallTimeoutMs) {
      this.stream.stalled = true;
      this.stream.call?.cancel();
    }
    if (this.owed.size + this.unsent.size > 0) return;
    if (this.running && ++this.stream.idleTicks < maxIdleTicks) return;
    // A stream that is still being opened ends at a later tick.
    if (this.running) return this.stream.retire();
    clearInterval(this.timer);
    this.timer = undefined;
  }

  /** Opens one stream after another while there are appends to send. */
  private async run(): Promise<void> {
    const signals = [this.nodes.closed];
    let backoff = new Backoff();
    this.running = true;
    while (this.unsent.size > 0) {
      const node = this.nodes.choose();
      const stream = (this.stream = new Stream());
      const failure = await this.serve(node, stream);
      if (!failure) {
        backoff = new Backoff();
        continue;
      }
      this.takeBack(stream, failure);
      if (this.nodes.closed.aborted) break;
      if (failure.verdict === "final") {
        for (const pending of this.unsent) pending.fail(failure.error);
        this.unsent.clear();
        continue;
      }
      if (stream.answered > 0) backoff = new Backoff();
      this.last = failure;
      this.nodes.blame(node, failure);
      await Promise.all([backoff.pause(failure, signals), this.nodes.moved(signals)]);
    }
    this.running = false;
  }

  private takeBack(stream: Stream, failure: Failure): void {
    if (failure.error instanceof OverloadedError) {
      this.allowance = Math.max(1, Math.min(this.allowance, stream.answered + this.owed.size) >> 1);
    }
    // Once the node has sent its header, gRPC may drop answers that arrive together with an error.
    if (!stream.hasHeader && failure.refusedStream()) {
      for (const pending of this.owed.values()) pending.carried--;
    }
    this.unsent = new Set(this.all().filter((pending) => !pending.done));
    this.owed.clear();
  }

  /** Runs one stream, and returns why it has ended, or nothing if it was idle. */
  private async serve(node: Node, stream: Stream): Promise<Failure | undefined> {
    let stop = () => {};
    try {
      const metadata = await this.nodes.prepare(node, this.stallTimeoutMs, [this.nodes.closed]);
      metadata.set(framesKey, "1");
      const call = (stream.call = node.stub.appendStream(metadata));
      stop = onAbort([this.nodes.closed], () => call.cancel());
      call.on("error", () => {}); // the loop below may have ended by then
      call.on("metadata", (header: Metadata) => {
        stream.hasHeader = true;
        stream.framed = header.get(framesKey).includes("1");
      });
      this.sendSoon(stream);
      const idle = new Promise<void>((resolve) => (stream.retire = resolve));
      if (await Promise.race([this.receive(node, stream, call), idle])) {
        return new Failure("unknown", new UnavailableError(`${node.address}: the stream has ended`));
      }
      // A node counts a cancelled stream as a failure. The next stream does not wait for the end of this one.
      stream.call = undefined;
      call.end();
      setTimeout(() => call.cancel(), lingerMs).unref();
      return undefined;
    } catch (thrown) {
      if (stream.stalled) return silence(node.address, `no answer for ${this.stallTimeoutMs} ms`);
      return fromRpc(node.address, thrown);
    } finally {
      stop();
      stream.call?.cancel();
      stream.call = undefined;
      node.release();
    }
  }

  /** Settles the answers of a stream until the node ends it. */
  private async receive(node: Node, stream: Stream, answers: AsyncIterable<pb.AppendStreamResponse>): Promise<true> {
    for await (const response of answers) {
      if (stream.call) this.settle(node, stream, response);
    }
    return true;
  }

  /** Sends after the callers that are about to append too, mostly those that the last answers have woken. */
  private sendSoon(stream: Stream): void {
    if (stream.busy || !stream.call || this.unsent.size === 0) return;
    stream.busy = true;
    setImmediate(() => this.send(stream));
  }

  private send(stream: Stream): void {
    const tag = BigInt(stream.nextTag);
    const appends = stream.call ? this.take(stream) : [];
    const [first] = appends;
    stream.busy = first !== undefined;
    if (!first) return;
    const request = stream.framed ? { tag, frame: { appends } } : { tag, append: toRequest(first) };
    stream.call?.write({ append: undefined, frame: undefined, ...request }, () => {
      stream.busy = false;
      this.sendSoon(stream);
    });
  }

  /** Moves the appends of one request from the queue to the stream. */
  private take(stream: Stream): pb.FramedAppend[] {
    const appends: pb.FramedAppend[] = [];
    const limit = Math.min(stream.framed ? frameAppends : 1, this.allowance - this.owed.size);
    let size = 0;
    for (const pending of this.unsent) {
      if (appends.length >= limit || size >= frameBytes) break;
      this.unsent.delete(pending);
      if (pending.signal?.aborted) {
        pending.fail(pending.signal.reason);
        continue;
      }
      pending.carried++;
      this.owed.set(stream.nextTag++, pending);
      appends.push(pending.append);
      size += sizeOf(pending.append);
    }
    return appends;
  }

  private settle(node: Node, stream: Stream, response: pb.AppendStreamResponse): void {
    const position = response.response?.position ?? response.position;
    let tag = Number(response.tag);
    this.session.observe(position);
    this.last = undefined;
    stream.silentTicks = 0;
    for (const outcome of response.outcomes.length > 0 ? response.outcomes : [singleOutcome(response)]) {
      const failure = outcome.error && fromItem(node.address, outcome.error);
      const pending = this.owed.get(tag);
      if (!pending || (failure && failure.verdict !== "final")) {
        // A retry on this stream would come after newer appends.
        const text = `${node.address}: unexpected answer for tag ${tag}: ${outcome.error?.message ?? ""}`;
        throw new Failure("unknown", new UnavailableError(text));
      }
      this.owed.delete(tag++);
      stream.answered++;
      this.allowance = Math.min(this.allowance + 1, this.maxInFlight);
      if (failure) {
        const certain = failure.settles() || failure.error instanceof InvalidArgumentError;
        pending.carried = certain ? 0 : pending.carried - 1;
        pending.fail(failure.error);
      } else {
        pending.succeed(outcome, position);
      }
    }
    this.sendSoon(stream);
  }
}

/** Converts the answer of a node that does not understand frames. */
function singleOutcome({ response, error }: pb.AppendStreamResponse): pb.AppendOutcome {
  const serverTime = BigInt(response?.serverTime?.getTime() ?? 0) * 1_000_000n;
  return pb.AppendOutcome.fromPartial({ ...response, serverTime, error });
}
