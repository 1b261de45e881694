package tidemark.client;

import tidemark.api.ChangeAccessRequest;

/** What a backend does to the account of a user. */
final class Users {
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

  /** With "#", the name would be that of a device. */
  private static String checked(String user) {
    if (user == null || user.isEmpty() || user.contains("#")) {
      throw Failures.invalid("user", "must not be empty or contain \"#\"");
    }
    return user;
  }
}
