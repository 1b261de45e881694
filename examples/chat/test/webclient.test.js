// Follows the README of sdk/typescript/examples/web-client on ports of its own. It links the built packages instead of
// installing them: sdk/typescript/test/package.test.ts tests the tarball.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { binary, inRepository, ownPorts, startBrowser } from "./world.js";

const port = await ownPorts();
const site = `127.0.0.1:${port + 50}`;
const read = async (name) => (await readFile(inRepository(`sdk/typescript/examples/web-client/${name}`), "utf8"))
  .replaceAll("127.0.0.1:7405", `127.0.0.1:${port + 5}`)
  .replaceAll("127.0.0.1:5173", site);
const manual = await read("README.md");
const dir = await mkdtemp(join(tmpdir(), "tidemark-web-client-"));
after(() => rm(dir, { recursive: true }));

const wordsOf = (start) => manual.split("\n").find((line) => line.startsWith(start)).split(" ");

/** Runs a server until the test ends, and waits until it prints a text. */
function serve(t, program, args, readyText) {
  const server = spawn(program, args, { cwd: dir });
  const exited = once(server, "exit");
  t.after(() => {
    server.kill();
    return exited;
  });
  return new Promise((resolve, reject) => {
    let output = "";
    const collect = (text) => {
      output += text;
      if (output.includes(readyText)) resolve();
    };
    server.stdout.on("data", collect);
    server.stderr.on("data", collect);
    exited.then(() => reject(new Error(`${program} has exited: ${output}`)), reject);
  });
}

async function followManual(t) {
  await serve(t, binary, [...wordsOf("tidemark dev").slice(1), `--base-port=${port}`], "Ctrl-C");
  execFileSync(binary, [...wordsOf("tidemark participants").slice(1), `--endpoints=127.0.0.1:${port}`]);
  await mkdir(join(dir, "node_modules/@tidemark"), { recursive: true });
  await symlink(inRepository("sdk/typescript"), join(dir, "node_modules/@tidemark/device"));
  for (const name of ["index.html", "main.ts"]) await writeFile(join(dir, name), await read(name));
  await serve(t, inRepository("examples/chat/node_modules/.bin/esbuild"), wordsOf("npx esbuild").slice(2), site);
}

async function open(browser, user) {
  const page = await browser.newPage();
  await page.goto(`http://${site}/?user=${user}`);
  await page.getByText(`${user} is online`).waitFor();
  return page;
}

async function send(page, text) {
  await page.getByLabel("Message").fill(text);
  await page.getByRole("button").click();
}

async function shows(page, ...lines) {
  await page.getByText(lines.at(-1), { exact: true }).waitFor();
  assert.deepEqual(await page.getByRole("listitem").allTextContents(), lines);
}

test("two users chat in the example's web client, also after one was offline", { timeout: 180_000 }, async (t) => {
  const browser = await startBrowser();
  t.after(() => browser.close());
  await followManual(t);
  const alice = await open(browser, "alice");
  const bob = await open(browser, "bob");
  await send(alice, "Lunch?");
  await shows(bob, "alice: Lunch?");

  await bob.context().setOffline(true);
  await bob.getByText("bob is offline").waitFor();
  await send(bob, "Yes!");
  await shows(bob, "alice: Lunch?", "bob: Yes! (queued)");
  await bob.context().setOffline(false);
  await shows(alice, "alice: Lunch?", "bob: Yes!");
  await bob.reload();
  await shows(bob, "alice: Lunch?", "bob: Yes!");
});
