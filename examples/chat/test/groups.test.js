// Who is in a group, and what each may see and do, in a cluster that enforces it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { eventually, Pane, patience } from "./pane.js";
import { checkAccessibility, cluster, desktop, group, phone, script, shoot, useChat, visit } from "./visit.js";

useChat("--secure", "--search", "--nodes", "1");

const removed = "You were removed from this group, or left it on another device.";

test("reactions are silent, are taken back, and work offline", async (t) => {
  const [ann, bob, cy] = await group(await visit(t), "Cake", "ann", "bob", "cy");
  await ann.send("cake?");
  await ann.shows("summary", "Read by 2 of 2");
  await cy.button("Back to the conversations").click();
  await bob.act("cake?", "Like");
  await ann.act("cake?", "Like");
  for (const pane of [ann, bob]) await pane.shows(".reactions button", "👍 2");
  await bob.setNetwork(false);
  await bob.button("👍 2").click();
  await bob.act("cake?", "Love");
  await bob.shows(".reactions button", "👍 1", "❤️ 1");
  await bob.setNetwork(true);
  await ann.shows(".reactions button", "👍 1", "❤️ 1");
  await ann.shows('.reactions [aria-pressed="true"]', "👍 1");
  // The inbox is in order, so cy has the reactions when the next conversation appears.
  await ann.create("cy");
  await cy.row("ann").waitFor();
  assert.deepEqual(await cy.row("Cake").locator(".preview, .badge").allTextContents(), ["ann: cake?"]);
  await cy.open("Cake");
  await cy.has("cake?");
  await cy.shows(".reactions button", "👍 1", "❤️ 1");
});

test("only addresses of http and https are links", async (t) => {
  const page = await visit(t);
  const [dee] = await group(page, "Links", "dee");
  const text = `See ${cluster.url}/icon.svg, (https://example.com/a_(b)?c=1&d). Not javascript:alert(1) ` +
    'data:text/html,x <a href="ftp://example.com">x</a> https://bank.example@other.example http://[';
  await dee.send(text);
  await dee.has(text);
  const links = dee.root.locator(".messages a");
  const hrefs = await links.evaluateAll((all) => all.map((a) => a.href));
  assert.deepEqual(hrefs, [cluster.url + "/icon.svg", "https://example.com/a_(b)?c=1&d"]);
  const [opened] = await Promise.all([page.context().waitForEvent("page"), links.first().click()]);
  await opened.waitForURL(hrefs[0]);
  assert.deepEqual(await opened.evaluate(() => [window.opener, document.referrer]), [null, ""]);
});

test("a moderator removes messages and people", async (t) => {
  const page = await visit(t);
  const [eve, fay, gus] = await group(page, "Garden", "eve", "fay", "gus");
  await fay.send("Seeds are at https://example.com/seeds");
  await eve.has("Seeds are at https://example.com/seeds");
  await eve.act("Seeds are at https://example.com/seeds", "Like");
  await gus.send("buy my watches");
  await fay.has("Seeds are at https://example.com/seeds", "buy my watches");
  assert.equal(await fay.message("buy my watches").getByRole("button", { name: "Remove" }).count(), 0);
  await eve.act("buy my watches", "Remove");
  for (const pane of [eve, fay, gus]) await pane.has("Seeds are at https://example.com/seeds", "Message removed");

  await fay.button("Members").click();
  await eventually(() => page.locator("dialog li").count(), 3);
  assert.equal(await page.locator("dialog [data-remove]").count(), 0);
  await page.keyboard.press("Escape");
  await eve.button("Members").click();
  await page.getByLabel("Remove gus").waitFor();
  await checkAccessibility(page);
  await shoot(page, "desktop-members");
  await page.getByLabel("Remove gus").click();
  await gus.shows(".gone p", removed);
  assert.equal(await gus.input.isVisible(), false);
  await fay.shows(".notice", "eve created the group", "eve removed gus");
  await eventually(async () => (await fay.texts(".presence"))[0].split(",")[0], "2 members");
  await eve.send("quiet again");
  await fay.has("Seeds are at https://example.com/seeds", "Message removed", "quiet again");
  await eve.message("quiet again").locator(".bubble").hover();
  await checkAccessibility(page);
  await shoot(page, "desktop-removed");
  await page.setViewportSize(phone);
  await gus.root.scrollIntoViewIfNeeded();
  await shoot(page, "phone-removed");
  await page.setViewportSize(desktop);

  await page.reload();
  await gus.shows(".phase", "Online");
  await gus.shows(".gone p", removed);
  await gus.has("Seeds are at https://example.com/seeds", "Message removed");
  await fay.tryToAdd("gus");
  await page.getByText("gus was removed from this group, and only a moderator can undo that").waitFor();
  await page.keyboard.press("Escape");
  await eve.add("gus");
  await gus.send("sorry");
  for (const pane of [eve, gus]) {
    await pane.has("Seeds are at https://example.com/seeds", "Message removed", "quiet again", "sorry");
  }
});

test("a device that was offline learns of its removal, and sends nothing", async (t) => {
  const page = await visit(t);
  const [hal, ida] = await group(page, "Tunnel", "hal", "ida");
  await ida.setNetwork(false);
  await ida.send("too late");
  await hal.button("Members").click();
  await page.getByLabel("Remove ida").click();
  await hal.shows(".presence", "1 member");
  await ida.setNetwork(true);
  await ida.shows(".gone p", removed);
  await ida.shows(".failed .state button", "Discard");
  await hal.send("alone");
  await hal.has("alone");
  await ida.button("Delete from this device").click();
  await eventually(() => ida.row("Tunnel").count(), 0);
});

