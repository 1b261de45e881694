// Does for a device's IndexedDB what main.go does for its bbolt store. It runs in the folder of a built package.
// STORE is a file with the database as IndexedDB shows it: version, object stores, keys and values.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { Device, openIndexedDB, Priority, Replica, textOf, webSocket } from "@tidemark/device";
import "fake-indexeddb/auto";
import WebSocket from "ws";

const [verb, file, gateway] = process.argv.slice(2);
const conversation = "conv/replayed";
const tagged = "conv/tagged/replayed";
const config = { user: "bob", device: "browser", maxAgeMillis: 100 * 365 * 24 * 3600_000 };
const name = "fixture";

const result = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

async function load({ version, stores }) {
  const request = indexedDB.open(name, version);
  request.onupgradeneeded = () => {
    for (const [storeName, records] of Object.entries(stores)) {
      const store = request.result.createObjectStore(storeName);
      for (const [key, value] of records) store.put(value, key);
    }
  };
  (await result(request)).close();
}

async function dump() {
  const db = await result(indexedDB.open(name));
  const stores = {};
  for (const storeName of db.objectStoreNames) {
    const store = db.transaction(storeName).objectStore(storeName);
    const [keys, values] = await Promise.all([result(store.getAllKeys()), result(store.getAll())]);
    const plain = (value) => typeof value === "string" || Number.isFinite(value);
    if (store.keyPath !== null || store.indexNames.length > 0 || !values.every(plain)) {
      throw new Error(`the dump cannot describe the object store ${storeName}`);
    }
    stores[storeName] = keys.map((key, i) => [key, values[i]]);
  }
  db.close();
  return { version: db.version, stores };
}

function until(device, met, timeline = conversation) {
  return new Promise((resolve, reject) => {
    let last;
    const timer = setTimeout(() => reject(new Error("the window stays at " + JSON.stringify(last))), 120_000);
    device.window(timeline, 0, 100, (window) => {
      last = window;
      if (!met(window)) return;
      clearTimeout(timer);
      resolve();
    });
  });
}

async function fill(device) {
  await device.follow(conversation, Priority.OnScreen);
  await until(device, (w) => w.messages.length >= 5 && !w.loading);
  await device.markRead(conversation, 5);
  await until(device, (w) => w.timeline.readAcked === 5);
  await device.follow(tagged, Priority.OnScreen);
  await until(device, (w) => w.messages.length >= 3 && !w.loading, tagged);
  await device.setOnline(false);
  await device.markTagRead(tagged, "thread/1", 2);
  await device.pin(conversation, true);
  await device.react(conversation, 5, "offline");
  await device.send(conversation, { payload: "offline 1", attributes: { a: "b" } });
  await device.send(conversation, { payload: "offline 2", type: "text/plain" });
}

function allSent({ pending, timeline }) {
  return pending.length === 0 && Boolean(timeline.pinned) === Boolean(timeline.dialog?.pinned);
}

async function windowOf(device, id, count) {
  let stop;
  const window = await new Promise((resolve) => (stop = device.window(id, 0, count, resolve)));
  stop();
  return window;
}

async function obey(device) {
  const verbs = {
    read: (id, seq) => device.markRead(id, seq),
    unread: (id, seq) => device.markUnread(id, seq),
    open: (id) => device.follow(id, Priority.OnScreen),
    online: (_, on) => device.setOnline(on === 1),
    burst: async (id, count) => {
      await device.setOnline(false);
      for (let i = 0; i < count; i++) await device.send(id, { payload: String(i) });
      await device.setOnline(true);
      await until(device, (w) => w.pending.length === 0, id);
    },
    clear: (id) => device.clear(id),
    hide: (id) => device.hide(id),
    mute: (id, on) => device.mute(id, on === 1),
  };
  for await (const line of createInterface({ input: process.stdin })) {
    const [id, command, number] = line.split(" ");
    if (command === "texts") {
      console.log((await windowOf(device, id, Number(number))).messages.map(textOf).join(""));
      continue;
    }
    await verbs[command]?.(id, Number(number));
    const t = (await windowOf(device, id, 0)).timeline;
    console.log(`read ${t?.read}, unread ${t?.unread}, muted ${Boolean(t?.muted)}, hidden ${Boolean(t?.hidden)}`);
  }
  await device.close();
}

if (existsSync(file)) await load(JSON.parse(readFileSync(file, "utf8")));
const store = await openIndexedDB(name);
if (verb === "show") {
  const replica = await Replica.open(store, config);
  const messages = {};
  for (const { id } of replica.timelines()) messages[id] = await replica.messages(id);
  console.log(JSON.stringify({ timelines: replica.timelines(), outbox: replica.outbox(), messages }));
} else if (verb === "obey") {
  await obey(await Device.open({ ...config, device: file, store, dial: webSocket(gateway, WebSocket) }));
} else {
  const device = await Device.open({ ...config, store, dial: webSocket(gateway, WebSocket) });
  await (verb === "fill" ? fill(device) : until(device, allSent));
  await device.close();
  writeFileSync(file, JSON.stringify(await dump()));
}
