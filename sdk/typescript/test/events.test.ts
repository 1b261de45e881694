import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Device, events, Memory, Priority, textOf, toBase64, webSocket } from "@tidemark/device";
import type { Dialer, Event, Status, Window } from "@tidemark/device";
import WebSocket from "ws";
import { startCluster } from "./cluster.js";
import { hasNginx, startNginx, startProxy } from "./proxies.js";
import { Log, until } from "./support.js";

const cluster = await startCluster({ gateways: 2, flags: ["--origins=http://localhost:5173"] });
after(cluster.stop);

/** A session has 1,024 subscriptions. The two inboxes and the broadcasts take three. */
const maxFollowed = 1021;
const maxWatched = 1024;

const names = (count: number, prefix = "") => Array.from({ length: count }, () => prefix + crypto.randomUUID());
const append = (timeline: string, payload: string) =>
  cluster.call("Append", { timeline, message_id: payload, sender: "carol", payload: toBase64(payload) });

/** Opens a device that follows and watches from its first connection on. */
async function open(t: TestContext, dial: Dialer, followed: string[] = [], user: string = crypto.randomUUID()) {
  const log = new Log<Event>();
  const device = await Device.open({ user, device: "phone", store: new Memory(), dial, onEvent: log.add });
  t.after(() => device.close());
  await device.setOnline(false);
  for (const timeline of followed) await device.follow(timeline, Priority.Followed);
  await device.setOnline(true);
  await until(device.status.bind(device), (s) => s.phase === "online");
  const breaks: Status[] = [];
  device.status((status) => status.phase === "connecting" && breaks.push(status));
  const sees = (timeline: string, texts: string) =>
    until<Window>((cb) => device.window(timeline, 0, 9, cb), (w) => w.messages.map(textOf).join(" ") === texts);
  const hears = (of: string, devices: number) =>
    log.find((e) => e.kind === "news" && e.frame.presence?.user === of && (e.frame.presence.devices ?? 0) === devices);
  return { user, device, log, breaks, sees, hears };
}

/** No timeline here has recipients, so each message comes by a subscription of its own. */
async function holdsEveryLimit(t: TestContext, dial: Dialer): Promise<void> {
  const followed = names(maxFollowed, "conv/").sort();
  const watched = names(maxWatched);
  const { user, device, log, breaks, sees, hears } = await open(t, dial, followed);
  await device.watch(watched, followed.slice(0, 32));
  await hears(watched.at(-1)!, 0);
  const friend = await open(t, webSocket(cluster.gateway), [], watched.at(-1));
  await hears(friend.user, 1);
  for (const timeline of [followed[0]!, followed.at(-1)!]) {
    await device.send(timeline, { payload: "out" });
    await sees(timeline, "out");
    await append(timeline, "in");
    await sees(timeline, "out in");
  }
  await friend.device.watch([user], []);
  await friend.hears(user, 1);
  assert.deepEqual([breaks, log.all.filter((e) => e.kind === "refused")], [[], []]);
}

test("one stream holds every limit within those of a proxy and a browser", async (t) => {
  const { url, requests } = await startProxy(t, { gateways: [cluster.gateway] });
  await holdsEveryLimit(t, events(url));
  assert.deepEqual(requests.all.filter((line) => line.includes("/events")), ["POST /v1/session/events 200"]);
});

test("a change that comes to another gateway opens the stream again, and loses nothing", async (t) => {
  const { url, requests } = await startProxy(t, { gateways: cluster.gateways });
  const { device, log, breaks, sees, hears } = await open(t, events(url));
  const followed = names(12, "conv/");
  for (const timeline of followed) {
    await device.follow(timeline, Priority.Followed);
    await append(timeline, "one");
    await sees(timeline, "one");
    await device.watch([timeline.slice(5)], []);
    await hears(timeline.slice(5), 0);
  }
  for (const timeline of followed) await append(timeline, "two");
  for (const timeline of followed) await sees(timeline, "one two");
  assert.ok(requests.all.includes("POST /v1/frames 400"));
  assert.equal(log.all.filter((e) => e.kind === "arrived").length, 2 * followed.length);
  assert.deepEqual(breaks, []);
});

test("nginx as docs/operate/proxies.md has it", { skip: !hasNginx && "nginx is not installed" }, async (t) => {
  const url = await startNginx(t, cluster.gateways, cluster.sparePort);
  // The gateway compares the origin of a page with the host that nginx has passed on.
  class PageSocket extends WebSocket {
    constructor(address: string, protocol: string) {
      super(address, protocol, { origin: new URL(url).origin });
    }
  }
  await t.test("WebSocket", (t) => holdsEveryLimit(t, webSocket(url, PageSocket)));
  await t.test("events", (t) => holdsEveryLimit(t, events(url)));
});

test("tidemark dev lets the pages of --origins call its gateways", async () => {
  for (const [Origin, status] of [["http://localhost:5173", 200], ["http://localhost:5174", 403]] as const) {
    const body = JSON.stringify({ hello: { user: "alice", device: "page" } });
    const response = await fetch(cluster.gateway + "/v1/events", { method: "POST", headers: { Origin }, body });
    await response.body!.cancel();
    assert.equal(response.status, status);
  }
});
