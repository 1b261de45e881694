package tidemark.client;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** Why a call failed. docs/errors.md describes each reason that a node gives, and its metadata. */
public enum Reason {
  INVALID_ARGUMENT(Verdict.FINAL),
  MESSAGE_ID_CONFLICT(Verdict.FINAL),
  SEQUENCE_CONFLICT(Verdict.FINAL),
  RECIPIENTS_CONFLICT(Verdict.FINAL),
  BATCH_ABORTED(Verdict.FINAL),
  TIMELINE_NOT_FOUND(Verdict.FINAL),
  MESSAGE_NOT_FOUND(Verdict.FINAL),
  REVISION_CONFLICT(Verdict.FINAL),
  REDACTED(Verdict.FINAL),
  PLACE_PASSED(Verdict.FINAL),
  CHANGES_TRIMMED(Verdict.FINAL),
  LOG_TRIMMED(Verdict.FINAL),
  HISTORY_CHANGED(Verdict.FINAL),
  DIVERGED(Verdict.FINAL),
  MEMBER_EXISTS(Verdict.FINAL),
  MEMBER_NOT_FOUND(Verdict.FINAL),
  MEMBER_NOT_READY(Verdict.FINAL),
  MEMBERSHIP_UNSAFE(Verdict.FINAL),
  UNAUTHENTICATED(Verdict.FINAL),
  PERMISSION_DENIED(Verdict.FINAL),
  LAST_ADMIN(Verdict.FINAL),
  ACCESS_RECORD_NOT_FOUND(Verdict.FINAL),
  KEY_EXISTS(Verdict.FINAL),
  UPGRADE_INCOMPLETE(Verdict.FINAL),
  ARCHIVE_DAMAGED(Verdict.FINAL),

  CREDENTIALS_ENDED(Verdict.NOT_APPLIED),
  NOT_LEADER(Verdict.NOT_APPLIED),
  NO_LEADER(Verdict.NOT_APPLIED),
  OVERLOADED(Verdict.NOT_APPLIED),
  STOPPING(Verdict.NOT_APPLIED),
  STALE(Verdict.NOT_APPLIED),
  NOT_CAUGHT_UP(Verdict.NOT_APPLIED),
  DEADLINE_EXCEEDED(Verdict.NOT_APPLIED),
  CANCELLED(Verdict.NOT_APPLIED),
  CORRUPT(Verdict.NOT_APPLIED),
  NEWER_FORMAT(Verdict.NOT_APPLIED),
  DATA_LOST(Verdict.NOT_APPLIED),
  ROLLED_BACK(Verdict.NOT_APPLIED),
  FOREIGN_DATA(Verdict.NOT_APPLIED),
  DISK_FULL(Verdict.NOT_APPLIED),
  ARCHIVE_UNAVAILABLE(Verdict.NOT_APPLIED),
  WITHHELD(Verdict.NOT_APPLIED),

  OUTCOME_UNKNOWN(Verdict.UNKNOWN),
  INTERNAL(Verdict.UNKNOWN),

  /** Given by the SDK: no node has answered. */
  UNREACHABLE(Verdict.UNKNOWN),
  /** Given by the SDK: the client is closed. */
  CLIENT_CLOSED(Verdict.FINAL),
  /** Given by the SDK: a proxy, gRPC or a newer node has refused the call, for no reason that this version knows. */
  UNRECOGNIZED(Verdict.FINAL);

  /** What one failed attempt says about a write. */
  enum Verdict {
    /** Nothing was changed, and a retry would fail again. */
    FINAL,
    /** Nothing was changed, and a retry may succeed. */
    NOT_APPLIED,
    /** The write may have been applied. */
    UNKNOWN
  }

  private static final Map<String, Reason> BY_NAME =
      Arrays.stream(values()).collect(Collectors.toMap(Reason::name, reason -> reason));

  private final Verdict verdict;

  Reason(Verdict verdict) {
    this.verdict = verdict;
  }

  Verdict verdict() {
    return verdict;
  }

  /** Returns the reason with the name, or null. */
  static Reason named(String name) {
    return BY_NAME.get(name);
  }
}
