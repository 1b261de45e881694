package tidemark.client;

import tidemark.api.ChangesRequest;
import tidemark.api.ChangesResponse;
import tidemark.api.TimelineServiceGrpc;

/**
 * The change feed: each change of each timeline once, in the order of the log. An event is a batch of changes, which
 * is empty for a heartbeat. Store its position together with the effect of its changes, and start there after a
 * restart. docs/build/changes.md says what to do after {@link Reason#CHANGES_TRIMMED} and
 * {@link Reason#HISTORY_CHANGED}.
 */
public final class Changes extends Follower<ChangesResponse> {
  private final Positions positions;
  private ChangesRequest request;

  Changes(Nodes nodes, Positions positions, ChangesRequest request) {
    super(nodes);
    this.positions = positions;
    this.request = request;
    synchronized (lock) {
      advance();
    }
  }

  @Override
  void resume() {
    var call = open(TimelineServiceGrpc.getChangesMethod(), this::accept);
    call.sendMessage(positions.fill(request));
    call.halfClose();
  }

  private long accept(ChangesResponse response) {
    if (!response.getPosition().isEmpty()) {
      request = request.toBuilder().setPosition(response.getPosition()).build();
    }
    events.add(response);
    return response.getStalenessMillis();
  }
}
