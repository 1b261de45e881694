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
    return !!this.timeline.attributes?.title;
  }

  /** The principal at the other end of a direct conversation. */
  get partner(): string | undefined {
    return this.timeline.attributes?.between?.split(" ").find((user) => user !== this.account.principal);
  }

  /** Empty until the attributes have come. */
  get title(): string {
    return this.timeline.attributes?.title ?? nameOf(this.partner);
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
