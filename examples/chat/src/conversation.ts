import { lifetimeOf, seqOf, type Timeline, type Window } from "@tidemark/device";
import type { Account } from "./account.js";
import type { Permissions } from "./backend.js";
import { nameOf } from "./names.js";
import { Pager } from "./pager.js";
import { Quotes } from "./quotes.js";
import { Replies } from "./replies.js";

export interface Member {
  principal: string;
  name: string;
  moderator: boolean;
}

/** Conversation is an entry of the list. While it is on the screen, it also has messages and members. */
export class Conversation {
  readonly quotes: Quotes;
  /** The thread that is on the screen in place of the main line. */
  replies?: Replies;
  /** They come with the members. */
  permissions?: Permissions;
  /** Empty until the cluster has told them. */
  members: Member[] = [];
  /** The SeqId from which messages were unread when it was opened, or 0; and whether that place has been in view. */
  unreadFrom = 0;
  unreadSeen = false;
  /** The messages that were recalled or have expired while the page was open. */
  readonly removed = new Set<number>();
  readonly #main: Pager;
  #reads = 0;

  constructor(readonly account: Account, public timeline: Timeline) {
    // In this order, the main line finds most of its messages in the pages of the first window.
    this.#main = new Pager(account, timeline.id, [{}, { withoutReplies: true }]);
    this.quotes = new Quotes(account, timeline.id);
  }

  /** That of the open thread, or of the main line. */
  get pager(): Pager {
    return this.replies?.pager ?? this.#main;
  }

  /** The messages of the main line and of all threads. */
  get withReplies(): Window | undefined {
    return this.#main.windows[0];
  }

  /** The main line. */
  get window(): Window | undefined {
    return this.#main.windows[1];
  }

  /** The main line on the screen begins before its first unread message, or with it. */
  get reachesUnread(): boolean {
    const { messages: [first] = [], older, loading = true } = this.window ?? {};
    return this.unreadFrom > 0 && ((!!first && seqOf(first) <= this.unreadFrom) || (!older && !loading));
  }

  get id(): string {
    return this.timeline.id;
  }

  get isGroup(): boolean {
    return !this.partner;
  }

  /** The principal at the other end of a direct conversation. */
  get partner(): string | undefined {
    return this.timeline.attributes?.between?.split(" ").find((user) => user !== this.account.principal);
  }

  /** Empty until the preview has come. An imported conversation may have only a name, or only its id. */
  get title(): string {
    const { attributes, newest, role } = this.timeline;
    const id = role && (attributes ?? newest) ? this.id.replace(/^conv\//, "") : "";
    return nameOf(this.partner) || attributes?.title || attributes?.name || id;
  }

  /** It was imported without messages, so its time of activity is only that of the import. */
  get dormant(): boolean {
    const { attributes, announced, pinned } = this.timeline;
    return announced === 0 && !pinned && !!(attributes?.["tidemark.import.version"] ?? attributes?.name);
  }

  get writable(): boolean {
    return !this.timeline.left && this.timeline.role !== "reader" && !this.blocked;
  }

  /** This only decides which buttons there are. The cluster and the backend judge each request. */
  get moderates(): boolean {
    return this.timeline.role === "moderator";
  }

  get mayReact(): boolean {
    return this.writable || (!this.timeline.left && !!this.permissions?.readers_react);
  }

  get mayMentionAll(): boolean {
    return this.moderates || !this.permissions?.moderators_mention_all;
  }

  /** The seconds after which a new message disappears, by the timer or by retention, or 0. */
  get lifetime(): number {
    const [timer, retention] = [this.timeline.timerSeconds ?? 0, lifetimeOf(this.timeline) / 1000];
    return Math.min(timer, retention) || timer || retention;
  }

  /** The user has blocked the other one of a direct conversation. */
  get blocked(): boolean {
    return this.account.blocks.includes(this.partner ?? "");
  }

  /** There is more above what the screen has. That may be a thread whose root the user cannot see. */
  get hasOlder(): boolean {
    if (this.replies) return !!this.replies.window?.older;
    return !!this.window?.older || (this.isGone(1) && !!this.withReplies?.older);
  }

  /** Reports whether a message has expired, or is before all that the user may see. */
  isGone(seq: number): boolean {
    return seq < this.timeline.floor || seq <= (this.timeline.expired ?? 0);
  }

  /** Reports whether a copy of a message's text must go. */
  lacksText(seq: number): boolean {
    return this.isGone(seq) || this.removed.has(seq);
  }

  /** The names of the members but the user. */
  get others(): string[] {
    if (this.partner) return [nameOf(this.partner)];
    return this.members.filter((m) => m.principal !== this.account.principal).map((m) => m.name);
  }

  /** Reports whether the windows of the screen have a message. */
  has(seq: number): boolean {
    return this.pager.windows.some((window) => window?.messages.some((m) => seqOf(m) === seq));
  }

  /** Puts the messages around a SeqId on the screen, or with 0 the newest ones. */
  open(around: number): void {
    const { unread } = this.timeline.mainLine ?? this.timeline;
    this.unreadFrom = unread ? this.timeline.read + 1 : 0;
    this.unreadSeen = false;
    this.#main.open(around);
  }

  /** Shows the thread of a message, or with 0 the main line. */
  openThread(root: number, around = 0): void {
    if (root === (this.replies?.root ?? 0)) return;
    this.replies?.close();
    this.replies = root ? new Replies(this.account, this.id, root) : undefined;
    this.replies?.pager.open(around);
    this.account.changed();
  }

  /** Fetches the members. A device does not store them. */
  async readMembers(): Promise<void> {
    const turn = ++this.#reads;
    const request = { list_participants: { timeline: this.id, page_size: 1000 } };
    const answer = await this.account.device.call(request).catch(() => undefined); // the next status asks again
    if (!answer?.list_participants || turn !== this.#reads) return;
    this.permissions = answer.list_participants.conversation ?? {};
    this.members = (answer.list_participants.participants ?? []).map(({ user, role }) => ({
      principal: user!, name: nameOf(user), moderator: role === "PARTICIPANT_ROLE_MODERATOR",
    }));
    this.account.changed();
  }

  /** Takes the messages off the screen. */
  close(): void {
    this.openThread(0);
    this.#main.close();
    this.quotes.close();
  }
}
