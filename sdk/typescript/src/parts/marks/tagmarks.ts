import { maxTags, rootOf } from "../../tags.js";
import type { TagMark } from "../../timeline.js";
import type { Index } from "../index/index.js";
import type { Ledger } from "../ledger/ledger.js";
import { confirmThreadMark, type Tracked } from "../ledger/tracked.js";
import { keepMarks, outdateMarks, selection, unsentMark } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";

/** TagMarks moves the user's read marks for tags. */
export class TagMarks {
  constructor(private readonly ledger: Ledger, private readonly index: Index, private readonly link: Link) {}

  /** Moves the user's read mark for a tag forward. */
  markTagRead(id: string, tag: string, seq: number): void {
    const t = this.ledger.timelines.get(id);
    if (!t || t.left || !this.ledger.mayHaveDialog(id)) return;
    const read = Math.min(seq, t.complete);
    // A thread's count may have the mark of all replies, which a rewind takes back.
    const counted = rootOf(tag) ? 0 : (selection(t, { tag }).count?.read ?? 0);
    if (read <= Math.max(unsentMark(t, tag), t.views.sentMarks.get(tag) ?? 0, counted)) return;
    keepMarks(t, (mark) => mark.tag !== tag);
    this.ledger.change(id)!.unsentTags = [...(t.unsentTags ?? []), { tag, read }];
  }

  /** Sends the first unsent marks of a timeline. */
  sendTagMarks(t: Tracked): void {
    const sent = t.unsentTags!.slice(0, maxTags);
    const read_tags = sent.map(({ tag, read }) => ({ tag, read_seq_id: String(read) }));
    this.link.updateDialog(t, { read_tags }, (reason) => this.#tagsMarked(t, sent, reason));
  }

  /** Takes the answer to marks. It has no reason if the cluster has applied them. */
  async #tagsMarked(t: Tracked, sent: TagMark[], reason?: string): Promise<void> {
    if (reason === "PERMISSION_DENIED") {
      t.unsettable = true;
      return;
    }
    // The counts keep the marks until the cluster has counted again.
    for (const { tag, read } of sent) {
      t.views.sentMarks.set(tag, read);
      if (!reason) confirmThreadMark(t, rootOf(tag), read);
      await this.index.changeSummary(t, rootOf(tag), async (s) => {
        s.replies = await this.index.shownCount(t, tag, s.replies);
      });
      const s = selection(t, { tag });
      if (s.count?.count) this.index.storeSelection(t, { ...s, count: await this.index.shownCount(t, tag, s.count) });
    }
    keepMarks(t, (mark) => !sent.includes(mark));
    outdateMarks(t);
  }
}
