// The chat loses no typed text, and words each refusal for a person.

import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually, Pane } from "./pane.js";
import { checkAccessibility, desktop, group, newTab, phone, script, shoot, useChat, visit } from "./visit.js";

useChat("--secure", "--nodes", "1");

/** Takes a picture of a device at both widths. */
async function shootBoth({ page, root }, name) {
  for (const [width, viewport] of Object.entries({ phone, desktop })) {
    await page.setViewportSize(viewport);
    await root.scrollIntoViewIfNeeded();
    await shoot(page, `${width}-${name}`);
  }
}

/** A transaction that lasts as long as its page keeps the device's own ones waiting, as on a busy device. */
const occupyStore = (page, user) => page.evaluate(async (user) => {
  const { name } = (await indexedDB.databases()).find((db) => db.name.includes(`user:${user}`));
  const db = await new Promise((resolve) => (indexedDB.open(name).onsuccess = (e) => resolve(e.target.result)));
  const store = db.transaction(db.objectStoreNames, "readwrite").objectStore(db.objectStoreNames[0]);
  const hold = () => (store.get("").onsuccess = hold);
  hold();
}, user);

test("a tab that closes right after Enter", async (t) => {
  const page = await visit(t);
  const [eve] = await group(page, "Tabs", "eve");
  async function sendAndClose(text, delay) {
    const other = new Pane(await newTab(page.context()), 0);
    await other.open("Tabs");
    await delay(other.page);
    await other.send(text);
    await other.page.close();
  }

  await t.test("leaves its message to a tab that stays", async () => {
    await sendAndClose("orphan", (tab) => tab.evaluate(() => void (BroadcastChannel.prototype.postMessage = () => {})));
    await eve.has("orphan");
  });

  await t.test("does not bring back what the user then discards", async () => {
    await eve.setNetwork(false);
    await sendAndClose("regret", (tab) => occupyStore(tab, "eve"));
    await eve.act("regret", "Discard");
    await eve.has("orphan");
    await page.reload();
    await eve.setNetwork(true);
    await eve.send("last");
    await eve.has("orphan", "last");
  });
});

test("typed text", async (t) => {
  const page = await visit(t);
  const [ann, bob] = await group(page, "Desk", "ann", "bob");

  await t.test("survives a reload before the device has stored it, and is sent once", async () => {
    await occupyStore(page, "ann");
    for (const text of ["one", "two", "three"]) await ann.send(text);
    await ann.input.fill("a draft");
    const stale = await page.evaluate(() => ({ ...localStorage }));
    await page.reload();
    for (const pane of [ann, bob]) await pane.has("one", "two", "three");
    await ann.holds("a draft");
    // The page may also close after the device has stored them, and before it has learned that.
    await page.evaluate((items) => Object.assign(localStorage, items), stale);
    await page.reload();
    await ann.send("four");
    for (const pane of [ann, bob]) await pane.has("one", "two", "three", "four");
  });

  await t.test("comes back after an edit, and is the same in another tab", async () => {
    await ann.input.fill("a draft");
    await ann.act("one", "Edit");
    await ann.holds("one");
    await ann.input.press("Escape");
    await ann.holds("a draft");
    await ann.act("one", "Edit");
    await ann.input.fill("uno");
    await ann.act("two", "Edit");
    await ann.send("dos");
    await ann.holds("uno");
    const other = new Pane(await newTab(page.context()), 0);
    await other.open("Desk");
    await other.shows(".context p", "Editing: one");
    await other.input.press("Enter");
    await bob.has("uno", "dos", "three", "four");
    await other.page.close();
    await ann.holds("a draft");
  });

  await t.test("stays when the edited message is recalled, and a second recall succeeds", async () => {
    await ann.act("three", "Edit");
    await ann.input.fill("tres");
    await ann.message("three").locator('[data-do="Recall"]').evaluate((button) => (button.click(), button.click()));
    await bob.has("uno", "dos", "Message removed", "four");
    await ann.shows(".context p", "");
    await ann.input.press("Enter");
    await ann.has("uno", "dos", "Message removed", "four", "tres");
    await ann.shows(".failed");
  });

  await t.test("is not cut at the limit", async () => {
    await ann.input.fill("");
    await page.keyboard.insertText("word ".repeat(999) + "words");
    await ann.input.press("Enter");
    await ann.shows(".refusal", "A message can have 4000 characters. Shorten this one by 1000.");
    assert.equal((await ann.input.inputValue()).length, 5000);
    await shootBoth(ann, "too-long");
  });

  await t.test("can be edited and discarded while it waits", async () => {
    await ann.setNetwork(false);
    for (const text of ["fiv", "regret", "six"]) await ann.send(text);
    await ann.act("regret", "Edit");
    await ann.act("regret", "Discard");
    await ann.send("no regret");
    await ann.shows(".refusal", "That message cannot be edited. You can send this as a new one.");
    await ann.holds("no regret");
    await ann.act("fiv", "Edit");
    await ann.send("five");
    await ann.shows(".waiting .text", "five", "six");
    await ann.act("six", "Edit");
    await ann.message("five").locator(".bubble").hover();
    await shootBoth(ann, "waiting");
    await ann.setNetwork(true);
    await ann.has("uno", "dos", "Message removed", "four", "tres", "five", "six");
    await ann.send("seis"); // the message has arrived during the edit
    await bob.has("uno", "dos", "Message removed", "four", "tres", "five", "seis");
  });

  await t.test("stays on the screen of a user who is removed, until that user signs out", async () => {
    await bob.setNetwork(false);
    await bob.send("too late");
    await bob.input.fill("half a thought");
    await ann.button("Members").click();
    await page.getByLabel("Remove bob").click();
    await ann.shows(".presence", "1 member");
    await bob.setNetwork(true);
    await bob.shows(".failed .state", "Not sent. You are no longer in this conversation.Discard");
    await bob.shows(".failed .text", "too late");
    await bob.input.press("Enter");
    await bob.shows(".refusal", "You cannot write in this conversation.");
    await bob.holds("half a thought");
    await shootBoth(bob, "removed-draft");
    page.once("dialog", (question) => question.accept());
    await bob.signOut();
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify(localStorage)), /half a thought/);
  });
});

