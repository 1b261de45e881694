package tidemark.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.standardwebhooks.exceptions.WebhookVerificationException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class WebhooksTest {
  private static final String KEY = "a key of at least twenty-four bytes";
  private static final String BODY = "{\"body\":\"grüß dich \uFFFD\"}"; // the replacement character

  private final Webhooks webhooks = new Webhooks("whsec_" + base64(KEY.getBytes(UTF_8)) + "\r\n");

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Signs as a sender does while it rotates its secret: with another one too. */
  private static Map<String, String> signed(String key, long ageSeconds) throws GeneralSecurityException {
    String time = String.valueOf(Instant.now().getEpochSecond() - ageSeconds);
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"));
    String signature = base64(mac.doFinal(("id." + time + "." + BODY).getBytes(UTF_8)));
    return Map.of("webhook-id", "id", "webhook-timestamp", time, "webhook-signature", "v1,AAAA v1," + signature);
  }

  @Test
  void acceptsSignedBody() throws GeneralSecurityException, WebhookVerificationException {
    assertEquals(BODY, webhooks.verify(BODY.getBytes(UTF_8), signed(KEY, 0)::get));
  }

  @Test
  void refusesOtherKeysAndTimes() throws GeneralSecurityException {
    Map<String, String> none = Map.of();
    for (var headers : List.of(signed("another key", 0), signed(KEY, 600), signed(KEY, -600), none)) {
      assertThrows(WebhookVerificationException.class, () -> webhooks.verify(BODY.getBytes(UTF_8), headers::get));
    }
  }

  @Test
  void refusesOtherBodies() throws GeneralSecurityException {
    Map<String, String> headers = signed(KEY, 0);
    byte[] broken = BODY.replace('\uFFFD', '?').getBytes(UTF_8);
    broken[broken.length - 3] = (byte) 0xff; // a lenient decoder makes the signed text of this
    for (byte[] body : List.of((BODY + " ").getBytes(UTF_8), broken)) {
      assertThrows(WebhookVerificationException.class, () -> webhooks.verify(body, headers::get));
    }
  }

  @Test
  void refusesBadSecrets() {
    for (String secret : List.of("", "whsec_", "whsec_not base64")) {
      assertThrows(IllegalArgumentException.class, () -> new Webhooks(secret));
    }
  }
}
