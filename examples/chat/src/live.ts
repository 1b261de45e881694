import type { Device, Marks, Unsubscribe } from "@tidemark/device";
import { nameOf } from "./names.js";

/** Of how many users a device observes the presence. */
const maxWatched = 1024;

const byName = <T>(values: Record<string, T>): Map<string, T> =>
  new Map(Object.entries(values).map(([user, value]) => [nameOf(user), value]));

/** Live is what the device does not store: presence, and the receipts and typing of the open conversation. */
export class Live {
  /** How many devices each user has connected, by name. A user is absent while that is unknown. */
  online = new Map<string, number>();
  /** The names of those who are typing. */
  typing: string[] = [];
  /** Who has read a message of a large group, by SeqId, once the user has asked. */
  readonly readers = new Map<number, string>();
  #marks = new Map<string, Marks>();
  #conversation = "";
  #stopConversation: Unsubscribe[] = [];
  #watched: string[] = [];
  #stopPresence?: Unsubscribe;

  constructor(readonly device: Device, readonly changed: () => void) {}

  /** Puts a conversation on the screen, or none. The chat goes on without these news if other tabs use up a limit. */
  show(conversation: string): void {
    if (conversation === this.#conversation) return;
    this.#conversation = conversation;
    this.#stopConversation.splice(0).forEach((stop) => stop());
    this.typing = [];
    this.#marks.clear();
    this.readers.clear();
    if (!conversation) return;
    this.#stopConversation = [
      this.device.typing(conversation, (users) => {
        this.typing = users.map(nameOf);
        this.changed();
      }, console.warn),
      this.device.receipts(conversation, (marks) => {
        this.#marks = byName(marks);
        this.changed();
      }, console.warn),
    ];
  }

  /** Observes the presence of some principals, the most important first. */
  watch(principals: string[]): void {
    const people = principals.slice(0, maxWatched).sort();
    if (people.join(" ") === this.#watched.join(" ")) return;
    // While the two observers overlap, the device remembers the users that both have.
    const stop = this.#stopPresence;
    const overlap = people.length + this.#watched.length <= maxWatched;
    if (!overlap) stop?.();
    this.#watched = people;
    this.#stopPresence = this.device.presence(people, (online) => {
      this.online = byName(online);
      this.changed();
    }, console.warn);
    if (overlap) stop?.();
  }

  /** Asks for the first users who have read a message of the user. */
  async nameReaders(seq: number, user: string): Promise<void> {
    const timeline = this.#conversation;
    const request = { timeline, read_at_least: String(seq), page_size: 50 };
    const { list_cursors: page } = await this.device.call({ list_cursors: request });
    if (!page || timeline !== this.#conversation) return;
    const names = new Set((page.cursors ?? []).map((cursor) => nameOf(cursor.reader)));
    names.delete(user);
    this.readers.set(seq, [...names].join(", ") + (page.next_page_token ? " and others" : ""));
    this.changed();
  }

  /** The names of those whose marks are known. */
  get marked(): string[] {
    return [...this.#marks.keys()];
  }

  /** Returns those of the users whose marks can be a receipt for a message: they have not joined after it. */
  addressed(users: string[], seq: number): string[] {
    return users.filter((user) => (this.#marks.get(user)?.from ?? 0) <= seq);
  }

  /** Returns those of the users who have read a message, or who have stored it on a device. */
  reached(users: string[], mark: "delivered" | "read", seq: number): string[] {
    return this.addressed(users, seq).filter((user) => (this.#marks.get(user)?.[mark] ?? 0) >= seq);
  }
}
