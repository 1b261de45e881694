import { DeviceError } from "./errors.js";
import type { DeviceFrame, GatewayFrame, Hello } from "./wire.js";

/** Conn carries the frames of gateway.proto. It takes them from the moment it is dialled. */
export interface Conn {
  /** How many milliseconds a pong may take, if that is more than usual. */
  readonly pongTime?: number;
  send(frame: DeviceFrame): void;
  close(): void;
  /** The clock of a pong is rounded down to a multiple of these milliseconds; by default 1. */
  readonly clockStep?: number;
}

/** Listener gets what comes from a Conn. It ignores everything after the first `closed`. */
export interface Listener {
  frame(frame: GatewayFrame): void;
  closed(error: unknown): void;
}

/** Dialer begins to open a connection. */
export type Dialer = (listener: Listener) => Conn;

/**
 * Returns a Dialer that tries the gateways in turn, from a random one on. A retry then avoids a dead one. If a goodbye
 * names another gateway, the next attempt goes there, unless that would give up TLS.
 */
export function inTurn(gateways: string | readonly string[], dial: (gateway: string, to: Listener) => Conn): Dialer {
  const all = [gateways].flat();
  const encrypted = (gateway: string) => /^(https|wss):/.test(gateway);
  let turn = Math.floor(Math.random() * all.length);
  let elsewhere: string | undefined;
  return (listener) => {
    const next = all[turn++ % all.length]!.replace(/\/$/, "");
    const gateway = elsewhere && (encrypted(elsewhere) || !encrypted(next)) ? elsewhere : next;
    elsewhere = undefined;
    return dial(gateway, {
      frame(f) {
        elsewhere = f.goodbye?.metadata?.elsewhere ?? elsewhere;
        listener.frame(f);
      },
      closed: (error) => listener.closed(error),
    });
  };
}

/**
 * Upgrade tells a session that its gateway speaks version 2. A transport calls it before it forwards the welcome. It
 * resolves when the session has sent the requests that go with the hello.
 */
export type Upgrade = () => Promise<void>;

/**
 * Has the Upgrade of each hello. An app that wraps a Conn or a Listener would hide a method of either, but forwards the
 * hello. A transport of the app's own never looks here, and gets frames of version 1.
 */
export const upgrades = new WeakMap<Hello, Upgrade>();

/** Redial ends a Conn of version 2 in good order. The next one follows at once, and the device stays online. */
export class Redial extends DeviceError {
  constructor() {
    super("OFFLINE", "the stream has to be opened again");
  }
}
