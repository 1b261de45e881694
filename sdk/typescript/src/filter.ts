/** Filter says which messages a view has. None has reactions. */
export interface Filter {
  /** Selects the messages with it, such as the replies of `threadTag`. */
  tag?: string;
  /** Leaves out the messages that are in a thread. It does not go with a tag. */
  withoutReplies?: boolean;
}

/** TagCount counts the messages with one tag that the user can see. */
export interface TagCount {
  count: number;
  /** The newest of them, or 0. */
  last: number;
  /** The user's read mark for the tag. */
  read: number;
  /** Those after the mark that are neither silent nor the user's own, and the oldest of these, or 0. */
  unread: number;
  firstUnread: number;
}
