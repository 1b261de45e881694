// The secure chat in Chromium, against three nodes and two gateways. The last test kills processes.

import assert from "node:assert/strict";
import { test } from "node:test";
import { build } from "esbuild";
import { eventually, Pane, patience } from "./pane.js";
import { checkAccessibility, cluster, desktop, group, newTab, phone, script, shoot, useChat, visit } from "./visit.js";
import { inRepository } from "./world.js";

useChat("--secure", "--search");

test("tabs share one device, and one takes over from the leading tab", async (t) => {
  const leading = await visit(t);
  const [first] = await group(leading, "Tabs", "arog");
  const others = [new Pane(await newTab(leading.context()), 0), new Pane(await newTab(leading.context()), 0)];
  let sockets = 0;
  for (const pane of others) pane.page.on("websocket", () => sockets++);
  for (const pane of others) await pane.open("Tabs");
  await others[0].send("by way of the first tab");
  for (const pane of [first, ...others]) await pane.has("by way of the first tab");
  assert.equal(sockets, 0);
  await first.send("as the tab closes");
  await first.shows(".message .text", "by way of the first tab", "as the tab closes");
  await leading.close();
  await others[1].send("afterwards");
  for (const pane of others) await pane.has("by way of the first tab", "as the tab closes", "afterwards");
  assert.equal(sockets, 1);
});

test("the layer runs in a Worker", async (t) => {
  const page = await visit(t, { bypassCSP: true }); // the policy of the chat allows no Worker
  const entryPoints = [inRepository("examples/chat/test/worker.js")];
  const { outputFiles: [bundle] } = await build({ entryPoints, bundle: true, write: false, format: "esm" });
  const { principal, token, api } = await script("arog");
  const job = { user: principal, token, timeline: await api("conversations", { title: "Work" }) };
  const texts = await page.evaluate(async ([source, job, limit]) => {
    const worker = new Worker(URL.createObjectURL(new Blob([source], { type: "text/javascript" })), { type: "module" });
    const gateways = await (await fetch("api/gateways")).json();
    worker.postMessage({ ...job, gateways, text: "from a Worker" });
    return new Promise((resolve, reject) => {
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = ({ message }) => reject(new Error(message));
      setTimeout(() => reject(new Error("the Worker has not answered")), limit);
    });
  }, [bundle.text, job, patience]);
  assert.deepEqual(texts, ["from a Worker"]);
});

// This is not the first test, because a new cluster tells no presence for some seconds.
test("looks right, and is accessible, at two widths in both schemes", async (t) => {
  const page = await visit(t);
  await page.getByLabel("Name").waitFor();
  await checkAccessibility(page);
  await shoot(page, "sign-in");
  await page.getByText("Show me three devices").click();
  const [histo, ronin, sydney] = [0, 1, 2].map((index) => new Pane(page, index));
  for (const pane of [histo, ronin, sydney]) await pane.open("#ubuntu");
  await histo.shows(".presence", "13 members, 3 online");
  await histo.act(/a performance hit/, "Reply");
  const advice = "On a data disk, tune2fs -m 1 is fine: https://man7.org/linux/man-pages/man8/tune2fs.8.html";
  await histo.send(advice);
  await histo.shows("summary", "Read by 2 of 12");
  for (const pane of [ronin, sydney]) await pane.act(advice, "Like");
  await histo.shows(".reactions button", "👍 2");
  await ronin.act(advice, "Thread");
  await ronin.send("@histo does that work while it is mounted?");
  assert.match((await ronin.texts(".quote"))[0], /^In reply to arog/);
  await histo.button("Next mention").click();
  await histo.root.locator(".mentioned").waitFor();
  await histo.send("Yes, @ronin, no need to unmount");
  await histo.button("Close the thread").click();
  await sydney.shows(".replies", "2 replies"); // sydney does not follow the thread
  await histo.root.locator("summary").click();
  await sydney.setNetwork(false);
  await sydney.send("Good to know! Trying that as soon as my train leaves this tunnel");
  await sydney.shows(".state", "Waiting to be sent");
  await histo.shows(".presence", "13 members, 2 online");
  await ronin.typeUntilSeen("That gave me 36 GB back", histo, "ronin is typing…");
  await page.mouse.move(0, 0);
  if (process.env.TIDEMARK_CHAT_PICTURE) {
    const picture = await page.screenshot({ path: inRepository("docs/chat.png") });
    assert.ok(picture.length < 250_000, `the README's picture has ${picture.length} bytes`);
  }
  for (const [width, viewport] of Object.entries({ desktop, phone })) {
    await page.setViewportSize(viewport);
    await histo.root.scrollIntoViewIfNeeded();
    for (const colorScheme of ["light", "dark"]) {
      await page.emulateMedia({ colorScheme });
      await shoot(page, `${width}-${colorScheme}`);
      await checkAccessibility(page);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), viewport.width);
    }
  }
  await histo.button("Members").click();
  await shoot(page, "phone-members");
  await checkAccessibility(page);
  await page.keyboard.press("Escape");
  await histo.button("Back to the conversations").click();
  await shoot(page, "phone-list");
  await histo.root.getByRole("searchbox").fill("grub");
  await histo.shows(".note", "3 found here and on the server");
  await shoot(page, "phone-search");
});

