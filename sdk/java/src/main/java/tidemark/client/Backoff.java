package tidemark.client;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The failures of one call or stream since its last success. It is not safe for concurrent use. */
final class Backoff {
  private static final long BASE = Duration.ofMillis(20).toNanos();
  /** Shorter than an election, so that little time is lost after one. */
  private static final long LIMIT = Duration.ofSeconds(1).toNanos();
  /** The longest pause that a node can impose. */
  private static final Duration MAX_RETRY_AFTER = Duration.ofSeconds(10);
  private static final int MAX_DOUBLINGS = 10;

  private int failures;
  private TidemarkException last;

  /**
   * Records a failure, and returns the nanoseconds until the next attempt: the time that the node has asked for, plus
   * an exponential one with full jitter, so that clients that fail together do not retry together.
   */
  long next(TidemarkException failure) {
    // The reason of one node explains more than the silence of another.
    if (last == null || last.reason() == Reason.UNREACHABLE || failure.reason() != Reason.UNREACHABLE) {
      last = failure;
    }
    long ceiling = Math.min(BASE << failures, LIMIT);
    failures = Math.min(failures + 1, MAX_DOUBLINGS);
    Duration asked = failure.retryAfter().compareTo(MAX_RETRY_AFTER) < 0 ? failure.retryAfter() : MAX_RETRY_AFTER;
    return asked.toNanos() + ThreadLocalRandom.current().nextLong(ceiling + 1);
  }

  /** Records why a call that has made no attempt had to wait. The refusal may be null. */
  void waitedAfter(TidemarkException refusal) {
    if (last == null) {
      last = refusal;
    }
  }

  void reset() {
    failures = 0;
    last = null;
  }

  /** Returns the error of a call whose time is over. */
  TidemarkException timedOut() {
    if (last == null) {
      return new TidemarkException(Reason.DEADLINE_EXCEEDED, "the time of the call is over");
    }
    // Only an OutcomeUnknownException has the reason OUTCOME_UNKNOWN, and the failure may be that of other appends.
    Reason reason = last.reason() == Reason.OUTCOME_UNKNOWN ? Reason.DEADLINE_EXCEEDED : last.reason();
    return new TidemarkException(
        reason, "the time of the call is over; last attempt: " + last.getMessage(), last.metadata(), last.retryAfter(),
        last);
  }
}
