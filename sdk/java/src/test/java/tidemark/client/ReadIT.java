package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static tidemark.client.FakeCluster.assertFails;

import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tidemark.api.AppendRequest;
import tidemark.api.Direction;
import tidemark.api.Message;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.ReviseRequest;

/** The bounds of a read against a real node. Maven leaves it out, and check-package runs it. */
class ReadIT {
  private final List<Appended> sent = new ArrayList<>();
  private SecureCluster cluster;
  private TidemarkClient client;

  /** Appends the messages m1 to m5, whose client times fall by a nanosecond each. */
  @BeforeEach
  void start(@TempDir Path dir) throws GeneralSecurityException, IOException {
    cluster = new SecureCluster(dir);
    client = cluster.builder(cluster.adminKey()).build();
    for (int n = 1; n <= 5; n++) {
      sent.add(client.append(
          AppendRequest.newBuilder().setTimeline("c").setMessageId("m" + n).setClientTime(clientTime(n)).build()));
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    client.close();
    cluster.stop();
  }

  private static Timestamp clientTime(int n) {
    return Timestamp.newBuilder().setSeconds(1_700_000_000).setNanos(10 - n).build();
  }

  private static ReadRequest.Builder forward() {
    return ReadRequest.newBuilder().setTimeline("c").setLimit(1);
  }

  private static ReadRequest.Builder backward() {
    return forward().setNewest(true).setDirection(Direction.DIRECTION_BACKWARD);
  }

  private List<Long> read(ReadRequest.Builder request) {
    return client.messages(request.build()).stream().map(Message::getSeqId).toList();
  }

  @Test
  void theTimeOfAMessageSelectsIt() {
    Instant third = sent.get(2).serverTime();
    var time = Timestamp.newBuilder().setSeconds(third.getEpochSecond()).setNanos(third.getNano()).build();
    assertEquals(List.of(3L), read(forward().setFromTime(time).setToTime(time)));
    assertEquals(List.of(3L), read(backward().setFromTime(time).setToTime(time)));
    assertEquals(List.of(4L, 5L), read(forward().setFromTime(time).setExcludeFrom(true)));
    assertEquals(List.of(5L, 4L), read(backward().setToTime(time).setExcludeTo(true)));
    assertEquals(List.of(1L, 2L, 3L), read(forward().setFromClientTime(clientTime(3))));
    assertEquals(List.of(5L, 4L), read(backward().setFromClientTime(clientTime(3)).setExcludeFrom(true)));
  }

  @Test
  void readsAndRevisionsTakeMessageIds() {
    assertEquals(List.of(2L, 3L, 4L), read(forward().setFromMessageId("m2").setToMessageId("m4")));
    assertEquals(List.of(4L, 3L, 2L),
        read(backward().setFromMessageId("m5").setToMessageId("m1").setExcludeFrom(true).setExcludeTo(true)));
    ReadResponse page = client.read(forward().setAroundMessageId("m3").setLimit(3).build());
    assertEquals(List.of(1L, 2L, 4L, 5L),
        List.of(page.getOlderSeqId(), page.getFirstSeqId(), page.getLastSeqId(), page.getNextSeqId()));
    assertFails(Reason.INVALID_ARGUMENT, () -> read(forward().setAroundMessageId("m3")));

    client.revise(ReviseRequest.newBuilder().setTimeline("c").setTargetMessageId("m4").setRedact(true).build());
    assertEquals(List.of(5L, 3L, 2L, 1L), read(backward().setWithoutRedacted(true)));
  }
}
