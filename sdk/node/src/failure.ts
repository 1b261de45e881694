// What a failed attempt says about its outcome, and what the caller gets for it.

import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { status, type StatusObject } from "@grpc/grpc-js";
import * as errors from "./errors.js";
import type * as pb from "./generated/timeline.js";

/**
 * final: nothing was changed, and a retry would fail again. refused: nothing was changed, and a retry may succeed.
 * unknown: a write may have been applied.
 */
export type Verdict = "final" | "refused" | "unknown";

const judge = (verdict: Verdict, reasons: string) => reasons.split(/\s+/).map((reason) => [reason, verdict] as const);

export const verdicts: ReadonlyMap<string, Verdict> = new Map([
  ...judge(
    "final",
    `INVALID_ARGUMENT MESSAGE_ID_CONFLICT SEQUENCE_CONFLICT RECIPIENTS_CONFLICT BATCH_ABORTED TIMELINE_NOT_FOUND
    MESSAGE_NOT_FOUND REVISION_CONFLICT REDACTED PLACE_PASSED CHANGES_TRIMMED LOG_TRIMMED HISTORY_CHANGED DIVERGED
    MEMBER_EXISTS MEMBER_NOT_FOUND MEMBER_NOT_READY MEMBERSHIP_UNSAFE UNAUTHENTICATED PERMISSION_DENIED LAST_ADMIN
    ACCESS_RECORD_NOT_FOUND KEY_EXISTS UPGRADE_INCOMPLETE ARCHIVE_DAMAGED`,
  ),
  ...judge(
    "refused",
    `CREDENTIALS_ENDED NOT_LEADER NO_LEADER OVERLOADED STOPPING STALE NOT_CAUGHT_UP DEADLINE_EXCEEDED CANCELLED
    CORRUPT NEWER_FORMAT DATA_LOST ROLLED_BACK FOREIGN_DATA DISK_FULL ARCHIVE_UNAVAILABLE WITHHELD`,
  ),
  ...judge("unknown", "OUTCOME_UNKNOWN INTERNAL"),
]);

/** The classes of errors by their reasons. Some have none, such as ClosedError and WebhookError. */
const classes = new Map<string, typeof errors.TidemarkError>();
// Whether an outcome is unknown depends on all attempts of a call, so no single status becomes an OutcomeUnknownError.
for (const kind of Object.values(errors) as (typeof errors.TidemarkError)[]) {
  const { reason } = new kind("");
  if (reason && reason !== "OUTCOME_UNKNOWN") classes.set(reason, kind);
}

const deniedCodes = [status.UNIMPLEMENTED, status.UNAUTHENTICATED, status.PERMISSION_DENIED];
const finalCodes = [
  ...deniedCodes,
  status.INVALID_ARGUMENT,
  status.OUT_OF_RANGE,
  status.NOT_FOUND,
  status.ALREADY_EXISTS,
  status.FAILED_PRECONDITION,
];

/** A failed attempt. It never leaves the package. */
export class Failure extends Error {
  constructor(
    readonly verdict: Verdict,
    readonly error: errors.TidemarkError,
    /** The node did not answer in time, or is cut off. Another attempt there would cost as much time again. */
    readonly silent = false,
    readonly code = status.UNAVAILABLE,
  ) {
    super(error.message);
  }

  /** Whether a node that ended an append stream in this way, before any answer, has applied nothing of it. */
  refusedStream(): boolean {
    if (!verdicts.has(this.error.reason)) return deniedCodes.includes(this.code);
    return this.verdict !== "unknown" && !["STOPPING", "CANCELLED", "DEADLINE_EXCEEDED"].includes(this.error.reason);
  }

  /** Whether this refusal proves that an earlier attempt of an append was not applied, and never will be. */
  settles(): boolean {
    if (this.error instanceof errors.SequenceConflictError) {
      // The last SeqId only grows. The node would have found the message by its id, unless it was trimmed.
      const { metadata } = this.error;
      const { expected_last_seq_id: expected = 0, last_seq_id: last = 0, first_seq_id: first = 1 } = metadata;
      return BigInt(last) > BigInt(expected) && BigInt(first) <= BigInt(expected) + 1n;
    }
    return this.error instanceof errors.MessageIdConflictError;
  }
}

/** The token source has failed, which is not the fault of a node. */
export class TokenFailure extends Failure {
  constructor(error: errors.TidemarkError) {
    super("refused", error);
  }
}

/** Returns the failure of a node that the client has given up. */
export function silence(address: string, what: string): Failure {
  return new Failure("unknown", new errors.UnavailableError(`${address}: ${what}`), true);
}

