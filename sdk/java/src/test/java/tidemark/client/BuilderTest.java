package tidemark.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static tidemark.client.FakeCluster.assertFails;

import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tidemark.api.AppendRequest;
import tidemark.api.GetRequest;

class BuilderTest {
  @RegisterExtension
  final FakeCluster cluster = new FakeCluster();

  @Test
  void refusesBadOptions() {
    assertThrows(IllegalArgumentException.class, TidemarkClient::builder);
    for (String endpoint : List.of("", "host", "a:1,b:2", "https://host:7400", "host:7400 ")) {
      assertThrows(IllegalArgumentException.class, () -> TidemarkClient.builder(endpoint), endpoint);
    }
    var builder = TidemarkClient.builder("[::1]:7400", "node-1.chat.svc:7400");
    assertThrows(IllegalArgumentException.class, () -> builder.timeout(Duration.ZERO));
  }

  @Test
  void sendsNoTokenWithoutEncryption() {
    var builder = TidemarkClient.builder(cluster.endpoints).token("key");
    assertThrows(IllegalStateException.class, builder::build);
    assertThrows(IllegalArgumentException.class, () -> builder.tls(InsecureChannelCredentials.create()));
  }

  @Test
  void badTokenEndsTheCallAndIsNotQuoted() {
    List<TokenSource> sources = List.of(() -> "secret\n", () -> null);
    for (TokenSource source : sources) {
      var builder = TidemarkClient.builder(cluster.endpoints[0]).tls(TlsChannelCredentials.create());
      try (TidemarkClient client = builder.tokenSource(source).build()) {
        assertFails(Reason.UNAUTHENTICATED, () -> client.append(AppendRequest.getDefaultInstance()));
        var failure = assertFails(Reason.UNAUTHENTICATED, () -> client.get(GetRequest.getDefaultInstance()));
        assertFalse(failure.getMessage().contains("secret"));
      }
    }
  }

  @Test
  void failingTokenSourceIsAskedAgainUntilTheTimeout() {
    var asked = new AtomicInteger();
    var builder = TidemarkClient.builder(cluster.endpoints[0]).tls(TlsChannelCredentials.create());
    builder.timeout(Duration.ofSeconds(1)).tokenSource(() -> {
      asked.incrementAndGet();
      throw new IOException("the provider is down");
    });
    try (TidemarkClient client = builder.build(); Tail tail = client.tail()) {
      assertFails(Reason.UNAUTHENTICATED, () -> client.get(GetRequest.getDefaultInstance()));
      assertFails(Reason.UNAUTHENTICATED, () -> client.append(AppendRequest.getDefaultInstance()));
      for (int before = asked.get(); asked.get() < before + 3; ) {
        assertFalse(tail.poll(Duration.ofMillis(100)).isPresent());
      }
    }
  }
}
