package tidemark.client;

import java.time.Duration;
import java.util.Optional;
import tidemark.api.Timeline;
import tidemark.api.UpdateTimelineRequest;

/** Disappearing messages. Pass the requests to {@link TidemarkClient#updateTimeline}. */
public final class Lifetimes {
  /** The attribute of a timeline that has the lifetime of its messages, in seconds. */
  public static final String ATTRIBUTE = "tidemark.lifetime";

  private static final long MAX_SECONDS = Duration.ofDays(100 * 365).toSeconds();

  private Lifetimes() {
  }

  /** Returns the request that makes each message disappear that long after its server time, also an older one. */
  public static UpdateTimelineRequest set(String timeline, Duration lifetime) {
    long seconds = lifetime.toSeconds();
    if (lifetime.getNano() != 0 || seconds < 1 || seconds > MAX_SECONDS) {
      throw Failures.invalid("lifetime", "must be a whole number of seconds from 1 to " + MAX_SECONDS);
    }
    return UpdateTimelineRequest.newBuilder().setTimeline(timeline).putSet(ATTRIBUTE, Long.toString(seconds)).build();
  }

  /** Returns the request that lets the messages stay. */
  public static UpdateTimelineRequest remove(String timeline) {
    return UpdateTimelineRequest.newBuilder().setTimeline(timeline).addRemove(ATTRIBUTE).build();
  }

  /** Returns the time after which the timeline's messages disappear, or nothing if they stay. */
  public static Optional<Duration> of(Timeline timeline) {
    return Optional.of(timeline.getAttributesOrDefault(ATTRIBUTE, ""))
        .filter(text -> text.matches("[1-9][0-9]{0,9}"))
        .map(Long::parseLong)
        .filter(seconds -> seconds <= MAX_SECONDS)
        .map(Duration::ofSeconds);
  }
}