/** Converts the status of a call or a stream. Anything else is returned as a failure with an unknown outcome. */
export function fromRpc(address: string, thrown: unknown): Failure {
  if (thrown instanceof Failure) return thrown;
  const { code = status.UNKNOWN, details = String(thrown), metadata } = thrown as Partial<StatusObject>;
  const [encoded] = metadata?.get("grpc-status-details-bin") ?? [];
  const { reason, fields, retryAfterMs } = readDetails(Buffer.isBuffer(encoded) ? encoded : Buffer.alloc(0));
  const failure = understand(code, reason, `${address}: ${details}`, fields);
  failure.error.retryAfterMs = retryAfterMs;
  return failure;
}

/** Converts the error of one append or subscription. */
export function fromItem(address: string, item: pb.Error): Failure {
  return understand(item.code, item.reason, `${address}: ${item.message}`, item.metadata);
}

function understand(code: status, reason: string, text: string, metadata: Record<string, string>): Failure {
  const tooLarge = code === status.RESOURCE_EXHAUSTED && text.includes("larger than max");
  const verdict = verdicts.get(reason) ?? (tooLarge || finalCodes.includes(code) ? "final" : "unknown");
  const kind = classes.get(reason) ?? (verdict === "final" ? errors.TidemarkError : errors.UnavailableError);
  const error = new kind(text);
  error.reason = reason === "OUTCOME_UNKNOWN" ? "" : reason;
  error.metadata = metadata;
  return new Failure(verdict, error, code === status.DEADLINE_EXCEEDED, code);
}

/** Reads the ErrorInfo and the RetryInfo in a google.rpc.Status, for which grpc-js has no types. */
function readDetails(encoded: Uint8Array): { reason: string; fields: Record<string, string>; retryAfterMs: number } {
  const found = { reason: "", fields: {}, retryAfterMs: 0 };
  try {
    for (const detail of new Fields(encoded).all(3)) {
      const value = detail.one(2);
      if (detail.text(1).endsWith("/google.rpc.ErrorInfo") && value.text(2) === "tidemark") {
        found.reason = value.text(1);
        found.fields = Object.fromEntries(value.all(3).map((entry) => [entry.text(1), entry.text(2)]));
      } else if (detail.text(1).endsWith("/google.rpc.RetryInfo")) {
        found.retryAfterMs = value.one(1).number(1) * 1000 + value.one(1).number(2) / 1e6;
      }
    }
  } catch {
    // A status with broken details counts by its code.
  }
  return found;
}

/** An encoded message, read by the numbers of its fields. */
class Fields {
  constructor(private readonly bytes: Uint8Array) {}

  all(field: number): Fields[] {
    return this.read(field, WireType.LengthDelimited, (reader) => new Fields(reader.bytes()));
  }

  one(field: number): Fields {
    return this.all(field).at(-1) ?? new Fields(new Uint8Array());
  }

  text(field: number): string {
    return Buffer.from(this.one(field).bytes).toString();
  }

  number(field: number): number {
    return Number(this.read(field, WireType.Varint, (reader) => reader.int64()).at(-1) ?? 0);
  }

  private read<T>(field: number, type: WireType, value: (reader: BinaryReader) => T): T[] {
    const values: T[] = [];
    for (const reader = new BinaryReader(this.bytes); reader.pos < reader.len; ) {
      const [number, wireType] = reader.tag();
      if (number === field && wireType === type) values.push(value(reader));
      else reader.skip(wireType, number);
    }
    return values;
  }
}

/** Returns the error of a call that changed nothing in its time: the last refusal, if there was one. */
export function timedOut(what: string, last: Failure | undefined): errors.TidemarkError {
  if (last?.verdict === "refused") return last.error;
  return new errors.DeadlineExceededError(`${what} timed out${last ? `; last attempt: ${last.message}` : ""}`);
}

/** Returns the error of a write that may have been applied, with what a retry of its message needs. */
export function unknownOutcome(
  what: string,
  { messageId = "", clientTime }: { messageId?: string; clientTime?: Date },
  cause: unknown,
): errors.OutcomeUnknownError {
  return Object.assign(new errors.OutcomeUnknownError(what, messageId, cause), { clientTime });
}

/** Returns the error that a node would give for the field. */
export function invalid(field: string, rule: string): errors.InvalidArgumentError {
  return Object.assign(new errors.InvalidArgumentError(`${field} ${rule}`), { metadata: { field, rule } });
}
