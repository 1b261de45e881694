package tidemark.client;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import tidemark.api.AppendFrame;
import tidemark.api.AppendOutcome;
import tidemark.api.AppendStreamRequest;
import tidemark.api.AppendStreamResponse;
import tidemark.api.TimelineServiceGrpc;
import tidemark.client.AppendQueue.Pending;

/** One stream that sends an {@link AppendQueue} to one node. See "Frames of appends" in docs/reference/format.md. */
final class AppendStream extends ClientCall.Listener<AppendStreamResponse> {
  static final Metadata.Key<String> FRAMES = Metadata.Key.of("tidemark-frames", Metadata.ASCII_STRING_MARSHALLER);
  private static final int FRAME_BYTES = 64 << 10;
  private static final int FRAME_APPENDS = 512;
  /** How often a busy stream asks for the leader. A follower forwards appends, but that costs time. */
  private static final long LEADER_REFRESH = Duration.ofSeconds(5).toNanos();

  private final AppendQueue queue;
  private final Positions positions;
  private final Nodes.Node node;
  private final ClientCall<AppendStreamRequest, AppendStreamResponse> call;

  // The monitor of the queue guards these fields.

  private long nextTag = 1;
  private boolean framed;
  private boolean answered;
  private boolean silent;
  /** Another node leads. The stream sends nothing more, and ends when all is answered. */
  private boolean draining;
  /** When the node last answered, or had nothing to answer. */
  private long progress = System.nanoTime();
  private boolean ended;
  /** Why the stream has ended, or null if that was intended. */
  private TidemarkException failure;

  private AppendStream(AppendQueue queue, Positions positions, Nodes.Node node) {
    this.queue = queue;
    this.positions = positions;
    this.node = node;
    // The listener never blocks, so it can run on the thread of the network.
    CallOptions direct = CallOptions.DEFAULT.withExecutor(Runnable::run);
    this.call = node.newCall(TimelineServiceGrpc.getAppendStreamMethod(), direct);
  }

