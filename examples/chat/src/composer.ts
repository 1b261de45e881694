import { mentionAll, threadTag } from "@tidemark/device";
import type { Account } from "./account.js";
import { replyTo } from "./attributes.js";
import { Completion } from "./completion.js";
import type { Conversation } from "./conversation.js";
import { find, setText } from "./dom.js";
import type { Line } from "./lines.js";
import { mentionsIn } from "./mentions.js";

const maxTags = 16;

/** Draft is what the user is writing in one conversation, or in one of its threads. */
interface Draft {
  text: string;
  /** The message that it replies to, or replaces. */
  about?: { line: Line; edit: boolean };
  /** Why it was not sent. */
  refusal?: string;
}

/** Composer is where the user writes. */
export class Composer {
  readonly #input: HTMLTextAreaElement;
  readonly #context: HTMLElement;
  readonly #refusal: HTMLElement;
  readonly #completion: Completion;
  readonly #drafts = new Map<string, Draft>();

  /** `onSend` precedes each new message. */
  constructor(root: HTMLElement, readonly account: Account, readonly onSend: () => void) {
    const form = find<HTMLFormElement>(root, ".composer");
    this.#input = find(form, "textarea");
    this.#context = find(root, ".context");
    this.#refusal = find(root, ".refusal");
    this.#completion = new Completion(find(form, ".offers"), this.#input, account);
    find(this.#context, "button").onclick = () => this.#cancel();
    form.onsubmit = (event) => {
      event.preventDefault();
      void this.#send();
    };
    this.#input.oninput = () => {
      this.#drafts.set(this.#place, { about: this.#draft.about, text: this.#input.value });
      setText(this.#refusal, "");
      account.device.setTyping(account.openId, !!this.#input.value).catch(() => {}); // a signal may be lost
    };
    this.#input.onkeydown = (event) => {
      if (this.#completion.take(event)) return event.preventDefault();
      if (event.key === "Escape") this.#cancel();
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      form.requestSubmit();
    };
  }

  get #place(): string {
    return `${this.account.current?.replies?.root ?? 0} ${this.account.openId}`;
  }

  /** The text of a message that has disappeared does not stay in a draft. */
  get #draft(): Draft {
    const draft = this.#drafts.get(this.#place) ?? { text: "" };
    const { about, text } = draft;
    return about && this.account.current?.lacksText(about.line.seq) ? { text: about.edit ? "" : text } : draft;
  }

  reply(line: Line): void {
    this.#set({ text: this.#draft.about?.edit ? "" : this.#draft.text, about: { line, edit: false } });
  }

  edit(line: Line): void {
    this.#set({ text: line.text, about: { line, edit: true } });
  }

  focus(): void {
    this.#input.focus();
  }

  render(): void {
    const { text, about, refusal = "" } = this.#draft;
    if (this.#input.value !== text) this.#input.value = text;
    this.#input.placeholder = this.account.current?.replies ? "Reply in the thread" : "Write a message";
    this.#completion.render();
    setText(this.#refusal, refusal);
    this.#context.hidden = !about;
    find(this.#context, "p").textContent =
      about ? `${about.edit ? "Editing" : "Replying to " + about.line.sender}: ${about.line.text}` : "";
  }

  #set(draft: Draft): void {
    this.#drafts.set(this.#place, draft);
    this.render();
    this.focus();
  }

  #cancel(): void {
    this.#set({ text: this.#draft.about?.edit ? "" : this.#draft.text });
  }

  async #send(): Promise<void> {
    const { device, openId, current } = this.account;
    const place = this.#place;
    const draft = this.#draft;
    const { about } = draft;
    const payload = draft.text.trim();
    if (!payload || !current) return;
    const edited = about?.edit ? about.line : undefined;
    const tags = tagsFor(payload, current, edited);
    if (tags.length > maxTags) return this.#set({ ...draft, refusal: "That is too many mentions for one message." });
    if (tags.includes(mentionAll) && !current.mayMentionAll && !edited?.tags.includes(mentionAll)) {
      return this.#set({ ...draft, refusal: "Only moderators can mention @all here." });
    }
    const rest = edited ? {} : { type: "text", attributes: about && replyTo(about.line) };
    const content = { ...rest, payload, tags };
    this.#set({ text: "" });
    if (!edited) this.onSend();
    try {
      const id = await (edited ? device.edit(openId, edited.seq, content) : device.send(openId, content));
      if (!edited && payload.startsWith("/bot ")) this.account.questions.add(id);
    } catch (error) {
      this.#drafts.set(place, { ...draft, refusal: (error as Error).message });
      this.render();
    }
  }
}

/** An edit keeps the tags that did not come from its text, such as that of its thread. */
function tagsFor(text: string, c: Conversation, edited?: Line): string[] {
  const replaced = mentionsIn(edited?.text ?? "", c);
  const kept = edited?.tags.filter((tag) => !replaced.includes(tag)) ?? (c.replies ? [threadTag(c.replies.root)] : []);
  return [...new Set([...kept, ...mentionsIn(text, c)])];
}
