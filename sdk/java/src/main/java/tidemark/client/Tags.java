package tidemark.client;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tidemark.api.AppendRequest;
import tidemark.api.FanOut;
import tidemark.api.Message;
import tidemark.api.RevisedContent;

/**
 * Mentions, threads, reactions and other tags; see docs/reference/tags.md. An empty tag, or one with a line feed,
 * throws with {@link Reason#INVALID_ARGUMENT}. The nodes check all other rules.
 */
public final class Tags {
  /** The attribute that has a message's tags, with a line feed between two of them. */
  public static final String ATTRIBUTE = "tidemark.tags";

  /** The tag that mentions every user of a conversation. */
  public static final String MENTION_ALL = "@all";

  private Tags() {
  }

  /** Returns the tag that mentions a user by its principal. */
  public static String mention(String user) {
    return "@" + Objects.requireNonNull(user);
  }

  /** Returns the tag of the replies to a message. */
  public static String thread(long root) {
    return "thread/" + root;
  }

  /** Returns the tags of a message, in the sender's order. */
  public static List<String> of(Message message) {
    String text = message.getAttributesOrDefault(ATTRIBUTE, "");
    return text.isEmpty() ? List.of() : List.of(text.split("\n"));
  }

  /** Returns the append with exactly these tags, each once. The tag of a reaction makes it silent. */
  public static AppendRequest tagged(AppendRequest request, Collection<String> tags) {
    return request.toBuilder().removeAttributes(ATTRIBUTE).putAllAttributes(attributes(tags)).build();
  }

  /** Returns the content of an edit that gives its message exactly these tags. With none, the message loses all. */
  public static RevisedContent tagged(RevisedContent content, Collection<String> tags) {
    return content.toBuilder().putAttributes(ATTRIBUTE, "").putAllAttributes(attributes(tags)).build();
  }

  /** Returns the append that gives a reaction to a message. The sender's user counts once for each key. */
  public static AppendRequest react(String timeline, long seqId, String key, String sender) {
    return reaction(timeline, "react/" + seqId + "/" + Objects.requireNonNull(key), sender);
  }

  /** Returns the append that takes a reaction back. */
  public static AppendRequest unreact(String timeline, long seqId, String key, String sender) {
    return reaction(timeline, "unreact/" + seqId + "/" + Objects.requireNonNull(key), sender);
  }

  private static AppendRequest reaction(String timeline, String tag, String sender) {
    return AppendRequest.newBuilder().setTimeline(timeline).setSender(sender)
        .setFanOut(FanOut.newBuilder().setRecipients(true)).putAllAttributes(attributes(List.of(tag))).build();
  }

  private static Map<String, String> attributes(Collection<String> tags) {
    if (tags.stream().anyMatch(tag -> tag.isEmpty() || tag.contains("\n"))) {
      throw Failures.invalid("tags", "must not have an empty tag, or one with a line feed");
    }
    String text = String.join("\n", new LinkedHashSet<>(tags));
    if (tags.stream().anyMatch(tag -> tag.startsWith("react/") || tag.startsWith("unreact/"))) {
      return Map.of(ATTRIBUTE, text, "tidemark.silent", "");
    }
    return tags.isEmpty() ? Map.of() : Map.of(ATTRIBUTE, text);
  }
}
