import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { root } from "./support.js";

const binary = resolve(root, process.env.TIDEMARK_BINARY ?? "../../bin/tidemark");

/** Runs a program, and returns its output. */
export async function run(program: string, args: string[], cwd = root, env = {}): Promise<string> {
  const options = { cwd, env: { ...process.env, ...env }, timeout: 60_000 };
  const failed = (error: Error & { stdout: string }) => Promise.reject(new Error(error.message + error.stdout));
  return (await promisify(execFile)(program, args, options).catch(failed)).stdout;
}

/** Listens at a port, unless that is in use. */
async function listen(port: number): Promise<Server | undefined> {
  const server = createServer().listen(port, "127.0.0.1").unref();
  try {
    await once(server, "listening");
    return server;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE") throw error;
    return undefined;
  }
}

/**
 * Owns a block of 100 ports by listening on its first one, as testbed/localcluster does. The others must be
 * free too: a program may not know the blocks, and servers may outlive the block's last owner.
 */
async function ownPorts(): Promise<number> {
  for (;;) {
    const first = 20000 + 100 * Math.floor(Math.random() * 120);
    if (!(await listen(first))) continue;
    const others = await Promise.all(Array.from({ length: 99 }, (_, i) => listen(first + 1 + i)));
    for (const server of others) server?.close();
    if (others.every(Boolean)) return first + 10;
  }
}

/** Runs `tidemark dev` with a node, some gateways and any further flags. */
export async function startCluster({ secure = false, gateways = 1, flags = [] as string[] } = {}) {
  const [data, port] = [mkdtempSync(join(tmpdir(), "tidemark-")), await ownPorts()];
  const args = ["dev", "--nodes=1", `--data-dir=${data}`, `--base-port=${port}`, `--secure=${secure}`];
  args.push(`--gateways=${gateways}`, ...flags);
  const dev = spawn(binary, args, { stdio: ["ignore", "pipe", "pipe"] });
  const exited = once(dev, "exit");
  let output = "";
  await new Promise((ready, failed) => {
    dev.stderr.on("data", (text) => (output += text));
    dev.stdout.on("data", (text) => (output += text).includes("Ctrl-C") && ready(undefined));
    exited.then(() => failed(new Error("tidemark dev has ended: " + output)), failed);
  });
  const ca = join(data, "certs/ca.crt");
  const signIn = secure ? [`--ca=${ca}`, `--token-file=${join(data, "certs/admin.token")}`] : [];
  const gateway = (n: number) => `${secure ? "https" : "http"}://127.0.0.1:${port + 10 * n + 5}`;
  return {
    ca,
    gateway: gateway(0),
    gateways: Array.from({ length: gateways }, (_, n) => gateway(n)),
    /** A port that nothing else uses. */
    sparePort: port - 1,
    /** Runs a command of the CLI. */
    cli: (...command: string[]) => run(binary, [...command, `--endpoints=127.0.0.1:${port}`, ...signIn]),
    /** Makes a call at the node, unless that is secure. */
    async call(method: string, request: object, service = "TimelineService"): Promise<unknown> {
      const response = await fetch(`http://127.0.0.1:${port + 2}/tidemark.v1.${service}/${method}`, {
        method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(request),
      });
      if (!response.ok) throw new Error(await response.text());
      return response.json();
    },
    async stop() {
      dev.kill();
      await exited;
      rmSync(data, { recursive: true });
    },
  };
}
