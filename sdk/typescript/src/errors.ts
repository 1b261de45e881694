/**
 * DeviceError is any failure of this package. Its reason is one of docs/errors.md, or one of these:
 * - CORRUPT, NEWER: the store is damaged, or was written by a newer version. `wipe` makes it usable again, and the
 *   cluster has everything but the outbox.
 * - OTHER_ACCOUNT: the store belongs to another user or device.
 * - STORE: the store has failed, for example because it is full. The cause says more.
 * - OFFLINE: there is no connection, or it has broken.
 * - CLOSED: the device was closed.
 * - UNSUPPORTED: the platform lacks something. The message says what, and how to supply it.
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
