import { Priority, textOf, userOf } from "@tidemark/device";
import type { Device, Event, Operation, Status, Timeline, Unsubscribe, Window } from "@tidemark/device";
import { Live } from "./live.js";

/** How many entries a conversation shows at first, and adds for each step back. */
export const pageSize = 50;

/** Conversation keeps the newest messages of a timeline, and its title and members, up to date. */
export class Conversation {
  window?: Window;
  title = "";
  members: string[] = [];
  isGroup = false;
  /** How many entries the window has at most. */
  count = 0;
  #stopWindow?: Unsubscribe;
  readonly #stopAbout: Unsubscribe;

  constructor(readonly account: Account, public timeline: Timeline) {
    // The backend keeps the title and the members in the first message.
    this.#stopAbout = account.device.window(this.id, 1, 1, ({ messages: [first] }) => {
      if (first?.type !== "about") return;
      const { title, members }: { title: string; members: string[] } = JSON.parse(textOf(first));
      [this.members, this.isGroup] = [members, !!title];
      this.title = title || this.others.join(", ");
      account.changed();
    });
    this.show(pageSize);
  }

  get id(): string {
    return this.timeline.id;
  }

  /** The members but the user. */
  get others(): string[] {
    return this.members.filter((member) => member !== this.account.user);
  }

  /** Widens the window to a number of entries. */
  show(count: number): void {
    if (count <= this.count) return;
    this.count = count;
    this.#stopWindow?.();
    this.#stopWindow = this.account.device.window(this.id, 0, count, (window) => {
      this.window = { ...window, messages: window.messages.filter((m) => m.type !== "about") };
      this.account.changed();
    });
  }

  close(): void {
    this.#stopAbout();
    this.#stopWindow?.();
  }
}

/** Account is all that the screen of one device shows. It follows the observers of the device, and never polls. */
export class Account {
  readonly live: Live;
  status?: Status;
  outbox: Operation[] = [];
  /** The id of the conversation on the screen, or empty. */
  openId = "";
  #conversations = new Map<string, Conversation>();
  #settings = new Map<string | undefined, string>();

  constructor(readonly user: string, readonly device: Device, readonly changed: () => void) {
    this.live = new Live(user, device, changed);
    device.status((status) => {
      this.status = status;
      if (status.phase === "online") void this.live.readCursors();
      else this.live.online.clear();
      changed();
    });
    device.outbox((outbox) => {
      this.outbox = outbox;
      changed();
    });
    device.timelines((timelines) => this.#list(timelines.filter((t) => t.id.startsWith("conv/"))));
    void device.follow(device.settings, Priority.Followed);
    device.window(device.settings, 0, 1000, ({ messages, pending }) => {
      this.#settings = new Map([...messages, ...pending].map((setting) => [setting.type, textOf(setting)]));
      changed();
    });
  }

  /** Those whose title is known, the one with the newest message first. */
  get conversations(): Conversation[] {
    return [...this.#conversations.values()].filter((c) => c.title);
  }

  /** The conversation on the screen. */
  get current(): Conversation | undefined {
    return this.conversations.find((c) => c.id === this.openId);
  }

  /** Puts a conversation on the screen, or none. */
  open(id: string): void {
    if (this.openId && this.openId !== id) void this.device.follow(this.openId, Priority.Background);
    if (id) void this.device.follow(id, Priority.OnScreen);
    this.openId = id;
    this.changed();
  }

  /** Asks for the news that the screen needs now. */
  watch(): void {
    const people = new Set(this.conversations.flatMap((c) => c.others));
    void this.live.watch([...people].sort().slice(0, 1024), this.openId);
  }

  isMuted(id: string): boolean {
    return this.#settings.get("mute/" + id) === "true";
  }

  /** Mutes a conversation on all devices of the user, or ends that. */
  toggleMute(id: string): Promise<unknown> {
    return this.device.set("mute/" + id, String(!this.isMuted(id)));
  }

  /** Takes an event of the device. */
  take(event: Event): void {
    if (event.kind === "news") this.live.take(event.frame);
    if (event.kind === "arrived" && event.timeline === this.openId) this.live.stopTyping(userOf(event.new.sender));
  }

  #list(timelines: Timeline[]): void {
    const before = this.#conversations;
    this.#conversations = new Map();
    for (const timeline of timelines) {
      const conversation = before.get(timeline.id) ?? new Conversation(this, timeline);
      conversation.timeline = timeline;
      this.#conversations.set(timeline.id, conversation);
      before.delete(timeline.id);
    }
    before.forEach((gone) => gone.close());
    this.changed();
  }
}
