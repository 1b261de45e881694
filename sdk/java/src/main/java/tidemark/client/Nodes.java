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
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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

  /** One endpoint. */
  record Node(String address, ManagedChannel channel) {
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

  private final List<Node> all;
  private final AtomicReference<Node> current;
  private final TokenSource tokens;
  private final Duration stallTimeout;

  /** The first node is tried first. {@code tokens} may be null. */
  Nodes(List<Node> all, TokenSource tokens, Duration stallTimeout) {
    this.all = List.copyOf(all);
    this.current = new AtomicReference<>(all.get(0));
    this.tokens = tokens;
    this.stallTimeout = stallTimeout;
  }

  Node current() {
    return current.get();
  }

  boolean hasOthers() {
    return all.size() > 1;
  }

  /** Turns to the next node, unless another call has done so for the same failure. */
  void failed(Node node) {
    current.compareAndSet(node, all.get((all.indexOf(node) + 1) % all.size()));
  }

  /** Returns the nanoseconds that a node may be silent. They double with each timeout, so that slow calls succeed. */
  long patience(int timeouts) {
    return stallTimeout.toNanos() << Math.min(timeouts, 4);
  }

  /** Returns the headers for one attempt. */
  Metadata headers() {
    Metadata headers = new Metadata();
    if (tokens == null) {
      return headers;
    }
    String token;
    try {
      token = tokens.token();
    } catch (IOException | RuntimeException e) {
      throw new TidemarkException(Reason.UNAUTHENTICATED, "the token source failed: " + e, Map.of(), Duration.ZERO, e);
    }
    if (token == null || token.isEmpty() || token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      throw new TidemarkException(
          Reason.UNAUTHENTICATED, "the token is empty, or has spaces or characters that are not ASCII");
    }
    headers.put(AUTHORIZATION, "Bearer " + token);
    return headers;
  }

  /** Asks all nodes whether they lead. The result is null if none says so within a second. */
  CompletableFuture<Node> findLeader() {
    if (!hasOthers()) {
      return CompletableFuture.completedFuture(null);
    }
    var leader = new CompletableFuture<Node>();
    var unanswered = new AtomicInteger(all.size());
    for (Node node : all) {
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
    return all.get(0).channel().isShutdown();
  }

  /** Ends all calls and streams. */
  void close() {
    all.forEach(node -> node.channel().shutdownNow());
  }
}
