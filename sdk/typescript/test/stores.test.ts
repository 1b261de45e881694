import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { Device, Memory, openIndexedDB, Replica, textOf, wipe, type Migration, type Store } from "@tidemark/device";
import { Player, type Script } from "./script.js";
import { nowhere, scripts, until } from "./support.js";

const alice = { user: "alice", device: "phone" };
const dump = (store: Store) => store.scan("", "\uffff");
const put = (store: Store, key: string, value: string) => store.commit({ deletes: [], puts: new Map([[key, value]]) });
const kinds = { Memory: async () => new Memory(), IndexedDB: () => openIndexedDB(crypto.randomUUID()) };

/** Plays a script to its end. */
async function play(script: Script, store: Store): Promise<void> {
  const player = await new Player(script, store).open();
  for (const step of script.steps) await player.play(step).catch((error) => assert.ok(step.fails, error));
}

for (const [kind, open] of Object.entries<() => Promise<Store>>(kinds)) {
  describe(kind, () => {
    test("scans in order with both ends, and deletes before it puts", async () => {
      const store = await open();
      for (const key of ["d", "b", "a", "c", "bb"]) await put(store, key, key);
      await store.commit({ deletes: [["b", "c"], ["z", "a"]], puts: new Map([["c", "new"]]) });
      assert.deepEqual(await store.scan("a", "d"), [["a", "a"], ["c", "new"], ["d", "d"]]);
      assert.deepEqual(await store.scan("d", "a"), []);
    });

    test("a corrupt store is refused, and works again after a wipe", async () => {
      const damage = [["a", "{"], ["troom", "null"], ["troom", '{"id":"room"}'], ["o1", '{"timeline":"x"}']] as const;
      for (const [key, value] of damage) {
        const store = await open();
        await put(store, key, value);
        await assert.rejects(Replica.open(store, alice), { reason: "CORRUPT" });
        await wipe(store);
        await Replica.open(store, alice);
      }
    });

    test("a message that the store has lost fails the device", async () => {
      const store = await open();
      await play(scripts().find((s) => s.name === "shuffled-pushes-cost-no-pull")!, store);
      const [key] = (await store.scan("m", "n"))[0]!;
      await store.commit({ deletes: [[key, key]], puts: new Map() });
      const device = await Device.open({ ...alice, store, dial: nowhere });
      await assert.rejects(device.messages(key.slice(1, -17)), { reason: "CORRUPT" });
      await until(device.status.bind(device), (s) => s.phase === "failed" && s.error?.reason === "CORRUPT");
    });

    test("each migration runs once, even if a later one fails; an app with fewer is refused", async () => {
      const store = await open();
      const add = (mark: string): Migration => async (from, batch) =>
        void batch.puts.set("x", ((await from.scan("x", "x"))[0]?.[1] ?? "") + mark);
      await Replica.open(store, { ...alice, migrations: [add("0")] });
      const failing = () => Promise.reject(new Error("killed"));
      await assert.rejects(Replica.open(store, { ...alice, migrations: [add("0"), add("1"), failing] }), /killed/);
      await Replica.open(store, { ...alice, migrations: [add("0"), add("1"), add("2")] });
      assert.deepEqual(await store.scan("x", "x"), [["x", "12"]]);
      await assert.rejects(Replica.open(store, alice), { reason: "NEWER" });
    });

    test("two accounts live side by side, and a logout wipes one", async () => {
      const stores = { alice: await open(), bob: await open() };
      const start = (user: "alice" | "bob") => Device.open({ user, device: "d", store: stores[user], dial: nowhere });
      const [a, b] = [await start("alice"), await start("bob")];
      await Promise.all([a.send("room", { payload: "a" }), b.send("room", { payload: "b" }), a.logout(), b.close()]);
      assert.deepEqual(await dump(stores.alice), []);
      await assert.rejects(Replica.open(stores.bob, alice), { reason: "OTHER_ACCOUNT" });
      const again = await start("bob");
      assert.deepEqual((await until(again.outbox.bind(again), () => true)).map(textOf), ["b"]);
      await again.close();
    });
  });
}

