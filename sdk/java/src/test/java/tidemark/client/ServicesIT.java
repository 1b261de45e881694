package tidemark.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.ClientTransportFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tidemark.api.AccessServiceGrpc;
import tidemark.api.AppendRequest;
import tidemark.api.ArchiveServiceGrpc;
import tidemark.api.CanRequest;
import tidemark.api.ChangeAccessRequest;
import tidemark.api.ClusterServiceGrpc;
import tidemark.api.CreateKey;
import tidemark.api.EraseIndexRequest;
import tidemark.api.GetArchiveStatusRequest;
import tidemark.api.GetPresenceRequest;
import tidemark.api.Grant;
import tidemark.api.Join;
import tidemark.api.SearchHit;
import tidemark.api.SearchRequest;
import tidemark.api.SearchServiceGrpc;
import tidemark.api.SessionServiceGrpc;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.StatusRequest;
import tidemark.api.TakeSnapshotRequest;

/** All services and the tokens of users, against real servers. Maven leaves it out, and check-package runs it. */
class ServicesIT {
  private static final String BACKEND_KEY = "tmk_" + SecureCluster.base64(new SecureRandom().generateSeed(32));
  private static final int HOUR = 3600;

  private static SecureCluster cluster;
  private static TidemarkClient admin;
  private static TidemarkClient backend;

  @BeforeAll
  static void start(@TempDir Path dir) throws GeneralSecurityException, IOException {
    cluster = new SecureCluster(dir);
    admin = cluster.builder(cluster.adminKey()).build();
    backend = cluster.builder(BACKEND_KEY).build();
    var hash = ByteString.copyFrom(MessageDigest.getInstance("SHA-256").digest(BACKEND_KEY.getBytes(UTF_8)));
    admin.call(AccessServiceGrpc.getChangeAccessMethod(), ChangeAccessRequest.newBuilder()
        .setCreateKey(CreateKey.newBuilder().setName("backend").setPrincipal("backend").setHash(hash)).build());
    grant(Grant.newBuilder().setSubject("backend").setScope("conv/"), "read", "append", "append-as", "recipients");
    grant(Grant.newBuilder().setSubject("backend").setScope("user:"), "sign-out", "erase-user");
    grant(Grant.newBuilder().setSubject("role:everyone").setScope("conv/").setParticipants(true), "read");
  }

  private static void grant(Grant.Builder grant, String... verbs) {
    admin.call(AccessServiceGrpc.getChangeAccessMethod(),
        ChangeAccessRequest.newBuilder().setGrant(grant.addAllVerbs(List.of(verbs))).build());
  }

  @AfterAll
  static void stop() throws InterruptedException {
    backend.close();
    admin.close();
    cluster.stop();
  }

  private static AppendRequest.Builder draft(String timeline, String text) {
    return AppendRequest.newBuilder().setTimeline(timeline).setPayload(ByteString.copyFromUtf8(text));
  }

  @Test
  void eachServiceAnswers() {
    var snapshot = admin.call(ClusterServiceGrpc.getTakeSnapshotMethod(), TakeSnapshotRequest.getDefaultInstance());
    assertTrue(snapshot.getIndex() > 0);
    var status = admin.call(ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    assertEquals(1, status.getMembersCount());
    var can = CanRequest.newBuilder().setPrincipal("backend").setTimeline("conv/1").build();
    assertTrue(admin.call(AccessServiceGrpc.getCanMethod(), can).getVerbsList().contains("append"));
    var archive = GetArchiveStatusRequest.getDefaultInstance();
    assertEquals(0, admin.call(ArchiveServiceGrpc.getGetArchiveStatusMethod(), archive).getRuns());
    var presence = GetPresenceRequest.newBuilder().addUsers("bob").build();
    assertEquals("bob", admin.call(SessionServiceGrpc.getGetPresenceMethod(), presence).getUsers(0).getUser());
    admin.call(SearchServiceGrpc.getEraseIndexMethod(), EraseIndexRequest.getDefaultInstance());
  }

  @Test
  void tokensOfUsersShareOneConnectionAndReachNoOtherCall() throws IOException {
    var connections = new AtomicInteger();
    var counter = new ClientTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        connections.incrementAndGet();
        return attributes;
      }
    };
    try (var client = cluster.builder(BACKEND_KEY).channels(channel -> channel.addTransportFilter(counter)).build()) {
      var checks = IntStream.range(0, 20).mapToObj(n -> async(() -> {
        assertEquals("user:u" + n, client.withToken(cluster.token("u" + n, "phone", HOUR)).whoAmI().getPrincipal());
        assertFails(Reason.UNAUTHENTICATED, client.withToken(cluster.token("u" + n, "phone", -HOUR))::whoAmI);
        assertEquals("backend", client.whoAmI().getPrincipal());
        return client.append(draft("conv/shared", "x").build());
      }));
      checks.toList().forEach(CompletableFuture::join);
      TidemarkClient eve = client.withToken(cluster.token("eve", "phone", HOUR));
      assertFails(Reason.PERMISSION_DENIED, () -> eve.messages("conv/shared").iterator().next());
      assertEquals(1, connections.get());
    }
  }

  private static List<String> find(TidemarkClient client) {
    var hits = client.search(SearchRequest.newBuilder().setQuery("tide").build()).getHitsList();
    return hits.stream().map(SearchHit::getTimeline).toList();
  }

  @Test
  void searchWithTokenFindsOnlyWhatItsUserMayRead() throws InterruptedException {
    backend.setParticipants(SetParticipantsRequest.newBuilder().setTimeline("conv/ann")
        .addAdd(Join.newBuilder().setUser("user:ann")).build());
    backend.append(draft("conv/ann", "spring tide").build());
    backend.append(draft("conv/other", "spring tide").build());
    while (find(backend).size() < 2) {
      Thread.sleep(50);
    }
    assertEquals(List.of("conv/ann"), find(backend.withToken(cluster.token("ann", "phone", HOUR))));
  }

  @Test
  void erasesUserButNobodyOutsideItsScope() {
    backend.append(draft("conv/cy", "hello").setSender("user:cy").build());
    backend.append(draft("conv/cy", "hello").setSender("user:di").build());
    assertEquals(1, backend.eraseUser("user:cy").getMessages());
    var texts = backend.messages("conv/cy").stream().limit(2).map(message -> message.getPayload().toStringUtf8());
    assertEquals(List.of("", "hello"), texts.toList());
    assertFails(Reason.PERMISSION_DENIED, () -> backend.eraseUser("admin"));
  }

  @Test
  void signsOutOneDeviceAndThenItsUser() {
    TidemarkClient laptop = backend.withToken(cluster.token("bob", "laptop", HOUR));
    backend.signOut("user:bob", "phone");
    assertFails(Reason.UNAUTHENTICATED, backend.withToken(cluster.token("bob", "phone", HOUR))::whoAmI);
    assertEquals(List.of("phone"), laptop.whoAmI().getSignedOutDevicesList());
    backend.signOutEverywhere("user:bob");
    assertFails(Reason.UNAUTHENTICATED, laptop::whoAmI);
  }
}
