import type { Filter, TagCount } from "./filter.js";
import { Doubt, type OperationInternals, type TimelineInternals } from "./internals.js";
import type { Intervals } from "./intervals.js";
import type { Tally, Thread } from "./thread.js";
import type { NotificationLevel } from "./update.js";
import type { DeviceFrame, GatewayFrame, Message } from "./wire.js";

export type { Config, Stats, Usage } from "./config.js";
export type { Filter, TagCount } from "./filter.js";
export { Doubt, type Audience, type Changes, type Dialog, type Selection, type TagMark } from "./internals.js";
export { notificationLevels, type DialogUpdate, type NotificationLevel } from "./update.js";

/** Priority says how a timeline is kept up to date. */
export const Priority = {
  /** Its messages come by way of the inbox. Only the most active channels have a subscription. */
  Background: 0,
  /** It has a subscription. */
  Followed: 1,
  /** It is followed and pulled first, and waits less for a hole to close. */
  OnScreen: 2,
} as const;
export type Priority = (typeof Priority)[keyof typeof Priority];

/** Timeline is what a device knows of one timeline. All of it is stored in the same transaction as its messages. */
export interface Timeline extends TimelineInternals {
  id: string;
  priority: Priority;
  /** Those of the timeline. */
  attributes?: Record<string, string>;
  /** That of a participant. */
  role?: Role;
  /** The user has a dialog in it. */
  listed: boolean;
  /** The user was removed, or the conversation deleted. The device then asks nothing about it. */
  left?: boolean;
  /** The user has deleted it for itself, and no message has come since. */
  hidden?: boolean;
  /** The conversation is one of two users, where a block refuses messages. */
  direct?: boolean;
  /** The timer of new messages, or 0 if they last. It is absent until a cluster with timers has told it. */
  timerSeconds?: number;
  /** Replies count only in the threads that the user follows, and are no preview. */
  collapsedThreads?: boolean;
  /** The conversation has no fan-out. */
  channel?: boolean;
  /** Most reactions come only as counts. */
  quietReactions?: boolean;
  /** The allowed reactions, and how many one user may give to a message. Each is absent without a limit. */
  reactionKeys?: string[];
  reactionsPerUser?: number;

  /** The newest message that is neither silent nor expired. It need not be among the stored ones. */
  newest?: Message;
  /** The user has blocked the sender of newest. */
  newestBlocked?: boolean;
  /**
   * The preview with the outbox applied, if that changes it: the user's last pending or failed message, which has no
   * SeqId, or newest after a pending edit or recall. Only `Device.timelines` sets it.
   */
  pendingNewest?: Message;
  /** How many operations wait for retry or discard, if any. Only `Device.timelines` sets it. */
  failed?: number;
  /** The server time of the newest message, since 1970. */
  activityMillis: number;

  /** The SeqIds that are stored. None is below floor or above complete. */
  intervals: Intervals;
  /** The first SeqId that exists and that the user may see, as far as the device knows. */
  floor: number;
  /** The last entry that the device has dropped for its lifetime. */
  expired?: number;
  /** Where the app's stream of messages stands. It began at 0, or where the device first heard of the timeline. */
  complete: number;
  /** The highest SeqId that the device has heard of. There is a hole while it is above complete. */
  announced: number;
  /** The user's read mark. The cluster has delivered as the mark of this device. */
  read: number;
  delivered: number;

  /** Counts as the cluster does. While it is stale, the cluster has to be asked. */
  unread: number;
  stale: boolean;
  /** How many of the unread messages mention the user, and the oldest of them. Both are absent if none does. */
  unreadMentions?: number;
  nextMention?: number;
  /** How many of the unread messages are replies in collapsed threads, and up to 100 of those, the latest first. */
  unreadReplies?: number;
  unreadThreads?: Thread[];
  /** The counts without those replies, if threads are collapsed. */
  mainLine?: Tally;

  /** These are the user's settings, the same on all devices. Each is absent unless it is set. */
  muted?: boolean;
  /** The end of the mute, since 1970. */
  mutedUntilMillis?: number;
  /** What still notifies during the mute. */
  notificationLevel?: NotificationLevel;
  pinned?: boolean;
  /** A reminder that changes no count. */
  markedUnread?: boolean;
  /** The app's own. */
  dialogAttributes?: Record<string, string>;
}

/** The key of the attribute of a timeline that makes its messages disappear. Its value is a number of seconds. */
export const lifetimeAttribute = "tidemark.lifetime";

/** Bounds a lifetime and a timer. */
export const maxSeconds = 100 * 365 * 86_400;

const secondsIn = (text = "") => (/^[1-9]\d*$/.test(text) && Number(text) <= maxSeconds ? Number(text) : 0);

/** Returns after how many milliseconds the messages of a timeline disappear, or 0 if they stay. */
export function lifetimeOf(t: Pick<Timeline, "attributes">): number {
  return 1000 * secondsIn(t.attributes?.[lifetimeAttribute]);
}

/** Returns the seconds of the timer in a timeline's attributes, or 0. */
export const timerOf = (t: Timeline): number => secondsIn(t.attributes?.["tidemark.timer"]);

