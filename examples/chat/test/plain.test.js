// The chat in a cluster without certificates.

import { test } from "node:test";
import { Pane } from "./pane.js";
import { useChat, visit } from "./visit.js";

useChat("--search", "--nodes", "1");

test("groups and search work without certificates, also for a device without credentials", async (t) => {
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
});
