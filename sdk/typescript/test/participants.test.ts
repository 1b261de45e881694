import assert from "node:assert/strict";
import { after, describe, test, type TestContext } from "node:test";
import { Device, events, Memory, Priority, textOf, toBase64, webSocket } from "@tidemark/device";
import type { Config, Dialer, Event, Timeline, Window } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { Log, nowhere, until } from "./support.js";

const cluster = await startCluster();
const transports = { WebSocket: webSocket(cluster.gateway), events: events(cluster.gateway) };
const texts = (w: Window) => w.messages.map(textOf).join(" ");

/** Returns the helpers of a test, with a user who is in a conversation of its own. */
async function setUp(t: TestContext, dial: Dialer) {
  const unique = crypto.randomUUID().slice(0, 8);
  const [user, conv] = ["bob" + unique, "conv/" + unique];
  const join = (timeline: string, more = {}) => cluster.call("SetParticipants", { timeline, add: [{ user, ...more }] });
  const append = async (timeline: string, ...payloads: string[]) => {
    for (const text of payloads) {
      const content = { message_id: unique + text, sender: "carol", payload: toBase64(text) };
      await cluster.call("Append", { timeline, ...content, fan_out: { recipients: true } });
    }
  };
  const open = async (name: string, config: Partial<Config> = {}, store = new Memory()) => {
    const log = new Log<Event>();
    const device = await Device.open({ ...config, user, device: name, store, dial, onEvent: log.add });
    t.after(() => device.close());
    const sees = (timeline: string, met: (w: Window) => unknown, count = 100) =>
      until<Window>((observer) => device.window(timeline, 0, count, observer), met);
    const lists = (met: (all: Timeline[]) => unknown) => until<Timeline[]>(device.timelines.bind(device), met);
    await sees(conv, (w) => w.timeline.listed, 0);
    return { device, log, sees, lists, store };
  };
  await join(conv);
  return { user, conv, join, append, open };
}

async function participation(t: TestContext, dial: Dialer) {
  const { conv, join, append, open } = await setUp(t, dial);
  const { device, log, sees, lists } = await open("phone");
  const group = conv + "/group";
  await append(group, "old");
  await join(group, { first_seq_id: "1" });
  await log.find((e) => e.kind === "joined" && e.timeline === group && e.role === "writer" && e.to === 1);
  await join(group, { role: "PARTICIPANT_ROLE_MODERATOR" });
  await log.find((e) => e.kind === "changed" && e.role === "moderator");
  await sees(group, (w) => texts(w) === "old");
  await device.leave(group);
  await log.find((e) => e.kind === "left" && e.timeline === group);
  await sees(group, (w) => w.timeline.left && w.timeline.unread === 0 && w.pending.length === 0);
  await device.forget(group);
  await lists((all) => all.length === 1);
  await cluster.call("DeleteTimeline", { timeline: conv });
  await log.find((e) => e.kind === "deleted" && e.timeline === conv);
  assert.deepEqual(await device.messages(device.inbox), []);
}

async function previewsAndEdits(t: TestContext, dial: Dialer) {
  const { user, conv, open } = await setUp(t, dial);
  const phone = await open("phone");
  await phone.device.send(conv, { payload: "hello" });
  await phone.device.send(conv, { payload: "+1", silent: true });
  await phone.sees(conv, (w) => texts(w) === "hello +1", 1);
  await phone.device.edit(conv, 2, { payload: "+2" });
  await phone.sees(conv, (w) => texts(w) === "hello +2" && w.pending.length === 0, 1);

  const laptop = await open("laptop");
  await laptop.lists(([first]) => first?.newest && first.role === "writer");
  await laptop.device.close();
  const offline = await Device.open({ user, device: "laptop", store: laptop.store, dial: nowhere });
  t.after(() => offline.close());
  const [{ newest }] = (await until<Timeline[]>(offline.timelines.bind(offline), () => true)) as [Timeline];
  assert.deepEqual([textOf(newest!), newest!.attributes], ["hello", {}]);

  await phone.device.setOnline(false);
  await phone.device.edit(conv, 1, { payload: "phone" });
  await cluster.call("Revise", { timeline: conv, seq_id: "1", message_id: "r", content: { payload: toBase64("new") } });
  await phone.device.setOnline(true);
  await phone.sees(conv, (w) => texts(w) === "new +2" && w.pending[0]?.reason === "REVISION_CONFLICT");
}

async function marks(t: TestContext, dial: Dialer) {
  const { conv, append, open } = await setUp(t, dial);
  await append(conv, "one", "two");
  const [phone, laptop] = await Promise.all([open("phone"), open("laptop")]);
  await phone.device.markRead(conv, 2);
  await laptop.sees(conv, (w) => w.timeline.unread === 0);
  await phone.device.markUnread(conv, 2);
  await laptop.sees(conv, (w) => w.timeline.unread === 1);
  await phone.device.hide(conv);
  await laptop.lists((all) => all.length === 0);
  await append(conv, "three");
  await laptop.lists((all) => all.length === 1);
  await laptop.sees(conv, (w) => texts(w) === "three");
  await assert.rejects(phone.device.markUnread(conv, 0), { reason: "INVALID_ARGUMENT" });
  await assert.rejects(phone.device.forget(phone.device.inbox), { reason: "INVALID_ARGUMENT" });
}

async function absence(t: TestContext, dial: Dialer) {
  const { user, conv, append, open } = await setUp(t, dial);
  const config = { maxBehind: 3 };
  const before = await open("phone", config);
  await before.device.follow(conv, Priority.OnScreen);
  await before.sees("broadcast", (w) => w.timeline.priority > 0 && !w.timeline.fromNow, 0);
  await before.device.close();
  await append(conv, "1", "2", "3", "4", "5");
  await append(`inbox/${user}/phone`, "push");
  await append("broadcast", user);
  const { log, sees, lists } = await open("phone", config, before.store);
  await sees(conv, (w) => texts(w) === "4 5" && w.timeline.intervals[0]?.first === 4 && w.timeline.unread === 5, 2);
  for (const text of ["push", user]) await log.find((e) => e.kind === "arrived" && textOf(e.new) === text);
  await lists((all) => all.length === 1);
}

const cases = {
  "a join, a change, leaving and a deletion are events": participation,
  "silent messages, previews and a conflict": previewsAndEdits,
  "mark as unread and delete for me reach the other device": marks,
  "after an absence the newest messages, pushes and broadcasts come": absence,
};

describe("participants at a gateway", { concurrency: true }, () => {
  after(cluster.stop);
  for (const [transport, dial] of Object.entries(transports)) {
    for (const [name, run] of Object.entries(cases)) test(`${transport}: ${name}`, (t) => run(t, dial));
  }
});
