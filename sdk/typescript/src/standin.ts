import type { Engine, Query, Status, Unsubscribe, Wish } from "./engine.js";
import { DeviceError } from "./errors.js";
import { isLive, Live } from "./live/live.js";
import { Priorities, type Change } from "./live/priorities.js";
import type { Event, Operation, Priority, Timeline, Window } from "./timeline.js";
import { rowsOf } from "./views.js";

/** Plain leads to a holder as it is. */
export type Plain = Pick<Engine, "run" | "observe">;

const unsupported = (what: string) =>
  new DeviceError("UNSUPPORTED", `${what} needs a newer version in the tab that holds the store: reload that tab`);

/** A failure leaves nothing to do: the next holder is asked anew. */
function ignore(): void {}

/** StandIn does in its own tab what a holder of an older version cannot, by the commands that all holders know. */
export class StandIn {
  readonly #live: Live;
  readonly #priorities = new Priorities();
  readonly #stops: Unsubscribe[];
  #listed?: Map<string, Priority>;
  #online = false;

  constructor(readonly user: string, readonly holder: Plain) {
    this.#live = new Live(user, {
      // No presence is dropped: while another tab watches a user, the holder does not tell of it again.
      watch: ({ presence = [], receipts = [] }) =>
        void holder.run("watch", presence, receipts).then(() => this.#live.watching({ receipts }), ignore),
      call: (request) => holder.run("call", request),
      shownChanged: () => this.#show(),
    });
    this.#stops = [
      holder.observe({ of: "status" }, ({ phase }) => this.#setOnline(phase === "online")),
      holder.observe({ of: "timelines" }, (all) => {
        this.#listed = new Map(all.map((t) => [t.id, t.priority]));
        this.#show();
      }),
    ];
  }

  /** Does a command, unless it returns false. It throws if the command fails. */
  does(command: string, args: unknown[]): boolean {
    if (["search", "evict", "usage"].includes(command)) throw unsupported(command);
    if (command === "watch") this.#live.watch("", args as Wish);
    if (command !== "follow") return command === "watch" || command === "followAgain";
    this.#priorities.follow("", ...(args as Change));
    return this.#priorities.beneath.has(args[0] as string);
  }

  /** Serves a query, unless it returns nothing. It throws if the query is refused. */
  observe(query: Query, observer: (result: unknown) => void): Unsubscribe | undefined {
    if (query.of === "synced") throw unsupported("sync");
    if (isLive(query)) return this.#live.observe(query, observer);
    if (query.of === "status") return this.holder.observe({ of: "status" }, (s) => observer(withProgress(s)));
    if (query.of === "timelines" && !("totals" in query)) return this.#list(observer);
    if (query.of !== "window" || !query.around) return undefined;
    // Such a holder counts only backwards, so this counts SeqIds after the anchor.
    const last = query.around + (query.after ?? 0);
    const guess = { ...query, last, count: query.count + (query.after ?? 0) };
    return this.holder.observe(guess, (w: Window) => observer({ ...w, newer: last < w.timeline.complete }));
  }

  take(event: Event): void {
    if (event.kind === "news") this.#live.received(event.frame);
    this.#live.take(event);
  }

  /** Takes its conversations off the screen, and serves nothing more. */
  end(): void {
    this.#live.end();
    this.#show(new Set());
    this.#listed = undefined;
    for (const stop of this.#stops) stop();
  }

  #list(observer: (rows: Timeline[]) => void): Unsubscribe {
    let pending: Operation[] = [];
    let all: Timeline[] | undefined;
    const tell = () => all && observer(rowsOf(all, pending, this.user));
    const stops = [
      this.holder.observe({ of: "outbox" }, (operations) => {
        pending = operations;
        tell();
      }),
      this.holder.observe({ of: "timelines" }, (timelines) => {
        all = timelines;
        tell();
      }),
    ];
    return () => stops.forEach((stop) => stop());
  }

  #setOnline(online: boolean): void {
    if (online === this.#online) return;
    this.#online = online;
    if (online) this.#live.connected(false);
    else this.#live.disconnected();
  }

  /** The holder lets the last follow win, so this raises again what another tab has lowered. */
  #show(shown = this.#live.shown.all): void {
    const listed = this.#listed;
    if (!listed) return;
    for (const change of this.#priorities.review(shown, (id) => listed.get(id), true)) {
      listed.set(...change);
      this.holder.run("follow", ...change).catch(ignore);
    }
  }
}

/** Such a holder does not tell its progress, and an app must not wait for it for ever. */
const withProgress = (status: Status): Status => ({ ...status, listLoaded: true, caughtUp: status.phase === "online" });
