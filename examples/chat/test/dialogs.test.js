// What a user does with its list on one device shows on the other.

import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually, Pane } from "./pane.js";
import { checkAccessibility, group, shoot, useChat, visit } from "./visit.js";

useChat("--secure");

async function choose(pane, name) {
  await pane.button("Options").click();
  await pane.page.getByRole("button", { name }).click();
  await pane.page.locator("dialog[open]").waitFor({ state: "hidden" });
}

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
    await choose(mobile, "Pin to the top");
    await choose(mobile, "Mark as unread");
    await mobile.shows("li:first-child .row strong", "Dual boot");
    await mobile.setNetwork(true);
    await laptop.shows("li:first-child .row strong", "Dual boot");
    await inRow("Dual boot", ".badge", "marked as unread");
  });

  await t.test("a mute for a time leaves the tab's count", async () => {
    await mobile.open("lee");
    await choose(mobile, "Mute for an hour");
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
    await choose(mobile, "Clear and hide");
    await laptop.row("lee").waitFor({ state: "detached" });
    await lee.send("Hello?");
    await laptop.open("lee");
    await laptop.has("Hello?");
  });

  await t.test("its user can start a hidden conversation again", async () => {
    await choose(laptop, "Clear and hide");
    await mobile.row("lee").waitFor({ state: "detached" });
    await laptop.create("lee");
    await laptop.send("Sorry, yes");
    await laptop.has("Sorry, yes");
    await lee.has("Lunch?", "Or dinner?", "Hello?", "Sorry, yes");
  });
});
