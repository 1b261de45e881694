// A view fetches only the messages that it shows. They are stored as any others, and the SeqIds between them are noted
// as gaps. A SeqId that is neither stored nor in a gap has to be fetched.

import { relist } from "./dialogs.js";
import { num, seqOf, userOf } from "./encoding.js";
import { dialogsRetry, lacksDialogs } from "./fallback.js";
import { damaged, fitsBetween, raiseFloor } from "./incoming.js";
import { find, only, span, union, without, type Intervals } from "./intervals.js";
import { ask, failedFor } from "./link.js";
import { concludeRemoval } from "./participation.js";
import { pullMessages, want } from "./pull.js";
import { frozen, isOwnRevision, countsOf, noViews, suspect, type PageWish, type State, type Tracked } from "./state.js";
import { askCounts, keepOwnReaction, outdateAll, outdateTags, takeSummaries } from "./summaries.js";
import { reactionOf, tagsOf, threadOf, type Tagged } from "./tags.js";
import type { Filter, Selection } from "./timeline.js";
import type { DeviceFrame, GatewayFrame, Message, ReadResponse } from "./wire.js";

// Beyond maxSelections, a timeline forgets those that were last fetched more than selectionLife milliseconds ago.
const maxSelections = 16;
const selectionLife = 60_000;

export const sameFilter = (a: Filter, b: Filter): boolean =>
  (a.tag ?? "") === (b.tag ?? "") && !a.withoutReplies === !b.withoutReplies;

/** Reports whether a message or an operation belongs into a view. */
export const matches = (f: Filter, m: Tagged): boolean =>
  !reactionOf(m) && (!f.tag || tagsOf(m).includes(f.tag)) && !(f.withoutReplies && threadOf(m));

/** Follows a part of the timeline that the device will never see. */
export function forgetViews(t: Tracked): void {
  t.selections = undefined;
  t.views = noViews();
}

export function selection(t: Tracked, f: Filter): Selection {
  const { tag = "", withoutReplies = false } = f;
  return t.selections?.find((s) => sameFilter(s, f)) ?? { tag, withoutReplies, gaps: [], fetchedMillis: 0 };
}

export function storeSelection(r: State, t: Tracked, s: Selection): void {
  const all = t.selections ?? [];
  const old = all.slice(0, -maxSelections).filter((other) => other.tag && r.now - other.fetchedMillis > selectionLife);
  for (const { tag } of old) if (tag !== s.tag) t.views.fresh.tags.delete(tag!);
  const kept = all.filter((other) => !old.includes(other) && !sameFilter(other, s));
  t.selections = [...kept, { ...s, fetchedMillis: r.now }];
}

export function changeGaps(t: Tracked, gaps: (s: Selection) => Intervals): void {
  t.selections &&= t.selections.map((s) => ({ ...s, gaps: gaps(s) }));
}

/** Takes the entry at complete, before it revises anything. */
export async function noteTags(r: State, t: Tracked, m: Message): Promise<void> {
  if (r.isFeed(t.id)) return;
  const one = only(seqOf(m));
  t.views.fresh.summaries = union(t.views.fresh.summaries, one); // whatever refers to it comes later
  outdateTags(t, m);
  changeGaps(t, (s) => (!s.tag || matches(s, m) ? s.gaps : union(s.gaps, one)));
  const reaction = reactionOf(m);
  if (reaction && userOf(m.sender) === r.config.user) await keepOwnReaction(r, t, seqOf(m), reaction);
  if (isOwnRevision(m)) await noteRevision(r, t, m);
}

/** Takes an entry that may move its message into a view, or out of a count. */
async function noteRevision(r: State, t: Tracked, { revises, attributes }: Message): Promise<void> {
  const one = only(seqOf(revises));
  t.views.unrevised = without(t.views.unrevised, one);
  // The gaps of the empty filter are reactions, which never become messages.
  changeGaps(t, (s) => (sameFilter(s, {}) || !matches(s, { attributes }) ? s.gaps : without(s.gaps, one)));
  const old = await r.get(t, one.first);
  if (!old || num(old.revision?.revision) + 1 !== num(revises!.revision)) outdateAll(t); // its earlier tags are unknown
  outdateTags(t, old);
  outdateTags(t, { attributes });
}

