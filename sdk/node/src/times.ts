// Converts between a Date, which has milliseconds, and the protocol's times, which have nanoseconds. The generated code
// imports the two conversions from here: those of ts-proto round some times up, and cannot encode one before 1970.

import type { Timestamp } from "./generated/google/protobuf/timestamp.js";

/** Stands for the last nanosecond of its millisecond. */
export class EndOfMillisecond extends Date {}

export function toTimestamp(date: Date): Timestamp {
  const seconds = Math.floor(date.getTime() / 1000);
  const rest = date instanceof EndOfMillisecond ? 999_999 : 0;
  return { seconds: BigInt(seconds), nanos: (date.getTime() - seconds * 1000) * 1_000_000 + rest };
}

export function fromTimestamp({ seconds, nanos }: Timestamp): Date {
  return new Date(Number(seconds) * 1000 + Math.floor(nanos / 1_000_000));
}
