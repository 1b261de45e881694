import { longAgo, noRefusals, suspect, type State, type Tracked } from "./state.js";
import type { DeviceFrame, GatewayFrame, Problem } from "./wire.js";

/** In milliseconds. It follows a failure that names no time. */
export const defaultPause = 1000;

/** One request of each kind is under way at a time, except those of the outbox. */
export type RequestKind =
  | "subscribe" | "unsubscribe" | "count" | "verify" | "pull" | "ack stored" | "ack read" | "audience" | "outbox"
  | "select";

type Answered = (answer: GatewayFrame) => void | Promise<void>;

/** Link is the state of one connection. */
export class Link {
  lastId = 0;
  readonly waiting = new Map<number, Answered>();
  readonly busy = new Set<RequestKind>();
  /** The history is known. Nothing else is asked before. */
  greeted = false;
  /** The inbox has caught up. Nothing is listed before. */
  live = false;
  /** The list was asked for. */
  listed = false;
  pageToken = "";
  /** Has the announced of what the list has not shown yet. */
  unlisted = new Map<string, number>();
  /** When requests go on after a failure. */
  pausedUntil = longAgo;
  /** When the outbox goes on after a failure that concerns nothing else. */
  outboxPausedUntil?: number;
  /** When stored messages are acknowledged. */
  ackAt?: number;
  /** Counts the changes of the user's grants. */
  grants = 0;
  /** That of the welcome. If the cluster does not know tags yet, it is asked again at tagsAt. */
  knowsTags = false;
  tagsAt = longAgo;
  /** That of the welcome. acceptsWithheld is set by the first failure that needs it. */
  knowsWithheld = false;
  acceptsWithheld = false;
}

/** Listing is what a connection knows of dialogs. */
export interface Listing {
  /** The list comes by sync_dialogs. Otherwise the device tries that at retryAt, if ever. */
  dialogs: boolean;
  retryAt?: number;
  /** Asks for another sync, at syncAt or later. synced says that one has ended. */
  changed?: boolean;
  syncAt?: number;
  synced?: boolean;
  /** A sync is the first request. inboxFrom is where the inbox stood then. */
  resumes?: boolean;
  inboxFrom?: number;
  /** The device has asked where the inbox ends since the last sync. */
  inboxAsked?: boolean;
}

/** Sends a request. */
export function ask(r: State, kind: RequestKind, request: DeviceFrame, answered: Answered): void {
  const l = r.link!;
  const { grants } = l;
  l.busy.add(kind);
  l.waiting.set(++l.lastId, async (f) => {
    l.busy.delete(kind);
    await answered(f);
    if (l.grants !== grants) endRefusals(r); // a refusal may be older than the change
  });
  const accepts = l.acceptsWithheld && (request.sync ?? request.read) && { accept_withheld: true };
  r.out.frames.push({ id: String(l.lastId), ...request, ...accepts });
}

/** Holds all requests back after a failure, unless it is cured by accepting withheld messages. */
export function pause(r: State, p?: Problem): void {
  if (p?.title === "WITHHELD" && r.link!.knowsWithheld && !r.link!.acceptsWithheld) {
    r.link!.acceptsWithheld = true;
    return;
  }
  r.link!.pausedUntil = Math.max(r.link!.pausedUntil, r.now + (p?.retry_after_millis || defaultPause));
}

/** Is pause for the failure of an operation. A device that may not write for now can still read. */
export function pauseOutbox(r: State, p?: Problem): void {
  if (p?.title !== "RATE_LIMITED" && p?.title !== "CHECK_UNAVAILABLE") return pause(r, p);
  const until = r.now + (p.retry_after_millis || defaultPause);
  r.link!.outboxPausedUntil = Math.max(r.link!.outboxPausedUntil ?? longAgo, until);
}

/** Reports whether a failure may go away by itself. */
export function mayPass(p?: Problem): boolean {
  return !p || p.retry_after_millis !== undefined || (p.status ?? 0) >= 500 || p.status === 401;
}

/** Handles the failure of a request about one timeline, and reports whether it would only fail again. */
export function failedFor(r: State, t: Tracked, p?: Problem): boolean {
  if (p?.title === "DIVERGED") {
    suspect(t);
  } else if (p?.title === "HISTORY_CHANGED") {
    r.link!.greeted = false;
    pause(r, p);
  } else if (mayPass(p)) {
    pause(r, p);
  } else {
    r.emit({ kind: "refused", timeline: t.id, reason: p?.title ?? "" });
    return true;
  }
  return false;
}

/** Has the device try again all that the cluster has refused. */
export function endRefusals(r: State): void {
  const refusals = Object.keys(noRefusals) as (keyof typeof noRefusals)[];
  for (const t of r.timelines.values()) {
    if (refusals.some((name) => t[name])) Object.assign(r.change(t.id)!, noRefusals);
    // A refused list of participants counts as too long.
    if (t.audience?.tooMany) r.change(t.id)!.audience = { ...t.audience, tooMany: undefined };
  }
}
