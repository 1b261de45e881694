package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tidemark.api.AppendRequest;
import tidemark.api.ChangeAccessRequest;
import tidemark.api.ChangeAccessResponse;
import tidemark.api.ChangesRequest;
import tidemark.api.ClusterServiceGrpc;
import tidemark.api.EraseUserResponse;
import tidemark.api.GetUserErasureResponse;
import tidemark.api.SearchRequest;
import tidemark.api.SearchResponse;
import tidemark.api.TakeSnapshotRequest;
import tidemark.api.TakeSnapshotResponse;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.UserErasure;
import tidemark.api.UserErasureState;
import tidemark.client.FakeCluster.Call;

class ServicesTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  @RegisterExtension
  final FakeCluster searchServers = new FakeCluster();

  private TidemarkClient searching(FakeCluster servers) {
    return TidemarkClient.builder(cluster.endpoints).searchEndpoints(servers.endpoints)
        .timeout(LONG).stallTimeout(LONG).build();
  }

  @SuppressWarnings("unchecked") // all methods take and return messages
  private static CompletableFuture<Message> callEmpty(TidemarkClient client, MethodDescriptor<?, ?> any) {
    var method = (MethodDescriptor<Message, Message>) any;
    var requests = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
    return async(() -> client.call(method, requests.getMessagePrototype()));
  }

  @Test
  void otherServicesRepeatOnlyReadsAfterAnUnknownOutcome() throws InterruptedException {
    var reads = Set.of("Can", "GetArchiveStatus", "GetPresence", "ListAccess", "ListSessions", "Search", "Status",
        "ListUserErasures", "VerifyArchive", "WhoAmI");
    var methods = FakeCluster.SERVICES.stream()
        .filter(service -> !service.getName().equals(TimelineServiceGrpc.SERVICE_NAME))
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY);
    try (TidemarkClient client = searching(cluster)) {
      for (MethodDescriptor<?, ?> method : methods.toList()) {
        var future = callEmpty(client, method);
        cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
        boolean isRead = reads.contains(method.getBareMethodName());
        if (isRead) {
          cluster.accept().fail(Reason.PERMISSION_DENIED);
        }
        assertFails(isRead ? Reason.PERMISSION_DENIED : Reason.OUTCOME_UNKNOWN, future::join);
      }
    }
  }

  @Test
  void signingOutIsRepeated() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> client.signOut("user:bob", "phone"));
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    Call second = cluster.accept();
    assertEquals("user:bob#phone", second.next(ChangeAccessRequest.class).getRevokePrincipal());
    second.reply(ChangeAccessResponse.newBuilder());
    future.join();
    assertFails(Reason.INVALID_ARGUMENT, () -> client.signOut("user:bob", ""));
    assertFails(Reason.INVALID_ARGUMENT, () -> client.signOutEverywhere("user:bob#phone"));
  }

  @Test
  void changeOfAnOperatorOutlastsTheStallTimeoutButLeavesNodeThatNeverConnects()
      throws InterruptedException, IOException {
    try (var frozen = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      var client = cluster.client(Duration.ofMillis(500), "127.0.0.1:" + frozen.getLocalPort(), cluster.endpoints[0]);
      var future = async(
          () -> client.call(ClusterServiceGrpc.getTakeSnapshotMethod(), TakeSnapshotRequest.getDefaultInstance()));
      Call call = cluster.accept();
      assertThrows(TimeoutException.class, () -> future.get(1, TimeUnit.SECONDS));
      call.reply(TakeSnapshotResponse.newBuilder().setIndex(7));
      assertEquals(7, future.join().getIndex());
    }
  }

  @Test
  void searchGoesToTheSearchServersAndToTheNextAfterFailure() throws InterruptedException {
    assertFails(Reason.INVALID_ARGUMENT, () -> cluster.client().search(SearchRequest.getDefaultInstance()));
    try (TidemarkClient client = searching(searchServers)) {
      var future = async(() -> client.search(SearchRequest.getDefaultInstance()));
      Call first = searchServers.accept();
      first.fail(Reason.STOPPING);
      Call second = searchServers.accept();
      assertNotEquals(first.node, second.node);
      second.reply(SearchResponse.newBuilder().setTotal(3));
      assertEquals(3, future.join().getTotal());
    }
  }

  /** Returns an erasure whose job has been seen running twice. Its next poll is the next call of the cluster. */
  private CompletableFuture<UserErasure> erasing() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> client.eraseUser("user:bob"));
    var running = job(UserErasureState.USER_ERASURE_STATE_RUNNING);
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    cluster.accept().reply(EraseUserResponse.newBuilder().setErasure(running.getErasure()));
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    cluster.accept().reply(running);
    return future;
  }

  private static GetUserErasureResponse.Builder job(UserErasureState state) {
    var erasure = UserErasure.newBuilder().setState(state).setMessages(2);
    erasure.getStartedAtBuilder().setSeconds(2);
    return GetUserErasureResponse.newBuilder().setErasure(erasure);
  }

  @Test
  void erasingWaitsForTheJobAndSucceedsOnlyIfThatIsDone() throws InterruptedException {
    var done = erasing();
    cluster.accept().reply(job(UserErasureState.USER_ERASURE_STATE_DONE));
    assertEquals(2, done.join().getMessages());
    var incomplete = erasing();
    cluster.accept().reply(job(UserErasureState.USER_ERASURE_STATE_INCOMPLETE));
    assertFails(Reason.ARCHIVE_DAMAGED, incomplete::join);
    var lost = erasing();
    cluster.accept().reply(GetUserErasureResponse.newBuilder());
    assertFails(Reason.OUTCOME_UNKNOWN, lost::join);
    var restored = erasing();
    var earlier = job(UserErasureState.USER_ERASURE_STATE_DONE);
    earlier.getErasureBuilder().getStartedAtBuilder().setSeconds(1);
    cluster.accept().reply(earlier);
    assertFails(Reason.OUTCOME_UNKNOWN, restored::join);
    var refused = erasing();
    cluster.accept().fail(Reason.PERMISSION_DENIED);
    assertFails(Reason.OUTCOME_UNKNOWN, refused::join);
  }

  @Test
  void viewWithTokenNeverActsAsTheClient() {
    assertThrows(IllegalStateException.class, () -> cluster.client().withToken("without-tls"));
    try (var client = TidemarkClient.builder(cluster.endpoints).tls(TlsChannelCredentials.create()).build()) {
      for (String token : new String[] {null, "", "Bearer x", "x".repeat(16385)}) {
        assertFails(Reason.UNAUTHENTICATED, () -> client.withToken(token));
      }
      TidemarkClient user = client.withToken("token").withTimeout(LONG).ifHistoryOf(ByteString.EMPTY);
      assertThrows(IllegalStateException.class, () -> user.appendAsync(AppendRequest.getDefaultInstance()));
      assertThrows(IllegalStateException.class, user::tail);
      assertThrows(IllegalStateException.class, () -> user.changes(ChangesRequest.getDefaultInstance()));
    }
  }
}
