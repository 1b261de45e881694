import type { Device } from "../device.js";
import { asDeviceError, closed, DeviceError } from "../errors.js";

/** AppStateModule is what this package needs of React Native's AppState. */
export interface AppStateModule {
  readonly currentState: string | null | undefined;
  addEventListener(type: "change", listener: (state: string) => void): { remove(): void };
}

/** AppLifeOptions are the options of `followAppState`. */
export interface AppLifeOptions {
  /** How long the device may go on sending its outbox in the background; by default 2,000. */
  graceMillis?: number;
  /** Is called if the device cannot suspend or resume; by default console.warn. */
  onError?: (error: DeviceError) => void;
}

/** AppLife suspends and resumes one device. */
export interface AppLife {
  /**
   * Keeps the device resumed during some work, such as `device.sync()` after a push. In the background, the device is
   * suspended again before the last such call returns.
   */
  awake<T>(work: () => Promise<T>): Promise<T>;
  /** Removes the listener, and leaves the device as it is. */
  stop(): void;
}

type Suspendable = Pick<Device, "sync" | "suspend" | "resume">;

/** Another process, such as an extension of the app, may have the store for a moment. */
const retryMillis = 1000;

/** Suspends a device while the app is in the background, and resumes it when the user returns. */
export function followAppState(device: Suspendable, appState: AppStateModule, options: AppLifeOptions = {}): AppLife {
  const { graceMillis = 2000, onError = console.warn } = options;
  if (!Number.isInteger(graceMillis) || graceMillis < 0) {
    throw new DeviceError("INVALID_ARGUMENT", "graceMillis must be a whole number, and not negative");
  }
  let workers = 0;
  let stopped = false;
  let inBackground = false;
  let retry: ReturnType<typeof setTimeout> | undefined;

  // The device takes these two calls in order, and ignores a repeated one.
  const settle = async (): Promise<void> => {
    if (stopped) return;
    try {
      await (inBackground && workers === 0 ? device.suspend() : device.resume());
    } catch (thrown) {
      const error = asDeviceError(thrown, "STORE");
      if (stopped || error.reason === "CLOSED") return;
      clearTimeout(retry);
      if (!inBackground && error.reason === "STORE") retry = setTimeout(settle, retryMillis);
      onError(error);
    }
  };
  const awake = async <T>(work: () => Promise<T>): Promise<T> => {
    if (stopped) throw closed();
    workers++;
    try {
      await device.resume();
      return await work();
    } finally {
      workers--;
      await settle();
    }
  };
  const changed = (state: string | null | undefined): void => {
    // iOS says "inactive" while something covers the app for a moment.
    if (state !== (inBackground ? "active" : "background")) return;
    inBackground = !inBackground;
    clearTimeout(retry);
    // What is not sent in time stays in the outbox.
    if (inBackground && graceMillis > 0) awake(() => device.sync({ timeoutMillis: graceMillis })).catch(() => {});
    else void settle();
  };

  const subscription = appState.addEventListener("change", changed);
  changed(appState.currentState);
  const stop = (): void => {
    stopped = true;
    clearTimeout(retry);
    subscription.remove();
  };
  return { awake, stop };
}
