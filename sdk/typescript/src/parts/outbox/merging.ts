import { pruned } from "../../dialog.js";
import { withoutSalt } from "../../salt.js";
import { tagsAttribute } from "../../tags.js";
import { silentAttribute, type MergingDraft } from "../../timeline.js";
import { check } from "../../validate.js";
import type { Message } from "../../wire.js";

/** Returns an edit with all of its message that it does not name. It throws unless there is content to keep. */
export function merged(edit: MergingDraft, m?: Message): MergingDraft {
  const names = !!edit.type || (edit.payload ?? null) !== null || Object.keys(edit.attributes ?? {}).length > 0;
  check(names, "content", "names nothing to change: give a type, a payload, attributes or tags");
  check(!!m && !m.revises && !m.revision?.redacted, "target",
    "must be a message that the device has: load it, or give the whole content and set replace");
  const { type, payload, attributes } = withoutSalt(m!);
  // The outbox removes empty tags itself, and would bring absent ones back. Silence has no value.
  const removed = (key: string) => edit.attributes?.[key] === "" && key !== tagsAttribute && key !== silentAttribute;
  return {
    ...edit, type: edit.type || type, payload: edit.payload ?? payload,
    attributes: pruned({ ...attributes, ...edit.attributes }, removed),
  };
}
