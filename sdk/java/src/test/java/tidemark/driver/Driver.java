package tidemark.driver;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import tidemark.api.AckItem;
import tidemark.api.AckRequest;
import tidemark.api.AppendRequest;
import tidemark.api.AppendResponse;
import tidemark.api.Change;
import tidemark.api.ChangesRequest;
import tidemark.api.ChangesResponse;
import tidemark.api.Direction;
import tidemark.api.Join;
import tidemark.api.ListParticipantsRequest;
import tidemark.api.Message;
import tidemark.api.Participant;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.SyncPosition;
import tidemark.api.SyncRequest;
import tidemark.api.SyncResponse;
import tidemark.api.SyncTimeline;
import tidemark.api.TimelineError;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.VerifyPoint;
import tidemark.client.Appended;
import tidemark.client.Changes;
import tidemark.client.OutcomeUnknownException;
import tidemark.client.Tail;
import tidemark.client.TidemarkClient;
import tidemark.client.TidemarkException;

/** The driver of this SDK for the shared scenarios. testbed/e2e/sdk/protocol.go describes its lines. */
final class Driver {
  private static final Gson JSON =
      new GsonBuilder().setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES).create();
  private static final int BENCH_TIMELINES = 64;

  private record Request(
      String op, String[] endpoints, String ca, String cert, String key, String tokenFile, String timeline, int from,
      int count, boolean pipelined, long timeoutMs, String messageId, long expectedLastSeqId, int pageSize,
      boolean session, List<String> users, String stream, long afterSeqId, String prefix, String position,
      boolean unary, String endpoint, int inFlight, int payloadBytes, long millis, boolean reverse, long startSeqId,
      long startMs, long endSeqId, long endMs, boolean messagesOnly, String sender, String reader,
      Map<String, Have> have, Map<String, Long> acks) {
  }

  private record Have(boolean cursor, long seqId, String digest) {
  }

  private TidemarkClient client;

  public static void main(String[] args) throws IOException {
    Driver driver = new Driver();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      try {
        write(driver.serve(JSON.fromJson(line, Request.class)));
      } catch (TidemarkException e) {
        write(Map.of("error", errorOf(e)));
      }
    }
  }

  private static void write(Object line) {
    System.out.println(JSON.toJson(line));
  }

  private Object serve(Request r) throws IOException {
    return switch (r.op()) {
      case "open" -> open(r);
      case "append" -> append(r);
      case "read" -> Map.of("messages", client.messages(readOf(r)).stream().map(Driver::messageOf).toList());
      case "page" -> page(r);
      case "sync" -> sync(r);
      case "sync_all" -> Map.of("news", client.syncAll(syncOf(r).build()).stream().map(Driver::newsOf).toList());
      case "ack" -> ack(r);
      case "join" -> join(r);
      case "tail" -> inBackground(r, () -> tail(r));
      case "changes" -> inBackground(r, () -> changes(r));
      case "bench" -> r.unary() ? benchStub(r) : load(r, client::appendAsync);
      default -> throw new IllegalArgumentException("unknown operation " + r.op());
    };
  }

  private Object open(Request r) throws IOException {
    var builder = TidemarkClient.builder(r.endpoints()).timeout(Duration.ofMinutes(1));
    if (r.cert() != null) {
      builder.tls(Path.of(r.ca()), Path.of(r.cert()), Path.of(r.key()));
    } else if (r.ca() != null) {
      builder.tls(Path.of(r.ca()));
    }
    if (r.tokenFile() != null) {
      builder.tokenSource(() -> Files.readString(Path.of(r.tokenFile())).strip());
    }
    client = builder.build();
    return Map.of();
  }

  private Object append(Request r) {
    TidemarkClient timed = client.withTimeout(Duration.ofMillis(r.timeoutMs()));
    List<CompletableFuture<Object>> results = new ArrayList<>();
    for (int i = 0; i < r.count(); i++) {
      var request = AppendRequest.newBuilder()
          .setTimeline(r.timeline())
          .setMessageId(Objects.requireNonNullElse(r.messageId(), ""))
          .setSender("driver")
          .setPayload(ByteString.copyFromUtf8(String.valueOf(r.from() + i)));
      if (r.expectedLastSeqId() != 0) {
        request.setExpectedLastSeqId(r.expectedLastSeqId());
      }
      CompletableFuture<Appended> outcome;
      try {
        outcome = r.pipelined()
            ? timed.appendAsync(request.build()) : CompletableFuture.completedFuture(timed.append(request.build()));
      } catch (TidemarkException e) {
        outcome = CompletableFuture.failedFuture(e);
      }
      results.add(outcome.handle(Driver::resultOf));
    }
    return Map.of("results", results.stream().map(CompletableFuture::join).toList());
  }

  private static Object resultOf(Appended result, Throwable failure) {
    if (failure != null) {
      return Map.of("error", errorOf((TidemarkException) failure));
    }
    return Map.of("seq_id", result.seqId(), "message_id", result.messageId(), "duplicate", result.duplicate());
  }

  private static ReadRequest readOf(Request r) {
    var request = ReadRequest.newBuilder().setTimeline(r.timeline()).setLimit(r.pageSize())
        .setMessagesOnly(r.messagesOnly()).setSender(Objects.requireNonNullElse(r.sender(), ""));
    if (r.session()) {
      request.setConsistency(TidemarkClient.SESSION);
    }
    if (r.reverse()) {
      request.setNewest(true).setDirection(Direction.DIRECTION_BACKWARD);
    }
    if (r.startSeqId() != 0) {
      request.setFromSeqId(r.startSeqId());
    } else if (r.startMs() != 0) {
      request.setFromTime(timeOf(r.startMs()));
    }
    if (r.endSeqId() != 0) {
      request.setToSeqId(r.endSeqId());
    } else if (r.endMs() != 0) {
      request.setToTime(timeOf(r.endMs()));
    }
    return request.build();
  }

  private static Timestamp timeOf(long millis) {
    return Timestamp.newBuilder().setSeconds(millis / 1000).setNanos((int) (millis % 1000) * 1_000_000).build();
  }

  private Object page(Request r) {
    ReadResponse page = client.read(readOf(r));
    return Map.of("messages", messagesOf(page.getMessagesList()), "more", page.getHasMore(),
        "next", page.getNextSeqId());
  }

  private static SyncRequest.Builder syncOf(Request r) {
    var request = SyncRequest.newBuilder().setReader(Objects.requireNonNullElse(r.reader(), "")).setLimit(r.pageSize());
    Objects.requireNonNullElse(r.have(), Map.<String, Have>of()).forEach((timeline, have) -> {
      var position = SyncPosition.newBuilder().setTimeline(timeline).setAfterSeqId(have.seqId());
      if (have.cursor()) {
        position.setFromCursor(true);
      } else if (have.digest() != null) {
        ByteString digest = ByteString.copyFrom(Base64.getDecoder().decode(have.digest()));
        position.addDigests(VerifyPoint.newBuilder().setSeqId(have.seqId()).setDigest(digest));
      }
      request.addHave(position);
    });
    return request;
  }

  private Object sync(Request r) {
    SyncRequest.Builder request = syncOf(r);
    if (r.acks() != null) {
      request.setPartialSuccess(true);
      r.acks().forEach((name, seqId) ->
          request.addAcks(AckItem.newBuilder().setTimeline(name).setDeliveredSeqId(seqId)));
    }
    SyncResponse reply = client.sync(request.build());
    return Map.of("news", reply.getTimelinesList().stream().map(Driver::newsOf).toList(), "more", reply.getHasMore(),
        "failed_acks", reply.getFailedAcksList().stream().map(TimelineError::getTimeline).toList());
  }

  private static Object newsOf(SyncTimeline news) {
    return Map.of("timeline", news.getTimeline().getTimeline(), "messages", messagesOf(news.getMessagesList()),
        "diverged", news.hasDiverged());
  }

  private Object ack(Request r) {
    var item = AckItem.newBuilder().setTimeline(r.timeline()).setReadSeqId(r.afterSeqId());
    var reply = client.ack(AckRequest.newBuilder().setReader(r.reader()).addItems(item).build());
    return Map.of("read_seq_id", reply.getCursors(0).getReadSeqId());
  }

  private Object join(Request r) {
    var change = SetParticipantsRequest.newBuilder().setTimeline(r.timeline());
    r.users().forEach(user -> change.addAdd(Join.newBuilder().setUser(user)));
    client.setParticipants(change.build());
    var list = ListParticipantsRequest.newBuilder().setTimeline(r.timeline()).setPageSize(r.pageSize()).build();
    return Map.of("users", client.participants(list).stream().map(Participant::getUser).toList());
  }

  private static Object inBackground(Request r, Runnable stream) {
    Thread thread = new Thread(() -> {
      try {
        stream.run();
      } catch (TidemarkException e) {
        write(Map.of("stream", r.stream(), "error", errorOf(e)));
      }
    });
    thread.setDaemon(true);
    thread.start();
    return Map.of();
  }

  private void tail(Request r) {
    try (Tail tail = client.tail().follow(r.timeline(), r.afterSeqId())) {
      for (Tail.Event event : tail) {
        if (event instanceof Tail.Delivered delivered) {
          write(Map.of("stream", r.stream(), "message", messageOf(delivered.message())));
        } else if (event instanceof Tail.Failed failed) {
          throw failed.error();
        }
      }
    }
  }

  private void changes(Request r) {
    var request = ChangesRequest.newBuilder().setPrefix(r.prefix());
    if (r.position() != null) {
      request.setPosition(ByteString.copyFrom(Base64.getDecoder().decode(r.position())));
    }
    try (Changes feed = client.changes(request.build())) {
      for (ChangesResponse batch : feed) {
        for (Change change : batch.getChangesList()) {
          if (change.hasAppended()) {
            String position = Base64.getEncoder().encodeToString(change.getPosition().toByteArray());
            write(Map.of("stream", r.stream(), "message", messageOf(change.getAppended()), "position", position));
          }
        }
      }
    }
  }

  private static Object messagesOf(List<Message> messages) {
    return messages.stream().map(Driver::messageOf).toList();
  }

  private static Object messageOf(Message m) {
    return Map.of("seq_id", m.getSeqId(), "message_id", m.getMessageId(), "payload", m.getPayload().toStringUtf8());
  }

  private static Object errorOf(TidemarkException e) {
    if (e instanceof OutcomeUnknownException unknown && unknown.request(com.google.protobuf.Message.class)
        instanceof AppendRequest append) {
      return Map.of("unknown", true, "message_id", append.getMessageId(), "text", e.getMessage());
    }
    return Map.of("reason", e.reason(), "unknown", e instanceof OutcomeUnknownException, "text", e.getMessage(),
        "last_seq_id", e.metadata().getOrDefault("last_seq_id", ""));
  }

  private static Object benchStub(Request r) {
    ManagedChannel channel = Grpc.newChannelBuilder(r.endpoint(), InsecureChannelCredentials.create()).build();
    var stub = TimelineServiceGrpc.newStub(channel);
    try {
      return load(r, request -> {
        var reply = new CompletableFuture<AppendResponse>();
        AppendRequest named = request.toBuilder().setMessageId(UUID.randomUUID().toString()).build();
        stub.append(named, new StreamObserver<AppendResponse>() {
          @Override
          public void onNext(AppendResponse response) {
            reply.complete(response);
          }

          @Override
          public void onError(Throwable failure) {
            reply.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
          }
        });
        return reply;
      });
    } finally {
      channel.shutdownNow();
    }
  }

  private static Object load(Request r, Function<AppendRequest, CompletableFuture<?>> append) {
    ByteString payload = ByteString.copyFrom(new byte[r.payloadBytes()]);
    var count = new AtomicLong();
    var callers = new AtomicInteger(r.inFlight());
    var done = new CompletableFuture<Void>();
    long begin = System.nanoTime();
    Runnable caller = new Runnable() {
      @Override
      public void run() {
        if (System.nanoTime() - begin < r.millis() * 1_000_000) {
          String timeline = r.prefix() + count.incrementAndGet() % BENCH_TIMELINES;
          append.apply(AppendRequest.newBuilder().setTimeline(timeline).setSender("driver").setPayload(payload).build())
              .whenComplete((result, failure) -> {
                if (failure == null) {
                  run();
                } else {
                  done.completeExceptionally(failure);
                }
              });
        } else if (callers.decrementAndGet() == 0) {
          done.complete(null);
        }
      }
    };
    for (int i = 0; i < r.inFlight(); i++) {
      caller.run();
    }
    done.join();
    return Map.of("count", count.get(), "seconds", (System.nanoTime() - begin) / 1e9);
  }
}
