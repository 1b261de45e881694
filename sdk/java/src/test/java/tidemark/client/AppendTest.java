package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tidemark.api.AppendOutcome;
import tidemark.api.AppendRequest;
import tidemark.api.AppendResponse;
import tidemark.api.AppendStreamRequest;
import tidemark.api.AppendStreamResponse;
import tidemark.client.FakeCluster.Call;

class AppendTest {
  private static final AppendRequest DRAFT = AppendRequest.newBuilder().setTimeline("conv/1").build();

  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  private static AppendStreamResponse.Builder appended(long tag, long seqId) {
    return AppendStreamResponse.newBuilder().setTag(tag).addOutcomes(AppendOutcome.newBuilder().setSeqId(seqId));
  }

  private static List<String> ids(Call stream, int n) throws InterruptedException {
    List<String> ids = new ArrayList<>();
    while (ids.size() < n) {
      ids.add(stream.next(AppendStreamRequest.class).getAppend().getMessageId());
    }
    return ids;
  }

  @Test
  void sendsUnansweredAppendsAgainWithTheirIdsAndInOrder() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var futures = List.of(client.appendAsync(DRAFT), client.appendAsync(DRAFT), client.appendAsync(DRAFT));
    Call first = cluster.accept();
    List<String> ids = ids(first, 3);
    first.send(appended(2, 7));
    first.fail(Reason.OUTCOME_UNKNOWN);

