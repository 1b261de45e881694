package tidemark.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.UUID;
import tidemark.api.Consistency;

/** The session of a client: the newest position that it has seen. It is safe for concurrent use. */
final class Positions {
  // A token is a version byte; from version 2 on the cluster's id and its epoch; and the index in the log.
  private static final int BARE_BYTES = 1 + 8;
  private static final int NAMED_BYTES = 1 + 16 + 4 + 8;

  /** {@code cluster} is null if the cluster has no name. */
  private record Position(UUID cluster, int epoch, long index, ByteString token) {
    static final Position NONE = new Position(null, 0, 0, ByteString.EMPTY);

    static Position parse(ByteString token) {
      ByteBuffer bytes = token.asReadOnlyByteBuffer();
      if (token.isEmpty()) {
        return NONE;
      }
      byte version = bytes.get();
      if (version == 1 && token.size() == BARE_BYTES) {
        return new Position(null, 0, bytes.getLong(), token);
      }
      if (version == 2 && token.size() == NAMED_BYTES) {
        return new Position(new UUID(bytes.getLong(), bytes.getLong()), bytes.getInt(), bytes.getLong(), token);
      }
      throw Failures.invalid("position", "is not a position that this API returned");
    }

    boolean sharesHistory(Position other) {
      return epoch == other.epoch && Objects.equals(cluster, other.cluster);
    }

    boolean followsHistory(Position before) {
      return cluster != null && (!cluster.equals(before.cluster) || epoch > before.epoch);
    }
  }

  private Position newest = Position.NONE;
  /** The last position of the previous history, until a session read has failed because of it; or null. */
  private Position lost;

  synchronized ByteString newest() {
    return newest.token();
  }

  synchronized void observe(ByteString token) {
    Position seen = Position.parse(token);
    if (seen.followsHistory(newest)) {
      if (newest.cluster() != null) {
        lost = newest;
      }
      newest = seen;
    } else if (seen.sharesHistory(newest) && seen.index() > newest.index()) {
      newest = seen;
    }
  }

  /** Returns the request with the client's position, if it asks for a session and has no position of its own. */
  @SuppressWarnings("unchecked") // a message's builder builds the same type
  <Q extends Message> Q fill(Q request) {
    var field = request.getDescriptorForType().findFieldByName("consistency");
    if (field == null || !TidemarkClient.SESSION.equals(request.getField(field))) {
      return request;
    }
    return (Q) request.toBuilder().setField(field, at(forRead())).build();
  }

  /** The node refuses a lost position, which tells the caller about the new history. */
  private synchronized ByteString forRead() {
    return (lost == null ? newest : lost).token();
  }

  /** Starts the session again after a node has refused its position with HISTORY_CHANGED. */
  synchronized void startAgain(TidemarkException refusal) {
    lost = null;
    if (!String.valueOf(newest.cluster()).equals(refusal.metadata().get("cluster_id"))
        || !String.valueOf(newest.epoch()).equals(refusal.metadata().get("epoch"))) {
      newest = Position.NONE;
    }
  }

  static Consistency at(ByteString position) {
    return Consistency.newBuilder().setSession(Consistency.Session.newBuilder().setPosition(position)).build();
  }
}
