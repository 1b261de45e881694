import type { DeviceFrame, Dialer, GatewayFrame, Listener } from "@tidemark/device";
import { upgrades } from "../dist/transport.js";
import { Log } from "./support.js";

/** Stage is a gateway that welcomes, and leaves all else to the test. */
export class Stage {
  readonly requests = new Log<DeviceFrame>();
  dials = 0;
  /** The connections that are not closed. */
  readonly open = new Set<Listener>();
  welcome: GatewayFrame["welcome"] = { heartbeat_millis: 20_000 };

  readonly dial: Dialer = (listener) => {
    this.dials++;
    this.open.add(listener);
    return {
      send: (frame) => {
        if (frame.hello) queueMicrotask(() => listener.frame({ id: frame.id, welcome: this.welcome }));
        this.requests.add(frame);
      },
      close: () => this.open.delete(listener),
    };
  };

  /** Is dial for a gateway of version 2. */
  readonly dial2: Dialer = (listener) => {
    const conn = this.dial(listener);
    const send = (frame: DeviceFrame) => {
      if (frame.hello) void upgrades.get(frame.hello)!().then(() => conn.send(frame));
      else conn.send(frame);
    };
    return { ...conn, send };
  };

  say(frame: GatewayFrame): void {
    for (const listener of [...this.open]) listener.frame(frame);
  }

  /** Waits for a request of a kind, and forgets it. */
  async take(kind: keyof DeviceFrame): Promise<DeviceFrame> {
    const request = await this.requests.find((f) => f[kind]);
    return this.requests.all.splice(this.requests.all.indexOf(request), 1)[0]!;
  }

  /** Waits for a request of a kind, and answers it. */
  async answer(kind: keyof DeviceFrame, answer: GatewayFrame): Promise<DeviceFrame> {
    const request = await this.take(kind);
    this.say({ ...answer, id: request.id });
    return request;
  }
}
