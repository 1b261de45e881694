// All services and the tokens of users, against a secure cluster with a search server that the test starts.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHash, generateKeyPairSync, randomBytes, sign } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, PermissionDeniedError, UnauthenticatedError } from "../dist/index.js";

const { publicKey, privateKey } = generateKeyPairSync("ed25519");
const backendKey = `tmk_${randomBytes(32).toString("base64url")}`;
const cleanups = [];
let cluster;
let admin;
let backend;

function tokenOf(sub, sid = "phone", lifetime = 3600) {
  const now = Math.floor(Date.now() / 1000);
  const claims = { iss: "test", aud: "tidemark", sub, sid, iat: now - 7200, exp: now + lifetime };
  const text = [{ alg: "EdDSA" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"));
  return [...text, sign(null, Buffer.from(text.join(".")), privateKey).toString("base64url")].join(".");
}

async function startCluster() {
  const dir = await mkdtemp(join(tmpdir(), "tidemark-"));
  await writeFile(join(dir, "token.pub"), publicKey.export({ type: "spki", format: "pem" }));
  const flags = "dev --nodes=1 --base-port=0 --output=jsonl --secure --search --jwt-issuer=test".split(" ");
  flags.push("--jwt-audience=tidemark", "--jwt-principal-prefix=user:");
  flags.push(`--jwt-keys=${dir}/token.pub`, `--data-dir=${dir}/data`);
  const dev = spawn(process.env.TEST_TIDEMARK_BINARY, flags, { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(dev, "exit");
  cleanups.push(async () => {
    dev.kill();
    await exited;
    await rm(dir, { recursive: true });
  });
  for await (const line of createInterface(dev.stdout)) return JSON.parse(line);
  throw new Error("tidemark dev did not start");
}

/** Returns the address of a server that passes each connection to `accept`. */
async function listen(accept) {
  const server = createServer(accept).listen(0, "127.0.0.1").unref();
  await once(server, "listening");
  return `127.0.0.1:${server.address().port}`;
}

async function newClient(token, options) {
  const tls = { ca: await readFile(cluster.ca_file) };
  const addresses = { endpoints: cluster.endpoints, searchEndpoints: cluster.search_endpoints };
  const client = new Client({ ...addresses, tls, token, timeoutMs: 60_000, stallTimeoutMs: 30_000, ...options });
  cleanups.push(() => client.close());
  return client;
}

before(async () => {
  cluster = await startCluster();
  admin = await newClient((await readFile(cluster.token_file, "utf8")).trim());
  const hash = createHash("sha256").update(backendKey).digest();
  await admin.call("changeAccess", { createKey: { name: "backend", principal: "backend", hash } });
  for (const grant of [
    { subject: "backend", verbs: ["read", "append", "append-as", "recipients"], scope: "conv/" },
    { subject: "backend", verbs: ["sign-out", "erase-user"], scope: "user:" },
    { subject: "role:everyone", verbs: ["read"], scope: "conv/", participants: true },
  ]) {
    await admin.call("changeAccess", { grant });
  }
  backend = await newClient(backendKey);
});

after(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

test("a node's certificate must have the address of the endpoint, or the server name", async () => {
  const ca = await readFile(cluster.ca_file);
  assert.match(cluster.endpoints[0], /^127\.0\.0\.1:/);
  for (const serverName of [undefined, "localhost", "127.0.0.1"]) {
    const client = await newClient(backendKey, { tls: { ca, serverName } });
    assert.equal((await client.call("whoAmI", {})).principal, "backend");
  }
  for (const serverName of ["other.test", "127.0.0.2"]) {
    const refused = new AbortController();
    const client = await newClient(backendKey, { tls: { ca, serverName }, onRetry: (error) => refused.abort(error) });
    await assert.rejects(client.call("whoAmI", {}, { signal: refused.signal }), /does not match certificate/);
  }
});

test("each service answers, although an endpoint is dead", async () => {
  const dead = await listen((socket) => socket.destroy());
  const client = await newClient((await readFile(cluster.token_file, "utf8")).trim(), {
    endpoints: [dead, ...cluster.endpoints],
    searchEndpoints: [dead, ...cluster.search_endpoints],
  });
  assert.ok((await client.call("takeSnapshot", {})).index > 0n);
  assert.equal((await client.call("status", {})).members.length, 1);
  assert.ok((await client.call("can", { principal: "backend", timeline: "conv/1" })).verbs.includes("append"));
  assert.equal((await client.call("getArchiveStatus", {})).runs, 0n);
  assert.deepEqual((await client.call("getPresence", { users: ["bob"] })).users, [{ user: "bob", devices: 0 }]);
  assert.deepEqual(await client.call("eraseIndex", {}), {});
  assert.deepEqual((await client.search("nothing")).hits, []);
});

test("the tokens of users share one connection, and reach no other call", async () => {
  let connections = 0;
  const [host, port] = cluster.endpoints[0].split(":");
  const proxy = await listen((socket) => {
    connections++;
    const node = connect(Number(port), host).on("error", () => socket.destroy());
    socket.on("error", () => node.destroy()).pipe(node).pipe(socket);
  });
  // On a busy machine a handshake may time out, after which the client dials up to three times.
  let allowed = 1;
  const onRetry = (error) => (allowed += error.message.startsWith("not connected") ? 3 : 0);
  const client = await newClient(backendKey, { endpoints: proxy, onRetry });
  await client.whoAmI();
  const check = async (_, n) => {
    assert.equal((await client.whoAmI({ token: tokenOf(`u${n}`) })).principal, `user:u${n}`);
    await assert.rejects(client.whoAmI({ token: tokenOf(`u${n}`, "phone", -3600) }), UnauthenticatedError);
    assert.equal((await client.whoAmI()).principal, "backend");
    await client.append({ timeline: "conv/shared", payload: "x" });
  };
  await Promise.all(Array.from({ length: 20 }, check));
  await assert.rejects(client.get("conv/shared", 1, { token: tokenOf("eve") }), PermissionDeniedError);
  await assert.rejects(client.messages("conv/shared", { token: tokenOf("eve") }).next(), PermissionDeniedError);
  await assert.rejects(client.whoAmI({ token: "x".repeat(1 << 20) }), UnauthenticatedError);
  assert.ok(connections <= allowed, `${connections} connections`);
});

test("a search with a user's token finds only what that user may read", async () => {
  await backend.setParticipants("conv/ann", { add: ["user:ann"] });
  for (const timeline of ["conv/ann", "conv/other"]) await backend.append({ timeline, payload: "spring tide" });
  const find = async (options) => (await backend.search("tide", options)).hits.map((hit) => hit.timeline);
  while ((await find({ prefix: "conv/" })).length < 2) await sleep(50);
  assert.deepEqual(await find({ token: tokenOf("ann") }), ["conv/ann"]);
});

test("a device is signed out, and then its user", async () => {
  await backend.signOut("user:bob", "phone");
  await assert.rejects(backend.whoAmI({ token: tokenOf("bob", "phone") }), UnauthenticatedError);
  assert.deepEqual((await backend.whoAmI({ token: tokenOf("bob", "laptop") })).signedOutDevices, ["phone"]);
  await backend.signOutEverywhere("user:bob");
  await assert.rejects(backend.whoAmI({ token: tokenOf("bob", "laptop") }), UnauthenticatedError);
});

test("a backend erases a user, and nobody outside its scope", async () => {
  await backend.setParticipants("conv/cy", { add: ["user:cy", "user:di"] });
  for (const sender of ["user:cy", "user:di"]) await backend.append({ timeline: "conv/cy", sender, payload: "hello" });
  const erasure = await backend.eraseUser("user:cy");
  assert.deepEqual([erasure.messages, erasure.participations], [1n, 1n]);
  const texts = [String((await backend.get("conv/cy", 1)).payload), String((await backend.get("conv/cy", 2)).payload)];
  assert.deepEqual(texts, ["", "hello"]);
  await assert.rejects(backend.eraseUser("admin"), PermissionDeniedError);
});
