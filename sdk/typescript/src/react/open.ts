import type { Device } from "../device.js";
import type { Unsubscribe } from "../engine.js";
import { useObserved } from "./observed.js";

/**
 * Opener opens a device. What it gives to `onClose` runs in reverse order after the device has closed, or has failed to
 * open. That is the place to close a store and to remove listeners.
 */
export type Opener = (onClose: (cleanup: () => unknown) => void) => Promise<Device>;

/** Opened has the device, or the reason why it did not open. It has neither until then. */
export interface Opened {
  device?: Device;
  error?: Error;
}

/** The devices that are still closing, by key. A store must not have two devices, even if a component is replaced. */
const closing = new Map<string, Promise<unknown>>();

/**
 * Keeps a device open while the component is mounted. `key` names the account: when it changes, the device closes and
 * the `open` of that render is called. Nothing is opened without a key, or on a server.
 */
export function useOpenDevice(key: string | null | undefined, open: Opener): Opened {
  return useObserved<Opened>({}, (observer) => (key ? keepOpen(key, open, observer) : undefined), [key]);
}

function keepOpen(key: string, open: Opener, observer: (opened: Opened) => void): Unsubscribe {
  const cleanups: (() => unknown)[] = [];
  let wanted = true;
  const cleanUp = async (): Promise<void> => {
    // No component is left to show a failure, and the other cleanups must still run.
    for (const cleanup of cleanups.splice(0).reverse()) await Promise.resolve().then(cleanup).catch(console.error);
  };
  const start = async (): Promise<void> => {
    await closing.get(key);
    if (!wanted) return; // as after the trial mount of StrictMode
    try {
      const device = await open((cleanup) => void cleanups.push(cleanup));
      cleanups.push(() => device.close());
      if (wanted) observer({ device });
    } catch (thrown) {
      await cleanUp();
      if (wanted) observer({ error: thrown instanceof Error ? thrown : new Error(String(thrown)) });
    }
  };
  const started = start();
  return () => {
    wanted = false;
    const closed = Promise.all([closing.get(key), started.then(cleanUp)]).then(() => {
      if (closing.get(key) === closed) closing.delete(key);
    });
    closing.set(key, closed);
  };
}
