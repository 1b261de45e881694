// Tails and the change feed: streams that go on at another node, exactly where they stopped.

import type { ClientReadableStream, Metadata } from "@grpc/grpc-js";
import { HistoryChangedError, type TidemarkError, UnavailableError } from "./errors.js";
import { Failure, fromItem, fromRpc, invalid, silence } from "./failure.js";
import * as pb from "./generated/timeline.js";
import { withJson } from "./json.js";
import { Backoff, type Node, type Nodes, onAbort, throwIfAborted } from "./nodes.js";
import type { AsReader, StreamOptions } from "./options.js";
import type { Session } from "./session.js";
import { type Count, type Loose, toCount } from "./values.js";

const heartbeatMs = 2000;
const subscriptionsPerRequest = 1024;

/** Where a tail starts: after a SeqId; after a message, whose digest a node then compares; or at the end. */
export type After = Count | { seqId: Count; digest: Uint8Array } | "now";

/** News of one timeline. */
export type TailEvent = { timeline: string } & (
  | { kind: "messages"; messages: pb.Message[] }
  /** The messages before `firstSeqId` were trimmed or deleted before the tail could deliver them. */
  | { kind: "trimmed"; firstSeqId: bigint }
  /** The node has no more messages now. It comes again after each change of the node. */
  | { kind: "caughtUp" }
  /** The subscription has ended. The others go on. */
  | { kind: "error"; error: TidemarkError }
);

/** Reads one stream after another. `start` opens one at the place to which `take` has moved. */
async function* resume<R extends { stalenessMillis: bigint }, T>(
  nodes: Nodes,
  signal: AbortSignal | undefined,
  start: (node: Node, metadata: Metadata) => ClientReadableStream<R>,
  take: (node: Node, response: R) => Iterable<T>,
): AsyncGenerator<T, never> {
  const signals = [signal, nodes.closed];
  const maxSilenceMs = heartbeatMs + nodes.streamPatienceMs;
  for (let backoff = new Backoff(); ; ) {
    throwIfAborted(signals);
    const node = nodes.choose();
    let opened = Infinity;
    let call: ClientReadableStream<R> | undefined;
    let silent = false;
    let timer: NodeJS.Timeout | undefined;
    const giveUp = () => {
      silent = true;
      call?.cancel();
    };
    const stop = onAbort(signals, giveUp);
    let failure = new Failure("refused", new UnavailableError(`${node.address}: the stream has ended`));
    try {
      const metadata = await nodes.prepare(node, maxSilenceMs, signals);
      throwIfAborted(signals);
      call = start(node, metadata).on("error", () => {}); // the loop below may have ended by then
      opened = performance.now();
      timer = setTimeout(giveUp, maxSilenceMs);
      for await (const response of call as AsyncIterable<R>) {
        // The time that the caller takes is not the silence of the node.
        clearTimeout(timer);
        for (const item of take(node, response)) {
          throwIfAborted(signals);
          yield withJson(item);
        }
        await nodes.checkFresh(node, response.stalenessMillis, signals);
        timer = setTimeout(giveUp, maxSilenceMs);
      }
    } catch (thrown) {
      failure = silent ? silence(node.address, "no heartbeat") : fromRpc(node.address, thrown);
    } finally {
      clearTimeout(timer);
      stop();
      call?.cancel();
      node.release();
    }
    throwIfAborted(signals);
    if (failure.verdict === "final") throw failure.error;
    nodes.blame(node, failure);
    if (performance.now() - opened > 2000) backoff = new Backoff();
    await Promise.all([backoff.pause(failure, signals), nodes.moved(signals)]);
  }
}

export function changes(
  nodes: Nodes,
  request: pb.ChangesRequest,
  signal: AbortSignal | undefined,
): AsyncGenerator<pb.ChangesResponse, never> {
  return resume(
    nodes,
    signal,
    (node, metadata) => node.stub.changes(request, metadata),
    (_, response: pb.ChangesResponse) => {
      const moved = !request.position?.equals(response.position);
      request.position = Buffer.from(response.position);
      request.now = undefined;
      return moved || response.caughtUp ? [response] : [];
    },
  );
}