    Call second = cluster.accept();
    assertNotEquals(first.node, second.node);
    assertEquals(List.of(ids.get(0), ids.get(2)), ids(second, 2));
    second.send(appended(1, 6).addOutcomes(AppendOutcome.newBuilder().setSeqId(8)));
    assertEquals(List.of(6L, 7L, 8L), futures.stream().map(future -> future.join().seqId()).toList());
    assertEquals(ids, futures.stream().map(future -> future.join().messageId()).toList());
  }

  @Test
  void sendsFramesOnlyAfterTheNodeHasAgreed() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var single = client.appendAsync(DRAFT);
    Call stream = cluster.accept();
    assertEquals("1", stream.headers.get(AppendStream.FRAMES));
    assertTrue(stream.next(AppendStreamRequest.class).hasAppend());
    Metadata agreed = new Metadata();
    agreed.put(AppendStream.FRAMES, "1");
    stream.begin(agreed);
    stream.send(appended(1, 1));
    single.join();

    var framed = client.appendAsync(DRAFT);
    assertEquals(1, stream.next(AppendStreamRequest.class).getFrame().getAppendsCount());
    stream.send(AppendStreamResponse.newBuilder().setTag(2).setResponse(AppendResponse.newBuilder().setSeqId(2)));
    assertEquals(2, framed.join().seqId());
  }

  @ParameterizedTest
  @CsvSource({
      "NO_LEADER, PERMISSION_DENIED, PERMISSION_DENIED",
      "OUTCOME_UNKNOWN, PERMISSION_DENIED, OUTCOME_UNKNOWN",
      "STOPPING, PERMISSION_DENIED, OUTCOME_UNKNOWN",
      "OUTCOME_UNKNOWN, MESSAGE_ID_CONFLICT, MESSAGE_ID_CONFLICT",
      "OUTCOME_UNKNOWN, INVALID_ARGUMENT, INVALID_ARGUMENT"})
  void refusalIsDefiniteOnlyIfNoEarlierAttemptCanBeApplied(Reason earlier, Reason refusal, Reason want)
      throws InterruptedException {
    var future = cluster.client().appendAsync(DRAFT);
    Call first = cluster.accept();
    ids(first, 1);
    first.fail(earlier);
    Call second = cluster.accept();
    ids(second, 1);
    second.send(AppendStreamResponse.newBuilder().setTag(1)
        .setError(tidemark.api.Error.newBuilder().setReason(refusal.name())));
    assertFails(want, future::join);
  }

  @Test
  void interruptedAppendIsUnknownAndOffersItsId() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var thread = new CompletableFuture<Thread>();
    var future = async(() -> {
      thread.complete(Thread.currentThread());
      return client.append(DRAFT);
    });
    String id = ids(cluster.accept(), 1).get(0);
    thread.join().interrupt();
    var unknown = (OutcomeUnknownException) assertFails(Reason.OUTCOME_UNKNOWN, future::join);
    assertEquals(id, unknown.request(AppendRequest.class).getMessageId());
  }

  @Test
  void appendWithoutConnectionIsNotUnknown() throws InterruptedException {
    TidemarkClient client = cluster.client().withTimeout(Duration.ofMillis(300));
    cluster.stop();
    assertFalse(assertThrows(TidemarkException.class, () -> client.append(DRAFT)) instanceof OutcomeUnknownException);
  }

  @Test
  void waitsAsLongAsTheNodeAsks() throws InterruptedException {
    var future = cluster.client().appendAsync(DRAFT);
    Call first = cluster.accept();
    long refused = System.nanoTime();
    first.fail(Reason.OVERLOADED, 700, Map.of());
    Call second = cluster.accept();
    assertTrue(System.nanoTime() - refused >= Duration.ofMillis(700).toNanos());
    second.fail(Reason.UNAUTHENTICATED);
    assertFails(Reason.UNAUTHENTICATED, future::join);
  }

  @Test
  void prefersTheLeader() throws InterruptedException {
    var future = cluster.client().appendAsync(DRAFT);
    cluster.leader = 1;
    // The nodes would take turns. On a busy machine they sometimes do, because the leader's answer is late.
    Call stream = cluster.accept();
    int before;
    do {
      before = stream.node;
      stream.fail(Reason.NOT_LEADER);
      stream = cluster.accept();
    } while (stream.node != before);
    assertEquals(1, stream.node);
    ids(stream, 1);
    stream.send(appended(1, 1));
    future.join();
  }

  @Test
  void blockedCallbackHoldsUpNoBlockingAppend() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var blocking = new CompletableFuture<Appended>();
    var callback = client.appendAsync(DRAFT).thenRun(blocking::join);
    async(() -> blocking.complete(client.append(DRAFT)));
    Call stream = cluster.accept();
    ids(stream, 2);
    stream.send(appended(1, 1).addOutcomes(AppendOutcome.newBuilder().setSeqId(2)));
    callback.join();
    assertEquals(2, blocking.join().seqId());
  }

  @Test
  void boundsTheAppendsInFlight() throws InterruptedException {
    TidemarkClient client = cluster.client();
    for (int i = 0; i < 4096; i++) {
      client.appendAsync(DRAFT);
    }
    Call stream = cluster.accept();
    ids(stream, 4096);
    var refused = client.withTimeout(Duration.ofMillis(50)).appendAsync(DRAFT);
    assertTrue(refused.isDone());
    assertFails(Reason.DEADLINE_EXCEEDED, refused::join);
    stream.fail(Reason.PERMISSION_DENIED);
  }

  @Test
  void closeWaitsForQueuedAppendsAndRefusesNewOnes() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = client.appendAsync(DRAFT);
    Call stream = cluster.accept();
    ids(stream, 1);
    Thread closing = new Thread(client::close);
    closing.start();
    while (closing.isAlive() && closing.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }
    stream.send(appended(1, 1));
    assertEquals(1, future.join().seqId());
    closing.join();
    assertFails(Reason.CLIENT_CLOSED, () -> client.append(DRAFT));
  }

  @Test
  void refusesOversizedAppendWithoutSendingIt() {
    var large = DRAFT.toBuilder().setPayload(ByteString.copyFrom(new byte[(256 << 10) + 1])).build();
    assertEquals("payload",
        assertFails(Reason.INVALID_ARGUMENT, () -> cluster.client().append(large)).metadata().get("field"));
  }
}
