// This runs among the compiled tests of a released TypeScript package.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Device, Memory, textOf, webSocket } from "@tidemark/device";
import WebSocket from "ws";
import { startCluster } from "./cluster.js";
import { until } from "./support.js";

test("tagged messages and reactions are verified and shown", async (t) => {
  const cluster = await startCluster();
  t.after(cluster.stop);
  const timeline = "conv/1";
  const append = (text, attributes) => cluster.call("Append", {
    timeline, message_id: text, sender: "carol", payload: btoa(text), attributes, fan_out: { recipients: true },
  });
  const shows = (device, texts) =>
    until((observer) => device.window(timeline, 0, 9, observer), (w) => w.messages.map(textOf).join() === texts);
  const open = async (name) => {
    const dial = webSocket(cluster.gateway, WebSocket);
    const device = await Device.open({ user: "bob", device: name, store: new Memory(), dial });
    t.after(() => device.close());
    return device;
  };
  await cluster.call("SetParticipants", { timeline, add: [{ user: "bob" }] });
  await append("root");
  const early = await open("early");
  await shows(early, "root");
  await append("reply", { "tidemark.tags": "thread/1\n@bob" });
  await append("like", { "tidemark.tags": "react/1/👍", "tidemark.silent": "" });
  const { summaries } = await cluster.call("CountTags", { timeline, seq_ids: ["1"] });
  assert.deepEqual([summaries[0].replies.count, summaries[0].reactions[0].count], ["1", "1"]);
  for (const device of [early, await open("late")]) {
    const window = await shows(device, "root,reply");
    assert.equal(window.messages[1].attributes["tidemark.tags"], "thread/1\n@bob");
    await until((observer) => device.window(timeline, 0, 9, observer), (w) => w.timeline.unread === 2);
    assert.equal((await device.stats()).differences, 0);
  }
});
