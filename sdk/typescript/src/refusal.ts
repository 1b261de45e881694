import { conflict, diverged, inherited, outdated, participantsChanged } from "./operation.js";
import type { Timeline } from "./timeline.js";

/** Explanation words a failure for the user. */
export interface Explanation {
  /** For apps that have their own texts. */
  cause:
    | "left" | "read-only" | "not-allowed" | "refused" | "conflict" | "gone" | "invalid" | "participants-changed"
    | "inherited" | "lost" | "outdated" | "unreachable" | "storage" | "signed-out" | "other";
  /** An English sentence without codes or addresses. For REFUSED it is the backend's. */
  text: string;
  /** Trying again may help. */
  retry: boolean;
}

const final = (cause: Explanation["cause"], text: string): Explanation => ({ cause, text, retry: false });
const open = (cause: Explanation["cause"], text: string): Explanation => ({ cause, text, retry: true });

const gone = final("gone", "The message or the conversation no longer exists.");
const unreachable = open("unreachable", "The server could not be reached.");
const storage = open("storage", "This device has no room to store it.");
const unusable = final("storage", "The data on this device cannot be read.");
const signedOut = final("signed-out", "You are signed out.");

const refusals = new Map(Object.entries({
  PERMISSION_DENIED: final("not-allowed", "You are not allowed to do this here."),
  REFUSED: open("refused", "This was not accepted."),
  INVALID_ARGUMENT: final("invalid", "This is too large, or not allowed in this form."),
  REDACTED: gone, MESSAGE_NOT_FOUND: gone, TIMELINE_NOT_FOUND: gone,
  GAVE_UP: unreachable, OFFLINE: unreachable, STORE: storage, READ_ONLY: storage, CORRUPT: unusable, NEWER: unusable,
  UNAUTHENTICATED: signedOut, CREDENTIALS_ENDED: signedOut, SIGNED_OUT: signedOut,
  [conflict]: open("conflict", "The message was changed meanwhile."),
  [diverged]: final("lost", "The server has lost the message that this refers to."),
  [inherited]: open("inherited", "This device was restored from a backup, in which this was not yet sent."),
  [outdated]: open("outdated", "A newer change has overtaken this."),
  [participantsChanged]: open("participants-changed", "The server was restored, and the members may have changed."),
}));

/**
 * Explains a failed operation, a DeviceError, or the event "refused". The timeline tells why a permission is missing.
 * No text reveals that another user has blocked this one.
 */
export function refusalOf({ reason, detail }: { reason: string; detail?: string }, t?: Timeline): Explanation {
  const known = refusals.get(reason) ?? open("other", "Something went wrong.");
  if (reason === "REFUSED" && detail) return { ...known, text: detail };
  if (reason !== "PERMISSION_DENIED") return known;
  if (t?.left) return final("left", "You are no longer in this conversation.");
  if (t?.role === "reader") return final("read-only", "You can only read this conversation.");
  return t?.direct ? { ...known, text: "This cannot be delivered." } : known;
}
