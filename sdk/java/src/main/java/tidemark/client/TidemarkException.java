package tidemark.client;

import java.time.Duration;
import java.util.Map;

/**
 * A call has failed. Unless this is an {@link OutcomeUnknownException}, the call has changed nothing, and never will.
 *
 * <p>The client has already retried what a retry can cure. If the time ran out, {@link #reason} is the last one that a
 * node gave, such as {@link Reason#NO_LEADER}.
 */
public class TidemarkException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Reason reason;
  private final String detail;
  @SuppressWarnings("serial") // Map.copyOf returns a serializable map
  private final Map<String, String> metadata;
  private final Duration retryAfter;

  /** Makes an exception without metadata, for example in a mock of the client. */
  public TidemarkException(Reason reason, String message) {
    this(reason, message, Map.of(), Duration.ZERO, null);
  }

  TidemarkException(Reason reason, String message, Map<String, String> metadata, Duration retryAfter, Throwable cause) {
    super(reason + ": " + message, cause);
    this.reason = reason;
    this.detail = message;
    this.metadata = Map.copyOf(metadata);
    this.retryAfter = retryAfter;
  }

  /** Returns why the call failed. Programs should use this, not the message. */
  public Reason reason() {
    return reason;
  }

  /** Returns the details of the reason, such as {@code last_seq_id} of a {@link Reason#SEQUENCE_CONFLICT}. */
  public Map<String, String> metadata() {
    return metadata;
  }

  /** Returns the pause that the node has asked for, or zero. */
  public Duration retryAfter() {
    return retryAfter;
  }

  /** Returns a copy for the current thread to throw. The original was made on a thread of the client. */
  TidemarkException withCallersStack() {
    return new TidemarkException(reason, detail, metadata, retryAfter, getCause());
  }

  boolean isFinal() {
    return reason.verdict() == Reason.Verdict.FINAL;
  }
}
