/** NotificationLevel says which messages notify. Each but the first mutes. "named-mentions" leaves out mentionAll. */
export type NotificationLevel = (typeof notificationLevels)[number];
export const notificationLevels = ["everything", "mentions", "named-mentions", "nothing"] as const;

/** DialogUpdate changes the user's settings in a conversation. A field that is absent changes nothing. */
export interface DialogUpdate {
  muted?: boolean;
  /** Goes with a muted that is true. It is the end of the mute, since 1970. */
  mutedUntilMillis?: number;
  /** Goes with a muted that is true, and is "mentions" by default. "everything" goes with one that is false. */
  notificationLevel?: NotificationLevel;
  pinned?: boolean;
  markedUnread?: boolean;
  /** They are set key by key. An empty value removes its key. A dialog has at most 1,024 bytes of them. */
  attributes?: Record<string, string>;
}