/** Returns the first SeqId that the app may see. */
export const firstOf = (t: Timeline): number => Math.max(t.floor, (t.expired ?? 0) + 1);

/** Summary is what later messages say of one message. */
export interface Summary {
  /** How many users have given each reaction, and whether the user is one of them. */
  reactions: { key: string; count: number; own: boolean }[];
  replies: TagCount;
  /** The user follows the message's collapsed thread. */
  following?: boolean;
}

/** Reports whether users can have a dialog in a timeline. Inboxes, settings and the cluster's own have none. */
export const hasDialogs = (id: string): boolean => !/^(inbox\/|settings\/|_)/.test(id);

/** The fields of a Timeline that may be absent. */
export const optionalFields = [
  "newest", "attributes", "role", "left", "joinedMillis", "hidden", "hiddenAt", "rewound", "cleared", "hiding",
  "audience", "clearedTo", "recalled", "unreached", "dropped", "leftAt", "lostAfterMillis", "bytes", "pruned",
  "muted", "mutedUntilMillis", "pinned", "markedUnread", "dialogAttributes", "dialog", "unsent", "attempted",
  "unreadMentions", "nextMention", "unsentTags", "selections", "expired", "expiredMillis",
  "collapsedThreads", "unreadReplies", "unreadThreads", "threads", "mainLine", "mainOnly", "unsentRead",
  "unsentFollows", "revived", "hiddenTo", "direct", "newestBlocked", "notificationLevel",
  "timerSeconds", "timers", "blanks", "blankMillis", "unsummed", "termless",
  "channel", "quietReactions", "reactionKeys", "reactionsPerUser", "quietRun", "conversation", "clearedIds",
  "withdrawn",
] as const;

/** Role is what a participant may do. */
export type Role = "reader" | "writer" | "moderator";

/** The key of the attribute that makes a message silent: it is unread to nobody, and no preview. */
export const silentAttribute = "tidemark.silent";

/** Returns a timeline whose stream of messages begins after a SeqId. */
export function newTimeline(id: string, after = 0): Timeline {
  return {
    id, priority: Priority.Background, intervals: [], floor: 1, complete: after, digest: "", announced: after,
    read: 0, readAcked: 0, delivered: after, unread: 0, counted: after, stale: false, consumed: after,
    activityMillis: 0, doubt: Doubt.NoDoubt, listed: false, fromNow: false,
  };
}

/** Kind is what an operation does. "leave" removes the user from the participants, and has no target or content. */
export type Kind = "append" | "edit" | "recall" | "leave";

/**
 * State is how far an operation has come.
 * - queued waits for its turn, and was certainly not applied.
 * - sending waits for its answer.
 * - sent is acknowledged by the cluster. It leaves the outbox when the timeline has it.
 * - rejected was not applied, and is not sent again unless the app says so.
 * - unknown may have been applied. It is sent again with the same id, unless it has a reason.
 */
export type State = "queued" | "sending" | "sent" | "rejected" | "unknown";

/** Operation is something that the user has done, from then until the timeline has it. */
export interface Operation extends OperationInternals {
  kind: Kind;
  /** The message id. */
  id: string;
  timeline: string;
  /** The SeqId that an edit or a recall is about, or 0. */
  target: number;
  type: string;
  /** In base64, as that of a message. */
  payload: string;
  attributes: Record<string, string>;
  /** In RFC 3339, or empty. */
  clientTime: string;
  /**
   * Has an edit or a recall rejected with REVISION_CONFLICT unless it is the revision of the message. That of a message
   * that was never revised is 0.
   */
  expectedRevision?: number;
  /** An append disappears so long after the cluster has taken it, or lasts if this is 0. */
  timerSeconds?: number;
  state: State;
  /** That of its entry once it is sent, or 0. */
  seqId: number;
  /**
   * Why it is not sent again: a reason of docs/errors.md, GAVE_UP,
   * PARTICIPANTS_CHANGED after a restore, INHERITED with a copied store, or OUTDATED for a leave before a new join.
   * In the event "removed", LEFT says that the cluster has the message, but the user has left before the device got it.
   */
  reason: string;
  /** The text that came with the reason, if any. That of REFUSED is the backend's, and is meant for the user. */
  detail?: string;
  /** Counts from sinceMillis. */
  attempts: number;
  sinceMillis: number;
  /** One of the attempts may have been applied. */
  maybe: boolean;
  /** The end of the message's timer in RFC 3339, once the cluster has fixed it. */
  expiresAt?: string;
}

/** Draft is the part of an operation that the app decides. */
export type Draft = Pick<Operation, "kind" | "id" | "timeline"> &
  Partial<Pick<Operation, "target" | "type" | "payload" | "attributes" | "clientTime">>;

/** ConditionalDraft is a draft that may name the revision which it expects. */
export type ConditionalDraft = Draft & Pick<Operation, "expectedRevision">;

/** TimedDraft is one that may also have a timer of its own. */
export type TimedDraft = ConditionalDraft & Pick<Operation, "timerSeconds">;

