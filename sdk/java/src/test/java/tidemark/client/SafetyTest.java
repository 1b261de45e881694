package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import com.google.protobuf.Timestamp;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tidemark.api.AppendBatchRequest;
import tidemark.api.AppendBatchResponse;
import tidemark.api.AppendBatchResult;
import tidemark.api.AppendRequest;
import tidemark.api.AppendStreamRequest;
import tidemark.api.DeleteTimelineRequest;
import tidemark.api.DeleteTimelineResponse;
import tidemark.api.GetRequest;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.SetPolicyRequest;
import tidemark.api.TailResponse;
import tidemark.api.Timeline;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.TrimRequest;
import tidemark.api.TrimResponse;
import tidemark.api.UpdateDialogsRequest;
import tidemark.client.FakeCluster.Call;

class SafetyTest {
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final TrimRequest KEEP_100 = TrimRequest.newBuilder().setKeepMessages(100).build();

  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  private static AppendRequest withId(String id) {
    return AppendRequest.newBuilder().setMessageId(id).build();
  }

  @Test
  void retryThatHasOnlyTheIdSendsTheSameClientTime() throws InterruptedException {
    TidemarkClient client = cluster.client();
    long before = System.currentTimeMillis() / 1000;
    var future = client.appendAsync(AppendRequest.getDefaultInstance());
    Call stream = cluster.accept();
    AppendRequest sent = stream.next(AppendStreamRequest.class).getAppend();
    assertTrue(sent.getClientTime().getSeconds() >= before);
    stream.fail(Reason.OUTCOME_UNKNOWN);
    cluster.accept().fail(Reason.PERMISSION_DENIED);
    var unknown = (OutcomeUnknownException) assertFails(Reason.OUTCOME_UNKNOWN, future::join);
    assertEquals(sent, unknown.request(AppendRequest.class));

    AppendRequest again = withId(sent.getMessageId());
    async(() -> client.call(TimelineServiceGrpc.getAppendMethod(), again));
    assertEquals(sent, cluster.accept().next(AppendRequest.class));
    var batch = AppendBatchRequest.newBuilder().addItems(again).build();
    async(() -> client.call(TimelineServiceGrpc.getAppendBatchMethod(), batch));
    assertEquals(sent, cluster.accept().next(AppendBatchRequest.class).getItems(0));
    assertEquals(sent, Drafts.withId(again));
  }

  @Test
  void onlyAnIdOfTheSdksGivesClientTime() {
    assertFalse(Drafts.withId(withId("018bcfe5-6800-7abc-8def-0123456789ab")).hasClientTime());
    AppendRequest marked = withId("018bcfe5-6800-7d1e-a3ef-0123456789ab");
    assertEquals(1_700_000_000, Drafts.withId(marked).getClientTime().getSeconds());
    AppendRequest timed = marked.toBuilder().setClientTime(Timestamp.newBuilder().setSeconds(5)).build();
    assertEquals(timed, Drafts.withId(timed));
  }

  private static TrimResponse.Builder trimmed(long count, long first, long last) {
    return TrimResponse.newBuilder().setTrimmed(count)
        .setTimeline(Timeline.newBuilder().setFirstSeqId(first).setLastSeqId(last));
  }

  @Test
  void trimGoesOnToItsEndAndDoesNotChaseNewMessages() throws InterruptedException {
    TidemarkClient client = cluster.client();
    for (TrimRequest request : List.of(KEEP_100, TrimRequest.newBuilder().setFirstSeqId(2401).build())) {
      var future = async(() -> client.trim(request));
      cluster.accept().reply(trimmed(1000, 1001, 2500));
      cluster.accept().reply(trimmed(1000, 2001, 2500));
      cluster.accept().reply(trimmed(400, 2401, 9000));
      assertEquals(trimmed(2400, 2401, 9000).build(), future.join());
    }
  }

