import { totalsOf } from "@tidemark/device";
import type { Account } from "./account.js";
import { summaryOf } from "./attributes.js";
import type { Conversation } from "./conversation.js";
import { classes, coloured, copyOf, find, h, onButton, setText, update, type Child } from "./dom.js";
import { blocked, hasLine, lineOf, momentOf } from "./lines.js";
import { nameOf } from "./names.js";
import { ServerSearch } from "./search.js";

const folders: Record<string, (c: Conversation) => boolean> = {
  All: () => true,
  Groups: (c) => c.isGroup,
  People: (c) => !c.isGroup,
};

const maxHits = 50;

type Open = (id: string, seq: number, thread: number) => void;

/** Sidebar has the folders and their conversations, or what a search has found. */
export class Sidebar {
  readonly #search: HTMLInputElement;
  readonly #server: ServerSearch;
  #folder = "All";
  #renders = 0;

  constructor(readonly root: HTMLElement, readonly account: Account, open: Open) {
    this.#search = find(root, ".search");
    this.#server = new ServerSearch(account);
    this.#search.oninput = account.changed;
    onButton(root, ({ folder, conversation, seq, thread }) => {
      if (conversation) open(conversation, Number(seq ?? 0), Number(thread ?? 0));
      this.#folder = folder ?? this.#folder;
      account.changed();
    });
  }

  /** Gives the focus to the row of a conversation. */
  focus(id: string): void {
    (this.root.querySelector<HTMLElement>(`[data-conversation="${CSS.escape(id)}"]`) ?? this.#search).focus();
  }

  async render(): Promise<void> {
    const turn = ++this.#renders;
    update(find(this.root, ".folders"), Object.keys(folders).map((name) => this.#folderButton(name)));
    const query = this.#search.value.trim();
    const shown = this.account.conversations.filter(folders[this.#folder]!);
    this.#server.ask(this.account.status?.phase === "online" ? query : "", shown.map((c) => c.id));
    const rows = query ? await this.#hits(shown, query) : shown.map((c) => this.#row(c));
    if (turn !== this.#renders) return; // a newer search has overtaken this one
    update(find(this.root, ".list"), rows.slice(0, query ? maxHits : undefined));
    const where = this.#server.answered ? "here and on the server" : "on this device";
    const found = `${rows.length} found ${where}${rows.length > maxHits ? `, ${maxHits} shown` : ""}`;
    const none = this.account.status?.listLoaded ? "No conversations yet" : "Loading the conversations…";
    setText(find(this.root, ".note"), query ? found : rows.length ? "" : none);
  }

  #folderButton(name: string): HTMLElement {
    const attributes = { "data-folder": name, "aria-pressed": String(name === this.#folder) };
    return h("button", attributes, name, badgeOf(this.account.conversations.filter(folders[name]!)));
  }

  #row(c: Conversation): HTMLElement {
    const { pendingNewest, newest: stored, newestBlocked } = c.timeline;
    const m = pendingNewest ?? stored;
    const covered = !pendingNewest && newestBlocked && c.isGroup;
    const last = m && hasLine(m) ? { ...lineOf(m), ...(covered && blocked) } : undefined;
    const sender = last?.sender === this.account.user ? "You: " : c.isGroup ? `${last?.sender}: ` : "";
    const none = c.lifetime ? "No messages" : "No messages yet";
    const newest = c.timeline.left ? "You are no longer a member" : last ? sender + summaryOf(last) : none;
    const { failed } = c.timeline;
    const current = c.id === this.account.openId && "true";
    return h("li", { "data-key": c.id },
      h("button", { class: "row", "data-conversation": c.id, "aria-current": current },
        ...this.#heading(c, last),
        h("span", { class: "flags" },
          c.lifetime > 0 && copyOf("timed"), c.timeline.muted && copyOf("muted"), c.timeline.pinned && copyOf("pinned")),
        h("span", { class: "last" },
          h("span", { class: classes({ preview: true, unsent: failed }) }, failed ? "Not sent: open to decide" : newest),
          !!c.timeline.unreadMentions && h("span", { class: "at", role: "img", "aria-label": "mentions you" }, "@"),
          badgeOf([c]))),
      ...threadRows(c));
  }

  #heading(c: Conversation, line?: { time: Date }): Child[] {
    const online = !c.isGroup && !!this.account.live.online.get(c.title);
    const avatar = h("span", { class: classes({ avatar: true, group: c.isGroup, online }), "aria-hidden": "true" },
      [...c.title][0]!.toUpperCase());
    return [
      coloured(c.title, avatar),
      h("strong", {}, c.title),
      online && h("span", { class: "unseen" }, "online"),
      line && h("time", {}, momentOf(line.time)),
    ];
  }

  /** Searches the store, so it works offline, and adds what the search server has found so far. */
  async #hits(conversations: Conversation[], query: string): Promise<HTMLElement[]> {
    const pattern = new RegExp(query.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), "iu");
    const hits = await Promise.all(conversations.map(async (c) => {
      const lines = (await this.account.device.messages(c.id))
        .filter((m) => m.type === "text" || m.revision?.redacted).map(lineOf);
      const own = lines.filter((line) => !line.recalled && pattern.test(line.text));
      // The store knows of a recall before the server's answer does.
      const settled = new Set([...own, ...lines.filter((line) => line.recalled)].map((line) => line.seq));
      return [
        ...own.map((line) => ({ c, ...line, excerpt: excerpt(line.text, pattern) })),
        ...this.#server.hits(c.id).filter((hit) => !settled.has(hit.seq)).map((hit) => ({ c, ...hit })),
      ];
    }));
    const covered = new Set(this.account.blocks.map((user) => nameOf(user)));
    const shown = hits.flat().filter(({ c, seq, sender }) => !c.isGone(seq) && !(c.isGroup && covered.has(sender)));
    return shown.sort((a, b) => +b.time - +a.time).map((hit) =>
      h("li", { "data-key": `${hit.c.id} ${hit.seq}` },
        h("button", { class: "row found", "data-conversation": hit.c.id, "data-seq": hit.seq },
          ...this.#heading(hit.c, hit),
          h("span", { class: "preview" }, `${hit.sender}: `, ...hit.excerpt))));
  }
}

/** Returns the latest unread threads of a conversation. Further ones move up as these are read. */
function threadRows({ id, timeline }: Conversation): HTMLElement[] {
  return (timeline.unreadThreads ?? []).slice(0, 3).map(({ root, unread, unreadMentions }) =>
    h("button", { class: "thread-row", "data-conversation": id, "data-thread": root },
      `${unread} new in a thread${unreadMentions ? " that mentions you" : ""}`));
}

/** A number counts what is not muted. A dot stands for a mark as unread, or in grey for what is muted. */
function badgeOf(conversations: Conversation[]): Child {
  const { badge, badgeDialogs, unreadDialogs } = totalsOf(conversations.map((c) => c.timeline));
  const meaning = badge ? " unread" : badgeDialogs ? "marked as unread" : "unread, muted";
  return unreadDialogs > 0 && h("span", { class: classes({ badge: true, dot: !badge, quiet: !badgeDialogs }) },
    badge > 0 && String(badge), h("span", { class: "unseen" }, meaning));
}

/** Returns the match of a pattern, marked, with some of the text around it. */
function excerpt(text: string, pattern: RegExp): Child[] {
  const around = 30;
  const { index, 0: match } = pattern.exec(text)!;
  const end = index + match.length;
  return [
    index > around && "…", text.slice(Math.max(0, index - around), index), h("mark", {}, match),
    text.slice(end, end + around), text.length > end + around && "…",
  ];
}
