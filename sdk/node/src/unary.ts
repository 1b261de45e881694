// Unary calls and their retries.

import { HistoryChangedError, OverloadedError } from "./errors.js";
import { Failure, invalid, timedOut, unknownOutcome } from "./failure.js";
import { clientTimeOf } from "./ids.js";
import { withJson } from "./json.js";
import { Place } from "./line.js";
import type { Method, Reply, Request, Traits } from "./methods.js";
import { classOf, isRepeatable, service, writes } from "./methods.js";
import { Backoff, type Nodes, throwIfAborted } from "./nodes.js";
import * as pb from "./pb.js";
import { coverMilliseconds } from "./read.js";
import { checkRequest } from "./requests.js";
import type { Consistency, Session } from "./session.js";

function appendsOf(method: Method, request: Traits): pb.AppendRequest[] {
  if (method === "append") return [request as pb.AppendRequest];
  if (method === "appendBatch") return (request as pb.AppendBatchRequest).items;
  return request.message ? [request.message] : [];
}

export interface Settings {
  timeoutMs: number;
  stallTimeoutMs: number;
  consistency: Consistency;
  ifHistoryOf?: Uint8Array;
  signal?: AbortSignal;
  /** Replaces the token of the client. */
  token?: string;
}

/** Completes and encodes a request, once for all attempts. */
function encode<M extends Method>(method: M, partial: Request<M>, consistency: pb.Consistency): [Traits, Buffer] {
  if (service[method]?.responseStream !== false) {
    throw invalid("method", `must be a unary method of a service, not ${method}`);
  }
  const name = `${method.charAt(0).toUpperCase()}${method.slice(1)}Request`;
  checkRequest(name, partial);
  const codec = pb[name as keyof typeof pb] as pb.MessageFns<Traits>;
  const request = codec.fromPartial(partial as pb.DeepPartial<Traits>);
  if ("consistency" in request) request.consistency ??= consistency;
  if (method === "read") coverMilliseconds(request as pb.ReadRequest);
  for (const append of appendsOf(method, request)) append.clientTime ??= clientTimeOf(append.messageId);
  return [request, Buffer.from(codec.encode(request).finish())];
}

function placeOf(nodes: Nodes, method: Method, request: Traits, token: string | undefined): Place {
  return new Place(nodes.lines, (scope) => {
    const first: Traits = (method === "appendBatch" && appendsOf(method, request)[0]) || request;
    const { timeline, sender = first.user } = first;
    return JSON.stringify(scope === "class" ? [token, classOf(method, request)] : [token, method, timeline, sender]);
  });
}

/** Repeats a call until it succeeds, fails for good, or the time is over. */
export async function call<M extends Method>(
  nodes: Nodes,
  session: Session,
  method: M,
  partial: Request<M>,
  settings: Settings,
): Promise<Reply<M>> {
  const [request, body] = encode(method, partial, session.consistency(settings.consistency));
  nodes.checkTls(settings.token);
  const { path, responseDeserialize } = service[method];
  const { ifHistoryOf } = settings;
  const repeatable = isRepeatable(method, request);
  const unknown = (cause: unknown) => unknownOutcome(method, request.message ?? request, cause);
  const signals = [settings.signal, nodes.closed];
  const deadline = performance.now() + settings.timeoutMs;
  let backoff = new Backoff();
  let maybeApplied = false;
  let timeouts = 0;
  let last: Failure | undefined;
  const place = placeOf(nodes, method, request, settings.token);
  try {
    while (performance.now() < deadline && !signals.some((signal) => signal?.aborted)) {
      if (nodes.lines.size > 0 && !(await place.awaitTurn(signals, deadline))) break;
      const left = deadline - performance.now();
      const node = nodes.choose();
      // The patience doubles with each timeout, so that slow calls succeed in the end. The first leaves time for more.
      const share = timeouts === 0 && nodes.all.length > 1 ? left / 2 : left;
      const patience = repeatable ? Math.min(settings.stallTimeoutMs * 2 ** timeouts, share) : left;
      const end = performance.now() + patience;
      try {
        const metadata = await nodes.prepare(node, patience, signals, settings.token);
        if (signals.some((signal) => signal?.aborted)) break;
        if (ifHistoryOf?.length) metadata.set("tidemark-if-history-of-bin", Buffer.from(ifHistoryOf));
        const reply = responseDeserialize(await node.request(path, body, metadata, end - performance.now(), signals));
        const { position, stalenessMillis = 0n } = reply as { position?: Buffer; stalenessMillis?: bigint };
        if (position) session.observe(position);
        nodes.answered(node, stalenessMillis);
        return withJson(reply) as Reply<M>;
      } catch (failure) {
        if (!(failure instanceof Failure)) throw failure;
        if (failure.verdict === "final") {
          if (maybeApplied && !failure.settles()) throw unknown(failure.error);
          // With ifHistoryOf, it may be that position which is of another history.
          const position = ifHistoryOf ? undefined : request.consistency?.session?.position;
          if (failure.error instanceof HistoryChangedError && position?.length) session.refused(position);
          throw failure.error;
        }
        maybeApplied ||= failure.verdict === "unknown" && writes(method, request);
        // An attempt that the deadline cut short explains less than the refusal before it.
        if (!last || !failure.silent || deadline - performance.now() > 5) last = failure;
        if (signals.some((signal) => signal?.aborted)) break;
        nodes.blame(node, failure);
        if (maybeApplied && !repeatable) break;
        if (failure.silent) timeouts++;
        place.failed(failure, deadline);
        if (failure.error instanceof OverloadedError) backoff = new Backoff(); // the window bounds the retries
        await nodes.moved(signals, deadline - performance.now());
        await backoff.pause(failure, signals, deadline - performance.now());
      } finally {
        node.release();
      }
    }
  } finally {
    place.leave();
  }
  if (maybeApplied) throw unknown(signals.find((signal) => signal?.aborted)?.reason ?? last?.error);
  throwIfAborted(signals);
  throw timedOut(method, last ?? place.refusal);
}
