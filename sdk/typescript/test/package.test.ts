import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { run, startCluster } from "./cluster.js";
import { root } from "./support.js";

test("the core of the package has at most 78 KB when it is bundled, minified and gzipped", async (t) => {
  const entryPoints = [join(root, "dist/index.js")];
  const { outputFiles } = await build({ entryPoints, bundle: true, minify: true, format: "esm", write: false });
  const size = gzipSync(outputFiles[0]!.contents).length;
  t.diagnostic(`${size} bytes`);
  assert.ok(size <= 78_000, `${size} bytes`);
});

test("the manifest for installs from git describes the same package", () => {
  const own = JSON.parse(readFileSync(join(root, "package.json"), "utf8").replaceAll("./dist/", "./build/npm/"));
  const forGit = JSON.parse(readFileSync(join(root, "../../package.json"), "utf8"));
  const unlike = ["description", "files", "scripts", "devDependencies"];
  for (const key of Object.keys(own).filter((k) => !unlike.includes(k))) assert.deepEqual(forGit[key], own[key], key);
});

const typed = `import { Device, events, Memory, type Message } from "@tidemark/device";
const device = await Device.open({ user: "a", device: "b", store: new Memory(), dial: events("") });
device.window("conv/1", 0, 50, (w) => w.messages satisfies Message[]);
// @ts-expect-error The layer's SeqIds are numbers.
await device.markRead("conv/1", "1");
`;

test("the tarball and the examples work", async (t) => {
  const app = mkdtempSync(join(tmpdir(), "tidemark-app-"));
  t.after(() => rmSync(app, { recursive: true }));
  const cluster = await startCluster();
  t.after(cluster.stop);
  // Without its scripts: they would write dist again, which other tests read.
  const tarball = (await run("npm", ["pack", "--silent", "--ignore-scripts", "--pack-destination", app])).trim();
  writeFileSync(join(app, "package.json"), '{"type": "module"}');
  await run("npm", ["install", "--offline", "--no-audit", "--no-fund", "--prefix", app, "./" + tarball], app);

  await t.test("it has no dependency", () => {
    const { packages } = JSON.parse(readFileSync(join(app, "package-lock.json"), "utf8"));
    assert.deepEqual(Object.keys(packages), ["", "node_modules/@tidemark/device"]);
  });
  await t.test("it installs beside a React that is too old for the hooks", async () => {
    const older = join(app, "older");
    mkdirSync(join(older, "react"), { recursive: true });
    writeFileSync(join(older, "react/package.json"), '{"name": "react", "version": "17.0.2"}');
    writeFileSync(join(older, "package.json"), '{"dependencies": {"react": "file:react"}}');
    await run("npm", ["install", "--offline", "--no-audit", "--no-fund", "--prefix", older, "../" + tarball], older);
  });
  await t.test("it has each file that its manifest names, or its README links to", () => {
    const installed = join(app, "node_modules/@tidemark/device");
    const named = (file: string, pattern: RegExp) => readFileSync(join(installed, file), "utf8").matchAll(pattern);
    const paths = [...named("package.json", /"(\.\/dist\/.*)"/g), ...named("README.md", /\]\(([^):#]+)[)#]/g)];
    assert.deepEqual(paths.map(([, path]) => path!).filter((path) => !existsSync(join(installed, path))), []);
  });
  await t.test("it has types, for a page and for a Worker", async () => {
    writeFileSync(join(app, "typed.ts"), typed);
    for (const lib of ["es2022,dom", "es2022,webworker"]) {
      const options = ["--strict", "--noEmit", "--module", "nodenext", "--target", "es2022", "--lib", lib];
      await run(join(root, "node_modules/.bin/tsc"), [...options, "typed.ts"], app);
    }
  });
  await t.test("the smallest program of README.md", async () => {
    const readme = readFileSync(join(root, "README.md"), "utf8");
    const [, program, output] = /```js\n(.*?)```\s+It prints `(.*?)`/s.exec(readme)!;
    writeFileSync(join(app, "smallest.js"), program!.replace("http://127.0.0.1:7405", cluster.gateway));
    assert.equal(await run(process.execPath, ["smallest.js"], app), output + "\n");
  });
  await t.test("the example of encryption", async () => {
    assert.equal(
      await run(process.execPath, ["examples/encrypted/main.js", cluster.gateway]),
      "the cluster has the text: false\nbob reads: Meet me at noon.\nunder another sender it is refused\n",
    );
  });
});
