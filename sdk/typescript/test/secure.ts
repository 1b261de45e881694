// This is the process of secure.test.ts that trusts the cluster's authority.

import assert from "node:assert/strict";
import { createHmac, randomUUID } from "node:crypto";
import { Device, events, Memory, Priority, webSocket, type Dialer, type Event, type Window } from "@tidemark/device";
import { Log, until } from "./support.js";

const { GATEWAY = "", TOKEN = "", SECRET = "" } = process.env;

/** Returns a JSON Web Token that lasts some seconds. */
function jwt(sub: string, seconds: number): string {
  const claims = { iss: "backend", aud: "chat", sub, exp: Math.ceil(Date.now() / 1000) + seconds, jti: randomUUID() };
  const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const signed = `${encode({ alg: "HS256", typ: "JWT" })}.${encode(claims)}`;
  return `${signed}.${createHmac("sha256", SECRET).update(signed).digest("base64url")}`;
}

async function posesAsAnother(dial: Dialer): Promise<void> {
  const device = await Device.open({ user: "bob", device: "d", store: new Memory(), dial, token: () => TOKEN });
  const { phase, error } = await until(device.status.bind(device), (s) => s.phase !== "connecting");
  assert.deepEqual([phase, error?.reason], ["stopped", "PERMISSION_DENIED"]);
  await device.close();
}

/** The gateway's answers show that it has taken each token, on one connection. */
async function renewsItsToken(dial: Dialer, name: string): Promise<void> {
  const welcomes = new Log<unknown>();
  let dials = 0;
  const counted: Dialer = (listener) => {
    dials++;
    return dial({ ...listener, frame: (f) => (f.welcome && welcomes.add(f), listener.frame(f)) });
  };
  const token = () => jwt("carol", dials === 0 ? 10 : 600);
  const device = await Device.open({ user: "carol", device: name, store: new Memory(), dial: counted, token });
  await welcomes.find(() => welcomes.all.length === 2);
  await device.follow("conv/renewed/" + name, Priority.Followed);
  await device.send("conv/renewed/" + name, { payload: "hello" });
  await until<Window>((observer) => device.window("conv/renewed/" + name, 0, 9, observer), (w) => w.messages[0]);
  assert.equal(dials, 1);
  await device.close();
}

for (const [name, dial] of Object.entries({ socket: webSocket(GATEWAY), events: events(GATEWAY) })) {
  await posesAsAnother(dial);
  await renewsItsToken(dial, name);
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
