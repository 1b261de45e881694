package tidemark.client;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** The connections to a cluster, and the choice of a node. Any node serves any call, so one is used until it fails. */
final class Nodes {
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** The messages of gRPC's health check have the encoding of these wrappers, which spares users a library. */
  static final MethodDescriptor<StringValue, Int32Value> HEALTH = MethodDescriptor
      .newBuilder(
          ProtoUtils.marshaller(StringValue.getDefaultInstance()),
          ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
      .setType(MethodDescriptor.MethodType.UNARY)
      .setFullMethodName("grpc.health.v1.Health/Check")
      .build();
  static final int SERVING = 1;

  /** Nodes refuse a longer token, and one far beyond it could end the connection that all calls share. */
  private static final int MAX_TOKEN_BYTES = 16 << 10;
  private static final Duration MIN_STREAM_PATIENCE = Duration.ofSeconds(1);
  /** Longer than an election, after which a node that is not cut off has heard from a leader. */
  private static final Duration MAX_STALENESS = Duration.ofSeconds(5);
  /** After these reasons, another node would do no better. */
  private static final Set<Reason> REASONS_TO_STAY =
      Set.of(Reason.OVERLOADED, Reason.ARCHIVE_UNAVAILABLE, Reason.CREDENTIALS_ENDED, Reason.WITHHELD);

  /** One connection to an endpoint. */
  record Node(Endpoint endpoint, ManagedChannel channel) {
    String address() {
      return endpoint.address();
    }

    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return connected().newCall(method, options);
    }

    /** By itself, gRPC would wait up to two minutes before it connects to a node that is back. */
    ManagedChannel connected() {
      if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
        channel.resetConnectBackoff();
      }
      return channel;
    }
  }

  final Lines lines = new Lines();
  final boolean encrypted;

  private final List<Endpoint> all;
  private final AtomicReference<Endpoint> current;
  private final TokenSource tokens;
  private final Duration stallTimeout;

  /** The first node is tried first. {@code tokens} may be null. */
  Nodes(List<Endpoint> all, TokenSource tokens, boolean encrypted, Duration stallTimeout) {
    this.all = List.copyOf(all);
    this.current = new AtomicReference<>(all.get(0));
    this.tokens = tokens;
    this.encrypted = encrypted;
    this.stallTimeout = stallTimeout;
  }

  Node current() {
    return current.get().node();
  }

  boolean hasOthers() {
    return all.size() > 1;
  }

  /** Turns to the next endpoint, unless another call has done so, and looks for a better connection to this one. */
  void failed(Node node, TidemarkException failure) {
    if (failure instanceof TokenSourceException) {
      return;
    }
    if (!REASONS_TO_STAY.contains(failure.reason())) {
      node.endpoint().leave(node);
    }
    current.compareAndSet(node.endpoint(), all.get((all.indexOf(node.endpoint()) + 1) % all.size()));
  }

  /** Records a reply. A node that is cut off answers cheap reads for ever, so only their staleness tells. */
  void answered(Node node, long stalenessMillis) {
    TidemarkException stale = cutOff(node, stalenessMillis);
    if (stale != null) {
      failed(node, stale);
    }
  }

  /** Returns a failure if the staleness in a reply shows that the node is cut off, or else null. */
  TidemarkException cutOff(Node node, long stalenessMillis) {
    long limit = Math.min(streamPatience().toMillis(), MAX_STALENESS.toMillis());
    return Long.compareUnsigned(stalenessMillis, limit) > 0
        ? new TidemarkException(Reason.STALE, node.address() + " does not hear from a leader") : null;
  }

  /** Returns how long the node of a stream may be late with a heartbeat. */
  Duration streamPatience() {
    return stallTimeout.compareTo(MIN_STREAM_PATIENCE) > 0 ? stallTimeout : MIN_STREAM_PATIENCE;
  }

  /** Returns the search for a better connection, which a retry waits for if the client has no other endpoint. */
  CompletableFuture<Void> moved() {
    return hasOthers() ? CompletableFuture.completedFuture(null) : all.get(0).move();
  }

  /** Waits for {@link #moved}, at most for the time of one connection and the given one. */
  void awaitMoved(long nanos) throws InterruptedException {
    var done = new CountDownLatch(1);
    moved().thenRun(done::countDown);
    done.await(Math.min(nanos, Endpoint.CONNECT_TIMEOUT.toNanos()), TimeUnit.NANOSECONDS);
  }

  /** Returns the nanoseconds that a node may be silent. They double with each timeout, so that slow calls succeed. */
  long patience(int timeouts) {
    return stallTimeout.toNanos() << Math.min(timeouts, 4);
  }

  /** Returns the headers for one stream. */
  Metadata headers() {
    return headers(null);
  }

  /** Returns the headers for one attempt, with the token of {@code other} unless that is null. */
  Metadata headers(TokenSource other) {
    Metadata headers = new Metadata();
    TokenSource source = other == null ? tokens : other;
    if (source == null) {
      return headers;
    }
    String token;
    try {
      token = source.token();
    } catch (IOException | RuntimeException e) {
      throw new TokenSourceException(e);
    }
    checkToken(token);
    headers.put(AUTHORIZATION, "Bearer " + token);
    return headers;
  }

  static void checkToken(String token) {
    if (token == null || token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      throw new TidemarkException(
          Reason.UNAUTHENTICATED, "the token is empty, or has spaces or characters that are not ASCII");
    }
    if (token.length() > MAX_TOKEN_BYTES) {
      throw new TidemarkException(Reason.UNAUTHENTICATED, "the token has more than " + MAX_TOKEN_BYTES + " bytes");
    }
  }

  static void requireTls(boolean encrypted) {
    if (!encrypted) {
      throw new IllegalStateException("a token needs tls: it is never sent without encryption");
    }
  }

  /** Asks all nodes whether they lead. The result is null if none says so within a second. */
  CompletableFuture<Node> findLeader() {
    if (!hasOthers()) {
      return CompletableFuture.completedFuture(null);
    }
    var leader = new CompletableFuture<Node>();
    var unanswered = new AtomicInteger(all.size());
    for (Endpoint endpoint : all) {
      Node node = endpoint.node();
      var call = node.newCall(HEALTH, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS));
      call.start(new ClientCall.Listener<Int32Value>() {
        @Override
        public void onMessage(Int32Value status) {
          if (status.getValue() == SERVING) {
            leader.complete(node);
          }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
          if (unanswered.decrementAndGet() == 0) {
            leader.complete(null);
          }
        }
      }, new Metadata());
      call.request(1);
      call.sendMessage(StringValue.of("tidemark.v1.Leader"));
      call.halfClose();
    }
    return leader;
  }

  boolean isClosed() {
    return all.get(0).isClosed();
  }

  /** Ends all calls and streams. */
  void close() {
    all.forEach(Endpoint::close);
    lines.close();
  }
}
