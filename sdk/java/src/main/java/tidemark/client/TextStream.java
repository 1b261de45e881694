package tidemark.client;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import tidemark.api.AppendRequest;
import tidemark.api.ReviseRequest;
import tidemark.api.RevisedContent;
import tidemark.api.SessionServiceGrpc;
import tidemark.api.SignalRequest;

/** A message whose text open screens show while it is written. Closing it stores the text by one edit. */
public final class TextStream implements AutoCloseable {
  private static final int MAX_BYTES = 256 << 10;
  private static final int PIECE_BYTES = 16_000;
  private static final long TICK_MILLIS = 100;
  /** The whole text leaves this often, for those who come late. Gateways pass it only to them. */
  private static final long REPEAT_MILLIS = 1000;

  private final TidemarkClient client;
  private final AppendRequest placeholder;
  private final Appended placed;
  private final ScheduledExecutorService showing =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("tidemark-stream").daemon().factory());
  private volatile String text = "";
  /** The bytes that were signalled. Only the thread of showing uses it. */
  private int sent;

  private TextStream(TidemarkClient client, AppendRequest placeholder, Appended placed) {
    this.client = client;
    this.placeholder = placeholder;
    this.placed = placed;
  }

  /** Appends a message as the placeholder. */
  public static TextStream open(TidemarkClient client, AppendRequest placeholder) {
    TextStream stream = new TextStream(client, placeholder, client.append(placeholder));
    stream.showing.scheduleWithFixedDelay(stream::signal, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    stream.showing.scheduleWithFixedDelay(() -> stream.sent = 0, REPEAT_MILLIS, REPEAT_MILLIS, TimeUnit.MILLISECONDS);
    return stream;
  }

  /** Returns the result of that append. */
  public Appended placed() {
    return placed;
  }

  /** Adds to the text, unless it would pass 256 KiB. It does not wait for the cluster. */
  public synchronized void write(String piece) {
    if (showing.isShutdown()) {
      throw Failures.invalid("piece", "must be written before the stream is closed");
    }
    String longer = text.concat(piece);
    if (ByteString.copyFromUtf8(longer).size() > MAX_BYTES) {
      throw Failures.invalid("piece", "would make the text longer than " + MAX_BYTES + " bytes");
    }
    text = longer;
  }

  /**
   * Stores the text, if there is any, even after an interrupt or the end of the thread's gRPC context. It fails if the
   * message was edited or recalled meanwhile.
   */
  @Override
  public synchronized void close() {
    boolean due = !showing.isShutdown() && !text.isEmpty();
    showing.shutdown();
    if (!due) {
      return;
    }
    // A cancellation is the usual way to stop a model, and must not take back what users have read.
    boolean interrupted = Thread.interrupted();
    try {
      Context.current().fork().run(this::store);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void store() {
    var content = RevisedContent.newBuilder().setType(placeholder.getType())
        .putAllAttributes(placeholder.getAttributesMap()).setPayload(ByteString.copyFromUtf8(text));
    client.revise(ReviseRequest.newBuilder().setTimeline(placeholder.getTimeline()).setSeqId(placed.seqId())
        .setSender(placeholder.getSender()).setExpectedRevision(0).setContent(content).build());
  }

  private void signal() {
    // Half of a surrogate pair would become other bytes than the whole character has.
    ByteString bytes = ByteString.copyFromUtf8(text.replaceFirst("\\p{Cs}\\z", ""));
    while (sent < bytes.size()) {
      int end = Math.min(bytes.size(), sent + PIECE_BYTES);
      var payload = ByteString.copyFromUtf8(placed.seqId() + " " + sent + " ").concat(bytes.substring(sent, end));
      var signal = SignalRequest.newBuilder().addTimelines(placeholder.getTimeline())
          .setSender(placeholder.getSender()).setType("tidemark.stream").setPayload(payload);
      try {
        client.call(SessionServiceGrpc.getSignalMethod(), signal.build());
      } catch (TidemarkException failed) {
        return; // the next tick or the edit makes up for it
      }
      sent = end;
    }
  }
}
