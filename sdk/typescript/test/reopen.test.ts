import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { Device, openIndexedDB, textOf, type Store } from "@tidemark/device";
import { nowhere, until } from "./support.js";

const put = (store: Store, key: string) => store.commit({ deletes: [], puts: new Map([[key, key]]) });
const keys = async (store: Store) => (await store.scan("", "\uffff")).map(([key]) => key);
const done = (request: IDBRequest) => new Promise((resolve) => (request.onsuccess = resolve));

/** Opens a store, and returns it with a function that closes its connection, as a browser does. */
async function setUp(t: TestContext) {
  const opens = t.mock.method(indexedDB, "open");
  const store = await openIndexedDB(t.name);
  const connection = (): IDBDatabase => opens.mock.calls.at(-1)!.result!.result;
  return { store, opens: opens.mock, cut: () => connection().close() };
}

test("a device goes on when the browser has closed its IndexedDB", async (t) => {
  const { store, cut } = await setUp(t);
  const device = await Device.open({ user: "alice", device: "d", store, dial: nowhere });
  t.after(() => device.close());
  for (const payload of ["a", "b", "c"]) {
    await device.send("room", { payload });
    cut();
  }
  assert.equal((await store.scan("o", "p")).length, 3);
  assert.deepEqual((await until(device.outbox.bind(device), () => true)).map(textOf), ["a", "b", "c"]);
});

test("transactions that find the connection closed share a new one", async (t) => {
  const { store, opens, cut } = await setUp(t);
  cut();
  await Promise.all([put(store, "a"), put(store, "b")]);
  assert.deepEqual([await keys(store), opens.callCount()], [["a", "b"], 2]);
});

test("a transaction that was lost with its connection is made again, but only once", async (t) => {
  const { store } = await setUp(t);
  const lost = new DOMException("Connection to Indexed Database server lost", "UnknownError");
  const puts = t.mock.method(IDBObjectStore.prototype, "put").mock;
  puts.mockImplementationOnce(() => assert.fail(lost));
  await put(store, "a");
  puts.mockImplementation(() => assert.fail(lost));
  await assert.rejects(put(store, "b"), { reason: "STORE", cause: lost });
  assert.deepEqual(await keys(store), ["a"]);
});

for (const madeAnew of [false, true]) {
  test(`data that was cleared is noticed, ${madeAnew ? "also in a new database" : "and none is made"}`, async (t) => {
    const { store, cut } = await setUp(t);
    await put(store, "a");
    cut();
    await done(indexedDB.deleteDatabase(t.name));
    const other = madeAnew ? await openIndexedDB(t.name) : undefined;
    await assert.rejects(put(store, "b"), { reason: "STORE", message: /cleared/ });
    await assert.rejects(keys(store), { reason: "STORE", message: /cleared/ });
    if (other) assert.deepEqual(await keys(other), []);
    else assert.ok((await indexedDB.databases()).every(({ name }) => name !== t.name));
  });
}

test("a database without the mark of its birth is opened, and opened again", async (t) => {
  const request = indexedDB.open(t.name, 1);
  request.onupgradeneeded = () => request.result.createObjectStore("records").put("a", "a");
  await done(request);
  const { store, cut } = await setUp(t);
  cut();
  assert.deepEqual(await keys(store), ["a"]);
});

test("a store that the app has closed stays closed", async (t) => {
  const { store } = await setUp(t);
  store.close();
  await assert.rejects(put(store, "a"), { reason: "STORE", message: /closed/ });
});
