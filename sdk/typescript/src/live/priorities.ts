import { Priority } from "../timeline.js";

/** Change is a priority that the replica has to get. */
export type Change = [timeline: string, priority: Priority];

/** Priorities merges what the tabs follow with what the views show. The highest wish counts. */
export class Priorities {
  /** The priority to which each shown timeline returns. */
  beneath = new Map<string, Priority>();
  /** By timeline and tab. */
  readonly #wishes = new Map<string, Map<string, Priority>>();

  /** Notes the wish of a tab. */
  follow(tab: string, timeline: string, priority: Priority): Change {
    const tabs = this.#wishes.get(timeline) ?? new Map<string, Priority>();
    if (priority === Priority.Background) tabs.delete(tab);
    else tabs.set(tab, priority);
    if (tabs.size > 0) this.#wishes.set(timeline, tabs);
    else this.#wishes.delete(timeline);
    const highest = Math.max(Priority.Background, ...tabs.values()) as Priority;
    if (!this.beneath.has(timeline)) return [timeline, highest];
    this.beneath.set(timeline, highest);
    return [timeline, Priority.OnScreen];
  }

  /** Drops the wishes of a tab that has ended. The last one for a timeline stays stored, as after a restart. */
  leave(tab: string): Change[] {
    const own = [...this.#wishes].filter(([, tabs]) => tabs.has(tab));
    for (const [timeline, tabs] of own) if (tabs.size === 1) this.forget(timeline);
    return own.filter(([id]) => this.#wishes.has(id)).map(([id]) => this.follow(tab, id, Priority.Background));
  }

  forget(timeline: string): void {
    this.#wishes.delete(timeline);
  }

  /**
   * Yields what has to change for the shown timelines. An unknown one waits for the list: to follow it earlier would
   * fetch it from its first message on.
   */
  *review(
    shown: ReadonlySet<string>, priorityOf: (timeline: string) => Priority | undefined, listLoaded: boolean,
  ): Generator<Change> {
    for (const [timeline, priority] of this.beneath) {
      if (shown.has(timeline)) continue;
      this.beneath.delete(timeline);
      if (priority !== Priority.OnScreen && priorityOf(timeline) === Priority.OnScreen) yield [timeline, priority];
    }
    for (const timeline of shown) {
      const present = priorityOf(timeline);
      const raised = this.beneath.has(timeline);
      if (present === undefined ? raised || !listLoaded : raised && present === Priority.OnScreen) continue;
      this.beneath.set(timeline, present ?? Priority.Background);
      yield [timeline, Priority.OnScreen];
    }
  }
}
