package tidemark.client;

import com.google.protobuf.ByteString;
import java.time.Instant;
import tidemark.api.AppendOutcome;
import tidemark.api.AppendResponse;

/**
 * A message that is durable on a majority of the nodes.
 *
 * @param messageId the caller's id, or the one that the client has made
 * @param seqId the number of the message in its timeline, from 1
 * @param serverTime when the cluster appended the message
 * @param digest the digest of the timeline up to the message
 * @param duplicate whether an earlier attempt or call had appended the message
 * @param inboxes how many inboxes got a reference; 0 for a duplicate
 * @param recipientsVersion the version of the recipient set that was used; 0 for a duplicate
 * @param position a session read at this position sees the message
 */
public record Appended(
    String messageId, long seqId, Instant serverTime, ByteString digest, boolean duplicate, int inboxes,
    long recipientsVersion, ByteString position) {

  static Appended of(String messageId, AppendResponse reply) {
    var time = Instant.ofEpochSecond(reply.getServerTime().getSeconds(), reply.getServerTime().getNanos());
    return new Appended(messageId, reply.getSeqId(), time, reply.getDigest(), reply.getDuplicate(), reply.getInboxes(),
        reply.getRecipientsVersion(), reply.getPosition());
  }

  static Appended of(String messageId, AppendOutcome outcome, ByteString position) {
    return new Appended(messageId, outcome.getSeqId(), Instant.ofEpochSecond(0, outcome.getServerTime()),
        outcome.getDigest(), outcome.getDuplicate(), outcome.getInboxes(), outcome.getRecipientsVersion(), position);
  }
}
