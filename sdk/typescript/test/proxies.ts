import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { Log, root } from "./support.js";

interface Path {
  /** Requests go to these in turn. */
  gateways: string[];
}

/**
 * Starts a proxy with the limits that a device meets on its way: nginx takes lines of 8 KB, and a browser has six
 * connections to a host. It logs each request as "METHOD PATH STATUS".
 */
export async function startProxy(t: TestContext, { gateways }: Path) {
  const requests = new Log<string>();
  const waiting: (() => void)[] = [];
  let free = 6;
  let turn = 0;
  const pass = (from: IncomingMessage, to: ServerResponse) => {
    const line = `${from.method} ${from.url!.split("?")[0]}`;
    if (from.url!.length > 8192) return void to.writeHead(414).end("<html>Request-URI Too Large</html>");
    const { method, headers } = from;
    const onward = request(gateways[turn++ % gateways.length] + from.url!, { method, headers, agent: false });
    onward.on("response", (answer) => {
      requests.add(`${line} ${answer.statusCode}`);
      answer.on("error", () => to.destroy()).pipe(to.writeHead(answer.statusCode!, answer.headers));
    });
    from.pipe(onward.on("error", () => to.destroy()));
    to.on("close", () => onward.destroy());
  };
  const next = () => free > 0 && waiting.shift()?.();
  const server = createServer({ maxHeaderSize: 1 << 20 }, (from, to) => {
    waiting.push(() => {
      if (to.destroyed) return next();
      free--;
      to.on("close", () => {
        free++;
        next();
      });
      pass(from, to);
    });
    next();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

export const hasNginx = !spawnSync("nginx", ["-v"]).error;

/** Runs nginx with the configuration of docs/operate/proxies.md, and returns the address of its gateways. */
export async function startNginx(t: TestContext, gateways: string[], port: number): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), "tidemark-nginx-"));
  const hosts = gateways.map((gateway) => new URL(gateway).host);
  const documented = /```nginx\n(.*?)```/s.exec(readFileSync(join(root, "../../docs/operate/proxies.md"), "utf8"))![1]!
    .replace("127.0.0.1:7405", hosts[0]!).replace("127.0.0.1:7415", hosts[1]!).replace(":8080", ":" + port);
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
  const main = "daemon off; master_process off; pid pid; error_log stderr info; events {}";
  writeFileSync(join(dir, "nginx.conf"), `${main} http { access_log off; ${folders.join(" ")} ${documented} }`);
  const args = ["-p", dir, "-e", "stderr", "-c", "nginx.conf"];
  const nginx = spawn("nginx", args, { stdio: ["ignore", "ignore", "pipe"] });
  const exited = once(nginx, "exit");
  t.after(async () => {
    nginx.kill();
    await exited;
    rmSync(dir, { recursive: true });
  });
  const log = new Log<string>();
  nginx.stderr.setEncoding("utf8").on("data", log.add);
  await log.find((text) => text.includes("nginx/")); // a device tries again until it listens
  return `http://127.0.0.1:${port}/tidemark`;
}
