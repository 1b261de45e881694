// The push server between a cluster and a push service. These tests sign their own events.

import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Webhook } from "standardwebhooks";
import { ownPorts, startCluster } from "../../chat/test/world.js";
import { isPushService } from "../src/webpush.js";
import { startPush } from "./programs.js";

const port = await ownPorts();
const url = `http://127.0.0.1:${port}`;
const secret = "whsec_" + randomBytes(32).toString("base64");
const webhook = new Webhook(secret);
let cluster, push;

before(async () => {
  cluster = await startCluster("--secure", "--nodes", "1");
  await writeFile(join(cluster.dir, "hooks.secret"), `# a comment\n${secret}\n`);
  push = await startPush(cluster, port);
});
after(() => Promise.all([push?.stop(), cluster?.stop()]));

/** Signs a device in, and has the chat's backend keep its subscription. */
async function subscribe(user, device, { subscription }) {
  const call = async (path, body, token) => {
    const headers = { Authorization: "Bearer " + token };
    return (await fetch(`${cluster.url}/api/${path}`, { method: "POST", body: JSON.stringify(body), headers })).json();
  };
  const { session } = await call("sign-in", { user, device });
  await call("subscription", { subscription }, await call("token", {}, session));
}

function undelivered(user, body, more) {
  const message = { sender: "user:ann#phone", type: "text", body };
  const about = { timeline: "conv/1", user: "user:" + user, seq_id: "7", unread: 3, badge: 12 };
  return { id: randomUUID(), type: "undelivered", ...about, message, ...more };
}

/** Returns the status of a request. */
async function post(events, { signer = webhook, at = new Date() } = {}) {
  const body = JSON.stringify({ hook: "test", events });
  const headers = {
    "webhook-id": "id", "webhook-timestamp": String(Math.floor(at / 1000)),
    "webhook-signature": signer.sign("id", at, body),
  };
  return (await fetch(url, { method: "POST", body, headers })).status;
}

const bodies = ({ pushes }) => pushes.map(({ notice }) => notice.body);

test("each browser of the user gets the notice, encrypted and signed, and then its withdrawal", async () => {
  const [laptop, phone, other] = [push.service.browser(), push.service.browser(), push.service.browser()];
  await subscribe("bob", "laptop", laptop);
  await subscribe("bob", "phone", phone);
  await subscribe("cy", "laptop", other);
  const withdrawn = undelivered("bob", "", { type: "withdrawn", message: undefined, unread: 2, badge: 11 });
  const events = [undelivered("bob", "a secret"), { type: "message" }, withdrawn, undelivered("nobody", "hi")];
  assert.equal(await post([...events, undelivered("bob", "only here", { device: "phone" })]), 204);
  assert.deepEqual([laptop, phone, other].map(bodies),
    [["a secret", "2 unread messages"], ["a secret", "2 unread messages", "only here"], []]);
  const [first, second] = laptop.pushes;
  assert.deepEqual(first.notice, {
    tag: second.headers.topic, device: "laptop", conversation: "conv/1", seq: 7, unread: 3, badge: 12, title: "ann",
    body: "a secret", withdrawn: false,
  });
  assert.equal(first.headers.topic, second.headers.topic);
  assert.equal(first.signer, push.publicKey);
  assert.ok(!first.body.includes("a secret"));
});

test("a badge and a mute show nothing, and the badges of a user keep their order", async () => {
  const browser = push.service.browser(503);
  await subscribe("hal", "laptop", browser);
  const events = [
    undelivered("hal", "", { type: "withdrawn", reason: "muted", message: undefined, badge: 9 }),
    { id: randomUUID(), type: "badge", user: "user:hal", badge: 4 },
  ];
  assert.deepEqual([await post(events), await post(events)], [503, 204]);
  assert.deepEqual(browser.pushes.map(({ notice: n }) => [n.conversation, n.withdrawn, n.unread, n.badge]),
    [["conv/1", true, 0, 9], ["conv/1", true, 0, 9], ["", true, 0, 4]]);
});

test("a muted conversation shows and counts only its mentions, and an expired message makes no sound", async () => {
  const browser = push.service.browser();
  await subscribe("ida", "laptop", browser);
  const muted = (mentions) => ({ muted: true, unread_mentions: mentions, muted_mentions: mentions });
  const withdrawn = { type: "withdrawn", message: undefined };
  await post([
    undelivered("ida", "look", { ...muted(2), mention: true }),
    undelivered("ida", "", { ...muted(1), ...withdrawn, reason: "edited" }),
    undelivered("ida", "", { ...muted(undefined), ...withdrawn, reason: "trimmed" }),
    undelivered("ida", "", { message: undefined, gone: true }),
  ]);
  assert.deepEqual(browser.pushes.map(({ notice: n }) => [n.title, n.body, n.unread, n.badge, n.withdrawn]), [
    ["ann mentioned you", "look", 2, 14, false],
    ["Tidemark chat", "1 unread mention", 1, 13, true],
    ["Tidemark chat", "0 unread mentions", 0, 12, true],
    ["Tidemark chat", "3 unread messages", 3, 12, true],
  ]);
  assert.deepEqual(browser.pushes.map(({ headers }) => headers.ttl / 86_400), [1, 28, 28, 28]);
});

