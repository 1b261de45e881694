import { contentHash } from "../../digest.js";
import { nanosOf, num, seqOf } from "../../encoding.js";
import { find, span } from "../../intervals.js";
import { withContent } from "../../message.js";
import { isBlank, isExpired, withTerms } from "../../terms.js";
import type { Message } from "../../wire.js";
import type { Timers } from "../expiry/timers.js";
import { copiesPage, type Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import type { Holes } from "./holes.js";

const sameTime = (a?: string, b?: string) => (a && b ? nanosOf(a) === nanosOf(b) : !a && !b);

/** Revisions applies edits and redactions to what is stored. */
export class Revisions {
  constructor(
    private readonly ledger: Ledger,
    private readonly timers: Timers,
    private readonly holes: Holes,
  ) {}

  /** Changes the stored message, or the preview, that a revision entry is about. */
  async revise(t: Tracked, entry: Message): Promise<void> {
    const about = entry.revises!;
    const old = await this.ledger.shown(t, seqOf(about));
    const stored = find(t.intervals, seqOf(about));
    if (!stored) this.holes.noteRevised(t, seqOf(about));
    if (about.expired && seqOf(about) >= seqOf(t.newest)) t.previewAt = this.ledger.clusterMillis();
    // A message that is due takes no edit. If a clock was wrong, it is fetched again.
    if (!about.redacted && (isBlank(old) || entry.withheld || this.ledger.hasRunOut(old))) {
      if (old && !old.revision?.redacted) await this.timers.blank(t, withTerms(old, entry));
      return;
    }
    const hasContent = about.redacted || !(about.superseded || about.gone || about.compacted);
    if (!old || !hasContent || num(old.revision?.revision) > num(about.revision)) return;
    // A redaction that did not wait has the time of its inbox entry until its own entry comes.
    const known = num(old.revision?.revision) === num(about.revision);
    if (known && sameTime(old.revision?.time, entry.server_time)) return;
    let revised = withTerms(withContent(old, entry), entry); // the messages up to termless lack them
    revised.revision = {
      revision: about.revision, time: entry.server_time, seq_id: entry.seq_id, redacted: !!about.redacted,
      original_content_hash: await contentHash(old), ...(about.expired && { expired: true }),
    };
    if (!stored) return void (t.newest = revised);
    revised = await this.ledger.lapsed(revised);
    await this.ledger.put(t, revised);
    if (known || (isExpired(old) && isExpired(revised))) return;
    this.ledger.emit({ kind: "revised", timeline: t.id, old, new: revised });
  }

  /**
   * Takes a reference to a redaction outside the conversations, such as that of a push. The earlier references to the
   * message and to its edits have copies of the content.
   */
  async redactCopies(t: Tracked, entry: Message): Promise<void> {
    const { source, revises: about } = entry;
    let reached = false;
    for (let last = seqOf(entry) - 1; !reached && last >= (t.intervals[0]?.first ?? Infinity); last -= copiesPage) {
      for (const old of await this.ledger.read(t, span(Math.max(1, last - copiesPage + 1), last))) {
        if (old.source?.timeline !== source?.timeline) continue;
        reached ||= seqOf(old.source) <= seqOf(about);
        if (seqOf(old.revises) === seqOf(about)) {
          await this.ledger.put(t, withContent(old, {}));
        } else if (seqOf(old.source) === seqOf(about) && !old.revision?.redacted) {
          const redacted = withContent(old, {});
          redacted.revision = {
            revision: about?.revision, time: entry.server_time, seq_id: source?.seq_id, redacted: true,
            original_content_hash: await contentHash(old), ...(about?.expired && { expired: true }),
          };
          await this.ledger.put(t, redacted);
          this.ledger.emit({ kind: "revised", timeline: t.id, old, new: redacted });
        }
      }
    }
  }
}
