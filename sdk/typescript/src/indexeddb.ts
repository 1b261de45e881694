import { asDeviceError, type DeviceError } from "./errors.js";
import { newer, type Store } from "./store.js";

const records = "records";

/**
 * Opens or creates the IndexedDB of one account of one device. Only one Device at a time may use it: see `openShared`.
 * If another page upgrades or deletes the database, the store makes way and fails from then on.
 */
export async function openIndexedDB(name: string): Promise<Required<Store>> {
  const db = await new Promise<IDBDatabase>((resolve, reject) => {
    const request = indexedDB.open(name, 1);
    request.onupgradeneeded = () => request.result.createObjectStore(records);
    request.onsuccess = () => resolve(request.result);
    request.onerror = () =>
      reject(request.error?.name === "VersionError" ? newer() : asDeviceError(request.error, "STORE"));
  });
  let replaced: DeviceError | undefined;
  db.onversionchange = ({ newVersion }) => {
    if (newVersion !== null) replaced = newer();
    db.close();
  };

  // Without strict durability, a message could be acknowledged and then be lost with the power.
  const transact = <T>(mode: IDBTransactionMode, fill: (store: IDBObjectStore) => T) =>
    new Promise<T>((resolve, reject) => {
      const transaction = db.transaction(records, mode, { durability: "strict" });
      transaction.onabort = () => reject(transaction.error ?? "the transaction was aborted");
      try {
        const requests = fill(transaction.objectStore(records));
        transaction.oncomplete = () => resolve(requests);
      } catch (error) {
        reject(error);
        transaction.abort(); // or the requests before the exception would be committed
      }
    }).catch((error) => Promise.reject(replaced ?? asDeviceError(error, "STORE")));

  return {
    async scan(first, last) {
      if (last < first) return [];
      const range = IDBKeyRange.bound(first, last);
      const [keys, values] = await transact("readonly", (s) => [s.getAllKeys(range), s.getAll(range)] as const);
      const found = values.result;
      return keys.result.map((key, i) => [key as string, found[i]]);
    },
    commit: (batch) =>
      transact("readwrite", (store) => {
        for (const [first, last] of batch.deletes) if (first <= last) store.delete(IDBKeyRange.bound(first, last));
        for (const [key, value] of batch.puts) store.put(value, key);
      }),
    close: () => db.close(),
  };
}