  /** Sends the queue over one stream after another, until it is closed. */
  static void sendAll(AppendQueue queue, Nodes nodes, Positions positions) {
    long pause = 0;
    int timeouts = 0;
    try {
      while (queue.awaitWork(pause)) {
        nodes.awaitMoved(Long.MAX_VALUE);
        Nodes.Node leader = nodes.findLeader().join();
        var stream = new AppendStream(queue, positions, leader == null ? nodes.current() : leader);
        TidemarkException failure = stream.serve(nodes, nodes.patience(timeouts));
        if (failure != null && !failure.isFinal()) {
          nodes.failed(stream.node, failure);
        }
        synchronized (queue) {
          timeouts = (stream.answered ? 0 : timeouts) + (stream.silent ? 1 : 0);
          pause = 0;
          if (failure != null && failure.isFinal()) {
            queue.failAll(failure);
          } else if (failure != null) {
            pause = queue.backoff.next(failure);
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      queue.close(Duration.ZERO); // no append may wait for a thread that has ended
    }
  }

  /** Sends until the stream ends, and returns why it has, or null. */
  private TidemarkException serve(Nodes nodes, long patience) throws InterruptedException {
    Metadata headers;
    try {
      headers = nodes.headers();
    } catch (TidemarkException e) {
      return e;
    }
    headers.put(FRAMES, "1");
    call.start(this, headers);
    call.request(Integer.MAX_VALUE);
    long refreshed = System.nanoTime();
    for (var request = take(patience); request != null; request = take(patience)) {
      call.sendMessage(request);
      if (System.nanoTime() - refreshed > LEADER_REFRESH) {
        refreshed = System.nanoTime();
        nodes.findLeader().thenAccept(this::follow);
      }
    }
    call.cancel("the client has left the stream", null);
    synchronized (queue) {
      return failure;
    }
  }

  private void follow(Nodes.Node leader) {
    synchronized (queue) {
      draining |= leader != null && leader.endpoint() != node.endpoint();
      queue.notifyAll();
    }
  }

  /** Waits for the next request. It returns null when the stream has ended. */
  private AppendStreamRequest take(long patience) throws InterruptedException {
    synchronized (queue) {
      while (!ended) {
        // A call is not ready without a connection, so what stays in the queue then is certainly not sent.
        boolean ready = call.isReady();
        boolean idle = ready && queue.owed.isEmpty();
        if (idle) {
          progress = System.nanoTime();
        }
        long left = progress + patience - System.nanoTime();
        if (queue.isClosed() || draining && queue.owed.isEmpty()) {
          end(null, false);
        } else if (idle && queue.unsent.isEmpty()) {
          queue.wait();
        } else if (left <= 0) {
          silent = true;
          end(new TidemarkException(Reason.UNREACHABLE, node.address() + " has sent no answer"), false);
        } else if (ready && !draining && !queue.unsent.isEmpty()) {
          return nextRequest();
        } else {
          TimeUnit.NANOSECONDS.timedWait(queue, left);
        }
      }
      return null;
    }
  }

  private AppendStreamRequest nextRequest() {
    var request = AppendStreamRequest.newBuilder().setTag(nextTag);
    if (!framed) {
      return request.setAppend(owe().request).build();
    }
    var frame = AppendFrame.newBuilder();
    int bytes = 0;
    while (!queue.unsent.isEmpty() && bytes < FRAME_BYTES && frame.getAppendsCount() < FRAME_APPENDS) {
      Pending pending = owe();
      bytes += pending.framed.getSerializedSize();
      frame.addAppends(pending.framed);
    }
    return request.setFrame(frame).build();
  }

  private Pending owe() {
    Pending pending = queue.unsent.remove();
    pending.streams++;
    queue.owed.put(nextTag++, pending);
    return pending;
  }

  /** {@code refused}: the node has applied none of the appends that it has not answered. */
  private void end(TidemarkException why, boolean refused) {
    if (!ended) {
      ended = true;
      failure = why;
      queue.takeBack(refused);
      queue.notifyAll();
    }
  }

  @Override
  public void onHeaders(Metadata headers) {
    synchronized (queue) {
      framed = "1".equals(headers.get(FRAMES));
    }
  }

  @Override
  public void onReady() {
    synchronized (queue) {
      queue.notifyAll();
    }
  }

  @Override
  public void onMessage(AppendStreamResponse response) {
    ByteString position = response.hasResponse() ? response.getResponse().getPosition() : response.getPosition();
    positions.observe(position);
    synchronized (queue) {
      long tag = response.getTag();
      if (response.hasResponse() || response.hasError()) {
        settle(tag, response.hasError() ? response.getError() : null, id -> Appended.of(id, response.getResponse()));
      }
      for (AppendOutcome outcome : response.getOutcomesList()) {
        settle(tag++, outcome.hasError() ? outcome.getError() : null, id -> Appended.of(id, outcome, position));
      }
      queue.announce();
      if (draining) {
        queue.notifyAll();
      }
    }
  }

  private void settle(long tag, tidemark.api.Error error, Function<String, Appended> result) {
    if (ended) {
      return; // the queue may be that of the next stream by now
    }
    TidemarkException refusal = error == null ? null : Failures.of(error);
    if (refusal != null && !refusal.isFinal()) {
      end(refusal, false); // a retry on this stream would come after newer appends
      return;
    }
    Pending pending = queue.owed.remove(tag);
    if (pending == null) {
      end(new TidemarkException(Reason.INTERNAL, node.address() + " has answered the unknown tag " + tag), false);
      return;
    }
    answered = true;
    progress = System.nanoTime();
    queue.backoff.reset();
    if (refusal == null) {
      queue.succeed(pending, result.apply(pending.request.getMessageId()));
    } else {
      // Every attempt of an invalid append is refused. After other errors, an earlier one may still be applied.
      pending.streams = refusal.reason() == Reason.INVALID_ARGUMENT ? 0 : pending.streams - 1;
      queue.fail(pending, refusal);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    TidemarkException why = Failures.of(node.address(), status, trailers);
    synchronized (queue) {
      // See "Not sent" in docs/errors.md.
      end(why, switch (why.reason()) {
        case OUTCOME_UNKNOWN, INTERNAL, UNREACHABLE, STOPPING, CANCELLED, DEADLINE_EXCEEDED -> false;
        // A proxy may give these too. They are certain only if it has let nothing through.
        case UNRECOGNIZED, UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT -> !answered;
        default -> true;
      });
    }
  }
}
