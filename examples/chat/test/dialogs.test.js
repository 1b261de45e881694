// What a user does with its list on one device shows on the other.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { eventually, Pane } from "./pane.js";
import { checkAccessibility, cluster, group, script, shoot, useChat, visit } from "./visit.js";

useChat("--secure");

test("dialogs", async (t) => {
  const page = await visit(t);
  const [laptop, mobile] = await group(page, "Plans", "kim", "kim");
  const lee = await Pane.signIn(await visit(t), "lee");
  const hasTitle = (title) => eventually(() => page.title(), title);
  const inRow = (title, selector, ...texts) =>
    eventually(() => laptop.row(title).locator(selector).allTextContents(), texts);

  await t.test("history is not unread, and the tab counts a message once", async () => {
    await lee.create("kim");
    await lee.send("Lunch?");
    await hasTitle("(1) Tidemark chat");
    await laptop.shows(".row .badge", "1 unread");
  });

  await t.test("a pin and a mark as unread wait for the network", async () => {
    await mobile.setNetwork(false);
    await mobile.open("Dual boot");
    await mobile.choose("Pin to the top");
    await mobile.choose("Mark as unread");
    await mobile.shows("li:first-child .row strong", "Dual boot");
    await mobile.setNetwork(true);
    await laptop.shows("li:first-child .row strong", "Dual boot");
    await inRow("Dual boot", ".badge", "marked as unread");
  });

  await t.test("a mute for a time leaves the tab's count", async () => {
    await mobile.open("lee");
    await mobile.choose("Mute for an hour");
    await mobile.root.locator(".presence", { hasText: "muted until" }).waitFor();
    await mobile.button("Back to the conversations").click();
    await lee.send("Or dinner?");
    await inRow("lee", ".preview", "Or dinner?");
    await inRow("lee", ".badge", "unread, muted");
    await hasTitle("Tidemark chat");
  });

  await t.test("a new title comes at once, as text", async () => {
    await shoot(page, "dialogs");
    await checkAccessibility(page);
    await laptop.button("Options").click();
    await page.getByLabel("Title", { exact: true }).fill("<b>Trip</b>");
    await checkAccessibility(page);
    await shoot(page, "options");
    await page.keyboard.press("Enter");
    await mobile.row("<b>Trip</b>").waitFor();
    assert.equal(await mobile.row("Plans").count(), 0);
  });

  await t.test("opening ends the mark", async () => {
    await mobile.open("Dual boot");
    await inRow("Dual boot", ".badge");
  });

  await t.test("a hidden conversation returns with its next message", async () => {
    await mobile.open("lee");
    await mobile.has("Lunch?", "Or dinner?");
    await mobile.choose("Clear and hide");
    await laptop.row("lee").waitFor({ state: "detached" });
    await lee.send("Hello?");
    await laptop.open("lee");
    await laptop.has("Hello?");
  });

  await t.test("its user can start a hidden conversation again", async () => {
    await laptop.choose("Clear and hide");
    await mobile.row("lee").waitFor({ state: "detached" });
    await laptop.create("lee");
    await laptop.send("Sorry, yes");
    await laptop.has("Sorry, yes");
    await lee.has("Lunch?", "Or dinner?", "Hello?", "Sorry, yes");
  });
});

