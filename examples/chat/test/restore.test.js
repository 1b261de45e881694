// What the chat asks after a restore. The page is only told of one: the cluster stays as it is.

import { test } from "node:test";
import { group, useChat, visit } from "./visit.js";

useChat("--nodes", "1");

const unsent = '.message[data-seq="0"] .state';
const question = "The server was restored, and the members may have changed. Send this to those who are here now?";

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