  @Test
  void trimThatFailsAfterOneStepIsUnknown() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> client.trim(KEEP_100));
    cluster.accept().reply(trimmed(1000, 1001, 2500));
    cluster.accept().fail(Reason.PERMISSION_DENIED);
    assertFails(Reason.OUTCOME_UNKNOWN, future::join);
  }

  @Test
  void dryRunIsNeverUnknown() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var dry = SetPolicyRequest.newBuilder().setDryRun(true).build();
    var future = async(() -> client.call(TimelineServiceGrpc.getSetPolicyMethod(), dry));
    cluster.accept().fail(Reason.INTERNAL);
    cluster.accept().fail(Reason.PERMISSION_DENIED);
    assertFails(Reason.PERMISSION_DENIED, future::join);
  }

  @Test
  void errorOfAnItemDoesNotHideAnEarlierAttempt() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var batch = AppendBatchRequest.newBuilder().addItems(withId("m1")).build();
    var future = async(() -> client.call(TimelineServiceGrpc.getAppendBatchMethod(), batch));
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    var denied = tidemark.api.Error.newBuilder().setReason("PERMISSION_DENIED");
    var result = AppendBatchResult.newBuilder().setError(denied);
    cluster.accept().reply(AppendBatchResponse.newBuilder().addResults(result));
    assertFails(Reason.OUTCOME_UNKNOWN, future::join);
  }

  @Test
  void newerCallsWaitBehindOneThatIsRefused() throws InterruptedException {
    for (Map<String, String> scope : List.of(Map.<String, String>of(), Map.of("scope", "conversation"))) {
      TidemarkClient client = cluster.client();
      final var oldest = async(() -> client.trim(trimOf("a", 1)));
      for (int refusals = 0; refusals < 6; refusals++) {
        cluster.accept().fail(Reason.OVERLOADED, 0, scope);
      }
      Call alone = cluster.accept();
      final var newer = async(() -> client.trim(trimOf("a", 2)));
      assertFails(Reason.OVERLOADED, () -> client.withTimeout(Duration.ofMillis(50)).trim(trimOf("a", 3)));
      alone.fail(Reason.OVERLOADED, 900, scope);
      var other = async(() -> scope.isEmpty() ? client.get(GetRequest.getDefaultInstance()) : client.trim(KEEP_100));
      List<Long> order = new ArrayList<>();
      for (int calls = 0; calls < 3; calls++) {
        Call call = cluster.accept();
        order.add(call.next(Object.class) instanceof TrimRequest trim ? trim.getKeepMessages() : 100L);
        call.fail(Reason.PERMISSION_DENIED);
      }
      assertEquals(List.of(100L, 1L, 2L), order);
      List.of(oldest, newer, other).forEach(call -> assertFails(Reason.PERMISSION_DENIED, call::join));
    }
  }

  @Test
  void rareRefusalsAndThoseOfOtherUsersHoldUpNoCall() throws InterruptedException {
    for (int refusals : List.of(2, 6)) {
      TidemarkClient client = cluster.client().withTimeout(Duration.ofMinutes(1));
      Map<String, String> scope = refusals == 2 ? Map.of() : Map.of("scope", "conversation");
      async(() -> client.updateDialogs(UpdateDialogsRequest.newBuilder().setUser("busy").build()));
      for (int i = 1; i <= refusals; i++) {
        cluster.accept().fail(Reason.OVERLOADED, i == refusals ? 2000 : 0, scope);
      }
      // The refusal has arrived when a later call has its answer.
      var read = async(() -> client.get(GetRequest.getDefaultInstance()));
      cluster.accept().fail(Reason.PERMISSION_DENIED);
      assertFails(Reason.PERMISSION_DENIED, read::join);
      async(() -> client.updateDialogs(UpdateDialogsRequest.newBuilder().setUser("calm").build()));
      assertEquals("calm", cluster.accept().next(UpdateDialogsRequest.class).getUser());
      client.close();
    }
  }

  private static TrimRequest trimOf(String timeline, long keep) {
    return TrimRequest.newBuilder().setTimeline(timeline).setKeepMessages(keep).build();
  }

  @Test
  void closeEndsTheCallsInLine() throws InterruptedException {
    TidemarkClient client = cluster.client();
    async(() -> client.trim(KEEP_100));
    for (int refusals = 0; refusals < 6; refusals++) {
      cluster.accept().fail(Reason.OVERLOADED);
    }
    cluster.accept().fail(Reason.OVERLOADED, 900, Map.of());
    var waiting = async(() -> client.trim(KEEP_100));
    assertFails(Reason.OVERLOADED, () -> client.withTimeout(Duration.ofMillis(50)).trim(KEEP_100));
    client.close();
    assertFails(Reason.CLIENT_CLOSED, waiting::join);
  }

  @Test
  void eachSaltIsNew() {
    assertTrue(TidemarkClient.newSalt().matches("[\\w-]{22}"));
    assertNotEquals(TidemarkClient.newSalt(), TidemarkClient.newSalt());
  }

  /** Reports whether the call after a fault comes on a new connection, if the client has one address. */
  private boolean reconnects(Consumer<TidemarkClient> use, Consumer<Call> fault) throws InterruptedException {
    TidemarkClient client = cluster.client(LONG, cluster.endpoints[0]);
    var done = async(() -> {
      use.accept(client);
      return null;
    });
    Call first = cluster.accept();
    fault.accept(first);
    Call second = cluster.accept();
    second.fail(Reason.PERMISSION_DENIED);
    done.exceptionally(failure -> null).join();
    return !first.peer().equals(second.peer());
  }

  @Test
  void leavesBadNodeBehindOneAddress() throws InterruptedException {
    Consumer<TidemarkClient> get = client -> client.get(GetRequest.getDefaultInstance());
    Consumer<TidemarkClient> tail = client -> client.tail().poll(LONG);
    assertTrue(reconnects(get, call -> call.fail(Reason.NO_LEADER)));
    assertTrue(reconnects(client -> client.append(withId("m1")), call -> call.fail(Reason.STOPPING)));
    assertTrue(reconnects(tail, call -> call.fail(Reason.STOPPING)));
    assertTrue(reconnects(tail, call -> call.send(TailResponse.newBuilder().setStalenessMillis(6000))));
    assertFalse(reconnects(get, call -> call.fail(Reason.OVERLOADED)));
  }

  private SocketAddress readStale(TidemarkClient client) throws InterruptedException {
    var read = async(() -> client.call(TimelineServiceGrpc.getReadMethod(), ReadRequest.getDefaultInstance()));
    Call call = cluster.accept();
    call.reply(ReadResponse.newBuilder().setStalenessMillis(6000));
    read.join();
    return call.peer();
  }

  @Test
  void staleReadsStayOnTheirConnectionUntilAnotherIsReady() throws InterruptedException {
    TidemarkClient client = cluster.client(LONG, cluster.endpoints[0]);
    cluster.serves = false;
    SocketAddress first = readStale(client);
    while (cluster.healthChecks.get() < 3) {
      assertEquals(first, readStale(client));
    }
    cluster.serves = true;
    SocketAddress peer = first;
    while (peer.equals(first)) {
      peer = readStale(client);
    }
  }

  @Test
  void newConnectionDoesNotEndTheCallsOnTheOldOne() throws InterruptedException {
    TidemarkClient client = cluster.client(LONG, cluster.endpoints[0]);
    var deletion = async(
        () -> client.call(TimelineServiceGrpc.getDeleteTimelineMethod(), DeleteTimelineRequest.getDefaultInstance()));
    Call held = cluster.accept();
    async(() -> client.get(GetRequest.getDefaultInstance()));
    cluster.accept().fail(Reason.NO_LEADER);
    assertNotEquals(held.peer(), cluster.accept().peer());
    held.reply(DeleteTimelineResponse.newBuilder());
    deletion.join();
  }
}
