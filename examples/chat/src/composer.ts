import { mentionAll, refusalOf, threadTag, type DeviceError, type Submission } from "@tidemark/device";
import type { Account } from "./account.js";
import { replyTo, summaryOf } from "./attributes.js";
import { Completion } from "./completion.js";
import type { Conversation } from "./conversation.js";
import { find, setText } from "./dom.js";
import type { Draft, Place, Sending } from "./drafts.js";
import type { Line } from "./lines.js";
import { mentionsIn } from "./mentions.js";

const maxTags = 16;
const maxCharacters = 4000;
/** After this time, a tab takes over what another one has left unstored. That one may have been closed. */
const takeOverMillis = 2000;

/** Composer is where the user writes. */
export class Composer {
  readonly #form: HTMLFormElement;
  readonly #input: HTMLTextAreaElement;
  readonly #context: HTMLElement;
  readonly #refusal: HTMLElement;
  readonly #completion: Completion;

  /** `lines` returns those on the screen. `onSend` precedes each new message. */
  constructor(root: HTMLElement, readonly account: Account, readonly lines: () => Line[], readonly onSend: () => void) {
    this.#form = find(root, ".composer");
    this.#input = find(this.#form, "textarea");
    this.#context = find(root, ".context");
    this.#refusal = find(root, ".refusal");
    this.#completion = new Completion(find(this.#form, ".offers"), this.#input, account);
    find(this.#context, "button").onclick = () => this.#cancel();
    this.#form.onsubmit = (event) => {
      event.preventDefault();
      this.#send();
    };
    this.#input.oninput = () => {
      this.#set({ ...this.#draft, text: this.#input.value, copied: false, refusal: "" });
      account.device.setTyping(account.openId, !!this.#input.value).catch(() => {}); // a signal may be lost
    };
    this.#input.onkeydown = (event) => {
      if (this.#completion.take(event)) return event.preventDefault();
      if (event.key === "Escape") this.#cancel();
      if (event.key !== "Enter" || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      this.#form.requestSubmit();
    };
    const resume = (all: Sending[]) => all.filter((s) => account.drafts.keeps(s)).forEach((s) => this.#submit(s));
    resume(account.drafts.sending); // a reload has interrupted these
    addEventListener("storage", () => setTimeout(resume, takeOverMillis, account.drafts.sending));
  }

  get #place(): Place {
    return [this.account.openId, this.account.current?.replies?.root ?? 0];
  }

  get #draft(): Draft {
    return this.account.drafts.top(this.#place);
  }

  /** The message that the draft is about, if the screen has it. */
  get #subject(): Line | undefined {
    const { about } = this.#draft;
    return this.lines().find((line) => line.id === about?.id);
  }

