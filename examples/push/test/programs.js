// The programs of docs/build/push.md and docs/build/before-append.md, beside a cluster of the chat.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { inRepository } from "../../chat/test/world.js";
import { startService } from "./service.js";

/** Runs Node until a line of its output says that it listens. Returns the function that stops it. */
async function startNode(args, options) {
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"], ...options });
  const exited = once(child, "exit");
  for await (const line of createInterface(child.stdout)) {
    if (line.includes("listens")) return () => (child.kill(), exited);
  }
  throw new Error(`${args[0]} has ended`);
}

/** Starts the push server for a secure cluster, with the grant of its page, and a service that it may call. */
export async function startPush(cluster, port) {
  const file = (name) => join(cluster.dir, name);
  const service = await startService(cluster.dir);
  const page = await readFile(inRepository("docs/build/push.md"), "utf8");
  await cluster.run(.../^tidemark (grant .*)$/m.exec(page)[1].split(" "));
  const key = await cluster.run(.../tidemark (key create .*) > push.key/.exec(page)[1].split(" "));
  await writeFile(file("push.key"), key.stdout);
  const authorities = await Promise.all([file("certs/ca.crt"), service.certFile].map((path) => readFile(path)));
  await writeFile(file("trusted.crt"), authorities.join("\n"));
  const node = new URL("https://" + cluster.nodes[0].address);
  node.port = Number(node.port) + 2;
  const stop = await startNode([
    inRepository("examples/push/src/main.js"), "--port", String(port), "--secret-file", "hooks.secret",
    "--subject", "mailto:ops@example.com", "--cluster", node.origin, "--token-file", "push.key",
    "--push-hosts", service.host,
  ], { cwd: cluster.dir, env: { ...process.env, NODE_EXTRA_CA_CERTS: file("trusted.crt") } }).catch((error) => {
    service.stop();
    throw error;
  });
  const { publicKey } = JSON.parse(await readFile(file("vapid.json")));
  return { service, publicKey, stop: () => (service.stop(), stop()) };
}

/** Starts the backend that docs/build/before-append.md shows. Returns the function that stops it. */
export async function startModerator(cluster, port) {
  const source = /```js\n(.*?)```/s.exec(await readFile(inRepository("docs/build/before-append.md"), "utf8"))[1]
    .replace('"check.secret"', JSON.stringify(join(cluster.dir, "hooks.secret")))
    .replace('8081, "127.0.0.1"', `${port}, "127.0.0.1", () => console.log("it listens")`);
  return startNode(["--input-type=module", "--eval", source], { cwd: inRepository("examples/push") });
}
