// Only the cluster knows which threads a user follows. So the device counts the main line itself, takes the replies
// from the dialog, and subtracts those that the user has read or left since.

import { millisOf, num, seqOf } from "../../encoding.js";
import { span, within } from "../../intervals.js";
import { waits } from "../../operation.js";
import { mayPass } from "../../problems.js";
import { maxTags, threadOf, threadTag } from "../../tags.js";
import type { Thread } from "../../thread.js";
import { firstOf } from "../../timeline.js";
import type { Index } from "../index/index.js";
import { renew } from "../ledger/changes.js";
import type { Ledger } from "../ledger/ledger.js";
import { confirmThreadMark, separateMarks, type Tracked } from "../ledger/tracked.js";
import { counts, countsAsMention, countStored } from "../ledger/unread.js";
import { keepFollows, outdateMarks, repliesRead, unsentFollowing, unsentMark } from "../ledger/viewing.js";
import type { Link } from "../link/link.js";
import type { Outbox } from "../outbox/outbox.js";
import type * as wire from "../../wire.js";

/** Bounds the threads that the device keeps of one conversation. */
const maxThreads = 100;

const threadsIn = (timeline: string, given: wire.Thread[] = []): Thread[] => given.map((th) => ({
  timeline, root: num(th.root_seq_id), unread: num(th.unread), unreadMentions: num(th.unread_mentions),
  nextMention: num(th.next_mention_seq_id), firstUnread: num(th.first_unread_seq_id),
  last: num(th.last_seq_id), activityMillis: millisOf(th.active_at),
}));

type Count = "unread" | "unreadMentions";
const sum = (all: Thread[], field: Count) => all.reduce((n, th) => n + th[field], 0);

/** Takes the share of collapsed threads in a dialog, before its counts. */
export function takeThreads(t: Tracked, given?: wire.DialogThreads): void {
  if (!given) {
    t.threads = t.mainLine = undefined;
    return;
  }
  separateMarks(t);
  const latest = threadsIn(t.id, given.latest);
  const partial = num(given.count) > latest.length;
  const oldest = latest.at(-1)?.last ?? 0;
  // The older ones stay on the screen until they are listed again.
  for (const th of (partial && t.threads?.latest) || []) {
    const stays = !th.read && th.last < oldest && th.firstUnread > num(given.read_seq_id);
    if (stays && latest.length < maxThreads && !latest.some(({ root }) => root === th.root)) latest.push(th);
  }
  t.uncounted ||= !t.mainLine;
  t.mainLine ??= { unread: 0 };
  t.threads = {
    read: num(given.read_seq_id), unread: num(given.unread), unreadMentions: num(given.unread_mentions),
    nextMention: 0, latest, partial,
  };
}

/** Notes that the user follows a thread, or leaves it. */
export function setFollowing(t: Tracked, root: number, following: boolean): void {
  keepFollows(t, (f) => f.root !== root);
  t.unsentFollows = [...(t.unsentFollows ?? []), { root, following }];
  renew(t, { follows: [{ root, following }] });
}

/** Threads shows what is unread in collapsed threads, and tells the cluster which of them the user follows. */
export class Threads {
  constructor(
    private readonly ledger: Ledger,
    private readonly index: Index,
    private readonly link: Link,
    private readonly outbox: Outbox,
  ) {}

