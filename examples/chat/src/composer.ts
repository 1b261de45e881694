import type { Account } from "./account.js";
import { replyTo } from "./attributes.js";
import { find } from "./dom.js";
import type { Line } from "./lines.js";

/** Draft is what the user is writing in one conversation. */
interface Draft {
  text: string;
  /** The message that it replies to, or replaces. */
  about?: { line: Line; edit: boolean };
}

/** Composer is where the user writes. */
export class Composer {
  readonly #input: HTMLTextAreaElement;
  readonly #context: HTMLElement;
  readonly #drafts = new Map<string, Draft>();

  constructor(root: HTMLElement, readonly account: Account) {
    const form = find<HTMLFormElement>(root, ".composer");
    this.#input = find(form, "textarea");
    this.#context = find(root, ".context");
    find(this.#context, "button").onclick = () => this.#cancel();
    form.onsubmit = (event) => {
      event.preventDefault();
      void this.#send();
    };
    this.#input.oninput = () => {
      this.#drafts.set(account.openId, { ...this.#draft, text: this.#input.value });
      account.live.signalTyping();
    };
    this.#input.onkeydown = (event) => {
      if (event.key === "Escape") this.#cancel();
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      form.requestSubmit();
    };
  }

  get #draft(): Draft {
    return this.#drafts.get(this.account.openId) ?? { text: "" };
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
    const { text, about } = this.#draft;
    if (this.#input.value !== text) this.#input.value = text;
    this.#context.hidden = !about;
    find(this.#context, "p").textContent =
      about ? `${about.edit ? "Editing" : "Replying to " + about.line.sender}: ${about.line.text}` : "";
  }

  #set(draft: Draft): void {
    this.#drafts.set(this.account.openId, draft);
    this.render();
    this.focus();
  }

  #cancel(): void {
    this.#set({ text: this.#draft.about?.edit ? "" : this.#draft.text });
  }

  async #send(): Promise<void> {
    const { device, openId } = this.account;
    const draft = this.#draft;
    const { about } = draft;
    const payload = draft.text.trim();
    if (!payload) return;
    const attributes = about && (about.edit ? about.line.attributes : replyTo(about.line));
    const content = { type: "text", payload, attributes };
    this.#set({ text: "" });
    try {
      await (about?.edit ? device.edit(openId, about.line.seq, content) : device.send(openId, content));
    } catch {
      // The store has failed, and the status says so. The user keeps the text.
      this.#drafts.set(openId, draft);
      this.render();
    }
  }
}
