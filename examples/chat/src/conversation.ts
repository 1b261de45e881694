import { lifetimeOf, seqOf, type Timeline, type Unsubscribe, type Window } from "@tidemark/device";
import type { Account } from "./account.js";
import type { Permissions } from "./backend.js";
import { nameOf } from "./names.js";
import { Replies } from "./replies.js";

/** How many messages a conversation shows at first, and adds for each step back. */
export const pageSize = 50;

export interface Member {
  principal: string;
  name: string;
  moderator: boolean;
}

/** Conversation is an entry of the list. While it is on the screen, it also has messages and members. */
export class Conversation {
  /** The main line. */
  window?: Window;
  /** The newest messages of the main line and of all threads. */
  withReplies?: Window;
  /** The thread that is on the screen in place of the main line. */
  replies?: Replies;
  /** They come with the members. */
  permissions?: Permissions;
  /** Empty until the cluster has told them. */
  members: Member[] = [];
  /** How many messages the window has at most. */
  count = 0;
  /** The messages that were recalled or have expired while the page was open. */
  readonly removed = new Set<number>();
  #stopWindows: Unsubscribe[] = [];
  #reads = 0;

  constructor(readonly account: Account, public timeline: Timeline) {}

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

  /** Widens the window to a number of messages. */
  show(count: number): void {
    if (count <= this.count) return;
    this.count = count;
    const { device, changed } = this.account;
    const into = (field: "window" | "withReplies") => (window: Window) => {
      this[field] = window;
      changed();
    };
    this.#stopWindows.forEach((stop) => stop());
    // In this order, the main line finds most of its messages in the page of the first window.
    this.#stopWindows = [
      device.window(this.id, 0, count, into("withReplies")),
      device.view(this.id, { withoutReplies: true, count }, into("window")),
    ];
  }

  /** Widens the window by one step towards a message. SeqIds overstate the distance, as reactions have them too. */
  reach(seq: number): void {
    const { messages = [], older } = this.withReplies ?? {};
    const above = seqOf(messages[0]) - seq;
    if (!older || above <= 0 || messages.length < this.count) return;
    this.show(this.count + Math.min(this.count, above + pageSize / 2));
  }

  /** Shows the thread of a message, or with 0 the main line. */
  openThread(root: number): void {
    if (root === (this.replies?.root ?? 0)) return;
    this.replies?.close();
    this.replies = root ? new Replies(this.account, this.id, root) : undefined;
    this.replies?.show(this.count);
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
    this.#stopWindows.splice(0).forEach((stop) => stop());
    this.window = undefined;
    this.withReplies = undefined;
    this.count = 0;
  }
}
