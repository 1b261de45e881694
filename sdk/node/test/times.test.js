import assert from "node:assert/strict";
import { test } from "node:test";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { pb } from "../dist/index.js";

test("a Date has the millisecond in which the time lies", () => {
  for (const [seconds, nanos, want] of [
    [1_800_000_000, 999_999_999, "2027-01-15T08:00:00.999Z"],
    [-1, 500_000, "1969-12-31T23:59:59.000Z"],
  ]) {
    const bytes = new BinaryWriter().tag(9, 2).fork().tag(1, 0).int64(seconds).tag(2, 0).int32(nanos).join().finish();
    assert.equal(pb.Message.decode(bytes).serverTime.toISOString(), want);
  }
});