test("a conversation", async (t) => {
  const page = await visit(t);
  const [ann, bob, cy] = await group(page, "Lunch", "ann", "bob", "cy");
  const markup = "<img src=x onerror=alert(1)> <b>pizza?</b>";

  await t.test("presence and typing", async () => {
    await ann.shows(".presence", "3 members, 3 online");
    await cy.setNetwork(false);
    await ann.shows(".presence", "3 members, 2 online");
    await bob.typeUntilSeen("a", ann, "bob is typing…");
  });

  await t.test("text is never HTML; receipts have names", async () => {
    await ann.send(markup);
    await bob.has(markup);
    await ann.shows(".receipt", "Read by 1 of 2bob");
    await cy.setNetwork(true);
    await ann.shows(".receipt", "Read by 2 of 2bob, cy");
    await bob.shows(".announcer span", `ann: ${markup} `);
  });

  await t.test("reply by keyboard, edit, recall", async () => {
    await bob.input.fill("");
    for (const key of ["Shift+Tab", "ArrowUp"]) await page.keyboard.press(key);
    await bob.shows(".actions button:not([tabindex])", "Reply", "Thread", "👍", "❤️", "😂", "+");
    for (const key of ["Tab", "Enter", "n", "o", "Enter"]) await page.keyboard.press(key);
    await cy.shows(".quote", `In reply to ann: ${markup}`);
    await bob.act("no", "Edit");
    await bob.send("yes, sushi");
    await ann.act(markup, "Recall");
    for (const pane of [ann, bob, cy]) {
      await pane.has("Message removed", "yes, sushi");
      await pane.shows(".quote", "In reply to ann: Message removed");
    }
  });

  await t.test("unread, folders and muting", async () => {
    await ann.create("cy");
    await cy.button("Back to the conversations").click();
    await ann.send("one");
    await ann.send("two");
    await eventually(() => cy.row("ann").locator(".badge").allTextContents(), ["2 unread"]);
    await cy.shows('[data-folder="People"]', "People2 unread");
    await ann.shows(".state", "Delivered");
    await cy.root.getByRole("button", { name: "People" }).click();
    await cy.shows(".row strong", "ann");
    await cy.open("ann");
    await ann.shows(".state", "Read");
    await cy.button("Mute").click();
    await cy.button("Back to the conversations").click();
    await ann.send("three");
    await cy.shows('[data-folder="People"]', "Peopleunread, muted");
  });

  await t.test("a new member gets the history", async () => {
    await bob.add("dee");
    await bob.shows(".presence", "4 members, 3 online");
    const dee = await Pane.signIn(page, "dee");
    await dee.open("Lunch");
    await dee.has("Message removed", "yes, sushi");
  });

  await t.test("the search server finds words in any order", async () => {
    await ann.searchServer("sushi yes", ["yes", "sushi"]);
  });

  await t.test("search works offline, and finds nothing that was recalled", async () => {
    await ann.setNetwork(false);
    await ann.root.getByRole("searchbox").fill("pizza?");
    await ann.shows(".note", "0 found on this device");
    await ann.root.getByRole("searchbox").fill("SUSHI");
    await ann.shows(".row .preview", "bob: yes, sushi");
    await ann.row("Lunch").click();
    await ann.shows(".message:focus .text", "yes, sushi");
  });
});

test("a reload keeps messages and outbox; signing out wipes them", async (t) => {
  const page = await visit(t);
  const [eve, fay] = await group(page, "Tunnel", "eve", "fay");
  await eve.send("before");
  await eve.has("before");
  await eve.setNetwork(false);
  await eve.act("before", "Edit");
  await eve.send("before the tunnel");
  await eve.send("in the tunnel");
  await eve.shows(".phase", "Offline · 2 to send");
  await page.reload();
  await eve.shows(".message .text", "before the tunnel", "in the tunnel");
  await eve.shows(".state", "Waiting to be sent", "Waiting to be sent");
  await fay.send("hello?");
  await fay.has("before", "hello?");
  await eve.setNetwork(true);
  for (const pane of [eve, fay]) await pane.has("before the tunnel", "hello?", "in the tunnel");

  const stored = () => page.evaluate(async () =>
    [(await indexedDB.databases()).map((db) => db.name), { ...localStorage }, { ...sessionStorage }]);
  assert.equal((await stored())[0].length, 2);
  await fay.button("Sign out and wipe this device").click();
  await eve.shows(".presence", "2 members, 1 online");
  await eve.button("Sign out and wipe this device").click();
  await eventually(stored, [[], { "chat.devices": "[]" }, {}]);
});

