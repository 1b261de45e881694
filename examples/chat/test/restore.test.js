// What the chat asks after a restore. The page is only told of one: the cluster stays as it is.

import { test } from "node:test";
import { eventually, Pane } from "./pane.js";
import { cluster, group, useChat, visit } from "./visit.js";

useChat("--nodes", "1");

const unsent = '.message[data-seq="0"] .state';
const question = "The server was restored, and the members may have changed.";

test("a message that may reach other members waits until its user decides", async (t) => {
  const page = await visit(t);
  let [losing, restored] = [false, false];
  await page.routeWebSocket(/connect/, (socket) => {
    const gateway = socket.connectToServer();
    // The page's epoch 2 is the cluster's 1, and the cluster refuses what is meant for the page's 1.
    const swapped = (frame) => (restored ? frame.replace(/(?<="epoch": ?)[12]\b/g, (epoch) => 3 - epoch) : frame);
    socket.onMessage((frame) => (losing && frame.includes('"append"')) || gateway.send(swapped(frame)));
    gateway.onMessage((frame) => socket.send(swapped(frame)));
  });
  await page.reload();
  const [ann] = await group(page, "Plans", "ann");
  await ann.send("before");
  await ann.has("before");
  losing = true;
  await ann.send("lost");
  await ann.shows(unsent, "Sending…");
  await ann.setNetwork(false);
  await ann.send("offline");
  [losing, restored] = [false, true];
  await ann.setNetwork(true);
  await ann.shows(unsent, question + "SendDiscard", question + "SendDiscard");
  await ann.message("offline").getByRole("button", { name: "Discard" }).click();
  await ann.message("lost").getByRole("button", { name: "Send", exact: true }).click();
  await ann.has("before", "lost");
});

test("what an old copy of the browser's profile had yet to send waits until its user decides", async (t) => {
  const page = await visit(t);
  const [bob] = await group(page, "Drafts", "bob");
  await bob.setNetwork(false);
  await bob.send("regretted");
  await bob.send("meant");
  await bob.shows(".phase", "Offline · 2 to send");
  const storageState = await page.context().storageState({ indexedDB: true });
  const [{ device }] = await page.evaluate(() => JSON.parse(localStorage["chat.devices"]));
  const timeline = await bob.row("Drafts").getAttribute("data-conversation");
  await page.close();
  // The cursor is that of an original that has gone on after the backup.
  await cluster.run("append", timeline, "later", "--sender", "bob", "--type", "text");
  const inbox = async () => JSON.parse((await cluster.run("read", "inbox/bob", "-o", "json")).stdout).messages.at(-1);
  await eventually(async () => (await inbox()).sender, "bob");
  await cluster.run("ack", "inbox/bob", "--reader", `bob#${device}`, "--delivered", String((await inbox()).seq_id));

  const copy = new Pane(await visit(t, { storageState }), 0);
  await copy.shows(".phase", "Offline · 2 to send");
  await copy.setNetwork(true);
  await copy.row("Drafts").getByText("Not sent: open to decide").click();
  const offer = "This device was restored from a backup, in which this was not yet sent.SendDiscard";
  await copy.shows(unsent, offer, offer);
  await copy.message("regretted").getByRole("button", { name: "Discard" }).click();
  await copy.message("meant").getByRole("button", { name: "Send", exact: true }).click();
  await copy.has("later", "meant");
});
