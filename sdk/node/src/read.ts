// Reads the messages of a timeline, as one page or page by page.

import { isGiven } from "./checks.js";
import { invalid } from "./failure.js";
import type { Request } from "./methods.js";
import type { MessagesOptions, ReadPageOptions, MessageSelection } from "./options.js";
import * as pb from "./pb.js";
import { EndOfMillisecond } from "./times.js";
import { type Loose, positive, toCount } from "./values.js";

/** Sends one request. With a position, the reply shows at least as much, whatever the caller's consistency is. */
type Fetch = (request: Request<"read">, position?: Uint8Array) => Promise<pb.ReadResponse>;

/** Throws unless at most one of the options is given. */
function atMostOne(options: Record<string, unknown>): void {
  const [first, second] = Object.keys(options).filter((name) => isGiven(options[name]));
  if (second) throw invalid(second, `must not be given together with ${first}`);
}

/** Returns where the read begins. */
function startOf({ start, startTime, startId, around, reverse }: Loose<ReadPageOptions>): Request<"read"> {
  atMostOne({ start, startTime, startId, around });
  if (reverse && ![start, startTime, startId, around].some(isGiven)) return { newest: true };
  const fromSeqId = toCount("start", start ?? undefined);
  return { fromSeqId, fromTime: startTime, fromMessageId: startId, aroundMessageId: around };
}

/** Returns what all pages of the read have in common. It copies what the caller could change between pages. */
function requestOf(timeline: string, options: Loose<MessageSelection>): Request<"read"> {
  const { reader, messagesOnly, sender, tags, withoutReactions, withoutReplies, withoutExpired } = options;
  const { end, endTime, endId, startClientTime, endClientTime } = options;
  atMostOne({ end, endTime, endId });
  return {
    ...{ timeline, reader, messagesOnly, sender, withoutReactions, withoutReplies, withoutExpired },
    tags: tags?.slice(),
    withoutRedacted: options.withoutRedacted,
    direction: options.reverse ? pb.Direction.DIRECTION_BACKWARD : pb.Direction.DIRECTION_FORWARD,
    toSeqId: toCount("end", end ?? undefined),
    toTime: endTime && new Date(endTime),
    toMessageId: endId,
    fromClientTime: startClientTime && new Date(startClientTime),
    toClientTime: endClientTime && new Date(endClientTime),
    excludeFrom: options.excludeStart,
    excludeTo: options.excludeEnd,
  };
}

/** Makes each bound include or exclude its whole millisecond, so that the Date of a message selects that message. */
export function coverMilliseconds(request: pb.ReadRequest): void {
  const { newest, beforeSeqId, direction, excludeFrom, excludeTo } = request;
  const backward = Boolean(newest || beforeSeqId) || direction === pb.Direction.DIRECTION_BACKWARD;
  for (const [fromField, toField] of [["fromTime", "toTime"], ["fromClientTime", "toClientTime"]] as const) {
    const [from, to] = [request[fromField], request[toField]];
    // Such a range is empty, and its two edges would lie in the wrong order.
    if (excludeFrom && excludeTo && from?.getTime() === to?.getTime()) continue;
    if (from && backward !== excludeFrom) request[fromField] = new EndOfMillisecond(from);
    if (to && backward === excludeTo) request[toField] = new EndOfMillisecond(to);
  }
}

/** A node says where to go on only if a page leaves entries out. This says it for every page that has more. */
function withNext(page: pb.ReadResponse, reverse = false): pb.ReadResponse {
  if (page.hasMore && page.nextSeqId === 0n && page.messages.length > 0) {
    page.nextSeqId = reverse ? page.messages[0]!.seqId - 1n : page.messages.at(-1)!.seqId + 1n;
  }
  return page;
}

export async function readPage(timeline: string, options: Loose<ReadPageOptions>, fetch: Fetch) {
  const { maxBytes, withSummaries } = options;
  const limit = positive("limit", options.limit ?? 100);
  const request = { ...requestOf(timeline, options), ...startOf(options), limit, maxBytes, withSummaries };
  return withNext(await fetch(request), options.reverse);
}

/** Yields pages whose messages are in the order of the read. */
export async function* readPages(
  timeline: string,
  options: Loose<MessagesOptions>,
  withSummaries: boolean,
  fetch: Fetch,
): AsyncGenerator<pb.ReadResponse, void> {
  const { reverse } = options;
  const request = { ...requestOf(timeline, options), withSummaries };
  const pageSize = positive("pageSize", options.pageSize ?? 1000);
  let start = startOf(options);
  let position: Uint8Array | undefined;
  for (let left = Number(toCount("limit", options.limit) ?? Infinity); left > 0; ) {
    const page = withNext(await fetch({ ...request, ...start, limit: Math.min(pageSize, left) }, position), reverse);
    if (reverse) page.messages.reverse();
    yield page;
    if (!page.hasMore || page.nextSeqId === 0n) return;
    left -= page.messages.length;
    start = { fromSeqId: page.nextSeqId };
    position = page.position;
  }
}
