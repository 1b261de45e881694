package tidemark.client;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import tidemark.api.AckRequest;
import tidemark.api.AckResponse;
import tidemark.api.AppendBatchRequest;
import tidemark.api.AppendRequest;
import tidemark.api.ChangesRequest;
import tidemark.api.Consistency;
import tidemark.api.Cursor;
import tidemark.api.Dialog;
import tidemark.api.DialogUpdate;
import tidemark.api.Direction;
import tidemark.api.GetRequest;
import tidemark.api.GetUnreadRequest;
import tidemark.api.ListCursorsRequest;
import tidemark.api.ListCursorsResponse;
import tidemark.api.ListDialogsRequest;
import tidemark.api.ListDialogsResponse;
import tidemark.api.ListParticipantsRequest;
import tidemark.api.ListParticipantsResponse;
import tidemark.api.ListTimelinesRequest;
import tidemark.api.ListTimelinesResponse;
import tidemark.api.Message;
import tidemark.api.Participant;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.ReviseRequest;
import tidemark.api.ReviseResponse;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.SetParticipantsResponse;
import tidemark.api.SyncDialogsRequest;
import tidemark.api.SyncDialogsResponse;
import tidemark.api.Timeline;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.TrimRequest;
import tidemark.api.TrimResponse;
import tidemark.api.UnreadQuery;
import tidemark.api.UpdateDialogsRequest;
import tidemark.api.UpdateDialogsResponse;
import tidemark.api.UserUnread;

/**
 * A connection to a cluster. It is thread-safe, and a process usually needs one.
 *
 * <p>Each call retries what is safe to retry, on other nodes too, until its timeout. A call that fails throws a
 * {@link TidemarkException}, and has changed nothing unless that is an {@link OutcomeUnknownException}.
 */
public final class TidemarkClient implements AutoCloseable {
  /**
   * The consistency of a read that shows at least what this client has written or read. It is cheaper than the
   * default, which is linearizable. After a restore, one such read fails with {@link Reason#HISTORY_CHANGED}.
   */
  public static final Consistency SESSION = Positions.at(ByteString.EMPTY);

  /**
   * The attribute for {@link #newSalt}. Once a message with it is redacted, nobody can confirm a guess of its content
   * from the hashes that remain. The salt is part of the content, so a retry needs the same one.
   */
  public static final String SALT_ATTRIBUTE = "tidemark.salt";

  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration MAX_TIMEOUT = Duration.ofDays(365);

  private final Nodes nodes;
  private final Positions positions;
  private final AppendQueue appends;
  private final Duration timeout;
  private final ByteString history;

  private TidemarkClient(Nodes nodes, Positions positions, AppendQueue appends, Duration timeout, ByteString history) {
    this.nodes = nodes;
    this.positions = positions;
    this.appends = appends;
    this.timeout = timeout;
    this.history = history;
  }

  /** Begins a client of the nodes with these client addresses, as HOST:PORT, or of their balancer. */
  public static Builder builder(String... endpoints) {
    return new Builder(List.of(endpoints));
  }

  /**
   * Returns a new message id, to store with a job that another process may repeat. An append with this id has its time
   * as the client time, unless it has another.
   */
  public static String newMessageId() {
    return MessageIds.next();
  }

  /** Returns a random value for {@link #SALT_ATTRIBUTE}. */
  public static String newSalt() {
    return Drafts.newSalt();
  }

  /** Returns a view of this client whose calls have another timeout. It shares everything else, also {@link #close}. */
  public TidemarkClient withTimeout(Duration limit) {
    return new TidemarkClient(nodes, positions, appends, checked("timeout", limit), history);
  }

  /**
   * Returns a view whose calls fail with {@link Reason#HISTORY_CHANGED} if the cluster was restored since the position
   * of an earlier reply. Use it for calls that name a SeqId. It appends only by {@link #appendAtomically}, because all
   * other appends share one stream.
   */
  public TidemarkClient ifHistoryOf(ByteString position) {
    return new TidemarkClient(nodes, positions, appends, timeout, Objects.requireNonNull(position));
  }

  /** Appends a message exactly once, and returns when it is durable. Without a message id, the client makes one. */
  public Appended append(AppendRequest request) {
    return appends.await(queue(request));
  }

