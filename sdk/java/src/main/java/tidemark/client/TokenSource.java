package tidemark.client;

import java.io.IOException;

/** Gives the client its current API key or JSON Web Token. */
@FunctionalInterface
public interface TokenSource {
  /**
   * Returns the token. The client calls this concurrently, for each attempt of a call and each stream, so keep a token
   * until shortly before it expires. After an exception the client pauses and asks again. A call whose time ends
   * meanwhile fails with {@link Reason#UNAUTHENTICATED}.
   */
  String token() throws IOException;
}
