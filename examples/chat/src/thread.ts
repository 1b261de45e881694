import { seqOf } from "@tidemark/device";
import type { Account } from "./account.js";
import { Composer } from "./composer.js";
import type { Conversation } from "./conversation.js";
import { showPicker } from "./dialogs.js";
import { find, onButton, setText, update } from "./dom.js";
import type { Line } from "./lines.js";
import { messageItems } from "./messages.js";
import { Navigation } from "./navigation.js";
import { showOptions } from "./options.js";
import { reactorsOf, toggleReaction } from "./reactions.js";
import { inWords } from "./settings.js";
import { shownLines } from "./shown.js";
import { ThreadBar } from "./threadbar.js";

/** Thread shows the open conversation: its main line, or the replies to one message. */
export class Thread {
  readonly #composer: Composer;
  readonly #bar: ThreadBar;
  readonly #navigation: Navigation;
  readonly #scroll: HTMLElement;
  readonly #list: HTMLElement;
  #lines: Line[] = [];

  constructor(readonly root: HTMLElement, readonly account: Account) {
    this.#composer = new Composer(root, account, () => this.#lines, () => this.#navigation.follow());
    this.#navigation = new Navigation(root, account, () => this.#focusEnd());
    this.#scroll = find(root, ".scroll");
    this.#list = find(root, ".messages");
    find(root, ".mute").onclick = () => account.device.mute(account.openId, !account.current?.timeline.muted);
    find(root, ".options").onclick = () => showOptions(account.current!);
    find(root, ".forget").onclick = () => account.forget(account.openId);
    find(root, ".delete").onclick = () => account.hide(account.openId);
    find(root, ".blocked button").onclick = () => account.toggleBlock(account.current!.partner!);
    this.#bar = new ThreadBar(root, account, (thread) => this.#showThread(thread));
    find(root, ".jump").onclick = () => this.#jump();
    this.#list.onpointerover = ({ target }) => this.#nameReactors((target as Element).closest(".reactions button"));
    onButton(this.#list, (data) =>
      (data.quoted ? this.#showQuoted(Number(data.quoted)) : this.#act(data.do, data.id!, data.emoji!)));
    this.#list.addEventListener("click", ({ target }) => {
      const seq = Number((target as HTMLElement).dataset.readers);
      if (seq) account.live.nameReaders(seq, account.user).catch(() => {}); // offline it has none
    });
    this.#scroll.onkeydown = (event) => this.#move(event);
    this.#scroll.addEventListener("focusin", account.changed);
    this.#scroll.addEventListener("focusout", account.changed);
  }

  /** Opens a conversation at a message, or if `seq` is 0 at the end of a thread or of the main line. */
  open(id: string, seq: number, thread = 0): void {
    this.account.open(id, seq);
    const c = this.account.current;
    if (c?.timeline.markedUnread) void this.account.device.setMarkedUnread(id, false);
    c?.openThread(thread);
    this.#navigation.jump(seq);
    this.#composer.render();
  }

  render(c: Conversation): void {
    const { account, root } = this;
    setText(find(root, "h3"), c.title);
    const readOnly = !c.writable && !c.timeline.left && !c.blocked && "read-only";
    setText(find(root, ".presence"), [readOnly, presenceOf(c), muteOf(c)].filter(Boolean).join(" · "));
    find(root, ".mute").ariaPressed = String(!!c.timeline.muted);
    const left = !!c.timeline.left;
    find(root, ".members").hidden = !c.isGroup || left;
    find(root, ".mute").hidden = left;
    find(root, ".options").hidden = left;
    find(root, ".gone").hidden = !left;
    setText(find(root, ".gone p"), left ? "You were removed from this group, or left it on another device." : "");
    find(root, ".blocked").hidden = !c.blocked || left;
    this.#bar.render(c);
    find(root, ".lifetime").hidden = !c.lifetime;
    setText(find(root, ".lifetime span"), c.lifetime ? `Messages disappear after ${inWords(c.lifetime)}` : "");
    find(root, ".jump").hidden = !c.timeline.unreadMentions || left;
    setText(find(root, ".jump .badge"), String(c.timeline.unreadMentions ?? ""));
    const { typing } = account.live;
    const typists = typing.length ? `${typing.join(", ")} ${typing.length > 1 ? "are" : "is"} typing…` : "";
    setText(find(root, ".typing"), typists);
    this.#lines = shownLines(c);
    this.#composer.render();
    const items = messageItems(c, this.#lines, this.#focused()?.dataset.key);
    this.#navigation.render(c, this.#lines, () => update(this.#list, items));
  }

  #focused(): HTMLElement | null {
    return this.#list.querySelector(".message:focus-within");
  }

