package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static tidemark.client.FakeCluster.assertFails;
import static tidemark.client.FakeCluster.async;

import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tidemark.api.Dialog;
import tidemark.api.DialogUpdate;
import tidemark.api.GetUnreadRequest;
import tidemark.api.GetUnreadResponse;
import tidemark.api.ListDialogsRequest;
import tidemark.api.ListDialogsResponse;
import tidemark.api.ListThreadsRequest;
import tidemark.api.SyncDialogsRequest;
import tidemark.api.UnreadQuery;
import tidemark.api.UpdateBlocksRequest;
import tidemark.api.UpdateBlocksResponse;
import tidemark.api.UpdateDialogsRequest;
import tidemark.api.UpdateDialogsResponse;
import tidemark.api.UserUnread;
import tidemark.client.FakeCluster.Call;

class DialogsTest {
  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  @Test
  void repeatsAnUpdateAfterAnUnknownOutcome() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var unmute = DialogUpdate.newBuilder().setTimeline("conv/1").setMuted(false).build();
    var future = async(() -> client.updateDialogs("bob", unmute));
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    Call second = cluster.accept();
    assertEquals(UpdateDialogsRequest.newBuilder().setUser("bob").addUpdates(unmute).build(),
        second.next(UpdateDialogsRequest.class));
    second.reply(UpdateDialogsResponse.newBuilder().setVersion(7));
    assertEquals(7, future.join().getVersion());
  }

  @Test
  void repeatsABlockAfterAnUnknownOutcome() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var future = async(() -> client.blocks("bob").block("eve"));
    cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
    Call second = cluster.accept();
    assertEquals(List.of("eve"), second.next(UpdateBlocksRequest.class).getBlockList());
    second.reply(UpdateBlocksResponse.newBuilder().setAppliedIndex(7));
    assertEquals(7, future.join().getAppliedIndex());
  }

  @Test
  void readsHaveNoUnknownOutcome() throws InterruptedException {
    TidemarkClient client = cluster.client();
    List<Supplier<Object>> reads = List.of(
        () -> client.syncDialogs(SyncDialogsRequest.getDefaultInstance()),
        () -> client.listDialogs(ListDialogsRequest.getDefaultInstance()),
        () -> client.threads(ListThreadsRequest.getDefaultInstance()).stream().toList(),
        () -> client.blocks("bob").list(),
        () -> client.getUnread(List.of("bob")));
    for (Supplier<Object> read : reads) {
      var future = async(read);
      cluster.accept().fail(Reason.OUTCOME_UNKNOWN);
      cluster.accept().fail(Reason.PERMISSION_DENIED);
      assertFails(Reason.PERMISSION_DENIED, future::join);
    }
  }

  @Test
  void laterPagesKeepTheOptions() throws InterruptedException {
    TidemarkClient client = cluster.client();
    var request = ListDialogsRequest.newBuilder().setUser("bob").setWithHidden(true).build();
    var future = async(() -> client.dialogs(request).stream().map(Dialog::getTimeline).toList());
    cluster.accept().reply(
        ListDialogsResponse.newBuilder().addDialogs(Dialog.newBuilder().setTimeline("a")).setNextPageToken("next"));
    Call second = cluster.accept();
    assertEquals(request.toBuilder().setPageToken("next").build(),
        second.next(ListDialogsRequest.class).toBuilder().clearConsistency().build());
    second.reply(ListDialogsResponse.newBuilder().addDialogs(Dialog.newBuilder().setTimeline("b")));
    assertEquals(List.of("a", "b"), future.join());
  }

  @Test
  void asksAboutAllUsersInOneCall() throws InterruptedException {
    TidemarkClient client = cluster.client();
    assertEquals(List.of(), client.getUnread(List.of()));
    List<String> users = List.of("bob", "alice");
    var future = async(() -> client.getUnread(users));
    Call call = cluster.accept();
    assertEquals(users, call.next(GetUnreadRequest.class).getUsersList().stream().map(UnreadQuery::getUser).toList());
    var answers = users.stream().map(user -> UserUnread.newBuilder().setUser(user).build()).toList();
    call.reply(GetUnreadResponse.newBuilder().addAllUsers(answers));
    assertEquals(answers, future.join());
  }
}
