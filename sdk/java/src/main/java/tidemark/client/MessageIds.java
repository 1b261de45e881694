package tidemark.client;

import com.google.protobuf.Timestamp;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Message ids, and the client time that goes with them. docs/reference/clients.md has the layout, which the SDKs share.
 *
 * <p>A node recognizes the retry of an archived message only by its client time. That time is part of the content, so
 * a retry with another one, or without it, is a conflict. The SDK therefore reads it from the id, which may be all that
 * a retry has. A mark tells its own ids from other UUIDs, whose first attempt may have had no client time.
 */
final class MessageIds {
  private static final Pattern MARKED =
      Pattern.compile("(0[0-7][0-9a-f]{6})-([0-9a-f]{4})-7d1e-a3[0-9a-f]{2}-[0-9a-f]{12}");
  private static final long HIGH_MARK = 0x7d1e;
  private static final long LOW_MARK = 0xa3L << 56;

  private MessageIds() {
  }

  /** Returns a UUIDv7 (RFC 9562). Ids that rise with time are cheaper to store than random ones. */
  static String next() {
    long random = UUID.randomUUID().getLeastSignificantBits() & (1L << 56) - 1;
    return new UUID(System.currentTimeMillis() << 16 | HIGH_MARK, LOW_MARK | random).toString();
  }

  /** Returns the time in an id of {@link #next}, or null for any other id. */
  static Timestamp clientTimeOf(String id) {
    Matcher parts = MARKED.matcher(id);
    if (!parts.matches()) {
      return null;
    }
    long millis = Long.parseLong(parts.group(1) + parts.group(2), 16);
    return Timestamp.newBuilder().setSeconds(millis / 1000).setNanos((int) (millis % 1000) * 1_000_000).build();
  }
}
