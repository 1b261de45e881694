package tidemark.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import tidemark.api.Direction;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.TimelineServiceGrpc;

/** Fetches one page of a listing, and says how to fetch the next. */
final class Listings {
  private Listings() {
  }

  static <T> Pages.Page<T> read(TidemarkClient client, ReadRequest request, Function<ReadResponse, List<T>> items) {
    ReadResponse page = client.call(TimelineServiceGrpc.getReadMethod(), request);
    List<T> messages = new ArrayList<>(items.apply(page));
    var next = request.toBuilder().clearAck().setConsistency(Positions.at(page.getPosition()));
    boolean backward =
        request.getNewest() || request.hasBeforeSeqId() || request.getDirection() == Direction.DIRECTION_BACKWARD;
    if (backward) {
      Collections.reverse(messages);
      next.setBeforeSeqId(page.getFirstSeqId());
    } else {
      next.setFromSeqId(page.getLastSeqId() + 1);
    }
    if (page.getNextSeqId() != 0) {
      next.setFromSeqId(page.getNextSeqId())
          .setDirection(backward ? Direction.DIRECTION_BACKWARD : Direction.DIRECTION_FORWARD);
    }
    boolean more = page.getHasMore() && (!messages.isEmpty() || page.getNextSeqId() != 0);
    return new Pages.Page<>(messages, more ? () -> read(client, next.build(), items) : null);
  }

  /** All listings have the same fields for pages. */
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  static <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message, T> Pages.Page<T> list(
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
