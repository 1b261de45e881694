package tidemark.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import tidemark.api.AckRequest;
import tidemark.api.AppendBatchRequest;
import tidemark.api.AppendBatchResponse;
import tidemark.api.AppendBatchResult;
import tidemark.api.ChangeAccessRequest;
import tidemark.api.ReadRequest;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.SetPolicyRequest;
import tidemark.api.SetRecipientsRequest;
import tidemark.api.SyncRequest;
import tidemark.api.TimelineServiceGrpc;

/** One call with all its attempts. */
final class UnaryCall<Q extends Message, R extends Message> {
  private static final Metadata.Key<byte[]> IF_HISTORY_OF =
      Metadata.Key.of("tidemark-if-history-of-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private static final Set<String> READS = Set.of("Get", "GetTimeline", "Verify", "Explain", "FindUser", "ListCursors",
      "ListRecipients", "ListParticipants", "ListPolicies", "ListTimelines", "ListDialogs", "SyncDialogs",
      "GetUnread", "WhoAmI", "Can", "ListAccess", "Status", "GetArchiveStatus", "VerifyArchive", "GetPresence",
      "ListSessions", "Search", "GetUserErasure", "ListUserErasures", "CountTags", "ListThreads", "ListBlocks");
  private static final Set<String> IDEMPOTENT_WRITES = Set.of("Append", "AppendBatch", "Revise", "DeleteCursors",
      "UpdateTimeline", "Trim", "SetPolicy", "Import", "UpdateDialogs", "UpdateBlocks", "EraseUser");
  private static final Set<String> SYNCS = Set.of("Sync", "SyncDialogs", "ListBlocks", "Verify");

  /** What a second attempt may do. */
  private enum Effect {
    READ,
    IDEMPOTENT,
    /** It could fail because the first one has succeeded, or undo what others have done since. */
    ONCE
  }

  private final Nodes nodes;
  private final Positions positions;
  private final MethodDescriptor<Q, R> method;
  private final Q request;
  private final Scope scope;
  private final Effect effect;
  private final Backoff backoff = new Backoff();
  private final Lines.Place place;

  private int timeouts;
  /** Whether an attempt may have been applied. */
  private boolean maybe;
  /** Whether the current attempt has got a connection. */
  private volatile boolean sent;

  UnaryCall(Nodes nodes, Positions positions, MethodDescriptor<Q, R> method, Q request, Scope scope) {
    this.nodes = nodes;
    this.positions = positions;
    this.method = method;
    this.request = request;
    this.scope = scope;
    this.effect = effectOf(method.getBareMethodName(), request);
    this.place = nodes.lines.new Place(this::lineKeys);
  }

  private static Effect effectOf(String method, Message request) {
    return switch (request) {
      case ReadRequest read -> read.hasAck() ? Effect.IDEMPOTENT : Effect.READ;
      case SyncRequest sync -> sync.getAcksCount() > 0 ? Effect.IDEMPOTENT : Effect.READ;
      case AckRequest ack -> ack.getRewind() ? Effect.ONCE : Effect.IDEMPOTENT;
      case SetRecipientsRequest set -> set.hasExpectedVersion() ? Effect.ONCE : Effect.IDEMPOTENT;
      case SetParticipantsRequest set ->
          set.hasExpectedVersion() && !set.hasMessage() ? Effect.ONCE : Effect.IDEMPOTENT;
      case ChangeAccessRequest change -> change.hasRevokePrincipal() ? Effect.IDEMPOTENT : Effect.ONCE;
      case SetPolicyRequest set when set.getDryRun() -> Effect.READ;
      case Message _ when READS.contains(method) -> Effect.READ;
      default -> IDEMPOTENT_WRITES.contains(method) ? Effect.IDEMPOTENT : Effect.ONCE;
    };
  }

  /** Retries until there is a reply, a retry is useless or unsafe, or the time is over. */
  R run() {
    try {
      return retry();
    } finally {
      place.leave();
    }
  }

  private R retry() {
    long deadline = System.nanoTime() + scope.timeout().toNanos();
    Q filled = positions.fill(request);
    while (true) {
      awaitTurn(deadline);
      long left = deadline - System.nanoTime();
      Nodes.Node node = nodes.current();
      try {
        sent = false;
        long patience = Math.min(left, nodes.patience(timeouts));
        if (isSlow()) {
          connect(node, patience);
          patience = deadline - System.nanoTime();
        }
        return attempt(node, filled, patience);
      } catch (TidemarkException failure) {
        if (failure.reason() == Reason.HISTORY_CHANGED && filled != request) {
          positions.startAgain(failure);
        }
        maybe |= effect != Effect.READ && sent && failure.reason().verdict() == Reason.Verdict.UNKNOWN;
        if (failure.isFinal()) {
          throw end(failure);
        }
        checkWanted();
        nodes.failed(node, failure);
        if (maybe && effect == Effect.ONCE) {
          throw end(failure);
        }
        place.failed(failure, deadline);
        if (failure.reason() == Reason.OVERLOADED) {
          backoff.reset(); // the window bounds the retries
        }
        sleep(backoff.next(failure), deadline);
      }
    }
  }

