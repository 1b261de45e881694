package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;
import static tidemark.client.PositionsTest.position;

import io.grpc.Metadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tidemark.api.AckRequest;
import tidemark.api.AckResponse;
import tidemark.api.AppendBatchResponse;
import tidemark.api.AppendBatchResult;
import tidemark.api.AppendRequest;
import tidemark.api.Direction;
import tidemark.api.GetRequest;
import tidemark.api.GetResponse;
import tidemark.api.Message;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.ReviseRequest;
import tidemark.api.ReviseResponse;
import tidemark.client.FakeCluster.Call;

class UnaryCallTest {
  private static final AckRequest REWIND = AckRequest.newBuilder().setRewind(true).build();

  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  @Test
  void retriesWithTheSameIdOnAnotherNodeAfterTheDelay() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> client.revise(ReviseRequest.getDefaultInstance()));
    Call first = cluster.accept();
    String id = first.next(ReviseRequest.class).getMessageId();
    long refused = System.nanoTime();
    first.fail(Reason.OUTCOME_UNKNOWN, 500, Map.of());
    Call second = cluster.accept();
    assertTrue(System.nanoTime() - refused >= Duration.ofMillis(500).toNanos());
    assertNotEquals(first.node, second.node);
    assertFalse(id.isEmpty());
    assertEquals(id, second.next(ReviseRequest.class).getMessageId());
    second.reply(ReviseResponse.newBuilder().setRevision(1));
    assertEquals(1, future.join().getRevision());
  }

  @Test
  void repeatsRewindOnlyIfItWasNotApplied() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> client.ack(REWIND));
    cluster.accept().fail(Reason.NO_LEADER);
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    assertFails(Reason.OUTCOME_UNKNOWN, future::join);
  }

  @Test
  void writeWithoutConnectionIsNotUnknown() throws InterruptedException {
    TidemarkClient client = cluster.client().withTimeout(Duration.ofMillis(300));
    cluster.stop();
    assertFalse(assertThrows(TidemarkException.class, () -> client.ack(REWIND)) instanceof OutcomeUnknownException);
  }

  @ParameterizedTest
  @CsvSource({"5, 6, 1, SEQUENCE_CONFLICT", "5, 4, 1, OUTCOME_UNKNOWN", "5, 9, 7, OUTCOME_UNKNOWN"})
  void conflictSettlesAnEarlierAttemptOnlyIfItStaysTrue(String expected, String last, String first, Reason want)
      throws InterruptedException {
    TidemarkClient client = cluster.client();
    var draft = AppendRequest.getDefaultInstance();
    var future = async(() -> client.appendAtomically(List.of(draft, draft)));
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    var conflict = tidemark.api.Error.newBuilder().setReason("SEQUENCE_CONFLICT")
        .putAllMetadata(Map.of("expected_last_seq_id", expected, "last_seq_id", last, "first_seq_id", first));
    cluster.accept().reply(AppendBatchResponse.newBuilder()
        .addResults(AppendBatchResult.newBuilder().setError(tidemark.api.Error.newBuilder().setReason("BATCH_ABORTED")))
        .addResults(AppendBatchResult.newBuilder().setError(conflict)));
    assertFails(want, future::join);
  }

  @Test
  void leavesSilentNode() throws InterruptedException {
    TidemarkClient client = cluster.client(Duration.ofMillis(500));
    var future = async(() -> client.get(GetRequest.getDefaultInstance()));
    int silent = cluster.accept().node;
    Thread other = AppendQueue.DAEMONS.newThread(() -> {
      try {
        while (true) {
          Call call = cluster.accept();
          if (call.node != silent) {
            call.reply(GetResponse.newBuilder().setMessage(Message.newBuilder().setSeqId(3)));
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    });
    other.start();
    assertEquals(3, future.join().getSeqId());
    other.interrupt();
  }

  @Test
  void sessionReadCarriesThePositionOfAnEarlierWrite() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> {
      client.ifHistoryOf(position(1, 1, 2)).ack(AckRequest.getDefaultInstance());
      return client.get(GetRequest.newBuilder().setConsistency(TidemarkClient.SESSION).build());
    });
    Call ack = cluster.accept();
    assertArrayEquals(position(1, 1, 2).toByteArray(),
        ack.headers.get(Metadata.Key.of("tidemark-if-history-of-bin", Metadata.BINARY_BYTE_MARSHALLER)));
    ack.reply(AckResponse.newBuilder().setPosition(position(1, 1, 9)));
    Call get = cluster.accept();
    assertEquals(Positions.at(position(1, 1, 9)), get.next(GetRequest.class).getConsistency());
    get.fail(Reason.MESSAGE_NOT_FOUND);
    assertFails(Reason.MESSAGE_NOT_FOUND, future::join);
  }

  @Test
  void readsBackwardPageByPageAndOnlyAsFarAsNeeded() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var newest = ReadRequest.newBuilder().setNewest(true).setLimit(2).build();
    var future = async(() -> client.messages(newest).stream().limit(4).map(Message::getSeqId).toList());
    cluster.accept().reply(page(8).setPosition(position(1, 1, 5)));
    Call second = cluster.accept();
    var older = newest.toBuilder().setFromSeqId(7).setDirection(Direction.DIRECTION_BACKWARD);
    assertEquals(older.setConsistency(Positions.at(position(1, 1, 5))).build(), second.next(ReadRequest.class));
    second.reply(page(6));
    assertEquals(List.of(9L, 8L, 7L, 6L), future.join());
  }

  private static ReadResponse.Builder page(long first) {
    return ReadResponse.newBuilder().setFirstSeqId(first).setLastSeqId(first + 1).setHasMore(true)
        .addMessages(Message.newBuilder().setSeqId(first))
        .addMessages(Message.newBuilder().setSeqId(first + 1));
  }
}
