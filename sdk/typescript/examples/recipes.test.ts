// The code of the recipes in docs/build runs against a secure gateway, with the grants of docs/start/messenger.md.
// The helpers come from ../build, because that path is right both here and in the compiled file.

import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test, type TestContext } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { Device, Memory, textOf, webSocket, type Unsubscribe, type Window } from "@tidemark/device";
import WebSocket from "ws";
import { startCluster } from "../build/cluster.js";
import { root, until } from "../build/support.js";
import { sendFile } from "./recipes/attachments.js";
import { linesWithoutBlocked, setBlocked } from "./recipes/blocking.js";
import { expiryNotice } from "./recipes/expiry.js";
import { menuOf, showBadge, showList } from "./recipes/lists.js";
import { bannerOf, choicesFor, onWakeUp, showConversation } from "./recipes/offline.js";
import { textFor } from "./recipes/personal.js";
import { onInput, showOnline, showTicks, showTyping } from "./recipes/presence.js";
import { linesWithReactions, toggleReaction } from "./recipes/reactions.js";
import { connect } from "./recipes/sign-in.js";
import { mention, reply, showMainLine, showThread, showUnreadThreads } from "./recipes/threads.js";

const dir = mkdtempSync(join(tmpdir(), "tidemark-recipes-"));
after(() => rmSync(dir, { recursive: true }));
const { publicKey, privateKey } = generateKeyPairSync("ed25519");
const keys = join(dir, "token.pub");
writeFileSync(keys, publicKey.export({ type: "spki", format: "pem" }));
const flags = ["--jwt-keys=" + keys, "--jwt-issuer=chat", "--jwt-audience=tidemark", "--jwt-principal-prefix=user:"];
const cluster = await startCluster({ secure: true, flags });
after(cluster.stop);

const page = readFileSync(join(root, "../../docs/start/messenger.md"), "utf8");
for (const [command] of page.matchAll(/grant role:everyone .*(?= >)/g)) {
  await cluster.cli(...command.replaceAll("'", "").split(" "));
}

class TrustingSocket extends WebSocket {
  constructor(url: string, protocol: string) {
    super(url, protocol, { ca: readFileSync(cluster.ca) });
  }
}

function tokenOf(name: string): string {
  const claims = { iss: "chat", aud: "tidemark", sub: name, exp: Math.ceil(Date.now() / 1000) + 900 };
  const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const signed = `${encode({ alg: "EdDSA" })}.${encode(claims)}`;
  return `${signed}.${sign(null, Buffer.from(signed), privateKey).toString("base64url")}`;
}

function draws<T>(show: (draw: (value: T) => void) => Unsubscribe, wanted: T): Promise<T> {
  return until(show, (value) => isDeepStrictEqual(value, wanted));
}

function windowOf(device: Device, id: string, met: (window: Window) => unknown): Promise<Window> {
  return until<Window>((observer) => device.window(id, 0, 50, observer), met);
}

/** Creates a conversation of two new users, in which Ann has asked "lunch?". */
async function startConversation(t: TestContext) {
  const suffix = randomUUID();
  const id = "conv/" + suffix;
  const enter = async (name: string) => {
    const user = "user:" + name;
    await cluster.cli("participants", id, "--messenger", "--add", user);
    const dial = webSocket(cluster.gateway, TrustingSocket);
    const device = await Device.open({ user, device: "phone", store: new Memory(), dial, token: () => tokenOf(name) });
    t.after(() => device.close());
    return device;
  };
  const ann = await enter("ann-" + suffix);
  const bob = await enter("bob-" + suffix);
  await ann.send(id, { payload: "lunch?" });
  const { timeline } = await windowOf(bob, id, (w) => w.messages.length === 1 && w.timeline.listed);
  return { id, ann, bob, timeline, bobPrincipal: "user:bob-" + suffix };
}

test("a notice of the backend has a text for some users, and that of a user has none", () => {
  const notice = { sender: "service:chat", payload: btoa("paid"), attributes: { "text/user:ann": "You have paid" } };
  assert.deepEqual([textFor("user:ann", notice), textFor("user:bob", notice)], ["You have paid", "paid"]);
  assert.equal(textFor("user:ann", { ...notice, sender: "user:bob" }), "paid");
});

