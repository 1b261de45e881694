import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { root } from "../../build/support.js";
import type { SQLiteDatabase, SQLiteModule } from "../../dist/native/index.js";

/** Folder stands in for expo-sqlite, with real files. Each connection is a process. */
export class Folder implements SQLiteModule {
  readonly path = mkdtempSync(join(tmpdir(), "tidemark-sqlite-"));
  /** A write beyond this offset of any file fails. */
  maxFileBytes?: number;
  /** A connection is killed when it gets this statement. */
  killAt?: string;
  readonly #children: ChildProcess[] = [];

  async openDatabaseAsync(name: string): Promise<SQLiteDatabase> {
    const args = ["-S", join(root, "hermes/connection.py"), join(this.path, name)];
    const child = spawn("python3", args, { stdio: ["pipe", "pipe", "inherit"] });
    this.#children.push(child);
    const exited = once(child, "exit");
    const answers = createInterface(child.stdout)[Symbol.asyncIterator]();
    const call = async (sql: string, parameters: string[]): Promise<unknown[]> => {
      if (sql === this.killAt) child.kill("SIGKILL");
      if (!child.killed) child.stdin.write(JSON.stringify({ sql, parameters, maxFileBytes: this.maxFileBytes }) + "\n");
      const { done, value } = await answers.next();
      if (done) throw new Error(`the connection has ended: ${await exited}`);
      const { rows, error } = JSON.parse(value);
      if (error) throw new Error(error);
      return rows;
    };
    const closeAsync = async (): Promise<void> => {
      child.stdin.end();
      await exited;
    };
    await call("", []); // waits until the process has started
    return { execAsync: async (sql) => void (await call(sql, [])), runAsync: call, getAllAsync: call, closeAsync };
  }

  /** Returns the bytes of all files, as a backup would copy them. */
  bytes(): Buffer {
    return Buffer.concat(readdirSync(this.path).map((name) => readFileSync(join(this.path, name))));
  }

  remove(): void {
    for (const child of this.#children) child.kill();
    rmSync(this.path, { recursive: true });
  }
}
