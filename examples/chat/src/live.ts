import { userOf, type Cursor, type Device, type GatewayFrame, type Receipt } from "@tidemark/device";
import { nameOf } from "./names.js";

/** A device signals this often while its user types. The others show it for twice as long. */
const typingMillis = 2000;

/** Live is what the device does not store: presence, and the receipts and typing of the open conversation. */
export class Live {
  /** Whether each user, by name, has a device connected. It is empty until the gateway has told that. */
  readonly online = new Map<string, boolean>();
  /** The users who are typing, each with the timer that ends it. */
  readonly typing = new Map<string, number>();
  /** By conversation and user. A conversation that is on the screen again within a moment does not bring them again. */
  readonly #marks = new Map<string, { delivered: number; read: number }>();
  #conversation = "";
  #watched = "";
  #signalledAt = -Infinity;

  constructor(readonly principal: string, readonly device: Device, readonly changed: () => void) {}

  /** Follows the conversation on the screen, or none. */
  show(conversation: string): void {
    if (conversation !== this.#conversation) this.typing.clear();
    this.#conversation = conversation;
  }

  /** Asks for the presence of some principals, and the receipts of a conversation or of none. */
  async watch(people: string[], conversation: string): Promise<void> {
    const wish = JSON.stringify([people, conversation]);
    if (wish === this.#watched) return;
    this.#watched = wish;
    await this.device.watch(people, conversation ? [conversation] : []);
    if (conversation) await this.readCursors();
  }

  /** Follows a restore, after which the cursors may be lower. */
  forgetMarks(): void {
    this.#marks.clear();
    void this.readCursors();
  }

  /** Fetches what receipts have not told: they are lost while there is no connection, but cursors are durable. */
  async readCursors(): Promise<void> {
    if (!this.#conversation) return;
    const request = { list_cursors: { timeline: this.#conversation, page_size: 1000 } };
    const answer = await this.device.call(request).catch(() => undefined); // the next status asks again
    answer?.list_cursors?.cursors?.forEach((cursor) => this.#mark(cursor));
    this.changed();
  }

  /** Takes a frame of news. */
  take({ presence, receipt, signal, opened }: GatewayFrame): void {
    if (presence) this.online.set(nameOf(presence.user), !!presence.devices);
    if (receipt) this.#mark(receipt);
    if (opened) void this.readCursors(); // it has brought only the first page
    const isTyping = signal?.type === "typing" && signal.timelines?.includes(this.#conversation);
    if (isTyping && signal.sender !== this.principal) {
      const user = nameOf(signal.sender);
      clearTimeout(this.typing.get(user));
      this.typing.set(user, setTimeout(() => this.stopTyping(user), 2 * typingMillis));
    }
    this.changed();
  }

  /** Ends the typing of a user. */
  stopTyping(user: string): void {
    clearTimeout(this.typing.get(user));
    if (this.typing.delete(user)) this.changed();
  }

  /** Tells the others that the user is typing. */
  signalTyping(): void {
    if (performance.now() - this.#signalledAt < typingMillis) return;
    this.#signalledAt = performance.now();
    this.device.signal(this.#conversation, "typing").catch(() => {}); // a signal may be lost
  }

  /** Returns those of the users who have read a message, or who have stored it on a device. */
  reached(users: string[], mark: "read" | "delivered", seq: number): string[] {
    return users.filter((user) => (this.#marks.get(`${this.#conversation}\n${user}`)?.[mark] ?? 0) >= seq);
  }

  /** A user's own cursor has the read mark. Those of the devices, USER#DEVICE, say what is stored. */
  #mark(cursor: Cursor | Receipt): void {
    const key = `${cursor.timeline}\n${nameOf(cursor.reader)}`;
    const { delivered = 0, read = 0 } = this.#marks.get(key) ?? {};
    this.#marks.set(key, {
      delivered: Math.max(delivered, Number(cursor.delivered_seq_id ?? 0)),
      read: Math.max(read, userOf(cursor.reader) === cursor.reader ? Number(cursor.read_seq_id ?? 0) : 0),
    });
  }
}
