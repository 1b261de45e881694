package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static tidemark.client.FakeCluster.assertFails;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import tidemark.api.AppendRequest;
import tidemark.api.FramedAppend;

class TimersTest {
  private static AppendRequest expiringAt(long seconds) {
    return AppendRequest.newBuilder().setExpiresAt(Timestamp.newBuilder().setSeconds(seconds)).build();
  }

  @Test
  void framesKeepTheTerms() {
    assertEquals(FramedAppend.getDefaultInstance(), Drafts.framed(AppendRequest.getDefaultInstance()));
    assertEquals(FramedAppend.newBuilder().setTimerSeconds(0).setAdvanceOwnLine(true).build(),
        Drafts.framed(AppendRequest.newBuilder().setTimerSeconds(0).setAdvanceOwnLine(true).build()));
    assertEquals(2_000_000_000L, Drafts.framed(expiringAt(2)).getExpiresAt());
  }

  @Test
  void refusesWhatWouldBecomeAnotherExpiry() {
    assertFails(Reason.INVALID_ARGUMENT, () -> Drafts.framed(expiringAt(0)));
    assertFails(Reason.INVALID_ARGUMENT, () -> Drafts.framed(expiringAt(Long.MAX_VALUE)));
    assertFails(Reason.INVALID_ARGUMENT, () -> Timers.set("c", Duration.ofMillis(500)));
  }
}
