// An act that is already done is a success, whoever has done it.

import { millisOf } from "../../encoding.js";
import { conflict, isAmendment } from "../../operation.js";
import { withoutSalt } from "../../salt.js";
import { reactionOf } from "../../tags.js";
import type { MergingDraft, Operation } from "../../timeline.js";
import type { Message } from "../../wire.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import { recent } from "./amending.js";
import { saysTheSame, type Outbox } from "./outbox.js";

/**
 * The age up to which a message counts as new, so that sending it reads no stored ones. If it is a repeat after all,
 * the cluster finds that.
 */
const newMillis = 100;

/** Reports whether the content of `whole` has all of `part`. */
function includes(whole: Message, part: Message): boolean {
  const { attributes } = withoutSalt(whole);
  return (whole.type ?? "") === (part.type ?? "") && (whole.payload ?? "") === (part.payload ?? "") &&
    Object.entries(withoutSalt(part).attributes ?? {}).every(([key, value]) => (attributes?.[key] ?? "") === value);
}

const countAttributes = (m: Message) => Object.keys(withoutSalt(m).attributes ?? {}).length;
const sameContent = (a: Message, b: Message) => includes(a, b) && countAttributes(a) === countAttributes(b);

/** Reports whether the device has an operation already, with the same id and content. */
export async function repeats(ledger: Ledger, outbox: Outbox, now: number, draft: MergingDraft): Promise<boolean> {
  const had = outbox.operation(draft.timeline, draft.id);
  if (had) return isRepeat(draft, had);
  const { kind, clientTime } = draft;
  if (kind !== "append" || !clientTime || ledger.clusterMillis(now) - millisOf(clientTime) <= newMillis) return false;
  const m = await recent(ledger, draft.timeline, draft.id);
  return m?.sender === ledger.reader && saysTheSame(draft, m);
}

function isRepeat(draft: MergingDraft, had: Operation): boolean {
  const sameTarget = had.target === (draft.target ?? 0) || (isAmendment(draft) && had.targetId === draft.targetId);
  // An edit has got the silence and the tags of its message.
  return sameTarget && had.kind === draft.kind && had.clientTime === (draft.clientTime ?? "") &&
    (draft.kind === "edit" ? includes : sameContent)(had, draft);
}

/** Reports whether the reason of a refusal says that an operation has nothing left to do. */
export function isDone(ledger: Ledger, op: Operation, reason?: string): boolean {
  if (op.kind === "recall") return reason === "REDACTED" || (!!op.restored && reason === "MESSAGE_NOT_FOUND");
  if (op.kind !== "leave") return reason === "REDACTED" && !!reactionOf(op);
  // Without leftAt, the user may only have lost a grant.
  const t = ledger.timelines.get(op.timeline)!;
  const isOut = !!ledger.account.quit?.includes(t.id) || (!!t.left && !!t.leftAt);
  return isOut && (reason === "PERMISSION_DENIED" || reason === "TIMELINE_NOT_FOUND");
}

/** Removes the edits that conflict only with the same content. */
export async function finishEdits(ledger: Ledger, outbox: Outbox, t: Tracked): Promise<void> {
  for (const op of outbox.operations) {
    if (op.timeline !== t.id || op.kind !== "edit" || op.reason !== conflict || op.adrift) continue;
    const m = await ledger.shown(t, op.target);
    if (m && sameContent(m, op)) outbox.finish(op);
  }
}
