// This is the process of secure.test.ts that trusts the cluster's authority.

import assert from "node:assert/strict";
import { Device, events, Memory, Priority, webSocket, type Event, type Window } from "@tidemark/device";
import WebSocket from "ws";
import { Log, until } from "./support.js";

const { GATEWAY = "", TOKEN = "" } = process.env;

for (const [name, dial] of Object.entries({ socket: webSocket(GATEWAY, WebSocket), events: events(GATEWAY) })) {
  const stranger = await Device.open({ user: "alice", device: name, store: new Memory(), dial });
  const { error } = await until(stranger.status.bind(stranger), (s) => s.phase === "stopped");
  assert.equal(error!.reason, "UNAUTHENTICATED");
  await stranger.close();

  const [log, tokens] = [new Log<Event>(), ["wrong"]];
  const token = () => tokens.pop() ?? TOKEN;
  const device = await Device.open({ user: "alice", device: name, store: new Memory(), dial, token, onEvent: log.add });
  for (const timeline of ["board", "conv/" + name]) {
    await device.follow(timeline, Priority.Followed);
    await device.send(timeline, { payload: "hello" });
  }
  await log.find((e) => e.kind === "refused" && e.timeline === "board" && e.reason === "PERMISSION_DENIED");
  await log.find((e) => e.kind === "outbox" && e.timeline === "board" && e.operation.state === "rejected");
  await until<Window>((observer) => device.window("conv/" + name, 0, 9, observer), (w) => w.timeline.delivered === 1);
  await device.close();
}
