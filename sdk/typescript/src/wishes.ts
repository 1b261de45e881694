import type { Commands, Engine, Wish } from "./engine.js";
import { Priority } from "./timeline.js";

/** Wishes has what one tab watches and follows. An engine has that only in memory, so the next one is told again. */
export class Wishes {
  #watch?: Wish;
  readonly #follows = new Map<string, Priority>();

  /** Takes a command that has succeeded. */
  note(command: keyof Commands, args: unknown[]): void {
    if (command === "watch") this.#watch = args as Wish;
    if (command !== "follow" && command !== "followAgain" && command !== "forget") return;
    const [timeline, priority = Priority.Background] = args as [string, Priority?];
    if (priority === Priority.Background) this.#follows.delete(timeline);
    else this.#follows.set(timeline, priority);
  }

  repeat(engine: Engine): void {
    const all = [...this.#follows].map((follow) => engine.run("followAgain", ...follow));
    if (this.#watch) all.push(engine.run("watch", ...this.#watch));
    for (const done of all) done.catch(() => {}); // no caller waits, and the status has the store's errors
  }
}
