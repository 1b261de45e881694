import { compareText, num, userOf } from "../../encoding.js";
import { outdated } from "../../operation.js";
import { mayHaveApplied, mayPass } from "../../problems.js";
import { blocksKey, corrupt, scanRecords } from "../../store.js";
import { check, checkUser } from "../../validate.js";
import type { Ledger } from "../ledger/ledger.js";
import type { Link, RequestKind } from "../link/link.js";

/** These bound the users that one user has blocked, and those of one request. */
const maxBlocks = 1000;
const maxChanges = 100;

interface Change {
  user: string;
  blocked: boolean;
}

/** StoredBlocks is the record at blocksKey. */
interface StoredBlocks {
  /** What the cluster has. version and history are those of the last list. */
  users: string[];
  version: number;
  history: string;
  /** What it has yet to learn, with one change for a user. */
  unsent: Change[];
  /** Those of users that this device has blocked. It blocks them again if a restore has lost that. */
  own: string[];
  /** The users whose unsent changes the cluster may have applied. */
  attempted?: string[];
  /** The log index of this device's last change since the list. */
  applied?: number;
}

function changed(users: string[], changes: Change[]): Set<string> {
  const all = new Set(users);
  for (const { user, blocked } of changes) {
    if (blocked) all.add(user);
    else all.delete(user);
  }
  return all;
}

/** Blocks has the users that the user has blocked: the cluster's, with the unsent changes on top. */
export class Blocks {
  #stored: StoredBlocks = { users: [], version: 0, history: "", unsent: [], own: [] };
  /** The cluster has refused several changes together, so each is tried alone. */
  #singly = false;
  /** The users whose unsent changes the store was opened with. */
  #found: string[] = [];

  constructor(private readonly ledger: Ledger, private readonly link: Link) {}

  /** Reads the record of the store. */
  async load(): Promise<void> {
    const [stored = this.#stored] = await scanRecords<StoredBlocks>(this.ledger.store, blocksKey, blocksKey);
    if (![stored.users, stored.unsent, stored.own].every(Array.isArray)) throw corrupt("the blocks lack a field");
    this.#stored = stored;
    this.ledger.blocked = changed(stored.users, stored.unsent);
    this.#found = stored.unsent.map((c) => c.user);
  }

  /** Reports whether the store was opened with unsent changes. */
  hasFound(): boolean {
    return this.#found.length > 0;
  }

  #refuse(reason: string): void {
    this.ledger.emit({ kind: "refused", timeline: this.ledger.settings, reason });
  }

  /** Gives up the changes that the store was opened with. */
  dropFound(reason: string): void {
    if (this.hasFound()) this.#refuse(reason);
    this.#withdraw(this.#found);
    this.#save();
  }

