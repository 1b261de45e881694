package tidemark.client;

import java.time.Instant;
import tidemark.api.ChangeAccessRequest;
import tidemark.api.EraseUserRequest;
import tidemark.api.GetUserErasureRequest;
import tidemark.api.TimelineServiceGrpc;
import tidemark.api.UserErasure;
import tidemark.api.UserErasureState;

/** What a backend does to the account of a user. */
final class Users {
  private static final long FIRST_PAUSE_MILLIS = 50;
  private static final long MAX_PAUSE_MILLIS = 1000;

  private Users() {
  }

  static ChangeAccessRequest signOut(String user, String device) {
    if (device == null || device.isEmpty()) {
      throw Failures.invalid("device", "must not be empty");
    }
    return ChangeAccessRequest.newBuilder().setRevokePrincipal(checked(user) + "#" + device).build();
  }

  static ChangeAccessRequest signOutEverywhere(String user) {
    return ChangeAccessRequest.newBuilder().setRevokePrincipal(checked(user)).build();
  }

  /** Starts the job, or finds the one that runs, and returns it when it is done. */
  static UserErasure erase(TidemarkClient client, String user) {
    var start = EraseUserRequest.newBuilder().setUser(checked(user)).build();
    var poll = GetUserErasureRequest.newBuilder().setUser(user).build();
    UserErasure erasure = client.call(TimelineServiceGrpc.getEraseUserMethod(), start).getErasure();
    Instant started = startOf(erasure);
    try {
      long pause = FIRST_PAUSE_MILLIS;
      while (erasure.getState() == UserErasureState.USER_ERASURE_STATE_RUNNING) {
        Thread.sleep(pause);
        pause = Math.min(2 * pause, MAX_PAUSE_MILLIS);
        erasure = client.call(TimelineServiceGrpc.getGetUserErasureMethod(), poll).getErasure();
      }
    } catch (InterruptedException e) {
      throw new OutcomeUnknownException(start, Failures.interrupted());
    } catch (TidemarkException e) {
      throw new OutcomeUnknownException(start, e); // any other exception would say that nothing has changed
    }
    if (startOf(erasure).isBefore(started)) {
      // The end of an earlier job says nothing of what the user has written since.
      erasure = UserErasure.getDefaultInstance();
    }
    return switch (erasure.getState()) {
      case USER_ERASURE_STATE_DONE -> erasure;
      case USER_ERASURE_STATE_INCOMPLETE -> throw new TidemarkException(Reason.ARCHIVE_DAMAGED,
          "the user is erased, but not in damaged objects of the archive: " + erasure.getDamage());
      default -> throw new OutcomeUnknownException(
          start, new TidemarkException(Reason.UNRECOGNIZED, "the cluster has lost the job, as after a restore"));
    };
  }

  private static Instant startOf(UserErasure erasure) {
    return Instant.ofEpochSecond(erasure.getStartedAt().getSeconds(), erasure.getStartedAt().getNanos());
  }

  /** With "#", the name would be that of a device. */
  private static String checked(String user) {
    if (user == null || user.isEmpty() || user.contains("#")) {
      throw Failures.invalid("user", "must not be empty or contain \"#\"");
    }
    return user;
  }
}
