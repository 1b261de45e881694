import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { root } from "./support.js";

/** The folders of src/parts, from the lowest up. device/DESIGN.md describes them. */
const parts = [
  "ledger", "index", "link", "blocks", "outbox", "copies", "expiry", "stream", "fetch", "repair", "marks", "threads",
  "dialogs", "settings", "views", "space",
];
const coordinator = ["assemble.ts", "progress.ts", "requests.ts", "replica.ts"];

/** Returns the files that a file imports, also for their types alone. */
function importsOf(file: string): string[] {
  const found = readFileSync(join(root, "src", file), "utf8").matchAll(/(?:from |import[ (])"(\.[^"]*)\.js"/g);
  return Array.from(found, ([, path]) => join(dirname(file), path + ".ts"));
}

const files = readdirSync(join(root, "src"), { recursive: true, encoding: "utf8" }).filter((f) => f.endsWith(".ts"));
const imports = new Map(files.map((file) => [file, importsOf(file)]));
const partOf = (file: string): string | undefined => /^parts\/(\w+)/.exec(file)?.[1];

test("no files import each other in a circle", () => {
  const visited = new Set<string>();
  const visit = (file: string, path: string[]): void => {
    assert.ok(!path.includes(file), `${[...path, file].join(" → ")}: move what they share into a lower file`);
    if (visited.has(file)) return;
    visited.add(file);
    for (const next of imports.get(file)!) visit(next, [...path, file]);
  };
  visit("index.ts", []);
  assert.deepEqual([...visited].filter((file) => /^(react|native)\//.test(file)), [], "the core imports these");
  for (const entry of files.filter((file) => /^(react|native)\/index.ts$/.test(file))) visit(entry, []);
  assert.deepEqual(files.filter((file) => !visited.has(file)), [], "nothing imports these");
});

test("only the coordinator and higher parts import a part", () => {
  assert.deepEqual(readdirSync(join(root, "src/parts")).sort(), [...parts].sort());
  const layer = (file: string): number => parts.indexOf(partOf(file) ?? "");
  for (const file of files.filter((f) => !coordinator.includes(f))) {
    for (const other of imports.get(file)!) {
      assert.ok(layer(other) <= layer(file), `${file} imports ${other}: return a result, or go through the Replica`);
    }
  }
});
