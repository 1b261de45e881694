package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tidemark.api.AppendRequest;
import tidemark.api.CountTagsRequest;
import tidemark.api.Direction;
import tidemark.api.Message;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.client.FakeCluster.Call;

class TagsTest {
  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  @Test
  void goesOnBackwardAfterAnEmptyPage() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var request = ReadRequest.newBuilder().setNewest(true).setWithoutReplies(true).build();
    var future = async(() -> client.messages(request).stream().map(Message::getSeqId).toList());
    cluster.accept().reply(ReadResponse.newBuilder().setHasMore(true).setNextSeqId(40));
    Call second = cluster.accept();
    assertEquals(request.toBuilder().setFromSeqId(40).setDirection(Direction.DIRECTION_BACKWARD).build(),
        second.next(ReadRequest.class).toBuilder().clearConsistency().build());
    second.reply(ReadResponse.newBuilder()
        .addMessages(Message.newBuilder().setSeqId(3)).addMessages(Message.newBuilder().setSeqId(9)));
    assertEquals(List.of(9L, 3L), future.join());
  }

  @Test
  void countsHaveNoUnknownOutcome() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> client.countTags(CountTagsRequest.getDefaultInstance()));
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    cluster.accept().fail(Reason.PERMISSION_DENIED);
    assertFails(Reason.PERMISSION_DENIED, future::join);
  }

  @Test
  void refusesWhatAnAttributeCannotHold() {
    var plain = AppendRequest.getDefaultInstance();
    assertFails(Reason.INVALID_ARGUMENT, () -> Tags.tagged(plain, List.of("@bob\n@all")));
    assertFails(Reason.INVALID_ARGUMENT, () -> Tags.tagged(plain, List.of("")));
    assertFails(Reason.INVALID_ARGUMENT, () -> Tags.react("c", 1, "x\n@all", "bob"));
    assertFails(Reason.INVALID_ARGUMENT, () -> Lifetimes.set("c", Duration.ZERO));
    assertFails(Reason.INVALID_ARGUMENT, () -> Lifetimes.set("c", Duration.ofMillis(1500)));
    assertEquals(plain, Tags.tagged(Tags.tagged(plain, List.of("media")), List.of()));
  }
}
