package tidemark.client;

import java.util.List;
import tidemark.api.ListBlocksRequest;
import tidemark.api.ListBlocksResponse;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.UpdateBlocksRequest;
import tidemark.api.UpdateBlocksResponse;

/** The users that one user has blocked. Each method is a call of the client, and can be repeated. */
public final class Blocks {
  private final TidemarkClient client;
  private final String user;

  Blocks(TidemarkClient client, String user) {
    this.client = client;
    this.user = user;
  }

  /** Blocks 1 to 100 users, all or none. A user can block 1,000. */
  public UpdateBlocksResponse block(String... others) {
    return update(UpdateBlocksRequest.newBuilder().addAllBlock(List.of(others)));
  }

  /** Unblocks 1 to 100 users, all or none. */
  public UpdateBlocksResponse unblock(String... others) {
    return update(UpdateBlocksRequest.newBuilder().addAllUnblock(List.of(others)));
  }

  private UpdateBlocksResponse update(UpdateBlocksRequest.Builder request) {
    return client.call(TimelineServiceGrpc.getUpdateBlocksMethod(), request.setUser(user).build());
  }

  /** Returns them all. It needs the user's own token ({@link TidemarkClient#withToken}), or the verb backup. */
  public ListBlocksResponse list() {
    return client.call(TimelineServiceGrpc.getListBlocksMethod(), ListBlocksRequest.newBuilder().setUser(user).build());
  }
}
