package tidemark.client;

import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.Optional;
import tidemark.api.Timeline;
import tidemark.api.UpdateTimelineRequest;

/** The retention of a timeline. Pass the requests to {@link TidemarkClient#updateTimeline}. */
public final class Lifetimes {
  /** The attribute of a timeline that has the lifetime of its messages, in seconds. */
  public static final String ATTRIBUTE = "tidemark.lifetime";

  private static final SecondsAttribute LIFETIME = new SecondsAttribute(ATTRIBUTE, "lifetime");

  private Lifetimes() {
  }

  /** Returns the request that makes each message disappear that long after its server time, also an older one. */
  public static UpdateTimelineRequest set(String timeline, Duration lifetime) {
    return LIFETIME.set(timeline, lifetime);
  }

  /** Returns the request that lets the messages stay. */
  public static UpdateTimelineRequest remove(String timeline) {
    return LIFETIME.remove(timeline);
  }

  /** Returns the time after which the timeline's messages disappear, or nothing if they stay. */
  public static Optional<Duration> of(Timeline timeline) {
    return LIFETIME.of(timeline);
  }

  /**
   * Has reads return an expired message whose removal is late, with {@code hasWithheld()} and without its content. Pass
   * it to {@link TidemarkClient.Builder#channels}. Use it to show messages, and not to copy them: the content may
   * return. By default a read waits before such a message.
   */
  public static void acceptWithheld(ManagedChannelBuilder<?> channel) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("tidemark-accept", Metadata.ASCII_STRING_MARSHALLER), "withheld");
    channel.intercept(MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
