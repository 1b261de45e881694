// The tasks that run in Hermes.

import { host } from "./bridge.js";
import "fast-text-encoding";
import { sha256 } from "@noble/hashes/sha2.js";
import { firstDifference, type Script } from "../../build/script.js";
import { Device, setCryptography, textOf, webSocket } from "../../dist/index.js";
import { followAppState, openSQLite, type SQLiteModule } from "../../dist/native/index.js";

setCryptography({ sha256, randomBytes: (count) => new Uint8Array(count).map(() => Math.random() * 256) });

const sqlite: SQLiteModule = {
  async openDatabaseAsync(name) {
    const db = await host("open", name);
    return {
      execAsync: (sql) => host("sql", db, sql, []),
      runAsync: (sql, parameters) => host("sql", db, sql, parameters),
      getAllAsync: (sql, parameters) => host("sql", db, sql, parameters),
      closeAsync: () => host("close", db),
    };
  },
};

/** Returns the first difference of a conformance script. */
async function script(given: Script): Promise<string | undefined> {
  const store = await openSQLite(sqlite, given.name);
  return firstDifference(given, store).finally(() => store.close());
}

/** Has a push wake Ann's phone for Bob's answer, and returns what the phone then has. */
async function push(gateway: string): Promise<string[]> {
  const open = async (user: string) =>
    Device.open({ user, device: "phone", store: await openSQLite(sqlite, user), dial: webSocket(gateway) });
  const say = (device: Device, payload: string) => device.send("conv/1", { payload }).then(() => device.sync());
  const [ann, bob] = [await open("ann"), await open("bob")];
  await Promise.all([ann.sync(), bob.sync()]);
  const background = { currentState: "background", addEventListener: () => ({ remove() {} }) };
  const life = followAppState(ann, background, { graceMillis: 0 });
  await life.awake(() => say(ann, "High tide? 🌊"));
  await (await openSQLite(sqlite, "ann")).close(); // fails unless the lock is free
  await say(bob, "At six");
  const messages = await life.awake(() => ann.sync().then(() => ann.messages("conv/1")));
  await Promise.all([ann.close(), bob.logout()]);
  return messages.map(textOf);
}

const tasks = { script, push };
export type Tasks = typeof tasks;

function start(json: string): void {
  const { task, argument } = JSON.parse(json) as { task: keyof Tasks; argument: never };
  tasks[task](argument).then((result) => host("done", { result }), (error) => host("fail", `${error}\n${error.stack}`));
}

Object.assign(globalThis, { start });
