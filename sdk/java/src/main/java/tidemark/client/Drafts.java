package tidemark.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import java.util.Comparator;
import java.util.UUID;
import tidemark.api.AppendRequest;
import tidemark.api.FramedAppend;
import tidemark.api.FramedAttribute;

/** Prepares appends. */
final class Drafts {
  private static final int MAX_PAYLOAD_BYTES = 256 << 10;
  private static final int MAX_INBOXES = 1000;
  // No valid append is near these two. A node would end the stream of all callers for one far beyond them.
  private static final int MAX_ATTRIBUTES = 4 << 10;
  private static final int MAX_REQUEST_BYTES = 1 << 20;

  private Drafts() {
  }

  /** Returns a UUIDv7 (RFC 9562). Ids that rise with time are cheaper to store than random ones. */
  static String newId() {
    UUID random = UUID.randomUUID();
    long high = System.currentTimeMillis() << 16 | 0x7000 | random.getMostSignificantBits() & 0xfff;
    return new UUID(high, random.getLeastSignificantBits()).toString();
  }

  /** Gives the append an id, unless it has one. This happens once, before the first attempt. */
  static AppendRequest withId(AppendRequest request) {
    return request.getMessageId().isEmpty() ? request.toBuilder().setMessageId(newId()).build() : request;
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
    if (request.getFanOut().getRecipients()) {
      framed.setFanOutRecipients(true);
    }
    request.getFanOut().getInboxesList().forEach(inbox -> framed.addFanOutInboxes(ByteString.copyFromUtf8(inbox)));
    if (request.getAdvanceSenderCursor()) {
      framed.setAdvanceSender(true);
    }
    FramedAppend built = framed.build();
    atMost("append", built.getSerializedSize(), MAX_REQUEST_BYTES, "bytes");
    return built;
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
