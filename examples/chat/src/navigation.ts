import { seqOf, threadOf, threadTag } from "@tidemark/device";
import type { Account } from "./account.js";
import { quotedSeq } from "./attributes.js";
import type { Conversation } from "./conversation.js";
import { find, setText } from "./dom.js";
import type { Line } from "./lines.js";
import { markRead } from "./marks.js";
import { firstUnread } from "./shown.js";
import { Viewport } from "./viewport.js";

/** Goal is where a jump ends: at a SeqId, or with 0 at the newest message. */
interface Goal {
  seq: number;
  /** It ends at the first unread line from there on, and opens no thread. */
  unread?: boolean;
  /** Its line has got the focus, and stays in the middle until the lines around it have come. */
  reached?: boolean;
}

/** Navigation moves through the open conversation: it jumps, loads more as the user scrolls, and marks what is seen. */
export class Navigation {
  readonly #viewport: Viewport;
  #lines: Line[] = [];
  /** The lines end with the newest message. The windows may be a frame ahead of them. */
  #hasNewest = false;
  #goal?: Goal;
  /** A jump has begun since the last rendering, so the screen still has the old place. */
  #moved = false;

  constructor(readonly root: HTMLElement, readonly account: Account, readonly focusEnd: () => void) {
    const viewport = new Viewport(find(root, ".scroll"));
    this.#viewport = viewport;
    find(root, ".older").onclick = () => account.current?.pager.older();
    find(root, ".newer").onclick = () => account.current?.pager.newer();
    find(root, ".to-newest").onclick = () => this.jump(0);
    find(root, ".to-unread").onclick = () => this.jump(account.current!.unreadFrom, true);
    viewport.element.onscroll = () => {
      if (account.current && !this.#moved) this.#look(account.current);
      if (viewport.nearTop || viewport.nearBottom) account.changed();
    };
  }

  /** Goes to a SeqId, or with 0 to the newest message. */
  jump(seq: number, unread = false): void {
    this.#goal = { seq, unread };
    this.#moveTo(seq);
  }

  /** Goes to the newest message, and leaves the focus where it is. */
  follow(): void {
    this.#goal = undefined;
    this.#moveTo(0);
  }

  /** `draw` puts the lines on the screen. */
  render(c: Conversation, lines: Line[], draw: () => void): void {
    const { root } = this;
    const { pager } = c;
    this.#lines = lines;
    this.#hasNewest = !!pager.windows.at(-1) && !pager.hasNewer;
    this.#moved = false;
    this.#viewport.change(!pager.anchored, () => {
      find(root, ".older").hidden = !c.hasOlder;
      find(root, ".newer").hidden = !pager.hasNewer || lines.length === 0;
      const wait = this.account.status?.phase === "online" ? "Loading…" : "These messages are not on this device";
      setText(find(root, ".loading"), pager.loading && pager.windows[0] && lines.length === 0 ? wait : "");
      draw();
    });
    if (this.#goal) this.#seek(c, this.#goal);
    if (this.#moved) return;
    this.#look(c);
    if (!pager.loading) this.#grow(c);
  }

  #moveTo(seq: number): void {
    const c = this.account.current;
    if (!c?.has(seq)) c?.pager.open(seq);
    if (!seq) this.#viewport.toEnd();
    this.#moved = true;
    this.account.changed();
  }

  #seek(c: Conversation, goal: Goal): void {
    if (!goal.seq) this.focusEnd();
    if (!goal.seq || (goal.reached && this.#viewport.scrolled)) {
      this.#goal = undefined;
      return;
    }
    const sought = c.withReplies?.messages.find((m) => seqOf(m) === goal.seq);
    if (sought && threadOf(sought) && !c.replies && !goal.unread) {
      void this.account.device.markTagRead(c.id, threadTag(threadOf(sought)), goal.seq);
      this.#moved = true;
      return c.openThread(threadOf(sought), goal.seq);
    }
    let line = goal.unread ? firstUnread(c, this.#lines) : this.#lines.find(({ seq }) => seq === goal.seq);
    if (!c.pager.loading) {
      line ??= this.#lines.find(({ seq, notice }) => seq > goal.seq && !notice); // the message may have disappeared
      this.#goal = undefined;
    }
    const item = line && this.#viewport.itemOf(line.seq);
    if (!item) return;
    if (!goal.reached) item.focus({ preventScroll: true });
    goal.reached = true;
    this.#viewport.centre(item);
  }

  #grow({ pager, hasOlder }: Conversation): void {
    const { scrolled, nearTop, nearBottom, atEnd } = this.#viewport;
    this.#viewport.rest();
    if (scrolled && nearTop && hasOlder) pager.older();
    else if (scrolled && nearBottom && pager.hasNewer) pager.newer();
    else if (atEnd) pager.joinEnd();
  }

  /** Follows what is in view. */
  #look(c: Conversation): void {
    const viewport = this.#viewport;
    const inView = (seq: number): boolean => viewport.shows(viewport.itemOf(seq));
    markRead(c, viewport.atEnd && this.#hasNewest, inView);
    find(this.root, ".to-newest").hidden = viewport.nearBottom && !c.pager.hasNewer;
    const unread = firstUnread(c, this.#lines);
    // Without such a line where it would be, the unread messages have disappeared.
    c.unreadSeen ||= unread ? inView(unread.seq) : !c.replies && c.reachesUnread && this.#hasNewest;
    find(this.root, ".to-unread").hidden = !c.unreadFrom || c.unreadSeen || !!c.replies || c.pager.loading;
    const quoted = this.#lines.filter((line) => quotedSeq(line) && inView(line.seq)).map(quotedSeq);
    c.quotes.show(quoted.filter((seq) => !c.has(seq) && !c.isGone(seq)));
  }
}