test("a device signs in after a failure of the backend, and stops when its session ends", async (t) => {
  Object.defineProperty(globalThis, "WebSocket", { value: TrustingSocket });
  const answers = [new Response("", { status: 503 }), new Response(tokenOf("carol"))];
  t.mock.method(globalThis, "fetch", async () => answers.shift() ?? new Response("", { status: 401 }));
  const device = await connect(cluster.gateway, "carol", "laptop");
  t.after(() => device.close());
  await until(device.status.bind(device), (status) => status.phase === "online");

  await device.setOnline(false);
  await device.setOnline(true);
  const { error } = await until(device.status.bind(device), (status) => status.phase === "stopped");
  assert.equal(error?.reason, "SIGNED_OUT");
});

test("the list and the badge follow the menu", async (t) => {
  const { id, bob, timeline } = await startConversation(t);
  await cluster.cli("update", id, "--set", "title=Team");
  const lists = (...rows: string[]) => draws((draw) => showList(bob, draw), rows);
  await lists("Team (1): lunch?");
  await draws<number>((draw) => showBadge(bob, draw), 1);

  const menu = menuOf(bob, timeline);
  await menu["Mute for an hour"]();
  await draws<number>((draw) => showBadge(bob, draw), 0);
  await lists("Team (1): lunch?");
  await menu["Notify only by name"]();
  await windowOf(bob, id, (w) => w.timeline.notificationLevel === "named-mentions");
  await menu["Pin"]();
  await windowOf(bob, id, (w) => w.timeline.pinned);
  await menu["Mark as read"]();
  await lists("Team (0): lunch?");
  await menu["Delete for me"]();
  await lists();
});

test("a reply stays out of the main line, and is new until its thread is shown", async (t) => {
  const { id, ann, bob } = await startConversation(t);
  await reply(ann, id, 1, "at noon");
  await draws((draw) => showMainLine(bob, id, draw), ["lunch? [replies: 1, new: 1]"]);
  let thread: string[] = [];
  const close = showThread(bob, id, 1, (lines) => (thread = lines));
  await draws((draw) => showMainLine(bob, id, draw), ["lunch? [replies: 1, new: 0]"]);
  close();
  assert.deepEqual(thread, ["at noon"]);
});

test("a mention is counted for the mentioned user", async (t) => {
  const { id, ann, bob, bobPrincipal } = await startConversation(t);
  await mention(ann, id, [bobPrincipal], "and you, Bob?");
  const { timeline } = await windowOf(bob, id, (w) => w.timeline.unreadMentions === 1);
  assert.equal(timeline.nextMention, 2);
});

test("a reaction is given and taken back", async (t) => {
  const { id, ann, bob } = await startConversation(t);
  for (const device of [ann, bob]) device.show(id);
  const shows = (device: Device, line: string) => windowOf(device, id, (w) => linesWithReactions(w).join() === line);
  await toggleReaction(ann, await shows(ann, "lunch?"), 1, "👍");
  await toggleReaction(bob, await shows(bob, "lunch? 👍 1"), 1, "👍");
  await shows(ann, "lunch? 👍 2");
  await toggleReaction(bob, await shows(bob, "lunch? 👍 2"), 1, "👍");
  await shows(ann, "lunch? 👍 1");
});

test("a timer is announced, and removes only later messages", async (t) => {
  const { id, bob, timeline } = await startConversation(t);
  assert.equal(expiryNotice(timeline), "");
  await cluster.cli("update", id, "--timer", "2s");
  await windowOf(bob, id, (w) => expiryNotice(w.timeline) === "New messages disappear after 2 seconds.");
  await bob.send(id, { payload: "a secret" });
  await windowOf(bob, id, (w) => w.timeline.complete === 3 && w.messages.map(textOf).join() === "lunch?");
});

test("an unread thread is listed, and reading it clears the badge", async (t) => {
  const { id, ann, bob } = await startConversation(t);
  await reply(bob, id, 1, "at noon");
  await draws((draw) => showUnreadThreads(ann, draw), [`${id} #1: 1 new`]);
  await draws<number>((draw) => showBadge(ann, draw), 1);
  const close = showThread(ann, id, 1, () => {});
  await draws<number>((draw) => showBadge(ann, draw), 0);
  close();
});