class Subscription {
  /** The last message that was delivered, or undefined until a node has said where "now" is. */
  private seqId?: bigint;
  private digest?: Buffer;
  private history?: string;

  constructor(
    private readonly timeline: string,
    after: Loose<After>,
    private readonly reader: string | undefined,
  ) {
    if (typeof after === "object") {
      this.seqId = toCount("after.seqId", after.seqId);
      this.digest = Buffer.from(after.digest);
    } else if (after !== "now") {
      this.seqId = toCount("after", after);
    }
  }

  request(tag: bigint): pb.TailSubscription {
    const { timeline, reader, seqId, digest } = this;
    const start = seqId === undefined ? { newest: true } : { afterSeqId: seqId };
    return pb.TailSubscription.fromPartial({ tag, timeline, reader, ...start, digests: digest && [{ seqId, digest }] });
  }

  /** Moves past the event. After a Failure the subscription is where it was. */
  advance(node: Node, history: pb.History | undefined, event: pb.TailEvent): TailEvent | undefined {
    const { timeline } = this;
    if (event.error) {
      const failure = fromItem(node.address, event.error);
      if (failure.verdict !== "final") throw failure;
      return { timeline, kind: "error", error: failure.error };
    }
    // With a digest the node has compared the histories. Without one, a SeqId means nothing in another history.
    const present = history?.clusterId ? `${history.clusterId}/${history.epoch}` : this.history;
    if (this.seqId && !this.digest && this.history !== undefined && this.history !== present) {
      const text = `the cluster has another history, in which ${JSON.stringify(timeline)} may have other messages`;
      return { timeline, kind: "error", error: new HistoryChangedError(text) };
    }
    this.history = present;
    const messages = event.messages?.messages ?? [];
    const first = messages.at(0);
    const last = messages.at(-1);
    if (first && last) {
      if (this.seqId !== undefined && first.seqId !== this.seqId + 1n) {
        const text = `${node.address}: message ${first.seqId} of ${JSON.stringify(timeline)} came after ${this.seqId}`;
        throw new Failure("refused", new UnavailableError(text));
      }
      this.seqId = last.seqId;
      this.digest = Buffer.from(last.digest);
      return { timeline, kind: "messages", messages };
    }
    if (event.trimmed) {
      const { firstSeqId } = event.trimmed;
      if (this.seqId !== firstSeqId - 1n) this.digest = undefined;
      this.seqId = firstSeqId - 1n;
      return { timeline, kind: "trimmed", firstSeqId };
    }
    if (!event.caughtUp) return undefined;
    this.seqId ??= event.caughtUp.lastSeqId;
    return { timeline, kind: "caughtUp" };
  }
}

export async function* tail(
  nodes: Nodes,
  session: Session,
  timelines: readonly (readonly [string, Loose<After>])[],
  { signal, reader }: StreamOptions & AsReader,
): AsyncGenerator<TailEvent, void> {
  if (timelines.length < 1 || timelines.length > 100_000) throw invalid("timelines", "must be 1 to 100000");
  const subscriptions = new Map(timelines.map((start, at) => [BigInt(at + 1), new Subscription(...start, reader)]));

  function start(node: Node, metadata: Metadata): ClientReadableStream<pb.TailResponse> {
    const call = node.stub.tail(metadata);
    const wanted = [...subscriptions].map(([tag, subscription]) => subscription.request(tag));
    for (let at = 0; at < wanted.length; at += subscriptionsPerRequest) {
      call.write({ subscribe: wanted.slice(at, at + subscriptionsPerRequest), unsubscribe: [], credit: 0n });
    }
    return call;
  }

  function* take(node: Node, response: pb.TailResponse): Iterable<TailEvent> {
    session.observe(response.position);
    for (const raw of response.events) {
      const event = subscriptions.get(raw.tag)?.advance(node, response.history, raw);
      if (event?.kind === "error") subscriptions.delete(raw.tag);
      if (event) yield event;
    }
  }

  for await (const event of resume(nodes, signal, start, take)) {
    yield event;
    if (subscriptions.size === 0) return;
  }
}
