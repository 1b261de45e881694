import { offline } from "./errors.js";
import { need } from "./platform.js";
import { inTurn, type Dialer } from "./transport.js";

/** Socket is what this package needs of a WebSocket. That of the package ws has it too. */
export interface Socket {
  send(text: string): void;
  close(): void;
  addEventListener(type: "message", listener: (event: { data: unknown }) => void): void;
  addEventListener(type: "open" | "error" | "close", listener: () => void): void;
}

/**
 * Returns a Dialer that connects by WebSocket to a gateway such as https://chat.example.com, or to several in
 * turn. Node 20 has no WebSocket: pass that of the package ws.
 */
export function webSocket(
  gateways: string | readonly string[],
  constructor: new (url: string, protocol: string) => Socket = need(globalThis.WebSocket, "WebSocket", "pass one"),
): Dialer {
  return inTurn(gateways, (gateway, listener) => {
    const socket = new constructor(gateway.replace(/^http/, "ws") + "/v1/connect", "tidemark.v1.json");
    let early: string[] | undefined = [];
    socket.addEventListener("open", () => {
      early?.forEach((text) => socket.send(text));
      early = undefined;
    });
    socket.addEventListener("message", ({ data }) => {
      try {
        listener.frame(JSON.parse(String(data)));
      } catch (error) {
        listener.closed(error);
      }
    });
    socket.addEventListener("error", () => listener.closed(offline("the WebSocket has failed")));
    socket.addEventListener("close", () => listener.closed(offline("the WebSocket was closed")));
    return {
      send: (frame) => (early ? early.push(JSON.stringify(frame)) : socket.send(JSON.stringify(frame))),
      close: () => socket.close(),
    };
  });
}
