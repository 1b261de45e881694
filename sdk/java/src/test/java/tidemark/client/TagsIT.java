package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static tidemark.client.FakeCluster.assertFails;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tidemark.api.AppendRequest;
import tidemark.api.CountTagsRequest;
import tidemark.api.DialogUpdate;
import tidemark.api.GetRequest;
import tidemark.api.Join;
import tidemark.api.ListThreadsRequest;
import tidemark.api.Message;
import tidemark.api.ReactionCount;
import tidemark.api.ReadRequest;
import tidemark.api.ReviseRequest;
import tidemark.api.RevisedContent;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.TagMark;

/** Tags, timers and blocks against a real node. Maven leaves it out, and check-package runs it. */
class TagsIT {
  private static final String THREAD = Tags.thread(1);

  private SecureCluster cluster;
  private TidemarkClient client;

  @BeforeEach
  void start(@TempDir Path dir) throws GeneralSecurityException, IOException {
    cluster = new SecureCluster(dir);
    client = cluster.builder(cluster.adminKey()).build();
  }

  @AfterEach
  void stop() throws InterruptedException {
    client.close();
    cluster.stop();
  }

  private void say(String... tags) {
    client.append(Tags.tagged(AppendRequest.newBuilder().setTimeline("c").setSender("alice").build(), List.of(tags)));
  }

  private List<Long> read(ReadRequest.Builder request) {
    return client.messages(request.setTimeline("c").setLimit(1).build()).stream().map(Message::getSeqId).toList();
  }

  @Test
  void keepsTimersCollapsedThreadsAndBlocks() {
    client.setParticipants(SetParticipantsRequest.newBuilder().setTimeline("c").setMessenger(true).setDirect(true)
        .addAdd(Join.newBuilder().setUser("alice")).addAdd(Join.newBuilder().setUser("bob")).build());
    var day = Duration.ofDays(1);
    assertEquals(Optional.of(day), Timers.of(client.updateTimeline(Timers.set("c", day))));
    client.append(AppendRequest.newBuilder().setTimeline("c").setSender("bob").setTimerSeconds(0).build());
    say(THREAD);
    assertEquals(List.of(false, true), client.messages("c").stream().map(Message::hasExpiresAt).toList());
    var threads = client.threads(ListThreadsRequest.newBuilder().setUser("bob").build());
    assertEquals(List.of(1L), threads.stream().map(tidemark.api.Thread::getRootSeqId).toList());

    client.blocks("bob").block("alice");
    assertEquals(List.of("alice"), client.blocks("bob").list().getUsersList());
    assertFails(Reason.PERMISSION_DENIED, () -> say());
    client.blocks("bob").unblock("alice");
    say();
  }

  @Test
  void keepsMentionsThreadsReactionsAndLifetimes() {
    client.setParticipants(SetParticipantsRequest.newBuilder().setTimeline("c").setCollapsedThreads(false)
        .addAdd(Join.newBuilder().setUser("bob")).build());
    say();
    say(THREAD, THREAD);
    client.append(Tags.react("c", 1, "yes", "bob"));
    client.append(Tags.react("c", 1, "no", "bob"));
    client.append(Tags.unreact("c", 1, "no", "bob"));
    say(THREAD);
    assertEquals(List.of(2L, 6L), read(ReadRequest.newBuilder().addTags(THREAD)));
    assertEquals(List.of(6L, 2L, 1L), read(ReadRequest.newBuilder().setNewest(true).setWithoutReactions(true)));

    var page = client.summarized(ReadRequest.newBuilder().setTimeline("c").setReader("bob").build()).stream().toList();
    assertEquals(List.of(ReactionCount.newBuilder().setKey("yes").setCount(1).setOwn(true).build()),
        page.get(0).summary().getReactionsList());
    assertEquals(List.of(), page.get(1).summary().getReactionsList());
    var mark = TagMark.newBuilder().setTag(THREAD).setReadSeqId(2);
    client.updateDialogs("bob", DialogUpdate.newBuilder().setTimeline("c").addReadTags(mark).build());
    var query = CountTagsRequest.newBuilder().setTimeline("c").setReader("bob").addTags(THREAD).build();
    assertEquals(1, client.countTags(query).getCounts(0).getUnread());

    var tags = List.of(THREAD, Tags.mention("bob"));
    var content = Tags.tagged(RevisedContent.getDefaultInstance(), tags);
    client.revise(ReviseRequest.newBuilder().setTimeline("c").setSeqId(6).setContent(content).build());
    assertEquals(tags, Tags.of(client.get(GetRequest.newBuilder().setTimeline("c").setSeqId(6).build())));
    assertEquals(1, client.getUnread(List.of("bob")).get(0).getTotals().getMentions());

    var day = Duration.ofDays(1);
    assertEquals(Optional.of(day), Lifetimes.of(client.updateTimeline(Lifetimes.set("c", day))));
    assertEquals(Optional.empty(), Lifetimes.of(client.updateTimeline(Lifetimes.remove("c"))));
  }
}
