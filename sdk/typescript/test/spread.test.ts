import assert from "node:assert/strict";
import { test } from "node:test";
import { Device, Memory, type DeviceFrame, type GatewayFrame } from "@tidemark/device";
import { Stage } from "./stage.js";

const settle = async () => {
  for (let n = 0; n < 5; n++) await new Promise(setImmediate);
};

function answerTo(f: DeviceFrame): GatewayFrame | undefined {
  if (f.ping) return { pong: { cluster_available: true } };
  const history = { cluster_id: "c", epoch: 1 };
  const cursors = f.list_cursors?.timelines?.map((timeline) => ({ timeline, last_seq_id: "5" }));
  if (cursors) return { list_cursors: { history, cursors } };
  if (f.sync_dialogs) return { sync_dialogs: { history, sync_token: "t" } };
  return f.subscribe ? { done: {} } : undefined;
}

/** Answers what the device asks, until it is silent. */
async function serve(stage: Stage): Promise<void> {
  for (await settle(); stage.requests.all.length > 0; await settle()) {
    for (const f of stage.requests.all.splice(0).flatMap((f) => [f, ...(f.frames ?? [])])) {
      const answer = answerTo(f);
      if (answer) stage.say({ ...answer, id: f.id });
    }
  }
}

test("the readers of a post do not report at once", async (t) => {
  const tick = 100;
  let now = 1_800_000_000_000;
  t.mock.timers.enable({ apis: ["setTimeout"] });
  t.mock.method(Date, "now", () => now);
  const stages = Array.from({ length: 16 }, () => new Stage());
  for (const [i, stage] of stages.entries()) {
    const device = await Device.open({ user: `u${i}`, device: "phone", store: new Memory(), dial: stage.dial2 });
    t.after(() => void device.close());
    await serve(stage);
    stage.say({ caught_up: { timeline: `inbox/u${i}`, seq_id: "5" } }); // without a digest, the posts need none
    await serve(stage);
  }
  for (const [seq, delay, silent] of [["6", 2000, false], ["7", 5000, true]] as const) {
    for (const [i, stage] of stages.entries()) {
      const post = { timeline: `inbox/u${i}`, seq_id: seq, message_id: seq, sender: "zoe", silent };
      stage.say({ messages: { messages: [post], crowded: true } });
    }
    await settle();
    const times: number[] = [];
    for (let waited = tick; waited <= delay + 1500; waited += tick) {
      now += tick;
      t.mock.timers.tick(tick);
      await settle();
      for (const stage of stages) {
        for (const { report } of stage.requests.all.splice(0).filter((f) => f.report)) {
          times.push(waited);
          stage.say({ confirmed: report!.number });
        }
      }
    }
    const story = `around ${delay} ms, the reports left after ${times.join(" ")}`;
    assert.equal(times.length, stages.length, story);
    assert.ok(times.every((at) => Math.abs(at - delay) <= 1000), story);
    assert.ok(new Set(times).size > stages.length / 2, story);
  }
});
