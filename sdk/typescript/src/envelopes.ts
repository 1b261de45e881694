// In version 2, frames that leave together travel as one. Only the transports know that.

import type { DeviceFrame, GatewayFrame } from "./wire.js";

/**
 * Bounds the JSON of an envelope in UTF-16 units, each of which is at most 3 bytes. A gateway takes 512 KiB, and 64 KiB
 * with a hello. A larger request goes alone.
 */
const maxLength = 160_000;
const maxHelloLength = 21_000;
const maxParts = 60;

/** Takes as many frames from the front of a queue as fit into one envelope, and returns its JSON. */
export function pack(queue: DeviceFrame[]): string {
  let head = queue.shift()!;
  let room = (head.hello ? maxHelloLength : maxLength) - JSON.stringify(head).length;
  const frames: DeviceFrame[] = [];
  while (queue.length > 0 && frames.length < maxParts) {
    const { history, ...next } = queue[0]!;
    room -= JSON.stringify(queue[0]).length + 1;
    // A report and a history hold from the start of their envelope.
    if (room < 0 || next.report || (history && (!head.hello || frames.length > 0))) break;
    queue.shift();
    if (history) head = { ...head, history };
    // A report without an id has room for one request.
    if (head.report && head.id === undefined) head = { ...head, id: "0", ...next };
    else frames.push(next);
  }
  return JSON.stringify(frames.length > 0 ? { ...head, frames } : head);
}

/** Returns the frames that one of the gateway stands for. None has the field `frames`, which JSON shows when empty. */
export function unpack({ frames, ...frame }: GatewayFrame): GatewayFrame[] {
  return frames?.length ? frames.flatMap(unpack) : [frame];
}
