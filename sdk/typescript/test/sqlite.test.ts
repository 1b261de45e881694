// These tests keep the file in memory. hermes/src/files.test.ts has those of locks, journals and crashes.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { test } from "node:test";
import { Memory, wipe, type Batch, type Store } from "@tidemark/device";
import { openSQLite, type SQLiteDatabase, type SQLiteModule } from "@tidemark/device/native";
import { root } from "./support.js";

/** Disk has one file, whose bytes are up to date while it is closed. */
class Disk implements SQLiteModule {
  db!: DatabaseSync;

  constructor(public bytes = Buffer.alloc(0)) {}

  async openDatabaseAsync(): Promise<SQLiteDatabase> {
    const db = (this.db = new DatabaseSync(":memory:"));
    if (this.bytes.length > 0) db.deserialize(this.bytes);
    const rowsOf = async (sql: string, parameters: string[]) => db.prepare(sql).all(...parameters);
    const closeAsync = async () => {
      try {
        this.bytes = Buffer.from(db.serialize());
      } finally {
        db.close();
      }
    };
    return { execAsync: async (sql) => void db.exec(sql), runAsync: rowsOf, getAllAsync: rowsOf, closeAsync };
  }
}

const seeded = (seed: number) => (below: number) => (seed = (seed * 48271) % 0x7fffffff) % below;
const times = <T>(length: number, make: (n: number) => T) => Array.from({ length }, (_, n) => make(n));
const batchOf = (puts: [string, string][], deletes: Batch["deletes"] = []): Batch => ({ deletes, puts: new Map(puts) });
const messages = (count: number) => batchOf(times(count, (n) => ["mconv/secret" + n, "x".repeat(300)]));
const dump = (store: Store) => store.scan("", "\uffff");

test("SQLite agrees with Memory on any keys and values", async () => {
  const units = [..."\0\x01 !\"'01a}~é\ue000\ufeff\uffff🌊", "\ud800", "~0041"];
  const random = seeded(1);
  const text = () => times(random(4), () => units[random(units.length)]).join("");
  const pair = (): [string, string] => [text(), text()];
  const [store, model] = [await openSQLite(new Disk(), "a"), new Memory()];
  for (let round = 0; round < 200; round++) {
    const batch = batchOf(times(1 + random(20), pair), times(random(2), pair));
    await Promise.all([store.commit(batch), model.commit(batch)]);
    const range = pair();
    assert.deepEqual(await store.scan(...range), await model.scan(...range));
  }
});

test("no deleted or replaced value stays in the file, however its rows have moved", async () => {
  const [disk, random] = [new Disk(), seeded(2)];
  const store = await openSQLite(disk, "a");
  const key = (n = random(1000)) => String(n).padEnd(n % 70, "k");
  const marksIn = (text: string) => new Set(text.match(/<\d+\.\d+>/g));
  for (let round = 0; round < 40; round++) {
    const value = (n: number) => `<${round}.${n}>é`.repeat(2 + random(n % 4 ? 8 : 120));
    await store.commit(batchOf(times(150, (n) => [key(), value(n)]), times(50, () => key()).map((k) => [k, k])));
    await store.release();
    await store.reacquire();
    assert.deepEqual(marksIn(disk.bytes.toString("latin1")), marksIn((await dump(store)).join()));
  }
});

test("the file shrinks, and a wipe leaves no key either", async () => {
  const disk = new Disk();
  const store = await openSQLite(disk, "a");
  const sizeAfter = async (commit: Promise<void>) => {
    await Promise.all([commit, store.release(), store.reacquire()]);
    return disk.bytes.length;
  };
  const full = await sizeAfter(store.commit(messages(1000)));
  assert.ok(full < 700_000);
  assert.ok((await sizeAfter(store.commit(batchOf([], [["m", "mconv/secret9"]])))) < full / 5);
  assert.ok((await sizeAfter(wipe(store))) <= 4096);
  assert.ok(!disk.bytes.includes("secret"));
});

test("a commit without room names the cause, and no scan sees a part of it", async () => {
  const disk = new Disk();
  const store = await openSQLite(disk, "a");
  await store.commit(batchOf([["a", "kept"]]));
  disk.db.exec("PRAGMA max_page_count = 700");
  const batch: Batch = { ...messages(1000), deletes: [["a", "a"]] };
  const failed = assert.rejects(store.commit(batch), { reason: "STORE", message: /disk is full/ });
  const scans = [];
  for (let n = 0; n < 20; n++) {
    scans.push(dump(store));
    await Promise.resolve(); // lets the commit take a step
  }
  for (const records of await Promise.all(scans)) assert.deepEqual(records, [["a", "kept"]]);
  await failed;
  disk.db.exec("PRAGMA max_page_count = 7000");
  await store.commit(batch);
  assert.equal((await dump(store)).length, 1000);
});

test("a file of layout 1 opens whole", async () => {
  const store = await openSQLite(new Disk(readFileSync(join(root, "test/fixtures/layout-1.sqlite"))), "a");
  assert.deepEqual(await dump(store), [["mconv/🌊\x011", "~é🌊\0"], ["x", ""]]);
});

test("a damaged, newer or foreign file is refused, and stays as it is", async () => {
  const fileAfter = (sql: string) => {
    const db = new DatabaseSync(":memory:");
    db.exec(sql);
    return Buffer.from(db.serialize());
  };
  const files = {
    CORRUPT: Buffer.alloc(2048, "no database"),
    NEWER: fileAfter("PRAGMA application_id = 0x54444d4b; PRAGMA user_version = 2"),
    INVALID_ARGUMENT: fileAfter("CREATE TABLE contacts (name)"),
  };
  for (const [reason, bytes] of Object.entries(files)) {
    const disk = new Disk(bytes);
    await assert.rejects(openSQLite(disk, "a"), { reason });
    assert.throws(() => disk.db.exec("SELECT 1"), /not open/);
    assert.deepEqual(disk.bytes, bytes);
  }
});

test("wrong calls name their cause", async () => {
  await assert.rejects(openSQLite("a" as never, "a"), /pass the module expo-sqlite/);
  await assert.rejects(openSQLite(new Disk(), ""), { reason: "INVALID_ARGUMENT" });
  const store = await openSQLite(new Disk(), "a");
  await store.release();
  await assert.rejects(dump(store), /is released/);
  await store.close();
  await assert.rejects(store.reacquire(), /is closed/);
});
