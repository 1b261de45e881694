// Where the gateway or the cluster has no dialogs, each connection puts the list together from the user's cursors,
// those of the hidden reader, and the messages of the settings. Updates of dialogs wait.

import { span } from "../../intervals.js";
import { mayPass } from "../../problems.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Tracked } from "../ledger/tracked.js";
import { maxCursors, type Link } from "../link/link.js";
import type { Marks } from "../marks/marks.js";
import type { Resets } from "../stream/resets.js";
import type { Stream } from "../stream/stream.js";
import { withPreviews, type Cursors } from "./cursors.js";

/** Fallback reads the list without dialogs. */
export class Fallback {
  constructor(
    private readonly ledger: Ledger,
    private readonly link: Link,
    private readonly resets: Resets,
    private readonly stream: Stream,
    private readonly marks: Marks,
    private readonly cursors: Cursors,
  ) {}

  /** Asks for one page of the user's conversations. */
  listCursors(): void {
    if (!this.cursors.pageToken) this.cursors.beginList();
    const previews = this.cursors.hasPreviews() && withPreviews;
    const request = {
      reader: this.ledger.config.user, page_size: maxCursors, page_token: this.cursors.pageToken, ...previews,
    };
    this.cursors.pageToken = "";
    this.link.ask("count", { list_cursors: request }, async ({ list_cursors: page, problem }) => {
      if (!page) {
        this.link.listed = false;
        return this.cursors.cursorsFailed(request, problem);
      }
      this.resets.takeHistory(page.history);
      this.cursors.learnVersion(page);
      for (const c of page.cursors ?? []) await this.cursors.takeListed(c);
      this.cursors.pageToken = page.next_page_token ?? "";
      if (!this.cursors.pageToken) await this.#endCursors();
    });
  }

  async #endCursors(): Promise<void> {
    this.link.hasState = true;
    for (const id of this.cursors.roll.end(this.ledger, true)) {
      const t = this.ledger.change(id);
      if (t) this.cursors.takeUnlisted(t, true);
    }
    const settings = this.ledger.timelines.get(this.ledger.settings);
    // They may precede their conversations.
    if (settings?.priority) this.stream.takeMutes(await this.ledger.read(settings, span(1)));
    await this.cursors.endList();
  }

  /** Asks whether they are hidden. */
  askHidden(timelines: Tracked[]): void {
    const list_cursors = { reader: this.ledger.hiddenReader(), timelines: timelines.map((t) => t.id) };
    this.link.ask("count", { list_cursors }, ({ list_cursors: page, problem }) => {
      if (!page && mayPass(problem)) return this.link.pause(problem);
      for (const t of timelines) t.hiddenAsked = true;
      for (const c of page?.cursors ?? []) this.marks.takeHidden(c);
    });
  }
}

/**
 * Reports whether another device may have hidden the timeline. Only an empty one can be. Without previews, only one
 * with no entry at all is known to be empty.
 */
export function mayBeHidden(t: Tracked, previews: boolean): boolean {
  if (!previews && t.announced >= t.floor) return false;
  const empty = !t.newest && t.unread === 0 && (t.floor > 1 || t.complete === 0);
  return t.listed && !t.hiddenAsked && (t.hiddenAt ?? 0) < t.floor && empty;
}
