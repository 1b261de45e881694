package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import io.grpc.Context;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tidemark.api.AppendOutcome;
import tidemark.api.AppendRequest;
import tidemark.api.AppendStreamRequest;
import tidemark.api.AppendStreamResponse;
import tidemark.api.ReviseRequest;
import tidemark.api.ReviseResponse;
import tidemark.api.SignalRequest;
import tidemark.api.SignalResponse;
import tidemark.client.FakeCluster.Call;

class TextStreamTest {
  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  /** Returns the unanswered call of a signal. The stream sends no other one meanwhile. */
  private Call hear(String payload) throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      Call call = cluster.accept();
      if (call.next(SignalRequest.class).getPayload().toStringUtf8().equals(payload)) {
        return call;
      }
      call.reply(SignalResponse.newBuilder());
    }
    throw new AssertionError("no signal has " + payload);
  }

  private TextStream open() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var opening = async(() -> TextStream.open(client, AppendRequest.newBuilder().setTimeline("c").build()));
    Call appends = cluster.accept();
    appends.next(AppendStreamRequest.class);
    appends.send(AppendStreamResponse.newBuilder().setTag(1).addOutcomes(AppendOutcome.newBuilder().setSeqId(7)));
    return opening.join();
  }

  @Test
  void repeatsTheTextAndStoresItOnce() throws InterruptedException {
    TextStream stream = open();
    stream.write("hi 👍".substring(0, 4));
    hear("7 0 hi ").reply(SignalResponse.newBuilder());
    stream.write("hi 👍".substring(4));
    assertFails(Reason.INVALID_ARGUMENT, () -> stream.write("x".repeat(256 << 10)));
    hear("7 0 hi 👍");

    var closing = async(() -> {
      stream.close();
      return true;
    });
    Call call = cluster.accept();
    ReviseRequest edit = call.next(ReviseRequest.class);
    assertEquals("hi 👍", edit.getContent().getPayload().toStringUtf8());
    assertTrue(edit.hasExpectedRevision());
    call.reply(ReviseResponse.newBuilder());
    closing.join();
    assertFails(Reason.INVALID_ARGUMENT, () -> stream.write("late"));
  }

  @Test
  void storesTheTextAfterACancellation() throws InterruptedException {
    TextStream stream = open();
    stream.write("so far");
    hear("7 0 so far");
    var staysInterrupted = async(() -> {
      var cancelled = Context.current().withCancellation();
      cancelled.cancel(null);
      Thread.currentThread().interrupt();
      cancelled.run(stream::close);
      return Thread.interrupted();
    });
    Call call = cluster.accept();
    assertEquals("so far", call.next(ReviseRequest.class).getContent().getPayload().toStringUtf8());
    call.reply(ReviseResponse.newBuilder());
    assertTrue(staysInterrupted.join());
  }
}