test("an IndexedDB transaction that is killed at any write leaves nothing", async (t) => {
  let writesLeft = Infinity;
  let kills = 0;
  t.mock.method(IDBTransaction.prototype, "commit", () => {}); // after it, only the browser could abort
  for (const method of ["put", "delete"] as const) {
    const write: (key: never) => IDBRequest = IDBObjectStore.prototype[method];
    t.mock.method(IDBObjectStore.prototype, method, function (this: IDBObjectStore, ...args: [never]) {
      const killed = writesLeft-- === 0;
      if (killed && kills++ % 2) throw new DOMException("no room", "QuotaExceededError");
      const request = write.apply(this, args);
      if (killed) request.onsuccess = () => this.transaction.abort();
      return request;
    });
  }
  for (const script of scripts()) {
    const [store, model] = [await kinds.IndexedDB(), new Memory()];
    const commit: Store["commit"] = async (batch) => {
      for (let n = 0; n < batch.puts.size + batch.deletes.length; n++) {
        writesLeft = n;
        await assert.rejects(store.commit(batch), { reason: "STORE" });
        assert.deepEqual(await dump(store), await dump(model));
      }
      writesLeft = Infinity;
      await Promise.all([store.commit(batch), model.commit(batch)]);
    };
    await play(script, { scan: store.scan, commit });
    assert.deepEqual(await dump(store), await dump(model));
  }
  assert.ok(kills > 100);
});

test("after a kill at any commit, the store opens, and has all that was told or acknowledged", async () => {
  for (const script of scripts()) {
    const store = new Memory();
    const player = await new Player(script, store).open();
    let { device } = script;
    for (const step of script.steps) {
      const out = await player.play(step).catch(() => undefined);
      if (step.do === "open_copy") device = step.id!;
      const survivor = (await new Player({ ...script, device }, store).open()).replica;
      for (const t of survivor.timelines()) await survivor.messages(t.id);
      if (!out) continue;
      assert.deepEqual(survivor.timelines(), player.replica.timelines());
      assert.deepEqual(survivor.outbox().map((op) => op.id), player.replica.outbox().map((op) => op.id));
      for (const mark of out.frames.flatMap((f) => f.report?.marks ?? [])) {
        assert.ok(survivor.timeline(mark.timeline!)!.complete >= Number(mark.stored_seq_id ?? 0));
      }
      for (const item of out.frames.flatMap((f) => f.ack?.items ?? [])) {
        assert.ok(survivor.timeline(item.timeline!)!.complete >= Number(item.delivered_seq_id ?? 0));
      }
    }
  }
});

test("a full store fails the send, and leaves the device read-only", async (t) => {
  const device = await Device.open({ ...alice, store: await kinds.IndexedDB(), dial: nowhere });
  t.after(() => device.close());
  const cause = new DOMException("no room", "QuotaExceededError");
  t.mock.method(IDBObjectStore.prototype, "put", () => assert.fail(cause));
  await assert.rejects(device.send("room", {}), { reason: "STORE", cause });
  await until(device.status.bind(device), (s) => s.phase === "offline" && s.readOnly && /Quota/.test(s.error!.message));
});

test("IndexedDB commits strictly, and makes way for a newer version", async (t) => {
  const transaction = t.mock.method(IDBDatabase.prototype, "transaction");
  const store = await openIndexedDB("upgraded");
  await put(store, "x", "1");
  assert.deepEqual(transaction.mock.calls.at(-1)!.arguments, ["records", "readwrite", { durability: "strict" }]);
  await new Promise((opened) => (indexedDB.open("upgraded", 2).onsuccess = opened));
  await assert.rejects(put(store, "x", "2"), { reason: "NEWER" });
  await assert.rejects(openIndexedDB("upgraded"), { reason: "NEWER" });
});
