// Follows docs/start/react.md outside the checkout, and changes only its ports. It installs the latest commit, and
// needs the npm registry.

import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { inRepository, ownPorts, startBrowser } from "../../chat/test/world.js";

const port = await ownPorts();
const ports = { 7405: port + 5, 5173: port + 50 };
const manual = (await readFile(inRepository("docs/start/react.md"), "utf8")).replace(/7405|5173/g, (p) => ports[p]);
const blocks = /(?:Replace `(?<file>\S+)`:\s+<!--.*?-->\n)?```(?<language>\w+)\n(?<text>.*?)\n```/gs;
const steps = Array.from(manual.matchAll(blocks), (match) => match.groups);
const linesOf = (wanted) => steps.filter(wanted).flatMap((step) => step.text.split("\n"));

const home = await mkdtemp(join(tmpdir(), "tidemark-react-"));
const bin = join(home, "bin");
const env = { ...process.env, BINDIR: bin, PATH: bin + delimiter + process.env.PATH, MAKEFLAGS: "", NO_COLOR: "1" };
const run = (command, cwd) => promisify(execFile)("sh", ["-c", command], { cwd, env });
const cleanups = [() => rm(home, { recursive: true })];
after(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

/** Runs a server until the tests end, and waits until it prints a text. */
function serve(command, cwd, readyText) {
  const server = spawn("sh", ["-c", command], { cwd, env, detached: true });
  const closed = once(server, "close");
  cleanups.push(() => {
    if (server.exitCode === null) process.kill(-server.pid);
    return closed;
  });
  return new Promise((resolve, reject) => {
    let output = "";
    const collect = (text) => {
      output += text;
      if (output.includes(readyText)) resolve();
    };
    server.stdout.on("data", collect);
    server.stderr.on("data", collect);
    closed.then(() => reject(new Error(`${command} has exited: ${output}`)), reject);
  });
}

async function followManual() {
  await promisify(execFile)("git", ["clone", "--quiet", inRepository(""), join(home, "tidemark")]);
  let cwd = home;
  for (const { file, language, text } of steps) {
    if (file) await writeFile(join(cwd, file), text);
    for (const command of language === "sh" ? text.split("\n") : []) {
      if (command.startsWith("cd ")) cwd = join(cwd, command.slice("cd ".length));
      else if (command.startsWith("tidemark dev")) await serve(`${command} --base-port ${port}`, cwd, "Ctrl-C");
      else if (command === "npm run dev") await serve(command, cwd, "Local:");
      else await run(command, cwd);
    }
  }
  return cwd;
}

async function open(browser, user, errors) {
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  page.on("pageerror", (error) => errors.push(error));
  await page.goto(new RegExp(`<(http:\\S+=${user})>`).exec(manual)[1]);
  await page.getByRole("status").getByText(/^online/).waitFor();
  return page;
}

async function send(page, text) {
  await page.getByLabel("Message").fill(text);
  await page.getByRole("button", { name: "Send" }).click();
}

async function shows(page, ...lines) {
  await page.getByText(lines.at(-1), { exact: true }).waitFor();
  assert.deepEqual(await page.getByRole("listitem").allTextContents(), lines);
}

test("the page has at most 6 commands and 80 lines of code", () => {
  const commands = linesOf((step) => step.language === "sh");
  assert.ok(commands.length <= 6 && !/[;&|]/.test(commands.join()), commands.join("\n"));
  assert.ok(linesOf((step) => step.file).length <= 80);
});

test("the page leads to a working app", { timeout: 1_200_000 }, async (t) => {
  const app = await followManual();
  const browser = await startBrowser();
  cleanups.push(() => browser.close());
  const errors = [];

  await t.test("two users chat, also after one was offline", async () => {
    const ann = await open(browser, "ann", errors);
    const bob = await open(browser, "bob", errors);
    await send(ann, "Lunch?");
    await shows(bob, "user:ann: Lunch?");
    await bob.context().setOffline(true);
    await bob.getByRole("status").getByText(/^offline/).waitFor();
    await send(bob, "Yes!");
    await shows(bob, ...linesOf((step) => step.language === "text"));
    await bob.context().setOffline(false);
    await shows(ann, "user:ann: Lunch?", "user:bob: Yes!");
    await bob.reload();
    await shows(bob, "user:ann: Lunch?", "user:bob: Yes!");
  });
  await t.test("a third user neither reads nor writes", async () => {
    const eve = await open(browser, "eve", errors);
    await send(eve, "Me too");
    await shows(eve, "Me too (You are not allowed to do this here.)");
  });
  await t.test("the README of the package from git has no dead link", async () => {
    const installed = join(app, "node_modules/@tidemark/device");
    const readme = await readFile(join(installed, "README.md"), "utf8");
    const paths = Array.from(readme.matchAll(/\]\(([^):#]+)[)#]/g), ([, path]) => path);
    assert.ok(paths.length > 0);
    assert.deepEqual(paths.filter((path) => !existsSync(join(installed, path))), []);
  });
  await t.test("the app builds for production", () => run("npm run build", app));
  assert.deepEqual(errors, []);
});
