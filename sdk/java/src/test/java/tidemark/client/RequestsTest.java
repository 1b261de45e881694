package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static tidemark.client.FakeCluster.assertFails;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import tidemark.api.AppendRequest;
import tidemark.api.ChangesRequest;
import tidemark.api.FanOut;
import tidemark.api.GetRequest;
import tidemark.api.Join;
import tidemark.api.Policy;
import tidemark.api.SetParticipantsRequest;
import tidemark.api.SetPolicyRequest;
import tidemark.api.TimelineServiceGrpc;

class RequestsTest {
  private static final UnknownFieldSet UNKNOWN =
      UnknownFieldSet.newBuilder().addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build()).build();
  private static final String HALF = "😀".substring(0, 1);

  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  // The nodes never answer, so a request that is sent fails for another reason.
  private final TidemarkClient client = cluster.client().withTimeout(Duration.ofSeconds(1));

  private static void assertRefused(String field, Executable action) {
    assertEquals(field, assertFails(Reason.INVALID_ARGUMENT, action).metadata().get("field"));
  }

  @Test
  void refusesUnknownFieldsAndValuesAtAnyDepth() {
    var append = AppendRequest.newBuilder().setFanOut(FanOut.newBuilder().setUnknownFields(UNKNOWN)).build();
    assertRefused("fan_out.field 99", () -> client.append(append));
    assertRefused("items[0].fan_out.field 99", () -> client.appendAtomically(List.of(append)));
    var policy = SetPolicyRequest.newBuilder().setPolicy(Policy.newBuilder().setUnknownFields(UNKNOWN)).build();
    assertRefused("policy.field 99", () -> client.call(TimelineServiceGrpc.getSetPolicyMethod(), policy));
    assertRefused("field 99", () -> client.changes(ChangesRequest.newBuilder().setUnknownFields(UNKNOWN).build()));
    var join = SetParticipantsRequest.newBuilder().addAdd(Join.newBuilder().setRoleValue(9)).build();
    assertRefused("add[0].role", () -> client.setParticipants(join));
  }

  @Test
  void refusesWhatTheEncodingWouldChange() {
    for (FieldDescriptor field : AppendRequest.getDescriptor().getFields()) {
      if (field.getType() == FieldDescriptor.Type.STRING) {
        assertRefused(field.getName(), () -> client.append(AppendRequest.newBuilder().setField(field, HALF).build()));
      }
    }
    assertRefused("attributes", () -> client.append(AppendRequest.newBuilder().putAttributes("k", HALF).build()));
    var time = AppendRequest.newBuilder().setClientTime(Timestamp.newBuilder().setNanos(-1)).build();
    assertRefused("client_time.nanos", () -> client.append(time));
    assertRefused("timeline", () -> client.get(GetRequest.newBuilder().setTimeline("😀" + HALF).build()));
    try (Tail tail = client.tail()) {
      assertRefused("timeline", () -> tail.follow(HALF, 0));
    }
    Requests.checked(GetRequest.newBuilder().setTimeline("😀").build());
  }

  @Test
  @SuppressWarnings({"unchecked", "rawtypes"}) // as a caller in a dynamic language has them
  void refusesTheRequestOfAnotherMethod() {
    MethodDescriptor trim = TimelineServiceGrpc.getTrimMethod();
    assertThrows(IllegalArgumentException.class, () -> client.call(trim, GetRequest.newBuilder().setSeqId(9).build()));
  }
}
