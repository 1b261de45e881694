package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.Any;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import tidemark.api.AccessServiceGrpc;
import tidemark.api.ArchiveServiceGrpc;
import tidemark.api.ClusterServiceGrpc;
import tidemark.api.SearchServiceGrpc;
import tidemark.api.SessionServiceGrpc;
import tidemark.api.TimelineServiceGrpc;

/** Two nodes on loopback that hand each call to the test, which answers it. */
final class FakeCluster implements AfterEachCallback {
  /** One call or stream that a node has received. */
  static final class Call {
    final int node;
    final Metadata headers;
    private final ServerCall<?, ?> call;
    private final BlockingQueue<Object> requests = new LinkedBlockingQueue<>();
    private boolean begun;

    Call(int node, ServerCall<?, ?> call, Metadata headers) {
      this.node = node;
      this.call = call;
      this.headers = headers;
    }

    /** Tells one connection from another. */
    SocketAddress peer() {
      return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    }

    <T> T next(Class<T> type) throws InterruptedException {
      return type.cast(requests.take());
    }

    void begin(Metadata replyHeaders) {
      begun = true;
      call.sendHeaders(replyHeaders);
    }

    @SuppressWarnings("unchecked")
    void send(Message.Builder reply) {
      if (!begun) {
        begin(new Metadata());
      }
      ((ServerCall<?, Message>) call).sendMessage(reply.build());
    }

    void reply(Message.Builder reply) {
      send(reply);
      call.close(Status.OK, new Metadata());
    }

    void fail(Reason reason) {
      fail(reason, 0, Map.of());
    }

    void fail(Reason reason, int retryAfterMillis, Map<String, String> metadata) {
      var info = ErrorInfo.newBuilder().setDomain("tidemark").setReason(reason.name()).putAllMetadata(metadata);
      var delay = com.google.protobuf.Duration.newBuilder().setNanos(retryAfterMillis * 1_000_000);
      var error = StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
          .setCode(Status.Code.UNAVAILABLE.value())
          .addDetails(Any.pack(info.build()))
          .addDetails(Any.pack(RetryInfo.newBuilder().setRetryDelay(delay).build()))
          .build());
      call.close(error.getStatus(), error.getTrailers());
    }
  }

  static final List<ServiceDescriptor> SERVICES = List.of(
      AccessServiceGrpc.getServiceDescriptor(), ArchiveServiceGrpc.getServiceDescriptor(),
      ClusterServiceGrpc.getServiceDescriptor(), SearchServiceGrpc.getServiceDescriptor(),
      SessionServiceGrpc.getServiceDescriptor(), TimelineServiceGrpc.getServiceDescriptor());

  /** The node that says that it leads, or -1. */
  volatile int leader = -1;
  volatile boolean serves = true;
  final AtomicInteger healthChecks = new AtomicInteger();

  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
  private final List<Server> servers = List.of(start(0), start(1));
  final String[] endpoints = servers.stream().map(s -> "127.0.0.1:" + s.getPort()).toArray(String[]::new);
  private final List<TidemarkClient> clients = new ArrayList<>();

  private Server start(int node) {
    List<ServerServiceDefinition> services = new ArrayList<>();
    for (ServiceDescriptor described : SERVICES) {
      var service = ServerServiceDefinition.builder(described.getName());
      described.getMethods().forEach(method -> add(service, method, node));
      services.add(service.build());
    }
    var health = ServerServiceDefinition.builder(Nodes.HEALTH.getServiceName())
        .addMethod(Nodes.HEALTH, ServerCalls.asyncUnaryCall((request, reply) -> {
          healthChecks.incrementAndGet();
          boolean yes = request.getValue().isEmpty() ? serves : leader == node;
          reply.onNext(Int32Value.of(yes ? Nodes.SERVING : Nodes.SERVING + 1));
          reply.onCompleted();
        }));
    try {
      return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
          .permitKeepAliveTime(5, TimeUnit.SECONDS) // as a node does; gRPC's default would end the client's streams
          .addServices(services).addService(health.build()).build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private <Q, R> void add(ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method, int node) {
    service.addMethod(method, (serverCall, headers) -> {
      Call call = new Call(node, serverCall, headers);
      serverCall.request(Integer.MAX_VALUE);
      calls.add(call);
      return new ServerCall.Listener<Q>() {
        @Override
        public void onMessage(Q request) {
          call.requests.add(request);
        }
      };
    });
  }

  /** Returns a client that leaves no node for its silence, however busy the machine is. */
  TidemarkClient client() {
    return client(Duration.ofMinutes(5));
  }

  TidemarkClient client(Duration stallTimeout) {
    return client(stallTimeout, endpoints);
  }

  TidemarkClient client(Duration stallTimeout, String... given) {
    clients.add(TidemarkClient.builder(given).timeout(Duration.ofMinutes(5)).stallTimeout(stallTimeout).build());
    return clients.get(clients.size() - 1);
  }

  /** Waits for the next call to any node. */
  Call accept() throws InterruptedException {
    return calls.take();
  }

  void stop() throws InterruptedException {
    for (Server server : servers) {
      server.shutdownNow().awaitTermination();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws InterruptedException {
    clients.forEach(TidemarkClient::close);
    stop();
  }

  /** Asserts that the action fails for the reason, directly or in a future, and returns the exception. */
  static TidemarkException assertFails(Reason reason, Executable action) {
    RuntimeException thrown = assertThrows(RuntimeException.class, action);
    var failure = (TidemarkException) (thrown instanceof TidemarkException ? thrown : thrown.getCause());
    assertEquals(reason, failure.reason(), failure.getMessage());
    assertEquals(reason == Reason.OUTCOME_UNKNOWN, failure instanceof OutcomeUnknownException);
    return failure;
  }

  /** Runs a blocking call on a thread of its own. */
  static <T> CompletableFuture<T> async(Supplier<T> call) {
    return CompletableFuture.supplyAsync(call, task -> AppendQueue.DAEMONS.newThread(task).start());
  }
}
