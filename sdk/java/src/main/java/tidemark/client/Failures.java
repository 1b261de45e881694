package tidemark.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.Map;

/** Turns the errors of gRPC into exceptions, and says what they mean for a write. */
final class Failures {
  private Failures() {
  }

  /** Converts the status of a call or a stream. The trailers may be null. */
  static TidemarkException of(String endpoint, Status status, Metadata trailers) {
    ErrorInfo info = ErrorInfo.getDefaultInstance();
    Duration retryAfter = Duration.ZERO;
    try {
      for (Any detail : StatusProto.fromStatusAndTrailers(status, trailers).getDetailsList()) {
        if (detail.is(ErrorInfo.class) && "tidemark".equals(detail.unpack(ErrorInfo.class).getDomain())) {
          info = detail.unpack(ErrorInfo.class);
        } else if (detail.is(RetryInfo.class)) {
          var delay = detail.unpack(RetryInfo.class).getRetryDelay();
          retryAfter = Duration.ofSeconds(delay.getSeconds(), delay.getNanos());
        }
      }
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      info = ErrorInfo.getDefaultInstance(); // the code alone decides
    }
    String text = endpoint + ": " + (status.getDescription() == null ? status.getCode() : status.getDescription());
    if (status.getCause() != null) {
      text += ": " + status.getCause().getMessage();
    }
    Reason reason = reasonOf(info.getReason(), status.getCode(), text);
    return new TidemarkException(reason, text, info.getMetadataMap(), retryAfter, status.asException(trailers));
  }

  /** Converts the error of one item. */
  static TidemarkException of(tidemark.api.Error error) {
    Reason reason = reasonOf(error.getReason(), Status.fromCodeValue(error.getCode()).getCode(), error.getMessage());
    return new TidemarkException(reason, error.getMessage(), error.getMetadataMap(), Duration.ZERO, null);
  }

  private static Reason reasonOf(String name, Status.Code code, String text) {
    Reason named = Reason.named(name);
    if (named != null) {
      return named;
    }
    return switch (code) {
      case INVALID_ARGUMENT -> Reason.INVALID_ARGUMENT;
      case UNAUTHENTICATED -> Reason.UNAUTHENTICATED;
      case PERMISSION_DENIED -> Reason.PERMISSION_DENIED;
      case UNIMPLEMENTED, OUT_OF_RANGE, NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION -> Reason.UNRECOGNIZED;
      // A node's gRPC says this of a request above its size limit, which no retry makes smaller.
      case RESOURCE_EXHAUSTED -> text.contains("larger than max") ? Reason.INVALID_ARGUMENT : Reason.UNREACHABLE;
      default -> Reason.UNREACHABLE;
    };
  }

  static TidemarkException invalid(String field, String rule) {
    return new TidemarkException(
        Reason.INVALID_ARGUMENT, field + " " + rule, Map.of("field", field, "rule", rule), Duration.ZERO, null);
  }

  static TidemarkException closed() {
    return new TidemarkException(Reason.CLIENT_CLOSED, "the client is closed");
  }

  /** Returns the error of a thread that was interrupted, and sets its flag again. */
  static TidemarkException interrupted() {
    Thread.currentThread().interrupt();
    return new TidemarkException(Reason.CANCELLED, "the thread was interrupted");
  }

  /** Returns the error of a write that ends with the failure. {@code maybe}: an attempt may have been applied. */
  static TidemarkException ofWrite(Message request, TidemarkException failure, boolean maybe) {
    return maybe && !settles(failure) ? new OutcomeUnknownException(request, failure) : failure;
  }

  /**
   * Reports whether the failure proves that an earlier attempt was not applied, and never will be. That attempt may
   * still be on its way, so only what stays true in every later state counts.
   */
  static boolean settles(TidemarkException failure) {
    if (failure.reason() != Reason.SEQUENCE_CONFLICT) {
      return failure.reason() == Reason.MESSAGE_ID_CONFLICT;
    }
    // Had it been applied, the node would have found it by its id, unless it was trimmed.
    try {
      long expected = Long.parseLong(failure.metadata().get("expected_last_seq_id"));
      return Long.parseLong(failure.metadata().get("last_seq_id")) > expected
          && Long.parseLong(failure.metadata().get("first_seq_id")) <= expected + 1;
    } catch (NumberFormatException e) {
      return false;
    }
  }
}
