// The cluster and the browser that the tests share.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { chromium } from "playwright-core";

/** Returns a path within the repository. */
export const inRepository = (path) => fileURLToPath(new URL("../../../" + path, import.meta.url));

/** The path of the tidemark program. */
export const binary = process.env.TEST_TIDEMARK_BINARY ?? inRepository("bin/tidemark");

/** Owns a block of 100 ports by listening on its first one, as testbed/localcluster does. */
export async function ownPorts() {
  for (;;) {
    const first = 20000 + 100 * Math.floor(Math.random() * 120);
    try {
      await once(createServer().listen(first, "127.0.0.1").unref(), "listening");
      return first + 10;
    } catch (error) {
      if (error.code !== "EADDRINUSE") throw error;
    }
  }
}

/** Runs `tidemark dev --chat` with any further flags. */
export async function startCluster(...flags) {
  const dir = await mkdtemp(join(tmpdir(), "tidemark-chat-"));
  const args = ["dev", "--chat", "--data-dir", dir, "--base-port", String(await ownPorts()), ...flags];
  const dev = spawn(binary, args, { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(dev, "exit");
  const [nodes, gateways] = [[], []];
  const env = { ...process.env };
  let url;
  for await (const line of createInterface(dev.stdout)) {
    const [name, address, ...rest] = line.split(/\s+/);
    if (/^[ng]\d$/.test(name)) (name[0] === "n" ? nodes : gateways).push({ name, address, pid: Number(rest.at(-1)) });
    if (name === "export") for (const [, key, value] of line.matchAll(/(\w+)="?([^" ]+)/g)) env[key] = value;
    if ((url = /^The chat is at (\S+)/.exec(line)?.[1])) break;
  }
  if (!url) throw new Error("tidemark dev has ended before the chat was served");
  dev.stdout.resume();
  /** Runs a command as the admin. */
  const run = (...command) => promisify(execFile)(binary, command, { env });
  return {
    url, gateways, nodes, dir, run, env,
    async leader() {
      const { stdout } = await run("status", "-o", "json");
      return nodes.find((node) => node.name === /"leader_id": ?"(\w+)"/.exec(stdout)[1]);
    },
    async stop() {
      dev.kill();
      await exited;
      await rm(dir, { recursive: true });
    },
  };
}

/** Starts the browser that CHROMIUM names, or the one on the PATH. */
export function startBrowser() {
  const names = ["chromium", "chromium-browser", "google-chrome"];
  const paths = process.env.PATH.split(delimiter).flatMap((dir) => names.map((name) => join(dir, name)));
  const executablePath = process.env.CHROMIUM ?? paths.find(existsSync);
  if (!executablePath) throw new Error("found no Chromium: install it, or set CHROMIUM to its path");
  // No name beyond this machine resolves, so the browser reaches no real push service.
  const offline = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost";
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic", offline] });
}
