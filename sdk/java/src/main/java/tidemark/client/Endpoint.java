package tidemark.client;

import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One address and the connection to it. If the address is that of a balancer, the next one may reach another node. */
final class Endpoint {
  /** A balancer that checks nothing may choose a bad node again. */
  private static final int TRIES_PER_MOVE = 3;
  /** The pause after a move, so that many calls that fail together cause few handshakes. */
  private static final long REST = Duration.ofSeconds(1).toNanos();
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

  private final String address;
  private final Supplier<ManagedChannel> dial;
  private volatile Nodes.Node node;
  private volatile boolean closed;

  // The monitor guards these fields.

  /** All channels that may have calls. */
  private final List<ManagedChannel> channels = new ArrayList<>();
  private CompletableFuture<Void> move = CompletableFuture.completedFuture(null);
  private long restsUntil = System.nanoTime();

  Endpoint(String address, Supplier<ManagedChannel> dial) {
    this.address = address;
    this.dial = dial;
    this.node = open();
  }

  /** Returns the addresses, or throws IllegalArgumentException. */
  static List<String> checked(List<String> addresses) {
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("there must be at least one endpoint");
    }
    for (String address : addresses) {
      if (!address.matches("(\\[[^\\]\\s]+]|[^\\s,/:]+):\\d{1,5}")) {
        throw new IllegalArgumentException("the endpoint \"" + address + "\" is not HOST:PORT");
      }
    }
    return addresses;
  }

  /** Returns the endpoints in a random order, which spreads the reads and tails of many clients. tls may be null. */
  static List<Endpoint> all(
      List<String> addresses, ChannelCredentials tls, Consumer<ManagedChannelBuilder<?>> customize) {
    ChannelCredentials credentials = tls == null ? InsecureChannelCredentials.create() : tls;
    List<Endpoint> all = new ArrayList<>();
    for (String address : addresses) {
      // A node cuts off a client that pings more often than every five seconds. gRPC's own retries would hide
      // whether a write was sent.
      ManagedChannelBuilder<?> channel = Grpc.newChannelBuilder(address, credentials)
          .keepAliveTime(10, TimeUnit.SECONDS)
          .keepAliveTimeout(10, TimeUnit.SECONDS)
          .disableRetry();
      customize.accept(channel);
      all.add(new Endpoint(address, channel::build));
    }
    Collections.shuffle(all);
    return all;
  }

  private synchronized Nodes.Node open() {
    ManagedChannel channel = dial.get();
    channels.removeIf(ManagedChannel::isTerminated);
    channels.add(channel);
    if (closed) {
      channel.shutdownNow();
    }
    return new Nodes.Node(this, channel);
  }

  String address() {
    return address;
  }

  /** Returns the connection for the next call. */
  Nodes.Node node() {
    return node;
  }

  /** Returns the latest search for a better connection. */
  synchronized CompletableFuture<Void> move() {
    return move;
  }

  /**
   * Replaces a connection by a new one whose node is ready. Calls on the old one go on. While no node is ready the old
   * one stays, because a balancer may refuse connections then, and local reads need one.
   */
  synchronized void leave(Nodes.Node bad) {
    // After a connection that was refused, gRPC dials again by itself.
    boolean refused = bad.channel().getState(false) == ConnectivityState.TRANSIENT_FAILURE;
    if (bad == node && !refused && !closed && move.isDone() && System.nanoTime() - restsUntil >= 0) {
      move = new CompletableFuture<>();
      tryMove(TRIES_PER_MOVE);
    }
  }

  private void tryMove(int triesLeft) {
    Nodes.Node next = open();
    var options = CallOptions.DEFAULT.withDeadlineAfter(CONNECT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    // The search outlives any call that the current thread may be serving.
    Context.ROOT.run(() -> {
      var call = next.newCall(Nodes.HEALTH, options);
      call.start(new ClientCall.Listener<Int32Value>() {
        private boolean serves;

        @Override
        public void onMessage(Int32Value status) {
          serves = status.getValue() == Nodes.SERVING;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
          // A proxy may keep health checks from the node, which then counts as ready.
          tried(next, status.isOk() ? serves : Failures.of(address, status, trailers).isFinal(), triesLeft - 1);
        }
      }, new Metadata());
      call.request(1);
      call.sendMessage(StringValue.getDefaultInstance());
      call.halfClose();
    });
  }

  private void tried(Nodes.Node next, boolean serves, int triesLeft) {
    Nodes.Node unused = next;
    if (serves) {
      unused = node;
      node = next;
    }
    unused.channel().shutdown();
    if (!serves && triesLeft > 0 && !closed) {
      tryMove(triesLeft);
      return;
    }
    synchronized (this) {
      restsUntil = System.nanoTime() + REST;
    }
    move().complete(null);
  }

  boolean isClosed() {
    return closed;
  }

  /** Ends all calls and streams. */
  void close() {
    List<ManagedChannel> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(channels);
    }
    open.forEach(ManagedChannel::shutdownNow); // outside the monitor, because listeners may take other locks
  }
}
