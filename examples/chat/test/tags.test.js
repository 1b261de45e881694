// Mentions, threads, reactions and disappearing messages.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { test } from "node:test";
import { eventually, Pane } from "./pane.js";
import { checkAccessibility, cluster, group, script, shoot, useChat, visit } from "./visit.js";

useChat("--secure", "--nodes", "1");

const idOf = (pane, title) => pane.row(title).getAttribute("data-conversation");
const back = (pane) => pane.button("Back to the conversations").click();
const marksOf = (pane, title) => () => pane.row(title).locator(".at, .badge").allTextContents();

/** Returns a function that appends as a user, without a page. */
async function writer(user, timeline) {
  const { principal: sender, gateway } = await script(user);
  return async (text, attributes, type = "text") => {
    const payload = Buffer.from(text).toString("base64");
    const answer = await gateway("/v1/push", { timeline, message_id: randomUUID(), sender, type, payload, attributes });
    assert.ok(answer.ok, await answer.text());
  };
}

async function inspect(page, name) {
  await shoot(page, name);
  await checkAccessibility(page);
}

test("mentions", async (t) => {
  const page = await visit(t);
  const [ann, bob, bea] = await group(page, "Launch", "ann", "bob", "bea");

  await t.test("are completed, and pass a mute", async () => {
    await bob.button("Mute").click();
    await back(bob);
    await ann.input.fill("Ready, @B");
    await ann.shows(".offers li", "@bea", "@bob");
    for (const key of ["ArrowDown", "Enter", "Backspace", "?", "Enter"]) await page.keyboard.press(key);
    await eventually(marksOf(bob, "Launch"), ["@", "unread, muted"]);
    await ann.send("Thanks, @Bea. Write to me@bob or @nobody");
    await bea.shows(".mention", "@bob", "@Bea");
    await bea.shows(".mentioned .mention", "@Bea");
    await ann.input.fill("And @");
    await inspect(page, "mentions");
  });

  await t.test("follow an edit", async () => {
    await ann.input.fill("");
    await ann.act("Ready, @bob?", "Edit");
    await ann.send("Ready?");
    await eventually(marksOf(bob, "Launch"), ["unread, muted"]);
  });

  await t.test("stay until they were seen, and are jumped to in order", async () => {
    await back(bea);
    const write = await writer("ann", await idOf(ann, "Launch"));
    for (const [text, tag] of [["first, @bob", "@user:bob"], ["second, @all", "@all"]]) {
      await write(text, { "tidemark.tags": tag });
      await Promise.all(Array.from({ length: 30 }, (_, n) => write(`filler ${n}`)));
    }
    await write("the end");
    await bob.row("Launch").getByText("the end").waitFor();
    await bob.open("Launch");
    await bob.shows(".jump .badge", "2");
    await bob.button("Next mention").click();
    await bob.shows(".message:focus .text", "first, @bob");
    await bob.shows(".jump .badge", "1");
    await shoot(page, "mentions-jump");
    await bob.button("Next mention").click();
    await bob.shows(".message:focus .text", "second, @all");
    await bob.button("Next mention").waitFor({ state: "hidden" });
  });

  await t.test("of everybody can be kept to moderators", async () => {
    await bob.input.fill("@a");
    await bob.shows(".offers li", "@ann", "@all everybody here");
    await ann.configure("Permissions", { "Only moderators": true }, () => inspect(page, "permissions"));
    await bob.input.fill("@a");
    await bob.shows(".offers li", "@ann");
    await bob.send("@all look");
    await bob.shows(".refusal", "Only moderators can mention @all here.");
    assert.equal(await bob.input.inputValue(), "@all look");
  });
});

