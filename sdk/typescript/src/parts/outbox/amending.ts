// The user can change or discard a message while an attempt to send it may have been applied. The device never sends
// the old text again. If the cluster turns out to have that text, an edit or a recall follows.

import { num, seqOf } from "../../encoding.js";
import { span } from "../../intervals.js";
import { withContent } from "../../message.js";
import { appendsAloud, diverged, inherited, mayHaveArrived, participantsChanged, takesTimer } from "../../operation.js";
import { silentAttribute, type Draft, type MergingDraft, type Operation } from "../../timeline.js";
import { check } from "../../validate.js";
import type { Message, Problem } from "../../wire.js";
import { remember, type Ledger } from "../ledger/ledger.js";
import { reachOf } from "../ledger/tracked.js";
import type { Outbox } from "./outbox.js";

/** Bounds the stored entries in which the device looks for an id. */
const maxRecent = 256;

/** Returns the entry with an id among the newest stored ones, if there is one. */
export async function recent(ledger: Ledger, timeline: string, id?: string): Promise<Message | undefined> {
  const t = ledger.timelines.get(timeline);
  const newest = t ? await ledger.read(t, span(Math.max(0, reachOf(t) - maxRecent) + 1, reachOf(t))) : [];
  return newest.find((m) => m.message_id === id);
}

/** Returns the message of the outbox that an edit names by its id, if there is one. */
export function amended(outbox: Outbox, edit: MergingDraft): Operation | undefined {
  const op = edit.kind === "edit" && !edit.target ? outbox.operation(edit.timeline, edit.targetId) : undefined;
  return op && takesTimer(op) ? op : undefined;
}

/** Returns an edit with the SeqId of the stored message that it names by id. It throws without such a message. */
export function addressed(edit: MergingDraft, m?: Message): MergingDraft {
  check(!!m, "targetId", "must be the id of a message in the outbox, or among the newest stored ones");
  return { ...edit, target: seqOf(m) };
}

/** Returns an append as the message that it becomes. */
export const messageOf = (op: Operation): Message => withContent({ silent: silentAttribute in op.attributes }, op);

/** Gives a message of the outbox the content of an edit. */
export async function amend(outbox: Outbox, op: Operation, edit: Draft): Promise<void> {
  Object.assign(op, withContent({}, edit));
  if (mayHaveArrived(op)) op.editId = edit.id;
  // These reasons ask the user another question.
  if (["", participantsChanged, inherited, diverged].includes(op.reason)) outbox.announce(op);
  else await outbox.retry(op.timeline, op.id);
  if (op.state === "sent") outbox.editAfter(op);
}

/** Returns the SeqId that an attempt has got before its message was amended, if a refusal tells it, or 0. */
export function earlierAttempt(op: Operation, p?: Problem): number {
  const isOthers = p?.metadata?.differs?.split(",").some((field) => field === "sender" || field === "client_time");
  return op.editId && p?.title === "MESSAGE_ID_CONFLICT" && !isOthers ? num(p.metadata?.seq_id) : 0;
}

/**
 * Discards an operation, and recalls a message if an attempt has arrived or still arrives. It leaves an inherited one
 * to the original of the store.
 */
export function withdraw(ledger: Ledger, outbox: Outbox, op: Operation): void {
  const recalls = mayHaveArrived(op) && appendsAloud(op) && !op.sender && op.timeline !== ledger.settings;
  outbox.discard(op);
  if (!recalls) return;
  const edit = outbox.operation(op.timeline, op.editId);
  if (edit) outbox.discard(edit);
  const t = ledger.change(op.timeline)!;
  t.withdrawn = remember(t.withdrawn, op.id);
  if (op.state === "sent") outbox.recallWithdrawn(t, op.id, op.seqId);
}
