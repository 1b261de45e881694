import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as settled } from "node:timers/promises";
import { DeviceError, type Status } from "@tidemark/device";
import { expoCryptography, followAppState, followNetwork, type NetworkState } from "@tidemark/device/native";

/** Phone stands in for both AppState and the device. */
class Phone {
  suspended = false;
  locked = false;
  listener?: (state: string) => void;
  /** Each ends a sync at its deadline. */
  readonly syncs: (() => void)[] = [];

  constructor(readonly currentState = "active") {}

  addEventListener(_: "change", listener: (state: string) => void) {
    this.listener = listener;
    return { remove: () => (this.listener = undefined) };
  }

  sync = () => new Promise<void>((_, reject) => this.syncs.push(() => reject(new Error("too late"))));
  suspend = async () => void (this.suspended = true);

  async resume(): Promise<void> {
    if (this.locked) throw new DeviceError("STORE", "locked");
    this.suspended = false;
  }

  async suspendedAfter(...steps: string[]): Promise<boolean> {
    for (const step of steps) {
      if (step === "deadline") this.syncs.shift()!();
      else this.listener?.(step);
      await settled();
    }
    return this.suspended;
  }
}

test("the device suspends after its time to send, unless the user has returned", async () => {
  const phone = new Phone();
  const life = followAppState(phone, phone);
  assert.equal(await phone.suspendedAfter("inactive"), false);
  assert.equal(phone.syncs.length, 0);
  assert.equal(await phone.suspendedAfter("background"), false);
  assert.equal(await phone.suspendedAfter("deadline"), true);
  assert.equal(await phone.suspendedAfter("active"), false);
  assert.equal(await phone.suspendedAfter("background", "active", "deadline"), false);
  await phone.suspendedAfter("background");
  life.stop();
  assert.equal(await phone.suspendedAfter("deadline"), false);
  assert.equal(phone.listener, undefined);
});

test("pushes keep the device awake until the last one is handled", async () => {
  const phone = new Phone("background");
  const life = followAppState(phone, phone, { graceMillis: 0 });
  assert.equal(phone.suspended, true);
  const slow = assert.rejects(life.awake(phone.sync), /too late/);
  assert.equal(await life.awake(async () => phone.suspended), false);
  assert.equal(phone.suspended, false);
  assert.equal(await phone.suspendedAfter("deadline"), true);
  await slow;
});

test("a locked store is reported, and tried again", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const phone = new Phone("background");
  const errors: string[] = [];
  followAppState(phone, phone, { graceMillis: 0, onError: (error) => errors.push(error.message) });
  phone.locked = true;
  assert.equal(await phone.suspendedAfter("active"), true);
  phone.locked = false;
  t.mock.timers.tick(1000);
  assert.deepEqual([phone.suspended, errors], [false, ["locked"]]);
});

test("only a change of the network connects again, and only a device that wants to", () => {
  let observer!: (status: Status) => void;
  let listener!: (state: NetworkState) => void;
  const calls: unknown[] = [];
  const status = (given: typeof observer) => {
    observer = given;
    return () => calls.push("unobserved");
  };
  const stop = followNetwork({ status, setOnline: async (online) => void calls.push(online) }, (given) => {
    listener = given;
    return { remove: () => calls.push("removed") };
  });
  const steps = [
    ["online", "wifi", false, []], ["online", "wifi", true, []], ["online", "cellular", true, [true]],
    ["online", "none", false, [true]], ["connecting", "wifi", false, [true]], ["connecting", "wifi", false, []],
    ["connecting", "wifi", true, [true]], ["offline", "cellular", true, []], ["stopped", "wifi", true, []],
  ] as const;
  for (const [phase, type, isInternetReachable, wanted] of steps) {
    observer({ phase, error: phase === "online" ? undefined : { reason: "OFFLINE" } } as Status);
    listener({ type, isConnected: type !== "none", isInternetReachable });
    assert.deepEqual(calls.splice(0), wanted, `${phase} on ${type}`);
  }
  stop();
  assert.deepEqual(calls, ["unobserved", "removed"]);
});

test("wrong arguments name their cause", () => {
  assert.throws(() => expoCryptography(undefined as never), /pass the module expo-crypto/);
  assert.throws(() => followAppState(new Phone(), new Phone(), { graceMillis: -1 }), /graceMillis/);
});