test("a jump does not take reactions for messages to load", async (t) => {
  const [kim, lou] = await group(await visit(t), "Busy", "kim", "lou");
  await back(lou);
  const write = await writer("kim", await idOf(kim, "Busy"));
  const many = (...content) => Promise.all(Array.from({ length: 24 }, () => write(...content)));
  await many("oldest");
  await many("older");
  await write("look, @lou", { "tidemark.tags": "@user:lou" });
  const target = await kim.message("look, @lou").getAttribute("data-seq");
  await many("", { "tidemark.tags": `react/${target}/👍`, "tidemark.silent": "" });
  await many("newer");
  await write("the end");
  await lou.row("Busy").getByText("the end").waitFor();
  await lou.open("Busy");
  await lou.button("Next mention").click();
  await lou.shows(".message:focus .text", "look, @lou");
  await lou.button("Next mention").waitFor({ state: "hidden" });
  assert.equal(await lou.root.locator(".message").count(), 50);
});

test("threads", async (t) => {
  const page = await visit(t);
  const cy = await Pane.signIn(page, "cy");
  const dee = await Pane.signIn(page, "dee");
  const eve = await Pane.signIn(page, "eve");
  await cy.create("dee", "Trip", "Hide earlier messages");
  await dee.open("Trip");

  await t.test("stay out of the main line, and have their own read mark", async () => {
    await cy.send("Where to?");
    await dee.act("Where to?", "Thread");
    await dee.send("Lisbon");
    await dee.send("Porto");
    await dee.act("Porto", "Edit");
    await dee.send("Or Porto");
    await dee.has("Where to?", "Lisbon", "Or Porto");
    await cy.shows(".replies", "2 replies 2 new");
    await eventually(marksOf(cy, "Trip"), ["2 unread"]);
    await cy.has("Where to?");
    await inspect(page, "threads-unread");
    await cy.button("2 new in a thread").click();
    await eventually(marksOf(cy, "Trip"), []);
    await cy.has("Where to?", "Lisbon", "Or Porto");
    await cy.button("Close the thread").click();
    await cy.shows(".replies", "2 replies");
    await cy.send("I book on Friday");
    await eventually(marksOf(dee, "Trip"), ["1 unread"]);
  });

  await t.test("are reachable without their root", async () => {
    await cy.add("eve");
    await eve.open("Trip");
    await dee.send("By train");
    await dee.send("It is cheaper");
    await eve.has("It is cheaper");
    await cy.shows(".replies", "4 replies 2 new");
    await inspect(page, "threads");
    await eve.button("In a thread").click();
    await eve.has("By train", "It is cheaper");
    await eve.shows(".divider", "The first message is not available");
  });

  await t.test("take replies offline, and open for a mention and a search", async () => {
    await eve.setNetwork(false);
    await eve.send("Count me in, @cy");
    await eve.shows(".state", "Waiting to be sent");
    await eve.button("Close the thread").click();
    await eve.shows(".message .text", "It is cheaper", "Count me in, @cy");
    await eve.setNetwork(true);
    await cy.button("Next mention").click();
    await cy.shows(".message:focus .text", "Count me in, @cy");
    await cy.shows(".divider", "5 replies");
    await page.emulateMedia({ colorScheme: "dark" });
    await inspect(page, "threads-dark");
    await cy.button("Close the thread").click();
    await cy.root.getByRole("searchbox").fill("Lisbon");
    await cy.root.locator(".found").click();
    await cy.shows(".message:focus .text", "Lisbon");
  });

  await t.test("count only while they are followed", async () => {
    const root = await cy.message("Where to?").getAttribute("data-seq");
    await cy.root.getByRole("searchbox").fill("");
    const summary = ["tags", await idOf(cy, "Trip"), "--summary", root, "--reader", "user:cy", "-o", "json"];
    const follows = async () => /"following": ?true/.test((await cluster.run(...summary)).stdout);
    const toggle = async (button, reply) => {
      await cy.button(button).click();
      await cy.button("Close the thread").click();
      await eventually(follows, button === "Follow");
      await dee.send(reply);
    };
    await toggle("Unfollow", "one");
    await cy.shows(".replies", "6 replies");
    await eventually(marksOf(cy, "Trip"), []);
    await cy.root.locator(".replies").click();
    await toggle("Follow", "two");
    await eventually(marksOf(cy, "Trip"), ["1 unread"]);
    await cy.button("New replies in a thread").click();
    await eventually(marksOf(cy, "Trip"), []);
  });
});

