package tidemark.client;

import java.util.function.LongSupplier;

/** Bounds the retries of all calls after OVERLOADED, which add to the load. Successes and time earn retries. */
final class RetryBudget {
  private static final double SUCCESSES_PER_RETRY = 10;
  private static final double NANOS_PER_RETRY = 100e6;
  private static final double MAX_SAVED_RETRIES = 100;

  private final LongSupplier nanoTime;
  private double saved = MAX_SAVED_RETRIES;
  private long countedAt;

  RetryBudget(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.countedAt = nanoTime.getAsLong();
  }

  synchronized void succeeded() {
    saved += 1 / SUCCESSES_PER_RETRY;
  }

  /** Reports whether one retry may be made now. */
  synchronized boolean spend() {
    long now = nanoTime.getAsLong();
    saved = Math.min(saved + (now - countedAt) / NANOS_PER_RETRY, MAX_SAVED_RETRIES);
    countedAt = now;
    if (saved < 1) {
      return false;
    }
    saved--;
    return true;
  }
}
