// These functions take what the app submits into the outbox.

import { DeviceError } from "../../errors.js";
import { isAmendment } from "../../operation.js";
import { revised } from "../../pending.js";
import type { MergingDraft } from "../../timeline.js";
import { checkDraft } from "../../validate.js";
import type { Message } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import { addressed, amend, amended, messageOf, recent } from "./amending.js";
import { repeats } from "./done.js";
import { merged } from "./merging.js";
import type { Outbox } from "./outbox.js";
import { addSalt } from "./salting.js";

type Parts = { ledger: Ledger; outbox: Outbox };

/** Guard runs what reads the store. An error of the store fails the replica, and an invalid draft must not. */
type Guard = <T>(read: () => Promise<T>) => Promise<T>;

/** Returns a draft with its whole content, or nothing if the device has it already. It throws if it is invalid. */
export async function admit(
  p: Parts, now: number, draft: MergingDraft, guarded: Guard,
): Promise<MergingDraft | undefined> {
  const { ledger, outbox } = p;
  if (isAmendment(draft) && !amended(outbox, draft)) {
    draft = addressed(draft, await guarded(() => recent(ledger, draft.timeline, draft.targetId)));
  }
  if (draft.kind === "edit" && !draft.replace) {
    const m = await guarded(() => targetMessage(p, draft));
    draft = merged(draft, m && revised(m, outbox.operations));
  }
  checkDraft(draft);
  if (await guarded(() => repeats(ledger, outbox, now, draft))) return undefined;
  if (outbox.operation(draft.timeline, draft.id)) {
    throw new DeviceError("MESSAGE_ID_CONFLICT", `the outbox has ${JSON.stringify(draft.id)} already`);
  }
  return draft;
}

/** Queues what `admit` has returned, within a step. */
export async function submit(p: Parts, t: Tracked, draft: MergingDraft, salted: boolean): Promise<void> {
  p.outbox.keep(t, draft.id);
  const prepared = await p.outbox.prepare(t, draft, await targetMessage(p, draft));
  const whole = salted && draft.kind !== "leave" ? await addSalt(p.ledger, prepared) : prepared;
  const waiting = amended(p.outbox, draft);
  if (waiting) await amend(p.outbox, waiting, whole);
  else p.outbox.enqueue(whole);
}

/** Returns the message that an edit is about, if the device has it. */
async function targetMessage({ ledger, outbox }: Parts, draft: MergingDraft): Promise<Message | undefined> {
  const [t, waiting] = [ledger.timelines.get(draft.timeline), amended(outbox, draft)];
  if (waiting) return messageOf(waiting);
  return t && draft.kind === "edit" ? ledger.shown(t, draft.target ?? 0) : undefined;
}
