package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tidemark.api.ChangesRequest;
import tidemark.api.ChangesResponse;
import tidemark.api.History;
import tidemark.api.Message;
import tidemark.api.TailCaughtUp;
import tidemark.api.TailEvent;
import tidemark.api.TailMessages;
import tidemark.api.TailRequest;
import tidemark.api.TailResponse;
import tidemark.api.TailSubscription;
import tidemark.api.TailTrimmed;
import tidemark.api.VerifyPoint;
import tidemark.client.FakeCluster.Call;

class FollowerTest {
  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  private static Message message(long seqId) {
    return Message.newBuilder().setSeqId(seqId).setDigest(ByteString.copyFromUtf8("digest " + seqId)).build();
  }

  private static TailResponse.Builder response(String clusterId, TailEvent.Builder event) {
    return TailResponse.newBuilder().setHistory(History.newBuilder().setClusterId(clusterId)).addEvents(event);
  }

  private static TailEvent.Builder delivers(long tag, long seqId) {
    return TailEvent.newBuilder().setTag(tag).setMessages(TailMessages.newBuilder().addMessages(message(seqId)));
  }

  @Test
  void tailLeavesNodeThatSkipsMessageAndResumesWithTheDigestAndTheReader() throws InterruptedException {
    Tail tail = cluster.client().tail().follow("a", 4, "bob");
    var events = async(() -> List.of(tail.iterator().next(), tail.iterator().next()));
    Call first = cluster.accept();
    first.send(response("c", delivers(1, 5)));
    first.send(response("c", delivers(1, 7)));

    Call second = cluster.accept();
    assertNotEquals(first.node, second.node);
    TailSubscription again = second.next(TailRequest.class).getSubscribe(0);
    assertEquals(5, again.getAfterSeqId());
    assertEquals("bob", again.getReader());
    assertEquals(List.of(VerifyPoint.newBuilder().setSeqId(5).setDigest(message(5).getDigest()).build()),
        again.getDigestsList());
    second.send(response("c", delivers(1, 6)));
    assertEquals(List.of(new Tail.Delivered("a", message(5)), new Tail.Delivered("a", message(6))), events.join());
  }

  @Test
  void tailFromNewestResumesWhereItBeganButNotInAnotherHistory() throws InterruptedException {
    Tail tail = cluster.client().tail().follow(TailSubscription.newBuilder().setTimeline("a").setNewest(true).build());
    var events = async(() -> List.of(tail.iterator().next(), tail.iterator().next()));
    Call first = cluster.accept();
    var caughtUp = TailEvent.newBuilder().setTag(1).setCaughtUp(TailCaughtUp.newBuilder().setLastSeqId(9));
    first.send(response("old", caughtUp));
    first.fail(Reason.STOPPING);

    Call second = cluster.accept();
    assertEquals(9, second.next(TailRequest.class).getSubscribe(0).getAfterSeqId());
    second.send(response("new", delivers(1, 10)));
    assertEquals(new Tail.CaughtUp("a", 9), events.join().get(0));
    assertEquals(Reason.HISTORY_CHANGED, ((Tail.Failed) events.join().get(1)).error().reason());
  }

  @Test
  void subscriptionsEndOneByOne() throws InterruptedException {
    Tail tail = cluster.client().tail().follow("a", 0).follow("b", 0).follow("c", 0);
    tail.unfollow("a");
    var denied = tidemark.api.Error.newBuilder().setReason("PERMISSION_DENIED");
    cluster.accept().send(response("c", delivers(1, 1))
        .addEvents(TailEvent.newBuilder().setTag(2).setError(denied))
        .addEvents(TailEvent.newBuilder().setTag(3).setTrimmed(TailTrimmed.newBuilder().setFirstSeqId(40)))
        .addEvents(delivers(3, 40)));
    var events = tail.iterator();
    assertEquals("b", ((Tail.Failed) events.next()).timeline());
    assertEquals(new Tail.Trimmed("c", 40), events.next());
    assertEquals(new Tail.Delivered("c", message(40)), events.next());
    assertTrue(tail.poll(Duration.ZERO).isEmpty());
  }

  @Test
  void feedLeavesStaleNodeAndEndsForFinalReason() throws InterruptedException {
    Changes feed = cluster.client().changes(ChangesRequest.newBuilder().setNow(true).setPrefix("conv/").build());
    var ended = async(() -> List.of(feed.iterator().next(), feed.iterator().next()));
    ByteString position = ByteString.copyFromUtf8("p");
    Call first = cluster.accept();
    // A node that has never heard from a leader reports the largest unsigned number.
    first.send(ChangesResponse.newBuilder().setPosition(position).setStalenessMillis(-1));

    Call second = cluster.accept();
    assertNotEquals(first.node, second.node);
    assertEquals(ChangesRequest.newBuilder().setPosition(position).setPrefix("conv/").build(),
        second.next(ChangesRequest.class));
    second.fail(Reason.CHANGES_TRIMMED);
    assertFails(Reason.CHANGES_TRIMMED, ended::join);
    assertFails(Reason.CHANGES_TRIMMED, () -> feed.poll(Duration.ZERO));
  }

  @Test
  void closeEndsTheIterators() {
    TidemarkClient client = cluster.client();
    Tail closed = client.tail();
    Tail other = client.tail();
    var more = async(() -> closed.iterator().hasNext());
    var otherMore = async(() -> other.iterator().hasNext());
    closed.close();
    assertFalse(more.join());
    client.close();
    assertFails(Reason.CLIENT_CLOSED, otherMore::join);
  }
}
