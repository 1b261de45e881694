import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import type * as Package from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { bundle } from "./page.js";
import { nowhere, until } from "./support.js";

/** Loads the package where there is the language, and of the web only what React Native has. */
function load(more = {}): typeof Package {
  const timers = { setTimeout, clearTimeout, queueMicrotask };
  return runInNewContext(bundle, { ...timers, AbortController, TextEncoder, atob, btoa, ...more });
}

const sha256 = (bytes: Uint8Array) => createHash("sha256").update(bytes).digest();
const alice = { user: "alice", device: "phone", dial: nowhere };
const open = (made: typeof Package) => made.Device.open({ ...alice, store: new made.Memory() });
const lacks = (message: RegExp) => ({ reason: "UNSUPPORTED", message });

test("a device sends and verifies without Web Crypto and IndexedDB, with the app's own", async (t) => {
  const cluster = await startCluster();
  t.after(cluster.stop);
  const made = load({ WebSocket });
  made.setCryptography({ randomBytes, sha256 });
  const device = await made.Device.open({ ...alice, store: new made.Memory(), dial: made.webSocket(cluster.gateway) });
  t.after(() => device.close());
  await device.follow("conv/1", made.Priority.OnScreen);
  const id = await device.send("conv/1", { payload: "hello" });
  assert.match(id, /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
  const { messages } = await until<Package.Window>((cb) => device.window("conv/1", 0, 9, cb), (w) => w.messages[0]);
  assert.deepEqual([messages[0]!.message_id, Buffer.from(made.bytesOf(messages[0]!)).toString()], [id, "hello"]);
});

test("the error says what the platform lacks", async () => {
  const made = load();
  await assert.rejects(open(made), lacks(/crypto.getRandomValues.*randomBytes to setCryptography/));
  made.setCryptography({ randomBytes });
  await assert.rejects(open(made), lacks(/crypto.subtle.*sha256 to setCryptography/));
  await assert.rejects(made.openIndexedDB("name"), lacks(/IndexedDB.*store/));
  await assert.rejects(made.openShared(alice), lacks(/navigator.locks.*Device.open/));
  assert.throws(() => made.webSocket("http://127.0.0.1"), lacks(/WebSocket/));
  assert.throws(() => made.textOf({}), lacks(/TextDecoder/));
  await assert.rejects(open(load({ TextEncoder: undefined })), lacks(/TextEncoder/));
});

test("on a page outside a secure context, the error says so", async () => {
  const made = load({ isSecureContext: false, crypto: { getRandomValues: (bytes: Uint8Array) => bytes } });
  await assert.rejects(open(made), lacks(/secure context.*crypto.subtle/));
  await assert.rejects(made.openShared(alice), lacks(/secure context.*navigator.locks/));
});

test("a hash of the wrong kind is refused", async () => {
  const made = load();
  made.setCryptography({ randomBytes, sha256: (bytes) => sha256(bytes).toString("hex") as never });
  await assert.rejects(open(made), { reason: "INVALID_ARGUMENT", message: /sha256.*32 bytes/ });
});
