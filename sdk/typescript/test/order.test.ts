// What a returning device gets first at a real gateway.

import assert from "node:assert/strict";
import { after, test, type TestContext } from "node:test";
import { Device, events, Memory, webSocket, type Dialer, type Timeline, type Window } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { until } from "./support.js";

const cluster = await startCluster();
after(cluster.stop);

async function post(timeline: string, count: number): Promise<void> {
  const draft = () => ({ timeline, sender: "bob", message_id: crypto.randomUUID(), payload: "eHh4".repeat(20) });
  await cluster.call("AppendBatch", { items: Array.from({ length: count }, draft) });
}

function reaches(device: Device, id: string, met: (t: Timeline) => boolean): Promise<Window> {
  return until<Window>((observer) => device.window(id, 0, 0, observer), (w) => met(w.timeline));
}

/** Opens a device with two conversations. The second is a channel, unless it has fan-out. */
async function setUp(t: TestContext, dial: Dialer, fan_out = true) {
  const user = "ann-" + crypto.randomUUID();
  const [chat, other] = [`conv/${user}-chat`, `conv/${user}-other`];
  await cluster.call("SetParticipants", { timeline: chat, add: [{ user }], messenger: true });
  await cluster.call("SetParticipants", { timeline: other, add: [{ user }], messenger: true, fan_out });
  const device = await Device.open({ user, device: "d", store: new Memory(), dial });
  t.after(() => device.close());
  await device.sync();
  return { device, chat, other };
}

test("the screen and an answer come within 100 kB, and the backlog follows by credit", async (t) => {
  let bytes = 0;
  let held: (() => void)[] | undefined;
  /** Stands for a link whose confirmations are late. */
  class Late extends WebSocket {
    constructor(url: string, protocol: string) {
      super(url, protocol);
      this.addEventListener("message", ({ data }) => (bytes += Buffer.byteLength(data)));
    }

    override send(text: string): void {
      if (held && text.includes("checkpoint")) held.push(() => super.send(text));
      else super.send(text);
    }
  }
  const { device, chat, other } = await setUp(t, webSocket(cluster.gateway, Late));
  device.show(chat);
  await device.setOnline(false);
  await post(other, 900);
  await post(chat, 50);
  [bytes, held] = [0, []];
  await device.setOnline(true);
  await reaches(device, chat, ({ complete }) => complete === 50);
  await device.send(chat, { payload: "back" });
  await reaches(device, chat, ({ complete }) => complete === 51);
  assert.ok(bytes <= 100_000, `${bytes} bytes`);
  for (const send of held.splice(0)) send();
  held = undefined;
  await reaches(device, other, ({ complete }) => complete === 900);
});

test("a stream of events confirms checkpoints too", async (t) => {
  const posts = t.mock.method(globalThis, "fetch");
  const { device, other } = await setUp(t, events(cluster.gateway));
  await device.setOnline(false);
  await post(other, 500);
  await device.setOnline(true);
  await reaches(device, other, ({ complete }) => complete === 500);
  assert.ok(posts.mock.calls.some(({ arguments: [, init] }) => (init?.body as string).includes("checkpoint")));
});

test("a low priority is consumed slowly while chat waits, and at once afterwards", async (t) => {
  const { device, chat, other } = await setUp(t, webSocket(cluster.gateway), false);
  await assert.rejects(cluster.cli("update", other, "--priority", "urgent"), /must be high, normal or low/);
  await cluster.cli("update", other, "--priority", "low");
  await reaches(device, other, ({ attributes }) => attributes?.["tidemark.priority"] === "low");
  await post(other, 900);
  await post(chat, 1);
  await device.sync();
  let endChat = () => {};
  const chatEnded = new Promise<void>((end) => (endChat = end));
  const times: number[] = [];
  device.consume("conv/", async ({ timeline }) => {
    if (timeline === chat) await chatEnded;
    else if (times.push(performance.now()) === 3) endChat();
  });
  await reaches(device, other, ({ consumed }) => consumed === 900);
  assert.ok(times[2]! - times[0]! > 150, `three promotions took ${times[2]! - times[0]!} ms`);
});