  /** Removes the unsent changes of some users. */
  #withdraw(users: string[]): void {
    const stays = (user: string): boolean => !users.includes(user);
    this.#stored.unsent = this.#stored.unsent.filter((c) => stays(c.user));
    this.#stored.attempted &&= this.#stored.attempted.filter(stays);
    this.#found = this.#found.filter(stays);
  }

  /** Reports whether the cluster has yet to learn of a change. */
  hasUnsent(): boolean {
    return this.#stored.unsent.length > 0;
  }

  /** Returns the users in byte order. */
  users(): string[] {
    return [...this.ledger.blocked].sort(compareText);
  }

  /** Reports whether a user, or the user of a device, is blocked. */
  has(sender?: string): boolean {
    return this.ledger.blocked.has(userOf(sender));
  }

  /** Throws unless the cluster would take a change. */
  check(user: string, blocked: boolean): void {
    checkUser(user);
    check(user !== this.ledger.config.user, "user", "must be another user");
    const fits = !blocked || this.has(user) || this.ledger.blocked.size < maxBlocks;
    check(fits, "user", `cannot be blocked: the limit is ${maxBlocks} users`);
  }

  /** Queues a change, also if it seems to change nothing: another device may have done the opposite. */
  set(user: string, blocked: boolean): void {
    this.#withdraw([user]);
    this.#stored.unsent.push({ user, blocked });
    this.#save();
  }

  #save(): void {
    const before = this.ledger.blocked;
    const after = changed(this.#stored.users, this.#stored.unsent);
    this.ledger.blocked = after;
    this.ledger.batch.puts.set(blocksKey, JSON.stringify(this.#stored));
    if (before.size === after.size && [...before].every((user) => after.has(user))) return;
    this.ledger.out.blocksChanged = true;
    const unblocked = [...before].some((user) => !this.has(user));
    // The device must not count by a dialog that is older than the connection, so the cluster counts then.
    const doubt = this.link.up && !this.link.hasState && !this.hasUnsent() ? "stale" : "uncounted";
    for (const t of this.ledger.timelines.values()) {
      if (t.unreadMentions || (unblocked && t.unread > 0)) this.ledger.change(t.id)![doubt] = true;
      else if (this.has(t.newest?.sender) !== !!t.newestBlocked) this.ledger.change(t.id);
    }
  }

  /** Reports whether the last sync has told of other blocks than the device has. */
  isOutdated(): boolean {
    const { users, version, history } = this.#stored;
    const { blocksVersion } = this.link;
    const restored = (users.length > 0 || version > 0) && history !== this.ledger.account.history;
    return blocksVersion !== undefined && (blocksVersion !== version || restored);
  }

  /** Lists the blocks if the cluster has others, or else sends the next changes. */
  request(mayWrite: boolean): void {
    if (this.link.busy.has("blocks")) return;
    if (this.isOutdated()) this.list("blocks");
    else if (mayWrite && !this.link.awaitsSync() && this.hasUnsent()) this.#send();
  }

  /** Asks for the outdated blocks by a request of some kind, and calls `then` after any answer. */
  list(kind: RequestKind, then?: () => Promise<void>): void {
    const { history } = this.ledger.account;
    const announced = this.link.blocksVersion;
    this.link.ask(kind, { list_blocks: { user: this.ledger.config.user } }, ({ list_blocks: list, problem }) => {
      if (!list && mayPass(problem)) {
        this.link.pause(problem);
      } else if (history === this.ledger.account.history) {
        if (this.link.blocksVersion === announced) this.link.blocksVersion = undefined;
        if (list) this.#takeList(list.users ?? [], num(list.version), history);
      }
      return then?.();
    });
  }

  #takeList(users: string[], version: number, history: string): void {
    this.#dropOutdated(users, version);
    const { own, unsent } = this.#stored;
    for (const user of history === this.#stored.history ? [] : own) {
      if (!users.includes(user) && !unsent.some((c) => c.user === user)) unsent.push({ user, blocked: true });
    }
    this.#stored = { users, version, history, unsent, own: own.filter((u) => users.includes(u)) };
    this.#save();
  }

  /**
   * Gives up the repeats that could undo what a list has got since they were sent. It keeps them if the list differs,
   * and only in other users.
   */
  #dropOutdated(users: string[], version: number): void {
    const s = this.#stored;
    if (!s.attempted || version <= Math.max(s.version, s.applied ?? 0)) return;
    const differs = (user: string) => s.users.includes(user) !== users.includes(user);
    if ([...s.users, ...users].some(differs) && !s.attempted.some(differs)) return;
    for (const c of s.unsent) {
      if (!s.attempted.includes(c.user)) continue;
      if (c.blocked === users.includes(c.user)) s.own = [...changed(s.own, [c])].sort(compareText);
      else this.#refuse(outdated);
    }
    this.#withdraw(s.attempted);
  }

  #send(): void {
    const having = (changes: Change[], blocked: boolean) => changes.filter((c) => c.blocked === blocked);
    const { unsent } = this.#stored;
    const { history } = this.ledger.account;
    // Unblocking comes first, because it makes room.
    const sent = [...having(unsent, false), ...having(unsent, true)].slice(0, this.#singly ? 1 : maxChanges);
    const [block, unblock] = [true, false].map((blocked) => having(sent, blocked).map((c) => c.user));
    const request = { user: this.ledger.config.user, block, unblock };
    this.#stored.attempted = sent.map((c) => c.user);
    this.#save();
    this.link.ask("blocks", { update_blocks: request }, ({ update_blocks: done, problem }) => {
      this.link.doubtOutcome(problem);
      if (!mayHaveApplied(problem)) this.#stored.attempted = undefined;
      this.#save();
      if (!done && mayPass(problem)) return this.link.pauseOutbox(problem);
      const s = this.#stored;
      if (done) {
        s.applied = num(done.applied_index);
        if (s.users.length === 0) s.history = history;
        s.users = [...changed(s.users, sent)];
        s.own = [...changed(s.own, sent)].sort(compareText);
        // The cluster may have counted mentions without the change meanwhile, and only a dialog would be corrected.
        const unblocked = sent.some((c) => !c.blocked);
        for (const t of this.ledger.timelines.values()) {
          if (this.ledger.isSynced(t)) continue;
          if (t.unreadMentions || (unblocked && t.unread > 0)) this.ledger.change(t.id)!.uncounted = true;
        }
      } else if (sent.length > 1) {
        this.#singly = true;
        return;
      } else {
        this.#refuse(problem?.title ?? "");
      }
      s.unsent = s.unsent.filter((c) => !sent.some(({ user, blocked }) => user === c.user && blocked === c.blocked));
      this.#singly &&= s.unsent.length > 0;
      this.#save();
    });
  }
}
