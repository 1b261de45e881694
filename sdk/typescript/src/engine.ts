import type { Interval } from "./intervals.js";
import type { DialogUpdate, Operation, Priority, Stats, TimedDraft, Timeline, Window } from "./timeline.js";
import type { DeviceFrame, GatewayFrame, Message } from "./wire.js";

/**
 * Phase is what the connection does. "connecting" includes the pauses between attempts. "offline" follows
 * setOnline(false) or the browser's word. "stopped" follows a goodbye that says not to come again, until
 * setOnline(true). "failed" follows an error of the store, or close: the device then does nothing more.
 */
export type Phase = "connecting" | "online" | "offline" | "stopped" | "failed";

/** Status is the state of the connection. */
export interface Status {
  phase: Phase;
  /** Why the last connection has ended, or the store's error. The reason is that of a DeviceError. */
  error?: { reason: string; message: string };
  /** What the gateway has last said. */
  clusterAvailable: boolean;
  /** The gateway's clock minus the device's, in milliseconds. */
  clockOffset: number;
  /** The true offset is within this many milliseconds of clockOffset. It is 0 until that was measured. */
  clockError: number;
  /**
   * The connection has version 2 of the protocol. A conversation that comes on the screen then brings the marks of its
   * readers as receipts, and later receipts too, without `watch`.
   */
  receiptsOnScreen?: boolean;
}

/** Unsubscribe ends an observation. No call of the observer follows. */
export type Unsubscribe = () => void;

/** Handler is a consumer of entries. */
export type Handler = (entry: Message) => void | Promise<void>;

/** Commands are the calls of a Device that can be passed to another tab. */
export interface Commands {
  submit(draft: TimedDraft): void;
  /** Is submit under a name that a tab of an older version does not answer. That would drop the draft's timer. */
  submitTimed(draft: TimedDraft): void;
  retry(timeline: string, id: string): void;
  discard(timeline: string, id: string): void;
  follow(timeline: string, priority: Priority): void;
  load(timeline: string, wanted: Interval): void;
  markRead(timeline: string, seq: number): void;
  markMainRead(timeline: string, seq: number): void;
  setFollowing(timeline: string, root: number, following: boolean): void;
  setBlocked(user: string, blocked: boolean): void;
  markUnread(timeline: string, seq: number): void;
  markTagRead(timeline: string, tag: string, seq: number): void;
  clear(timeline: string): void;
  hide(timeline: string): void;
  updateDialog(timeline: string, update: DialogUpdate): void;
  forget(timeline: string): void;
  watch(presence: string[], receipts: string[]): void;
  /** A tab of an older version ignores `unanswered`, and waits for the answer. */
  call(request: DeviceFrame, unanswered?: boolean): GatewayFrame;
  setOnline(online: boolean): void;
  stats(): Stats;
  messages(timeline: string, within?: Interval): Message[];
  logout(): void;
}

/** Query is what an observer looks at. */
export type Query =
  | { of: "status" | "outbox" | "timelines" | "blocks" }
  | { of: "timelines"; totals: true }
  | { of: "window"; timeline: string; last: number; count: number; tag?: string; withoutReplies?: boolean };

/** Results has the type of each query's result. */
export interface Results {
  status: Status;
  outbox: Operation[];
  timelines: Timeline[];
  window: Window;
  blocks: string[];
}

/** Engine does the work of a Device, in this tab or by way of another one. */
export interface Engine {
  readonly clockOffset: number;
  run<C extends keyof Commands>(command: C, ...args: Parameters<Commands[C]>): Promise<ReturnType<Commands[C]>>;
  observe<Q extends Query>(query: Q, observer: (result: Results[Q["of"]]) => void): Unsubscribe;
  consume(prefix: string, handle: Handler): void;
  close(): Promise<void>;
}