/** MergingDraft is one that may also say whether an edit keeps what it does not name, or name its target by id. */
export type MergingDraft = TimedDraft & { merge?: boolean; replace?: boolean; targetId?: string };

/** Event is something that the app is told, after it was stored. */
export type Event =
  /** The next message of a timeline. Each comes once, and in order. */
  | { kind: "arrived"; timeline: string; new: Message }
  /** These older messages are stored now. */
  | { kind: "loaded"; timeline: string; from: number; to: number }
  /** A stored message before and after an edit, a redaction or the end of its timer. */
  | { kind: "revised"; timeline: string; old: Message; new: Message }
  /** The floor has risen, by retention or for this user. */
  | { kind: "trimmed"; timeline: string; from: number; to: number }
  /** The cluster no longer has the timeline, and the device neither. It stood at `from`. */
  | { kind: "deleted"; timeline: string; from: number }
  /** The cluster has other messages. The timeline stood at `from`. What came after `to` is dropped and arrives anew. */
  | { kind: "diverged"; timeline: string; from: number; to: number }
  /** The message `to` did not fit its digest, and is fetched again. */
  | { kind: "damaged"; timeline: string; to: number }
  /** The cluster was restored or replaced. "diverged" follows where that matters. */
  | { kind: "history_changed" }
  /** The count has changed. */
  | { kind: "unread"; timeline: string; from: number; to: number }
  /** An operation has a new state, or has left the outbox. */
  | { kind: "outbox" | "removed"; timeline: string; operation: Operation }
  /**
   * The cluster does not serve the timeline or take a DialogUpdate, for a reason of docs/errors.md. A refused block
   * names the timeline of the settings. The device has dropped a change by itself if the reason is OUTDATED, after a
   * newer change or a removal, or INHERITED, with a copied store. UNKNOWN_TIMELINE follows a mark, clear, hide or load
   * of a timeline that the device does not have, and DIVERGED a retry that comes too early.
   */
  | { kind: "refused"; timeline: string; reason: string }
  /** The user has become a participant, or its role or its first SeqId `to` has changed. */
  | { kind: "joined" | "changed"; timeline: string; role: Role; to: number }
  /** The user has left or was removed. The device keeps the messages until forget, or until "trimmed" follows. */
  | { kind: "left"; timeline: string }
  /** These entries do not arrive, by maxBehind. A window fetches them. */
  | { kind: "skipped"; timeline: string; from: number; to: number }
  /** The lifetime of these entries has ended by the device's clock, and they are dropped. */
  | { kind: "expired"; timeline: string; from: number; to: number }
  /** A frame that is never stored: a signal, a receipt, counts of receipts or a presence. */
  | { kind: "news"; frame: GatewayFrame };

/** EventKind is what an event is about. */
export type EventKind = Event["kind"];

/** View says which messages a window has. */
export interface View extends Filter {
  /** The SeqId at which it ends; by default the newest one. */
  last?: number;
  /** The most messages. Silent ones count only with a tag. */
  count: number;
  /** A SeqId that takes the place of `last`. Up to `after` messages follow it. */
  around?: number;
  after?: number;
  /**
   * Shows the messages as they will be after the edits and recalls of `pending` that have no reason. The revision of
   * such a message has no SeqId.
   */
  optimistic?: boolean;
}

/** Window is a part of a timeline in which no message of its view is missing. */
export interface Window {
  timeline: Timeline;
  /** In the order of their SeqIds, without revision entries, reactions, and expired ones that have no replies. */
  messages: Message[];
  /** The timeline's operations, without the appends that the view leaves out. None of them is in messages too. */
  pending: Operation[];
  /** Messages of the window are being fetched. */
  loading: boolean;
  /** There are more messages before the window. */
  older: boolean;
  /** A window with `around` does not reach the end, also while it is loading. `pending` then has no appends. */
  newer?: boolean;
  /** By SeqId, for the messages that have reactions or replies. It includes what the device has yet to send. */
  summaries?: Record<number, Summary>;
  /** Counts the view's tag in the whole timeline. */
  tagged?: TagCount;
  /** Either may be outdated until the cluster has answered. */
  counting?: boolean;
  /** The SeqIds of the messages whose senders the user has blocked, if there are any. */
  blocked?: number[];
  /**
   * The text so far of the messages that are being streamed, by SeqId. Show it in place of the payload, marked as not
   * stored. A text ends 8 seconds after its last signal, and with the connection.
   */
  streamed?: Record<number, string>;
  /** Only in a large conversation on the screen: how many users have read each of the newest messages, by SeqId. */
  readBy?: Record<number, number>;
}

/** @internal Output is the result of a step. The store has all that it tells of. */
export interface Output {
  /** They go to the gateway, in order. */
  frames: DeviceFrame[];
  events: Event[];
  /** The ids of the timelines whose state or messages may have changed, sorted. One may be forgotten. */
  changed: string[];
  /** The blocked users have changed, and with them perhaps any window. */
  blocksChanged?: boolean;
  /** When tick has something to do, if ever. */
  wake?: number;
}
