package tidemark.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Objects;

/** A real node with TLS and a search server, from TEST_TIDEMARK_BINARY. It accepts the tokens of {@link #token}. */
final class SecureCluster {
  private final KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
  private final Process dev;
  private final JsonObject ready;

  SecureCluster(Path dir) throws GeneralSecurityException, IOException {
    String encoded = Base64.getEncoder().encodeToString(keys.getPublic().getEncoded());
    Path pem = Files.writeString(
        dir.resolve("token.pub"), "-----BEGIN PUBLIC KEY-----\n" + encoded + "\n-----END PUBLIC KEY-----\n");
    dev = new ProcessBuilder(System.getenv("TEST_TIDEMARK_BINARY"), "dev", "--nodes=1", "--base-port=0",
        "--output=jsonl", "--secure", "--search", "--data-dir=" + dir.resolve("data"), "--jwt-keys=" + pem,
        "--jwt-issuer=test", "--jwt-audience=tidemark", "--jwt-principal-prefix=user:")
        .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String line = Objects.requireNonNull(dev.inputReader().readLine(), "tidemark dev did not start");
    ready = JsonParser.parseString(line).getAsJsonObject();
  }

  String adminKey() throws IOException {
    return Files.readString(Path.of(ready.get("token_file").getAsString())).strip();
  }

  /** Begins a client that leaves no node for its silence, however busy the machine is. */
  TidemarkClient.Builder builder(String token) throws IOException {
    return TidemarkClient.builder(addresses("endpoints")).searchEndpoints(addresses("search_endpoints"))
        .tls(Path.of(ready.get("ca_file").getAsString())).token(token)
        .timeout(Duration.ofMinutes(1)).stallTimeout(Duration.ofMinutes(1));
  }

  private String[] addresses(String key) {
    return ready.getAsJsonArray(key).asList().stream().map(JsonElement::getAsString).toArray(String[]::new);
  }

  /** Returns a token of a device of user:NAME that expires after the seconds. */
  String token(String name, String device, int seconds) {
    long now = Instant.now().getEpochSecond();
    String claims = "{\"iss\":\"test\",\"aud\":\"tidemark\",\"sub\":\"" + name + "\",\"sid\":\"" + device
        + "\",\"iat\":" + (now - 7200) + ",\"exp\":" + (now + seconds) + "}";
    String text = base64("{\"alg\":\"EdDSA\"}".getBytes(UTF_8)) + "." + base64(claims.getBytes(UTF_8));
    try {
      Signature signature = Signature.getInstance("Ed25519");
      signature.initSign(keys.getPrivate());
      signature.update(text.getBytes(UTF_8));
      return text + "." + base64(signature.sign());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  void stop() throws InterruptedException {
    dev.destroy();
    dev.waitFor();
  }
}
