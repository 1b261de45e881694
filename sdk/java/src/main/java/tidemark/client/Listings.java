package tidemark.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import tidemark.api.Cursor;
import tidemark.api.Dialog;
import tidemark.api.Direction;
import tidemark.api.ListCursorsRequest;
import tidemark.api.ListCursorsResponse;
import tidemark.api.ListDialogsRequest;
import tidemark.api.ListDialogsResponse;
import tidemark.api.ListParticipantsRequest;
import tidemark.api.ListParticipantsResponse;
import tidemark.api.ListThreadsRequest;
import tidemark.api.ListThreadsResponse;
import tidemark.api.ListTimelinesRequest;
import tidemark.api.ListTimelinesResponse;
import tidemark.api.Participant;
import tidemark.api.ReadRequest;
import tidemark.api.ReadResponse;
import tidemark.api.Timeline;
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

  static Pages<Cursor> cursors(TidemarkClient client, ListCursorsRequest request) {
    return new Pages<>(() -> list(client,
        TimelineServiceGrpc.getListCursorsMethod(), request, ListCursorsResponse::getCursorsList));
  }

  static Pages<Timeline> timelines(TidemarkClient client, ListTimelinesRequest request) {
    return new Pages<>(() -> list(client,
        TimelineServiceGrpc.getListTimelinesMethod(), request, ListTimelinesResponse::getTimelinesList));
  }

  static Pages<Participant> participants(TidemarkClient client, ListParticipantsRequest request) {
    return new Pages<>(() -> list(client,
        TimelineServiceGrpc.getListParticipantsMethod(), request, ListParticipantsResponse::getParticipantsList));
  }

  static Pages<Dialog> dialogs(TidemarkClient client, ListDialogsRequest request) {
    return new Pages<>(() -> list(client,
        TimelineServiceGrpc.getListDialogsMethod(), request, ListDialogsResponse::getDialogsList));
  }

  static Pages<tidemark.api.Thread> threads(TidemarkClient client, ListThreadsRequest request) {
    return new Pages<>(() -> list(client,
        TimelineServiceGrpc.getListThreadsMethod(), request, ListThreadsResponse::getThreadsList));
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
