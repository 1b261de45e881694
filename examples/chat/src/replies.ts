import { seqOf, threadTag, userOf, type Unsubscribe, type Window } from "@tidemark/device";
import type { Account } from "./account.js";
import { Pager } from "./pager.js";

/** Replies is the thread of one message while it is on the screen. */
export class Replies {
  readonly pager: Pager;
  /** It ends at the root, and lacks it if the user cannot see that. */
  rootWindow?: Window;
  readonly #stopRoot: Unsubscribe;
  #marked = 0;

  constructor(readonly account: Account, readonly id: string, readonly root: number) {
    this.pager = new Pager(account, id, [{ tag: threadTag(root) }]);
    this.#stopRoot = account.device.view(id, { last: root, count: 1, optimistic: true }, (window) => {
      this.rootWindow = window;
      account.changed();
    });
  }

  /** Undefined if the user cannot see the root, whose summary says it. */
  get following(): boolean | undefined {
    const { messages = [], summaries } = this.rootWindow ?? {};
    return seqOf(messages.at(-1)) === this.root ? !!summaries?.[this.root]?.following : undefined;
  }

  get window(): Window | undefined {
    return this.pager.windows[0];
  }

  /** Marks the replies of the window as read. It does not wait for their count, which needs the cluster. */
  markRead(): void {
    const { device, principal } = this.account;
    const last = seqOf(this.window?.messages.findLast((m) => userOf(m.sender) !== principal));
    if (last <= Math.max(this.#marked, this.window?.tagged?.read ?? 0)) return;
    this.#marked = last;
    void device.markTagRead(this.id, threadTag(this.root), last);
  }

  close(): void {
    this.#stopRoot();
    this.pager.close();
  }
}