test("a blocked user's message in a group is covered", async (t) => {
  const { id, ann, bob, bobPrincipal } = await startConversation(t);
  await setBlocked(ann, bobPrincipal, true);
  await bob.send(id, { payload: "spam" });
  await windowOf(ann, id, (w) => linesWithoutBlocked(w).join() === "lunch?,(blocked)");
  await setBlocked(ann, bobPrincipal, false);
  await windowOf(ann, id, (w) => linesWithoutBlocked(w).join() === "lunch?,spam");
});

test("messages wait while offline, and rejected ones are discarded or tried again", async (t) => {
  const { id, ann, bob, bobPrincipal } = await startConversation(t);
  const shows = (device: Device, ...lines: string[]) => draws((draw) => showConversation(device, id, draw), lines);
  await bob.setOnline(false);
  await bob.send(id, { payload: "no" });
  await bob.send(id, { payload: "yes" });
  await shows(bob, "lunch?", "no (sending)", "yes (sending)");

  await cluster.cli("participants", id, "--add", bobPrincipal, "--role", "reader");
  await bob.setOnline(true);
  const refused = "(not sent: You are not allowed to do this here.)";
  await shows(bob, "lunch?", "no " + refused, "yes " + refused);

  await cluster.cli("participants", id, "--add", bobPrincipal, "--role", "writer");
  const { pending } = await windowOf(bob, id, (w) => w.timeline.role === "writer");
  await choicesFor(bob, pending[0]!)["Discard"]();
  await choicesFor(bob, pending[1]!)["Try again"]();
  await shows(bob, "lunch?", "yes");
  await shows(ann, "lunch?", "yes");
});

test("a message names a file only after its upload has succeeded", async (t) => {
  const { id, ann, bob } = await startConversation(t);
  const file = new File(["soup"], "menu.txt");
  const store = t.mock.method(globalThis, "fetch", async (url: string) => {
    return new Response("", { status: url === "/valid" ? 200 : 403 });
  });
  await assert.rejects(sendFile(ann, id, file, { attachment: "A", url: "/expired" }), /403/);
  await sendFile(ann, id, file, { attachment: "B", url: "/valid" });
  assert.deepEqual(store.mock.calls[1]?.arguments, ["/valid", { method: "PUT", body: file }]);
  const { messages } = await windowOf(bob, id, (w) => w.messages.length > 1);
  assert.deepEqual(messages.slice(1).map((m) => [textOf(m), m.attributes]), [["menu.txt", { attachment: "B" }]]);
});

test("Ann sees Bob online, typing and reading", async (t) => {
  const { id, ann, bob, bobPrincipal } = await startConversation(t);
  await bob.sync();
  await ann.send(id, { payload: "at noon?" });
  await ann.sync();
  await bob.sync();
  await draws<string>((draw) => showOnline(ann, bobPrincipal, draw), "online");
  await draws<string>((draw) => showTicks(ann, id, bobPrincipal, 2, draw), "delivered");
  const keys = setInterval(() => void onInput(bob, id, "y"), 50);
  const typing = draws<string>((draw) => showTyping(ann, id, draw), "typing: " + bobPrincipal);
  await typing.finally(() => clearInterval(keys));
  await bob.markRead(id, 2);
  await draws<string>((draw) => showTicks(ann, id, bobPrincipal, 2, draw), "read");
});

test("a wake-up stores the new message, and suspends again", async (t) => {
  const { id, ann, bob } = await startConversation(t);
  await until(bob.status.bind(bob), (status) => bannerOf(status) === "");
  await bob.suspend();
  await ann.send(id, { payload: "now" });
  await ann.sync();
  await onWakeUp(bob, () => false);
  await bob.markRead(id, 1);
  await onWakeUp(bob, () => true);
  await until(bob.status.bind(bob), (status) => status.suspended && bannerOf(status) === "Offline");
  await bob.setOnline(false);
  await bob.resume();
  assert.equal((await bob.messages(id)).map(textOf).at(-1), "now");
});
