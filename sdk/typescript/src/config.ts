import type { Migration } from "./store.js";

/** Config says whose replica it is, and how patient. */
export interface Config {
  user: string;
  device: string;
  /**
   * A timeline in which the user has a dialog is a conversation: its messages are taken out of the inbox, which keeps
   * only a reference to them. Other entries of the inbox arrive as its own messages. This option begins the id of each
   * timeline that is a conversation even without a dialog; by default "conv/".
   */
  conversations?: string;
  /** These end the sending of an operation, by whichever comes first. 0 is no bound. */
  maxAttempts?: number;
  maxAgeMillis?: number;
  /** Those of the app's own records, the oldest first. Their keys begin with "x". Only ever add one. */
  migrations?: Migration[];
  /**
   * The most messages that the inbox or a followed conversation catches up with. The conversations in the background
   * share that many. Beyond it the device goes on at the end and tells "skipped": windows fetch what they show, and
   * consumers miss what is skipped. In version 1 of the protocol every entry counts, and a skip drops what is
   * stored of the conversation.
   */
  maxBehind?: number;
  /** Sends edits without a condition. Otherwise each gets the expectedRevision of the message as the device has it. */
  overwritingEdits?: boolean;
  /**
   * Keeps the device from following its own inbox, inbox/USER/DEVICE, from the first message on, and "broadcast" from
   * its first connection on. Otherwise their messages arrive, and they are no conversations.
   */
  withoutPushes?: boolean;
  /** Lets the store of another device of the user go on as this one. Its operations wait for the user. */
  adoptCopy?: boolean;
  /**
   * If not 0, it bounds the stored entries. Beyond it the largest timelines lose their oldest ones, which windows fetch
   * again. What cannot be fetched again stays, and so does what the latest windows show.
   */
  maxStoreBytes?: number;
}

/** Stats count what a replica has done since it was opened. */
export interface Stats {
  /** Requests for missing messages. */
  pulls: number;
  /** Messages and timelines whose digests did not fit. */
  differences: number;
  /** Frames about timelines that the device does not know. */
  strangers: number;
}

/** Usage is the size of the stored entries with their keys, which maxStoreBytes bounds. */
export interface Usage {
  bytes: number;
  /** The share of each timeline that has any. */
  timelines: Record<string, number>;
}

/** Progress says how far a replica is with the cluster. */
export interface Progress {
  /** The store has had the whole list of conversations once. */
  listLoaded: boolean;
  /** The connection has brought the list, and all entries that it has told of. */
  caughtUp: boolean;
  /** The cluster has the user's operations, marks and settings, but for those that wait for the user. */
  sent: boolean;
}