  /** On a touch screen, the composer's keyboard would cover the messages. */
  #focusEnd(): void {
    (matchMedia("(pointer: coarse)").matches ? this.#scroll : this.#composer).focus();
  }

  #showQuoted(seq: number): void {
    if (this.account.current?.has(seq)) this.#navigation.jump(seq);
    else this.open(this.account.openId, seq);
  }

  /** Goes to the end of a thread, or with 0 back to its root in the main line. */
  #showThread(root: number): void {
    const c = this.account.current!;
    const left = c.window?.messages.find((m) => seqOf(m) === c.replies?.root);
    c.openThread(root);
    this.#navigation.jump(seqOf(left));
    this.render(c);
  }

  /** The jump itself ends the mention, so one that has no line does not block those after it. */
  #jump(): void {
    const { id, nextMention, mainLine } = this.account.current!.timeline;
    if (!nextMention) return;
    this.open(id, nextMention);
    if (!mainLine || mainLine.nextMention === nextMention) void this.account.device.markMainRead(id, nextMention);
  }

  async #nameReactors(button: HTMLElement | null): Promise<void> {
    const line = this.#lines.find(({ id }) => id === button?.dataset.id);
    if (!button || !line || button.title) return;
    button.title = await reactorsOf(this.account, line, button.dataset.emoji!).catch(() => ""); // offline it has none
  }

  /** The arrow keys go from message to message. */
  #move(event: KeyboardEvent): void {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (!step) return;
    event.preventDefault();
    const items = [...this.#list.querySelectorAll<HTMLElement>(".message")];
    const focused = this.#focused();
    (focused ? items[items.indexOf(focused) + step] : items.at(-1))?.focus();
  }

  #act(action: string | undefined, id: string, emoji: string): unknown {
    const { device, openId } = this.account;
    const line = this.#lines.find((line) => line.id === id)!;
    this.#composer.focus(); // the button may be gone afterwards
    switch (action) {
      case "Reply":
        if (line.root && !this.account.current?.replies) this.#showThread(line.root);
        return this.#composer.reply(line);
      case "Thread": return this.#showThread(line.root || line.seq);
      case "Edit": return this.#composer.edit(line);
      case "Recall":
      case "Remove": return device.recall(openId, line.seq);
      case "React": return toggleReaction(this.account, line, emoji);
      case "Pick": return showPicker((key) => toggleReaction(this.account, line, key));
      case "Retry": return device.retry(openId, id);
      case "Discard": return device.discard(openId, id);
    }
  }
}

function muteOf({ timeline: { muted, mutedUntilMillis } }: Conversation): string {
  if (!muted || !mutedUntilMillis) return "";
  const end = new Date(mutedUntilMillis).toLocaleString([], { weekday: "short", hour: "numeric", minute: "2-digit" });
  return "muted until " + end;
}

function presenceOf({ account, others, members, isGroup, timeline }: Conversation): string {
  if (timeline.left || (isGroup && members.length === 0)) return "";
  const known = others.some((user) => account.live.online.has(user));
  const online = others.filter((user) => account.live.online.get(user)).length;
  const count = members.length === 1 ? "1 member" : `${members.length} members`;
  if (isGroup) return known ? `${count}, ${online + 1} online` : count;
  return known ? (online ? "online" : "offline") : "";
}
