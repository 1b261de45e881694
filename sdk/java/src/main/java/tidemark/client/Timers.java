package tidemark.client;

import java.time.Duration;
import java.util.Optional;
import tidemark.api.Timeline;
import tidemark.api.UpdateTimelineRequest;

/** Disappearing messages. Pass the requests to {@link TidemarkClient#updateTimeline}. */
public final class Timers {
  /** The attribute of a timeline that has its timer, in seconds. */
  public static final String ATTRIBUTE = "tidemark.timer";

  private static final SecondsAttribute TIMER = new SecondsAttribute(ATTRIBUTE, "timer");

  private Timers() {
  }

  /** Returns the request that makes each later message disappear that long after its server time. */
  public static UpdateTimelineRequest set(String timeline, Duration timer) {
    return TIMER.set(timeline, timer);
  }

  /** Returns the request that lets later messages last. Earlier ones keep their expiry. */
  public static UpdateTimelineRequest remove(String timeline) {
    return TIMER.remove(timeline);
  }

  /** Returns the time after which the timeline's new messages disappear, or nothing if they last. */
  public static Optional<Duration> of(Timeline timeline) {
    return TIMER.of(timeline);
  }
}