test("a correction replaces the newest text, and threads and reactions have their own notices", async () => {
  const browser = push.service.browser();
  await subscribe("jo", "laptop", browser);
  await post([
    undelivered("jo", "tpyo"),
    undelivered("jo", "older", { type: "corrected", seq_id: "6" }),
    undelivered("jo", "typo", { type: "corrected", newest: true }),
    undelivered("jo", "reply", { thread_seq_id: "2" }),
    undelivered("jo", "", { type: "reacted", reacted_seq_id: "2", reaction: "👍" }),
  ]);
  assert.deepEqual(bodies(browser), ["tpyo", "typo", "reply", "Reacted 👍 to your message"]);
  const topics = browser.pushes.map(({ headers }) => headers.topic);
  assert.deepEqual(topics.map((topic) => topics.indexOf(topic)), [0, 0, 2, 3]);
  assert.deepEqual(browser.pushes.map(({ notice }) => !!notice.corrected), [false, true, false, false]);
});

test("a push service keeps no text beyond its expiry", async () => {
  const browser = push.service.browser();
  await subscribe("kim", "laptop", browser);
  const inAnHour = Date.now() + 3_600_000;
  await post([inAnHour, Date.now() - 1].map((at) =>
    undelivered("kim", "", { message: { type: "text", body: "secret", expires_at: new Date(at) } })));
  assert.deepEqual(bodies(browser), ["secret", "3 unread messages"]);
  const [{ notice, headers }] = browser.pushes;
  assert.equal(notice.expiresAt, inAnHour);
  assert.ok(headers.ttl > 3000 && headers.ttl <= 3600, headers.ttl);
});

test("a request with another secret, or an old one, sends nothing", async () => {
  const browser = push.service.browser();
  await subscribe("dee", "laptop", browser);
  const events = [undelivered("dee", "forged")];
  assert.equal(await post(events, { signer: new Webhook("whsec_" + "A".repeat(32)) }), 401);
  assert.equal(await post(events, { at: new Date(Date.now() - 3_600_000) }), 401);
  assert.deepEqual(browser.pushes, []);
});

test("the longest message fits into a push", async () => {
  const browser = push.service.browser();
  await subscribe("eve", "laptop", browser);
  const long = { timeline: "conv/" + '"'.repeat(315) };
  await post([undelivered("eve", "\x01".repeat(256 << 10), long), undelivered("eve", "😀".repeat(201), long)]);
  assert.ok(browser.pushes[0].body.length <= 4096);
  assert.equal(browser.pushes[1].notice.body, "😀".repeat(199) + "…");
});

test("a retry repeats only what has failed, in order, and not for ever", async () => {
  const [fine, flaky] = [push.service.browser(), push.service.browser(503)];
  const broken = push.service.browser(500, 500, 500, 500, 500);
  for (const [device, browser] of Object.entries({ fine, flaky, broken })) await subscribe("flo", device, browser);
  const events = [undelivered("flo", "one"), undelivered("flo", "two", { seq_id: "8" })];
  const statuses = [];
  for (let attempt = 0; attempt < 5; attempt++) statuses.push(await post(events));
  assert.deepEqual(statuses, [503, 503, 503, 503, 204]);
  assert.deepEqual([fine, flaky, broken].map((browser) => bodies(browser).join()),
    ["one,two", "one,one,two", "one,one,one,one,one,two"]);
});

test("subscriptions that have ended, and those at other hosts, are removed", async () => {
  const [ended, stranger] = [push.service.browser(410), push.service.browser()];
  stranger.subscription.endpoint = stranger.subscription.endpoint.replace("127.0.0.1", "localhost");
  await subscribe("gus", "ended", ended);
  await subscribe("gus", "stranger", stranger);
  for (const text of ["one", "two"]) assert.equal(await post([undelivered("gus", text)]), 204);
  assert.deepEqual([ended, stranger].map(bodies), [["one"], []]);
  const { stdout } = await cluster.run("timelines", "chat/push/users/user:gus", "-o", "json");
  assert.match(stdout, /user:gus/);
  assert.doesNotMatch(stdout, /endpoint/);
});

test("a host is compared as a whole", () => {
  const allowed = (endpoint) => isPushService(endpoint, ["a.test", "*.b.test"]);
  assert.ok(["https://a.test/1", "https://x.b.test/1"].every(allowed));
  const others = [
    "http://a.test/", "https://a.test:8443/", "https://xa.test/", "https://xb.test/", "https://a.test@c.test/",
    "https://x.b.test.c.test/", "https://c.test/.b.test", "a.test",
  ];
  assert.deepEqual(others.filter(allowed), []);
});
