package tidemark.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import tidemark.api.AppendBatchRequest;
import tidemark.api.AppendRequest;
import tidemark.api.FramedAppend;
import tidemark.api.FramedAttribute;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.TimelineServiceGrpc;

/** Prepares appends. */
final class Drafts {
  private static final int MAX_PAYLOAD_BYTES = 256 << 10;
  private static final int MAX_INBOXES = 1000;
  // No valid append is near these two. A node would end the stream of all callers for one far beyond them.
  private static final int MAX_ATTRIBUTES = 4 << 10;
  private static final int MAX_REQUEST_BYTES = 1 << 20;
  private static final int SALT_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  private Drafts() {
  }

  /** Gives the append an id, unless it has one, and the client time of that id. This happens before any attempt. */
  static AppendRequest withId(AppendRequest request) {
    return withTime(
        request.getMessageId().isEmpty() ? request.toBuilder().setMessageId(MessageIds.next()).build() : request);
  }

  static List<Appended> appendAtomically(TidemarkClient client, List<AppendRequest> requests) {
    List<AppendRequest> items = requests.stream().map(Drafts::withId).toList();
    var reply = client.call(TimelineServiceGrpc.getAppendBatchMethod(),
        AppendBatchRequest.newBuilder().setAtomic(true).addAllItems(items).build());
    return IntStream.range(0, items.size())
        .mapToObj(i -> Appended.of(items.get(i).getMessageId(), reply.getResults(i).getResponse()))
        .toList();
  }

  private static AppendRequest withTime(AppendRequest request) {
    Timestamp time = request.hasClientTime() ? null : MessageIds.clientTimeOf(request.getMessageId());
    return time == null ? request : request.toBuilder().setClientTime(time).build();
  }

  /** Gives each append in a request of any type the client time of its id. */
  @SuppressWarnings("unchecked") // each branch returns the type of the request
  static <Q extends Message> Q withTimes(Q request) {
    if (request instanceof AppendRequest append) {
      return (Q) withTime(append);
    } else if (request instanceof AppendBatchRequest batch) {
      var items = batch.getItemsList().stream().map(Drafts::withTime).toList();
      return (Q) batch.toBuilder().clearItems().addAllItems(items).build();
    } else if (request instanceof SetParticipantsRequest change && change.hasMessage()) {
      return (Q) change.toBuilder().setMessage(withTime(change.getMessage())).build();
    }
    return request;
  }

  /** Returns a value for the attribute {@link TidemarkClient#SALT_ATTRIBUTE}. */
  static String newSalt() {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(salt);
  }

  /** Returns the append as an item of a frame. The node checks all rules that this method does not. */
  static FramedAppend framed(AppendRequest request) {
    atMost("payload", request.getPayload().size(), MAX_PAYLOAD_BYTES, "bytes");
    atMost("attributes", request.getAttributesCount(), MAX_ATTRIBUTES, "keys");
    atMost("fan_out.inboxes", request.getFanOut().getInboxesCount(), MAX_INBOXES, "inboxes");
    var framed = FramedAppend.newBuilder()
        .setTimeline(ByteString.copyFromUtf8(request.getTimeline()))
        .setMessageId(ByteString.copyFromUtf8(request.getMessageId()))
        .setSender(ByteString.copyFromUtf8(request.getSender()))
        .setType(ByteString.copyFromUtf8(request.getType()))
        .setPayload(request.getPayload());
    if (request.getAttributesCount() > 0) {
      request.getAttributesMap().entrySet().stream()
          .map(entry -> FramedAttribute.newBuilder()
              .setKey(ByteString.copyFromUtf8(entry.getKey()))
              .setValue(ByteString.copyFromUtf8(entry.getValue())))
          .sorted(Comparator.comparing(FramedAttribute.Builder::getKey, ByteString.unsignedLexicographicalComparator()))
          .forEachOrdered(framed::addAttributes);
    }
    if (request.hasClientTime()) {
      framed.setClientTime(nanosOf(request.getClientTime()));
    }
    if (request.hasExpectedLastSeqId()) {
      framed.setExpectedLastSeqId(request.getExpectedLastSeqId());
    }
    if (request.getFanOut().getRecipients() || (request.hasFanOut() && request.getFanOut().getInboxesCount() == 0)) {
      framed.setFanOutRecipients(request.getFanOut().getRecipients());
    }
    request.getFanOut().getInboxesList().forEach(inbox -> framed.addFanOutInboxes(ByteString.copyFromUtf8(inbox)));
    if (request.getAdvanceSenderCursor()) {
      framed.setAdvanceSender(true);
    }
    if (request.hasTimerSeconds()) {
      framed.setTimerSeconds(Integer.toUnsignedLong(request.getTimerSeconds()));
    }
    if (request.hasExpiresAt()) {
      framed.setExpiresAt(expiryOf(request.getExpiresAt()));
    }
    FramedAppend built = framed.setAdvanceOwnLine(request.getAdvanceOwnLine()).build();
    atMost("append", built.getSerializedSize(), MAX_REQUEST_BYTES, "bytes");
    return built;
  }

  /** In a frame, 0 would stand for no expiry. */
  private static long expiryOf(Timestamp time) {
    if (time.getSeconds() < 1 || time.getSeconds() >= Long.MAX_VALUE / 1_000_000_000L) {
      throw Failures.invalid("expires_at", "must be after the start of 1970, and before 2262");
    }
    return nanosOf(time);
  }

  private static long nanosOf(Timestamp time) {
    try {
      return Math.addExact(Math.multiplyExact(time.getSeconds(), 1_000_000_000L), time.getNanos());
    } catch (ArithmeticException e) {
      throw Failures.invalid("client_time", "must be between the years 1678 and 2262");
    }
  }

  private static void atMost(String field, int n, int limit, String unit) {
    if (n > limit) {
      throw Failures.invalid(field, "has " + n + " " + unit + "; limit is " + limit + " " + unit);
    }
  }
}
