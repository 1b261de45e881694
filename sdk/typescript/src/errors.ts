import type { Problem } from "./wire.js";

/**
 * DeviceError is any failure of this package. Its reason is one of docs/errors.md, or one of these:
 * - CORRUPT, NEWER: the store is damaged, or was written by a newer version. `wipe` makes it usable again, and the
 *   cluster has everything but the outbox.
 * - OTHER_ACCOUNT: the store belongs to another user or device.
 * - STORE: the store has failed, for example because it is full. The cause says more.
 * - READ_ONLY: an earlier write has failed with STORE, and the store still takes none.
 * - SUSPENDED: the device waits for `resume`.
 * - OFFLINE: there is no connection, or it has broken.
 * - CLOSED: the device was closed.
 * - UNSUPPORTED: the platform, the gateway or another tab lacks something. The message says how to supply it.
 * - SIGNED_OUT: the app's `token` has thrown `SignedOut`.
 */
export class DeviceError extends Error {
  override readonly name = "DeviceError";

  constructor(readonly reason: string, message: string, options?: ErrorOptions) {
    super(message, options);
  }
}

/** SignedOut is what the app's `token` throws when there will be none. The device stops until `setOnline(true)`. */
export class SignedOut extends DeviceError {
  constructor(message = "the user is signed out") {
    super("SIGNED_OUT", message);
  }
}

/** Returns what was thrown as a DeviceError, with the given reason unless it has one. */
export function asDeviceError(thrown: unknown, reason: string): DeviceError {
  return thrown instanceof DeviceError ? thrown : new DeviceError(reason, String(thrown), { cause: thrown });
}

/** Returns the error of a device that was closed. */
export const closed = (): DeviceError => new DeviceError("CLOSED", "the device is closed");

/** Returns the error of a connection that is not there. */
export const offline = (why = "the device is not connected"): DeviceError => new DeviceError("OFFLINE", why);

/** Returns what was thrown in a form that can be passed to another tab. */
export function failureOf(thrown: unknown): { reason: string; message: string } {
  const { reason, message } = asDeviceError(thrown, "STORE");
  return { reason, message };
}

/** Returns a gateway's problem as an error. */
export const errorOf = (problem: Problem = {}): DeviceError =>
  new DeviceError(problem.title ?? "", `${problem.title}: ${problem.detail}`, { cause: problem });

/** Stands in for a handler of errors that the app has not given. */
export function raise(error: unknown): never {
  throw error;
}

/** Begins an observation, and gives what that throws to `refused`. */
export function unlessRefused<T>(begin: () => T, refused: (error: DeviceError) => void = raise): T | (() => void) {
  try {
    return begin();
  } catch (error) {
    refused(asDeviceError(error, "INVALID_ARGUMENT"));
    return () => {};
  }
}