  /**
   * Queues an append. It waits only while 4,096 appends or 32 MiB are in flight. The appends of one thread to one
   * timeline take effect in the order of the calls, even across a failover.
   *
   * <p>The future fails as {@link #append} does. To cancel it does not withdraw the append. Its callbacks should not
   * block: other futures may be completed only after them.
   */
  public CompletableFuture<Appended> appendAsync(AppendRequest request) {
    try {
      return queue(request).future;
    } catch (TidemarkException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private AppendQueue.Pending queue(AppendRequest request) {
    if (!history.isEmpty()) {
      throw new IllegalStateException("a view of ifHistoryOf appends only by appendAtomically");
    }
    return appends.add(Requests.checked(request), timeout);
  }

  /** Appends all messages or none: up to 1,024 of up to 512 KiB together. It makes the ids that are missing. */
  public List<Appended> appendAtomically(List<AppendRequest> requests) {
    List<AppendRequest> items = requests.stream().map(Drafts::withId).toList();
    var reply = call(TimelineServiceGrpc.getAppendBatchMethod(),
        AppendBatchRequest.newBuilder().setAtomic(true).addAllItems(items).build());
    return IntStream.range(0, items.size())
        .mapToObj(i -> Appended.of(items.get(i).getMessageId(), reply.getResults(i).getResponse()))
        .toList();
  }

  /** Edits or redacts a message exactly once. Without an id for the revision, the client makes one. */
  public ReviseResponse revise(ReviseRequest request) {
    return call(TimelineServiceGrpc.getReviseMethod(),
        request.getMessageId().isEmpty() ? request.toBuilder().setMessageId(newMessageId()).build() : request);
  }

  /** Returns one message. */
  public Message get(GetRequest request) {
    return call(TimelineServiceGrpc.getGetMethod(), request).getMessage();
  }

  /** Returns all messages of a timeline, from the oldest one. */
  public Pages<Message> messages(String timeline) {
    return messages(ReadRequest.newBuilder().setTimeline(timeline).setLimit(1000).build());
  }

  /**
   * Returns the messages from the start of the request to the end of the timeline: the newest first if the read goes
   * backward. The request's {@code limit} is the size of a page.
   */
  public Pages<Message> messages(ReadRequest request) {
    return new Pages<>(() -> read(request));
  }

  private Pages.Page<Message> read(ReadRequest request) {
    ReadResponse page = call(TimelineServiceGrpc.getReadMethod(), request);
    List<Message> messages = new ArrayList<>(page.getMessagesList());
    var next = request.toBuilder().clearAck().setConsistency(Positions.at(page.getPosition()));
    if (request.getNewest() || request.hasBeforeSeqId() || request.getDirection() == Direction.DIRECTION_BACKWARD) {
      Collections.reverse(messages);
      next.setBeforeSeqId(page.getFirstSeqId());
    } else {
      next.setFromSeqId(page.getLastSeqId() + 1);
    }
    return new Pages.Page<>(messages, page.getHasMore() && !messages.isEmpty() ? () -> read(next.build()) : null);
  }

  /**
   * Removes the entries before {@code first_seq_id}, or all but the newest {@code keep_messages} messages. It makes as
   * many calls as that takes, each with the whole timeout. After {@link OutcomeUnknownException} a part may be gone.
   */
  public TrimResponse trim(TrimRequest request) {
    return call(TimelineServiceGrpc.getTrimMethod(), request);
  }

  /** Moves a reader's cursors. */
  public AckResponse ack(AckRequest request) {
    return call(TimelineServiceGrpc.getAckMethod(), request);
  }

  /** Lists the cursors of a timeline, or the conversations of a reader with their unread counts. */
  public Pages<Cursor> cursors(ListCursorsRequest request) {
    return new Pages<>(
        () -> list(TimelineServiceGrpc.getListCursorsMethod(), request, ListCursorsResponse::getCursorsList));
  }

  /** Lists timelines. */
  public Pages<Timeline> timelines(ListTimelinesRequest request) {
    return new Pages<>(
        () -> list(TimelineServiceGrpc.getListTimelinesMethod(), request, ListTimelinesResponse::getTimelinesList));
  }

  /** Adds, changes and removes participants, all or none. The client makes an id for a message without one. */
  public SetParticipantsResponse setParticipants(SetParticipantsRequest request) {
    return call(TimelineServiceGrpc.getSetParticipantsMethod(),
        request.hasMessage() ? request.toBuilder().setMessage(Drafts.withId(request.getMessage())).build() : request);
  }

  /** Lists the participants of a timeline, or the timelines of a user. */
  public Pages<Participant> participants(ListParticipantsRequest request) {
    return new Pages<>(() -> list(
        TimelineServiceGrpc.getListParticipantsMethod(), request, ListParticipantsResponse::getParticipantsList));
  }

  /** Mutes, pins, hides and marks up to 100 conversations for one user, all or none. */
  public UpdateDialogsResponse updateDialogs(String user, DialogUpdate... updates) {
    return updateDialogs(UpdateDialogsRequest.newBuilder().setUser(user).addAllUpdates(List.of(updates)).build());
  }

  /** Changes dialogs. With {@code partial_success}, the reply names the refused updates, and the others are done. */
  public UpdateDialogsResponse updateDialogs(UpdateDialogsRequest request) {
    return call(TimelineServiceGrpc.getUpdateDialogsMethod(), request);
  }

  /** Lists the dialogs of a user: the pinned ones, then the others, each by latest activity. */
  public Pages<Dialog> dialogs(ListDialogsRequest request) {
    return new Pages<>(
        () -> list(TimelineServiceGrpc.getListDialogsMethod(), request, ListDialogsResponse::getDialogsList));
  }

  /** Returns one page of {@link #dialogs}, with the user's totals and the token of the next page. */
  public ListDialogsResponse listDialogs(ListDialogsRequest request) {
    return call(TimelineServiceGrpc.getListDialogsMethod(), request);
  }

  /** Returns what has changed since the reply that had the token, or all dialogs. Repeat it while {@code has_more}. */
  public SyncDialogsResponse syncDialogs(SyncDialogsRequest request) {
    return call(TimelineServiceGrpc.getSyncDialogsMethod(), request);
  }

  /** Returns the unread totals of up to 1,000 users, in their order. */
  public List<UserUnread> getUnread(List<String> users) {
    var request = GetUnreadRequest.newBuilder();
    users.forEach(user -> request.addUsers(UnreadQuery.newBuilder().setUser(user)));
    return users.isEmpty() ? List.of() : getUnread(request.build());
  }

  /** Returns the unread totals of users, and how far each is in some timelines, in the order of the request. */
  public List<UserUnread> getUnread(GetUnreadRequest request) {
    return call(TimelineServiceGrpc.getGetUnreadMethod(), request).getUsersList();
  }

  /** All listings have the same fields for pages. */
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  private <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message, T> Pages.Page<T> list(
      MethodDescriptor<Q, R> method, Q request, Function<R, List<T>> items) {
    R page = call(method, request);
    var token = (String) page.getField(page.getDescriptorForType().findFieldByName("next_page_token"));
    var position = (ByteString) page.getField(page.getDescriptorForType().findFieldByName("position"));
    Q next = (Q) request.toBuilder()
        .setField(request.getDescriptorForType().findFieldByName("page_token"), token)
        .setField(request.getDescriptorForType().findFieldByName("consistency"), Positions.at(position))
        .build();
    return new Pages.Page<>(items.apply(page), token.isEmpty() ? null : () -> list(method, next, items));
  }

  /**
   * Calls any unary method of {@link TimelineServiceGrpc}, such as {@code getSyncMethod()}, with retries and the
   * session. It makes no ids. A write that is not idempotent is not repeated if it may have been applied.
   */
  @SuppressWarnings("unchecked") // the method of a TrimRequest returns a TrimResponse
  public <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message> R call(
      MethodDescriptor<Q, R> method, Q request) {
    if (method.getType() != MethodDescriptor.MethodType.UNARY
        || !TimelineServiceGrpc.SERVICE_NAME.equals(method.getServiceName())) {
      throw new IllegalArgumentException(method.getFullMethodName() + " is not a unary method of TimelineService");
    }
    // Without generics, the bytes of another request would be read as the fields with the same numbers.
    String expected = method.getBareMethodName() + "Request";
    if (!request.getDescriptorForType().getName().equals(expected)) {
      throw new IllegalArgumentException(
          "the request must be a " + expected + ", not a " + request.getDescriptorForType().getName());
    }
    Q complete = Drafts.withTimes(Requests.checked(request));
    Supplier<R> step = () -> new UnaryCall<>(nodes, positions, method, complete).run(timeout, history);
    return request instanceof TrimRequest trim ? (R) Trims.complete(trim, () -> (TrimResponse) step.get()) : step.get();
  }

  /** Opens a tail without subscriptions. Close it when done. */
  public Tail tail() {
    return new Tail(nodes, positions);
  }

  /** Opens the change feed. Close it when done. */
  public Changes changes(ChangesRequest request) {
    return new Changes(nodes, positions, Requests.checked(request));
  }

  /** Returns the newest position that this client has seen, for {@link #observe} in another process. */
  public ByteString position() {
    return positions.newest();
  }

  /** Makes the {@link #SESSION} reads of this client show at least everything up to the position. */
  public void observe(ByteString position) {
    positions.observe(position);
  }

  /** Waits up to five seconds for queued appends, and then ends all calls, tails and feeds. */
  @Override
  public void close() {
    appends.close(DRAIN_TIMEOUT);
    nodes.close();
  }

  private static Duration checked(String name, Duration value) {
    if (value.isNegative() || value.isZero() || value.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(name + " must be positive and at most a year; it is " + value);
    }
    return value;
  }

  /** The options of a client. The defaults suit a cluster without TLS. */
  public static final class Builder {
    private final List<String> endpoints;
    private ChannelCredentials tls;
    private TokenSource tokens;
    private Duration timeout = Duration.ofSeconds(30);
    // Longer than the pauses of a busy disk: to give up on a leader that is merely slow adds to its load.
    private Duration stallTimeout = Duration.ofSeconds(3);
    private Consumer<ManagedChannelBuilder<?>> channels = channel -> { };

    private Builder(List<String> endpoints) {
      if (endpoints.isEmpty()) {
        throw new IllegalArgumentException("there must be at least one endpoint");
      }
      for (String endpoint : endpoints) {
        if (!endpoint.matches("(\\[[^\\]\\s]+]|[^\\s,/:]+):\\d{1,5}")) {
          throw new IllegalArgumentException("the endpoint \"" + endpoint + "\" is not HOST:PORT");
        }
      }
      this.endpoints = endpoints;
    }

    /** Encrypts all connections, and trusts the authorities in a PEM file. */
    public Builder tls(Path authorities) throws IOException {
      return tls(TlsChannelCredentials.newBuilder().trustManager(authorities.toFile()).build());
    }

    /** Also signs in with a client certificate. The files are PEM, as {@code tidemark cert} writes them. */
    public Builder tls(Path authorities, Path certificate, Path key) throws IOException {
      return tls(TlsChannelCredentials.newBuilder()
          .trustManager(authorities.toFile())
          .keyManager(certificate.toFile(), key.toFile())
          .build());
    }

    /** Encrypts all connections. {@code TlsChannelCredentials.create()} trusts the authorities of the system. */
    public Builder tls(ChannelCredentials credentials) {
      if (credentials instanceof InsecureChannelCredentials) {
        throw new IllegalArgumentException("these credentials do not encrypt");
      }
      tls = Objects.requireNonNull(credentials);
      return this;
    }

    /** Signs in with an API key, or a JSON Web Token that is never renewed. It needs TLS. */
    public Builder token(String token) {
      return tokenSource(() -> token);
    }

    /** Signs in with tokens that change. A stream whose token expires goes on with a new one. It needs TLS. */
    public Builder tokenSource(TokenSource source) {
      tokens = Objects.requireNonNull(source);
      return this;
    }

    /** Sets the time limit of a call with all its retries. The default is 30 s. */
    public Builder timeout(Duration limit) {
      timeout = checked("timeout", limit);
      return this;
    }

    /** Sets how long a node may owe an answer before the client turns to another one. The default is 3 s. */
    public Builder stallTimeout(Duration limit) {
      stallTimeout = checked("stallTimeout", limit);
      return this;
    }

    /** Changes the gRPC channel of each node after the client's own options, for example to add interceptors. */
    public Builder channels(Consumer<ManagedChannelBuilder<?>> customize) {
      channels = Objects.requireNonNull(customize);
      return this;
    }

    /** Returns the client. It connects with its first call. */
    public TidemarkClient build() {
      if (tokens != null && tls == null) {
        throw new IllegalStateException("a token needs tls: it is never sent without encryption");
      }
      ChannelCredentials credentials = tls == null ? InsecureChannelCredentials.create() : tls;
      List<Endpoint> all = new ArrayList<>();
      for (String endpoint : endpoints) {
        // A node cuts off a client that pings more often than every five seconds. gRPC's own retries would hide
        // whether a write was sent.
        ManagedChannelBuilder<?> channel = Grpc.newChannelBuilder(endpoint, credentials)
            .keepAliveTime(10, TimeUnit.SECONDS)
            .keepAliveTimeout(10, TimeUnit.SECONDS)
            .disableRetry();
        channels.accept(channel);
        all.add(new Endpoint(endpoint, channel::build));
      }
      Collections.shuffle(all); // spreads the reads and tails of many clients
      var nodes = new Nodes(all, tokens, stallTimeout);
      var client = new TidemarkClient(nodes, new Positions(), new AppendQueue(), timeout, ByteString.EMPTY);
      AppendQueue.daemon(() -> AppendStream.sendAll(client.appends, nodes, client.positions)).start();
      return client;
    }
  }
}
