// A message disappears as its user was promised when writing it, whatever the conversation's timer is by the time
// that the cluster gets it. A message without that promise gets the cluster's timer: a device cannot know that nobody
// has turned one on.

import { millisOf, seqOf } from "../../encoding.js";
import { takesTimer, type Prepared } from "../../operation.js";
import { earlier } from "../../terms.js";
import { timerOf, type Operation } from "../../timeline.js";
import type { AppendRequest, GatewayFrame, Message } from "../../wire.js";
import type { Tracked } from "../ledger/tracked.js";

/** Gives a new append the timer that the user sees. Without a dialog, nothing keeps that up to date. */
export function giveTimer(t: Tracked, op: Prepared): void {
  if (takesTimer(op) && t.dialog?.exists) op.timerSeconds ??= t.timerSeconds || undefined;
}

/** Returns the terms of an operation for its request. */
export function timerFields(op: Operation): AppendRequest {
  return op.expiresAt ? { expires_at: op.expiresAt } : { timer_seconds: op.timerSeconds };
}

/** Notes when the cluster has a message expire, if ever. */
export function fixExpiry(op: Prepared, at?: string): void {
  if (!at) return;
  op.expiresAt = at;
  op.expiresMillis = earlier(op.expiresMillis, millisOf(at));
}

/** Returns the expiry that follows from the answer to an append, if any. */
export function expiryIn({ append, echo }: GatewayFrame, op: Operation): string | undefined {
  const at = append?.server_time;
  if (!at || op.expiresAt || !op.timerSeconds) return echo?.expires_at;
  // The fraction of the second is copied, because a Date would round it.
  return new Date(millisOf(at) + 1000 * op.timerSeconds).toISOString().slice(0, 19) + at.slice(19);
}

/** Gives the append that repeats a lost message the terms of that message. */
export function keepTimer(t: Tracked, op: Prepared, m: Message): void {
  if (!takesTimer(op) || m.expires_at) return;
  if (seqOf(m) > (t.termless ?? 0) && t.timerSeconds !== undefined) op.timerSeconds = 0;
  else op.timerSeconds = timerOf(t) || undefined; // it may have been timed, and must not last then
}
