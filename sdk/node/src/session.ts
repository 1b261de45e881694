// The newest position that a client has seen, and the consistency of its reads.

import { types } from "node:util";
import { invalid } from "./failure.js";
import type * as pb from "./generated/timeline.js";

/** What a read may show. A position stands for everything up to it. */
export type Consistency = "linearizable" | "session" | "local" | Uint8Array | { maxStalenessMs: number };

const none = Buffer.alloc(0);

/** A position is a version byte, in version 2 a cluster id (16) and an epoch (4), and a log index (8). */
function isComparable(position: Uint8Array): boolean {
  return (position[0] === 1 && position.length === 9) || (position[0] === 2 && position.length === 29);
}

const history = (position: Buffer) => position.subarray(1, -8);

export class Session {
  position: Buffer = none;
  /** The last position of the previous history, until a read has failed because of it and so told the caller. */
  private lost?: Buffer;
  /** A newer node has sent a position that this version cannot compare. Linearizable reads need none. */
  private blind = false;

  /** Observes a position that the caller supplies. */
  adopt(position: Uint8Array): void {
    if (position.length > 0 && !isComparable(position)) {
      throw invalid("position", "is not the position of a client or of a reply");
    }
    this.observe(Buffer.from(position));
  }

  observe(position: Buffer): void {
    if (position.length === 0) return;
    if (!isComparable(position)) {
      this.blind = true;
      return;
    }
    const old = history(this.position);
    const next = history(position);
    // Numbers are big-endian, so their bytes compare as they do.
    if (next.equals(old)) {
      if (position.compare(this.position) > 0) this.position = position;
    } else if (next.length > 0 && (!next.subarray(0, 16).equals(old.subarray(0, 16)) || next.compare(old) > 0)) {
      if (old.length > 0) this.lost = this.position;
      this.position = position;
    }
  }

  /** Starts again after a node has answered HISTORY_CHANGED to a read at the position. */
  refused(position: Buffer): void {
    if (this.lost && history(position).equals(history(this.lost))) this.lost = undefined;
    if (history(position).equals(history(this.position))) this.position = none;
  }

  consistency(wanted: Consistency): pb.Consistency {
    if (types.isUint8Array(wanted)) return { session: { position: Buffer.from(wanted) } };
    if (wanted === "linearizable" || (wanted === "session" && this.blind)) return { linearizable: {} };
    if (wanted === "session") return { session: { position: this.lost ?? this.position } };
    if (wanted === "local") return { local: {} };
    if (wanted.maxStalenessMs > 0) return { local: { maxStalenessMillis: BigInt(Math.ceil(wanted.maxStalenessMs)) } };
    throw invalid("consistency", 'must be "linearizable", "session", "local", a position or { maxStalenessMs }');
  }
}
