import type { Query, Status, Unsubscribe } from "./engine.js";
import type { Replica } from "./replica.js";
import { withoutSalt } from "./salt.js";
import type { Output, Timeline, View, Window } from "./timeline.js";
import { rowsOf, totalsOf } from "./views.js";

interface Observation {
  query: Query;
  observer(result: never): void;
  /** Its query waits for its turn, and will see all changes until then. */
  due: boolean;
}

/** Subject is what observers look at. */
export interface Subject {
  /** The user#device. */
  reader: string;
  status(): Status;
  /** Runs a query in turn. */
  look(query: (replica: Replica) => Promise<void>): Promise<void>;
  /** Reads a window within such a query, and fetches what it lacks. */
  view(timeline: string, view: View): Promise<Window>;
}

/** Observers serves the observers of the status and of what is stored. */
export class Observers {
  readonly #all = new Set<Observation>();

  constructor(readonly subject: Subject) {}

  add(query: Query, observer: (result: never) => void): Unsubscribe {
    const observation = { query, observer, due: false };
    this.#all.add(observation);
    this.#refresh(observation);
    return () => void this.#all.delete(observation);
  }

  /** Refreshes those that a step concerns. */
  take({ events, changed, blocksChanged }: Output): void {
    const operated = events.flatMap((e) => ("operation" in e ? [e.timeline] : []));
    this.notify((query) => {
      if (blocksChanged && (query.of === "window" || query.of === "blocks")) return true;
      if (query.of === "window") return changed.includes(query.timeline) || operated.includes(query.timeline);
      if (query.of === "timelines") return changed.length > 0 || (operated.length > 0 && !("totals" in query));
      return query.of === "outbox" && operated.length > 0;
    });
  }

  notify(concerns: (query: Query) => boolean): void {
    for (const observation of this.#all) if (concerns(observation.query)) this.#refresh(observation);
  }

  #refresh(o: Observation): void {
    if (o.due) return;
    o.due = true;
    const tell = (result: () => unknown) => queueMicrotask(() => this.#all.has(o) && o.observer(result() as never));
    // The status does not wait for the store, and is told after a failure too.
    if (o.query.of === "status") return tell(() => ((o.due = false), this.subject.status()));
    this.subject.look(async (r) => {
      o.due = false;
      const result = this.#all.has(o) && (await this.#evaluate(r, o.query));
      tell(() => result);
    }).catch(() => (o.due = false)); // the status has the error
  }

  async #evaluate(r: Replica, query: Query): Promise<unknown> {
    if (query.of === "outbox") return r.outbox().map(withoutSalt);
    if (query.of === "blocks") return r.blocks();
    if ("totals" in query) return totalsOf(r.timelines());
    if (query.of !== "window") {
      const timelines = r.timelines().filter((t) => !r.isFeed(t.id)).map(timelineForApp);
      return rowsOf(timelines, r.outbox().map(withoutSalt), this.subject.reader);
    }
    const { timeline, messages, pending, ...rest } = await this.subject.view(query.timeline, query);
    return {
      ...rest, timeline: timelineForApp(timeline), messages: messages.map(withoutSalt),
      pending: pending.map(withoutSalt),
    };
  }
}

function timelineForApp(t: Timeline): Timeline {
  const newest = t.newest && withoutSalt(t.newest);
  return newest === t.newest ? t : { ...t, newest };
}
