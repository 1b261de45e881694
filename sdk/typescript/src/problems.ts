import type { Problem } from "./wire.js";

/** In milliseconds. It follows a failure that names no time. */
export const defaultPause = 1000;

/** The reason of a request that was left out because an earlier one has failed. */
export const notAttempted = "NOT_ATTEMPTED";

/** Reports whether a failure may go away by itself. */
export function mayPass(p?: Problem): boolean {
  if (!p || p.title === notAttempted) return true;
  return p.retry_after_millis !== undefined || (p.status ?? 0) >= 500 || p.status === 401;
}

/** Reports whether a failure leaves the outcome open. Of those that name a time, only one does. */
export const mayHaveApplied = (p?: Problem): boolean =>
  !!p && mayPass(p) && (p.retry_after_millis === undefined || p.title === "OUTCOME_UNKNOWN");
