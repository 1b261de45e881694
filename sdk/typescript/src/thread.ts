/** Thread is a collapsed thread that the user follows, and that has unread replies. */
export interface Thread {
  timeline: string;
  /** The user may not be able to see this message. A view of its `threadTag` still has the replies. */
  root: number;
  unread: number;
  unreadMentions: number;
  /** The oldest of the unread mentions, or 0. */
  nextMention: number;
  /** The oldest and the newest unread reply, and the server time of the latter. */
  firstUnread: number;
  last: number;
  activityMillis: number;
}

/** Tally is what is unread in a timeline, or in a part of it. */
export interface Tally {
  unread: number;
  unreadMentions?: number;
  nextMention?: number;
}

/** CountedThreads is what the cluster has last said of a conversation's replies. Apps do not need it. */
export interface CountedThreads {
  /** All replies up to here are read. */
  read: number;
  unread: number;
  unreadMentions: number;
  /** The oldest unread mention of the whole conversation, or 0 if that may have changed. */
  nextMention: number;
  /** Each has the mark that the cluster has confirmed since it counted, if any. */
  latest: (Thread & { read?: number })[];
  /** The threads have to be listed: the dialog had no room for all, or a wrong clock has taken replies away. */
  partial: boolean;
}

/** Following says that the user follows a thread, or has left it. */
export interface Following {
  root: number;
  following: boolean;
}
