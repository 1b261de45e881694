import assert from "node:assert/strict";
import { test } from "node:test";
import { Device, Memory, type Operation } from "@tidemark/device";

const options = () => ({ user: "ann", device: "phone", store: new Memory(), dial: () => ({ send() {}, close() {} }) });

/** Passes what only JavaScript, or a spread, lets through. */
const wrong = (value: unknown) => value as never;

const refused = (call: Promise<unknown>, message: RegExp) =>
  assert.rejects(call, { reason: "INVALID_ARGUMENT", message });

test("an unknown field or a wrong type is an error, and nothing is stored", async (t) => {
  const device = await Device.open(options());
  t.after(() => device.close());
  await refused(device.edit("conv/1", 1, wrong({ expected_revision: 0 })), /expected_revision is no field/);
  await refused(device.submit(wrong({ kind: "append", timeline: "conv/1", message_id: "a" })), /message_id/);
  await refused(device.submit(wrong({ kind: "append" })), /timeline must be a string/);
  await refused(device.send("conv/1", wrong("hello")), /the content must be an object/);
  await refused(device.send("conv/1", { payload: wrong({ text: "hello" }) }), /payload must be/);
  await refused(device.send("conv/1", { attributes: wrong(new Map([["a", "b"]])) }), /attributes must be/);
  await refused(device.send("conv/1", { silent: wrong("false") }), /silent must be/);
  await refused(device.load("conv/1", wrong({ from: 1, to: 2 })), /from is no field/);
  await refused(device.messages("conv/1", wrong({ first: 1 })), /last must be/);
  await refused(device.watch(wrong("bob"), []), /presence must be an array/);
  assert.deepEqual(await new Promise<Operation[]>((resolve) => device.outbox(resolve)), []);
});

test("a misspelt option is an error", async () => {
  await refused(Device.open(wrong({ ...options(), max_attempts: 3 })), /max_attempts is no field/);
  await refused(Device.open({ ...options(), user: wrong(undefined) }), /user must be a string/);
  await refused(Device.open({ ...options(), withoutPushes: wrong("no") }), /withoutPushes must be/);
});
