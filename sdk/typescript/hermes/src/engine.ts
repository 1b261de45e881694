// The command line of Hermes has no files, sockets or timers. It prints its calls, and gets the answers at its prompt.

import { spawn } from "node:child_process";
import { EventEmitter, on, once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import { transformSync } from "@swc/core";
import { buildSync } from "esbuild";
import { root } from "../../build/support.js";
import type { SQLiteDatabase } from "../../dist/native/index.js";
import { Folder } from "./folder.js";
import type { Tasks } from "./guest.js";

type Calls = Record<string, (...args: never[]) => unknown>;

function guestSource(): string {
  const { outputFiles } = buildSync({
    absWorkingDir: join(root, "hermes"), entryPoints: ["build/guest.js"], bundle: true, write: false,
    platform: "neutral", format: "iife", mainFields: ["main"], alias: { "node:util": "./build/util.js" },
  });
  // This Hermes has no classes. In an app, Metro rewrites what the engine lacks.
  return transformSync(outputFiles[0]!.text, { isModule: false, jsc: { target: "es5" } }).code;
}

/** Returns a literal in ASCII, which the prompt reads in any locale. */
const literal = (text: string): string =>
  JSON.stringify(text).replace(/[^ -~]/g, (unit) => "\\u" + unit.charCodeAt(0).toString(16).padStart(4, "0"));

function sqliteCalls(folder: Folder): Calls {
  const connections: SQLiteDatabase[] = [];
  return {
    open: async (name: string) => connections.push(await folder.openDatabaseAsync(name)) - 1,
    sql: (id: number, sql: string, parameters: string[]) => connections[id]!.getAllAsync(sql, parameters),
    close: (id: number) => connections[id]!.closeAsync(),
  };
}

function socketCalls(): Calls {
  const sockets = new Map<number, { socket: WebSocket; events: AsyncIterator<unknown[]> }>();
  return {
    dial(id: number, url: string, protocols: string[]) {
      const socket = new WebSocket(url, protocols);
      const all = new EventEmitter();
      for (const type of ["open", "message", "error", "close"]) {
        socket.addEventListener(type, (event) =>
          all.emit("event", { type, data: (event as MessageEvent).data, protocol: socket.protocol }));
      }
      sockets.set(id, { socket, events: on(all, "event") });
    },
    nextEvent: async (id: number) => (await sockets.get(id)!.events.next()).value[0],
    send: (id: number, text: string) => sockets.get(id)!.socket.send(text),
    hangUp: (id: number) => sockets.get(id)!.socket.close(),
  };
}

/** Starts Hermes with guest.ts. It runs one task at a time. */
export function startHermes() {
  const source = guestSource();
  const system = process.platform === "darwin" ? "osx" : "linux64";
  const child = spawn(join(root, `hermes/node_modules/hermes-engine-cli/${system}-bin/hermes`), ["-w"]);
  const folder = new Folder();
  const outcomes = new EventEmitter();
  const fail = (why: unknown) => child.killed || outcomes.emit("error", new Error(`Hermes: ${why}`));
  const enter = (line: string) => child.killed || child.stdin.write(line + "\n");
  const calls: Calls = {
    ...sqliteCalls(folder), ...socketCalls(), fail,
    done: ({ result }: { result: unknown }) => outcomes.emit("done", result),
    sleep: (millis: number) => setTimeout(millis, undefined, { ref: false }),
  };
  child.on("exit", (code, signal) => fail(`exited with ${signal ?? code}`));
  child.stderr.on("data", fail);
  child.stdin.on("error", fail);
  createInterface(child.stdout).on("line", async (line) => {
    const [, call] = /@call (.*)/s.exec(line) ?? [];
    if (!call) return void (/Uncaught|Error/.test(line) && fail(line));
    const { id, name, args } = JSON.parse(call) as { id: number; name: string; args: never[] };
    const outcome = await Promise.resolve().then(() => calls[name]!(...args))
      .then((value) => ({ value }), (error) => ({ error: String(error) }));
    enter(`answer(${literal(JSON.stringify({ id, ...outcome }))})`);
  });
  enter(`void globalThis.eval(${literal(source)})`);
  return {
    async run<T extends keyof Tasks>(task: T, argument: Parameters<Tasks[T]>[0]): Promise<unknown> {
      enter(`start(${literal(JSON.stringify({ task, argument }))}); answer("{}")`);
      return (await once(outcomes, "done", { signal: AbortSignal.timeout(120_000) }))[0];
    },
    stop(): void {
      child.kill();
      folder.remove();
    },
  };
}
