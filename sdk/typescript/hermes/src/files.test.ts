import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { nowhere, until } from "../../build/support.js";
import { Device, textOf, wipe, type Batch } from "../../dist/index.js";
import { openSQLite } from "../../dist/native/index.js";
import { Folder } from "./folder.js";

const records = (count: number, word: string): Batch => ({
  deletes: [], puts: new Map(Array.from({ length: count }, (_, n) => ["x" + (10_000 + n), word.repeat(100)])),
});

async function start(t: TestContext) {
  const folder = new Folder();
  t.after(() => folder.remove());
  const store = await openSQLite(folder, "a");
  await store.commit(records(100, "secret"));
  return { folder, store };
}

test("neither the file nor the journal has a value after the commit that removes it", async (t) => {
  const { folder, store } = await start(t);
  assert.ok(folder.bytes().includes("secret"));
  await store.commit({ ...records(50, "-"), deletes: [["x10050", "y"]] });
  assert.ok(!folder.bytes().includes("secret"));
});

test("one store at a time has the file, until it releases it", async (t) => {
  const { folder, store } = await start(t);
  const locked = { reason: "STORE", message: /store is locked/ };
  await assert.rejects(openSQLite(folder, "a"), locked);
  await store.release();
  const other = await openSQLite(folder, "a");
  await assert.rejects(store.reacquire(), locked);
  await other.commit(records(101, "other"));
  await other.close();
  await store.reacquire();
  assert.equal((await store.scan("x", "y")).length, 101);
});

test("a kill in a transaction that has reached the file leaves the commit before it", async (t) => {
  const { folder, store } = await start(t);
  folder.killAt = "COMMIT";
  await assert.rejects(store.commit(records(8000, "unfinished")), /SIGKILL/);
  assert.ok(folder.bytes().includes("unfinished"));
  folder.killAt = undefined;
  assert.deepEqual(await (await openSQLite(folder, "a")).scan("x", "y"), [...records(100, "secret").puts]);
  assert.ok(!folder.bytes().includes("unfinished"));
});

test("a device that cannot write a byte opens, reads, and writes again when it can", async (t) => {
  const { folder, store } = await start(t);
  const open = () => Device.open({ user: "ann", device: "phone", store, dial: nowhere });
  let device = await open();
  t.after(() => device.close());
  const outbox = async () => (await until(device.outbox.bind(device), () => true)).map(textOf);
  await device.send("conv/1", { payload: "before" });
  folder.maxFileBytes = 0;
  await assert.rejects(device.send("conv/1", { payload: "refused" }), /disk/);
  await device.close();
  await store.release();
  await store.reacquire();
  device = await open();
  await assert.rejects(device.send("conv/1", { payload: "refused" }), /disk/);
  await until(device.status.bind(device), (status) => status.readOnly);
  assert.deepEqual(await outbox(), ["before"]);
  folder.maxFileBytes = undefined;
  await until(device.status.bind(device), (status) => !status.readOnly);
  await device.send("conv/1", { payload: "after" });
  assert.deepEqual(await outbox(), ["before", "after"]);
});

test("a wipe needs no room for a journal", async (t) => {
  const { folder, store } = await start(t);
  folder.maxFileBytes = folder.bytes().length;
  await assert.rejects(store.commit({ deletes: [["x", "y"]], puts: new Map() }), { reason: "STORE" });
  await assert.rejects(openSQLite(folder, "a"), /store is locked/);
  await wipe(store);
  assert.ok(!folder.bytes().includes("secret"));
  assert.ok(folder.bytes().length <= 4096);
});