test("what the page still asks of a device that signs out is dropped without an error", async (t) => {
  const page = await visit(t);
  const [uwe] = await group(page, "Exit", "uwe", "vera");
  await uwe.root.evaluate((pane) => {
    pane.querySelector(".sign-out").click();
    pane.querySelector(".back").click();
  });
  await eventually(() => page.locator(".device").count(), 1);
});

test("a message whose answer is lost is sent again, and arrives once", async (t) => {
  const page = await visit(t);
  const sockets = [];
  await page.routeWebSocket(/connect/, (socket) => sockets.push([socket, socket.connectToServer()]));
  await page.reload();
  const [max, ned] = await group(page, "Void", "max", "ned");
  // Max hears only pongs. Without them, its device would soon connect again by itself.
  const [device, gateway] = sockets[0];
  gateway.onMessage((frame) => JSON.parse(frame).pong && device.send(frame));
  await max.send("once");
  await ned.has("once");
  await max.shows(".state", "Sending…");
  await max.setNetwork(false);
  await max.shows(".state", "May have arrived; it will not arrive twice");
  await max.send("and more");
  await max.setNetwork(true);
  for (const pane of [max, ned]) await pane.has("once", "and more");
});

test("two devices of a user share marks and settings, and a refused edit is shown", async (t) => {
  const page = await visit(t);
  const [laptop, mobile] = await group(page, "Notes", "kim", "kim");
  await laptop.send("draft");
  await mobile.has("draft");
  await mobile.setNetwork(false);
  await mobile.act("draft", "Edit");
  await mobile.send("final");
  await mobile.button("Mute").click();
  await laptop.act("draft", "Recall");
  await laptop.has("Message removed");
  await laptop.shows(".state", "Sent");
  await mobile.setNetwork(true);
  await eventually(() => laptop.button("Mute").getAttribute("aria-pressed"), "true");
  await mobile.shows(".failed .state button", "Edit", "Discard");
  await mobile.shows(".message .text", "Message removed", "final");
  await mobile.button("Discard").click();
  await mobile.has("Message removed");
  const unread = () => laptop.row("Dual boot").locator(".badge").allTextContents();
  const histo = await script("histo");
  const { id } = (await histo.api("open-groups", {})).find(({ title }) => title === "Dual boot");
  const message = { timeline: id, message_id: "welcome", sender: histo.principal, type: "text", payload: btoa("Hi") };
  await histo.gateway("/v1/push", message);
  await eventually(unread, ["1 unread"]);
  await mobile.open("Dual boot");
  await eventually(unread, []);
});

test("scrolling back fetches older messages", async (t) => {
  const page = await visit(t);
  const { principal: sender, api, gateway } = await script("lee");
  const timeline = await api("conversations", { title: "Long" });
  const texts = Array.from({ length: 70 }, (_, i) => String(i));
  for (const text of texts) {
    const answer = await gateway("/v1/push", { timeline, message_id: text, sender, type: "text", payload: btoa(text) });
    assert.ok(answer.ok, await answer.text());
  }
  const lee = await Pane.signIn(page, "lee");
  await lee.open("Long");
  await lee.has(...texts.slice(20));
  await lee.scrollTo("top");
  await lee.has(...texts);
});

test("nothing is lost or doubled by network cuts, a killed gateway and a killed leader", async (t) => {
  const page = await visit(t);
  let lastSocket;
  page.on("websocket", (socket) => (lastSocket = socket.url()));
  const users = ["hal", "ida", "jo"];
  const panes = await group(page, "Storm", ...users);
  const leader = await cluster.leader();
  const sent = users.map(() => []);
  const round = async () => {
    for (const [i, pane] of panes.entries()) {
      sent[i].push(`${users[i]} ${sent[i].length}`);
      await pane.send(sent[i].at(-1));
    }
  };
  await round();
  await panes[0].setNetwork(false);
  await round();
  // The device that has connected last is on this gateway.
  process.kill(cluster.gateways.find((g) => lastSocket.includes(new URL(g.address).host)).pid, "SIGKILL");
  await round();
  await panes[0].root.getByRole("switch").check();
  await round();
  await panes[2].shows(".phase", "Online");
  await round();
  process.kill(leader.pid, "SIGKILL");
  await round();
  await panes[1].setNetwork(false);
  await round();
  await panes[1].root.getByRole("switch").check();
  await round();

  const stored = () => panes[0].texts('.message:not([data-seq="0"]) .text');
  const bySender = (texts) => users.map((user) => texts.filter((text) => text.startsWith(user)));
  await eventually(async () => bySender(await stored()), sent);
  const all = await stored();
  for (const pane of panes) await pane.has(...all);
  // A new device has only what the cluster has.
  const fresh = await Pane.signIn(page, "hal");
  await fresh.open("Storm");
  await fresh.has(...all);
});
