import { num } from "./encoding.js";
import type { State } from "./state.js";
import { outboxKey } from "./store.js";
import { tagsAttribute, tagsOf } from "./tags.js";
import { silentAttribute, type ConditionalDraft, type Operation } from "./timeline.js";

/** The reason of an edit whose message no longer has the expected revision. */
export const conflict = "REVISION_CONFLICT";

/** Returns an edit that keeps the silence and the tags of a message, with its condition unless overwritingEdits. */
export async function prepareEdit(r: State, draft: ConditionalDraft): Promise<ConditionalDraft> {
  const edit = { ...draft };
  const m = await r.shown(r.timelines.get(edit.timeline)!, edit.target!);
  if (m?.silent) edit.attributes = { [silentAttribute]: "", ...edit.attributes };
  // An edit before it in the outbox has newer tags. An empty attribute removes them.
  const earlier = r.outbox.filter((op) =>
    op.kind === "edit" && op.timeline === edit.timeline && op.target === edit.target && !op.reason);
  edit.attributes = { [tagsAttribute]: (earlier.at(-1) ?? m)?.attributes?.[tagsAttribute] ?? "", ...edit.attributes };
  if (tagsOf(edit).length === 0) delete edit.attributes[tagsAttribute];
  if (!r.config.overwritingEdits) edit.expectedRevision ??= await knownRevision(r, edit);
  return edit;
}

const isConditionalLike = (op: Operation, other: ConditionalDraft) =>
  op.expectedRevision !== undefined && op.timeline === other.timeline && op.target === other.target;

/** Returns the revision of a target that the device has, with its own edits that have yet to come back. */
export async function knownRevision(r: State, op: ConditionalDraft): Promise<number | undefined> {
  const m = await r.shown(r.timelines.get(op.timeline)!, op.target!);
  const sent = r.outbox.filter((other) => other.state === "sent" && isConditionalLike(other, op));
  return m && Math.max(num(m.revision?.revision), ...sent.map((other) => other.expectedRevision! + 1));
}

/**
 * Has the operations that wait behind an applied one expect its revision: a device does not conflict with itself. If
 * the first one conflicts instead, so do they.
 */
export function rebase(r: State, applied: Operation): void {
  for (const op of r.outbox) {
    if (!isConditionalLike(applied, op) || op.order <= applied.order || op.state !== "queued") continue;
    if (op.expectedRevision !== applied.expectedRevision) continue;
    op.expectedRevision!++;
    r.batch.puts.set(outboxKey(op.order), JSON.stringify(op));
  }
}
