import type { Session } from "./session.js";
import type { DeviceFrame } from "./wire.js";

/**
 * Outgoing sends the frames of the steps. An app opens a conversation by several calls: it follows it, and
 * observes windows. The requests of those steps leave together.
 */
export class Outgoing {
  readonly #held: [Session, DeviceFrame][] = [];

  /** `queued` resolves after the steps that wait now. */
  send(session: Session, frames: DeviceFrame[], queued: Promise<unknown>): void {
    const holding = this.#held.length > 0;
    for (const frame of frames) this.#held.push([session, frame]);
    if (holding) return;
    if (frames.some((f) => f.open)) void queued.then(() => this.flush());
    else this.flush();
  }

  flush(): void {
    for (const [session, frame] of this.#held.splice(0)) session.send(frame);
  }
}
