import { seqOf } from "@tidemark/device";
import type { Device, Event, Operation, Status, Timeline, Unsubscribe } from "@tidemark/device";
import type { Backend } from "./backend.js";
import { Conversation } from "./conversation.js";
import type { Drafts } from "./drafts.js";
import { Live } from "./live.js";
import { nameOf, service } from "./names.js";

/** Account is all that the screen of one device shows. It follows the observers of the device, and never polls. */
export class Account {
  /** The name that people see. */
  readonly user: string;
  readonly live: Live;
  status?: Status;
  outbox: Operation[] = [];
  /** The principals that the user has blocked. */
  blocks: string[] = [];
  /** The unread messages in the conversations that are not muted, and the mentions in the others. */
  badge = 0;
  /** The id of the conversation on the screen, or empty. */
  openId = "";
  /** The ids of the messages that the bot is to answer when they have arrived. */
  readonly questions = new Set<string>();
  /** The SeqId at which it opens, or 0 for its newest message. */
  #openAt = 0;
  #conversations = new Map<string, Conversation>();
  #listed: Timeline[] = [];
  /** The open conversation while it is hidden. A user who starts it again must be able to write there. */
  #hidden?: Timeline;
  #stopHidden?: Unsubscribe;
  /** The conversations that the user is leaving on this device. */
  readonly #leaving = new Set<string>();

  constructor(
    readonly principal: string, readonly device: Device, readonly backend: Backend, readonly drafts: Drafts,
    readonly changed: () => void,
  ) {
    this.user = nameOf(principal);
    this.live = new Live(device, changed);
    device.status((status) => {
      const connected = status.phase === "online" && this.status?.phase !== "online";
      this.status = status;
      if (connected || this.current?.members.length === 0) void this.current?.readMembers();
      changed();
    });
    device.outbox((outbox) => {
      this.outbox = outbox;
      changed();
    });
    device.blocks((blocks) => {
      this.blocks = blocks;
      changed();
    });
    device.timelines((timelines) => this.#list(timelines.filter((t) => t.id.startsWith("conv/"))));
    device.totals(({ badge, mutedMentions = 0 }) => {
      this.badge = badge + mutedMentions;
      changed();
    });
  }

  /** Those whose title is known: the pinned ones, then the others, each by their newest message. */
  get conversations(): Conversation[] {
    return [...this.#conversations.values()].filter((c) => c.title).sort((a, b) => +a.dormant - +b.dormant);
  }

  /** The conversation on the screen. */
  get current(): Conversation | undefined {
    const c = this.#conversations.get(this.openId);
    return c?.title ? c : undefined;
  }

  /** Puts a conversation on the screen, or none. It may be one whose join is still on its way. */
  open(id: string, seq = 0): void {
    const before = this.#conversations.get(this.openId);
    if (before?.id !== id) before?.close();
    this.openId = id;
    this.#openAt = seq;
    if (!before || before.id !== id) this.#findHidden(id);
    this.#list(this.#listed);
  }

  /** Leaves a group. It stays on the device until the inbox has told that, or its last messages would bring it back. */
  async leave(id: string): Promise<void> {
    this.#leaving.add(id);
    try {
      await this.backend.leave(id);
    } catch (error) {
      this.#leaving.delete(id);
      throw error;
    }
  }

  /** Takes a conversation that the user is no longer in off the device, with its messages. */
  forget(id: string): Promise<void> {
    if (id === this.openId) this.openId = "";
    this.drafts.clear(id);
    return this.device.forget(id);
  }

  /** Deletes a conversation from all devices, with what has failed in it. Only a new message brings it back. */
  hide(id: string): Promise<void> {
    this.open("");
    this.drafts.clear(id);
    for (const op of this.outbox) if (op.timeline === id && op.reason) void this.device.discard(id, op.id);
    return this.device.hide(id);
  }

  toggleBlock(principal: string): Promise<void> {
    return this.blocks.includes(principal) ? this.device.unblock(principal) : this.device.block(principal);
  }

  /** Observes the presence that the screen needs now. */
  watch(): void {
    const open = this.current?.timeline.left ? undefined : this.current;
    const members = open?.members.map((m) => m.principal) ?? [];
    const people = new Set([...members, ...this.conversations.flatMap((c) => c.partner ?? [])]);
    people.delete(this.principal);
    this.live.watch([...people]);
  }

  /** Takes an event of the device. */
  take(event: Event): void {
    if (event.kind === "history_changed") {
      // In another history, a SeqId may be that of another message.
      this.current?.openThread(0);
      this.#conversations.forEach((c) => c.removed.clear());
    }
    if (event.kind === "revised" && event.new.revision?.redacted) {
      this.#conversations.get(event.timeline)?.removed.add(seqOf(event.new));
    }
    if (event.kind === "arrived" && this.questions.delete(event.new.message_id!)) {
      this.backend.ask(event.timeline, seqOf(event.new)).catch(console.warn);
    }
    if (event.kind !== "arrived" || event.timeline !== this.openId) return;
    // Each change of the members or their permissions comes with a notice.
    if (event.new.sender === service) void this.current?.readMembers();
  }

  #findHidden(id: string): void {
    this.#stopHidden?.();
    this.#hidden = undefined;
    this.#stopHidden = undefined;
    if (!id || this.#conversations.has(id)) return;
    this.#stopHidden = this.device.window(id, 0, 1, ({ timeline }) => {
      if (!timeline.hidden) return;
      this.#hidden = timeline;
      this.#list(this.#listed);
    });
  }

  #showCurrent(): void {
    const c = this.current;
    this.live.show(c && !c.timeline.left ? c.id : "");
    if (!c || c.pager.isOpen) return;
    c.open(this.#openAt);
    void c.readMembers();
  }

  #list(timelines: Timeline[]): void {
    this.#listed = timelines;
    if (timelines.some((t) => t.id === this.#hidden?.id)) this.#hidden = undefined;
    const before = this.#conversations;
    this.#conversations = new Map();
    for (const timeline of this.#hidden ? [this.#hidden, ...timelines] : timelines) {
      if (timeline.left && this.#leaving.delete(timeline.id)) {
        void this.forget(timeline.id);
        continue;
      }
      const conversation = before.get(timeline.id) ?? new Conversation(this, timeline);
      conversation.timeline = timeline;
      this.#conversations.set(timeline.id, conversation);
      before.delete(timeline.id);
    }
    before.forEach((gone) => gone.close());
    this.#showCurrent();
    this.changed();
  }
}
