// Only the cluster counts reactions and replies. The device stores its last answers, notes which of them an entry has
// outdated, and asks again for those that a view shows. The user's own reactions and marks are applied on top.

import { num, seqOf } from "./encoding.js";
import type { Window } from "./engine.js";
import { find, only, span, union, without, type Interval, type Intervals } from "./intervals.js";
import { askSelected, selection, storeSelection } from "./selections.js";
import { countsOf, type State, type Tracked } from "./state.js";
import { scanRecords, summaryKey } from "./store.js";
import { shownCount } from "./tagmarks.js";
import { reactionOf, refersTo, tagsOf, threadTag, type Reaction, type Tagged } from "./tags.js";
import type { Summary, TagCount } from "./timeline.js";
import type * as wire from "./wire.js";

/** The least milliseconds between two rounds of counts in a timeline. It lets changes come together. */
const countGap = 200;
/** Bounds the tags of one request, and its messages. */
const maxCounted = 100;

/** Stored is the record of a stored message that has reactions or replies. It counts up to the SeqId at. */
interface Stored extends Summary {
  seq: number;
  at: number;
}

export const tagCountOf = (c?: wire.TagCount): TagCount => ({
  count: num(c?.count), last: num(c?.last_seq_id), read: num(c?.read_seq_id), unread: num(c?.unread),
  firstUnread: num(c?.first_unread_seq_id),
});

const blank = (seq: number): Stored => ({ seq, at: 0, reactions: [], replies: tagCountOf() });

/** Follows a message that has got or lost these tags. */
export function outdateTags({ views }: Tracked, m?: Tagged): void {
  for (const tag of tagsOf(m)) {
    for (const c of [views.fresh, views.asking]) {
      c.summaries = without(c.summaries, only(refersTo(m)));
      c.tags.delete(tag);
    }
  }
}

/** Follows a change of the floor, or one that may have moved the read mark of any tag. */
export function outdateMarks({ views }: Tracked): void {
  for (const c of [views.fresh, views.asking]) {
    c.replies = [];
    c.tags.clear();
  }
}

/** Follows a change that may concern any count. */
export function outdateAll({ views }: Tracked): void {
  views.fresh = countsOf();
  views.asking = countsOf();
}

const readSummaries = (r: State, t: Tracked, { first, last }: Interval) =>
  scanRecords<Stored>(r.store, summaryKey(t.id, first), summaryKey(t.id, last));

/** Changes the summary of a message, if the message is stored. */
export async function changeSummary(r: State, t: Tracked, seq: number, change: (s: Stored) => unknown): Promise<void> {
  if (!find(t.intervals, seq)) return;
  const key = summaryKey(t.id, seq);
  const written = r.batch.puts.get(key);
  const deleted = r.batch.deletes.some(([first, last]) => first <= key && key <= last);
  let s = blank(seq);
  if (written) s = JSON.parse(written) as Stored;
  else if (!deleted) s = (await readSummaries(r, t, only(seq)))[0] ?? s;
  await change(s);
  r.batch.puts.set(key, JSON.stringify(s));
}

/** Applies a reaction of the user. It changes nothing if the summary has it already. */
function react(s: Summary, { key, removed }: Reaction): void {
  if (!s.reactions.some((c) => c.key === key)) s.reactions.push({ key, count: 0, own: false });
  s.reactions = s.reactions
    .map((c) => (c.key === key ? { key, count: c.count - Number(c.own) + Number(!removed), own: !removed } : c))
    .filter((c) => c.count > 0);
}

/** Keeps a reaction on the screen between its echo and the next count. */
export function keepOwnReaction(r: State, t: Tracked, seq: number, reaction: Reaction): Promise<void> {
  t.views.reacted = seq;
  return changeSummary(r, t, reaction.target, (s) => seq > s.at && react(s, reaction));
}

/** Asks for counts that views lack. */
export function askCounts(r: State, t: Tracked): void {
  const { wished } = t.views;
  const tags = [...wished.tags].slice(0, maxCounted);
  const seqs: number[] = [];
  for (const i of wished.summaries) {
    for (let seq = i.first; seq <= i.last && seqs.length < maxCounted; seq++) seqs.push(seq);
  }
  if (seqs.length < maxCounted) t.views.countAt = r.now + countGap;
  t.views.asking = countsOf(wished.summaries, tags);
  const request = { timeline: t.id, reader: r.config.user, tags, seq_ids: seqs.map(String) };
  askSelected(r, t, { count_tags: request }, async ({ count_tags: answer = {} }) => {
    await takeSummaries(r, t, seqs, answer.summaries ?? [], num(answer.last_seq_id));
    for (const c of answer.counts ?? []) {
      storeSelection(r, t, { ...selection(t, c), count: tagCountOf(c) });
      t.views.wished.tags.delete(c.tag!);
    }
    for (const tag of t.views.asking.tags) t.views.fresh.tags.add(tag);
  });
}

/** Takes what the cluster has counted up to the SeqId at, for the messages seqs. */
export async function takeSummaries(
  r: State, t: Tracked, seqs: number[], summaries: wire.MessageSummary[], at: number,
): Promise<void> {
  const { fresh, asking, wished, reacted } = t.views;
  if (at < reacted) return;
  for (const seq of seqs) {
    r.deleteKey(summaryKey(t.id, seq));
    wished.summaries = without(wished.summaries, only(seq));
    if (find(asking.summaries, seq) && find(t.intervals, seq)) fresh.summaries = union(fresh.summaries, only(seq));
    if (find(asking.replies, seq)) fresh.replies = union(fresh.replies, only(seq));
  }
  for (const given of summaries) {
    const reactions = (given.reactions ?? []).map((c) => ({ key: c.key, count: num(c.count), own: !!c.own }));
    const replies = tagCountOf(given.replies);
    await changeSummary(r, t, seqOf(given), (s) => Object.assign(s, { at, reactions, replies }));
  }
}

/** Gives a window its summaries, and returns the messages whose summaries are outdated. */
export async function summarize(r: State, t: Tracked, w: Window, scattered: boolean): Promise<Intervals> {
  const seqs = w.messages.map(seqOf);
  const parts = scattered || seqs.length === 0 ? seqs.map(only) : [span(seqs[0]!, seqs.at(-1))];
  const stored = new Map<number, Stored>();
  for (const part of parts) for (const s of await readSummaries(r, t, part)) stored.set(s.seq, s);
  for (const op of r.outbox) {
    const reaction = op.timeline === t.id && !op.reason && reactionOf(op);
    if (!reaction) continue;
    const s = stored.get(reaction.target) ?? blank(reaction.target);
    stored.set(s.seq, s);
    if (op.state !== "sent" || op.seqId > s.at) react(s, reaction);
  }
  const { fresh } = t.views;
  let outdated: Intervals = [];
  w.summaries = {};
  for (const m of w.messages) {
    const { seq, replies, reactions: given } = stored.get(seqOf(m)) ?? blank(seqOf(m));
    const isFresh = find(fresh.summaries, seq) && (replies.count === 0 || find(fresh.replies, seq));
    if (!isFresh) outdated = union(outdated, only(seq));
    const reactions = m.revision?.redacted ? [] : given;
    if (reactions.length + replies.count === 0) continue;
    w.summaries[seq] = { reactions, replies: await shownCount(r, t, threadTag(seq), replies) };
  }
  return outdated;
}
