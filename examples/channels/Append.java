import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import tidemark.api.AppendRequest;
import tidemark.api.Consistency;
import tidemark.api.SyncRequest;
import tidemark.api.TimelineServiceGrpc;

/**
 * Does what main.go does, with stock grpc-java. Without io.grpc:grpc-services on the class path, gRPC ignores
 * healthCheckConfig. NODES_DNS is a HOST:PORT whose name resolves to all nodes.
 */
final class Append {
  private static final Timer RECONNECTS = new Timer("reconnects", true);

  private Append() {}

  private static ManagedChannel connect() throws IOException {
    File authority = new File(System.getenv("TIDEMARK_CA"));
    ChannelCredentials trust = TlsChannelCredentials.newBuilder().trustManager(authority).build();
    String key = Files.readString(Path.of(System.getenv("TIDEMARK_TOKEN_FILE"))).strip();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + key);
    String policy = Files.readString(Path.of("tidemark.json"));
    ManagedChannel channel = Grpc.newChannelBuilder("dns:///" + System.getenv("NODES_DNS"), trust)
        .overrideAuthority(System.getenv("NODES_NAME"))
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .defaultServiceConfig(new Gson().fromJson(policy, new TypeToken<Map<String, Object>>() {}))
        .keepAliveTime(10, TimeUnit.SECONDS)
        .keepAliveTimeout(3, TimeUnit.SECONDS)
        .perRpcBufferLimit(8 << 20)
        .retryBufferSize(256 << 20)
        .build();
    // gRPC's pause between reconnections grows to two minutes, and has no setting.
    RECONNECTS.schedule(new TimerTask() {
      @Override
      public void run() {
        if (channel.isShutdown()) {
          cancel();
        } else {
          channel.resetConnectBackoff();
        }
      }
    }, 1000, 1000);
    return channel;
  }

  /** Runs the commands on standard input. */
  public static void main(String[] args) throws IOException {
    var timelines = TimelineServiceGrpc.newBlockingStub(connect());
    Consistency local = Consistency.newBuilder().setLocal(Consistency.Local.getDefaultInstance()).build();
    var lines = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = lines.readLine()) != null; ) {
      String[] words = line.split(" ");
      if (words[0].equals("append")) {
        AppendRequest request = AppendRequest.newBuilder().setTimeline(words[1]).setMessageId(words[2]).build();
        System.out.println(timelines.append(request).getSeqId());
      } else {
        SyncRequest.Builder request = SyncRequest.newBuilder().setConsistency(local);
        for (int i = 1; i < words.length; i++) {
          request.addHaveBuilder().setTimeline(words[i]).setAfterSeqId(0);
        }
        System.out.println(timelines.sync(request.build()).getTimelinesCount());
      }
    }
  }
}
