package tidemark.client;

import java.io.IOException;

/** Gives the client its current API key or JSON Web Token. */
@FunctionalInterface
public interface TokenSource {
  /**
   * Returns the token. The client calls this concurrently, for each attempt of a call and each stream, so keep a token
   * until shortly before it expires. An exception ends the call with {@link Reason#UNAUTHENTICATED}.
   */
  String token() throws IOException;
}