test("levels, blocks, and deleting after a removal", async (t) => {
  const page = await visit(t);
  const [laptop, mobile, ned] = await group(page, "Club", "mia", "mia", "ned");

  await t.test("a level reaches the cluster", async () => {
    await laptop.configure("Notify me of", { "Only my name": true }, async () => {
      await shoot(page, "levels");
      await checkAccessibility(page);
    });
    await eventually(async () => (await cluster.run("dialogs", "user:mia")).stdout.includes("named-mentions"), true);
  });

  await t.test("a block that was made offline stops direct messages, and covers those of a group", async () => {
    await ned.send("Buy now");
    await ned.button("Back to the conversations").click();
    await ned.create("mia");
    await ned.send("Hello");
    await mobile.open("ned");
    await mobile.has("Hello");
    await mobile.setNetwork(false);
    await mobile.choose("Block ned");
    await mobile.setNetwork(true);
    await laptop.has("Message of a blocked user");
    await ned.shows(".presence", "offline");
    await ned.send("Hello again");
    await ned.shows(".failed .text", "Hello again");
    await shoot(page, "blocked");
    await checkAccessibility(page);
    await mobile.button("Unblock").click();
    await laptop.has("Buy now");
    await ned.message("Hello again").getByRole("button", { name: "Edit" }).click();
    await ned.input.press("Enter");
    await mobile.has("Hello", "Hello again");
  });

  await t.test("a removal drops a mute with a notice, and the group leaves both devices", async () => {
    const id = await laptop.row("Club").getAttribute("data-conversation");
    await mobile.open("Club");
    await mobile.setNetwork(false);
    await mobile.root.locator(".mute").click();
    await cluster.run("participants", id, "--remove", "user:mia");
    await mobile.setNetwork(true);
    await mobile.shows(".trouble", "Your change to Club was dropped, because something else changed first.");
    await laptop.button("Delete from all my devices").click();
    for (const pane of [laptop, mobile]) await pane.row("Club").waitFor({ state: "detached" });
  });
});

test("a chat that was deleted offline stays deleted, and its waiting message is sent", async (t) => {
  const page = await visit(t);
  const [oda, pim] = await group(page, "Others", "oda", "pim");
  await oda.create("pim");
  await oda.send("hello");
  await pim.open("oda");
  await pim.has("hello");
  await oda.setNetwork(false);
  await oda.send("goodbye");
  await oda.shows(".waiting .text", "goodbye");
  await oda.choose("Clear and hide until the next message");
  await oda.setNetwork(true);
  await pim.has("hello", "goodbye");
  await pim.open("Others");
  await pim.send("afterwards");
  await oda.row("Others").getByText("pim: afterwards").waitFor();
  assert.equal(await oda.row("pim").count(), 0);
});

test("a device that returns on a slow link shows no badge but the right one", async (t) => {
  const page = await visit(t);
  let delay = 0;
  await page.routeWebSocket(/connect/, (socket) => {
    let link = Promise.resolve();
    const gateway = socket.connectToServer();
    gateway.onMessage((frame) => (link = link.then(() => pause(delay)).then(() => socket.send(frame))));
  });
  await page.reload();
  const { principal: sender, api, gateway } = await script("quy");
  const timeline = await api("conversations", { title: "Busy", members: ["ria"] });
  const push = async (id) =>
    assert.ok((await gateway("/v1/push", { timeline, message_id: id, sender, type: "text", payload: btoa(id) })).ok);
  const ria = await Pane.signIn(page, "ria");
  await push("first");
  const badge = () => ria.row("Busy").locator(".badge").allTextContents();
  await eventually(badge, ["1 unread"]);
  await ria.setNetwork(false);
  await ria.open("Busy");
  await ria.send("from the tunnel");
  await eventually(badge, []);
  await ria.open("#ubuntu");
  await Promise.all(Array.from({ length: 200 }, (_, i) => push(`m${i}`)));
  await api("conversations", { title: "Another", members: ["ria"] });
  const seen = await ria.row("Busy").evaluateHandle((row) => {
    const texts = new Set();
    new MutationObserver(() => row.querySelectorAll(".badge").forEach((b) => texts.add(b.textContent)))
      .observe(row, { subtree: true, childList: true, characterData: true });
    return texts;
  });
  delay = 50;
  await ria.setNetwork(true);
  await ria.row("Another").waitFor();
  await ria.shows(".phase", "Online");
  await eventually(badge, ["200 unread"]);
  assert.deepEqual(await seen.evaluate((texts) => [...texts]), ["200 unread"]);
});
