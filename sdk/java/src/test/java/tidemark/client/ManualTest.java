package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tidemark.api.AppendFrame;
import tidemark.api.AppendRequest;
import tidemark.api.AppendStreamRequest;
import tidemark.api.FanOut;
import tidemark.api.FramedAppend;
import tidemark.client.Reason.Verdict;

/** Compares the SDK with the pages that define the protocol. */
class ManualTest {
  private static String page(String name) throws IOException {
    return Files.readString(Path.of(System.getProperty("tidemark.root"), "docs", name));
  }

  @Test
  void reasonsAreThoseOfTheTable() throws IOException {
    Map<String, Verdict> want = new TreeMap<>();
    Pattern.compile("(?m)^\\| `([A-Z_]+)` \\|.*\\| ([^|]+) \\| ([^|]+) \\|$").matcher(page("errors.md")).results()
        .forEach(row -> want.put(row.group(1), row.group(2).startsWith("unknown") ? Verdict.UNKNOWN
            : row.group(3).startsWith("no") ? Verdict.FINAL : Verdict.NOT_APPLIED));
    Map<String, Verdict> got = new TreeMap<>();
    Arrays.stream(Reason.values()).forEach(reason -> got.put(reason.name(), reason.verdict()));
    got.keySet().removeAll(Set.of("UNREACHABLE", "CLIENT_CLOSED", "UNRECOGNIZED"));
    assertEquals(want, got);
  }

  @Test
  void frameHasTheBytesOfTheExample() throws IOException {
    var first = AppendRequest.newBuilder().setTimeline("conv/1").setMessageId("m1")
        .setPayload(ByteString.copyFromUtf8("hi"))
        .setClientTime(Timestamp.newBuilder().setSeconds(1_700_000_000).setNanos(5));
    var second = first.clone().setMessageId("m2").setPayload(ByteString.copyFromUtf8("ho")).clearClientTime();
    var frame = AppendFrame.newBuilder()
        .addAppends(Drafts.framed(first.build()))
        .addAppends(Drafts.framed(second.build()));
    String bytes = HexFormat.ofDelimiter(" ")
        .formatHex(AppendStreamRequest.newBuilder().setTag(7).setFrame(frame).build().toByteArray());
    assertTrue(page("reference/format.md").replaceAll("\\s+", " ").contains(bytes), bytes);
  }

  @Test
  void frameHasAllFieldsAndAttributesInTheOrderOfTheirBytes() {
    FramedAppend framed = Drafts.framed(AppendRequest.newBuilder()
        .setSender("alice").setType("text").setExpectedLastSeqId(0).setAdvanceSenderCursor(true)
        .setFanOut(FanOut.newBuilder().setRecipients(true).addInboxes("inbox/bob"))
        .putAttributes("😀", "").putAttributes("～", "").putAttributes("z", "")
        .build());
    // As Java compares strings, the emoji would come before the tilde.
    assertEquals(List.of("z", "～", "😀"),
        framed.getAttributesList().stream().map(attribute -> attribute.getKey().toStringUtf8()).toList());
    assertEquals(
        FramedAppend.newBuilder()
            .setSender(ByteString.copyFromUtf8("alice")).setType(ByteString.copyFromUtf8("text"))
            .setExpectedLastSeqId(0).setAdvanceSender(true)
            .setFanOutRecipients(true).addFanOutInboxes(ByteString.copyFromUtf8("inbox/bob"))
            .build(),
        framed.toBuilder().clearAttributes().build());
  }
}
