package tidemark.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import tidemark.api.Direction;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.TimelineServiceGrpc;

/** Fetches listings page by page. */
final class Listings {
  private Listings() {
  }

  /** A node says where to go on only if a page leaves entries out. This says it for every page that has more. */
  static ReadResponse page(TidemarkClient client, ReadRequest request) {
    ReadResponse page = client.call(TimelineServiceGrpc.getReadMethod(), request);
    if (!page.getHasMore() || page.getNextSeqId() != 0 || page.getMessagesCount() == 0) {
      return page;
    }
    long next = isBackward(request) ? page.getFirstSeqId() - 1 : page.getLastSeqId() + 1;
    return page.toBuilder().setNextSeqId(next).build();
  }

  private static boolean isBackward(ReadRequest request) {
    return request.getNewest() || request.hasBeforeSeqId() || request.getDirection() == Direction.DIRECTION_BACKWARD;
  }

  static <T> Pages.Page<T> read(TidemarkClient client, ReadRequest request, Function<ReadResponse, List<T>> items) {
    if (request.hasAroundMessageId()) {
      throw Failures.invalid("around_message_id", "asks for one page: call read");
    }
    ReadResponse page = page(client, request);
    List<T> messages = new ArrayList<>(items.apply(page));
    var next = request.toBuilder().clearAck().setConsistency(Positions.at(page.getPosition()));
    next.setFromSeqId(page.getNextSeqId());
    if (isBackward(request)) {
      Collections.reverse(messages);
      next.setDirection(Direction.DIRECTION_BACKWARD);
    }
    boolean more = page.getHasMore() && page.getNextSeqId() != 0;
    return new Pages.Page<>(messages, more ? () -> read(client, next.build(), items) : null);
  }

  /** Returns the items of all pages of a listing. {@code items} takes them from one page. */
  static <Q extends Message, R extends Message, T> Pages<T> all(
      TidemarkClient client, MethodDescriptor<Q, R> method, Q request, Function<R, List<T>> items) {
    return new Pages<>(() -> list(client, method, request, items));
  }

  /** All listings have the same fields for pages. */
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  private static <Q extends Message, R extends Message, T> Pages.Page<T> list(
      TidemarkClient client, MethodDescriptor<Q, R> method, Q request, Function<R, List<T>> items) {
    R page = client.call(method, request);
    var token = (String) page.getField(page.getDescriptorForType().findFieldByName("next_page_token"));
    var position = (ByteString) page.getField(page.getDescriptorForType().findFieldByName("position"));
    Q next = (Q) request.toBuilder()
        .setField(request.getDescriptorForType().findFieldByName("page_token"), token)
        .setField(request.getDescriptorForType().findFieldByName("consistency"), Positions.at(position))
        .build();
    return new Pages.Page<>(items.apply(page), token.isEmpty() ? null : () -> list(client, method, next, items));
  }
}
