package tidemark.client;

import java.time.Duration;
import java.util.Optional;
import tidemark.api.Timeline;
import tidemark.api.UpdateTimelineRequest;

/** An attribute of timelines whose value is a whole number of seconds. Errors call it by its name. */
record SecondsAttribute(String key, String name) {
  private static final long MAX_SECONDS = Duration.ofDays(100 * 365).toSeconds();

  UpdateTimelineRequest set(String timeline, Duration value) {
    long seconds = value.toSeconds();
    if (value.getNano() != 0 || seconds < 1 || seconds > MAX_SECONDS) {
      throw Failures.invalid(name, "must be a whole number of seconds from 1 to " + MAX_SECONDS);
    }
    return UpdateTimelineRequest.newBuilder().setTimeline(timeline).putSet(key, Long.toString(seconds)).build();
  }

  UpdateTimelineRequest remove(String timeline) {
    return UpdateTimelineRequest.newBuilder().setTimeline(timeline).addRemove(key).build();
  }

  Optional<Duration> of(Timeline timeline) {
    return Optional.of(timeline.getAttributesOrDefault(key, ""))
        .filter(text -> text.matches("[1-9][0-9]{0,9}"))
        .map(Long::parseLong)
        .filter(seconds -> seconds <= MAX_SECONDS)
        .map(Duration::ofSeconds);
  }
}
