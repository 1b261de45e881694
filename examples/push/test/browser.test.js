// The chat in Chromium, with the real hook server, the push server, and the backend of docs/build/before-append.md.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { eventually, Pane } from "../../chat/test/pane.js";
import { checkAccessibility, cluster, group, shoot, useChat, visit } from "../../chat/test/visit.js";
import { ownPorts } from "../../chat/test/world.js";
import { startModerator, startPush } from "./programs.js";

const port = await ownPorts();
let push, stopModerator;

const ready = useChat(
  "--secure", "--nodes", "1", "--hooks", `http://127.0.0.1:${port}`, "--before-append", `http://127.0.0.1:${port + 1}`);
before(async () => {
  await ready;
  stopModerator = await startModerator(cluster, port + 1);
  push = await startPush(cluster, port);
});
after(() => Promise.all([push?.stop(), stopModerator?.()]));

/** Has the pages of a profile subscribe at the test's service. Chromium would ask that of its maker. */
async function subscribeAtService(context, { subscription }) {
  await context.grantPermissions(["notifications"]);
  await context.addInitScript((subscription) => {
    const own = { toJSON: () => subscription, unsubscribe: async () => delete localStorage.subscribedFor };
    PushManager.prototype.getSubscription = async () => (localStorage.subscribedFor ? own : null);
    PushManager.prototype.subscribe = async ({ applicationServerKey }) => {
      localStorage.subscribedFor = applicationServerKey;
      return own;
    };
  }, subscription);
}

/** Closes the chat's page. `deliver` hands a notice to its service worker, and returns what that shows then. */
async function leave(page) {
  const context = page.context();
  const blank = await context.newPage();
  const devtools = await context.newCDPSession(blank);
  const registered = new Promise((resolve) => devtools.on("ServiceWorker.workerRegistrationUpdated",
    ({ registrations: [first] }) => first && resolve(first.registrationId)));
  await devtools.send("ServiceWorker.enable");
  const target = { origin: cluster.url, registrationId: await registered };
  await page.close();
  const [worker] = context.serviceWorkers();
  // It does not poll: Chromium's getNotifications may discard a notification that is about to be shown.
  async function deliver(notice) {
    await worker.evaluate('self.handled = new Promise((done) => addEventListener("push", () => done(shown))), 0');
    await devtools.send("ServiceWorker.deliverPushMessage", { ...target, data: JSON.stringify(notice) });
    return worker.evaluate(async () => {
      await self.handled;
      return (await self.registration.getNotifications()).map(({ title, body }) => `${title}: ${body}`);
    });
  }
  return { blank, deliver };
}

test("a refused message and a refused edit show the backend's reason", async (t) => {
  const page = await visit(t);
  const [ann, bob] = await group(page, "House rules", "ann", "bob");
  const refused = "Not sent. Links are not allowed here.RetryEditDiscard";
  await ann.send("cheap pills at https://pills.example");
  await ann.send("sorry, that was my cat");
  await bob.has("sorry, that was my cat");
  await ann.shows(".failed .state", refused);
  await page.reload();
  await ann.shows(".failed .state", refused);
  await checkAccessibility(page);
  await shoot(page, "refused");
  await ann.button("Discard").click();
  await ann.act("sorry, that was my cat", "Edit");
  await ann.send("see https://pills.example");
  await ann.shows(".failed .state", refused);
  await ann.shows(".message .text", "sorry, that was my cat", "see https://pills.example");
  await bob.has("sorry, that was my cat");
});

test("a message to a user with no open page reaches the push service, and reading withdraws it", async (t) => {
  const browser = push.service.browser();
  // On a busy machine, even the open page may be too slow to prevent a push. A page that reads in two steps causes a
  // badge between them, which has no conversation.
  const pushes = () =>
    browser.pushes.filter(({ notice }) => notice.conversation && notice.body !== "while the page is open");
  const notices = () => pushes().map(({ notice }) => (notice.withdrawn ? "withdrawn" : notice.body));
  const page = await visit(t);
  await subscribeAtService(page.context(), browser);
  await page.reload();
  const dee = await Pane.signIn(page, "dee");
  await dee.button("Notifications").click();
  await page.locator('.notify[aria-pressed="true"]').waitFor();
  assert.equal(await page.evaluate(() => localStorage.subscribedFor), push.publicKey);
  const cy = await Pane.signIn(await visit(t), "cy");
  await cy.create("dee");
  await cy.send("while the page is open");
  await cy.shows(".state", "Delivered");

  const { blank, deliver } = await leave(page);
  await cy.send("<b>wrong</b> chat 🙈");
  await eventually(notices, ["<b>wrong</b> chat 🙈"]);
  assert.deepEqual(await deliver(pushes()[0].notice), ["cy: <b>wrong</b> chat 🙈"]);
  await cy.act("<b>wrong</b> chat 🙈", "Recall");
  await eventually(notices, ["<b>wrong</b> chat 🙈", "withdrawn"]);
  assert.deepEqual(await deliver(pushes()[1].notice), ["Tidemark chat: 1 unread message"]);
  await cy.send("lunch?");
  await eventually(notices, ["<b>wrong</b> chat 🙈", "withdrawn", "lunch?"]);
  const { notice } = pushes()[2];
  assert.deepEqual([notice.unread, notice.badge], [2, pushes()[1].notice.badge + 1]); // the sample groups count
  assert.deepEqual(await deliver(notice), ["cy: lunch?"]);
  assert.deepEqual(await deliver(pushes()[0].notice), ["cy: lunch?"]); // an older one comes late
  assert.deepEqual(await deliver({ ...notice, body: "dinner?", corrected: true }), ["cy: dinner?"]);
  const reply = { ...notice, tag: "thread", body: "reply", aside: true };
  assert.deepEqual((await deliver(reply)).sort(), ["cy: dinner?", "cy: reply"]);
  assert.deepEqual(await deliver({ ...reply, withdrawn: true }), ["cy: dinner?"]);
  assert.deepEqual(await deliver({ ...reply, expiresAt: 1 }), ["cy: dinner?"]);

  // This is the address that a click on the notification opens.
  const { device, conversation } = notice;
  await blank.goto(`${cluster.url}/#${new URLSearchParams({ device, conversation })}`);
  const again = new Pane(blank, 0);
  await again.has("while the page is open", "Message removed", "lunch?");
  await eventually(() => notices().slice(3), ["withdrawn"]);
  assert.deepEqual(await deliver(pushes()[3].notice), []);

  await again.button("Sign out and wipe this device").click();
  await blank.getByLabel("Name").waitFor();
  const { stdout } = await cluster.run("timelines", "chat/push/users/user:dee", "-o", "json");
  assert.match(stdout, /user:dee/);
  assert.doesNotMatch(stdout, /endpoint/);
});
