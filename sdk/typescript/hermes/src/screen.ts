// The part of the benchmark that runs both in Node and in a page.

import { Device, type Store, type Timeline, type Window } from "../../dist/index.js";

export { openIndexedDB } from "../../dist/index.js";

export const account = { user: "ann", device: "phone" };

/** Returns the milliseconds from opening a store until the list and the newest 50 messages are there. */
export async function firstScreen(open: () => Promise<Store>): Promise<number> {
  const began = performance.now();
  const store = await open();
  const device = await Device.open({ ...account, store, offline: true, dial: () => ({ send() {}, close() {} }) });
  const list = await new Promise<Timeline[]>((resolve) => device.timelines(resolve));
  const { messages } = await new Promise<Window>((resolve) => device.window(list[0]!.id, 0, 50, resolve));
  const millis = performance.now() - began;
  if (messages.length !== 50) throw new Error(`the window has ${messages.length} messages`);
  await device.close();
  await store.close?.();
  return millis;
}
