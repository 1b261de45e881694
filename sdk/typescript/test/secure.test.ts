import { test } from "node:test";
import { run, startCluster } from "./cluster.js";

test("both transports sign in at a secure gateway", async (t) => {
  const cluster = await startCluster({ secure: true });
  t.after(cluster.stop);
  await cluster.cli("grant", "alice", "read,tail,ack,append", "conv/");
  await cluster.cli("grant", "alice", "read,tail,ack", "inbox/alice");
  const token = (await cluster.cli("key", "create", "phone", "--principal=alice")).trim();
  // Node takes further authorities only when it starts.
  const env = { NODE_EXTRA_CA_CERTS: cluster.ca, GATEWAY: cluster.gateway, TOKEN: token };
  await run(process.execPath, ["build/secure.js"], undefined, env);
});
