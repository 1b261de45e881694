// Runs the layer in a Worker: it sends one message, and reports the texts of the timeline when it has the echo.

import { openShared, Priority, textOf, webSocket } from "../../../sdk/typescript/src/index.ts";

onmessage = async ({ data: { gateways, user, token, timeline, text } }) => {
  const device = await openShared({ user, device: "script", token: () => token, dial: webSocket(gateways) });
  await device.follow(timeline, Priority.OnScreen);
  await device.send(timeline, { type: "text", payload: text });
  device.window(timeline, 0, 10, ({ messages, pending }) =>
    pending.length || postMessage(messages.filter((m) => m.type === "text").map(textOf)));
};
