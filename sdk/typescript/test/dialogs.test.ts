import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { badge, Device, events, Memory, webSocket, type Dialer, type Timeline } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { startProxy } from "./proxies.js";
import { nowhere, until } from "./support.js";

const cluster = await startCluster({ gateways: 2 });
after(cluster.stop);

async function devicesAgree(t: TestContext, dial: Dialer): Promise<void> {
  const user = crypto.randomUUID();
  const [older, newer] = [`conv/${user}/1`, `conv/${user}/2`];
  for (const timeline of [older, newer]) {
    await cluster.call("SetParticipants", { timeline, add: [{ user }] });
    await cluster.call("Append", { timeline, message_id: timeline, sender: "carol", fan_out: { recipients: true } });
  }
  const open = async (name: string, store: Memory, by = dial) => {
    const device = await Device.open({ user, device: name, store, dial: by });
    t.after(() => device.close());
    await until(device.totals.bind(device), (totals) => totals.unread === 2);
    return device;
  };
  const store = new Memory();
  const laptop = await open("laptop", new Memory());
  const lists = (met: (first: Timeline, second: Timeline) => unknown) =>
    until<Timeline[]>(laptop.timelines.bind(laptop), (all) => met(all[0]!, all[1]!));
  await (await open("phone", store)).close();
  const offline = await open("phone", store, nowhere);
  const end = Date.now() + 3_600_000;
  await offline.pin(older, true);
  await offline.setMarkedUnread(older, true);
  await offline.setDialogAttributes(older, { folder: "work" });
  await offline.muteUntil(newer, end);
  await offline.close();
  const phone = await open("phone", store);
  const all = await lists((a, b) => a.id === older && a.markedUnread && b.mutedUntilMillis === end);
  assert.deepEqual(all[0]!.dialogAttributes, { folder: "work" });
  assert.deepEqual(badge({ timelines: [newer] }, all), { unread: 0, dot: true });

  await phone.markRead(older, 1);
  await lists((a) => !a.markedUnread && a.unread === 0);
  for (const muted of [false, true, false]) {
    await laptop.watch([String(muted)], []); // behind a load balancer, this may begin another stream
    await phone.set("mute/" + newer, String(muted));
    await lists((_, b) => !!b.muted === muted);
  }
  for (const pinned of [true, false]) {
    await laptop.call({ update_dialogs: { user, updates: [{ timeline: newer, pinned }] } });
    await lists((a) => a.id === (pinned ? newer : older));
  }
  await phone.hide(older);
  await phone.setMarkedUnread(older, true); // it counts in no total
  await cluster.call("Append", { timeline: newer, message_id: "without fan-out", sender: "carol" });
  for (const device of [phone, laptop]) {
    const totals = await until(device.totals.bind(device), (sums) => sums.badge === 2);
    assert.deepEqual(totals, { unread: 2, badge: 2, unreadDialogs: 1, badgeDialogs: 1 });
  }
}

test("settings and totals agree by WebSocket", (t) => devicesAgree(t, webSocket(cluster.gateway)));

test("settings and totals agree by events", (t) => devicesAgree(t, events(cluster.gateway)));

test("settings and totals agree by events that come to any gateway", async (t) => {
  const { url } = await startProxy(t, { gateways: cluster.gateways });
  await devicesAgree(t, events(url));
});
