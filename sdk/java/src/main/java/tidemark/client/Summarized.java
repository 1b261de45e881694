package tidemark.client;

import java.util.HashMap;
import java.util.List;
import tidemark.api.Message;
import tidemark.api.MessageSummary;
import tidemark.api.ReadResponse;

/** A message with its reactions and the count of its replies. If it has neither, the summary has only the SeqId. */
public record Summarized(Message message, MessageSummary summary) {
  static List<Summarized> all(ReadResponse page) {
    var found = new HashMap<Long, MessageSummary>();
    page.getSummariesList().forEach(summary -> found.put(summary.getSeqId(), summary));
    return page.getMessagesList().stream()
        .map(message -> new Summarized(message, found.computeIfAbsent(message.getSeqId(), Summarized::empty)))
        .toList();
  }

  private static MessageSummary empty(long seqId) {
    return MessageSummary.newBuilder().setSeqId(seqId).build();
  }
}
