import type { DeviceError } from "./errors.js";
import type { Interval } from "./intervals.js";
import type {
  DialogUpdate, MergingDraft, Operation, Priority, Stats, TimedDraft, Timeline, Usage, View, Window,
} from "./timeline.js";
import type { DeviceFrame, GatewayFrame, Message, SearchRequest, SearchResponse } from "./wire.js";

/**
 * Phase is what the connection does. "connecting" includes the pauses between attempts. "offline" follows
 * setOnline(false) or the browser's word, and holds while the device is suspended or read-only. "stopped" follows a
 * goodbye that says not to come again, until setOnline(true). "failed" follows close, or a store that cannot be read:
 * the device then does nothing more.
 */
export type Phase = "connecting" | "online" | "offline" | "stopped" | "failed";

/** Status is the state of the connection. */
export interface Status {
  phase: Phase;
  /** Why the last connection has ended, or the store's error. The reason is that of a DeviceError. */
  error?: { reason: string; message: string };
  /** What the gateway has last said. */
  clusterAvailable: boolean;
  /** The gateway's clock minus the device's, in milliseconds. It is stored, and so known offline. */
  clockOffset: number;
  /** The true offset is within this many milliseconds of clockOffset. It is 0 until that was measured. */
  clockError: number;
  /**
   * The connection has version 2 of the protocol. A conversation that comes on the screen then brings the marks of its
   * readers as receipts, and later receipts too, without `watch`.
   */
  receiptsOnScreen?: boolean;
  /** The store has had the whole list of conversations once. An empty list then means that the user has none. */
  listLoaded?: boolean;
  /** This connection has brought what the device had missed. Live messages do not take that back. */
  caughtUp?: boolean;
  /** The device is between `suspend` and `resume`. */
  suspended?: boolean;
  /** The store takes no writes, and `error` says why. The device tries again by itself. */
  readOnly?: boolean;
}

export const firstStatus: Status = {
  phase: "connecting", clusterAvailable: false, clockOffset: 0, clockError: 0,
  listLoaded: false, caughtUp: false, suspended: false, readOnly: false,
};

/** Marks are the SeqIds up to which a user has a timeline on any device, and has read it. */
export interface Marks {
  delivered: number;
  read: number;
  /**
   * The first message that the marks cover, unless they cover all. Earlier messages were hidden from the user, or
   * marked as read by its join. A mark that covers no message is 0.
   */
  from?: number;
}

/** Wish is the arguments of a tab's watch. */
export type Wish = [presence: string[], receipts: string[]];

/** Refused gets the error of an observation that cannot be served. The observation has then ended. */
export type Refused = (error: DeviceError) => void;

/** Unsubscribe ends an observation. No call of the observer follows. */
export type Unsubscribe = () => void;

/** Handler is a consumer of entries. */
export type Handler = (entry: Message) => void | Promise<void>;

/** Commands are the calls of a Device that can be passed to another tab. */
export interface Commands {
  submit(draft: TimedDraft | MergingDraft): void;
  /** These two are submit, under the names that tabs of release 0.6 use for a timer and for an edit that merges. */
  submitTimed(draft: TimedDraft): void;
  submitMerging(draft: MergingDraft): void;
  retry(timeline: string, id: string): void;
  discard(timeline: string, id: string): void;
  /** The holder adds `tab`, here and to the other wishes. */
  follow(timeline: string, priority: Priority, tab?: string): void;
  /** Is follow, unless the timeline was forgotten meanwhile. */
  followAgain(timeline: string, priority: Priority, tab?: string): void;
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
  watch(presence: string[], receipts: string[], tab?: string): void;
  call(request: DeviceFrame, unanswered?: boolean): GatewayFrame;
  setOnline(online: boolean): void;
  search(request: SearchRequest): SearchResponse;
  evict(timeline: string): void;
  usage(): Usage;
  stats(): Stats;
  messages(timeline: string, within?: Interval): Message[];
  logout(): void;
}

/** LiveQuery is a Query of what is never stored. */
export type LiveQuery = { of: "presence"; users: string[] } | { of: "typing" | "receipts" | "shown"; timeline: string };

/** Query is what an observer looks at. */
export type Query =
  | { of: "status" | "outbox" | "timelines" | "blocks" | "synced" }
  | { of: "timelines"; totals: true }
  | ({ of: "window"; timeline: string; last: number } & View)
  | LiveQuery;

/** Results has the type of each query's result. */
export interface Results {
  status: Status;
  outbox: Operation[];
  timelines: Timeline[];
  window: Window;
  blocks: string[];
  presence: Record<string, number>;
  typing: string[];
  /** It is undefined until this engine has learnt something. */
  receipts: Record<string, Marks> | undefined;
  shown: void;
  /** It comes once. */
  synced: void;
}

/** Engine does the work of a Device, in this tab or by way of another one. */
export interface Engine {
  readonly clockOffset: number;
  run<C extends keyof Commands>(command: C, ...args: Parameters<Commands[C]>): Promise<ReturnType<Commands[C]>>;
  /** Without `refused`, a refusal is thrown. */
  observe<Q extends Query>(query: Q, observer: (result: Results[Q["of"]]) => void, refused?: Refused): Unsubscribe;
  consume(prefix: string, handle: Handler): void;
  close(): Promise<void>;
  suspend?(): Promise<void>;
  resume?(): Promise<void>;
}
