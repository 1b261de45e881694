package tidemark.client;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tidemark.api.History;
import tidemark.api.Message;
import tidemark.api.TailEvent;
import tidemark.api.TailRequest;
import tidemark.api.TailResponse;
import tidemark.api.TailSubscription;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.VerifyPoint;

/** Delivers each message of up to 100,000 timelines once and in order, on one stream. Any thread may subscribe. */
public final class Tail extends Follower<Tail.Event> {
  private static final int MAX_REQUEST_ITEMS = 1024;

  /** What has happened to one subscription. */
  public sealed interface Event {
    /** Returns the timeline of the subscription. */
    String timeline();
  }

  /** The next message. */
  public record Delivered(String timeline, Message message) implements Event {
  }

  /** With {@code notify_only}: there are messages up to {@code lastSeqId}. */
  public record Notice(String timeline, long lastSeqId) implements Event {
  }

  /** The node has delivered all that it has. This repeats, for example when another node takes over. */
  public record CaughtUp(String timeline, long lastSeqId) implements Event {
  }

  /** The messages before {@code firstSeqId} were trimmed or deleted. */
  public record Trimmed(String timeline, long firstSeqId) implements Event {
  }

  /**
   * The subscription has ended; the others go on. After a restore, the reason is {@link Reason#DIVERGED} or
   * {@link Reason#HISTORY_CHANGED}: see docs/build/after-a-restore.md.
   */
  public record Failed(String timeline, TidemarkException error) implements Event {
  }

  private static final class Subscription {
    /** What the next stream asks for. */
    private final TailSubscription.Builder next;
    private History history = History.getDefaultInstance();

    Subscription(TailSubscription.Builder start) {
      this.next = start;
    }

    /** The digest lets a restored cluster find out whether it has the same messages. It may be empty. */
    void moveTo(long seqId, ByteString digest) {
      next.setAfterSeqId(seqId).clearDigests();
      if (!digest.isEmpty()) {
        next.addDigests(VerifyPoint.newBuilder().setSeqId(seqId).setDigest(digest));
      }
    }

    /** Records the node's history, and reports false if it is a new one, in which a bare SeqId means nothing. */
    boolean enter(History present) {
      History before = history;
      history = present;
      return next.getAfterSeqId() == 0 || next.getDigestsCount() > 0 || before.getClusterId().isEmpty()
          || before.equals(present);
    }
  }

  private final Positions positions;
  private final Map<Long, Subscription> byTag = new LinkedHashMap<>();
  private final Map<String, Long> tags = new HashMap<>();
  private long nextTag = 1;
  private ClientCall<TailRequest, TailResponse> call;

  Tail(Nodes nodes, Positions positions) {
    super(nodes);
    this.positions = positions;
    synchronized (lock) {
      advance();
    }
  }

  /** Subscribes to the messages after a SeqId, which is 0 for all of them. The timeline need not exist. */
  public Tail follow(String timeline, long afterSeqId) {
    return follow(TailSubscription.newBuilder().setTimeline(timeline).setAfterSeqId(afterSeqId).build());
  }

  /**
   * Subscribes for a user, or for a device as user#device. In a conversation, the subscription gets what that user's
   * own token would get, and fails when the user is removed. A second reader of the timeline needs a tail of its own.
   */
  public Tail follow(String timeline, long afterSeqId, String reader) {
    return follow(
        TailSubscription.newBuilder().setTimeline(timeline).setAfterSeqId(afterSeqId).setReader(reader).build());
  }

  /**
   * Subscribes, with a tag of the tail's own. Where {@code newest} starts is settled by its first event.
   *
   * @throws IllegalStateException if the tail follows the timeline already
   */
  public Tail follow(TailSubscription subscription) {
    Requests.checked(subscription);
    synchronized (lock) {
      long tag = nextTag++;
      if (tags.putIfAbsent(subscription.getTimeline(), tag) != null) {
        throw new IllegalStateException("the tail follows " + subscription.getTimeline() + " already");
      }
      var start = subscription.toBuilder().setTag(tag);
      byTag.put(tag, new Subscription(start));
      if (isOpen()) {
        call.sendMessage(TailRequest.newBuilder().addSubscribe(start).build());
      }
    }
    return this;
  }

  /** Ends the subscription to the timeline, if there is one, and drops its events that were not taken. */
  public void unfollow(String timeline) {
    synchronized (lock) {
      events.removeIf(event -> event.timeline().equals(timeline));
      unsubscribe(timeline);
    }
  }

  private void unsubscribe(String timeline) {
    Long tag = tags.remove(timeline);
    if (byTag.remove(tag) != null && isOpen()) {
      call.sendMessage(TailRequest.newBuilder().addUnsubscribe(tag).build());
    }
  }

  @Override
  void resume() {
    call = open(TimelineServiceGrpc.getTailMethod(), this::accept);
    List<TailSubscription> all = byTag.values().stream().map(subscription -> subscription.next.build()).toList();
    for (int i = 0; i < all.size(); i += MAX_REQUEST_ITEMS) {
      var part = all.subList(i, Math.min(i + MAX_REQUEST_ITEMS, all.size()));
      call.sendMessage(TailRequest.newBuilder().addAllSubscribe(part).build());
    }
  }

  private long accept(TailResponse response) {
    positions.observe(response.getPosition());
    for (TailEvent event : response.getEventsList()) {
      Subscription subscription = byTag.get(event.getTag());
      if (subscription == null) {
        continue; // it has ended, and the node does not know yet
      }
      String timeline = subscription.next.getTimeline();
      if (event.hasError()) {
        refuse(timeline, Failures.of(event.getError()));
      } else if (subscription.enter(response.getHistory())) {
        accept(subscription, event);
      } else {
        unsubscribe(timeline);
        events.add(new Failed(timeline, new TidemarkException(Reason.HISTORY_CHANGED, "the cluster was restored")));
      }
    }
    return response.getStalenessMillis();
  }

  private void refuse(String timeline, TidemarkException error) {
    // A node with its maximum of subscriptions keeps serving those that it has.
    if (!error.isFinal() && error.reason() != Reason.OVERLOADED) {
      throw error;
    }
    byTag.remove(tags.remove(timeline));
    events.add(new Failed(timeline, error));
  }

  private void accept(Subscription subscription, TailEvent event) {
    TailSubscription.Builder next = subscription.next;
    String timeline = next.getTimeline();
    if (event.hasMessages()) {
      for (Message message : event.getMessages().getMessagesList()) {
        if (!next.getNewest() && message.getSeqId() != next.getAfterSeqId() + 1) {
          throw new TidemarkException(
              Reason.INTERNAL, "message " + message.getSeqId() + " came after " + next.getAfterSeqId());
        }
        subscription.moveTo(message.getSeqId(), message.getDigest());
        events.add(new Delivered(timeline, message));
      }
    } else if (event.hasNotice()) {
      subscription.moveTo(event.getNotice().getLastSeqId(), ByteString.EMPTY);
      events.add(new Notice(timeline, next.getAfterSeqId()));
    } else if (event.hasCaughtUp()) {
      if (next.getNewest()) {
        subscription.moveTo(event.getCaughtUp().getLastSeqId(), ByteString.EMPTY);
      }
      events.add(new CaughtUp(timeline, next.getAfterSeqId()));
    } else if (event.hasTrimmed()) {
      long first = event.getTrimmed().getFirstSeqId();
      if (next.getNewest() || first - 1 != next.getAfterSeqId()) { // otherwise the digest still holds
        subscription.moveTo(first - 1, ByteString.EMPTY);
      }
      events.add(new Trimmed(timeline, first));
    }
  }
}
