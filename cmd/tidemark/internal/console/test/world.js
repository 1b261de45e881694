// The cluster that the tests share: three nodes with certificates, search, and `tidemark console`.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { get, request } from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { chromium } from "playwright-core";

const binary = resolve(process.env.TIDEMARK_BINARY ?? fileURLToPath(new URL("../../../../../bin/tidemark", import.meta.url)));

export const patience = 90_000;

/** The test answers for this provider in the browser. */
export const issuer = "https://id.example.com";

/** Returns the first result of a check that does not throw. */
export async function eventually(check) {
  for (const end = Date.now() + patience; ; await new Promise((resolve) => setTimeout(resolve, 100))) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

/** Owns a block of 100 ports by listening on its first one, as testbed/localcluster does. */
async function ownPorts() {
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

export class World {
  #stops = [];

  /** Runs a command until the world stops. It returns the lines that it prints up to one that matches. */
  async spawn(args, last) {
    const child = spawn(binary, args, { cwd: this.dir, stdio: ["ignore", "pipe", last ? "inherit" : "ignore"] });
    const [exited, lines] = [once(child, "exit"), []];
    this.#stops.push(() => (child.kill(), exited));
    if (!last) return lines;
    for await (const line of createInterface(child.stdout)) if (lines.push(line) && last.test(line)) break;
    if (!last.test(lines.at(-1) ?? "")) throw new Error(`tidemark ${args[0]} has ended`);
    child.stdout.resume();
    return lines;
  }

  /** Returns the directory that the world works in, and removes when it stops. */
  async directory() {
    if (!this.dir) {
      this.dir = await mkdtemp(join(tmpdir(), "tidemark-console-"));
      this.#stops.push(() => rm(this.dir, { recursive: true }));
    }
    return this.dir;
  }

  /** The arguments are more for `tidemark dev`, such as `--gateways=2`. */
  async start(...args) {
    await this.directory();
    this.port = await ownPorts();
    const dev = ["dev", "--secure", `--data-dir=${this.dir}`, `--base-port=${this.port}`];
    this.printed = await this.spawn([...dev, ...args], /^Ctrl-C/);
    const rows = this.printed.map((line) => line.split(/\s+/));
    this.nodes = rows.filter(([name]) => /^n\d$/.test(name))
      .map(([name, address, url, , , pid]) => ({ name, address, url, pid: Number(pid) }));
    this.gateway = rows.find(([name]) => name === "g1")?.[1];
    this.ca = join(this.dir, "certs/ca.crt");
    this.admin = (await readFile(join(this.dir, "certs/admin.token"), "utf8")).trim();
    this.searchURLs = [7, 17].map((offset) => `http://127.0.0.1:${this.port + offset}`);
    const [line] = await this.spawn([
      "console", "--port=0", `--ca=${this.ca}`, `--nodes=${this.nodes.map((node) => node.url)}`,
      `--search-url=${this.searchURLs}`, `--oidc-issuer=${issuer}`, "--oidc-client-id=console",
      "--trace-url=https://traces.example.com/search?index={log_index}&from={from}&to={to}",
    ], /^The console is at/);
    this.url = line.split(" ").at(-1);
  }

  /** Starts a search server for each prefix. */
  startSearch(...prefixes) {
    return Promise.all(prefixes.map((prefix, i) => this.spawn([
      "search", "serve", `--endpoints=${this.nodes.map((node) => node.address)}`, `--ca=${this.ca}`,
      "--token-file=certs/admin.token", `--index-dir=index${i}`, `--prefix=${prefix}`,
      `--search-listen=${new URL(this.searchURLs[i]).host}`, `--origins=${new URL(this.url).origin}`,
      `--search-admin-listen=127.0.0.1:${this.port + 9 + 10 * i}`,
    ])));
  }

  async stop() {
    for (const stop of this.#stops.reverse()) await stop();
  }

  /** Runs a command of the CLI as the admin, and returns its output. */
  async cli(...args) {
    const all = [...args, `--endpoints=${this.nodes.map((node) => node.address)}`, `--ca=${this.ca}`, "--timeout=90s"];
    return (await promisify(execFile)(binary, all, { env: { ...process.env, TIDEMARK_TOKEN: this.admin } })).stdout;
  }

  /** Makes a call as the admin, at the first node by default. */
  async call(method, request = {}, server = new URL("/nodes/0", this.url)) {
    const response = await fetch(`${server}/tidemark.v1.${method}`, {
      method: "POST", body: JSON.stringify(request),
      headers: { "Content-Type": "application/json", Authorization: "Bearer " + this.admin },
    });
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }

  /** Returns the HTTP status of an address with TLS, as the admin: by POST if there is a body, and else by GET. */
  async status(url, body) {
    const headers = { "Content-Type": "application/json", Authorization: "Bearer " + this.admin };
    const sent = request(url, { method: body ? "POST" : "GET", ca: await readFile(this.ca), headers, agent: false });
    const [response] = await once(sent.end(JSON.stringify(body)), "response");
    return response.resume().statusCode;
  }

  async keyOf(principal) {
    return /tmk_[\w-]+/.exec(await this.cli("key", "create", principal, `--principal=${principal}`))[0];
  }

  /** Connects a device by events. `heard` returns all that it has got, and `stall` has it read no more. */
  async device(key, device, timeline) {
    const url = `${this.gateway}/v1/timelines/${timeline}/events?device=${device}&app_version=2.4.1`;
    const request = get(url, { ca: await readFile(this.ca), headers: { Authorization: "Bearer " + key } });
    this.#stops.push(() => request.destroy());
    const [response] = await once(request, "response");
    let heard = "";
    response.on("data", (text) => (heard += text)).on("error", () => {});
    return { heard: () => heard, stall: () => response.pause(), leave: () => request.destroy() };
  }

  /** Runs command lines as the console shows them, in the directory with the certificates. It waits for no node. */
  async paste(lines) {
    for (const [, ...args] of lines.map((line) => line.split(" "))) {
      if (args[0] === "serve") await this.spawn([...args, "--disk-reserve=64MiB"]);
      else await promisify(execFile)(binary, args, { cwd: this.dir });
    }
  }
}

/** Starts the browser that CHROMIUM names, or the one on the PATH. */
export function startBrowser() {
  const names = ["chromium", "chromium-browser", "google-chrome"];
  const paths = process.env.PATH.split(delimiter).flatMap((dir) => names.map((name) => join(dir, name)));
  const executablePath = process.env.CHROMIUM ?? paths.find(existsSync);
  if (!executablePath) throw new Error("found no Chromium: install it, or set CHROMIUM to its path");
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
}
