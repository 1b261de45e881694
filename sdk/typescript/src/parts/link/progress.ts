/** How many milliseconds a mark waits for a frame to ride on. */
export const reportDelays = {
  /** Another user waits to see it: "read", or "delivered" in a small conversation. */
  awaited: 150,
  /** It is of a message in a large conversation, and still prevents a notification. */
  crowded: 2000,
  /** Any other, such as that of the user's own message. */
  idle: 5000,
};

/** Progress says how urgent the next report is. */
export class Progress {
  /** When it leaves at the latest. */
  reportAt = Infinity;
  /** Counts the entries that were stored since the last one. */
  unreported = 0;
}
