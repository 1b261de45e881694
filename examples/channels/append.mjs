// Does what main.go does, with stock @grpc/grpc-js. That library has no health check, and ignores healthCheckConfig.

import { readFileSync } from "node:fs";
import { env, stdin, stdout } from "node:process";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";

function connect() {
  const headers = new grpc.Metadata();
  headers.set("authorization", "Bearer " + readFileSync(env.TIDEMARK_TOKEN_FILE, "utf8").trim());
  const key = grpc.credentials.createFromMetadataGenerator((_, done) => done(null, headers));
  const trust = grpc.credentials.createSsl(readFileSync(env.TIDEMARK_CA));
  const { TimelineService } = grpc.loadPackageDefinition(loadSync("timeline.proto", { longs: String })).tidemark.v1;
  return new TimelineService("ipv4:" + env.TIDEMARK_ENDPOINTS, grpc.credentials.combineChannelCredentials(trust, key), {
    "grpc.default_authority": env.NODES_NAME,
    "grpc.ssl_target_name_override": env.NODES_NAME,
    "grpc.service_config": readFileSync("tidemark.json", "utf8"),
    "grpc.keepalive_time_ms": 10_000,
    "grpc.keepalive_timeout_ms": 3_000,
    "grpc.max_reconnect_backoff_ms": 1_000,
    "grpc.per_rpc_retry_buffer_size": 8 << 20,
    "grpc.retry_buffer_size": 256 << 20,
  });
}

const timelines = connect();
const append = promisify(timelines.Append).bind(timelines);
const sync = promisify(timelines.Sync).bind(timelines);
for await (const line of createInterface({ input: stdin })) {
  const [command, ...words] = line.split(" ");
  if (command === "append") {
    const reply = await append({ timeline: words[0], messageId: words[1] });
    stdout.write(reply.seqId + "\n");
  } else {
    const have = words.map((timeline) => ({ timeline, afterSeqId: 0 }));
    const reply = await sync({ have, consistency: { local: {} } });
    stdout.write((reply.timelines?.length ?? 0) + "\n");
  }
}
timelines.close();
