// The chat in a cluster without certificates.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { test } from "node:test";
import { build } from "esbuild";
import { Pane } from "./pane.js";
import { cluster, group, script, useChat, visit } from "./visit.js";
import { inRepository, ownPorts } from "./world.js";

useChat("--search", "--nodes", "1");

test("groups, search and signing out work without certificates, also for a device without credentials", async (t) => {
  const page = await visit(t);
  await page.evaluate(() => (localStorage["chat.devices"] = '[{"user": "ann", "device": "laptop-1"}]'));
  await page.reload();
  const ann = new Pane(page, 0);
  await ann.shows(".phase", "Online");
  const bob = await Pane.signIn(page, "bob");
  await ann.create("bob", "Lunch");
  await bob.open("Lunch");
  await bob.send("yes, sushi");
  await ann.has("yes, sushi");
  await ann.searchServer("sushi yes", ["yes", "sushi"]);
  await ann.button("Members").click();
  await page.getByLabel("Remove bob").click();
  await bob.button("Delete from this device").waitFor();
  assert.equal(await bob.signOut(), 401);
});

test("a file goes from one browser to another through the bucket, until its message is recalled", async (t) => {
  const port = await ownPorts();
  const [backend, bucket] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`];
  const args = ["run", "./examples/chat/test/files", cluster.nodes[0].address, join(cluster.dir, "chat-token.key")];
  const files = spawn("go", [...args, backend, bucket], { cwd: inRepository(""), stdio: ["pipe", "pipe", "inherit"] });
  t.after(() => files.stdin.end());
  await once(files.stdout, "readable");
  const [cy, dee, outsider] = await Promise.all(["cy", "dee", "eve"].map(script));
  const ask = (path, { token }, body) => fetch(`http://${backend}/api/${path}`,
    { method: "POST", headers: { Authorization: "Bearer " + token }, body: JSON.stringify(body) });

  const page = await visit(t, { bypassCSP: true }); // the policy of the chat names no bucket
  const [sender, reader] = await group(page, "Menus", "cy", "dee");
  const conversation = await sender.row("Menus").getAttribute("data-conversation");
  const contents = 'export * from "./src/index.ts"; export * from "./examples/recipes/attachments.ts";';
  const stdin = { contents, resolveDir: inRepository("sdk/typescript") };
  const { outputFiles: [bundle] } = await build({ stdin, bundle: true, write: false, globalName: "app" });
  await page.addScriptTag({ content: bundle.text });
  await page.evaluate(async ([gateway, conversation, upload]) => {
    const { app } = globalThis;
    const device = await app.openShared({ user: "cy", device: "script", dial: app.webSocket(gateway) });
    await app.sendFile(device, conversation, new File(["soup & bread"], "menu.txt"), upload);
  }, [cluster.gateways[0].address, conversation, await (await ask("upload", cy, { conversation })).json()]);
  await reader.has("menu.txt");

  const message = { conversation, seq_id: Number(await reader.message("menu.txt").getAttribute("data-seq")) };
  const url = await (await ask("download", dee, message)).json();
  assert.equal(await (await visit(t, { bypassCSP: true })).evaluate(async (url) => (await fetch(url)).text(), url),
    "soup & bread");
  assert.equal((await ask("download", outsider, message)).status, 403);
  await sender.act("menu.txt", "Recall");
  await reader.has("Message removed");
  assert.equal((await ask("download", dee, message)).status, 404);
});
