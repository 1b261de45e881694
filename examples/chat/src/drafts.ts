// What the user has typed stays in localStorage until the device has stored it. All tabs have the same drafts.

import type { Submission } from "@tidemark/device";

/** Draft is a text that the user is writing. */
export interface Draft {
  text: string;
  /** The message that it replies to, or edits. A copy of that message's text would outlive a recall. */
  about?: { id: string; seq: number; sender: string; edit: boolean };
  /** Of an edit: the tags that did not come from the text, such as that of its thread. */
  tags?: string[];
  /** The text is still that of the edited message. */
  copied?: boolean;
  /** The id of the failed operation whose text this was. */
  supersedes?: string;
  /** Why it was not sent. */
  refusal?: string;
}

/** Place is a conversation, and the root of a thread or 0. */
export type Place = [conversation: string, root: number];

/** Sending is a draft that has left the box, and that the device may not have stored yet. */
export interface Sending {
  place: Place;
  draft: Draft;
  submission: Submission;
  /** Orders those of all tabs. */
  at: number;
}

/** Drafts are those of one device. Each place has a stack, so an edit covers a draft and does not replace it. */
export class Drafts {
  readonly #prefix: string;
  /** What localStorage had no room for. */
  readonly #unsaved = new Map<string, string>();

  constructor(device: string) {
    this.#prefix = `chat.draft ${device} `;
  }

  /** Returns the draft in the box. */
  top(place: Place): Draft {
    return this.#stack(place)[0] ?? { text: "" };
  }

  /** Covers the draft in the box. */
  push(place: Place, draft: Draft): void {
    this.#save(place, [draft, ...this.#stack(place)]);
  }

  /** Replaces the draft in the box. An empty one uncovers the draft below. */
  replace(place: Place, draft: Draft): void {
    this.#save(place, [draft, ...this.#stack(place).slice(1)]);
  }

  /** In the order in which they were sent. */
  get sending(): Sending[] {
    return this.#keys("sending ").flatMap((key) => this.#read<Sending>(key)).sort((a, b) => a.at - b.at);
  }

  /** Each has a key of its own, because two tabs that change one list would overwrite each other. */
  keep(sending: Sending): void {
    this.#write(`sending ${sending.submission.id}`, [sending]);
  }

  keeps({ submission }: Sending): boolean {
    return this.#read(`sending ${submission.id}`).length > 0;
  }

  drop({ submission }: Sending): void {
    this.#write(`sending ${submission.id}`, []);
  }

  get isEmpty(): boolean {
    return this.#keys("").length === 0;
  }

  /** Deletes the drafts of a conversation, or everything. */
  clear(conversation?: string): void {
    for (const key of this.#keys(conversation ? conversation + " " : "")) this.#write(key, []);
  }

  #stack(place: Place): Draft[] {
    return this.#read(place.join(" "));
  }

  #save(place: Place, stack: Draft[]): void {
    this.#write(place.join(" "), stack.filter((draft) => draft.text || draft.about));
  }

  #keys(start: string): string[] {
    const saved = Object.keys(localStorage).filter((key) => key.startsWith(this.#prefix));
    return [...saved.map((key) => key.slice(this.#prefix.length)), ...this.#unsaved.keys()]
      .filter((key) => key.startsWith(start));
  }

  #read<T>(key: string): T[] {
    return JSON.parse(this.#unsaved.get(key) ?? localStorage.getItem(this.#prefix + key) ?? "[]");
  }

  #write(key: string, items: unknown[]): void {
    this.#unsaved.delete(key);
    if (items.length === 0) return localStorage.removeItem(this.#prefix + key);
    try {
      localStorage.setItem(this.#prefix + key, JSON.stringify(items));
    } catch {
      this.#unsaved.set(key, JSON.stringify(items));
    }
  }
}
