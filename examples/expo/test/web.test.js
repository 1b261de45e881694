// Runs the exported web build, with the real expo-sqlite, against a secure cluster.

import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join } from "node:path";
import { after, before, describe, test } from "node:test";
import { startCluster } from "../../../sdk/typescript/build/cluster.js";
import { startBrowser } from "../../chat/test/world.js";

const exported = (path) => readFile(new URL("../dist/" + path, import.meta.url));
const types = { ".html": "text/html", ".js": "text/javascript", ".wasm": "application/wasm" };
const site = createServer((request, response) => {
  const path = new URL(request.url, origin).pathname.slice(1) || "index.html";
  exported(path).then(
    (body) => response.setHeader("Content-Type", types[extname(path)] ?? "text/plain").end(body),
    () => response.writeHead(404).end(),
  );
});
const pageErrors = [];
let origin, cluster, browser, ann, bob;

const sees = (page, text) => page.getByText(text, { exact: true }).waitFor(); // fails if it is there twice
const press = (page, name) => page.getByRole("button", { name }).click();
const append = (timeline, user, text) => cluster.cli("append", timeline, text, "--sender=user:" + user);
const tokenOf = (user) => cluster.cli("token", user, "--data-dir=" + join(cluster.ca, "../.."));

async function shoot(page, name) {
  if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, name + ".png") });
}

async function newPhone() {
  const page = await browser.newPage({ viewport: { width: 390, height: 780 } });
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (error) => pageErrors.push(error));
  await page.goto(origin);
  return page;
}

async function signIn(page, user, token) {
  await page.getByLabel("Gateway").fill(cluster.gateway.replace("https", "http"));
  await page.getByLabel("User").fill("user:" + user);
  await page.getByLabel("Token").fill(token);
  await shoot(page, "sign-in");
  await press(page, "Sign in");
}

async function say(page, text) {
  await page.getByLabel("Message").fill(text);
  await press(page, "Send");
  await sees(page, text);
}

/** React Native for the web derives AppState from this. */
const setVisibility = (page, value) => page.evaluate((value) => {
  Object.defineProperty(document, "visibilityState", { value, configurable: true });
  document.dispatchEvent(new Event("visibilitychange"));
}, value);

/** Reports whether any file of expo-sqlite has a payload. */
const filesHave = (page, text) => page.evaluate(async (wanted) => {
  const folder = await (await navigator.storage.getDirectory()).getDirectoryHandle("expo-sqlite");
  const files = await Array.fromAsync(folder.values(), async (file) => (await file.getFile()).text());
  return files.some((content) => content.includes(wanted));
}, btoa(text));

test("the bundles for Android and iOS are Hermes bytecode with the store", async () => {
  const { fileMetadata } = JSON.parse(await exported("metadata.json"));
  for (const platform of ["android", "ios"]) {
    const bundle = await exported(fileMetadata[platform].bundle);
    assert.equal(bundle.toString("hex", 0, 8), "c61fbc03c103191f");
    assert.ok(bundle.includes("PRAGMA secure_delete"));
  }
});

describe("the web build", () => {
  before(async () => {
    await once(site.listen(0, "127.0.0.1"), "listening");
    origin = `http://127.0.0.1:${site.address().port}`;
    cluster = await startCluster({ secure: true, flags: ["--users=ann,bob", "--origins=" + origin] });
    for (const [id, title] of [["conv/log", "Harbour log"], ["conv/crew", "Saturday crew"]]) {
      await cluster.cli("participants", id, "--add=user:ann", "--add=user:bob");
      await cluster.cli("update", id, "--set=title=" + title);
    }
    for (let n = 1; n <= 60; n++) await append("conv/log", "dan", `Berth ${n} is free`);
    await append("conv/crew", "carol", "The forecast says force 4 from the west, and sun all afternoon.");
    await append("conv/crew", "bob", "When is high tide?");
    browser = await startBrowser();
    [ann, bob] = [await newPhone(), await newPhone()];
  });

  after(async () => {
    await browser?.close();
    await cluster?.stop();
    site.close();
  });

  test("names a wrong token, and lists conversations with a right one", async () => {
    await signIn(ann, "ann", "wrong");
    await sees(ann, "The token is wrong or has expired");
    await press(ann, "Renew");
    await signIn(ann, "ann", await tokenOf("ann"));
    await sees(ann, "Bob: When is high tide?");
    await ann.getByLabel("60 unread").waitFor();
    await sees(ann, "Ann");
    await shoot(ann, "list");
  });

  test("loads older messages, and marks a conversation as read", async () => {
    await press(ann, "Harbour log");
    await ann.waitForFunction(() => {
      const list = document.querySelector("[data-testid=messages]");
      list.scrollTop += 300;
      return list.textContent.includes("Berth 1 is free");
    }, null, { polling: 100 });
    await press(ann, "Back");
    await sees(ann, "Dan: Berth 60 is free");
    await ann.getByLabel("60 unread").waitFor({ state: "detached" });
  });

  test("shows messages, presence, typing and receipts", async () => {
    await signIn(bob, "bob", await tokenOf("bob"));
    for (const page of [ann, bob]) await press(page, "Saturday crew");
    await sees(ann, "Bob is online");
    await say(ann, "At six. Meet at the pier?");
    await sees(bob, "At six. Meet at the pier?");
    await sees(ann, /· Read$/);
    const typing = sees(ann, "Bob is typing…").then(() => true);
    // A signal may be lost, so Bob types on.
    const type = () => bob.getByLabel("Message").pressSequentially("I will ", { delay: 100 });
    await Promise.all([typing, (async () => {
      do await type();
      while (!(await Promise.race([typing, false])));
    })()]);
    await shoot(ann, "conversation");
  });

  test("disconnects in the background, and catches up afterwards", async () => {
    await sees(bob, "Ann is online");
    await setVisibility(ann, "hidden");
    await bob.getByText("Ann is online").waitFor({ state: "detached" });
    await say(bob, "I will bring coffee");
    await setVisibility(ann, "visible");
    await sees(ann, "I will bring coffee");
  });

  test("keeps messages and the outbox over a restart without a network", async () => {
    await ann.context().setOffline(true);
    await sees(ann, "Waiting for network…");
    await say(ann, "On my way");
    await say(ann, "Or not");
    await ann.getByRole("button", { name: "Discard" }).nth(1).waitFor();
    await shoot(ann, "offline");
    await ann.getByRole("button", { name: "Discard" }).first().click(); // the list is inverted
    await ann.getByText("Or not").waitFor({ state: "detached" });
    await ann.goto("about:blank");
    let reachable = false;
    await ann.routeWebSocket(/connect/, (socket) => (reachable ? socket.connectToServer() : socket.close()));
    await ann.context().setOffline(false);
    await ann.goto(origin);
    await press(ann, "Saturday crew");
    await sees(ann, "I will bring coffee");
    await sees(ann, /· Sending…$/);
    reachable = true;
    await ann.getByText("Sending…").waitFor({ state: "detached" });
    for (const page of [ann, bob]) await sees(page, "On my way");
  });

  test("leaves no text in the files after signing out", async () => {
    await press(ann, "Back");
    await setVisibility(ann, "hidden"); // a file cannot be read while it changes
    await sees(ann, "Waiting for network…");
    assert.equal(await filesHave(ann, "On my way"), true);
    await setVisibility(ann, "visible");
    await sees(ann, "Ann");
    await press(ann, "Sign out");
    await ann.getByLabel("Token").waitFor();
    assert.equal(await filesHave(ann, "On my way"), false);
  });

  test("has thrown nothing", () => assert.deepEqual(pageErrors, []));
});
