import { asDeviceError, DeviceError } from "./errors.js";
import { need } from "./platform.js";
import { newer, type Store } from "./store.js";

const records = "records";

// The keys of a Store are texts. These are not, so no scan returns them and no wipe removes them.
/** Has a mark that tells a database from a later one of the same name. A database may lack the mark. */
const birthKey = 0;
/** Exists if the holder of a term must not use the store any more. */
const fenceKey = (term: string) => [term];

/** Term is the time for which one tab holds the store. It may end while that tab stands still and knows nothing. */
export interface Term {
  id: string;
  /** The other terms whose holders may still try to use the store. */
  rivals: string[];
  over: AbortSignal;
  end(): void;
}

/**
 * Opens or creates the IndexedDB of one account of one device. Only one Device at a time may use it: see `openShared`.
 * If the browser closes the connection, the store opens it again. If the data is gone by then, or if another page
 * upgrades or deletes the database, the store fails from then on.
 */
export function openIndexedDB(name: string): Promise<Required<Store>> {
  return openForTerm(name);
}

/** Is `openIndexedDB`. With a term, each later transaction of a rival fails, as do its own when the term is over. */
export async function openForTerm(name: string, term?: Term): Promise<Required<Store>> {
  const database = new Database(name, term);
  await database.open();
  return {
    async scan(first, last) {
      if (last < first) return [];
      const range = IDBKeyRange.bound(first, last);
      const [keys, values] = await database.transact("readonly", (s) => [s.getAllKeys(range), s.getAll(range)]);
      const found = values!.result;
      return keys!.result.map((key, i) => [key as string, found[i]]);
    },
    commit: (batch) =>
      database.transact("readwrite", (store) => {
        for (const [first, last] of batch.deletes) if (first <= last) store.delete(IDBKeyRange.bound(first, last));
        for (const [key, value] of batch.puts) store.put(value, key);
      }),
    close: () => database.end(),
  };
}

const cleared = () => new DeviceError("STORE", "the browser has cleared the local store");

/** A closed connection refuses new transactions with the first of these, and aborts the others with the rest. */
const closedErrors = ["InvalidStateError", "AbortError", "UnknownError"];

/** Database is one connection to an IndexedDB after the other. */
class Database {
  #db?: IDBDatabase;
  #birth: unknown;
  #reopening?: Promise<void>;
  #ended?: DeviceError;

  constructor(readonly name: string, readonly term?: Term) {}

  async open(): Promise<void> {
    try {
      this.#birth = await this.#connect();
      if (!this.term) return;
      const { rivals } = this.term;
      await this.#attempt("readwrite", (store) => {
        store.delete(IDBKeyRange.lowerBound([]));
        for (const rival of rivals) store.put("", fenceKey(rival));
      });
    } catch (error) {
      throw this.end(asDeviceError(error, "STORE"));
    }
  }

  /** Closes the database for good, and returns the first reason for that. */
  end(why = new DeviceError("STORE", "the local store is closed")): DeviceError {
    this.#db?.close();
    return (this.#ended ??= why);
  }

  /** Runs a transaction, and once more if the connection was lost. A batch that is applied twice changes nothing. */
  transact<T>(mode: IDBTransactionMode, fill: (store: IDBObjectStore) => T): Promise<T> {
    return this.#attempt(mode, fill)
      .catch(async (error) => {
        if (this.#ended || !closedErrors.includes(error?.name)) throw error;
        await (this.#reopening ??= this.#reopen().finally(() => (this.#reopening = undefined)));
        return this.#attempt(mode, fill);
      })
      .catch((error) => Promise.reject(this.#ended ?? asDeviceError(error, "STORE")));
  }

  async #reopen(): Promise<void> {
    this.#db!.close();
    if ((await this.#connect()) !== this.#birth) this.end(cleared());
  }

  /** Returns the mark of the database's birth. Only the first connection may create one. */
  async #connect(): Promise<unknown> {
    const request = need(globalThis.indexedDB, "IndexedDB", "pass a store of your own").open(this.name, 1);
    const db = await new Promise<IDBDatabase>((resolve, reject) => {
      request.onupgradeneeded = () => {
        if (!this.#db) return void request.result.createObjectStore(records).put(Math.random(), birthKey);
        this.end(cleared());
        request.transaction!.abort();
      };
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error?.name === "VersionError" ? this.end(newer()) : request.error);
    });
    db.onversionchange = ({ newVersion }) => this.end(newVersion === null ? cleared() : newer());
    try {
      return (await inTransaction(db, "readonly", (store) => store.get(birthKey))).result;
    } finally {
      this.#db = db;
      if (this.#ended) db.close();
    }
  }

  async #attempt<T>(mode: IDBTransactionMode, fill: (store: IDBObjectStore) => T): Promise<T> {
    const { term } = this;
    if (this.#ended || term?.over.aborted) throw this.end();
    if (!term) return inTransaction(this.#db!, mode, fill);
    // A write must not wait for a look at the fence, so the database itself refuses it: add fails if the key exists.
    const key = fenceKey(term.id);
    let fences: IDBRequest<number> | undefined;
    try {
      const result = await inTransaction(this.#db!, mode, (store) => {
        if (mode === "readonly") {
          fences = store.count(key);
        } else {
          store.add("", key);
          store.delete(key);
        }
        return fill(store);
      });
      if (!fences?.result) return result;
    } catch (error) {
      if ((error as Error).name !== "ConstraintError") throw error;
    }
    term.end();
    throw this.end();
  }
}

/** Returns what `fill` has returned, when its requests are done. */
function inTransaction<T>(db: IDBDatabase, mode: IDBTransactionMode, fill: (store: IDBObjectStore) => T): Promise<T> {
  return new Promise((resolve, reject) => {
    // Without strict durability, a message could be acknowledged and then be lost with the power.
    const transaction = db.transaction(records, mode, { durability: "strict" });
    transaction.onabort = () => reject(transaction.error ?? "the transaction was aborted");
    try {
      const requests = fill(transaction.objectStore(records));
      transaction.oncomplete = () => resolve(requests);
      // Or it would wait for this page to see each result, and hold up all other tabs if the page is frozen before.
      transaction.commit?.();
    } catch (error) {
      reject(error);
      transaction.abort(); // or the requests before the exception would be committed
    }
  });
}