  reply({ id, seq, sender }: Line): void {
    const about = { id, seq, sender, edit: false };
    if (this.#draft.about?.edit) this.#cover({ text: "", about });
    else this.#set({ ...this.#draft, about });
  }

  /** Edits a message, one that waits, or the text of a failed edit. */
  edit({ id, seq, sender, text, tags, pending, target }: Line): void {
    if (this.#draft.about?.edit && this.#draft.about.id === id) return;
    const mentions = mentionsIn(text, this.account.current!);
    const draft = { text, copied: true, tags: tags.filter((tag) => !mentions.includes(tag)) };
    if (!target) return this.#cover({ ...draft, about: { id, seq, sender, edit: true } });
    const about = refusalOf(pending!).cause === "gone" ? undefined : { id, seq: target, sender, edit: true };
    this.#cover({ ...draft, about, copied: false, supersedes: id });
  }

  focus(): void {
    this.#input.focus();
  }

  render(): void {
    const { current: c, drafts, outbox } = this.account;
    // The user can now discard these, and no tab may submit them after that.
    for (const s of drafts.sending) if (outbox.some((op) => op.id === s.submission.id)) drafts.drop(s);
    this.#releaseSubject();
    const { text, about, refusal = "" } = this.#draft;
    if (this.#input.value !== text) this.#input.value = text;
    this.#form.hidden = !c?.writable && !text; // a user who was removed can still copy the text
    this.#input.placeholder = c?.replies ? "Reply in the thread" : "Write a message";
    this.#completion.render();
    setText(this.#refusal, refusal);
    this.#context.hidden = !about;
    const act = about?.edit ? "Editing" : `Replying to ${about?.sender}`;
    setText(find(this.#context, "p"), !about ? "" : this.#subject ? `${act}: ${summaryOf(this.#subject)}` : act);
  }

  /** When a message disappears, a mere copy of its text goes too. What the user has typed becomes a plain draft. */
  #releaseSubject(): void {
    const { about, text, copied } = this.#draft;
    const gone = about && (this.#subject?.recalled || (about.seq > 0 && this.account.current?.lacksText(about.seq)));
    if (!gone) return;
    this.account.drafts.replace(this.#place, { text: copied ? "" : text });
    this.#releaseSubject();
  }

  #set(draft: Draft): void {
    this.account.drafts.replace(this.#place, draft);
    this.render();
    this.focus();
  }

  #cover(draft: Draft): void {
    this.account.drafts.push(this.#place, draft);
    this.render();
  }

  #cancel(): void {
    const { about, text, supersedes } = this.#draft;
    this.#set({ text: about?.edit || supersedes ? "" : text });
  }

  #send(): void {
    const { device, drafts, current: c } = this.account;
    const [place, draft] = [this.#place, this.#draft];
    const { about } = draft;
    const payload = draft.text.trim();
    if (!payload || !c) return;
    const kept = draft.tags ?? (c.replies ? [threadTag(c.replies.root)] : []);
    const tags = [...new Set([...kept, ...mentionsIn(payload, c)])];
    const refusal = objection(c, payload, tags, about?.edit ? this.#subject : undefined);
    if (refusal) return this.#set({ ...draft, refusal });
    const target = this.#subject?.seq || about?.seq; // a message may have arrived during its edit
    const act: Omit<Submission, "timeline"> = about?.edit
      ? { kind: "edit", ...(target ? { target } : { targetId: about.id }) }
      : { kind: "append", type: "text", attributes: about && replyTo(about) };
    const submission = device.prepare({ ...act, timeline: c.id, payload, tags });
    const sending = { place, draft, submission, at: performance.timeOrigin + performance.now() };
    drafts.keep(sending);
    this.#set({ text: "" });
    if (!about?.edit) this.onSend();
    void this.#submit(sending);
  }

  /** The device sends a prepared submission once, however often it gets it. */
  async #submit(sending: Sending): Promise<void> {
    const { device, drafts, questions, changed } = this.account;
    const { place, draft, submission } = sending;
    try {
      const id = await device.submit(submission);
      if (submission.kind === "append" && draft.text.trim().startsWith("/bot ")) questions.add(id);
      if (draft.supersedes) void device.discard(submission.timeline, draft.supersedes);
    } catch (error) {
      // The user has signed out, or another tab has dealt with it.
      if ((error as DeviceError).reason === "CLOSED" || !drafts.keeps(sending)) return;
      const { cause, text: refusal } = refusalOf(error as DeviceError);
      const orphan = { text: draft.text, refusal: "That message cannot be edited. You can send this as a new one." };
      drafts.push(place, submission.kind === "edit" && cause !== "storage" ? orphan : { ...draft, refusal });
      changed();
    }
    drafts.drop(sending);
  }
}

/** Returns why a text cannot be sent, or "". */
function objection(c: Conversation, text: string, tags: string[], edited?: Line): string {
  const excess = [...text].length - maxCharacters;
  if (!c.writable) return "You cannot write in this conversation.";
  if (excess > 0) return `A message can have ${maxCharacters} characters. Shorten this one by ${excess}.`;
  if (tags.length > maxTags) return "That is too many mentions for one message.";
  const mentionsAll = tags.includes(mentionAll) && !edited?.tags.includes(mentionAll);
  return mentionsAll && !c.mayMentionAll ? "Only moderators can mention @all here." : "";
}
