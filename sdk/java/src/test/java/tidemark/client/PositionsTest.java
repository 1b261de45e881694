package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static tidemark.client.FakeCluster.assertFails;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tidemark.api.GetRequest;

class PositionsTest {
  private final Positions positions = new Positions();

  static ByteString position(long cluster, int epoch, long index) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(29).put((byte) 2).putLong(0).putLong(cluster).putInt(epoch).putLong(index).array());
  }

  private ByteString ofSessionRead() {
    var read = GetRequest.newBuilder().setConsistency(TidemarkClient.SESSION).build();
    return positions.fill(read).getConsistency().getSession().getPosition();
  }

  private void refuse(long presentCluster) {
    var present = Map.of("cluster_id", new UUID(0, presentCluster).toString(), "epoch", "1");
    positions.startAgain(new TidemarkException(Reason.HISTORY_CHANGED, "", present, Duration.ZERO, null));
  }

  @Test
  void neverGoesBack() {
    positions.observe(position(1, 2, 300));
    positions.observe(position(1, 2, 299));
    positions.observe(position(1, 1, 900));
    positions.observe(ByteString.EMPTY);
    assertEquals(position(1, 2, 300), ofSessionRead());
  }

  @Test
  void keepsTheOldHistoryUntilReadHasFailed() {
    positions.observe(position(1, 1, 300));
    positions.observe(position(2, 1, 5));
    assertEquals(position(1, 1, 300), ofSessionRead());
    refuse(2);
    assertEquals(position(2, 1, 5), ofSessionRead());
  }

  @Test
  void startsAgainIfTheRefusalComesFirst() {
    positions.observe(position(1, 1, 300));
    refuse(2);
    assertEquals(ByteString.EMPTY, ofSessionRead());
  }

  @Test
  void refusesOtherBytes() {
    assertFails(Reason.INVALID_ARGUMENT, () -> positions.observe(ByteString.copyFromUtf8("position")));
  }
}
