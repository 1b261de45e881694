// Jumps into a long conversation, and the way back.

import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { test } from "node:test";
import { eventually, Pane } from "./pane.js";
import { checkAccessibility, cluster, shoot, useChat, visit } from "./visit.js";

useChat("--secure", "--search", "--nodes", "1");

const timeline = "conv/long";
const [hit, quoted, mention, read, last] = [200, 400, 2000, 1900, 2200];
const textOf = (seq) => (seq === hit ? "the zebra saddle" : `text ${seq}`);
const texts = (first, end) => Array.from({ length: end + 1 - first }, (_, i) => textOf(first + i));

async function importConversation() {
  const attributes = {
    [mention]: { "tidemark.tags": "@user:ann" },
    [last - 1]: { reply_to: "none", reply_seq_id: "9".repeat(30) },
    [last]: { reply_to: `m${quoted}`, reply_seq_id: String(quoted) },
  };
  const messages = texts(1, last).map((body, i) => ({
    timeline, message_id: `m${i + 1}`, sender: "user:bob", type: "text", body, attributes: attributes[i + 1],
  }));
  const path = join(cluster.dir, "long.jsonl");
  const member = { timeline, participant: { user: "user:ann", first_seq_id: 1 } };
  await writeFile(path, [...messages, member].map((line) => JSON.stringify(line) + "\n").join(""));
  await cluster.run("import", path);
}

test("a long conversation", async (t) => {
  await importConversation();
  await cluster.run("ack", timeline, "--reader", "user:ann", "--read", String(read));
  const page = await visit(t);
  let bytes = 0;
  page.on("websocket", (socket) => socket.on("framereceived", ({ payload }) => (bytes += payload.length)));
  const ann = await Pane.signIn(page, "ann");
  const unread = () => ann.row("long").locator(".badge").allTextContents();
  const topOf = async (seq) => (await ann.message(textOf(seq)).boundingBox()).y;
  const inView = (seq) => eventually(async () => {
    const [top, { y, height }] = [await topOf(seq), await ann.root.locator(".scroll").boundingBox()];
    return y <= top && top < y + height;
  }, true);
  const isAt = async (seq) => {
    await ann.has(...texts(seq - 24, seq + 25));
    await ann.shows(".message:focus .text", textOf(seq));
    await inView(seq);
  };

  await t.test("shows an old hit for a few bytes", async () => {
    await ann.searchServer("saddle zebra", ["zebra", "saddle"]);
    await ann.shows(".found");
    await ann.root.getByRole("searchbox").fill("zebra");
    await ann.root.locator(".found").waitFor();
    bytes = 0;
    await ann.root.locator(".found").click();
    await isAt(hit);
    t.diagnostic(`${bytes} bytes`);
    assert.ok(bytes <= 25_000, `${bytes} bytes`);
    await ann.root.getByRole("searchbox").fill("");
  });

  await t.test("scrolls both ways, keeps its place, and marks nothing newer as read", async () => {
    await ann.scrollTo("top");
    await ann.has(...texts(hit - 74, hit + 25));
    await inView(hit - 24);
    await ann.scrollTo("bottom");
    await ann.has(...texts(hit - 74, hit + 75));
    await inView(hit + 25);
    await ann.button("Show newer messages").dispatchEvent("click");
    await ann.button("Show older messages").dispatchEvent("click");
    await ann.has(...texts(hit - 124, hit + 125));
    await inView(hit + 25);
    await eventually(unread, [`${last - read} unread`]);
  });

  await t.test("goes to the first unread message, and to a mention", async () => {
    await ann.button("Go to the first unread message").click();
    await isAt(read + 1);
    await ann.shows(".unread-from + .message .text", textOf(read + 1));
    await shoot(page, "first-unread");
    await checkAccessibility(page);
    await ann.button("Next mention").click();
    await isAt(mention);
    await eventually(unread, [`${last - mention} unread`]);
  });

  await t.test("follows the newest message after scrolling down to it", async () => {
    await eventually(() => ann.scrollTo("bottom").then(unread), []);
    await ann.has(...texts(mention - 24, last));
  });

  await t.test("quotes an old message, and leads there and back, also offline", async () => {
    await ann.shows(".quote", "In reply to an earlier message", `In reply to bob: ${textOf(quoted)}`);
    await ann.setNetwork(false);
    await ann.root.locator("button.quote").click();
    await ann.has(textOf(quoted));
    await ann.button("Go to the newest message").click();
    await ann.has(...texts(last - 49, last));
    await ann.setNetwork(true);
    await ann.root.locator("button.quote").click();
    await isAt(quoted);
  });

  await t.test("returns for a message of the user, and follows the recall of a quoted one", async () => {
    await ann.send("back again");
    await ann.has(...texts(last - 48, last), "back again");
    await inView(last);
    await shoot(page, "quote");
    await cluster.run("redact", timeline, String(quoted));
    await ann.shows("button.quote", "In reply to bob: Message removed");
  });
});
