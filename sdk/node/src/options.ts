// The options and other arguments of Client.

import type { Draft } from "./append.js";
import type { ConnectOptions } from "./nodes.js";
import type * as pb from "./pb.js";
import type { Consistency } from "./session.js";
import type { Tagged } from "./tags.js";
import type { Count, Loose } from "./values.js";

export interface ClientOptions extends ConnectOptions {
  /** The HOST:PORT of search servers that index the same timelines. They get the same `tls` and `token`. */
  searchEndpoints?: string | readonly string[];
  /** That of reads which name none. The default is "linearizable". */
  consistency?: Consistency;
  /** The time for a call with all its retries, unless the call has its own. The default is 10 s. */
  timeoutMs?: number;
  /** After this time without an answer, the client turns to another node. The default is 3 s. */
  stallTimeoutMs?: number;
  /** How many appends are sent and unanswered at most. Others wait in the client. The default is 4,096. */
  maxInFlight?: number;
}

export interface StreamOptions {
  /** Ends the call with the signal's reason, or with OutcomeUnknownError if it may have changed something. */
  signal?: AbortSignal;
}

export interface AppendOptions extends StreamOptions {
  /** For all attempts together. Each page of an iterator has this much time. */
  timeoutMs?: number;
}

export interface CallOptions extends AppendOptions {
  /** A position of an earlier reply. In another history, the call fails with HistoryChangedError. */
  ifHistoryOf?: Uint8Array;
  /**
   * Signs this call alone in with another key or token, such as that of a user. It needs `tls`. An empty or undefined
   * one fails with UnauthenticatedError, so a caller without a token never gets the rights of the client.
   */
  token?: string;
}

export interface ReadOptions extends CallOptions {
  consistency?: Consistency;
}

export interface PageOptions extends ReadOptions {
  /** At most 1,000. */
  pageSize?: number;
}

/** Says which messages of a timeline a read returns. */
export interface MessageSelection {
  /** The first SeqId of the read. By default that is the oldest one, or with `reverse` the newest. */
  start?: Count;
  /** Begins at this server time, in place of `start`. */
  startTime?: Date;
  /** Begins with the message that has this id, in place of `start`. */
  startId?: string;
  /** Goes from new to old. */
  reverse?: boolean;
  /** The last SeqId that the read may reach in its direction, included. */
  end?: Count;
  /** Ends at this server time, included, in place of `end`. */
  endTime?: Date;
  /** Ends with the message that has this id, in place of `end`. */
  endId?: string;
  /** Only the messages with this client time or a later one; with `reverse`, an earlier one. */
  startClientTime?: Date;
  /** Only the messages with this client time or an earlier one; with `reverse`, a later one. */
  endClientTime?: Date;
  /** Leaves out what lies on `startTime`, `startId` or `startClientTime`. It never affects `start`. */
  excludeStart?: boolean;
  /** Leaves out what lies on `endTime`, `endId` or `endClientTime`. It never affects `end`. */
  excludeEnd?: boolean;
  /** Leaves out the messages that were redacted. */
  withoutRedacted?: boolean;
  /** Only the messages that a screen draws, without the entries of edits, reactions, recalls and expiries. */
  messagesOnly?: boolean;
  /** Only the entries of this user. "ann" includes "ann#phone". */
  sender?: string;
  /** Only the messages that have one of up to 16 tags. The next two do not go with it. */
  tags?: readonly string[];
  withoutReactions?: boolean;
  withoutReplies?: boolean;
  /** Leaves out the messages whose timers have run out, but for roots that still have replies. */
  withoutExpired?: boolean;
  /**
   * A user, or user#device. In a conversation, the read gets what that user's own token would get. Nothing before its
   * floor comes. Summaries have its user's reactions and read marks, or else the caller's.
   */
  reader?: string;
}

/** Names the user for whom a frontend gets or follows messages. */
export interface AsReader {
  /** A user, or user#device. In a conversation, the call gets what that user's own token would get. */
  reader?: string;
}

export interface MessagesOptions extends PageOptions, MessageSelection {
  /** How many messages to yield at most. */
  limit?: number;
}

export interface ReadPageOptions extends ReadOptions, MessageSelection {
  /** Returns the page around the message that has this id. It does not go with a start, an end or `reverse`. */
  around?: string;
  /** The messages of the page: at most 1,000, and 100 by default. */
  limit?: number;
  /** The size of the page: at most 4 MiB, and 2 MiB by default. */
  maxBytes?: number;
  /** Asks for the `summaries` of reactions and replies. */
  withSummaries?: boolean;
}

/**
 * What the caller has of a timeline: all up to a SeqId; all up to a message, whose digest a node then compares; or all
 * that the reader has acknowledged as delivered.
 */
export type SyncStart = Count | { seqId: Count; digest: Uint8Array } | "cursor";

/** A start in one timeline, and how a node serves it. */
export interface SyncPosition {
  after: SyncStart;
  /** It is served before or after all others. */
  priority?: "high" | "low";
  /** Leaves out what a returning reader does not need. It does not go with "cursor". */
  catchUp?: pb.DeepPartial<pb.CatchUp>;
}

export type Have = SyncStart | SyncPosition;

/** Asks what is new in many timelines. */
export interface SyncQuery {
  /** By default, all timelines in which the reader has a cursor, from the cursor on. */
  have?: Readonly<Record<string, Loose<Have>>> | Map<string, Loose<Have>>;
  /** A user, or user#device. Each timeline comes with its cursor, and with nothing before its floor. */
  reader?: string;
  /** The messages of each timeline in one reply: at most 1,000, and 100 by default. */
  limit?: number;
  /** The size of one reply: at most 4 MiB, and 2 MiB by default. */
  maxBytes?: number;
}

