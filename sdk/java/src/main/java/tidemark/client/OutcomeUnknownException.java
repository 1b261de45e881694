package tidemark.client;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.Map;

/**
 * A write may have been applied, or may still be. If it has a message id, send {@link #request} again: the timeline
 * then has the message exactly once.
 */
public final class OutcomeUnknownException extends TidemarkException {
  private static final long serialVersionUID = 1;

  @SuppressWarnings("serial") // generated messages are serializable
  private final Message request;

  OutcomeUnknownException(Message request, TidemarkException cause) {
    super(Reason.OUTCOME_UNKNOWN, "the write may have been applied; the client gave up after " + cause.getMessage(),
        Map.of(), Duration.ZERO, cause);
    this.request = request;
  }

  /** Returns the request with the ids and client times that it was sent with: {@code request(AppendRequest.class)}. */
  public <T extends Message> T request(Class<T> type) {
    return type.cast(request);
  }

  @Override
  TidemarkException withCallersStack() {
    return new OutcomeUnknownException(request, (TidemarkException) getCause());
  }
}
