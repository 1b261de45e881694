// The layout of the SQLite file.
//
// secure_delete overwrites a deleted row, but not the copies that SQLite has left behind while it balanced its B-tree.
// VACUUM would remove those, at the cost of the whole file. So no value enters the tree: each row is padded until all
// of its value is in overflow pages, which balancing does not touch.
//
// By SQLite's file format, a page of 512 bytes keeps the first 39 bytes of such a row, and each overflow page has 508
// more. The tree would also take the bytes of the last overflow page, unless these are more than 438.

import { DeviceError } from "../errors.js";
import { newer, type Batch } from "../store.js";

/** SQLiteDatabase is what this package needs of a connection. That of expo-sqlite has it. */
export interface SQLiteDatabase {
  /** Runs any number of statements. */
  execAsync(sql: string): Promise<void>;
  runAsync(sql: string, parameters: string[]): Promise<unknown>;
  /** Returns each row as an object with the names of its columns. */
  getAllAsync(sql: string, parameters: string[]): Promise<unknown[]>;
  closeAsync(): Promise<void>;
}

/** "TDMK" tells a store from the app's other databases. */
const applicationId = 0x54444d4b;
const layout = 1;

const bytesInTree = 39;
const overflowBytes = 508;
/** Leaves room for the row's header, which has at most 13 bytes. */
const lastOverflowBytes = 494;

/** Each call crosses to a native thread. Old versions of SQLite allow 999 parameters. */
const rowsPerStatement = 400;

const schema = `
  PRAGMA page_size = 512;
  PRAGMA auto_vacuum = FULL;
  BEGIN EXCLUSIVE;
  CREATE TABLE records (key TEXT PRIMARY KEY, head BLOB, value TEXT NOT NULL, tail BLOB);
  PRAGMA application_id = ${applicationId};
  PRAGMA user_version = ${layout};
  COMMIT`;

/** Creates the table in an empty file, and refuses a file with anything else. It only reads an existing store. */
export async function checkLayout(db: SQLiteDatabase): Promise<void> {
  const numberOf = async (sql: string) => Number(Object.values((await db.getAllAsync(sql, []))[0] as object)[0]);
  if ((await numberOf("PRAGMA application_id")) === applicationId) {
    if ((await numberOf("PRAGMA user_version")) > layout) throw newer();
  } else if ((await numberOf("PRAGMA schema_version")) === 0) {
    await db.execAsync(schema);
  } else {
    throw new DeviceError("INVALID_ARGUMENT", "the database has other data: give the store a file of its own");
  }
}

const hex = (unit: string): string => unit.charCodeAt(0).toString(16).padStart(4, "0");
const unitOf = (escape: string): string => String.fromCharCode(parseInt(escape.slice(1), 16));

// SQLite compares UTF-8, and a Store compares UTF-16. They agree on ASCII, and these escapes keep the order.
const encodeKey = (key: string): string => key.replace(/[^"-}]/g, (unit) => (unit < '"' ? "!" : "~") + hex(unit));
const decodeKey = (key: string): string => key.replace(/[!~].{4}/g, unitOf);

// On the way through native code a text ends at a NUL, and may lose half of a surrogate pair or a byte order mark.
const encodeValue = (value: string): string => value.replace(/[\0~\ud800-\udfff\ufeff]/g, (unit) => "~" + hex(unit));
const decodeValue = (value: string): string => value.replace(/~.{4}/g, unitOf);

/** Returns the records from first to last. */
export async function readRange(db: SQLiteDatabase, first: string, last: string): Promise<[string, string][]> {
  const sql = "SELECT key, value FROM records WHERE key BETWEEN ? AND ? ORDER BY key";
  const rows = (await db.getAllAsync(sql, [first, last].map(encodeKey))) as { key: string; value: string }[];
  return rows.map(({ key, value }) => [decodeKey(key), decodeValue(value)]);
}

function putStatement(rows: number): string {
  const overflow = `max(0, length(column1) - ${bytesInTree}) + length(CAST(column2 AS BLOB))`;
  const tail = `(${overflowBytes + lastOverflowBytes} - (${overflow}) % ${overflowBytes}) % ${overflowBytes}`;
  return `REPLACE INTO records
    SELECT column1, zeroblob(max(0, ${bytesInTree} - length(column1))), column2, zeroblob(${tail})
    FROM (VALUES ${Array(rows).fill("(?, ?)").join()})`;
}

/** Applies a batch within a transaction. */
export async function writeBatch(db: SQLiteDatabase, { deletes, puts }: Batch): Promise<void> {
  for (const range of deletes) await db.runAsync("DELETE FROM records WHERE key BETWEEN ? AND ?", range.map(encodeKey));
  const rows = Array.from(puts, ([key, value]) => [encodeKey(key), encodeValue(value)]);
  for (let from = 0; from < rows.length; from += rowsPerStatement) {
    const some = rows.slice(from, from + rowsPerStatement);
    await db.runAsync(putStatement(some.length), some.flat());
  }
}

/** Removes all records. Unlike the deletion of a range, it also clears the roots of the trees, which have keys. */
export const deleteAll = (db: SQLiteDatabase): Promise<void> => db.execAsync("DELETE FROM records");