export interface SyncPageQuery extends SyncQuery {
  /** Up to 1,024, which are applied first. Those that fail are in `failedAcks`, and hold up nothing. */
  acks?: readonly Loose<Marks>[];
  /** The `nextPageToken` of the reply before. It does not go with `have`. */
  pageToken?: string;
}

/** How far a reader is in one timeline. */
export interface Marks {
  timeline: string;
  delivered?: Count;
  read?: Count;
  /** Leaves collapsed threads unread. */
  mainRead?: Count;
}

/** Asks for the counts of up to 100 tags, and the summaries of up to 100 messages. */
export interface TagQuery {
  tags?: readonly string[];
  seqIds?: readonly Count[];
  /** Whose floor, read marks and reactions count. By default the marks and reactions are the caller's. */
  reader?: string;
}

/** Names a message, and says who reacts to it. */
export interface Reaction {
  timeline: string;
  seqId: Count;
  /** An emoji or any other text of up to 64 bytes. */
  key: string;
  sender: string;
  /** The id of the reaction, by default a new one. */
  messageId?: string;
}

export interface ChangesOptions extends StreamOptions {
  /** The position of a batch or a change. By default the feed starts with the first change that is retained. */
  after?: Uint8Array | "now";
  prefix?: string;
  withParticipants?: boolean;
  /** Adds a change whenever a dialog may have changed, appeared or gone. */
  withDialogs?: boolean;
  /** Each message comes with its entries in inboxes. */
  withInboxes?: boolean;
}

export interface UnreadOptions extends ReadOptions {
  /** Only timelines whose ids begin with it count. */
  prefix?: string;
}

export interface DialogsOptions extends UnreadOptions, PageOptions {
  withPreviews?: boolean;
  withHidden?: boolean;
}

export interface ListDialogsOptions extends DialogsOptions {
  /** The `nextPageToken` of the page before. */
  pageToken?: string;
}

export interface SyncDialogsOptions extends UnreadOptions {
  /** That of the last reply that was stored. Without one, all dialogs come. */
  syncToken?: string;
  withPreviews?: boolean;
}

export interface ThreadsOptions extends UnreadOptions {
  /** Only the threads of this conversation. */
  timeline?: string;
  /** Each thread comes with its `root`, unless that is archived or the user cannot see it. */
  withPreviews?: boolean;
  /** At most 100. */
  pageSize?: number;
}

/** Has 1 to 100 users together. */
export interface BlocksChange {
  block?: readonly string[];
  unblock?: readonly string[];
}

export interface UpdateDialogsOptions extends CallOptions {
  /** The reply's `failed` has the updates that were refused, and the others are done. */
  partialSuccess?: boolean;
}

/** Changes the fields that it has. */
export type DialogUpdate = pb.DeepPartial<pb.DialogUpdate> & { timeline: string };

/** Can also ask how far the user is in some timelines. */
export type UnreadQuery = pb.DeepPartial<pb.UnreadQuery> & { user: string };

/** Names a message, and says who revises it. */
export interface Revision {
  timeline: string;
  seqId: Count;
  sender?: string;
  /** The id of the revision, by default a new one. */
  messageId?: string;
  expectedRevision?: Count;
}

/** Names a message by its id, in place of its SeqId. */
export interface RevisionById extends Omit<Revision, "seqId"> {
  targetMessageId: string;
}

/** What stays after a trim. */
export type TrimTarget = { firstSeqId: Count } | { keepMessages: Count };

export type Role = "reader" | "writer" | "moderator";

export interface Join {
  user: string;
  /** By default a participant keeps its role, and a new one is a writer. */
  role?: Role;
  /** The first SeqId that the user may see: 1 for the whole history. By default it sees only later messages. */
  firstSeqId?: Count;
  /** A new participant has read the messages before its join. */
  markRead?: boolean;
}

export interface ParticipantsChange {
  add?: readonly (string | Join)[];
  remove?: readonly string[];
  expectedVersion?: Count;
  /** Delivers every append to the inboxes, whether or not it asks for that. By default the setting stays. */
  alwaysFanOut?: boolean;
  /** Lets participants with the role "reader" give reactions. By default the setting stays. */
  readersReact?: boolean;
  /** Refuses the tag "@all" from participants who are no moderators. By default the setting stays. */
  moderatorsMentionAll?: boolean;
  /** Replies count and notify only for the followers of their thread. By default the setting stays. */
  collapsedThreads?: boolean;
  /** Allows two participants, of whom one can block the other's messages. By default the setting stays. */
  direct?: boolean;
  /** Hides from the others that a user has cleared or hidden the conversation. By default the setting stays. */
  privateDeletions?: boolean;
  /** Delivers a reaction only to its sender and to the author of its message. By default the setting stays. */
  quietReactions?: boolean;
  /** The allowed keys, and a user's most reactions on one message. One alone keeps the other. `{}` ends both. */
  reactionLimits?: { keys?: readonly string[]; perUser?: number };
  /** A join that brings more participants than this turns fan-out off. 0 means never. By default the setting stays. */
  channelAbove?: number;
  /** A conversation without fan-out is a channel. By default the setting stays. */
  fanOut?: boolean;
  /** Gives an older conversation the settings that a new one has, unless the change sets them otherwise. */
  messenger?: boolean;
  /** The user who adds the others. The call fails if a new participant has blocked that user. */
  addedBy?: string;
  /** Is appended in the same step, such as "Bob has left". */
  message?: Pick<Draft, "payload" | "messageId" | "sender" | "type" | "attributes" | "clientTime"> & Tagged;
}

/** The conditions of a search besides its query, as in search.proto, and the options of the call. */
export type SearchOptions = Omit<pb.DeepPartial<pb.SearchRequest>, "query"> & Omit<CallOptions, "ifHistoryOf">;
