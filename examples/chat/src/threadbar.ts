import type { Account } from "./account.js";
import type { Conversation } from "./conversation.js";
import { find, setText } from "./dom.js";

/** ThreadBar stands above the messages. It leads to the unread threads, or has the buttons of the open one. */
export class ThreadBar {
  /** `show` takes the root of a thread, or 0 for the main line. */
  constructor(readonly root: HTMLElement, account: Account, show: (thread: number) => void) {
    const { device } = account;
    const open = (): number => account.current!.replies!.root;
    find(root, ".in-thread .icon").onclick = () => show(0);
    find(root, ".follow").onclick = () => device.followThread(account.openId, open());
    find(root, ".unfollow").onclick = () => device.leaveThread(account.openId, open());
    find(root, ".unread-threads").onclick = () => show(account.current?.timeline.unreadThreads?.[0]?.root ?? 0);
  }

  render({ replies, timeline }: Conversation): void {
    const { root } = this;
    const follows = timeline.collapsedThreads && !timeline.left;
    find(root, ".in-thread").hidden = !replies;
    find(root, ".follow").hidden = !follows || replies?.following === true;
    find(root, ".unfollow").hidden = !follows || replies?.following === false;
    const unread = timeline.unreadThreads?.length ?? 0;
    find(root, ".unread-threads").hidden = !!replies || unread === 0;
    setText(find(root, ".unread-threads"), `New replies in ${unread === 1 ? "a thread" : `${unread} threads`}`);
  }
}
