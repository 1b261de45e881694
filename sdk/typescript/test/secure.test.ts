import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { run, startCluster } from "./cluster.js";

test("both transports sign in at a secure gateway, by a key and by a token of the --jwt flags of dev", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "tidemark-secret-"));
  t.after(() => rmSync(dir, { recursive: true }));
  const secret = crypto.randomUUID();
  writeFileSync(join(dir, "secret"), secret, { mode: 0o600 });
  const flags = [
    "--jwt-issuer=backend", "--jwt-audience=chat", "--jwt-algorithms=HS256,ES256", "--jwt-leeway=0s",
    "--jwt-secret-file=" + join(dir, "secret"), "--jwt-principal-prefix=none",
  ];
  const cluster = await startCluster({ secure: true, flags });
  t.after(cluster.stop);
  // Alice has the key, and Carol the tokens: no token signs in as the holder of a key.
  for (const user of ["alice", "carol"]) {
    await cluster.cli("grant", user, "read,tail,ack,append", "conv/");
    await cluster.cli("grant", user, "read,tail,ack", "inbox/" + user);
  }
  const token = (await cluster.cli("key", "create", "phone", "--principal=alice")).trim();
  // Node takes further authorities only when it starts.
  const env = { NODE_EXTRA_CA_CERTS: cluster.ca, GATEWAY: cluster.gateway, TOKEN: token, SECRET: secret };
  await run(process.execPath, ["build/secure.js"], undefined, env);
});
