import { num, seqOf, userOf } from "../encoding.js";
import type { Marks } from "../engine.js";
import { defaultPause, mayPass } from "../problems.js";
import type { DeviceFrame, GatewayFrame, Message, Receipt, ReceiptCounts } from "../wire.js";

/** Receipts has the cursors of one timeline. Live receipts keep them current once they were listed. */
export class Receipts {
  /** The gateway holds the conversation open, and so sends its receipts without a watch. */
  open = false;
  /** Where the listing of the cursors goes on, unless it is complete or in flight. */
  nextPage?: string = "";
  readonly #byReader = new Map<string, Required<Marks> & { logIndex: number }>();
  /** Counts the restarts. A listing from before one is void. */
  #round = 0;
  #learnt = false;
  /** Only if the conversation is large. The cursors are then only the highest ones. */
  counts?: ReceiptCounts;
  #retry?: ReturnType<typeof setTimeout>;

  constructor(readonly timeline: string, readonly changed: () => void) {}

  /** A user's own cursor has the read mark. Those of its devices say what is stored. */
  byUser(): Record<string, Marks> | undefined {
    if (!this.#learnt) return undefined;
    const users = new Map<string, Marks>();
    for (const [reader, { delivered, read, from }] of this.#byReader) {
      const user = userOf(reader);
      const marks = users.get(user) ?? { delivered: 0, read: 0 };
      if (reader === user) marks.read = read;
      marks.delivered = Math.max(marks.delivered, delivered, marks.read);
      if (from > (marks.from ?? 0)) marks.from = from;
      users.set(user, marks);
    }
    for (const marks of users.values()) {
      for (const mark of ["delivered", "read"] as const) if (marks[mark] < (marks.from ?? 0)) marks[mark] = 0;
    }
    return Object.fromEntries(users);
  }

  /** A listed cursor has no log index, so it never replaces a live receipt. A read mark may fall. */
  take({ reader = "", delivered_seq_id, read_seq_id, from_seq_id, log_index }: Receipt): void {
    const logIndex = num(log_index);
    if (reader.endsWith("#tidemark.hidden") || logIndex < (this.#byReader.get(reader)?.logIndex ?? 0)) return;
    const marks = { delivered: num(delivered_seq_id), read: num(read_seq_id), from: num(from_seq_id), logIndex };
    this.#byReader.set(reader, marks);
    this.#learnt = true;
    this.changed();
  }

  /** Takes the counts that stand for the cursors, or the news that the conversation has become small. */
  count(counts: ReceiptCounts): void {
    this.clear();
    if (!counts.read?.length) return;
    this.counts = counts;
    this.nextPage = undefined;
    for (const marks of counts.highest ?? []) this.take({ ...marks, reader: marks.user });
  }

  /** Returns `Window.readBy`. */
  readBy(messages: Message[]): Record<number, number> | undefined {
    if (!this.counts) return undefined;
    const users: Record<number, number> = {};
    for (const seq of messages.map(seqOf)) {
      for (const count of this.counts.read ?? []) if (seqOf(count) <= seq) users[seq] = num(count.users);
      if (seq > num(this.counts.last_seq_id)) users[seq] = 0;
    }
    return users;
  }

  /** Notes that receipts may have been missed. The marks stay until an open or a listing replaces them. */
  restart(open: boolean): void {
    this.open = open;
    this.nextPage = open ? undefined : "";
    this.#round++;
    clearTimeout(this.#retry);
    for (const marks of this.#byReader.values()) marks.logIndex = 0;
  }

  /** Drops marks that are of another history, and has them listed again. */
  clear(): void {
    this.restart(this.open);
    this.nextPage = "";
    this.#byReader.clear();
    this.counts = undefined;
    this.#learnt = true;
    this.changed();
  }

  /** Fetches the pages that are missing. */
  async list(call: (request: DeviceFrame) => Promise<GatewayFrame>): Promise<void> {
    const round = this.#round;
    const page_token = this.nextPage;
    if (page_token === undefined) return;
    this.nextPage = undefined;
    const request = { list_cursors: { timeline: this.timeline, page_size: 1000, page_token } };
    const { list_cursors: page, problem } = await call(request).catch((): GatewayFrame => ({}));
    if (round !== this.#round) return;
    const goOn = (token?: string) => {
      this.nextPage = token;
      void this.list(call);
    };
    for (const cursor of page?.cursors ?? []) this.take(cursor);
    if (page) goOn(page.next_page_token || undefined);
    else if (mayPass(problem)) this.#retry = setTimeout(goOn, problem?.retry_after_millis ?? defaultPause, page_token);
  }
}
