package tidemark.client;

import java.time.Duration;
import java.util.Map;

/** The token source has failed. That may pass, and is not the fault of a node. */
final class TokenSourceException extends TidemarkException {
  private static final long serialVersionUID = 1;

  TokenSourceException(Exception cause) {
    super(Reason.UNAUTHENTICATED, "the token source failed: " + cause, Map.of(), Duration.ZERO, cause);
  }

  @Override
  boolean isFinal() {
    return false;
  }
}