  /** Sets the fields that the app shows. */
  async settleThreads(t: Tracked): Promise<void> {
    const { threads } = t;
    let { mainLine } = t;
    t.collapsedThreads = !!threads || undefined;
    if (!threads || !mainLine || t.left) {
      t.unreadReplies = t.unreadThreads = undefined;
      return;
    }
    const read = Math.max(repliesRead(t), firstOf(t) - 1);
    const shown: Thread[] = [];
    for (const { read: confirmed = 0, ...th } of threads.latest) {
      // A dialog tells only the oldest of all mentions, so that of the main line has to come from the store.
      if (th.nextMention && th.nextMention === mainLine.nextMention) {
        const [stored] = await countStored(this.ledger, t, t.counted);
        t.mainLine = mainLine = { ...mainLine, nextMention: stored?.nextMention || th.nextMention };
      }
      const rest = await this.#unreadAfter(t, th, Math.max(read, confirmed, unsentMark(t, threadTag(th.root))));
      if (rest?.unread && unsentFollowing(t, th.root) !== false) shown.push(rest);
    }
    const total = (field: Count) => {
      // The threads that the device lacks are older than all that it has.
      const others = read < (threads.latest.at(-1)?.last ?? 0) ? threads[field] - sum(threads.latest, field) : 0;
      return Math.max(0, sum(shown, field) + others);
    };
    const [replies, mentioning] = [total("unread"), total("unreadMentions")];
    t.unreadReplies = replies || undefined;
    t.unread = mainLine.unread + replies;
    t.unreadMentions = (mainLine.unreadMentions ?? 0) + mentioning || undefined;
    t.nextMention = mainLine.nextMention;
    if (mentioning > 0) {
      // A thread that the device lacks may have an older one, which the next count tells.
      const first = Math.min(...shown.filter((th) => th.unreadMentions).map((th) => th.nextMention), t.announced);
      const exact = mentioning === threads.unreadMentions && threads.nextMention;
      t.nextMention = exact || Math.min(first, mainLine.nextMention || first);
    }
    if (JSON.stringify(shown) !== JSON.stringify(t.unreadThreads)) t.unreadThreads = shown;
  }

  /** Returns what is unread of a thread after a mark and the expiries, as far as the store tells. */
  async #unreadAfter(t: Tracked, th: Thread, mark: number): Promise<Thread | undefined> {
    if (mark >= th.last) return undefined;
    const rest = span(Math.max(mark + 1, th.firstUnread), th.last);
    if (mark < th.firstUnread && within(t.blanks ?? [], rest).length === 0) return th;
    const filter = { tag: threadTag(th.root) };
    const found = await this.index.readBack(t, filter, rest, Infinity, Infinity);
    if (found.next >= rest.first) return th;
    const unread = found.messages.filter((m) => counts(this.ledger, m));
    const mentioning = unread.filter((m) => countsAsMention(this.ledger, m));
    return {
      ...th, unread: unread.length, firstUnread: seqOf(unread[0]),
      unreadMentions: mentioning.length, nextMention: seqOf(mentioning[0]),
    };
  }

  /** Asks for the threads that a dialog had no room for. */
  listThreads(t: Tracked): void {
    const { turn } = t;
    const request = { user: this.ledger.config.user, timeline: t.id, page_size: maxThreads };
    this.link.ask("count", { list_threads: request }, ({ list_threads: page, problem }) => {
      if (!page && mayPass(problem)) return this.link.pause(problem);
      if (t.turn !== turn || !t.threads) return;
      const threads = { ...t.threads, partial: false };
      if (page) threads.latest = threadsIn(t.id, page.threads);
      if (page && !page.next_page_token) {
        threads.unread = sum(threads.latest, "unread");
        threads.unreadMentions = sum(threads.latest, "unreadMentions");
        // The main line may have been found by subtraction.
        t.stale ||= threads.unread !== t.threads.unread || threads.unreadMentions !== t.threads.unreadMentions;
      }
      this.ledger.change(t.id)!.threads = threads;
    });
  }

  /** Holds a leave back behind an earlier reply of the user, which would undo it. */
  maySendFollows(t: Tracked): boolean {
    return !t.unsettable && !this.link.awaitsSync() && !this.outbox.operations.some((op) =>
      op.timeline === t.id && (waits(op) || op.state === "sending") && unsentFollowing(t, threadOf(op)) === false);
  }

  /** Sends the first threads of a timeline that the user has followed or left. */
  sendFollows(t: Tracked): void {
    const sent = t.unsentFollows!.slice(0, maxTags);
    const roots = (following: boolean) => sent.filter((f) => f.following === following).map((f) => String(f.root));
    this.link.attempt(t, { follows: sent });
    this.link.updateDialog(t, { follow_threads: roots(true), leave_threads: roots(false) }, async (reason) => {
      if (reason === "PERMISSION_DENIED") {
        t.unsettable = true;
        return;
      }
      for (const { root, following } of reason ? [] : sent) {
        if (!following) confirmThreadMark(t, root, t.announced);
        await this.index.changeSummary(t, root, (s) => (s.following = following));
      }
      keepFollows(t, (f) => !sent.some(({ root, following }) => root === f.root && following === f.following));
      outdateMarks(t);
    });
  }
}
