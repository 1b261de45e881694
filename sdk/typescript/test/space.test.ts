import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Device, Memory, toBase64, webSocket, type Store, type Timeline, type Window } from "@tidemark/device";
import { startCluster } from "./cluster.js";
import { Log, until } from "./support.js";

const cluster = await startCluster();
after(cluster.stop);

test("the store keeps its budget, and a window fetches what was evicted", async (t) => {
  const maxStoreBytes = 900_000;
  const memory = new Memory();
  const sizes = new Log<{ bytes: number; references: number }>();
  const measure = async () => {
    const bytes = (await memory.scan("m", "n")).flat().reduce((sum, text) => sum + text.length, 0);
    sizes.add({ bytes, references: (await memory.scan("minbox/", "minbox0")).length });
  };
  const store: Store = { scan: (a, b) => memory.scan(a, b), commit: (batch) => memory.commit(batch).then(measure) };
  const dial = webSocket(cluster.gateway);
  const device = await Device.open({ user: "ann", device: "phone", store, dial, maxStoreBytes });
  t.after(() => device.close());
  const lists = (met: (row: Timeline) => boolean) =>
    until<Timeline[]>(device.timelines.bind(device), (all) => all.some(met));
  for (const [timeline, length] of [["conv/quiet", 5], ["conv/a", 700], ["conv/b", 700]] as const) {
    await cluster.call("SetParticipants", { timeline, add: [{ user: "ann" }], always_fan_out: true });
    await lists((row) => row.id === timeline);
    const payload = toBase64("x".repeat(500));
    const items = Array.from({ length }, (_, i) => ({ timeline, message_id: "m" + i, sender: "bob", payload }));
    await cluster.call("AppendBatch", { items });
    await lists((row) => row.id === timeline && row.complete === length && row.unread === length);
  }
  sizes.all.length = 0;
  await measure();
  const { bytes } = await sizes.find((size) => size.bytes <= maxStoreBytes && size.references < 1300);
  assert.ok(bytes > maxStoreBytes * 0.7, `it has kept only ${bytes} bytes`);
  assert.equal((await device.messages("conv/quiet")).length, 5);
  assert.deepEqual(await device.messages("conv/a", { first: 1, last: 10 }), []);
  await until<Window>((observer) => device.window("conv/a", 10, 10, observer), (w) => w.messages.length === 10);
  await device.setOnline(false);
  const usage = await device.usage();
  assert.equal(usage.bytes, sizes.all.at(-1)!.bytes);
});