  /** Waits until the next attempt may begin, or throws. */
  private void awaitTurn(long deadline) {
    checkWanted();
    boolean inTime;
    try {
      inTime = deadline - System.nanoTime() > 0 && place.awaitTurn(deadline);
    } catch (InterruptedException e) {
      throw end(Failures.interrupted());
    }
    backoff.waitedAfter(place.refusal);
    checkWanted();
    if (!inTime) {
      throw end(backoff.timedOut());
    }
  }

  private Lines.Keys lineKeys() {
    String name = method.getBareMethodName();
    String kind = effect == Effect.READ || request instanceof ReadRequest ? "history" : "write";
    if (SYNCS.contains(name)) {
      kind = "sync";
    } else if (name.equals("Import") || !TimelineServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
      kind = name;
    }
    Message first = request instanceof AppendBatchRequest b && b.getItemsCount() > 0 ? b.getItems(0) : request;
    String token = scope.token() == null ? "" : scope.token();
    String sender = text(first, "sender") + text(first, "user");
    return new Lines.Keys(List.of(token, kind), List.of(token, name, text(first, "timeline"), sender));
  }

  private static String text(Message message, String name) {
    var field = message.getDescriptorForType().findFieldByName(name);
    return field != null && message.getField(field) instanceof String value ? value : "";
  }

  /** The changes of operators may take long, and have no second attempt. The first therefore gets all the time. */
  private boolean isSlow() {
    return effect == Effect.ONCE && !TimelineServiceGrpc.SERVICE_NAME.equals(method.getServiceName());
  }

  /** Waits for a connection, so that a node that accepts none does not take all the time of a slow call. */
  private static void connect(Nodes.Node node, long nanos) {
    if (node.channel().getState(false) == ConnectivityState.READY) {
      return;
    }
    var options = CallOptions.DEFAULT.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
    try {
      ClientCalls.blockingUnaryCall(node.connected(), Nodes.HEALTH, options, StringValue.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      TidemarkException failure = Failures.of(node.address(), e.getStatus(), e.getTrailers());
      // A search server or a proxy refuses health checks, which also shows a connection.
      if (!failure.isFinal()) {
        throw failure;
      }
    }
  }

  private R attempt(Nodes.Node node, Q filled, long nanos) {
    Metadata headers = nodes.headers(scope.token() == null ? null : scope::token);
    if (!scope.history().isEmpty()) {
      headers.put(IF_HISTORY_OF, scope.history().toByteArray());
    }
    var channel = ClientInterceptors.intercept(node.connected(), MetadataUtils.newAttachHeadersInterceptor(headers));
    var options = CallOptions.DEFAULT.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS).withStreamTracerFactory(tracer());
    R reply;
    try {
      reply = ClientCalls.blockingUnaryCall(channel, method, options, filled);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        timeouts++;
      }
      throw Failures.of(node.address(), e.getStatus(), e.getTrailers());
    }
    var position = reply.getDescriptorForType().findFieldByName("position");
    if (position != null && reply.getField(position) instanceof ByteString token) {
      positions.observe(token);
    }
    var staleness = reply.getDescriptorForType().findFieldByName("staleness_millis");
    nodes.answered(node, staleness == null ? 0 : (Long) reply.getField(staleness));
    if (request instanceof AppendBatchRequest batch && batch.getAtomic()) {
      checkAtomic((AppendBatchResponse) reply);
    } else if (maybe && reply instanceof AppendBatchResponse batch) {
      checkSettled(batch);
    }
    return reply;
  }

  /** The error of an item in a repeated batch must not hide that an earlier attempt may have applied that item. */
  private static void checkSettled(AppendBatchResponse reply) {
    for (AppendBatchResult result : reply.getResultsList()) {
      TidemarkException failure = result.hasError() ? Failures.of(result.getError()) : null;
      if (failure != null && failure.reason() != Reason.INVALID_ARGUMENT && !Failures.settles(failure)) {
        throw failure;
      }
    }
  }

  /** An atomic batch fails as a whole, for the reason of the item that has aborted it. */
  private static void checkAtomic(AppendBatchResponse reply) {
    TidemarkException failure = null;
    for (AppendBatchResult result : reply.getResultsList()) {
      if (result.hasError() && (failure == null || failure.reason() == Reason.BATCH_ABORTED)) {
        failure = Failures.of(result.getError());
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private ClientStreamTracer.Factory tracer() {
    return new ClientStreamTracer.Factory() {
      @Override
      public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
          @Override
          public void streamCreated(io.grpc.Attributes transport, Metadata sentHeaders) {
            sent = true;
          }
        };
      }
    };
  }

  private void checkWanted() {
    if (nodes.isClosed()) {
      throw end(Failures.closed());
    }
    if (Thread.currentThread().isInterrupted() || Context.current().isCancelled()) {
      throw end(new TidemarkException(Reason.CANCELLED, "the thread was interrupted, or its gRPC context has ended"));
    }
  }

  private void sleep(long nanos, long deadline) {
    try {
      TimeUnit.NANOSECONDS.sleep(Math.min(nanos, deadline - System.nanoTime()));
      nodes.awaitMoved(deadline - System.nanoTime());
    } catch (InterruptedException e) {
      throw end(Failures.interrupted());
    }
  }

  private TidemarkException end(TidemarkException failure) {
    return Failures.ofWrite(request, failure, maybe);
  }
}
