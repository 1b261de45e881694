// A message that a restore has lost comes back with its id, but often under another SeqId. The operations about it are
// adrift meanwhile.

import { seqOf } from "../../encoding.js";
import { diverged, type Prepared } from "../../operation.js";
import { referringTo, refersTo, threadOf } from "../../tags.js";
import type { Operation } from "../../timeline.js";
import type { Message } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";

/** Returns the SeqId of the message that an operation revises, replies to or reacts to, or 0. */
export const targetOf = (op: Prepared): number => op.target || refersTo(op);

/** Notes the id of an operation's target, if the device has that message. */
export async function nameTarget(ledger: Ledger, t: Tracked, op: Prepared): Promise<void> {
  if (!targetOf(op) || op.targetId || op.reason === diverged) return;
  const target = await ledger.shown(t, targetOf(op));
  if (target) op.targetId = target.message_id;
}

/** Gives an operation the SeqId that its target has now. */
export function retarget(op: Operation, m: Message): void {
  if (op.target === 0) {
    op.attributes = referringTo(op.attributes, seqOf(m));
    return;
  }
  op.target = seqOf(m);
  op.expectedRevision &&= 0; // a message is sent again with its newest text, and no revision
  if (threadOf(m) && op.kind === "edit") op.attributes = referringTo(op.attributes, threadOf(m));
}
