// The device stores its bookkeeping in the objects that apps get. These fields stay in the types for the programs that
// read them, and are no part of the reference.

import type { Filter, TagCount } from "./filter.js";
import type { Interval, Intervals } from "./intervals.js";
import type { CountedThreads, Following } from "./thread.js";
import type { DialogUpdate } from "./update.js";

/** @internal TimelineInternals are the fields of a Timeline that apps do not need. */
export interface TimelineInternals {
  /** @internal The size of the stored entries, if it was counted. */
  bytes?: number;
  /** @internal How far an inbox has dropped its references. */
  pruned?: number;
  /** @internal The user has had a dialog here, although the id lacks the prefix. Inboxes store none of its content. */
  conversation?: boolean;
  /** @internal That of complete in base64, or empty if it is not known. */
  digest: string;
  /** @internal Why the timeline has to be compared with the cluster's. */
  doubt: Doubt;
  /** @internal What the cluster has of read. */
  readAcked: number;
  /** @internal The SeqId up to which unread counts. */
  counted: number;
  /** @internal How far the timeline's consumer has come. */
  consumed: number;
  /** @internal complete has yet to be learnt. */
  fromNow: boolean;
  /** @internal The time of a join, while complete has yet to be learnt after it. */
  joinedMillis?: number;
  /** @internal The floor at the user's last hide. */
  hiddenAt?: number;
  /** @internal The hiddenAt that a message has ended. That lasts when the message has gone. */
  revived?: number;
  /**
   * @internal The SeqId up to which the cluster has said that no entry ends the hide. Only the cluster knows which
   * replies were written while threads were collapsed.
   */
  hiddenTo?: number;
  /** @internal The cluster has yet to learn that read was moved back. */
  rewound?: boolean;
  /** @internal The floor of a clear that the cluster has yet to learn. */
  cleared?: number;
  /** @internal The cluster has yet to learn hiddenAt. */
  hiding?: boolean;
  /** @internal The ids of the user's messages that were waiting at the last clear. The floor passes them on arrival. */
  clearedIds?: string[];
  /** @internal The ids of discarded messages that may still arrive, and are then recalled. */
  withdrawn?: string[];
  /** @internal What the cluster has of the settings. */
  dialog?: Dialog;
  /** @internal The settings that the cluster has yet to learn. */
  unsent?: DialogUpdate;
  /** @internal The part of the unsent changes that the cluster may have applied. */
  attempted?: Changes;
  /** @internal Who could read what the device has written, for a restore. */
  audience?: Audience;
  /** @internal The floor of this device's last clear, for a restore. */
  clearedTo?: number;
  /** @internal The ids of recalled messages that the cluster has lost, and that their senders may send again. */
  recalled?: string[];
  /** @internal The SeqId up to which the timeline may have recalls that the inbox does not bring. */
  unreached?: number;
  /** @internal The device has raised the floor for those, after the user had left. */
  dropped?: boolean;
  /** @internal The SeqId of the inbox entry that told of the removal, unless the cluster may not have one. */
  leftAt?: number;
  /** @internal The server time after which a restore may have lost entries, until they are compared. */
  lostAfterMillis?: number;
  /** @internal The read marks of tags that the cluster has yet to learn. */
  unsentTags?: TagMark[];
  /** @internal What the device remembers of views. */
  selections?: Selection[];
  /** @internal The server time of expired. */
  expiredMillis?: number;
  /** @internal The earliest expiry in each block of stored messages. */
  timers?: { first: number; dueMillis: number }[];
  /** @internal The messages that have expired here, and not yet in the cluster. */
  blanks?: Intervals;
  /** @internal None of blanks was due after this. */
  blankMillis?: number;
  /** @internal Stored messages that may have replies although no summary says so. An expired one then stays. */
  unsummed?: Intervals;
  /** @internal The SeqId up to which messages were stored without Account.terms, and may lack their expiries. */
  termless?: number;
  /** @internal What the cluster has counted in collapsed threads. */
  threads?: CountedThreads;
  /** @internal read covers only the main line. */
  mainOnly?: boolean;
  /** @internal A mark for everything that the cluster has yet to learn. */
  unsentRead?: number;
  /** @internal The follows of threads that the cluster has yet to learn. */
  unsentFollows?: Following[];
  /** @internal The newest run of quiet reactions. No mark is sent for them alone. */
  quietRun?: Interval;
}

/** @internal OperationInternals are the fields of an Operation that apps do not need. */
export interface OperationInternals {
  /** @internal Its place in the outbox. */
  order: number;
  /**
   * @internal Marks a recall that the device repeats after a restore, and an append or an edit that waits until the
   * participants have been compared after one.
   */
  restored?: boolean;
  /** @internal When content that the cluster has once taken expires and leaves the outbox. */
  expiresMillis?: number;
  /** @internal The id of the message that it revises, replies to or reacts to, if the device had that. */
  targetId?: string;
  /** @internal A restore has lost that message. The operation gets its new SeqId when it comes back. */
  adrift?: boolean;
  /** @internal An append was amended after an attempt. If the cluster has that, an edit with this id follows. */
  editId?: string;
  /** @internal The user#device that queued it before the store was copied. It is sent under that name. */
  sender?: string;
  /** @internal When the participation began that a leave ends, if the device knew that. */
  joinedMillis?: number;
}

/** @internal Doubt says why a timeline is compared with the cluster's before anything more is applied to it. */
export const Doubt = {
  NoDoubt: 0,
  /** An answer or a digest did not fit. */
  Suspected: 1,
  /** The cluster's history has changed. */
  Restored: 2,
} as const;
export type Doubt = (typeof Doubt)[keyof typeof Doubt];

/** @internal Selection is what a device remembers of the views with one filter. */
export interface Selection extends Filter {
  /** SeqIds that such a view leaves out. */
  gaps: Intervals;
  /** What the cluster has last said of the tag. */
  count?: TagCount;
  fetchedMillis: number;
}

/** @internal TagMark says that the user has read the messages with a tag up to a SeqId. */
export interface TagMark {
  tag: string;
  read: number;
}

/**
 * @internal Dialog is what the cluster has last said of the user's settings. Apps show the fields of Timeline,
 * which include what the user has changed since.
 */
export interface Dialog extends DialogUpdate {
  exists?: boolean;
  hiddenBefore?: number;
  direct?: boolean;
  /**
   * A sync has shown the end of the mute, so the cluster will tell when that has come. It does not tell of an update
   * whose time had passed.
   */
  timed?: boolean;
  /** When the participation began. */
  joinedMillis?: number;
  /** These count the changes of settings and follows, and the read mark's moves back. */
  settingsVersion?: number;
  rewinds?: number;
}

/** @internal Changes are those of the user in one conversation that could undo later ones. */
export interface Changes {
  settings?: DialogUpdate;
  follows?: Following[];
  /** The SeqId before which the read mark is moved back. */
  unreadFrom?: number;
}

/** @internal Audience is what a device knows of those who could read what it has written in a timeline. */
export interface Audience {
  /** That of the participants, if they are known. */
  hash?: string;
  /** The device has written since it listed them. */
  outdated?: boolean;
  /** It cannot list them. */
  tooMany?: boolean;
  /** The timeline has had participants or a recipient set. */
  exists?: boolean;
  /** That of the set. While appends report the same one, the participants need not be listed again. */
  version?: number;
  /** The version of the conversation that `hash` is of. It does the same for all writes. */
  participants?: number;
}
