import type { Timeline, Unsubscribe, Window } from "@tidemark/device";
import type { Account } from "./account.js";
import { nameOf } from "./names.js";

/** How many messages a conversation shows at first, and adds for each step back. */
export const pageSize = 50;

export interface Member {
  principal: string;
  name: string;
  moderator: boolean;
}

/** Conversation is an entry of the list. While it is on the screen, it also has messages and members. */
export class Conversation {
  window?: Window;
  /** Empty until the cluster has told them. */
  members: Member[] = [];
  /** How many messages the window has at most. */
  count = 0;
  #stopWindow?: Unsubscribe;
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
    return !this.timeline.left && this.timeline.role !== "reader";
  }

  /** This only decides which buttons there are. The cluster and the backend judge each request. */
  get moderates(): boolean {
    return this.timeline.role === "moderator";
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
    this.#stopWindow?.();
    this.#stopWindow = this.account.device.window(this.id, 0, count, (window) => {
      this.window = window;
      this.account.changed();
    });
  }

  /** Fetches the members. A device does not store them. */
  async readMembers(): Promise<void> {
    const turn = ++this.#reads;
    const request = { list_participants: { timeline: this.id, page_size: 1000 } };
    const answer = await this.account.device.call(request).catch(() => undefined); // the next status asks again
    if (!answer?.list_participants || turn !== this.#reads) return;
    this.members = (answer.list_participants.participants ?? []).map(({ user, role }) => ({
      principal: user!, name: nameOf(user), moderator: role === "PARTICIPANT_ROLE_MODERATOR",
    }));
    this.account.changed();
  }

  /** Takes the messages off the screen. */
  close(): void {
    this.#stopWindow?.();
    this.window = undefined;
    this.count = 0;
  }
}
