// After a removal, recalls come only by the inbox. The device keeps the messages of a conversation that its user has
// left for as long as it has seen all of those, and drops them otherwise.

import { contentHash } from "./digest.js";
import { num, seqOf } from "./encoding.js";
import { raiseFloor } from "./incoming.js";
import { span } from "./intervals.js";
import { withContent, type State, type Tracked } from "./state.js";
import type { Message } from "./wire.js";

/** How many entries redactCopies reads at a time. */
export const copiesPage = 256;

/** Reports whether the device has a message or a preview of a timeline. */
export const hasContent = (t: Tracked): boolean => t.intervals.length > 0 || !!t.newest;

/** Notes that the entries up to a SeqId may have recalls that the inbox does not bring. */
export function mayMissRecalls(t: Tracked, upTo: number): void {
  if (upTo > t.complete) t.unreached = Math.max(t.unreached ?? 0, upTo);
}

/** Takes what the inbox entry of a removal says of the recalls that the inbox lacks. */
export function takeLacks(t: Tracked, { missed_seq_id = "", recalls }: Record<string, string> = {}): void {
  if (/^\d{1,15}$/.test(missed_seq_id)) mayMissRecalls(t, num(missed_seq_id));
  if (recalls === "none") mayMissRecalls(t, t.complete + 1);
}

/** Drops the messages of a conversation that the user has left, if any of them may have been recalled. */
export async function dropUnreached(r: State, t: Tracked): Promise<void> {
  const open = (t.unreached ?? 0) > t.complete;
  if (t.left && open && hasContent(t)) {
    t.dropped = true;
    await raiseFloor(r, t, Math.max(t.complete, seqOf(t.newest)) + 1);
  }
  if (t.left || !open) t.unreached = undefined;
}

/**
 * Takes a reference to a redaction outside the conversations, such as that of a push. The earlier references to the
 * message and to its edits have copies of the content.
 */
export async function redactCopies(r: State, t: Tracked, entry: Message): Promise<void> {
  const { source, revises: about } = entry;
  let reached = false;
  for (let last = seqOf(entry) - 1; !reached && last >= (t.intervals[0]?.first ?? Infinity); last -= copiesPage) {
    for (const old of await r.read(t, span(Math.max(1, last - copiesPage + 1), last))) {
      if (old.source?.timeline !== source?.timeline) continue;
      reached ||= seqOf(old.source) <= seqOf(about);
      if (seqOf(old.revises) === seqOf(about)) {
        r.put(t, withContent(old, {}));
      } else if (seqOf(old.source) === seqOf(about) && !old.revision?.redacted) {
        const redacted = withContent(old, {});
        redacted.revision = {
          revision: about?.revision, time: entry.server_time, seq_id: source?.seq_id, redacted: true,
          original_content_hash: await contentHash(old),
        };
        r.put(t, redacted);
        r.emit({ kind: "revised", timeline: t.id, old, new: redacted });
      }
    }
  }
}
