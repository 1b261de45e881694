import { userOf } from "./encoding.js";
import { DeviceError } from "./errors.js";
import type { History } from "./wire.js";

/** Store keeps texts by keys, in the order of `<`. One account of one device has one. */
export interface Store {
  /** Returns the records from first to last, both included. */
  scan(first: string, last: string): Promise<[key: string, value: string][]>;
  /** Makes all of a batch durable, or nothing of it. */
  commit(batch: Batch): Promise<void>;
  close?(): void;
}

/** Releasable is a Store that ends the lock of its file at `suspend`. Only `resume` and `logout` take it again. */
export interface Releasable extends Store {
  release(): void | Promise<void>;
  reacquire(): void | Promise<void>;
}

/** Batch is one transaction. Deletes come first. */
export interface Batch {
  deletes: [first: string, last: string][];
  puts: Map<string, string>;
}

/** Migration adds to a batch what turns a store of one layout into the next. */
export type Migration = (store: Store, batch: Batch) => void | Promise<void>;

// A key is a letter and a name. No name has a control character.
export const accountKey = "a";
export const blocksKey = "b";
export const timelineKey = (id: string): string => "t" + id;
export const messageKey = (timeline: string, seq: number): string => `m${timeline}\x01${hex(seq)}`;
export const summaryKey = (timeline: string, seq: number): string => `s${timeline}\x01${hex(seq)}`;
export const shelfKey = (timeline: string, number: number): string => `i${timeline}\x01${hex(number)}`;
export const previewKey = (id: string): string => "p" + id;
export const outboxKey = (order: number): string => "o" + hex(order);

const hex = (n: number) => n.toString(16).padStart(16, "0");

/** Returns the values of the keys from first to last. Each is an object in JSON. */
export async function scanRecords<T>(store: Store, first: string, last: string): Promise<T[]> {
  return (await store.scan(first, last)).map(([key, value]) => {
    try {
      const record = JSON.parse(value);
      if (record?.constructor !== Object) throw new TypeError("no object");
      return record;
    } catch (cause) {
      throw corrupt(`the record ${JSON.stringify(key)} cannot be read`, cause);
    }
  });
}

/** Returns the error of a damaged store. */
export function corrupt(what: string, cause?: unknown): DeviceError {
  return new DeviceError("CORRUPT", "the local store is damaged: " + what, { cause });
}

/** Returns the error of a store that this version cannot read. */
export const newer = (): DeviceError => new DeviceError("NEWER", "the local store was written by a newer version");

/** Account is the record at accountKey. */
export interface Account {
  /** Counts the migrations that the store has had. */
  layout: number;
  reader: string;
  history: string;
  /** The random secret that salts are made from. The first salt creates it. */
  saltKey?: string;
  /** The whole list was read once. */
  listed?: boolean;
  /** A part of the inbox was skipped or trimmed, and the list has not been read since. */
  missed?: boolean;
  /** The conversations that the user has left by this device, the newest last. */
  quit?: string[];
  /** The history has changed since the list was compared with them. */
  restored?: boolean;
  /** That of the last sync of the dialogs, unless the whole list has to be read. */
  token?: string;
  /** The dialogs that the token covers and the device has dropped. */
  forgotten?: string[];
  /** When a sync last followed the inbox's cursor. */
  inboxMillis?: number;
  /** The last gateway knew tags. */
  mentions?: boolean;
  /** The last gateway and its cluster knew timers, collapsed threads, levels and blocks. */
  terms?: boolean;
  /** The cluster's clock minus the device's. */
  offsetMillis?: number;
  /** A SeqId of the inbox that the device's cursor may have although the stream stands before it. */
  inboxReached?: number;
  /** The readers whose store this was before it was adopted. */
  former?: string[];
}

/** Reads the account, or creates it. Each migration is one transaction with its number. */
export async function openAccount(
  store: Store, reader: string, migrations: Migration[], adoptCopy = false,
): Promise<Account> {
  const [found] = await scanRecords<Account>(store, accountKey, accountKey);
  const account = found ?? { layout: migrations.length, reader, history: "" };
  const saved = (): Batch => ({ deletes: [], puts: new Map([[accountKey, JSON.stringify(account)]]) });
  if (!found) await store.commit(saved());
  if (adoptCopy ? userOf(account.reader) !== userOf(reader) : account.reader !== reader) {
    throw new DeviceError("OTHER_ACCOUNT", "the local store belongs to another account: " + account.reader);
  }
  if (!(account.layout >= 0 && account.layout <= migrations.length)) throw newer();
  for (const migrate of migrations.slice(account.layout)) {
    account.layout++;
    const batch = saved();
    await migrate(store, batch);
    await store.commit(batch);
  }
  return account;
}

/** Removes everything from a store that is not in use, as a logout does. */
export const wipe = (store: Store): Promise<void> => store.commit({ deletes: [["", "\uffff"]], puts: new Map() });

/** Memory is a Store that forgets everything with its page or process. */
export class Memory implements Store {
  readonly #values = new Map<string, string>();
  /** Sorted. */
  readonly #keys: string[] = [];

  async scan(first: string, last: string): Promise<[string, string][]> {
    return this.#keys.slice(this.#place(first), this.#place(last + "\0")).map((key) => [key, this.#values.get(key)!]);
  }

  async commit(batch: Batch): Promise<void> {
    for (const [first, last] of batch.deletes) {
      const from = this.#place(first);
      for (const key of this.#keys.splice(from, this.#place(last + "\0") - from)) this.#values.delete(key);
    }
    for (const [key, value] of batch.puts) {
      if (!this.#values.has(key)) this.#keys.splice(this.#place(key), 0, key);
      this.#values.set(key, value);
    }
  }

  /** Returns the number of keys before one. */
  #place(key: string): number {
    let low = 0;
    for (let high = this.#keys.length; low < high; ) {
      const middle = (low + high) >>> 1;
      if (this.#keys[middle]! < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Returns a history as an account has it. */
export const formatHistory = (h?: History): string => `${h?.cluster_id ?? ""}/${h?.epoch ?? 0}`;

/** Returns the history of an account, if it names a cluster. */
export function historyOf({ history }: Account): History | undefined {
  const [, cluster_id, epoch] = /^(.+)\/(\d+)$/s.exec(history) ?? [];
  return cluster_id ? { cluster_id, epoch: Number(epoch) } : undefined;
}
