import { asDeviceError, DeviceError } from "../errors.js";
import { need } from "../platform.js";
import { corrupt, type Batch, type Store } from "../store.js";
import { checkLayout, deleteAll, readRange, writeBatch, type SQLiteDatabase } from "./records.js";

/** SQLiteModule is what this package needs of expo-sqlite. Each call must return a connection of its own. */
export interface SQLiteModule {
  openDatabaseAsync(name: string, options: { useNewConnection: boolean }, directory?: string): Promise<SQLiteDatabase>;
}

/** SQLiteStore is a Store in one file. When a commit resolves, no file has the values that it deleted or replaced. */
export interface SQLiteStore extends Store {
  /** Closes the file after the calls before it, which ends the lock. */
  release(): Promise<void>;
  /** Opens and locks the file again. After a failure it may be repeated. */
  reacquire(): Promise<void>;
  /** Is `release` for good. */
  close(): Promise<void>;
}

/**
 * Opens or creates the store of one account, and locks it. It fails with STORE while another store has the file, with
 * CORRUPT if that is no database, and with NEWER.
 */
export async function openSQLite(sqlite: SQLiteModule, name: string, directory?: string): Promise<SQLiteStore> {
  need(sqlite?.openDatabaseAsync, "openDatabaseAsync", "pass the module expo-sqlite");
  if (typeof name !== "string" || !name) throw new DeviceError("INVALID_ARGUMENT", "name must be the name of a file");
  // By default expo-sqlite shares one connection, and so its lock and its transaction, among all who open a file.
  const store = new FileStore(() => sqlite.openDatabaseAsync(name, { useNewConnection: true }, directory));
  await store.reacquire();
  return store;
}

// A write-ahead log would keep deleted text until a checkpoint. This journal is empty after each commit.
const useJournal = "PRAGMA journal_mode = TRUNCATE";

// Without fullfsync, Apple's systems leave a commit in the drive's cache. The empty transaction takes the lock.
const settings = `
  PRAGMA locking_mode = EXCLUSIVE;
  ${useJournal};
  PRAGMA synchronous = FULL;
  PRAGMA fullfsync = ON;
  PRAGMA secure_delete = ON;
  PRAGMA temp_store = MEMORY;
  BEGIN EXCLUSIVE;
  COMMIT`;

const ignore = (): void => {};

class FileStore implements SQLiteStore {
  #db?: SQLiteDatabase;
  #closed = false;
  #last: Promise<unknown> = Promise.resolve();

  constructor(readonly connect: () => Promise<SQLiteDatabase>) {}

  scan(first: string, last: string): Promise<[string, string][]> {
    return this.#inTurn(() => readRange(this.#held(), first, last));
  }

  commit(batch: Batch): Promise<void> {
    const wipes = batch.puts.size === 0 && batch.deletes.some(([first, last]) => first === "" && last === "\uffff");
    return this.#inTurn(() => (wipes ? wipeFile(this.#held()) : transact(this.#held(), batch)));
  }

  release(): Promise<void> {
    return this.#inTurn(async () => {
      const db = this.#db;
      this.#db = undefined;
      await db?.closeAsync();
    });
  }

  reacquire(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#closed) throw this.#notHeld();
      if (this.#db) return;
      const db = await this.connect();
      try {
        await checkLayout(db);
        await db.execAsync(settings);
      } catch (error) {
        await db.closeAsync().catch(ignore);
        throw error;
      }
      this.#db = db;
    });
  }

  close(): Promise<void> {
    this.#closed = true;
    return this.release();
  }

  #held(): SQLiteDatabase {
    if (!this.#db) throw this.#notHeld();
    return this.#db;
  }

  #notHeld(): DeviceError {
    return new DeviceError("STORE", `the local store is ${this.#closed ? "closed" : "released"}`);
  }

  /** Runs one call at a time. On the same connection, a scan would see half of a transaction. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work).catch((error) => Promise.reject(explained(error)));
    this.#last = result.catch(ignore);
    return result;
  }
}

async function transact(db: SQLiteDatabase, batch: Batch): Promise<void> {
  try {
    await db.execAsync("BEGIN");
    await writeBatch(db, batch);
    await db.execAsync("COMMIT");
  } catch (error) {
    // On a full disk SQLite may have rolled back already. withTransactionAsync would report that instead of the cause.
    await db.execAsync("ROLLBACK").catch(ignore);
    throw error;
  }
}

/** The journal of a wipe is as large as the store. A user must be able to sign out without that much room. */
async function wipeFile(db: SQLiteDatabase): Promise<void> {
  try {
    await deleteAll(db);
  } catch {
    // Without the step over OFF, an older SQLite would keep writing to the journal's open file.
    await db.execAsync("PRAGMA journal_mode = OFF; PRAGMA journal_mode = MEMORY");
    await deleteAll(db).finally(() => db.execAsync(useJournal));
  }
}

/** The errors of expo-sqlite have SQLite's text on each platform, but no field with its code. */
function explained(cause: unknown): DeviceError {
  const text = String(cause);
  if (/malformed|not a database/.test(text)) return corrupt(text, cause);
  if (!text.includes("database is locked")) return asDeviceError(cause, "STORE");
  return new DeviceError("STORE", "the local store is locked: suspend or close the device that has it", { cause });
}
