// Times the first screen on each store, with few and with many messages in the same conversations.

import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { chromium } from "playwright-core";
import { root } from "../../build/support.js";
import { chainDigest, initialDigest } from "../../dist/digest.js";
import { Memory, Priority, Replica, toBase64, type Message } from "../../dist/index.js";
import { openSQLite } from "../../dist/native/index.js";
import { Folder } from "./folder.js";
import { account, firstScreen } from "./screen.js";

declare const inPage: typeof import("./screen.js");

const conversations = 10;
const rounds = 31;

async function storeWith(count: number): Promise<Memory> {
  const store = new Memory();
  const replica = await Replica.open(store, account);
  await replica.connected(0);
  const content = { sender: "bob", payload: toBase64("x".repeat(100)), server_time: new Date().toISOString() };
  for (let n = 0; n < conversations; n++) {
    const timeline = "conv/" + n;
    const messages: Message[] = [];
    for (let seq = 1, digest = await initialDigest(timeline); seq <= count / conversations; seq++) {
      const m = { ...content, timeline, seq_id: String(seq), message_id: crypto.randomUUID() };
      digest = await chainDigest(digest, m);
      messages.push({ ...m, digest });
    }
    await replica.follow(0, timeline, Priority.Followed);
    while (messages.length > 0) await replica.receive(0, { messages: { messages: messages.splice(0, 100) } });
  }
  assert.equal((await store.scan("m", "n")).length, count);
  return store;
}

const stores = { few: await storeWith(1000), many: await storeWith(100_000) };

/** The two sizes take turns, so that the machine's other work slows both. */
async function compare(kind: string, measure: (name: keyof typeof stores) => Promise<number>): Promise<void> {
  const times = { few: [] as number[], many: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    for (const name of ["few", "many"] as const) times[name].push(await measure(name));
  }
  const median = (all: number[]) => all.sort((a, b) => a - b)[rounds >> 1]!;
  const [few, many] = [median(times.few), median(times.many)];
  const ratio = (many / few).toFixed(2);
  console.log(`${kind}: ${few.toFixed(1)} ms with 1,000 messages, ${many.toFixed(1)} ms with 100,000, ratio ${ratio}`);
}

const folder = new Folder();
// Without a profile, Chromium would keep IndexedDB in memory.
const executablePath = process.env.CHROMIUM ?? "/usr/bin/chromium";
const args = ["--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND"];
const browser = await chromium.launchPersistentContext(join(folder.path, "profile"), { executablePath, args });
try {
  const page = await browser.newPage();
  await page.route("**", (route) => route.fulfill({ contentType: "text/html", body: "" }));
  await page.goto("https://bench.test");
  const entryPoints = [join(root, "hermes/build/screen.js")];
  const { outputFiles } = buildSync({ entryPoints, bundle: true, write: false, globalName: "inPage" });
  await page.addScriptTag({ content: outputFiles[0]!.text });
  for (const [name, memory] of Object.entries(stores)) {
    const file = await openSQLite(folder, name);
    for (const records = await memory.scan("", "\uffff"); records.length > 0; ) {
      const some = records.splice(0, 5000);
      await file.commit({ deletes: [], puts: new Map(some) });
      await page.evaluate(async ({ name, json }) => {
        const store = await inPage.openIndexedDB(name);
        await store.commit({ deletes: [], puts: new Map(JSON.parse(json)) });
        store.close();
      }, { name, json: JSON.stringify(some) });
    }
    await file.close();
  }
  await compare("Memory", (name) => firstScreen(async () => stores[name]));
  await compare("SQLite", async (name) => {
    const db = await folder.openDatabaseAsync(name); // the start of its process would hide any difference
    return firstScreen(() => openSQLite({ openDatabaseAsync: async () => db }, name));
  });
  await compare("IndexedDB", (name) => page.evaluate((n) => inPage.firstScreen(() => inPage.openIndexedDB(n)), name));
  console.log(`SQLite's file with 100,000 messages: ${(statSync(join(folder.path, "many")).size / 1e6).toFixed(0)} MB`);
} finally {
  await browser.close();
  folder.remove();
}
