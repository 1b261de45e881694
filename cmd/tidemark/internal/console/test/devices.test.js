// What the console shows of gateways and their devices.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { countCalls } from "./calls.js";
import { Tab } from "./tab.js";
import { eventually, startBrowser, World } from "./world.js";

const world = new World();
let browser, alice, phone;

const append = (timeline, message_id, text, fan_out) => world.call("TimelineService/Append",
  { timeline, message_id, sender: "bob", type: "text", payload: btoa(text), fan_out });
const open = (t) => Tab.open(t, browser, world.url, world.admin);

before(async () => {
  await Promise.all([world.start("--gateways=2"), startBrowser().then((b) => (browser = b))]);
  await world.call("TimelineService/SetRecipients", { timeline: "conv/7", add: ["inbox/alice", "inbox/bob"] });
  for (const id of ["a", "b", "c"]) await append("conv/7", id, "The secret is 42.", { recipients: true });
  await world.call("TimelineService/Revise", { timeline: "conv/7", seq_id: "3", message_id: "r", redact: true });
  await world.call("TimelineService/Ack", { reader: "alice#phone", items: [{ timeline: "conv/7", read_seq_id: "2" }] });
  const grant = { subject: "role:everyone", verbs: ["read", "tail"], scope: "conv/" };
  await world.call("AccessService/ChangeAccess", { grant });
  alice = await world.keyOf("alice");
  phone = await world.device(alice, "phone", "conv/7");
  await eventually(async () => assert.equal((await world.call("SessionService/ListSessions")).sessions.length, 1));
  await eventually(async () => {
    const { pushed_to } = await world.call("TimelineService/Explain", { timeline: "conv/7", message_id: "b" });
    assert.equal(pushed_to.length, 1);
  });
});
after(() => Promise.all([browser?.close(), world.stop()]));

/** Each page that asks the gateways, what it shows, and how many calls a second it may make while it stays open. */
const pages = [
  ["devices", /g1 answers 1 0.*g2 answers 0 0.*g1 pushed.*alice phone g1/, 1 / 3],
  ["message?timeline=conv/7&seq=2", /Inboxes 2.*Pushed to 1 alice#phone at g1/, 0],
];

test("the pages that ask gateways are accessible, at both widths and in both schemes", async (t) => {
  const tab = await open(t);
  for (const [route, shown] of pages) {
    await tab.go(route, shown);
    await tab.inspect("gateways-" + route.split("?")[0]);
    assert.doesNotMatch(await tab.text(), /secret is/, "a payload is not masked");
  }
});

test("an open page asks the gateways seldom", async (t) => {
  const tab = await open(t);
  const { check } = await countCalls(t, tab);
  for (const [route, shown, most] of pages) {
    await tab.go(route, shown);
    await check(route, most);
  }
});

test("a message is followed to a device, whose session is closed", async (t) => {
  const tab = await open(t);
  await tab.go("message?timeline=conv/7&id=b", /Pushed to/);
  await eventually(async () => {
    await tab.click("Ask again");
    await tab.shows(/Pushed to/);
    assert.match(await tab.text(), /Pushed to 1 alice#phone at g1/);
  });
  const trace = new URL(await tab.page.getByRole("link", { name: "tidemark.log_index" }).getAttribute("href"));
  const { log_index, message } = await world.call("TimelineService/Explain", { timeline: "conv/7", message_id: "b" });
  const millis = Date.parse(message.server_time);
  assert.equal(trace.search, `?index=${log_index}&from=${millis - 60_000}&to=${millis + 60_000}`);
  await tab.go("devices?user=alice", /alice phone/);
  await tab.click("Position of alice#phone");
  await tab.shows(/conv\/7 4 4 0/);
  await tab.act("Close: Close the session of alice#phone", {}, /^tidemark session close alice phone$/, /was told/);
  await eventually(() => assert.match(phone.heard(), /"CLOSED"/));
  await assert.rejects(world.cli("session", "close", "alice", "phone"), /knows no session/);
});

test("all sessions are paged, a slow one is found, and delivery is measured", async (t) => {
  const [tab, devices] = [await open(t), []];
  t.after(() => devices.forEach((device) => device.leave()));
  for (const user of ["u1", "u2", "u3", "u4"]) {
    const key = await world.keyOf(user);
    for (let i = 10; i < 24; i++) devices.push(await world.device(key, `d${i}`, "conv/busy"));
  }
  const slow = await world.device(alice, "tunnel", "conv/heavy");
  devices.push(slow);
  slow.stall();
  await tab.go("devices", /g1 answers 57 0 .* alice tunnel .* u4 d16 [^#]* Page 1/);
  await tab.click("Next");
  await tab.shows(/Actions u4 d17 .* u4 d23 .*Page 2/);

  await append("conv/busy", "m1", "news");
  await eventually(() => assert.match(devices[0].heard(), /"m1"/));
  const ack = { reader: "u1#d10", items: [{ timeline: "conv/busy", read_seq_id: "1" }] };
  assert.equal(await world.status(world.gateway + "/v1/acks", ack), 200);
  await tab.shows(RegExp(["pushed", "delivered", "read"]
    .map((stage) => `g1 ${stage} \\d+ [\\d.]*[1-9]\\d* [\\d.]+ m?s [\\d.]+ m?s`).join(".*")));

  await tab.click("Slow ones only");
  // A burst makes a session slow for a moment, and the kernel may grow a full buffer later: so it is kept full.
  let inspected = false;
  const keepFull = async () => {
    const { sessions = [] } = await world.call("SessionService/ListSessions", { slow_only: true });
    if (sessions.length === 0) {
      for (let i = 0; i < 4; i++) await append("conv/heavy", String(Math.random()), "x".repeat(200_000));
    }
    assert.ok(inspected, "the slow session was not shown");
  };
  const inspect = async () => {
    await tab.shows(/g1 answers 57 1 .*Actions alice tunnel [^#]* slow Position Close$/);
    await tab.click("Position of alice#tunnel");
    await tab.shows(/Behind conv\/heavy \d+ \d+ \d+/);
    await tab.inspect("slow");
    inspected = true;
  };
  await Promise.all([eventually(keepFull), inspect()]);
});
