package tidemark.client;

import com.google.protobuf.ByteString;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tidemark.api.AccessServiceGrpc;
import tidemark.api.AckRequest;
import tidemark.api.AckResponse;
import tidemark.api.AppendRequest;
import tidemark.api.ChangeAccessResponse;
import tidemark.api.ChangesRequest;
import tidemark.api.Consistency;
import tidemark.api.CountTagsRequest;
import tidemark.api.CountTagsResponse;
import tidemark.api.Cursor;
import tidemark.api.Dialog;
import tidemark.api.DialogUpdate;
import tidemark.api.GetRequest;
import tidemark.api.GetUnreadRequest;
import tidemark.api.ListCursorsRequest;
import tidemark.api.ListDialogsRequest;
import tidemark.api.ListDialogsResponse;
import tidemark.api.ListParticipantsRequest;
import tidemark.api.ListThreadsRequest;
import tidemark.api.ListTimelinesRequest;
import tidemark.api.Message;
import tidemark.api.Participant;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.ReviseRequest;
import tidemark.api.ReviseResponse;
import tidemark.api.SearchRequest;
import tidemark.api.SearchResponse;
import tidemark.api.SearchServiceGrpc;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.SetParticipantsResponse;
import tidemark.api.SyncDialogsRequest;
import tidemark.api.SyncDialogsResponse;
import tidemark.api.SyncRequest;
import tidemark.api.SyncResponse;
import tidemark.api.SyncTimeline;
import tidemark.api.Timeline;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.TrimRequest;
import tidemark.api.TrimResponse;
import tidemark.api.UnreadQuery;
import tidemark.api.UpdateDialogsRequest;
import tidemark.api.UpdateDialogsResponse;
import tidemark.api.UpdateTimelineRequest;
import tidemark.api.UserErasure;
import tidemark.api.UserUnread;
import tidemark.api.WhoAmIRequest;
import tidemark.api.WhoAmIResponse;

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

  private final Nodes nodes;
  /** Null if the builder has named none. */
  private final Nodes searchServers;
  private final Positions positions;
  private final AppendQueue appends;
  private final Scope scope;

  private TidemarkClient(Nodes nodes, Nodes searchServers, Positions positions, AppendQueue appends, Scope scope) {
    this.nodes = nodes;
    this.searchServers = searchServers;
    this.positions = positions;
    this.appends = appends;
    this.scope = scope;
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
    return view(new Scope(Requests.checkedTimeout("timeout", limit), scope.history(), scope.token()));
  }

  /**
   * Returns a view whose calls fail with {@link Reason#HISTORY_CHANGED} if the cluster was restored since the position
   * of an earlier reply. Use it for calls that name a SeqId. It appends only by {@link #appendAtomically}, because all
   * other appends share one stream.
   */
  public TidemarkClient ifHistoryOf(ByteString position) {
    return view(new Scope(scope.timeout(), Objects.requireNonNull(position), scope.token()));
  }

  /**
   * Returns a view whose calls sign in with another key or token, such as that of a user, on the same connections. It
   * needs TLS. It appends only by {@link #appendAtomically}, and opens no tail or feed. A null or malformed token
   * throws {@link Reason#UNAUTHENTICATED}, so a caller without a token never gets the rights of the client.
   */
  public TidemarkClient withToken(String token) {
    Nodes.requireTls(nodes.encrypted);
    Nodes.checkToken(token);
    return view(new Scope(scope.timeout(), scope.history(), token));
  }

  private TidemarkClient view(Scope other) {
    return new TidemarkClient(nodes, searchServers, positions, appends, other);
  }

  /** A stream always has the credentials of the client itself. */
  private void requireOwnCredentials() {
    if (scope.token() != null) {
      throw new IllegalStateException("a view of withToken has no tail or feed, and appends only by appendAtomically");
    }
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
    requireOwnCredentials();
    if (!scope.history().isEmpty()) {
      throw new IllegalStateException("a view of ifHistoryOf appends only by appendAtomically");
    }
    return appends.add(Requests.checked(request), scope.timeout());
  }

  /** Appends all messages or none: up to 1,024 of up to 512 KiB together. It makes the ids that are missing. */
  public List<Appended> appendAtomically(List<AppendRequest> requests) {
    return Drafts.appendAtomically(this, requests);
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

  /**
   * Returns one page, in rising order of SeqId. While it {@code has_more}, go on with its {@code next_seq_id} as
   * {@code from_seq_id}, and name the direction. A page that leaves entries out may end early, and even be empty.
   */
  public ReadResponse read(ReadRequest request) {
    return Listings.page(this, request);
  }

  /** Returns all messages of a timeline, from the oldest one. */
  public Pages<Message> messages(String timeline) {
    return messages(ReadRequest.newBuilder().setTimeline(timeline).setLimit(1000).build());
  }

  /**
   * Returns the messages from the start of the request to its end or the timeline's: the newest first if the read
   * goes backward. The request's {@code limit} is the size of a page.
   */
  public Pages<Message> messages(ReadRequest request) {
    return new Pages<>(() -> Listings.read(this, request, ReadResponse::getMessagesList));
  }

  /** Returns what {@link #messages(ReadRequest)} does, each with its reactions and the count of its replies. */
  public Pages<Summarized> summarized(ReadRequest request) {
    return new Pages<>(() -> Listings.read(this, request.toBuilder().setWithSummaries(true).build(), Summarized::all));
  }

  /** Counts messages by their {@link Tags}, and reactions and replies by message. It never waits for the archive. */
  public CountTagsResponse countTags(CountTagsRequest request) {
    return call(TimelineServiceGrpc.getCountTagsMethod(), request);
  }

  /** Sets and removes attributes of a timeline, such as those of {@link Timers} and {@link Lifetimes}. */
  public Timeline updateTimeline(UpdateTimelineRequest request) {
    return call(TimelineServiceGrpc.getUpdateTimelineMethod(), request).getTimeline();
  }

  /**
   * Removes the entries before {@code first_seq_id}, or all but the newest {@code keep_messages} messages. It makes as
   * many calls as that takes, each with the whole timeout. After {@link OutcomeUnknownException} a part may be gone.
   */
  public TrimResponse trim(TrimRequest request) {
    return call(TimelineServiceGrpc.getTrimMethod(), request);
  }

  /** Returns what is new in up to 10,000 timelines, under one budget. Go on while it {@code has_more}. */
  public SyncResponse sync(SyncRequest request) {
    return call(TimelineServiceGrpc.getSyncMethod(), request);
  }

  /** Repeats {@link #sync}, without acks, until no news is left. A timeline may come many times, a message once. */
  public Pages<SyncTimeline> syncAll(SyncRequest request) {
    return Syncs.all(this, request);
  }

  /** Moves a reader's cursors. */
  public AckResponse ack(AckRequest request) {
    return call(TimelineServiceGrpc.getAckMethod(), request);
  }

  /** Lists the cursors of a timeline, or the conversations of a reader with their unread counts. */
  public Pages<Cursor> cursors(ListCursorsRequest request) {
    return Listings.all(this, TimelineServiceGrpc.getListCursorsMethod(), request, page -> page.getCursorsList());
  }

  /** Lists timelines. */
  public Pages<Timeline> timelines(ListTimelinesRequest request) {
    return Listings.all(this, TimelineServiceGrpc.getListTimelinesMethod(), request, page -> page.getTimelinesList());
  }

  /** Adds, changes and removes participants, all or none. The client makes an id for a message without one. */
  public SetParticipantsResponse setParticipants(SetParticipantsRequest request) {
    return call(TimelineServiceGrpc.getSetParticipantsMethod(),
        request.hasMessage() ? request.toBuilder().setMessage(Drafts.withId(request.getMessage())).build() : request);
  }

  /** Lists the participants of a timeline, or the timelines of a user. */
  public Pages<Participant> participants(ListParticipantsRequest request) {
    return Listings.all(this, TimelineServiceGrpc.getListParticipantsMethod(), request,
        page -> page.getParticipantsList());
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
    return Listings.all(this, TimelineServiceGrpc.getListDialogsMethod(), request, page -> page.getDialogsList());
  }

  /** Returns one page of {@link #dialogs}, with the user's totals and the token of the next page. */
  public ListDialogsResponse listDialogs(ListDialogsRequest request) {
    return call(TimelineServiceGrpc.getListDialogsMethod(), request);
  }

  /** Returns what has changed since the reply that had the token, or all dialogs. Repeat it while {@code has_more}. */
  public SyncDialogsResponse syncDialogs(SyncDialogsRequest request) {
    return call(TimelineServiceGrpc.getSyncDialogsMethod(), request);
  }

  /** Lists the collapsed threads that a user follows and that have unread replies, the latest reply first. */
  public Pages<tidemark.api.Thread> threads(ListThreadsRequest request) {
    return Listings.all(this, TimelineServiceGrpc.getListThreadsMethod(), request, page -> page.getThreadsList());
  }

  /** Returns the calls that change and list whom a user has blocked. */
  public Blocks blocks(String user) {
    return new Blocks(this, user);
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

  /** Returns who the cluster takes the caller for. After {@link #withToken}, it checks that the token is good. */
  public WhoAmIResponse whoAmI() {
    return call(AccessServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
  }

  /** Returns one page of hits from a search server. After {@link #withToken}, it finds what that user may read. */
  public SearchResponse search(SearchRequest request) {
    return call(SearchServiceGrpc.getSearchMethod(), request);
  }

  /** Signs one device of a user out for good. The user's other devices go on. It needs the verb sign-out. */
  public ChangeAccessResponse signOut(String user, String device) {
    return call(AccessServiceGrpc.getChangeAccessMethod(), Users.signOut(user, device));
  }

  /** Refuses all tokens that a user has now, on all devices. Later ones work. It needs the verb sign-out. */
  public ChangeAccessResponse signOutEverywhere(String user) {
    return call(AccessServiceGrpc.getChangeAccessMethod(), Users.signOutEverywhere(user));
  }

  /**
   * Has the cluster erase a user, and waits for the end of that job. The timeout is for each call, and an interrupt
   * ends the wait. After {@link OutcomeUnknownException} the job may go on: repeat the call. After
   * {@link Reason#ARCHIVE_DAMAGED} all is erased but the messages in damaged objects. It needs the verb erase-user.
   */
  public UserErasure eraseUser(String user) {
    return Users.erase(this, user);
  }

  /**
   * Calls any unary method of any service, such as {@code TimelineServiceGrpc.getGetMethod()}, with retries and the
   * session. It makes no ids. A write that is not idempotent is not repeated if it may have been applied.
   */
  @SuppressWarnings("unchecked") // the method of a TrimRequest returns a TrimResponse
  public <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message> R call(
      MethodDescriptor<Q, R> method, Q request) {
    Requests.checkMethod(method, request);
    Nodes servers = SearchServiceGrpc.SERVICE_NAME.equals(method.getServiceName()) ? searchServers : nodes;
    if (servers == null) {
      throw Failures.invalid("searchEndpoints", "must be given to the builder: nodes do not serve searches");
    }
    Q complete = Drafts.withTimes(Requests.checked(request));
    Supplier<R> step = () -> new UnaryCall<>(servers, positions, method, complete, scope).run();
    return request instanceof TrimRequest trim ? (R) Trims.complete(trim, () -> (TrimResponse) step.get()) : step.get();
  }

  /** Opens a tail without subscriptions. Close it when done. */
  public Tail tail() {
    requireOwnCredentials();
    return new Tail(nodes, positions);
  }

  /** Opens the change feed. Close it when done. */
  public Changes changes(ChangesRequest request) {
    requireOwnCredentials();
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
    if (searchServers != null) {
      searchServers.close();
    }
  }

  /** The options of a client. The defaults suit a cluster without TLS. */
  public static final class Builder {
    private final List<String> endpoints;
    private List<String> searchEndpoints;
    private ChannelCredentials tls;
    private TokenSource tokens;
    private Duration timeout = Duration.ofSeconds(30);
    // Longer than the pauses of a busy disk: to give up on a leader that is merely slow adds to its load.
    private Duration stallTimeout = Duration.ofSeconds(3);
    private Consumer<ManagedChannelBuilder<?>> channels = channel -> { };

    private Builder(List<String> endpoints) {
      this.endpoints = Endpoint.checked(endpoints);
    }

    /** Names search servers that index the same timelines, as HOST:PORT. They get the same TLS and token. */
    public Builder searchEndpoints(String... addresses) {
      searchEndpoints = Endpoint.checked(List.of(addresses));
      return this;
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
      timeout = Requests.checkedTimeout("timeout", limit);
      return this;
    }

    /** Sets how long a node may owe an answer before the client turns to another one. The default is 3 s. */
    public Builder stallTimeout(Duration limit) {
      stallTimeout = Requests.checkedTimeout("stallTimeout", limit);
      return this;
    }

    /** Changes the gRPC channel of each node after the client's own options, for example to add interceptors. */
    public Builder channels(Consumer<ManagedChannelBuilder<?>> customize) {
      channels = Objects.requireNonNull(customize);
      return this;
    }

    /** Returns the client. It connects with its first call. */
    public TidemarkClient build() {
      if (tokens != null) {
        Nodes.requireTls(tls != null);
      }
      Nodes searchServers = searchEndpoints == null ? null : connect(searchEndpoints);
      var scope = new Scope(timeout, ByteString.EMPTY, null);
      var client = new TidemarkClient(connect(endpoints), searchServers, new Positions(), new AppendQueue(), scope);
      AppendQueue.DAEMONS.newThread(() -> AppendStream.sendAll(client.appends, client.nodes, client.positions))
          .start();
      return client;
    }

    private Nodes connect(List<String> addresses) {
      return new Nodes(Endpoint.all(addresses, tls, channels), tokens, tls != null, stallTimeout);
    }
  }
}