test("reactions", async (t) => {
  const page = await visit(t);
  const [fay, gus, hal] = await group(page, "News", "fay", "gus", "hal");
  const id = await idOf(fay, "News");
  await fay.send("We have shipped");
  await fay.has("We have shipped");
  const chips = ".reactions button";

  await t.test("of any key are counted", async () => {
    const target = await fay.message("We have shipped").getAttribute("data-seq");
    const write = await writer("gus", id);
    await write("", { "tidemark.tags": `react/${target}/:<b>/ship:`, "tidemark.silent": "" }, "");
    await write("", { "tidemark.tags": `react/${target}/👍`, "tidemark.silent": "" }, "");
    await fay.act("We have shipped", "Like");
    await fay.act("We have shipped", "More reactions");
    await inspect(page, "reactions-picker");
    await page.getByRole("button", { name: "🎉" }).click();
    await gus.shows(chips, ":<b>/ship: 1", "👍 2", "🎉 1");
    await gus.button("👍 2").hover();
    await eventually(() => gus.button("👍 2").getAttribute("title"), "gus, fay");
    await gus.button("👍 2").click();
    await fay.shows(chips, ":<b>/ship: 1", "👍 1", "🎉 1");
    await fay.has("We have shipped");
  });

  await t.test("of readers need the permission", async () => {
    await cluster.run("participants", id, "--add", "user:hal", "--role", "reader");
    await eventually(() => hal.button("🎉 1").isDisabled(), true);
    await fay.configure("Permissions", { "Read-only members": true });
    await hal.button("🎉 1").click();
    await fay.button("🎉 2").waitFor();
    await gus.send("Well done");
    await gus.has("We have shipped", "Well done");
    await gus.message("Well done").locator(".bubble").hover();
    await shoot(page, "reactions");
    await hal.setNetwork(false);
    await hal.button("👍 1").click();
    await hal.button("👍 2").waitFor();
    await fay.configure("Permissions", { "Read-only members": false });
    await hal.setNetwork(true);
    await hal.shows(".failed .text", "React 👍");
    await hal.button("Discard").click();
    await hal.has("We have shipped", "Well done");
    await hal.shows(chips, ":<b>/ship: 1", "👍 1", "🎉 2");
  });
});

test("messages disappear, also from a device that is offline", async (t) => {
  const [page, away] = [await visit(t), await visit(t)];
  await away.clock.install();
  const [ida, jo] = await group(page, "Keys", "ida", "jo");
  const phone = await Pane.signIn(away, "jo");
  await phone.open("Keys");
  await ida.send("Hello");
  await jo.has("Hello");
  await ida.configure("Disappearing messages", { "1 hour": true }, () => inspect(page, "disappearing-timer"));
  await ida.shows(".lifetime", "Messages disappear after 1 hour");
  await ida.send("The door code is 4711");
  for (const pane of [jo, phone]) {
    await pane.shows(".lifetime", "Messages disappear after 1 hour");
    await pane.act("The door code is 4711", "Reply");
  }
  await inspect(page, "disappearing");
  const hasCode = (pane) => async () => (await pane.root.textContent()).includes("4711");
  await phone.setNetwork(false);
  await away.clock.fastForward("01:01:00");
  await eventually(hasCode(phone), false);
  await phone.has("Hello");

  const conversation = await idOf(ida, "Keys");
  const { api } = await script("ida");
  const stored = (text) => async () => (await cluster.run("read", conversation)).stdout.includes(text);
  await api("timer", { conversation, seconds: 1 });
  await ida.shows(".lifetime", "Messages disappear after 1 second");
  await ida.send("Gone at once");
  await eventually(stored("expired"), true);
  await ida.configure("Disappearing messages", { Off: true });
  await ida.shows(".lifetime", "");
  await ida.send("This one stays");
  for (const pane of [ida, jo]) await pane.has("Hello", "The door code is 4711", "This one stays");

  await cluster.run("update", conversation, "--lifetime", "1s", "--yes");
  await eventually(stored("door code"), false);
  for (const pane of [ida, jo]) await eventually(hasCode(pane), false);
});
