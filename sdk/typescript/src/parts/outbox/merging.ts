import { pruned } from "../../dialog.js";
import { withoutSalt } from "../../salt.js";
import { tagsAttribute } from "../../tags.js";
import type { MergingDraft } from "../../timeline.js";
import { check } from "../../validate.js";
import type { Message } from "../../wire.js";

/** Returns an edit with all of its message that it does not name. It throws unless there is content to keep. */
export function merged(edit: MergingDraft, m?: Message): MergingDraft {
  check(!!m && !m.revises && !m.revision?.redacted, "merge", "needs a message that the device has");
  const { type, payload, attributes } = withoutSalt(m!);
  // The outbox removes empty tags itself, and would bring absent ones back.
  const removed = (key: string) => edit.attributes?.[key] === "" && key !== tagsAttribute;
  return {
    ...edit, type: edit.type || type, payload: edit.payload ?? payload,
    attributes: pruned({ ...attributes, ...edit.attributes }, removed),
  };
}
