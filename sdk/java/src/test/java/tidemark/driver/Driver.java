package tidemark.driver;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.protobuf.ByteString;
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
import tidemark.api.AppendRequest;
import tidemark.api.AppendResponse;
import tidemark.api.Change;
import tidemark.api.ChangesRequest;
import tidemark.api.ChangesResponse;
import tidemark.api.Join;
import tidemark.api.ListParticipantsRequest;
import tidemark.api.Message;
import tidemark.api.Participant;
import tidemark.api.ReadRequest;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.TimelineServiceGrpc;
import tidemark.client.Appended;
import tidemark.client.Changes;
import tidemark.client.OutcomeUnknownException;
import tidemark.client.Tail;
import tidemark.client.TidemarkClient;
import tidemark.client.TidemarkException;

/** The driver of this SDK for the shared scenarios. internal/e2e/sdk/protocol.go describes its lines. */
final class Driver {
  private static final Gson JSON =
      new GsonBuilder().setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES).create();
  private static final int BENCH_TIMELINES = 64;

  private record Request(
      String op, String[] endpoints, String ca, String cert, String key, String tokenFile, String timeline, int from,
      int count, boolean pipelined, long timeoutMs, String messageId, long expectedLastSeqId, int pageSize,
      boolean session, List<String> users, String stream, long afterSeqId, String prefix, String position,
      boolean unary, String endpoint, int inFlight, int payloadBytes, long millis) {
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
      case "read" -> read(r);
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

  private Object read(Request r) {
    var request = ReadRequest.newBuilder().setTimeline(r.timeline()).setLimit(r.pageSize());
    if (r.session()) {
      request.setConsistency(TidemarkClient.SESSION);
    }
    return Map.of("messages", client.messages(request.build()).stream().map(Driver::messageOf).toList());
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

  private static Object messageOf(Message m) {
    return Map.of("seq_id", m.getSeqId(), "message_id", m.getMessageId(), "payload", m.getPayload().toStringUtf8());
  }

  private static Object errorOf(TidemarkException e) {
    if (e instanceof OutcomeUnknownException unknown && unknown.request(com.google.protobuf.Message.class)
        instanceof AppendRequest append) {
      return Map.of("unknown", true, "message_id", append.getMessageId(), "text", e.getMessage());
    }
    return Map.of("reason", e.reason(), "unknown", e instanceof OutcomeUnknownException, "text", e.getMessage());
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