/** Reports whether the requests about tags may be sent now. */
export const hasTags = (r: State): boolean => !!r.link?.knowsTags && r.now >= r.link.tagsAt;

/** Takes a welcome. A list that an older device or gateway has brought lacks the mentions. */
export function learnTags(r: State, knows: boolean): void {
  r.link!.knowsTags = knows;
  if (!!r.account.mentions === knows) return;
  r.account.mentions = knows;
  r.storeAccount();
  if (knows) relist(r);
}

/** Has whole intervals pulled where nobody can select from them. */
export function pullPages(r: State, t: Tracked): void {
  if (!hasTags(r) || r.isFeed(t.id)) for (const page of t.views.pages.splice(0)) want(t, page);
}

/** Sends the first request that a view waits for. */
export function askViews(r: State, timelines: Tracked[]): void {
  for (const t of timelines) {
    const { pages: [page], countAt } = t.views;
    if (page) return askPage(r, t, page);
    if (r.now >= countAt) return askCounts(r, t);
    r.wakeAt(countAt);
  }
}

/** Sends a request for a view, and calls take unless it fails or its answer no longer counts. */
export function askSelected(r: State, t: Tracked, frame: DeviceFrame, take: (f: GatewayFrame) => Promise<void>): void {
  const { turn, complete } = t;
  ask(r, "select", frame, async (f) => {
    const p = f.problem;
    const last = num((f.read?.timeline ?? f.count_tags)?.last_seq_id);
    if (t.turn !== turn || frozen(r.change(t.id)!)) return;
    if (lacksDialogs(p)) r.link!.tagsAt = r.now + dialogsRetry;
    else if (p ? p.title === "TIMELINE_NOT_FOUND" : last < complete) suspect(t);
    else if (!p) await take(f);
    else if (p.title !== "PERMISSION_DENIED" || !(await concludeRemoval(r, t))) t.refused = failedFor(r, t, p);
  });
}

function askPage(r: State, t: Tracked, p: PageWish): void {
  const read = {
    timeline: t.id, reader: r.config.user, before_seq_id: String(p.last + 1),
    limit: Math.min(p.last + 1 - p.first, pullMessages), with_summaries: true, with_previous_digests: true,
    without_reactions: !p.tag, without_replies: p.withoutReplies, tags: p.tag ? [p.tag] : [],
  };
  t.views.unrevised = [span(1, p.last)];
  t.views.asking = countsOf(t.views.unrevised);
  r.stats.pulls++;
  askSelected(r, t, { read }, (f) => {
    t.views.pages = []; // the page may serve other views too, and those that it does not serve wish again
    return takePage(r, t, p, f.read ?? {});
  });
}

async function takePage(r: State, t: Tracked, f: Filter, page: ReadResponse): Promise<void> {
  const { timeline: head, messages = [] } = page;
  await raiseFloor(r, t, Math.max(num(head?.first_seq_id), num(page.floor_seq_id)));
  let gaps = without(t.views.unrevised, span(1, Math.max(t.floor - 1, num(page.next_seq_id))));
  let loaded: Intervals = [];
  for (const [i, m] of messages.entries()) {
    const seq = seqOf(m);
    const previous = page.previous_digests?.[i];
    if (find(gaps, seq) && !find(t.intervals, seq)) {
      if (!previous || !(await fitsBetween(r, t, m, previous))) {
        damaged(r, t, seq);
        break;
      }
      r.put(t, m);
      loaded = union(loaded, only(seq));
      if (seq === t.complete) t.digest = m.digest ?? "";
    }
    gaps = without(gaps, only(seq));
  }
  for (const i of loaded) r.emit({ kind: "loaded", timeline: t.id, from: i.first, to: i.last });
  if (frozen(t)) return;
  if (num(head?.last_seq_id) === t.complete) t.digest ||= head?.digest ?? "";
  const s = selection(t, f);
  if (gaps.length > 0) storeSelection(r, t, { ...s, gaps: gaps.reduce(union, s.gaps) });
  await takeSummaries(r, t, messages.map(seqOf), page.summaries ?? [], num(head?.last_seq_id));
}
