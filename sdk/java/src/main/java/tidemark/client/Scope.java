package tidemark.client;

import com.google.protobuf.ByteString;
import java.time.Duration;

/**
 * What a view of a client sets for its calls.
 *
 * @param history the position to whose history the calls are bound, or empty
 * @param token replaces the credentials of the client, or is null
 */
record Scope(Duration timeout, ByteString history, String token) {
}
