import { seqOf, userOf } from "./encoding.js";
import { dialogsRetry, lacksDialogs } from "./fallback.js";
import { span } from "./intervals.js";
import { ask, mayPass, pauseOutbox } from "./link.js";
import { selection, storeSelection } from "./selections.js";
import { firstOf, isAloud, type State, type Tracked } from "./state.js";
import { changeSummary, outdateMarks, tagCountOf } from "./summaries.js";
import { maxTags, rootOf } from "./tags.js";
import type { TagCount, TagMark } from "./timeline.js";
import { readBack } from "./window.js";

const unsentMark = (t: Tracked, tag: string) => t.unsentTags?.find((mark) => mark.tag === tag)?.read ?? 0;

/** Keeps some of the unsent marks. */
export function keepMarks(t: Tracked, keeps: (mark: TagMark) => boolean): void {
  t.unsentTags = t.unsentTags?.some(keeps) ? t.unsentTags.filter(keeps) : undefined;
}

/** Moves the user's read mark for a tag forward. */
export function markTagRead(r: State, id: string, tag: string, seq: number): void {
  const t = r.timelines.get(id);
  if (!t || t.left || !r.mayHaveDialog(id)) return;
  const read = Math.min(seq, t.complete);
  const sent = Math.max(t.views.sentMarks.get(tag) ?? 0, selection(t, { tag }).count?.read ?? 0);
  if (read <= Math.max(unsentMark(t, tag), sent)) return;
  keepMarks(t, (mark) => mark.tag !== tag);
  r.change(id)!.unsentTags = [...(t.unsentTags ?? []), { tag, read }];
}

/** Applies the unsent mark and the floor to a count of the cluster, as far as the store allows. */
export async function shownCount(r: State, t: Tracked, tag: string, c?: TagCount): Promise<TagCount> {
  if (!c || c.last < firstOf(t)) return tagCountOf();
  const marked = { ...c, read: Math.max(c.read, unsentMark(t, tag)) };
  const first = Math.max(marked.read + 1, firstOf(t));
  if (c.unread === 0 || c.firstUnread >= first) return marked;
  const found = await readBack(r, t, { tag }, span(first, c.last), Infinity, Infinity);
  const unread = found.messages.filter((m) => isAloud(m) && userOf(m.sender) !== r.config.user);
  return found.next >= first ? marked : { ...marked, unread: unread.length, firstUnread: seqOf(unread[0]) };
}

/** Sends the first unsent marks of a timeline. */
export function sendTagMarks(r: State, t: Tracked): void {
  const { turn } = t;
  const sent = t.unsentTags!.slice(0, maxTags);
  const read_tags = sent.map(({ tag, read }) => ({ tag, read_seq_id: String(read) }));
  const request = { user: r.config.user, partial_success: true, updates: [{ timeline: t.id, read_tags }] };
  ask(r, "ack read", { update_dialogs: request }, async ({ update_dialogs: answer, problem: p }) => {
    if (lacksDialogs(p)) r.link!.tagsAt = r.now + dialogsRetry;
    else if (!answer && mayPass(p)) pauseOutbox(r, p);
    else if (t.turn === turn) await marked(r, r.change(t.id)!, sent, p?.title ?? answer?.failed?.[0]?.error?.reason);
  });
}

/** Takes the answer to marks. It has no reason if the cluster has applied them. */
async function marked(r: State, t: Tracked, sent: TagMark[], reason?: string): Promise<void> {
  if (reason) r.emit({ kind: "refused", timeline: t.id, reason });
  if (reason === "PERMISSION_DENIED") {
    t.unsettable = true;
    return;
  }
  // The counts keep the marks until the cluster has counted again.
  for (const { tag, read } of sent) {
    t.views.sentMarks.set(tag, read);
    await changeSummary(r, t, rootOf(tag), async (s) => (s.replies = await shownCount(r, t, tag, s.replies)));
    const s = selection(t, { tag });
    if (s.count?.count) storeSelection(r, t, { ...s, count: await shownCount(r, t, tag, s.count) });
  }
  keepMarks(t, (mark) => !sent.includes(mark));
  outdateMarks(t);
}