test("users join an open group, and the moderator who leaves has an heir", async (t) => {
  const page = await visit(t);
  const [jo, kim] = [await Pane.signIn(page, "jo"), await Pane.signIn(page, "kim")];
  await jo.create("", "Chess", "Anybody may join");
  await jo.send("e4");
  await jo.has("e4");
  await page.setViewportSize(phone);
  await kim.button("New conversation").click();
  await page.getByLabel("Join Chess").waitFor();
  await checkAccessibility(page);
  await shoot(page, "phone-create");
  await page.getByLabel("Join Chess").click();
  await page.setViewportSize(desktop);
  await kim.has("e4");
  await jo.shows(".notice", "jo created the group", "kim joined");
  assert.deepEqual(await jo.row("Chess").locator(".preview").allTextContents(), ["You: e4"]);
  await jo.button("Members").click();
  await page.getByText("Leave the group").click();
  await eventually(() => jo.row("Chess").count(), 0);
  await kim.shows(".notice", "jo created the group", "kim joined", "jo left, and kim is now a moderator");
  await kim.act("e4", "Remove");
  await kim.has("Message removed");
  await page.reload();
  await jo.shows(".phase", "Online");
  await jo.row("#ubuntu").waitFor();
  assert.equal(await jo.row("Chess").count(), 0);
});

test("a newcomer does not see hidden history, in the list, the messages or a search", async (t) => {
  const page = await visit(t);
  const [lee, max] = [await Pane.signIn(page, "lee"), await Pane.signIn(page, "max")];
  await lee.create("", "Party", "Hide earlier messages from newcomers");
  await lee.send("the present is a zeppelin");
  await lee.has("the present is a zeppelin");
  await lee.add("max");
  await eventually(() => max.row("Party").locator(".preview, .badge").allTextContents(), ["No messages yet"]);
  await max.open("Party");
  await lee.send("welcome, no zeppelin here");
  await max.has("welcome, no zeppelin here");
  await max.shows(".notice", "lee added max");
  assert.equal(await max.button("Show older messages").isVisible(), false);
  await max.button("Back to the conversations").click();
  // The index has both messages when it has the second.
  await max.searchServer("here zeppelin", ["zeppelin", "here"]);
  await max.root.getByRole("searchbox").fill("zeppelin");
  await max.shows(".note", "1 found here and on the server");
});

test("the cluster refuses what the page does not offer", async (t) => {
  const [ned, olga, pat] = [await script("ned"), await script("olga"), await script("pat")];
  const timeline = await ned.api("conversations", { title: "Club", members: ["olga"] });
  const push = async (who, sender, type) =>
    (await who.gateway("/v1/push", { timeline, message_id: sender, sender, type, payload: btoa("ned left") })).status;
  assert.equal(await push(pat, pat.principal, "text"), 403);
  assert.equal(await push(olga, ned.principal, "text"), 403);
  assert.equal(await push(olga, "service:chat", "notice"), 403);
  assert.ok((await push(olga, olga.principal, "notice")) < 300);
  const pane = await Pane.signIn(await visit(t), "ned");
  await pane.open("Club");
  await pane.has("ned left");
  await pane.shows(".notice", "ned created the group");
});

test("signing out ends the session, its tokens and its connections, or asks if it cannot", async (t) => {
  const page = await visit(t);
  const answer = page.waitForResponse(/api\/token/);
  const laptop = await Pane.signIn(page, "rex");
  const token = await (await answer).json();
  const listen = () => fetch(cluster.gateways[0].address + "/v1/events?timeline=inbox/user:rex",
    { headers: { Authorization: "Bearer " + token }, signal: AbortSignal.timeout(patience) });
  const stream = await listen();
  assert.equal(stream.status, 200);
  const mobile = await Pane.signIn(page, "rex");
  await page.route(/api\/sign-out/, (route) => route.fulfill({ status: 502 }), { times: 1 });
  const asked = page.waitForEvent("dialog").then(async (dialog) => (await dialog.dismiss(), dialog.message()));
  await laptop.button("Sign out and wipe this device").click();
  assert.match(await asked, /the session cannot be ended/);
  for (const pane of [laptop, mobile]) await pane.shows(".phase", "Online");

  assert.equal(await laptop.signOut(), 401);
  await stream.text(); // the gateway ends it
  assert.equal((await listen()).status, 401);
  await new Pane(page, 0).create("rex", "Still here");
});

test("a user who is added later is no reader of earlier messages", async (t) => {
  const page = await visit(t);
  const [sam, tia] = await group(page, "Late", "sam", "tia");
  await tia.button("Back to the conversations").click();
  await sam.send("early");
  await sam.shows(".state", "Delivered");
  await sam.add("absent");
  await page.reload();
  await sam.shows(".presence", "3 members, 2 online");
  await sam.shows(".state, .receipt", "Delivered");
  await tia.open("Late");
  await sam.shows(".receipt", "Read by 1 of 1tia");
});

test("a lost device is signed out, and the user's other one goes on", async (t) => {
  const page = await visit(t);
  const [laptop, mobile] = await group(page, "Keys", "quin", "quin");
  const { device } = await page.evaluate(() => JSON.parse(localStorage["chat.devices"])[1]);
  await cluster.run("revoke", "user:quin", "--device", device);
  await mobile.shows(".phase", "Stopped");
  await laptop.send("new password");
  await laptop.has("new password");
  await page.reload();
  await mobile.shows(".trouble", "This device was signed out. Wipe it, and sign in again.");
  await mobile.has();
});
