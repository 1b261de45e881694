import { pack, unpack } from "./envelopes.js";
import { offline } from "./errors.js";
import { need } from "./platform.js";
import { inTurn, upgrades, type Conn, type Dialer, type Listener, type Upgrade } from "./transport.js";
import type { DeviceFrame } from "./wire.js";

const version1 = "tidemark.v1.json";
const version2 = "tidemark.v2.json";
/** Is never chosen. It tells the gateway that the transport confirms checkpoints. */
const credit = "tidemark.credit";

/** Socket is what this package needs of a WebSocket. That of the package ws has it too. */
export interface Socket {
  send(text: string): void;
  close(): void;
  addEventListener(type: "message", listener: (event: { data: unknown }) => void): void;
  addEventListener(type: "open" | "error" | "close", listener: () => void): void;
}

/**
 * Returns a Dialer that connects by WebSocket to a gateway such as https://chat.example.com, or to several in
 * turn. The second argument replaces the platform's WebSocket.
 */
export function webSocket(
  gateways: string | readonly string[],
  constructor: new (url: string, protocol: string) => Socket = need(globalThis.WebSocket, "WebSocket", "pass one"),
): Dialer {
  // A class of the app's own may take only one subprotocol, and not tell which one holds.
  const negotiates = constructor === globalThis.WebSocket || "protocol" in Object(constructor.prototype);
  const offer = negotiates ? [version2, version1, credit] : version1;
  const open = (url: string) => {
    try {
      return new constructor(url, offer as string);
    } catch (error) {
      if (!negotiates) throw error;
      return new constructor(url, version1); // a subclass may put its argument into a list of its own
    }
  };
  return inTurn(gateways, (gateway, listener) =>
    connOf(open(gateway.replace(/^http/, "ws") + "/v1/connect"), listener));
}

function connOf(socket: Socket & { protocol?: unknown }, listener: Listener): Conn {
  const queue: DeviceFrame[] = [];
  let ready = false;
  let upgrade: Upgrade | undefined;
  const flush = () => {
    while (queue.length > 0) socket.send(upgrade ? pack(queue) : JSON.stringify(queue.shift()));
  };
  const fail = (error: unknown) => listener.closed(error);
  const begin = async () => {
    if (socket.protocol === version2) upgrade = upgrades.get(queue[0]?.hello ?? {});
    if (upgrade) {
      queue[0] = { ...queue[0], hello: { ...queue[0]!.hello, announce_large: true } };
      await upgrade();
    }
    ready = true;
    flush();
  };
  socket.addEventListener("open", () => void begin().catch(fail));
  socket.addEventListener("message", ({ data }) => {
    try {
      for (const frame of unpack(JSON.parse(String(data)))) {
        if (frame.checkpoint) socket.send(JSON.stringify({ checkpoint: frame.checkpoint }));
        else listener.frame(frame);
      }
    } catch (error) {
      fail(error);
    }
  });
  socket.addEventListener("error", () => fail(offline("the WebSocket has failed")));
  socket.addEventListener("close", () => fail(offline("the WebSocket was closed")));
  return {
    send(frame) {
      queue.push(frame);
      if (!ready) return;
      if (!upgrade) flush();
      else if (queue.length === 1) Promise.resolve().then(flush).catch(fail); // after the other frames of its step
    },
    close: () => socket.close(),
  };
}
