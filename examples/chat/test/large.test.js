// A streamed answer, and a group whose receipts are counted.

import { test } from "node:test";
import { Pane } from "./pane.js";
import { group, script, useChat, visit } from "./visit.js";

useChat("--secure", "--nodes", "1");

test("the bot answers once", async (t) => {
  const [ann, bob] = await group(await visit(t), "Help", "ann", "bob");
  await ann.send("/bot when is high tide");
  await bob.message(/^Hello ann! .* stores it once\.$/).waitFor();
  await bob.shows(".message .sender", "ann", "Chat bot");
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
