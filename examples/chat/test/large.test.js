// A streamed answer, and a group whose receipts are counted.

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { test } from "node:test";
import { eventually, Pane } from "./pane.js";
import { cluster, group, script, useChat, visit } from "./visit.js";

useChat("--secure", "--nodes", "1");

test("the bot answers once", async (t) => {
  const [ann, bob] = await group(await visit(t), "Help", "ann", "bob");
  await ann.send("/bot when is high tide");
  await bob.message(/^Hello ann! .* stores it once\.$/).waitFor();
  await bob.shows(".message .sender", "ann", "Chat bot");
});

test("only a backend streams over a message, and the page marks that text", async (t) => {
  const { principal: sender, token, api, gateway } = await script("eve");
  const timeline = await api("conversations", { title: "Deal", members: ["fay"] });
  const stored = await gateway("/v1/push", { timeline, message_id: "m", sender, type: "text", payload: btoa("hello") });
  const payload = btoa(`${(await stored.json()).seq_id} 0 other words`);
  const stream = (key) => fetch(cluster.gateways[0].address + "/v1/push", {
    method: "POST", headers: { Authorization: "Bearer " + key },
    body: JSON.stringify({ ephemeral: true, timeline, sender, type: "tidemark.stream", payload }),
  });
  assert.equal((await stream(token)).status, 403);
  const adminKey = (await readFile(cluster.env.TIDEMARK_TOKEN_FILE, "utf8")).trim();
  const fay = await Pane.signIn(await visit(t), "fay");
  await fay.open("Deal");
  await eventually(async () => {
    assert.equal((await stream(adminKey)).status, 202);
    return fay.message("other words").locator("time", { hasText: "still writing" }).count();
  }, 1);
});

test("a large group has counts of readers and likes, and names on demand", async (t) => {
  const page = await visit(t);
  const members = ["dee", ...Array.from({ length: 40 }, (_, n) => `member${n}`)];
  await (await script("cy")).api("conversations", { title: "Town hall", members });
  const [cy, dee] = [await Pane.signIn(page, "cy"), await Pane.signIn(page, "dee")];
  await cy.open("Town hall");
  await dee.open("Town hall");
  await cy.send("good news");
  await cy.shows("summary", "Read by 1");
  await cy.message("good news").locator("summary").click();
  await cy.message("good news").locator(".receipt", { hasText: "dee" }).waitFor();
  await cy.act("good news", "Like");
  await dee.shows(".reactions button", "👍 1");
});
