import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startCluster } from "../../build/cluster.js";
import { scripts } from "../../build/support.js";
import { startHermes } from "./engine.js";

const hermes = startHermes();
after(() => hermes.stop());

for (const script of scripts()) {
  test(script.name, async () => assert.equal(await hermes.run("script", script), undefined));
}

test("the runner sees a difference deep in a frame", async () => {
  const script = scripts().find((s) => s.steps.some((step) => step.sent))!;
  script.steps.find((step) => step.sent)!.sent![0]!.id = "999";
  assert.match(String(await hermes.run("script", { ...script, name: "changed" })), /, sent:/);
});

test("a push wakes a suspended device, which catches up through a gateway", async (t) => {
  const cluster = await startCluster();
  t.after(() => cluster.stop());
  await cluster.cli("participants", "conv/1", "--add=ann", "--add=bob", "--always-fan-out");
  assert.deepEqual(await hermes.run("push", cluster.gateway), ["High tide? 🌊", "At six"]);
});
