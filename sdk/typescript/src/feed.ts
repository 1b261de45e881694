// Streams of Server-Sent Events, and what a connection notes about them.

import { seqOf } from "./encoding.js";
import { offline } from "./errors.js";
import type { Patience } from "./liveness.js";
import type { DeviceFrame, Follow, GatewayFrame, Hello, Problem, Watch } from "./wire.js";

/** TLS passes on only whole records, so the next part of an event may have this many bytes. */
const maxRecordBytes = 16_384;
/** Bounds one small request, in milliseconds. News and pongs would hide that it hangs. */
const requestTime = 30_000;

/** Stream is one response with events. */
export interface Stream {
  stop: AbortController;
  heard: number;
  /** Gets a sign of life after each part of a large event. */
  tell(news: GatewayFrame): void;
}

/** Line is what a FrameFeed has of its connection. */
export interface Line {
  readonly gateway: string;
  readonly closed: AbortSignal;
  hello: Hello;
  watch: Watch;
  /** They move with what comes, so they always say where a new stream has to begin. */
  readonly following: Map<string, Follow>;
  readonly streams: Set<Stream>;
  /** Passes news on to the device. */
  tell(news: GatewayFrame): void;
  fail(error: unknown): void;
  /** Has the feed opened again after the requests that wait. */
  reopenSoon(): void;
}

/** Returns the header with the token, if there is one. */
export const authorization = ({ token }: Hello): Record<string, string> =>
  token ? { Authorization: "Bearer " + token } : {};

/** Posts frames in JSON, one on each line. */
export function postFrames(url: string, hello: Hello, body: string, init: RequestInit): Promise<Response> {
  const headers = { ...authorization(hello), "Content-Type": "application/x-ndjson" };
  return fetch(url, { method: "POST", headers, body, credentials: "include", ...init });
}

/** Returns the result of a request of some bytes, or fails if that takes too long. */
export function inTime<T>(patience: Patience, bytes: number, request: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const began = Date.now();
    const timer = setTimeout(() => {
      patience.ranOut();
      reject(offline("the gateway is silent"));
    }, patience.allows(requestTime, bytes));
    void request.then(resolve, reject).then(() => {
      clearTimeout(timer);
      patience.waited(Date.now() - began);
    });
  });
}

/** Reports whether a response has a gateway's problem, and not the page of a proxy. */
export const hasProblem = (response: Response): boolean =>
  !!response.headers.get("Content-Type")?.startsWith("application/problem+json");

/** Returns a stream that ends with the connection at the latest. */
export function newStream(line: Line): Stream {
  if (line.closed.aborted) throw offline();
  const stream = { stop: new AbortController(), heard: Date.now(), tell: line.tell };
  line.streams.add(stream);
  stream.stop.signal.addEventListener("abort", () => line.streams.delete(stream));
  return stream;
}

export function stopStreams(line: Line): void {
  for (const stream of line.streams) stream.stop.abort();
}

/** Notes what a subscribe or an unsubscribe asks for. */
export function noteFollows({ following }: Line, { subscribe, unsubscribe }: DeviceFrame): void {
  for (const follow of subscribe?.timelines ?? []) following.set(follow.timeline!, follow);
  if (unsubscribe) following.delete(unsubscribe);
}

/** Moves the subscriptions past some news. */
export function noteNews({ following }: Line, { messages, head, trimmed, caught_up, ended }: GatewayFrame): void {
  following.delete(ended?.metadata?.timeline ?? "");
  const last = messages?.messages?.at(-1);
  const mark = last ?? head ?? trimmed ?? caught_up;
  const follow = following.get(mark?.timeline ?? "");
  if (!follow || (caught_up && !follow.newest)) return;
  const after = seqOf(mark) - (trimmed ? 1 : 0);
  following.set(follow.timeline!, { timeline: follow.timeline, after_seq_id: String(after), digest: last?.digest });
}

/** Returns the problem of a response that is not ok. It fails if that is the page of a proxy. */
export async function refusalOf(response: Response): Promise<Problem> {
  if (hasProblem(response)) return response.json();
  throw notTheGateway(response);
}

/** Returns the error for an answer that no gateway has written. */
export const notTheGateway = (response: Response): Error =>
  offline(`the gateway's address has answered with status ${response.status}`);

/** Passes on the name and the JSON of each event until the stream is stopped. It fails if that ends otherwise. */
export async function readEvents(
  response: Response, stream: Stream, take: (name: string, data: never) => void,
): Promise<void> {
  const { signal } = stream.stop;
  const reader = response.body!.getReader();
  const decoder = new TextDecoder();
  try {
    for (let rest = ""; !signal.aborted; ) {
      const { done, value } = await reader.read();
      if (done) throw offline("the event stream has ended");
      stream.heard = Date.now();
      const blocks = (rest + decoder.decode(value, { stream: true })).split("\n\n");
      rest = blocks.pop()!;
      for (const block of blocks) {
        // Not ".", which would stop at a U+2028 in the JSON.
        const [, name, data] = /(?:^|\n)event: (\w+)\ndata: ([^\n]*)/.exec(block) ?? [];
        if (name && !signal.aborted) take(name, JSON.parse(data!) as never);
      }
      if (rest.includes("data: ") && !signal.aborted) stream.tell({ coming_bytes: maxRecordBytes });
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
