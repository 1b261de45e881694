package tidemark.client;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Verifies the requests of hooks, which are signed by the Standard Webhooks specification. It is thread-safe. */
public final class Webhooks {
  private final Webhook verifier;

  /**
   * Takes one line of the hook's secret file: {@code whsec_} and base64.
   *
   * @throws IllegalArgumentException if it is not such a line
   */
  public Webhooks(String secret) {
    try {
      verifier = new Webhook(secret.strip());
    } catch (EmptyWebhookSecretException | IllegalArgumentException e) {
      // Without the cause, which quotes a part of the secret.
      throw new IllegalArgumentException("the secret must be one line of whsec_ and base64");
    }
  }

  /**
   * Returns the body as text, if it was signed with the secret, at a time within five minutes of now.
   *
   * @param body the bytes as they were received, before any parser has seen them
   * @param header returns the value of a header, or null: for example {@code request::getHeader}
   * @throws WebhookVerificationException if the request must be refused
   */
  public String verify(byte[] body, UnaryOperator<String> header) throws WebhookVerificationException {
    String text;
    try {
      text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
    } catch (CharacterCodingException e) {
      throw new WebhookVerificationException("the body is not UTF-8");
    }
    Map<String, List<String>> headers = new HashMap<>();
    for (String name : List.of("webhook-id", "webhook-timestamp", "webhook-signature")) {
      String value = header.apply(name);
      if (value == null) {
        throw new WebhookVerificationException("the request has no header " + name);
      }
      headers.put(name, List.of(value));
    }
    verifier.verify(text, headers);
    return text;
  }
}
