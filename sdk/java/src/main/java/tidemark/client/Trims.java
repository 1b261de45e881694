package tidemark.client;

import java.util.function.Supplier;
import tidemark.api.TrimRequest;
import tidemark.api.TrimResponse;

/** A node trims at most 1,000 entries in one call, so a trim takes many. */
final class Trims {
  private Trims() {
  }

  /** Repeats the step until the trim is complete. It returns the last reply, with the sum of {@code trimmed}. */
  static TrimResponse complete(TrimRequest request, Supplier<TrimResponse> step) {
    TrimResponse reply = step.get();
    long trimmed = reply.getTrimmed();
    // Messages that are appended meanwhile must not keep the loop running.
    long goal = request.hasKeepMessages()
        ? reply.getTimeline().getLastSeqId() + 1 - request.getKeepMessages() : request.getFirstSeqId();
    while (reply.getTrimmed() > 0 && reply.getTimeline().getFirstSeqId() < goal) {
      try {
        reply = step.get();
      } catch (TidemarkException e) {
        throw new OutcomeUnknownException(request, e); // any other exception would say that nothing has changed
      }
      trimmed += reply.getTrimmed();
    }
    return reply.toBuilder().setTrimmed(trimmed).build();
  }
}
