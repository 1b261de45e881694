import { dialogsRetry, lacksDialogs, mayPass } from "../../problems.js";
import { maxTags, rootOf } from "../../tags.js";
import type { TagMark } from "../../timeline.js";
import type { Index } from "../index/index.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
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
    const sent = Math.max(t.views.sentMarks.get(tag) ?? 0, selection(t, { tag }).count?.read ?? 0);
    if (read <= Math.max(unsentMark(t, tag), sent)) return;
    keepMarks(t, (mark) => mark.tag !== tag);
    this.ledger.change(id)!.unsentTags = [...(t.unsentTags ?? []), { tag, read }];
  }

  /** Sends the first unsent marks of a timeline. */
  sendTagMarks(t: Tracked): void {
    const { turn } = t;
    const sent = t.unsentTags!.slice(0, maxTags);
    const read_tags = sent.map(({ tag, read }) => ({ tag, read_seq_id: String(read) }));
    const request = { user: this.ledger.config.user, partial_success: true, updates: [{ timeline: t.id, read_tags }] };
    this.link.ask("ack read", { update_dialogs: request }, async ({ update_dialogs: answer, problem: p }) => {
      const reason = p?.title ?? answer?.failed?.[0]?.error?.reason;
      if (lacksDialogs(p)) this.link.tagsAt = this.ledger.now + dialogsRetry;
      else if (!answer && mayPass(p)) this.link.pauseOutbox(p);
      else if (t.turn === turn) await this.#tagsMarked(this.ledger.change(t.id)!, sent, reason);
    });
  }

  /** Takes the answer to marks. It has no reason if the cluster has applied them. */
  async #tagsMarked(t: Tracked, sent: TagMark[], reason?: string): Promise<void> {
    if (reason) this.ledger.emit({ kind: "refused", timeline: t.id, reason });
    if (reason === "PERMISSION_DENIED") {
      t.unsettable = true;
      return;
    }
    // The counts keep the marks until the cluster has counted again.
    for (const { tag, read } of sent) {
      t.views.sentMarks.set(tag, read);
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
