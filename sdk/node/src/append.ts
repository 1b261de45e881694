// One append: its id, its encoding and its result.

import { wholeSeconds } from "./expiry.js";
import { invalid } from "./failure.js";
import type * as pb from "./generated/timeline.js";
import { clientTimeOf, newMessageId } from "./ids.js";
import { attributesOf, type Tagged } from "./tags.js";
import { type Count, type Loose, toCount, toPayload, utf8 } from "./values.js";

/** A message before it has a SeqId. AppendRequest in timeline.proto has the limits. */
export interface Draft extends Tagged {
  timeline: string;
  /** A string is stored as UTF-8. */
  payload: Uint8Array | string;
  /** By default a new one. Give it to repeat an append, or if another process may repeat it. */
  messageId?: string;
  sender?: string;
  type?: string;
  attributes?: Readonly<Record<string, string>>;
  /** By default the time in an id that the SDK has made. With an id of your own, a late retry needs one. */
  clientTime?: Date;
  expectedLastSeqId?: Count;
  /**
   * Puts a reference into the inbox of each participant or recipient. That is the default, except for recipients
   * beside `inboxes`. False skips the recipients of a timeline that is no conversation.
   */
  fanOut?: boolean;
  /** Puts a reference into each of these inboxes. */
  inboxes?: readonly string[];
  advanceSenderCursor?: boolean;
  /** With `advanceSenderCursor` and collapsed threads: marks only the message's thread, or only the main line. */
  advanceOwnLine?: boolean;
  /** The message disappears after this time, or lasts if it is 0. By default the timeline's timer decides. */
  timerSeconds?: number;
  /** In place of `timerSeconds`, for a message that is sent again after a restore. A past time is a RedactedError. */
  expiresAt?: Date;
}

/** A message that a timeline has. */
export interface Appended {
  timeline: string;
  messageId: string;
  seqId: bigint;
  /** An earlier attempt has appended it. */
  duplicate: boolean;
  digest: Buffer;
  /** A session read at this position sees the message. */
  position: Buffer;
  inboxes: number;
  serverTime: Date;
}

/**
 * Returns the append as every attempt sends it. Nodes check the fields. Only what would end the stream, which all
 * appends share, is refused here.
 */
export function encode(draft: Loose<Draft>): pb.FramedAppend {
  const messageId = draft.messageId ?? newMessageId();
  const clientTime = draft.clientTime ?? clientTimeOf(messageId);
  const timer = draft.timerSeconds ?? undefined;
  const append: pb.FramedAppend = {
    timeline: utf8("timeline", draft.timeline),
    messageId: utf8("messageId", messageId),
    sender: utf8("sender", draft.sender ?? ""),
    type: utf8("type", draft.type ?? ""),
    attributes: Object.entries(attributesOf(draft))
      .map(([key, value]) => ({ key: utf8("attributes", key), value: utf8(`attributes.${key}`, value) }))
      .sort((a, b) => a.key.compare(b.key)),
    clientTime: clientTime && nanoseconds("clientTime", clientTime, 1678),
    expectedLastSeqId: toCount("expectedLastSeqId", draft.expectedLastSeqId),
    payload: toPayload(draft.payload),
    fanOutRecipients: draft.fanOut ?? undefined,
    fanOutInboxes: (draft.inboxes ?? []).map((inbox) => utf8("inboxes", inbox)),
    advanceSender: draft.advanceSenderCursor || undefined,
    advanceOwnLine: draft.advanceOwnLine ?? false,
    timerSeconds: timer === undefined ? undefined : BigInt(wholeSeconds("timerSeconds", timer, 0)),
    // In a frame, the start of 1970 stands for no expiry.
    expiresAt: draft.expiresAt ? nanoseconds("expiresAt", draft.expiresAt, 1971) : 0n,
  };
  if (append.payload.length > 256 << 10) {
    throw invalid("payload", `must be at most 262144 bytes; it has ${append.payload.length}`);
  }
  if (attributeBytes(append) > 4 << 10) {
    throw invalid("attributes", "must be at most 4096 bytes, all keys and values together");
  }
  if (append.fanOutInboxes.length > 1000) throw invalid("inboxes", "must be at most 1000");
  if (sizeOf(append) > 1 << 20) {
    throw invalid("timeline, messageId, sender, type and inboxes", "must be at most 320 bytes each");
  }
  return append;
}

function nanoseconds(field: string, time: Date, firstYear: number): bigint {
  const year = time.getUTCFullYear();
  if (!(year >= firstYear && year <= 2261)) throw invalid(field, `must have a year from ${firstYear} to 2261`);
  return BigInt(time.getTime()) * 1_000_000n;
}

function attributeBytes(append: pb.FramedAppend): number {
  return append.attributes.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
}

export function sizeOf(append: pb.FramedAppend): number {
  const texts = append.timeline.length + append.messageId.length + append.sender.length + append.type.length;
  const inboxes = append.fanOutInboxes.reduce((sum, inbox) => sum + inbox.length, 0);
  return texts + inboxes + attributeBytes(append) + append.payload.length;
}

/** Returns the append in the form for a node that has not said that it understands frames. */
export function toRequest(append: pb.FramedAppend): pb.AppendRequest {
  const fanOut = { recipients: append.fanOutRecipients ?? false, inboxes: append.fanOutInboxes.map(String) };
  return {
    timeline: append.timeline.toString(),
    messageId: append.messageId.toString(),
    sender: append.sender.toString(),
    type: append.type.toString(),
    payload: append.payload,
    attributes: Object.fromEntries(append.attributes.map(({ key, value }) => [key.toString(), value.toString()])),
    clientTime: append.clientTime === undefined ? undefined : new Date(Number(append.clientTime / 1_000_000n)),
    expectedLastSeqId: append.expectedLastSeqId,
    fanOut: append.fanOutRecipients !== undefined || fanOut.inboxes.length > 0 ? fanOut : undefined,
    advanceSenderCursor: append.advanceSender ?? false,
    advanceOwnLine: append.advanceOwnLine,
    timerSeconds: append.timerSeconds === undefined ? undefined : Number(append.timerSeconds),
    expiresAt: append.expiresAt ? new Date(Number(append.expiresAt / 1_000_000n)) : undefined,
  };
}