test("an edit that conflicts far up shows in the list, and with both texts", async (t) => {
  const page = await visit(t);
  const [laptop, mobile] = await group(page, "Notes", "kim", "kim");
  for (const text of ["at noon", "wrong"]) await laptop.send(text);
  await mobile.has("at noon", "wrong");
  await mobile.setNetwork(false);
  for (const [pane, text] of [[mobile, "at one"], [laptop, "at two"]]) {
    await pane.act("at noon", "Edit");
    await pane.send(text);
    await pane.act("wrong", "Recall");
  }
  await laptop.has("at two", "Message removed");
  await mobile.button("Back to the conversations").click();
  const timeline = await laptop.row("Notes").getAttribute("data-conversation");
  const { principal: sender, gateway } = await script("kim");
  const push = (_, i) => gateway("/v1/push", { timeline, message_id: `m${i}`, sender, type: "text", payload: btoa(i) });
  for (const answer of await Promise.all(Array.from({ length: 60 }, push))) assert.ok(answer.ok);
  await mobile.setNetwork(true);
  await mobile.shows(".row .unsent", "Not sent: open to decide");
  await shootBoth(mobile, "conflict-list");
  await mobile.open("Notes");
  await mobile.shows(".failed .text", "at one");
  await mobile.shows(".failed .quote", "Instead of kim: at two");
  await mobile.shows(".failed .state button", "Use this text", "Edit", "Discard");
  await shootBoth(mobile, "conflict");
  await checkAccessibility(page);
  await mobile.root.locator(".failed").getByRole("button", { name: "Edit" }).click();
  await mobile.holds("at one");
  await mobile.send("at one or two");
  await mobile.shows(".failed, .unsent");
  await laptop.scrollTo("top");
  await laptop.message("at one or two").waitFor();
});

test("a blocked user reads sentences", async (t) => {
  const page = await visit(t);
  const [lou, max] = [await Pane.signIn(page, "lou"), await Pane.signIn(page, "max")];
  await lou.create("max");
  await lou.send("hi");
  await max.open("lou");
  await max.choose("Block lou");
  await lou.shows(".presence", "offline");
  await lou.send("hello?");
  await lou.shows(".failed .state", "Not sent. This cannot be delivered.EditDiscard");
  await lou.create("lou", "Mine");
  await lou.tryToAdd("max");
  await eventually(() => page.locator("dialog .error").textContent(), "This cannot be delivered.");
});
